/**
 * Confirms reads without a round trip: on a leader that is sure of its office, and on a follower that holds a lease (rules S38, S39). It
 * also asks for that lease while clients read here.
 *
 * A follower knows every entry that a client may have seen, but not whether the newest ones are committed. A read that one of those
 * concerns goes to the leader, which answers without waiting for any disk.
 */
import type { Clock } from '../../base/clock.ts';
import type { CoreStatus } from '../../replication/consensus/core.ts';
import { ChangeMarks } from '../../storage/keyspace/changes/change-marks.ts';
import { timeOf } from '../../storage/keyspace/changes/entry.ts';
import { mayWait } from '../../storage/keyspace/commands/command.ts';
import type { Replica } from '../replica/replica.ts';
import type { Confirmation, ReadCall } from './read-call.ts';

/** Members of release 0.6.0 know no messages about leases. */
const LEASES_LEVEL = 6;
/** A follower gives its lease back after this long without a read, because every holder costs each write a message. */
const IDLE_MS_MAX = 30_000;
/** It also does with this much to apply, because it will soon take no more entries (rule S17). */
const UNAPPLIED_BYTES_MAX = 4 * 1024 * 1024;
/** A holder takes log time from the leader this often, and advances it with its own clock in between (rule S13). */
const TIME_REFRESH_MS = 250;
const TIME_AGE_MS_MAX = 1000;
/** The time in a slower answer may be outdated. */
const TIME_DELAY_MS_MAX = 100;

/** It stands for the call that only asks for the leader's time. */
export const TIME_CALL: ReadCall = { type: 'last-touches', keys: [] };

export class LocalReads {
  readonly #replica: Replica;
  readonly #clock: Clock;
  #usesLeases: boolean;
  #wantsLease = false;
  #readAtMs = -Infinity;
  #fromLeader: (Confirmation & { readonly atMs: number }) | null = null;
  /** The changes of the entries that a holder has received in this term, by their index. */
  #received = { term: 0, marks: new ChangeMarks(), through: 0, timeMs: 0 };

  constructor(replica: Replica, clock: Clock, usesLeases: boolean) {
    this.#replica = replica;
    this.#clock = clock;
    this.#usesLeases = usesLeases;
  }

  /** Call this in a turn after its reads have arrived. Null if they all need a round trip. Each read may need a later index: see `indexFor`. */
  confirm({ role, term }: CoreStatus): Confirmation | null {
    const replica = this.#replica;
    const index = replica.localReadIndex;
    if (index === null) return null;
    if (role === 'leader') return { index, timeMs: replica.timeMs(), term };
    const known = this.#fromLeader;
    const ageMs = this.#clock.monotonicMs() - (known?.atMs ?? -Infinity);
    if (!known || ageMs > TIME_AGE_MS_MAX) return null;
    const leaderMs = replica.readTimeMs({ index: known.index, timeMs: Math.floor(known.timeMs + ageMs) });
    // An entry hides the keys that have expired by its time, also those that it doesn't name.
    return { index: replica.appliedIndex, timeMs: Math.max(leaderMs, this.#markThrough(index, term)), term };
  }

  /** Returns the time of the newest entry that isn't applied; 0 if there is none. */
  #markThrough(index: number, term: number): number {
    const { appliedIndex } = this.#replica;
    // Another leader may have replaced entries.
    if (this.#received.term !== term) this.#received = { term, marks: new ChangeMarks(), through: 0, timeMs: 0 };
    const received = this.#received;
    const { marks } = received;
    if (index > Math.max(appliedIndex, received.through)) {
      for (const { index: at, kind, payload } of this.#replica.unapplied(received.through + 1, index)) {
        if (kind !== 'command') continue;
        marks.latest = at;
        marks.markPayload(payload);
        received.timeMs = timeOf(payload);
      }
      received.through = index;
    }
    return marks.latest > appliedIndex ? received.timeMs : 0;
  }

  /** After `confirm`: what has to be applied before this read runs. Infinity if the leader has to be asked. */
  indexFor(call: ReadCall, { role, commitIndex }: CoreStatus): number {
    if (role === 'leader') return 0;
    // By asking, a read that may wait for a stream makes the leader announce commits at once.
    if (call === TIME_CALL || (call.type === 'read' && mayWait(call.command))) return Infinity;
    const index = newestChange(this.#received.marks, call);
    return index > commitIndex ? Infinity : index;
  }

  onClientRead(nowMs: number): void {
    this.#readAtMs = nowMs;
  }

  onLeaderConfirmed(confirmation: Confirmation, askedAtMs: number): void {
    const atMs = this.#clock.monotonicMs();
    if (this.#usesLeases && atMs - askedAtMs <= TIME_DELAY_MS_MAX) this.#fromLeader = { ...confirmation, atMs };
  }

  /** Called on every tick. True if the leader should be asked for its time. */
  keepLease(nowMs: number): boolean {
    const replica = this.#replica;
    const isFit =
      this.#usesLeases &&
      replica.protocol.isAsynchronous !== true &&
      replica.status.role === 'follower' &&
      replica.state.featureLevel >= LEASES_LEVEL &&
      replica.unappliedBytes <= UNAPPLIED_BYTES_MAX;
    if (!isFit || nowMs - this.#readAtMs > IDLE_MS_MAX) {
      this.#returnLease();
      return false;
    }
    this.#wantsLease = true;
    replica.enqueue({ type: 'renew-lease' });
    return nowMs - (this.#fromLeader?.atMs ?? -Infinity) >= TIME_REFRESH_MS;
  }

  /** Before a planned stop, so that no write waits for the lease to end. True if there was one to return. */
  giveUpLeases(): boolean {
    const hadLease = this.#wantsLease;
    this.#usesLeases = false;
    this.#returnLease();
    return hadLease;
  }

  #returnLease(): void {
    if (this.#wantsLease) this.#replica.enqueue({ type: 'return-lease' });
    this.#wantsLease = false;
  }
}

function newestChange(marks: ChangeMarks, call: ReadCall): number {
  if (call.type === 'read') return marks.ofCommand(call.command);
  if (call.type === 'read-run') return marks.ofRun(call.run);
  // The revision of a missing key also depends on other keys.
  return call.space ? marks.ofSpace(call.space) : marks.latest;
}
