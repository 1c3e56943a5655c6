/**
 * The certificates with which the machines of `quorate serve` encrypt their traffic. The key of their authority follows from the cluster
 * secret, so each machine issues its own certificate, and trusts exactly those that know the secret.
 */
import { createECDH, createPrivateKey, scryptSync, X509Certificate } from 'node:crypto';
import { hostname, networkInterfaces } from 'node:os';
import { MACHINE_NAME } from '../../api/tls.ts';
import { assert } from '../../base/assert.ts';
import { isIssuedBy, isValidFor, parseTlsFiles, tlsFiles } from '../../system/tls/files.ts';
import type { TlsSettings } from '../../system/tls/files.ts';
import { issueAuthority, issueCertificate } from '../../system/tls/issue.ts';
import type { KeyPair } from '../../system/tls/issue.ts';
import type { StoreFolder } from './store-folder.ts';

export const MEMBER_TLS_FOLDER = 'cluster-tls';

/** Whoever has the secret can issue new certificates, so expiry would protect nothing. Like this, no wrong clock can split a cluster. */
const ISSUED_AT_MS = Date.UTC(1970, 0, 2);
const LIFETIME_MS = Date.UTC(9999, 0) - ISSUED_AT_MS;
/** Less than the curve's 32 bytes, so that every value is a valid key. */
const KEY_BYTES = 31;

export function authorityOf(secret: string): KeyPair {
  const d = Buffer.concat([Buffer.alloc(1), scryptSync(secret, 'quorate member authority', KEY_BYTES)]);
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(d);
  const point = curve.getPublicKey();
  const [x, y] = [point.subarray(1, 33).toString('base64url'), point.subarray(33).toString('base64url')];
  const key = createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', d: d.toString('base64url'), x, y } });
  return issueAuthority(ISSUED_AT_MS, key.export({ type: 'pkcs8', format: 'pem' }), LIFETIME_MS);
}

/** Keeps the files in the folder if they still fit. */
export function keepCertificate(folder: StoreFolder, secret: string, members: readonly string[], bind: string): TlsSettings {
  const authority = authorityOf(secret);
  const read = () =>
    parseTlsFiles(tlsFiles((name) => (name === 'modes.yaml' ? '' : folder.read(`${MEMBER_TLS_FOLDER}/${name}`))));
  const [kept, names] = [read(), [MACHINE_NAME, ...members]];
  const hosts = [...names, ...hostsOf(bind)];
  const isOurs = kept.ok && isIssuedBy(kept.value.chain, [new X509Certificate(authority.certificate)]);
  if (isOurs && hosts.every((host) => isValidFor(kept.value.certificate, host))) return kept.value;
  const { certificate, key } = issueCertificate(authority, hosts, ISSUED_AT_MS, LIFETIME_MS);
  for (const [name, text] of Object.entries({ 'ca.crt': authority.certificate, 'tls.key': key, 'tls.crt': certificate }))
    folder.write(`${MEMBER_TLS_FOLDER}/${name}`, text);
  const written = read();
  assert(written.ok, 'our own certificate is valid');
  return written.value;
}

/** For tools with `--cacert`. Members only check names, because their addresses may change. */
function hostsOf(bind: string): readonly string[] {
  const isEverywhere = bind === '0.0.0.0' || bind === '::';
  const addresses = isEverywhere ? Object.values(networkInterfaces()).flatMap((each) => each ?? []) : [{ address: bind }];
  return [...new Set(['localhost', hostname(), ...addresses.map(({ address }) => address.replace(/%.*/, ''))])];
}
