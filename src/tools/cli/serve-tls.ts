/** The TLS options of `quorate serve`, with the names that redis-server has for them. */
import { resolve } from 'node:path';
import { errorMessage } from '../../base/error-message.ts';
import { parseTlsFiles } from '../../system/tls/files.ts';
import type { StoreSettings } from '../standalone/local-store.ts';
import type { StoreFolder } from '../standalone/store-folder.ts';
import { UsageError } from '../../system/command.ts';
import { readTextFile } from '../../system/text-file.ts';

export interface TlsOptions {
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsCaCertFile?: string;
  readonly tlsAuthClients?: string;
}

const FLAGS = { 'tls.crt': '--tls-cert-file', 'tls.key': '--tls-key-file', 'ca.crt': '--tls-ca-cert-file' } as const;
/** The certificate is for clients. Members have their own (tools/standalone/member-certificates.ts). */
const MODES = 'clients: Require\nmembers: Disabled\nhttp: Disabled\n';

/** Links the files into a folder, so that members load renewed ones. @throws UsageError */
export function tlsSettingsOf(options: TlsOptions, folder: StoreFolder): StoreSettings['tls'] {
  const { tlsCertFile, tlsKeyFile, tlsCaCertFile, tlsAuthClients } = options;
  if (!(tlsCertFile || tlsKeyFile || tlsCaCertFile || tlsAuthClients)) return undefined;
  if (!tlsCertFile || !tlsKeyFile || !tlsCaCertFile) throw new UsageError(`TLS needs all of ${Object.values(FLAGS).join(', ')}`);
  const paths = { 'tls.crt': resolve(tlsCertFile), 'tls.key': resolve(tlsKeyFile), 'ca.crt': resolve(tlsCaCertFile) };
  const read = (name: keyof typeof FLAGS): string => {
    try {
      return readTextFile(paths[name]);
    } catch (error) {
      throw new UsageError(`${FLAGS[name]}: ${errorMessage(error)}`, { cause: error });
    }
  };
  const parsed = parseTlsFiles({
    'tls.crt': read('tls.crt'),
    'tls.key': read('tls.key'),
    'ca.crt': read('ca.crt'),
    'modes.yaml': MODES,
  });
  if (!parsed.ok)
    throw new UsageError(Object.entries(FLAGS).reduce((text, [name, flag]) => text.replaceAll(name, flag), parsed.reason));
  const tlsFolder = folder.link('tls-links', paths);
  folder.write('tls-links/modes.yaml', MODES);
  if (tlsAuthClients === 'no') return { tlsFolder };
  return {
    tlsFolder,
    clientCaFile: paths['ca.crt'],
    clientCertificates: tlsAuthClients === 'optional' ? 'Optional' : 'Required',
  };
}
