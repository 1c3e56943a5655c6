/** What the states of all shards of a site say together (rule S28). No I/O, no clock. */
import type { Greeting, SiteState } from '../../api/site-calls.ts';
import type { PrimarySite, ShardPosition } from '../../base/primary-site.ts';
import type { Random } from '../../base/random.ts';
import { historyName } from '../../storage/keyspace/changes/site-history.ts';
import { isHandedOver, isPrimary, roleOf } from './roles.ts';
import type { Role } from './roles.ts';

/** By number. A shard that hasn't answered is missing. */
export type ShardStates = ReadonlyMap<number, SiteState>;

export interface RoleChange {
  readonly shard: number;
  readonly record: PrimarySite;
  readonly because: string;
}

export function statesIn({ state, shards = [] }: Greeting): ShardStates {
  return new Map([[0, state], ...shards.map((each) => [each.shard, each.state] as const)]);
}

/** Shard 0, and those that a used shard lists in its directory. Only they can have slots or content. */
export function usedShards(states: ShardStates): readonly number[] {
  // A shard has no directory during a copy.
  const used = new Set(states.get(0)?.record?.isCopying ? states.keys() : [0]);
  for (const number of used) for (const listed of states.get(number)?.layout?.listed ?? []) used.add(listed);
  return [...used];
}

export function isSiteEmpty(states: ShardStates): boolean {
  return usedShards(states).every((number) => states.get(number)?.isEmpty);
}

/** Whether the shard can be replaced without a loss. An empty one still has the directory, which leads to the data of the others. */
export function isDispensable(states: ShardStates, number: number): boolean {
  const state = states.get(number);
  return isSiteEmpty(states) || !usedShards(states).includes(number) || (state?.isEmpty === true && state.record?.site === null);
}

export function roleOfSite(states: ShardStates): Role {
  const roles = usedShards(states).flatMap((number) => {
    const state = states.get(number);
    return state ? [roleOf(state)] : [];
  });
  return (['Primary', 'Fenced'] as const).find((role) => roles.includes(role)) ?? 'Standby';
}

/** The shards whose history the standby has. */
export function followedShards(primary: ShardStates, standby: ShardStates): readonly number[] {
  const isFollowed = ([number, state]: readonly [number, SiteState]): boolean =>
    isPrimary(state) && historyName(standby.get(number)?.record) === historyName(state.record);
  return [...primary].filter(isFollowed).map(([number]) => number);
}

/** Why the shards of a standby are not one state of the primary; null if they are. Entries keep them so, but a copy skips ahead. */
export function mismatchIn(states: ShardStates): string | null {
  const used = usedShards(states);
  const missing = used.find((number) => !states.has(number));
  if (missing !== undefined) return `shard ${missing} is missing`;
  if (states.size === 1) return null;
  const follows = ({ record }: SiteState): boolean => record !== null && record.site !== null;
  const isFollowing = [...states].some(([number, state]) => follows(state) && (number === 0 || state.layout?.listed.length));
  for (const [number, state] of states) {
    if (state.record?.isCopying || (isFollowing && used.includes(number) && !follows(state)))
      return `shard ${number} has not been copied yet`;
    const behind = state.record?.awaits?.find((at) => used.includes(at.shard) && isBefore(states.get(at.shard), at));
    if (behind) return `shard ${behind.shard} has not caught up with the copy of shard ${number}`;
  }
  return null;
}

function isBefore(state: SiteState | undefined, { timeMs, count }: ShardPosition): boolean {
  return !state || state.timeMs < timeMs || (state.timeMs === timeMs && state.link.count < count);
}

/** Stops the writes of the shards whose role is older than this epoch of the other site. */
export function fences(states: ShardStates, theirEpoch: number, random: Pick<Random, 'hex'>): readonly RoleChange[] {
  return [...states].flatMap(([shard, state]) => {
    if (!state.record || !isPrimary(state) || state.record.epoch >= theirEpoch) return [];
    // The epoch of shard 0 is that of this site. The others keep that of the other site, for `fencingEpoch`.
    const epoch = shard === 0 ? state.record.epoch : theirEpoch;
    const record = { history: random.hex(8), epoch, site: null, cluster: null };
    return { shard, record, because: 'the other site was promoted' };
  });
}

/** If this is above the epoch of shard 0, further shards were fenced while it had no leader. An unused shard may have an outdated record. */
export function fencingEpoch(states: ShardStates): number {
  const records = usedShards(states).map((number) => states.get(number)?.record);
  return Math.max(...records.map((record) => (record?.site === null ? record.epoch : 0)));
}

/**
 * The record of shard 0 decides the role of a site, and these changes give it to the others. So a link that restarts halfway completes
 * the change. Shard 0 must have been read last: an older record could undo a handover.
 */
export function roleChanges(site: string, states: ShardStates, newHistory: string): readonly RoleChange[] {
  const [first, used] = [states.get(0), usedShards(states)];
  if (!first?.record) return [];
  const { epoch, lostAfterMs, site: successor } = first.record;
  const hasHandedOver = isHandedOver(first) && successor !== site;
  const recordFor = (state: SiteState, isUsed: boolean): PrimarySite | null => {
    const { record, cluster, layout } = state;
    const accepted = { history: newHistory, epoch, site, cluster };
    if (isPrimary(first)) {
      if (isPrimary(state)) return record?.cluster?.generation === cluster.generation ? null : accepted;
      if (record && isHandedOver(state) && record.site === site) return { ...accepted, history: record.history };
      // A shard that the primary has removed may not know that it has lost its slots.
      return record && !isUsed && layout?.listed.length ? null : { ...accepted, lostAfterMs };
    }
    if (record && !isPrimary(state)) return null;
    if (record && hasHandedOver) return { history: record.history, epoch, site: successor, cluster: null };
    // A shard that got slots just before the handover needs a history that the other site can copy.
    return hasHandedOver && isUsed ? accepted : { history: newHistory, epoch, site: null, cluster: null };
  };
  return [...states].flatMap(([shard, state]) => {
    const record = shard === 0 ? null : recordFor(state, used.includes(shard));
    return record ? [{ shard, record, because: 'shard 0 has this role' }] : [];
  });
}
