/**
 * Cores on continuous virtual time, with constant delays and random failures, as the models in src/tools/advisor assume. There are no other
 * faults: test/support/core-cluster.ts has those.
 */
import type { Effects, Entry, Event, Member, Protocol, ReplicationCore } from '../../src/replication/consensus/core.ts';
import { CORE_OPTIONS_DEFAULT } from '../../src/replication/consensus/options.ts';
import type { CoreOptions } from '../../src/replication/consensus/options.ts';
import { SeededRandom } from '../../src/base/random.ts';
import type { Random } from '../../src/base/random.ts';
import { memberOf } from './core-cluster.ts';
import { releaseDurable, writeToDisk } from './core-machine.ts';
import type { ClusterNode } from './core-machine.ts';
import type { AnyMessage } from './promises.ts';

export interface TimedOptions {
  readonly protocol: Protocol<AnyMessage>;
  readonly size: number;
  readonly seed: number;
  readonly tickMs: number;
  readonly oneWayMs: number;
  readonly syncMs: (random: Random) => number;
  readonly core?: Partial<CoreOptions>;
  /** Draws election timeouts; uniform by default. */
  readonly timeouts?: (random: Random) => Random;
}

/** A member's machine. `core` is null while it is down. */
export interface TimedMachine {
  readonly member: Member;
  readonly node: Pick<ClusterNode, 'disk' | 'waiting' | 'pending' | 'sequence'>;
  core: ReplicationCore<AnyMessage> | null;
  starts: number;
  startedAtMs: number;
  clockTicks: number;
  /** Messages that it sent before it was last lost don't arrive. */
  losses: number;
  isSyncing: boolean;
}

interface Timer {
  readonly atMs: number;
  readonly number: number;
  readonly act: () => void;
}

export class TimedGroup {
  readonly machines: readonly TimedMachine[];
  readonly random: Random;
  /** Called when a member's disk has nothing more to write. */
  onIdleDisk: (machine: TimedMachine) => void = () => undefined;
  onCommitted: (machine: TimedMachine, entries: readonly Entry[]) => void = () => undefined;
  readonly #options: TimedOptions;
  readonly #timers: Timer[] = [];
  #timersMade = 0;
  #nowMs = 0;

  constructor(options: TimedOptions) {
    this.#options = options;
    this.random = new SeededRandom(options.seed);
    const members = Array.from({ length: options.size }, (_, at) => memberOf(at + 1));
    const base = { index: 0, term: 0, configuration: { index: 0, members, removed: [] } };
    this.machines = members.map((member) => ({
      member,
      node: { disk: { hardState: { term: 0, vote: null }, base, entries: [] }, waiting: [], pending: [], sequence: 0 },
      core: null,
      starts: 0,
      startedAtMs: 0,
      clockTicks: 0,
      losses: 0,
      isSyncing: false,
    }));
    for (const machine of this.machines) this.start(machine);
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  start(machine: TimedMachine): void {
    const { protocol, core, tickMs, timeouts = (random) => random } = this.#options;
    const { id, name } = machine.member;
    const random = timeouts(this.random.split());
    // The models assume timeouts that don't adapt.
    const options = { ...CORE_OPTIONS_DEFAULT, adaptiveTicks: undefined, ...core, id, name };
    machine.core = protocol.createCore(options, machine.node.disk, random);
    machine.starts += 1;
    machine.startedAtMs = this.#nowMs;
    machine.clockTicks = 0;
    const { starts } = machine;
    const tick = (): void => {
      if (machine.starts !== starts || !machine.core) return;
      this.after(tickMs, tick);
      this.step(machine, { type: 'tick' });
    };
    this.after(this.random.fraction() * tickMs, tick);
  }

  /** What is not on disk yet is lost. */
  crash(machine: TimedMachine): void {
    machine.core = null;
    machine.isSyncing = false;
    Object.assign(machine.node, { waiting: [], pending: [], sequence: 0 });
  }

  /** The machine loses power, and its messages are lost with it. */
  lose(machine: TimedMachine): void {
    machine.losses += 1;
    this.crash(machine);
  }

  step(machine: TimedMachine, event: Event<AnyMessage>): void {
    if (this.#options.protocol.isAsynchronous === true) this.#reportClock(machine);
    if (machine.core) this.#perform(machine, machine.core.step(event));
  }

  #reportClock(machine: TimedMachine): void {
    const ticks = Math.floor((this.#nowMs - machine.startedAtMs) / this.#options.tickMs);
    if (!machine.core || ticks === machine.clockTicks) return;
    machine.clockTicks = ticks;
    this.#perform(machine, machine.core.step({ type: 'clock', ticks }));
  }

  after(delayMs: number, act: () => void): void {
    this.#timersMade += 1;
    const timer = { atMs: this.#nowMs + delayMs, number: this.#timersMade, act };
    const timers = this.#timers;
    let place = timers.push(timer) - 1;
    while (place > 0) {
      const above = (place - 1) >>> 1;
      const parent = timers[above]!;
      if (!isBefore(timer, parent)) break;
      timers[place] = parent;
      place = above;
    }
    timers[place] = timer;
  }

  /** Lets time pass until the condition holds. */
  until(holds: () => boolean): void {
    while (!holds()) {
      const timer = this.#takeFirst();
      this.#nowMs = timer.atMs;
      timer.act();
    }
  }

  /** The member that can acknowledge writes, if there is one. */
  leader(): TimedMachine | null {
    return this.machines.find(({ core }) => core?.status().settled === true) ?? null;
  }

  #takeFirst(): Timer {
    const timers = this.#timers;
    const first = timers[0]!;
    const last = timers.pop()!;
    if (timers.length === 0) return first;
    let place = 0;
    for (let below = 1; below < timers.length; below = 2 * place + 1) {
      if (below + 1 < timers.length && isBefore(timers[below + 1]!, timers[below]!)) below += 1;
      if (!isBefore(timers[below]!, last)) break;
      timers[place] = timers[below]!;
      place = below;
    }
    timers[place] = last;
    return first;
  }

  #perform(machine: TimedMachine, effects: Effects<AnyMessage>): void {
    const { node } = machine;
    if (effects.persist) {
      node.sequence = effects.persist.sequence;
      node.pending.push({ persist: effects.persist, dueAt: 0 });
      this.#sync(machine);
    }
    for (const { to, message } of effects.messages) this.#send(machine, to, message);
    for (const { to, message } of effects.messagesAfterPersist) node.waiting.push({ after: node.sequence, to, message });
    this.#release(machine);
    if (effects.committed.length > 0) this.onCommitted(machine, effects.committed);
  }

  /** One sync at a time, for everything that was written before it began. */
  #sync(machine: TimedMachine): void {
    const { node, starts } = machine;
    if (machine.isSyncing) return;
    if (node.pending.length === 0) {
      this.onIdleDisk(machine);
      return;
    }
    machine.isSyncing = true;
    const count = node.pending.length;
    this.after(this.#options.syncMs(this.random), () => {
      if (machine.starts !== starts || !machine.core) return;
      machine.isSyncing = false;
      const written = node.pending.splice(0, count);
      for (const { persist } of written) writeToDisk(node, persist, this.#options.protocol.isGapless);
      this.#release(machine);
      this.step(machine, { type: 'persisted', sequence: written.at(-1)!.persist.sequence });
      this.#sync(machine);
    });
  }

  #release(machine: TimedMachine): void {
    for (const { to, message } of releaseDurable(machine.node)) this.#send(machine, to, message);
  }

  #send(from: TimedMachine, to: Member, message: AnyMessage): void {
    const target = this.machines.find(({ member }) => member.id === to.id)!;
    const { losses } = from;
    this.after(this.#options.oneWayMs, () => {
      if (from.losses === losses) this.step(target, { type: 'receive', from: from.member, message });
    });
  }
}

function isBefore(left: Timer, right: Timer): boolean {
  return left.atMs < right.atMs || (left.atMs === right.atMs && left.number < right.number);
}
