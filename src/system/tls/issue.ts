/** Issues X.509 certificates with ECDSA P-256 keys (RFC 5280). Node.js can read and verify certificates, but can't create them. */
import { createHash, createPublicKey, generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIP, isIPv4 } from 'node:net';

/** Both fields are in PEM format. `certificate` may be followed by intermediate certificates. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

const DAY_MS = 86_400_000;
export const AUTHORITY_LIFETIME_MS = 3650 * DAY_MS;
/** Long enough for members to keep working if the operator is gone for months. */
export const CERTIFICATE_LIFETIME_MS = 365 * DAY_MS;
/** Keeps a new certificate valid on machines whose clocks are behind. */
const BACKDATED_MS = DAY_MS;

const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  oid: 0x06,
  text: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
  keyIdentifier: 0x80,
  dnsName: 0x82,
  ipAddress: 0x87,
  version: 0xa0,
  extensions: 0xa3,
} as const;

const OID = {
  ecdsaWithSha256: '2a8648ce3d040302',
  commonName: '550403',
  subjectKeyIdentifier: '551d0e',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  authorityKeyIdentifier: '551d23',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
  clientAuth: '2b06010505070302',
} as const;

/** Bit strings: the number of unused bits, then the bits. */
const KEY_USAGE = { digitalSignature: Buffer.from([7, 0x80]), keyCertSign: Buffer.from([2, 0x04]) } as const;
const TRUE = der(TAG.boolean, Buffer.from([0xff]));

/** Creates a certificate authority. With the `key` of an existing one, clients that trust the old certificate keep working. */
export function issueAuthority(nowMs: number, key = newKey(), lifetimeMs = AUTHORITY_LIFETIME_MS): KeyPair {
  return issue(key, key, nowMs, lifetimeMs, [
    criticalExtension(OID.basicConstraints, sequence(TRUE)),
    criticalExtension(OID.keyUsage, der(TAG.bits, KEY_USAGE.keyCertSign)),
  ]);
}

/**
 * Creates a certificate for both ends of a connection.
 * @param authority from `issueAuthority`
 * @param hosts DNS names and IP addresses
 * @param commonName by default, it is derived from the key
 */
export function issueCertificate(
  authority: KeyPair,
  hosts: readonly string[],
  nowMs: number,
  lifetimeMs = CERTIFICATE_LIFETIME_MS,
  commonName?: string,
): KeyPair {
  const names = hosts.map((host) => (isIP(host) ? der(TAG.ipAddress, addressBytes(host)) : der(TAG.dnsName, Buffer.from(host))));
  const extensions = [
    criticalExtension(OID.basicConstraints, sequence()),
    criticalExtension(OID.keyUsage, der(TAG.bits, KEY_USAGE.digitalSignature)),
    extension(OID.extendedKeyUsage, sequence(oid(OID.serverAuth), oid(OID.clientAuth))),
    extension(OID.subjectAltName, sequence(...names)),
  ];
  return issue(newKey(), authority.key, nowMs, lifetimeMs, extensions, commonName);
}

function newKey(): string {
  return generateKeyPairSync('ec', {
    namedCurve: 'prime256v1',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  }).privateKey;
}

function issue(
  key: string,
  issuerKey: string,
  nowMs: number,
  lifetimeMs: number,
  extensions: readonly Buffer[],
  commonName?: string,
): KeyPair {
  const [subject, issuer] = [identityOf(key, commonName), identityOf(issuerKey)];
  const algorithm = sequence(oid(OID.ecdsaWithSha256));
  const identifiers = [
    extension(OID.subjectKeyIdentifier, der(TAG.octets, subject.id)),
    extension(OID.authorityKeyIdentifier, sequence(der(TAG.keyIdentifier, issuer.id))),
  ];
  const signed = sequence(
    der(TAG.version, der(TAG.integer, Buffer.from([2]))),
    // The first byte makes the serial number positive.
    der(TAG.integer, Buffer.concat([Buffer.from([1]), randomBytes(16)])),
    algorithm,
    issuer.name,
    sequence(time(nowMs - BACKDATED_MS), time(nowMs + lifetimeMs)),
    subject.name,
    subject.publicKey,
    der(TAG.extensions, sequence(...extensions, ...identifiers)),
  );
  const signature = der(TAG.bits, Buffer.concat([Buffer.from([0]), sign('sha256', signed, issuerKey)]));
  return { certificate: new X509Certificate(sequence(signed, algorithm, signature)).toString(), key };
}

/** The name follows from the key, so that two authorities in one bundle never have the same name and different keys. */
function identityOf(key: string, name?: string): { readonly publicKey: Buffer; readonly id: Buffer; readonly name: Buffer } {
  const publicKey = createPublicKey(key).export({ type: 'spki', format: 'der' });
  const id = createHash('sha256').update(publicKey).digest().subarray(0, 20);
  const commonName = der(TAG.text, Buffer.from(name ?? `Quorate ${id.toString('hex', 0, 8)}`));
  return { publicKey, id, name: sequence(der(TAG.set, sequence(oid(OID.commonName), commonName))) };
}

function addressBytes(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split('.').map(Number));
  // A URL writes all groups as hexadecimal numbers, including an embedded IPv4 address.
  const [head = '', tail = ''] = new URL(`http://[${address}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((groups) => groups.replace(/([^:]+):?/g, (_, group: string) => group.padStart(4, '0')));
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}

function der(tag: number, content: Buffer): Buffer {
  return Buffer.concat([Buffer.from([tag]), lengthOf(content.length), content]);
}

function lengthOf(length: number): Buffer {
  if (length < 0x80) return Buffer.from([length]);
  if (length < 0x100) return Buffer.from([0x81, length]);
  return Buffer.from([0x82, length >> 8, length & 0xff]);
}

function sequence(...parts: readonly Buffer[]): Buffer {
  return der(TAG.sequence, Buffer.concat(parts));
}

function oid(hex: string): Buffer {
  return der(TAG.oid, Buffer.from(hex, 'hex'));
}

function extension(id: string, value: Buffer): Buffer {
  return sequence(oid(id), der(TAG.octets, value));
}

function criticalExtension(id: string, value: Buffer): Buffer {
  return sequence(oid(id), TRUE, der(TAG.octets, value));
}

/** Years before 2050 must have two digits (RFC 5280, 4.1.2.5). */
function time(ms: number): Buffer {
  const text = `${new Date(ms).toISOString().replace(/\D/g, '').slice(0, 14)}Z`;
  return text < '2050' ? der(TAG.utcTime, Buffer.from(text.slice(2))) : der(TAG.generalizedTime, Buffer.from(text));
}
