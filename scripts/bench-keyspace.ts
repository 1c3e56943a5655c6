/**
 * `make bench-keyspace`: measures the memory and time that KEYS keys of 16 bytes with values of 16 bytes need.
 *
 * Times are CPU times, so that they are meaningful on a busy machine. A pause is the longest step, including garbage collection
 * on all threads: an entry with a hundred commands, or a chunk of a snapshot. A member does nothing else during a step.
 */
import { encodeBatch } from '../src/store/batch-codec.ts';
import { Command } from '../src/store/command.ts';
import { commandTable } from '../src/redis/command-table.ts';
import { StateMachineRestorer } from '../src/store/restorer.ts';
import { StateMachine } from '../src/store/state-machine.ts';
import { present } from '../src/base/assert.ts';
import { CATALOG } from '../src/catalog.ts';

const keys = Number(process.argv[2] ?? 1_000_000);
const COMMANDS_PER_ENTRY = 100;
const VALUE = Buffer.alloc(16, 'v');

function keyOf(at: number): Buffer {
  return Buffer.from(((at * 2_654_435_761) % 2 ** 32).toString(36).padStart(16, 'k'), 'latin1');
}

function commandOf(name: string, ...parts: Buffer[]): Command {
  const definition = present(commandTable.get(name), 'the command exists');
  return Command.arrived(definition, [definition.nameBytes, ...parts]);
}

/** CPU time, including garbage collection on other threads. */
function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/** Runs the steps, and prints the average time of the `count` operations and the longest step. */
function measure(name: string, count: number, steps: Iterable<unknown>): void {
  const startUs = cpuUs();
  let longestUs = 0;
  let beforeUs = startUs;
  for (const _ of steps) {
    const nowUs = cpuUs();
    longestUs = Math.max(longestUs, nowUs - beforeUs);
    beforeUs = nowUs;
  }
  const each = ((beforeUs - startUs) / count).toFixed(2).padStart(7);
  console.log(`${name.padEnd(28)} ${each} µs each, longest pause ${(longestUs / 1000).toFixed(1).padStart(6)} ms`);
}

function memoryBytes(): number {
  globalThis.gc?.();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

class Member {
  readonly state = StateMachine.empty(CATALOG);
  #index = 0;

  /** Applies entries with several commands each, like a busy leader. */
  *apply(count: number, commandAt: (at: number) => Command): Generator<void, void, undefined> {
    for (let from = 0; from < count; from += COMMANDS_PER_ENTRY) {
      const operations = Array.from({ length: COMMANDS_PER_ENTRY }, (_, at) => commandAt(from + at));
      this.#index += 1;
      this.state.apply(this.#index, encodeBatch({ timeMs: this.#index, operations }), true);
      yield;
    }
  }

  *read(count: number, commandAt: (at: number) => Command): Generator<void, void, undefined> {
    for (let at = 0; at < count; at += 1) {
      this.state.read(commandAt(at), 0);
      if (at % COMMANDS_PER_ENTRY === 0) yield;
    }
  }
}

const some = Math.min(keys, 500_000);
const mixed = (at: number): Buffer => keyOf((at * 7919) % keys);
const set = (at: number): Command => commandOf('set', mixed(at), VALUE);

const member = new Member();
const emptyBytes = memoryBytes();
measure(
  'SET of new keys',
  keys,
  member.apply(keys, (at) => commandOf('set', keyOf(at), VALUE)),
);
console.log(
  `${((memoryBytes() - emptyBytes) / keys).toFixed(1)} bytes a key, counted as ${(member.state.dataBytes / keys).toFixed(1)}`,
);
measure('SET', some, member.apply(some, set));
measure(
  'GET',
  some,
  member.read(some, (at) => commandOf('get', mixed(at))),
);
measure(
  'INCR of 1,000 counters',
  some,
  member.apply(some, (at) => commandOf('incr', keyOf(keys + (at % 1000)))),
);

const snapshot: Buffer[] = [];
const chunks = member.state.chunks();
measure('SET after a clone', some, member.apply(some, set));
measure('snapshot', keys, collect(chunks));
measure('restore', keys, restore());

function* collect(from: Iterable<Buffer>): Generator<void, void, undefined> {
  for (const chunk of from) {
    snapshot.push(chunk);
    yield;
  }
}

function* restore(): Generator<void, void, undefined> {
  const restorer = new StateMachineRestorer(CATALOG);
  for (const chunk of snapshot) {
    restorer.push(chunk);
    yield;
  }
  restorer.finish();
}
