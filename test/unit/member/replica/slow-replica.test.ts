/** A follower that needs a whole turn for each entry that it applies. */
import { expect, test } from '@jest/globals';
import type { Entry, Persist } from '../../../../src/replication/consensus/core.ts';
import type { PaxosMessage } from '../../../../src/replication/consensus/multi-paxos/messages.ts';
import { MULTI_PAXOS } from '../../../../src/replication/consensus/multi-paxos/multi-paxos.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { APPLY_MS_PER_TURN, defaultLimits } from '../../../../src/member/settings/limits.ts';
import type { PeerNetwork } from '../../../../src/member/ports.ts';
import { Replica } from '../../../../src/member/replica/replica.ts';
import type { ReplicaEvents } from '../../../../src/member/replica/replica-component.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import type { WriteAheadLog } from '../../../../src/replication/log/types.ts';
import { configurationOf, idOf, member, OPTIONS } from '../../../support/raft-member.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { encodeMessage } from '../../../support/encoded-message.ts';
import { memoryPages } from '../../../support/memory-pages.ts';

const ENTRY_BYTES = 1000;
const ignore = (): void => undefined;

function slowFollower(entriesOnDisk = 0) {
  const turns: (() => void)[] = [];
  let nowMs = 0;
  const clock = {
    monotonicMs: () => (nowMs += APPLY_MS_PER_TURN),
    wallMs: () => 0,
    schedule: (_: number, turn: () => void) => turns.push(turn),
  };
  const base = { index: 0, term: 0, configuration: configurationOf([1, 2, 3]) };
  const payload = Buffer.alloc(ENTRY_BYTES);
  const onDisk = Array.from({ length: entriesOnDisk }, (_, at): Entry => ({ index: at + 1, term: 1, kind: 'noop', payload }));
  const durable = { hardState: { term: 2, vote: null }, base, entries: onDisk, commitIndex: entriesOnDisk };
  const core = MULTI_PAXOS.createCore({ ...OPTIONS, id: idOf(1), name: 'm-1' }, durable, new SeededRandom(1));
  const replica = new Replica({
    inForce: { protocol: MULTI_PAXOS, since: 0, core },
    state: StateMachine.empty(CATALOG, memoryPages()),
    appliedIndex: 0,
    clock: clock as unknown as Clock,
    limits: { ...defaultLimits(null), logMemoryBytesMax: 100 * ENTRY_BYTES },
    peerMemory: [],
    events: { roleChanged: ignore, configurationChanged: ignore } as unknown as ReplicaEvents,
  });
  const log = { append: ({ sequence }: Persist) => replica.onPersisted(sequence) };
  replica.start(log as unknown as WriteAheadLog, { send: ignore } as unknown as PeerNetwork);
  /** Sends chosen entries with these terms after the last one that the follower has, and runs one turn. */
  const turn = (terms: readonly number[]): void => {
    const { lastIndex } = replica.status;
    const entries = terms.map((term, at): Entry => ({ index: lastIndex + at + 1, term, ballot: 2, kind: 'noop', payload }));
    const bytes = encodeMessage(MULTI_PAXOS.codec, { type: 'accept', term: 2, commit: lastIndex + terms.length, entries });
    if (terms.length > 0) replica.onFrame(member(2), { type: 'protocol', since: 0, bytes }, 0);
    turns.shift()?.();
  };
  return { replica, turn };
}

test('S17: it takes no further entries while too many wait to be applied', () => {
  const { replica, turn } = slowFollower();
  const backlogs: number[] = [];
  for (let count = 0; count < 500; count += 1) {
    turn(Array<number>(10).fill(1));
    backlogs.push(replica.status.lastIndex - replica.appliedIndex);
  }
  expect(Math.max(...backlogs)).toBeLessThanOrEqual(50);
  // It takes new ones as soon as there is room, because a majority may depend on it.
  expect(Math.min(...backlogs.slice(10))).toBeGreaterThan(30);
  expect(replica.appliedIndex).toBe(500);
});

test('S17: while it replays its log, it takes new entries up to the same limit', () => {
  const { replica, turn } = slowFollower(1000);
  for (let count = 0; count < 500; count += 1) turn(Array<number>(10).fill(1));
  expect(replica.appliedIndex).toBeLessThan(1000);
  expect(replica.status.lastIndex - 1000).toBeGreaterThan(30);
  expect(replica.status.lastIndex - 1000).toBeLessThanOrEqual(50);
});

test('a turn never ends at a filled gap, where a snapshot would lack a term', () => {
  const { replica, turn } = slowFollower();
  const applied = [[1, 0, 0, 1, 1], [], []].map((terms) => {
    turn(terms);
    return replica.appliedIndex;
  });
  expect(applied).toEqual([1, 4, 5]);
});

test('it still takes promises, so that it can finish an election that it has begun', () => {
  const { replica, turn } = slowFollower();
  turn(Array<number>(1000).fill(1));
  const receive = (message: PaxosMessage): void => {
    replica.onFrame(member(3), { type: 'protocol', since: 0, bytes: encodeMessage(MULTI_PAXOS.codec, message) }, 0);
    turn([]);
    turn([]);
  };
  replica.enqueue({ type: 'leader-exited', id: idOf(2) });
  receive({ type: 'poll-answer', term: 3, granted: true, offersSnapshot: false });
  receive({ type: 'promise', term: 3, commit: 1000, from: 1001, through: 1000, isLast: true, values: [] });
  expect(replica.status.role).toBe('leader');
});
