/** What each user should be, and which members have it. Both the plan and the status are based on this. */
import { ALL_PERMISSIONS, parseRules } from '../../../api/users/rules.ts';
import { DEFAULT_USER, passwordHash, revisionOf } from '../../../api/users/users-file.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { PREVIOUS_PASSWORD_SECONDS } from '../../../api/user-fields.ts';
import {
  aclSecretName,
  bindingName,
  copiesPassword,
  generatedPasswordName,
  lineOf,
  passwordSource,
  recordsIn,
} from '../../render/users.ts';
import type { UserRecord } from '../../render/users.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import type { SharedObservation, UserSecret, UsersObservation } from './shared-observation.ts';

/** If a password changes more often than this, the oldest ones are revoked early. */
export const PREVIOUS_PASSWORDS_MAX = 4;

export interface UserFacts {
  readonly record: UserRecord;
  /** Null if it cannot be read. */
  readonly password: string | null;
  /** What only a person can fix. Meanwhile, the user keeps its last valid rules or password. */
  readonly problems: readonly string[];
  /** Members that may serve clients, and have not confirmed the record. */
  readonly awaited: readonly MemberObservation[];
}

export function previousPasswordMs({ spec }: StorageCluster): number {
  return (spec.auth.previousPasswordSeconds ?? PREVIOUS_PASSWORD_SECONDS) * 1000;
}

export function storedRecords({ metadata }: StorageCluster, { secrets }: UsersObservation): readonly UserRecord[] {
  const stored = secrets.get(aclSecretName(metadata.name));
  return stored?.owner === 'ours' ? recordsIn(stored.values) : [];
}

/** The default user and those of the spec; none if clients need no password. */
export function userFactsOf(
  { cluster, members }: SharedObservation,
  seen: UsersObservation,
  nowMs: number,
): readonly UserFacts[] {
  if (!cluster.spec.auth.enabled) return [];
  const records = storedRecords(cluster, seen);
  return [{ name: DEFAULT_USER, rules: ALL_PERMISSIONS }, ...(cluster.spec.users ?? [])].map(({ name, rules: text }) => {
    const before = records.find((record) => record.name === name);
    const rules = parseRules(text);
    const { password, exact, problems } = passwordOf(cluster, seen, name);
    if (!rules.ok) problems.push(`rules: ${rules.reason}`);
    const binding = bindingName(cluster.metadata.name, name);
    if (seen.secrets.get(binding)?.owner === 'other') problems.push(`the Secret ${binding} belongs to another owner`);
    const copy = generatedPasswordName(cluster.metadata.name, DEFAULT_USER);
    if (name === DEFAULT_USER && copiesPassword(cluster) && seen.secrets.get(copy)?.owner === 'other')
      problems.push(
        `auth.passwordSecretRef: the operator did not create the Secret ${copy}, so it cannot copy the password there; delete it`,
      );
    const hash = password === null ? (before?.hash ?? null) : passwordHash(password);
    // Applications that read the Secret themselves send its exact value, such as with the newline that `echo` appends.
    const also = exact === undefined || exact === password ? [] : [{ hash: passwordHash(exact), replacedAtMs: null }];
    const earlier = earlierPasswords(before, seen.secrets.get(binding), nowMs)
      .filter((old) => old.hash !== hash && Math.max(0, nowMs - (old.replacedAtMs ?? nowMs)) < previousPasswordMs(cluster))
      .filter((old) => old.hash !== also[0]?.hash)
      .slice(0, PREVIOUS_PASSWORDS_MAX);
    const previous = [...earlier, ...also];
    const record = { name, rules: rules.ok ? rules.value.text : (before?.rules ?? null), hash, previous };
    const revision = revisionOf(lineOf(record) ?? '', seen.adminToken ?? '');
    return { record, password, problems, awaited: members.filter((member) => mayDiffer(member, name, revision)) };
  });
}

/** The last to expire comes first. Applications can only switch once the binding has a new password, so the period starts then. */
function earlierPasswords(
  before: UserRecord | undefined,
  binding: UserSecret | null | undefined,
  nowMs: number,
): UserRecord['previous'] {
  const published = binding?.owner === 'ours' ? passwordHash(binding.values['password'] ?? '') : null;
  const all = [...(before?.hash ? [{ hash: before.hash, replacedAtMs: null }] : []), ...(before?.previous ?? [])];
  return [
    ...all.filter(({ hash }) => hash === published).map(({ hash }) => ({ hash, replacedAtMs: null })),
    ...all
      .filter(({ hash }) => hash !== published)
      .map(({ hash, replacedAtMs }) => ({ hash, replacedAtMs: replacedAtMs ?? nowMs })),
  ];
}

function passwordOf(
  cluster: StorageCluster,
  { secrets }: UsersObservation,
  user: string,
): { password: string | null; exact?: string; problems: string[] } {
  const { name, key } = passwordSource(cluster, user);
  const secret = secrets.get(name);
  if (!secret || secret.owner === 'leaving') {
    const isGenerated = name === generatedPasswordName(cluster.metadata.name, user);
    return {
      password: null,
      problems: isGenerated
        ? []
        : [`${user === DEFAULT_USER ? 'auth.' : ''}passwordSecretRef: the Secret ${name} does not exist`],
    };
  }
  const exact = new Map(Object.entries(secret.values)).get(key) ?? '';
  const password = exact.trim();
  if (password === '') return { password: null, problems: [`the Secret ${name} has no password in the key "${key}"`] };
  return { password, exact, problems: [] };
}

/**
 * A member that does not answer counts while its pod is ready. Others get no new connections from the Services.
 *
 * @param revision undefined if the user must not exist
 */
export function mayDiffer(member: MemberObservation, user: string, revision: string | undefined): boolean {
  const status = answerOf(member);
  if (status === null) return member.pod?.ready === true;
  // Without a users file, a member only reads the password of the default user.
  if (status.users === undefined && user === DEFAULT_USER) return false;
  return status.users?.loaded.find(({ name }) => name === user)?.revision !== revision;
}
