/**
 * An element must not go to a blocked command whose client can't receive it (rule S35). So the leader proposes an entry that hands out
 * elements only after their members have answered a probe, which it sends after it has run the entry. Otherwise it undoes the entry,
 * removes the blocked commands of that member, and runs the operations again. A member that is still running submits its commands again
 * (blocked-part.ts).
 */
import type { Member } from '../../replication/consensus/core.ts';
import type { Reply } from '../../base/reply.ts';
import type { WaiterProbe } from '../../replication/peers/frame.ts';
import type { WaiterId } from '../../storage/keyspace/listeners/announcement.ts';
import { BLOCKED } from '../../storage/keyspace/commands/command.ts';
import { DELIVERY_LEVEL, TICK_MS } from '../settings/limits.ts';
import type { Replica } from '../replica/replica.ts';
import { OpenProbes, PROBE_TICKS } from './open-probes.ts';
import type { ProbeCallback } from './open-probes.ts';
import type { RequestNumbers } from './request-numbers.ts';

/** No write waits for the probes in between, so a member has more time for them. */
const IDLE_PROBE_TICKS = 2 * PROBE_TICKS;
/** A member gets no elements while it is one to two times this far behind. It might get a snapshot, which lacks the replies. */
const LAG_TICKS = 1000 / TICK_MS;

/** The answers to the probes for one entry. */
export interface Consent {
  missing: number;
  /** The members that can't take their elements. */
  readonly declined: string[];
}

/** Whether the reply of a blocking command has something that it has taken. */
export function hasElement(reply: Reply): boolean {
  return reply !== BLOCKED && reply.type !== 'null-array' && reply.type !== 'null' && reply.type !== 'error';
}

export class WaiterProbes {
  /** Answers for this member's own commands, possibly at once. */
  confirmOwn: (waiters: WaiterProbe['waiters'], done: ProbeCallback) => void = (_, done) => done(true);
  readonly #replica: Replica;
  readonly #numbers: RequestNumbers;
  readonly #open = new Map<string, OpenProbes>();
  /** Members whose last probe has failed. */
  readonly #failed = new Set<string>();
  /** Members whose blocked commands have to be removed. */
  readonly #due = new Set<string>();
  #ticks = 0;
  /** The applied index at the last two multiples of LAG_TICKS. */
  #applied = { older: 0, newer: 0 };

  constructor(replica: Replica, numbers: RequestNumbers) {
    this.#replica = replica;
    this.#numbers = numbers;
  }

  /** Its blocking commands are rejected meanwhile, so that it holds up the writes of others only once. */
  hasFailed(member: string): boolean {
    return this.#failed.has(member);
  }

  /** Wakes the replica once all have answered, or one has declined. */
  ask(waiters: readonly WaiterId[]): Consent {
    const members = new Set(waiters.map(({ member }) => member));
    const consent: Consent = { missing: members.size, declined: [] };
    for (const member of members) {
      const own = waiters.filter((waiter) => waiter.member === member);
      const done: ProbeCallback = (isAlive) => {
        consent.missing -= 1;
        if (!isAlive) consent.declined.push(member);
        if (!isAlive || consent.missing === 0) this.#replica.wake();
      };
      if (member === this.#replica.status.id) this.confirmOwn(own, done);
      else if (this.#failed.has(member)) done(false);
      else this.#probe(member, own, PROBE_TICKS, done);
    }
    return consent;
  }

  /** The entry was undone. */
  onDeclined({ declined }: Consent): void {
    for (const member of declined) this.#due.add(member);
  }

  /** The members whose blocked commands have to be removed before any other operation runs. */
  takeDue(): readonly string[] {
    if (this.#due.size === 0) return [];
    const due = [...this.#due];
    this.#due.clear();
    return due;
  }

  onAnswer(from: string, request: number, isAlive: boolean): void {
    this.#open.get(from)?.answer(request, isAlive);
  }

  onUnreachable(member: string): void {
    this.#open.get(member)?.failAll();
    if (this.#replica.state.waitingMembers.has(member)) this.#fail(member);
  }

  /** Finds most failures before an element arrives, and finds out when a member is back. */
  onTick(): void {
    const { status, state, appliedIndex } = this.#replica;
    this.#ticks += 1;
    if (this.#ticks % LAG_TICKS === 0) this.#applied = { older: this.#applied.newer, newer: appliedIndex };
    for (const [member, probes] of this.#open) {
      probes.tick();
      if (!probes.isAwaited && !this.#memberOf(member)) this.#open.delete(member);
    }
    for (const member of this.#failed) if (status.role !== 'leader' || !this.#memberOf(member)) this.#failed.delete(member);
    if (status.role !== 'leader') return;
    const isDue = this.#ticks % PROBE_TICKS === 0;
    for (const member of isDue ? new Set([...this.#failed, ...state.waitingMembers]) : this.#failed)
      if (member !== status.id && this.#open.get(member)?.isAwaited !== true)
        this.#probe(member, [], IDLE_PROBE_TICKS, () => undefined);
  }

  #probe(id: string, waiters: WaiterProbe['waiters'], patienceTicks: number, done: ProbeCallback): void {
    const probes = this.#open.get(id) ?? new OpenProbes();
    this.#open.set(id, probes);
    const request = this.#numbers.next();
    const answered: ProbeCallback = (isAlive) => {
      if (isAlive) this.#failed.delete(id);
      else this.#fail(id);
      done(isAlive);
    };
    const member = this.#memberOf(id);
    if (member && this.#send(member, request, waiters)) probes.add(request, answered, patienceTicks);
    else answered(false);
  }

  /** It takes the lane of the entries, because the elements will. */
  #send(to: Member, request: number, waiters: WaiterProbe['waiters']): boolean {
    const { network } = this.#replica;
    // Release 0.6.0 doesn't know probes, but it rejects this request at once, which shows that it runs.
    if ((network.supportedLevels(to.id)?.max ?? 0) < DELIVERY_LEVEL)
      return network.send(to, 'bulk', { type: 'read-index-request', term: 0, request, mayWaitForStream: false });
    return network.send(to, 'bulk', { type: 'waiter-probe', request, appliedIndexMin: this.#applied.older, waiters });
  }

  #fail(member: string): void {
    const { status, state } = this.#replica;
    if (status.role !== 'leader') return;
    this.#failed.add(member);
    if (!state.waitingMembers.has(member)) return;
    this.#due.add(member);
    this.#replica.wake();
  }

  #memberOf(id: string): Member | undefined {
    return this.#replica.status.configuration.members.find((member) => member.id === id);
  }
}
