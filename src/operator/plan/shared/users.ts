/**
 * Users reach the members through a mounted Secret, so no pod restarts. A binding gets a new password only after the members have
 * it, so that an application that starts in between can still connect.
 */
import { DEFAULT_USER } from '../../../api/users/users-file.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { hashOf } from '../../render/applied.ts';
import { SECRET_KEYS, secretName } from '../../render/names.ts';
import { ownersOfSecret } from '../../render/secrets.ts';
import {
  aclSecretName,
  aclValues,
  BINDING_TYPE,
  bindingName,
  bindingValues,
  copiesPassword,
  generatedPasswordName,
  passwordSource,
} from '../../render/users.ts';
import type { SecretValues } from '../../render/users.ts';
import { nameTaken } from './children.ts';
import type { SharedObservation, UserSecrets, UsersObservation } from './shared-observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';
import { storedRecords, userFactsOf } from './user-facts.ts';
import type { UserFacts } from './user-facts.ts';

export function planUsers(observation: SharedObservation, nowMs: number): Proposal {
  const { cluster, users: seen } = observation;
  if (seen === undefined) return NOTHING;
  if (!cluster.spec.auth.enabled) return proposal({ steps: writeBinding(cluster, seen, DEFAULT_USER, null) });
  const { secrets } = seen;
  const users = userFactsOf(observation, seen, nowMs);
  const acl = aclSecretName(cluster.metadata.name);
  const passwords = generatedNames(cluster)
    .filter((name) => !secrets.get(name))
    .map((name): Step => ({
      type: 'generate-password',
      name,
      because: `Secret ${name} is missing: a new password is generated`,
    }));
  // The first pods wait for this Secret. If it lacked a generated password, they would get that only a minute later.
  if (!secrets.get(acl) && users.some(({ password, problems }) => password === null && problems.length === 0))
    return proposal({ steps: passwords, blockedBy: gatesOf(users) });
  // A removed user is remembered, without a password, until its Secrets are gone.
  const removed = storedRecords(cluster, seen)
    .filter(({ name }) => !users.some(({ record }) => record.name === name))
    .map(({ name }) => ({
      record: { name, rules: null, hash: null, previous: [] },
      steps: deleteSecrets(cluster, secrets, name),
    }))
    .filter(({ steps }) => steps.length > 0);
  const records = [...users, ...removed].map(({ record }) => record);
  return proposal({
    steps: [
      ...write(secrets, acl, 'Opaque', aclValues(records)),
      ...passwords,
      ...users.flatMap((user) => bindingSteps(cluster, seen, user)),
      ...removed.flatMap(({ steps }) => steps),
    ],
    blockedBy: secrets.get(acl)?.owner === 'other' ? [nameTaken('Secret', acl, 'belongs to another owner')] : gatesOf(users),
  });
}

/** Like that of the default user, generated passwords are kept as long as the data. */
export function planPasswordOwners({ cluster, users }: SharedObservation): Proposal {
  const isDeletedWithCluster = ownersOfSecret(cluster, 'client').length > 0;
  const steps = generatedNames(cluster).flatMap((name): readonly Step[] => {
    const stored = users?.secrets.get(name);
    if (stored?.owner !== 'ours' || stored.isDeletedWithCluster === isDeletedWithCluster) return [];
    return [
      { type: 'own-password', name, uid: stored.uid, because: `Secret ${name} is kept or deleted together with the volumes` },
    ];
  });
  return proposal({ steps });
}

function generatedNames(cluster: StorageCluster): readonly string[] {
  return (cluster.spec.users ?? []).flatMap((user) => {
    const { name } = passwordSource(cluster, user.name);
    return name === generatedPasswordName(cluster.metadata.name, user.name) ? [name] : [];
  });
}

function gatesOf(users: readonly UserFacts[]): readonly Gate[] {
  const messages = users.flatMap(({ record, problems }) => problems.map((problem) => `User ${record.name}: ${problem}.`));
  const unblock = 'Correct the spec or the Secret. Until then, such a user keeps its last valid rules and password.';
  return messages.length === 0 ? [] : [gate('ValidUsers', null, messages.join(' '), unblock)];
}

function bindingSteps(
  cluster: StorageCluster,
  seen: UsersObservation,
  { record, password, awaited }: UserFacts,
): readonly Step[] {
  const published = seen.secrets.get(bindingName(cluster.metadata.name, record.name))?.values['password'];
  const working = password !== null && record.rules !== null && awaited.length === 0 ? password : published;
  if (working === undefined) return [];
  const copy = record.name === DEFAULT_USER && copiesPassword(cluster) ? copyPassword(cluster, seen.secrets, working) : [];
  return [...copy, ...writeBinding(cluster, seen, record.name, working)];
}

/** Members mount this copy, and the plugin reads it. So neither needs to know where the password comes from. */
function copyPassword({ metadata }: StorageCluster, secrets: UserSecrets, password: string): readonly Step[] {
  const name = secretName(metadata.name, 'client');
  const stored = secrets.get(name) ?? null;
  if (stored !== null && (stored.owner !== 'ours' || stored.values[SECRET_KEYS.client] === password)) return [];
  const replaced = stored && { resourceVersion: stored.resourceVersion, keys: [] };
  const because = `Secret ${name} lacks the password of spec.auth.passwordSecretRef`;
  return [
    { type: 'write-user-secret', name, secretType: 'Opaque', values: { [SECRET_KEYS.client]: password }, replaced, because },
  ];
}

function writeBinding(cluster: StorageCluster, seen: UsersObservation, user: string, password: string | null): readonly Step[] {
  return write(
    seen.secrets,
    bindingName(cluster.metadata.name, user),
    BINDING_TYPE,
    bindingValues(cluster, user, password, seen.authorities),
  );
}

function write(secrets: UserSecrets, name: string, secretType: string, values: SecretValues): readonly Step[] {
  const stored = secrets.get(name) ?? null;
  if (stored !== null && stored.owner !== 'ours') return [];
  if (stored?.isDeletedWithCluster && hashOf(stored.values) === hashOf(values)) return [];
  const replaced = stored && { resourceVersion: stored.resourceVersion, keys: Object.keys(stored.values) };
  const because = `Secret ${name} ${stored === null ? 'is missing' : 'differs from its desired state'}`;
  return [{ type: 'write-user-secret', name, secretType, values, replaced, because }];
}

function deleteSecrets({ metadata, spec }: StorageCluster, secrets: UserSecrets, user: string): readonly Step[] {
  return [bindingName(metadata.name, user), generatedPasswordName(metadata.name, user)].flatMap((name): readonly Step[] => {
    const stored = secrets.get(name);
    const isSource = [spec.auth, ...(spec.users ?? [])].some(({ passwordSecretRef }) => passwordSecretRef?.name === name);
    if (stored?.owner !== 'ours' || isSource) return [];
    return [{ type: 'delete-user-secret', name, uid: stored.uid, because: `user ${user} is no longer in spec.users` }];
  });
}
