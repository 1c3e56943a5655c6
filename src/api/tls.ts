/** TLS in the spec and the status of a StorageCluster, and in the status of a member (docs/guides/tls.md). */
import * as z from 'zod';
import { field, objectName } from './schema.ts';
import { printableText } from './untrusted.ts';

/** Not `Off`, which kubectl would read as the YAML boolean `false`. */
export const TLS_MODES = ['Disabled', 'AcceptBoth', 'Require'] as const;
export type TlsMode = (typeof TLS_MODES)[number];

export const CLIENT_CERTIFICATE_MODES = ['Optional', 'Required'] as const;

export const tlsModes = z.object({
  clients: field(
    z.enum(TLS_MODES).default('AcceptBoth'),
    'Redis clients on port 6379. Disabled: only plain text. AcceptBoth: each client chooses. Require: connections in plain text are closed.',
  ),
  members: field(
    z.enum(TLS_MODES).default('Require'),
    'Connections between members on port 7946. Disabled: members connect in plain text. AcceptBoth: they connect with TLS, but also accept plain text. Require: only TLS.',
  ),
  http: field(
    z.enum(TLS_MODES).default('Require'),
    'HTTP on port 8080. Disabled: the operator connects in plain text. AcceptBoth: it connects with TLS. Require: members also reject admin calls in plain text. Probes, metrics and status are available in plain text in every mode.',
  ),
});
export type TlsModes = Readonly<z.output<typeof tlsModes>>;

export function sameModes(left: TlsModes, right: TlsModes): boolean {
  return left.clients === right.clients && left.members === right.members && left.http === right.http;
}

const issuerRef = z.object({
  name: field(objectName(), 'Name of the issuer.'),
  kind: field(z.string().min(1).max(63).default('Issuer'), 'Issuer, ClusterIssuer, or the kind of an external issuer.'),
  group: field(objectName().default('cert-manager.io'), 'API group of the issuer.'),
});

export const tlsSpec = field(
  tlsModes
    .extend({
      secretName: field(
        objectName().optional(),
        'Secret with your own certificate, with the keys tls.crt, tls.key and ca.crt. The certificate must be valid for *.<name>-members.<namespace>.svc, both as a server and as a client.',
      ),
      issuerRef: field(issuerRef.optional(), 'The cert-manager issuer from which the operator requests the certificate.'),
      clientCASecretName: field(
        objectName().optional(),
        'Secret whose key ca.crt has the certificate authorities for Redis clients. A client whose certificate has the name of a user as its common name needs no password. Setting it restarts the members; changing the content of the Secret does not.',
      ),
      clientCertificates: field(
        z.enum(CLIENT_CERTIFICATE_MODES).optional(),
        'With clientCASecretName: whether Redis clients need a certificate; Optional by default. Connections from inside the pod, such as those of kubectl quorate, never do. A change restarts the members.',
      ),
      caOverlapSeconds: field(
        z.int().min(0).max(2_592_000).default(3600),
        'Seconds that applications have to load a new certificate authority from the Secret <name>-ca before the members use it.',
        { format: 'int32' },
      ),
    })
    .prefault({}),
  'Encryption of connections. Without secretName and issuerRef, the operator runs a certificate authority for this cluster. Only the settings for client certificates need a restart.',
  {
    rules: [
      {
        rule: '!has(self.secretName) || !has(self.issuerRef)',
        message: 'set either tls.secretName or tls.issuerRef, but not both',
      },
      {
        rule: "!has(self.clientCASecretName) || self.clients != 'Disabled'",
        message: 'tls.clientCASecretName requires tls.clients to be AcceptBoth or Require',
        fieldPath: '.clientCASecretName',
      },
      {
        rule: "!has(self.clientCertificates) || has(self.clientCASecretName) && (self.clientCertificates == 'Optional' || self.clients == 'Require')",
        message: 'tls.clientCertificates requires tls.clientCASecretName, and Required also needs tls.clients: Require',
        fieldPath: '.clientCertificates',
      },
    ],
  },
);

export const tlsStatus = field(
  z
    .object({
      clients: field(z.enum(TLS_MODES), 'Mode for Redis clients.'),
      members: field(z.enum(TLS_MODES), 'Mode between members.'),
      http: field(z.enum(TLS_MODES), 'Mode for HTTP.'),
      clientCertificates: field(
        z.enum(CLIENT_CERTIFICATE_MODES).optional(),
        'Whether Redis clients may or must have a certificate.',
      ),
      source: field(z.enum(['Operator', 'Secret', 'Issuer']), 'Where the certificate came from.'),
      expiresAt: field(z.string().max(64), 'When the certificate expires.', { format: 'date-time' }),
    })
    .optional(),
  'The last TLS settings that all running members had loaded.',
);

export const nodeTls = z.object({
  /** Identifies the files that the member uses. */
  revision: z.string(),
  modes: tlsModes,
  validFromMs: z.number(),
  expiresAtMs: z.number(),
  /** Why newer files were rejected; null if the member uses the newest ones. */
  problem: printableText.nullable(),
  /** Open connections of Redis clients without TLS. */
  plainTextClients: z.number(),
  /** Absent if Redis clients aren't asked for a certificate. */
  clientCertificates: z.enum(CLIENT_CERTIFICATE_MODES).optional(),
});
export type NodeTls = Readonly<z.output<typeof nodeTls>>;

/** The certificate of every machine of `quorate serve` has this name, beside those of its members. */
export const MACHINE_NAME = 'quorate-serve';
