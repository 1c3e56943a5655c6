/** The Secrets for users: the file that members mount, generated passwords, and the bindings of applications. */
import * as z from 'zod';
import { DEFAULT_USER, passwordHash, userLine } from '../../api/users/users-file.ts';
import { interfacesOf } from '../../api/interfaces.ts';
import type { DeepReadonly } from '../../api/schema.ts';
import { PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { endpointOf } from './interfaces.ts';
import { SECRET_KEYS, secretName } from './names.ts';

export const ACL_VOLUME = 'acl';
export const USERS_FILE = 'users.acl';
const RECORDS_FILE = 'records.json';
export const BINDING_TYPE = 'servicebinding.io/redis';

/** In clear text, by key. */
export type SecretValues = Readonly<Record<string, string>>;

export function aclSecretName(cluster: string): string {
  return `${cluster}-${ACL_VOLUME}`;
}

export function bindingName(cluster: string, user: string): string {
  return user === DEFAULT_USER ? `${cluster}-binding` : `${cluster}-user-${user}`;
}

export function generatedPasswordName(cluster: string, user: string): string {
  return user === DEFAULT_USER ? secretName(cluster, 'client') : `${cluster}-password-${user}`;
}

export function passwordSource(
  { metadata, spec }: StorageCluster,
  user: string,
): { readonly name: string; readonly key: string } {
  const given = (user === DEFAULT_USER ? spec.auth : spec.users?.find(({ name }) => name === user))?.passwordSecretRef;
  return given ?? { name: generatedPasswordName(metadata.name, user), key: SECRET_KEYS.client };
}

/** Whether the default user's password comes from elsewhere, so that the Secret which members and tools read has a copy. */
export function copiesPassword(cluster: StorageCluster): boolean {
  const { name, key } = passwordSource(cluster, DEFAULT_USER);
  return name !== secretName(cluster.metadata.name, 'client') || key !== SECRET_KEYS.client;
}

/** What the operator remembers about a user: its last valid rules and password hash, if any, and the hashes before. */
const userRecord = z.object({
  name: z.string(),
  rules: z.string().nullable(),
  hash: z.string().nullable(),
  /** The time is null while the binding still has this password. */
  previous: z.array(z.object({ hash: z.string(), replacedAtMs: z.number().nullable() })),
});
export type UserRecord = DeepReadonly<z.output<typeof userRecord>>;

/** Damaged records count as none: the spec and the passwords are enough to write them again. */
export function recordsIn(values: SecretValues | undefined): readonly UserRecord[] {
  try {
    return z.array(userRecord).parse(JSON.parse(values?.[RECORDS_FILE] ?? '[]'));
  } catch {
    return [];
  }
}

/** The line of the users file; null if members must not accept the user. */
export function lineOf({ name, rules, hash, previous }: UserRecord): string | null {
  if (rules === null || hash === null) return null;
  return userLine({ name, isEnabled: true, passwordHashes: [hash, ...previous.map((each) => each.hash)] }, rules);
}

export function aclValues(records: readonly UserRecord[]): SecretValues {
  return {
    [USERS_FILE]: `${records.flatMap((record) => lineOf(record) ?? []).join('\n')}\n`,
    [RECORDS_FILE]: JSON.stringify(records),
  };
}

/**
 * The well-known entries of https://servicebinding.io/spec/core/1.1.0/, and `ssl` for Spring. `uri` uses TLS only if that is
 * required, because a client that lacks `ca.crt` would fail.
 *
 * @param password null if clients need none
 */
export function bindingValues(
  cluster: StorageCluster,
  username: string,
  password: string | null,
  authorities: string,
): SecretValues {
  const { metadata, spec } = cluster;
  const host = `${metadata.name}.${metadata.namespace}.svc`;
  const credentials = password === null ? '' : `${username}:${encodeURIComponent(password)}@`;
  const address = `${credentials}${host}:${PORTS.client}`;
  const requiresTls = spec.tls.clients === 'Require';
  return {
    type: 'redis',
    provider: 'quorate',
    host,
    port: String(PORTS.client),
    uri: `${requiresTls ? 'rediss' : 'redis'}://${address}`,
    ssl: String(requiresTls),
    ...(spec.tls.clients === 'Disabled' || authorities === '' ? {} : { 'ca.crt': authorities, 'tls-uri': `rediss://${address}` }),
    ...(password === null ? {} : { username, password }),
    ...(interfacesOf(spec).includes('s3') ? s3Values(cluster, username, password) : {}),
  };
}

/** The environment variables of the AWS SDKs. They insist on keys, even if the server needs none. */
function s3Values(cluster: StorageCluster, username: string, password: string | null): SecretValues {
  return {
    AWS_ENDPOINT_URL: endpointOf(cluster, 's3'),
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: username,
    AWS_SECRET_ACCESS_KEY: passwordHash(password ?? ''),
  };
}
