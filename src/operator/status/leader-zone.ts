/** The record of `spec.replication.preferredLeaderZone`. Its pauses are in the status, so that a new operator keeps them. */
import type { LeaderZoneStatus } from '../../api/leader-zone.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { hasRecordedTerm, isBackingOff, zoneRecordOf, zoneVerdictOf } from '../plan/leaders/preferred-zone.ts';
import type { ZoneVerdict } from '../plan/leaders/preferred-zone.ts';
import type { PlannedShard } from '../plan/shards/sharding.ts';
import { truncate } from './text.ts';

const MINUTE_MS = 60_000;
/** After the first attempt. Each further one doubles it. */
const PAUSE_MS_MIN = 10 * MINUTE_MS;
const PAUSE_MS_MAX = 120 * MINUTE_MS;
/** Attempts are forgotten once the leader has stayed in the zone for this long. */
const PROVEN_MS = 60 * MINUTE_MS;

type Backoff = Pick<LeaderZoneStatus, 'attempts' | 'notBefore'>;

/** @param isAttempted this reconcile has asked for a transfer to the zone, with whatever result */
export function leaderZoneOf(
  shard: PlannedShard,
  isAttempted: boolean,
  nowMs: number,
): Pick<StorageClusterStatus, 'leaderZone' | 'leaderZoneWarning'> {
  const { facts } = shard;
  const { hibernate, replication } = facts.cluster.spec;
  const [zone, before] = [replication.preferredLeaderZone, zoneRecordOf(facts)];
  if (zone === undefined || hibernate) return {};
  if (facts.leader === null && before?.state === 'Met') return { leaderZone: before };
  const verdict: ZoneVerdict = isAttempted ? { state: 'Blocked', reason: 'a transfer has just begun' } : zoneVerdictOf(shard);
  const { state } = verdict;
  const backoff = isAttempted ? pausing((before?.attempts ?? 0) + 1, nowMs) : backoffOf(shard, before, state, nowMs);
  const continues = before?.state === state && (state !== 'Waiting' || hasRecordedTerm(facts));
  const leaderZone = { zone, state, since: continues ? before.since : timestampOf(nowMs), ...backoff };
  if (state === 'Met') return { leaderZone };
  const reason = verdict.state === 'Blocked' ? verdict.reason : waitOf(backoff, nowMs);
  return { leaderZone, leaderZoneWarning: truncate(`The leader is not in the preferred zone ${zone}: ${reason}.`, 1000) };
}

function backoffOf(
  shard: PlannedShard,
  before: LeaderZoneStatus | undefined,
  state: LeaderZoneStatus['state'],
  nowMs: number,
): Backoff {
  if (before === undefined) return { attempts: 0 };
  const { attempts, notBefore, since } = before;
  const hasLeft = before.state === 'Met' && state !== 'Met';
  const kept =
    hasLeft && nowMs - Date.parse(since) >= PROVEN_MS ? { attempts: 0 } : { attempts, ...(notBefore && { notBefore }) };
  return hasLeft && isUnexplained(shard) ? pausing(Math.max(1, kept.attempts), nowMs) : kept;
}

/** No change or deleted pod made the leader leave. So it handed over by itself, as with a slow disk, or it failed, or a user moved it. */
function isUnexplained({ facts, plan }: PlannedShard): boolean {
  const hasAllPods = facts.observation.members.every(({ ordinal, pod }) => ordinal >= facts.target || pod?.terminating === false);
  return hasAllPods && plan.activity === null && facts.maintenance.size === 0;
}

function pausing(attempts: number, nowMs: number): Backoff {
  return { attempts, notBefore: timestampOf(nowMs + Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** (attempts - 1))) };
}

function waitOf(backoff: Backoff, nowMs: number): string {
  return isBackingOff(backoff, nowMs)
    ? `leadership recently left that zone or failed to move there, so the next transfer waits until ${backoff.notBefore}`
    : 'it moves there once all members have been healthy for a minute, nothing else is changing, and no transfer has failed for ten minutes';
}
