/** Certificates for tests. */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TlsModes } from '../../src/api/tls.ts';
import { TLS_FILE_NAMES } from '../../src/system/tls/files.ts';
import type { TlsFiles } from '../../src/system/tls/files.ts';
import { issueAuthority, issueCertificate } from '../../src/system/tls/issue.ts';

/** A new certificate, by default for members on loopback and from a new authority. */
export function newTlsFiles(
  modes: Partial<TlsModes> = {},
  hosts = ['127.0.0.1'],
  authority = issueAuthority(Date.now()),
): TlsFiles {
  const { certificate, key } = issueCertificate(authority, hosts, Date.now());
  return { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority.certificate, 'modes.yaml': JSON.stringify(modes) };
}

export function writeTlsFiles(folder: string, files: TlsFiles): void {
  mkdirSync(folder, { recursive: true });
  for (const name of TLS_FILE_NAMES) {
    writeFileSync(join(folder, 'draft'), files[name]);
    renameSync(join(folder, 'draft'), join(folder, name));
  }
}

/** The field `data` of a Secret. */
export function secretData(files: Partial<TlsFiles>): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [name, Buffer.from(text).toString('base64')]));
}
