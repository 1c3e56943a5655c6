/** Generators for the messages and data that the components exchange, for fast-check. */
import * as fc from 'fast-check';
import { encodeConfiguration } from '../../src/replication/consensus/configuration.ts';
import type { Entry, EntryKind } from '../../src/replication/consensus/core.ts';
import type { PaxosMessage } from '../../src/replication/consensus/multi-paxos/messages.ts';
import type { ReplicationMessage } from '../../src/replication/consensus/primary-replica/messages.ts';
import type { RaftMessage } from '../../src/replication/consensus/raft/messages.ts';
import type { ZabMessage } from '../../src/replication/consensus/three-phase-commit/messages.ts';
import { commandTable } from '../../src/interfaces/redis/command-table.ts';
import { Key } from '../../src/storage/keyspace/keys/key.ts';
import type { Batch, Operation } from '../../src/storage/keyspace/commands/operation.ts';
import { anyCommand } from './commands.ts';
import { configurationOf, idOf } from './raft-member.ts';

const number = fc.maxSafeNat();
const position = fc.record({ term: number, index: number });
const responses = fc.oneof(
  fc.record({
    type: fc.constant('append-response' as const),
    term: number,
    accepted: fc.constant(true as const),
    matchIndex: number,
  }),
  fc.record({
    type: fc.constant('append-response' as const),
    term: number,
    accepted: fc.constant(false as const),
    rejectedIndex: number,
    hintIndex: number,
    hintTerm: number,
  }),
);
const simple = fc.oneof(
  fc.record({ type: fc.constant('pre-vote-request' as const), term: number, position }),
  fc.record({
    type: fc.constantFrom('pre-vote-response' as const, 'vote-response' as const),
    term: number,
    granted: fc.boolean(),
  }),
  fc.record({ type: fc.constant('vote-request' as const), term: number, position, transfer: fc.boolean() }),
  fc.record({ type: fc.constant('heartbeat-request' as const), term: number, commit: number, context: number }),
  fc.record({ type: fc.constant('heartbeat-response' as const), term: number, context: number }),
  fc.record({ type: fc.constant('timeout-now' as const), term: number }),
  responses,
);

const entryKinds = fc.constantFrom<EntryKind>('noop', 'command', 'configuration');
const append = fc
  .record({
    start: fc.nat(1_000_000),
    commit: number,
    rises: fc.array(fc.record({ rise: fc.nat(3), kind: entryKinds, payload: fc.uint8Array() })),
  })
  .map(({ start, commit, rises }): RaftMessage => {
    let term = 1;
    const entries = rises.map(({ rise, kind, payload }, offset): Entry => {
      term += rise;
      const index = start + 1 + offset;
      const bytes = kind === 'configuration' ? encodeConfiguration(configurationOf([1, 2], [payload.length], index)) : payload;
      return { index, term, kind, payload: Buffer.from(bytes) };
    });
    return { type: 'append-request', term, previous: { index: start, term: 1 }, commit, entries };
  });

export const raftMessages: fc.Arbitrary<RaftMessage> = fc.oneof(simple, append);

const slots = fc
  .record({ from: fc.integer({ min: 1, max: 1_000_000 }), payloads: fc.array(fc.uint8Array(), { minLength: 1 }), age: fc.nat(3) })
  .map(({ from, payloads, age }) => {
    const ballot = 9;
    const values = payloads.map((payload, offset): Entry => {
      const value = { index: from + offset, term: ballot - age, kind: 'command' as const, payload: Buffer.from(payload) };
      return age === 0 ? value : { ...value, ballot };
    });
    return { from, through: from + payloads.length - 1, values };
  });
export const paxosMessages: fc.Arbitrary<PaxosMessage> = fc.oneof(
  fc.record({ type: fc.constant('chosen' as const), term: number, commit: number }),
  fc.record({ type: fc.constant('poll' as const), term: number, commit: number, wantsSnapshot: fc.boolean() }),
  fc.record({ type: fc.constantFrom('take-over' as const, 'outdated' as const), term: number }),
  fc.record({ type: fc.constant('poll-answer' as const), term: number, granted: fc.boolean(), offersSnapshot: fc.boolean() }),
  fc.record({ type: fc.constant('prepare' as const), term: number, from: number, transfer: fc.boolean() }),
  fc.record({ type: fc.constant('accepted' as const), term: number, from: number, through: number, confirmed: number }),
  fc.record({ type: fc.constant('heartbeat' as const), term: number, commit: number, round: number }),
  fc.record({ type: fc.constant('heartbeat-answer' as const), term: number, round: number, confirmed: number }),
  fc
    .record({ slots, commit: number, isLast: fc.boolean() })
    .map(({ slots: told, ...rest }): PaxosMessage => ({ type: 'promise', term: 9, ...told, ...rest })),
  fc
    .record({ slots, commit: number })
    .map(({ slots: { values }, commit }): PaxosMessage => ({ type: 'accept', term: 9, commit, entries: values })),
);

const epochs = fc.array(fc.record({ rise: fc.nat(2), length: fc.integer({ min: 1, max: 9 }) }), { minLength: 1 }).map((runs) => {
  let last = { term: 1, index: 0 };
  return runs.map(({ rise, length }) => (last = { term: last.term + rise, index: last.index + length }));
});
const consecutive = fc
  .array(fc.uint8Array(), { minLength: 1 })
  .map((payloads) =>
    payloads.map((payload, offset): Entry => ({ index: 8 + offset, term: 3, kind: 'command', payload: Buffer.from(payload) })),
  );
export const zabMessages: fc.Arbitrary<ZabMessage> = fc.oneof(
  fc.record({ type: fc.constant('notification' as const), term: number, candidate: fc.constant(idOf(3)), position }),
  fc.record({ type: fc.constant('new-epoch' as const), term: number, transfer: fc.boolean() }),
  fc.record({ type: fc.constantFrom('epoch-accepted' as const, 'join' as const), term: fc.constant(1_000_000), history: epochs }),
  fc.record({ type: fc.constantFrom('acknowledgement' as const, 'commit' as const), term: number, index: number }),
  fc.record({ type: fc.constant('ping' as const), term: number, commit: number, round: number }),
  fc.record({ type: fc.constant('pong' as const), term: number, round: number, index: number }),
  fc.record({ type: fc.constantFrom('hand-over' as const, 'newer-epoch' as const), term: number }),
  fc.record({ type: fc.constant('proposal' as const), term: fc.constant(3), commit: number, entries: consecutive }),
  fc.record({
    type: fc.constant('synchronize' as const),
    term: fc.constant(3),
    end: fc.constant({ term: 2, index: 9 }),
    keep: fc.constant({ term: 1, index: 7 }),
    commit: number,
    entries: consecutive,
  }),
);

const bit = fc.boolean();
/** The terms and indexes rise, as in a log. */
const epochEnds = fc.array(fc.tuple(fc.nat(5), fc.nat(100)), { maxLength: 8 }).map((rises) => {
  let last = { term: 0, index: 0 };
  return rises.map(([term, index]) => (last = { term: last.term + 1 + term, index: last.index + 1 + index }));
});
export const replicationMessages: fc.Arbitrary<ReplicationMessage> = fc.oneof(
  fc.record({ type: fc.constantFrom('failover-inquiry' as const, 'resync' as const, 'old-epoch' as const), term: number }),
  fc.record({ type: fc.constant('failover-report' as const), term: number, isWilling: bit, position }),
  fc.record({ type: fc.constant('failover-order' as const), term: number, isPlanned: bit }),
  fc.record({ type: fc.constant('failover-claim' as const), term: number, position, isPlanned: bit }),
  fc.record({ type: fc.constant('failover-support' as const), term: number, isGranted: bit }),
  fc.record({ type: fc.constant('received' as const), term: number, through: number }),
  fc.record({ type: fc.constant('replica-pong' as const), term: number, round: number, sentAt: number, echo: number }),
  fc.record({
    type: fc.constant('primary-ping' as const),
    term: fc.constant(100),
    ...{ commit: number, acknowledged: number, round: number, sentAt: number, echo: number, epochs: epochEnds },
  }),
  append.map((message): ReplicationMessage => {
    const { term, previous, commit, entries } = message as Extract<RaftMessage, { type: 'append-request' }>;
    return { type: 'stream', term, previous, commit, acknowledged: commit, entries };
  }),
);

const part = fc.uint8Array({ maxLength: 40 }).map((bytes) => Buffer.from(bytes));
export const commands = fc
  .tuple(fc.constantFrom(...commandTable.values()), fc.array(part, { maxLength: 6 }))
  .map(([definition, parts]) => anyCommand(definition, parts));
const hexDigits = fc.uint8Array({ minLength: 8, maxLength: 8 }).map((bytes) => Buffer.from(bytes).toString('hex'));
const waiter = fc.record({ member: hexDigits, process: fc.maxSafeNat(), request: fc.maxSafeNat() });
export const operations: fc.Arbitrary<Operation> = fc.oneof(
  commands,
  fc.record({
    type: fc.constant('transaction' as const),
    watches: fc.array(
      fc.record({
        key: fc.tuple(part, fc.nat(15)).map(([bytes, database]) => new Key(bytes, database)),
        modRevision: fc.maxSafeNat(),
      }),
      { maxLength: 4 },
    ),
    commands: fc.array(commands, { maxLength: 4 }),
  }),
  fc.constant({ type: 'tick' as const }),
  fc.record({ type: fc.constant('raise-feature-level' as const), level: fc.nat() }),
  fc.record({ type: fc.constant('blocking' as const), waiter, command: commands }),
  fc.record({ type: fc.constant('stop-waiting' as const), waiter, reply: fc.constantFrom('none', 'timeout', 'error') }),
  fc.record({ type: fc.constant('forget-waiters' as const), member: hexDigits, currentProcess: fc.maxSafeNat() }),
  fc.record({ type: fc.constant('eviction' as const), text: fc.constantFrom('{}', '{"prefixes":["é"]}') }),
  fc.record({ type: fc.constant('notify-events' as const), flags: fc.constantFrom('', 'KEA', 'Kg$') }),
);
export const batches: fc.Arbitrary<Required<Batch>> = fc.record({
  timeMs: fc.maxSafeNat(),
  dataBytesMax: fc.constantFrom(0, 10_000, Number.MAX_SAFE_INTEGER),
  operations: fc.array(operations, { maxLength: 8 }),
});
