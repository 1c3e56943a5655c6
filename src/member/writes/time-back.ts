/** The admin call that sets log time back to the members' clocks, after most of them were ahead (rule S13). */
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { timeBackEntry } from '../../storage/keyspace/changes/time-back-entry.ts';
import type { Replica } from '../replica/replica.ts';
import type { Leader } from './leader.ts';

/** How far the caller's clock may be from those of the members. */
export const CALLER_OFFSET_MS_MAX = 60_000;

type Refusal = 'not-leader' | 'busy' | 'unknown' | 'clocks-differ' | 'time-not-settable';

/**
 * Returns by how many milliseconds the time was set back; 0 if it wasn't ahead.
 *
 * @param callerMs confirms the members' clocks. If they are the ones that are wrong, keys would expire early once they are corrected
 */
export async function setTimeBack(replica: Replica, leader: Leader, callerMs: number): Promise<Result<number, Refusal>> {
  if (replica.status.role !== 'leader') return refuse('not-leader');
  const ahead = replica.timeAhead();
  if (Math.abs(callerMs - (ahead?.clockMs ?? replica.timeMs())) > CALLER_OFFSET_MS_MAX) return refuse('clocks-differ');
  if (!ahead) return succeed(0);
  if (!isSettable(replica)) return refuse('time-not-settable');
  // Its entry changes every deadline, so it would stop at a damaged page.
  if (!leader.isReady || replica.state.pages.cache.damaged.size > 0) return refuse('busy');
  return new Promise((resolve) =>
    leader.whenAlone((isAlone) => (isAlone ? propose(replica, leader, resolve) : resolve(refuse('not-leader')))),
  );
}

/** A slot move carries deadlines and the time from one shard to another. */
function isSettable({ state: { isStandby, shard } }: Replica): boolean {
  return !isStandby && !shard?.incoming && !shard?.outgoing;
}

function propose(replica: Replica, leader: Leader, done: (result: Result<number, Refusal>) => void): void {
  const { state, status } = replica;
  const ahead = replica.timeAhead();
  if (!ahead || !isSettable(replica)) {
    done(ahead ? refuse('time-not-settable') : succeed(0));
    return;
  }
  const [fromMs, toMs, caughtUpMs] = [replica.stampMs(), Math.floor(ahead.clockMs), Math.floor(ahead.caughtUpMs)];
  const beforeMs = state.timeMs;
  const payloads = timeBackEntry(state, {
    term: status.term,
    link: state.drafts.committed.link,
    fromMs,
    toMs,
    caughtUpMs,
  });
  leader.follow(payloads, () => done(replica.state.timeMs < beforeMs ? succeed(fromMs - toMs) : refuse('unknown')));
}
