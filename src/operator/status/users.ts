/** The status of users. It is based on what the members report, not on what the operator wrote (S20). */
import { DEFAULT_USER } from '../../api/users/users-file.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { USER_STATUSES_MAX } from '../../api/user-fields.ts';
import type { UserStatus } from '../../api/user-fields.ts';
import { answerOf } from '../plan/observation.ts';
import type { MemberObservation } from '../plan/observation.ts';
import type { SharedObservation } from '../plan/shared/shared-observation.ts';
import { mayDiffer, previousPasswordMs, userFactsOf } from '../plan/shared/user-facts.ts';
import type { UserFacts } from '../plan/shared/user-facts.ts';
import { bindingName } from '../render/users.ts';
import { listOf, truncate } from './text.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';

const MESSAGE_CHARACTERS_MAX = 1024;

export function usersStatusOf(observation: SharedObservation, nowMs: number): Pick<StorageClusterStatus, 'users' | 'binding'> {
  const { cluster, users: seen } = observation;
  if (seen === undefined) return {};
  const bindingOf = (user: string): Pick<UserStatus, 'binding'> => {
    const name = bindingName(cluster.metadata.name, user);
    return seen.secrets.get(name)?.owner === 'ours' ? { binding: { name } } : {};
  };
  const declared = userFactsOf(observation, seen, nowMs).map((user): UserStatus => {
    const { name, previous } = user.record;
    const replacedAtMs = previous[0]?.replacedAtMs ?? null;
    const expiry = replacedAtMs !== null && {
      previousPasswordExpiresAt: timestampOf(replacedAtMs + previousPasswordMs(cluster)),
    };
    return { name, ...stateOf(observation, user), ...bindingOf(name), ...expiry };
  });
  const users = [...declared, ...removedUsers(observation, declared)].slice(0, USER_STATUSES_MAX);
  return { ...bindingOf(DEFAULT_USER), ...(users.length === 0 ? {} : { users }) };
}

function stateOf({ cluster, members, users }: SharedObservation, user: UserFacts): Pick<UserStatus, 'state' | 'message'> {
  const { record, password, problems, awaited } = user;
  if (problems.length > 0) return { state: 'Failed', message: truncate(problems.join('; '), MESSAGE_CHARACTERS_MAX) };
  if (password === null) return { state: 'Pending', message: 'waiting for a generated password' };
  if (awaited.length > 0) return { state: 'Pending', message: waitingFor(awaited) };
  if (members.every((member) => answerOf(member) === null)) return { state: 'Pending', message: 'no member answers' };
  const binding = bindingName(cluster.metadata.name, record.name);
  const isPublished = users?.secrets.get(binding)?.values['password'] === password;
  return isPublished ? { state: 'Applied' } : { state: 'Pending', message: `the Secret ${binding} is not up to date yet` };
}

function removedUsers({ cluster, members }: SharedObservation, declared: readonly UserStatus[]): readonly UserStatus[] {
  const known = [...(cluster.status?.users ?? []), ...members.flatMap((member) => answerOf(member)?.users?.loaded ?? [])];
  return [...new Set(known.map(({ name }) => truncate(name, 63)))].flatMap((name): readonly UserStatus[] => {
    if (declared.some((user) => user.name === name)) return [];
    const awaited = members.filter((member) => mayDiffer(member, name, undefined));
    return awaited.length === 0 ? [] : [{ name, state: 'Removing', message: waitingFor(awaited) }];
  });
}

function waitingFor(members: readonly MemberObservation[]): string {
  const names = members.map((member) => {
    const status = answerOf(member);
    const cause = status === null ? 'no answer' : status.users?.error;
    return cause ? `${member.name} (${cause})` : member.name;
  });
  return truncate(`waiting for ${listOf(names)}`, MESSAGE_CHARACTERS_MAX);
}
