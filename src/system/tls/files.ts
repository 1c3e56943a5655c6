/** The files from which a member gets its TLS settings: a folder, which on Kubernetes is a mounted Secret. */
import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { load } from 'js-yaml';
import { TLS_MODES, tlsModes } from '../../api/tls.ts';
import type { TlsModes } from '../../api/tls.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';

export const TLS_FILE_NAMES = ['tls.crt', 'tls.key', 'ca.crt', 'modes.yaml'] as const;
type FileName = (typeof TLS_FILE_NAMES)[number];

/** Each link of the chain is checked against each authority. Without limits, one Secret could block the operator for minutes. */
const CHAIN_MAX = 8;
export const AUTHORITIES_MAX = 512;
const MODES_CHARACTERS_MAX = 4096;

/** The text of each file; empty if it is missing. Only `modes.yaml` is optional. */
export type TlsFiles = Readonly<Record<FileName, string>>;

export interface TlsSettings {
  readonly files: TlsFiles;
  readonly revision: string;
  readonly modes: TlsModes;
  readonly certificate: X509Certificate;
  /** The certificate, followed by its intermediates. */
  readonly chain: readonly X509Certificate[];
  readonly authorities: readonly X509Certificate[];
  readonly validFromMs: number;
  readonly expiresAtMs: number;
}

export function tlsFiles(read: (name: FileName) => string): TlsFiles {
  return { 'tls.crt': read('tls.crt'), 'tls.key': read('tls.key'), 'ca.crt': read('ca.crt'), 'modes.yaml': read('modes.yaml') };
}

export function revisionOf(files: TlsFiles): string {
  const text = TLS_FILE_NAMES.map((name) => files[name]).join('\0');
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** Checks that the files fit together, but not whether the certificate has expired. The reason names the file. */
export function parseTlsFiles(files: TlsFiles): Result<TlsSettings, string> {
  const parse = <Value>(name: FileName, read: (text: string) => Value): Result<Value, string> => {
    try {
      return succeed(read(files[name]));
    } catch (error) {
      return refuse(files[name] === '' ? `${name} is missing` : `${name} is invalid: ${errorMessage(error)}`);
    }
  };
  const chain = parse('tls.crt', (text) => certificatesIn(text, CHAIN_MAX));
  if (!chain.ok) return chain;
  const key = parse('tls.key', (text) => createPrivateKey(pemText(text)));
  if (!key.ok) return key;
  const authorities = parse('ca.crt', (text) => certificatesIn(text, AUTHORITIES_MAX));
  if (!authorities.ok) return authorities;
  const modes = parse('modes.yaml', modesIn);
  if (!modes.ok) return modes;
  const [certificate] = chain.value;
  if (!certificate.checkPrivateKey(key.value)) return refuse('tls.key is not the key of the first certificate in tls.crt');
  if (!isIssuedBy(chain.value, authorities.value)) return refuse('no authority in ca.crt has issued tls.crt');
  return succeed({
    files,
    revision: revisionOf(files),
    modes: modes.value,
    certificate,
    chain: chain.value,
    authorities: authorities.value,
    validFromMs: Date.parse(certificate.validFrom),
    expiresAtMs: Date.parse(certificate.validTo),
  });
}

export function certificatesIn(text: string, countMax: number): readonly [X509Certificate, ...X509Certificate[]] {
  const [first, ...more] = pemText(text).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  if (first === undefined) throw new Error('expected a certificate in PEM format');
  if (more.length >= countMax) throw new Error(`expected at most ${countMax} certificates (got ${more.length + 1})`);
  return [new X509Certificate(first), ...more.map((each) => new X509Certificate(each))];
}

/** @throws if OpenSSL would only say that it finds no start line */
function pemText(text: string): string {
  if (/-----\r[^\r\n]/.test(text)) throw new Error('its lines end with CR; save it with LF or CRLF');
  return text;
}

function modesIn(text: string): TlsModes {
  if (text.length > MODES_CHARACTERS_MAX)
    throw new Error(`expected at most ${MODES_CHARACTERS_MAX} characters (got ${text.length})`);
  const parsed = tlsModes.strict().safeParse(text.trim() === '' ? {} : load(text));
  if (!parsed.success) throw new Error(`expected the settings clients, members and http, each one of ${TLS_MODES.join(', ')}`);
  return parsed.data;
}

export function isIssuedBy(chain: readonly X509Certificate[], authorities: readonly X509Certificate[]): boolean {
  return chain.some((link) => authorities.some(({ subject, publicKey }) => link.issuer === subject && link.verify(publicKey)));
}

/** @param host a DNS name or an IP address */
export function isValidFor(certificate: X509Certificate, host: string): boolean {
  return (isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host, { subject: 'never' })) !== undefined;
}

export function contextOptionsOf({ files }: TlsSettings): SecureContextOptions {
  return { cert: files['tls.crt'], key: files['tls.key'], ca: files['ca.crt'], minVersion: 'TLSv1.2' };
}
