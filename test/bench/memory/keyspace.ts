/**
 * Measures the time that KEYS keys of 16 bytes with values of 16 bytes need.
 *
 * Times are CPU times, so that they are meaningful on a busy machine. A pause is the longest step, including garbage collection
 * on all threads: an entry with a hundred commands, or a chunk of a snapshot. A member does nothing else during a step.
 */
import { encodeBatch } from '../../../src/storage/keyspace/commands/batch-codec.ts';
import { Command } from '../../../src/storage/keyspace/commands/command.ts';
import { commandTable } from '../../../src/interfaces/redis/command-table.ts';
import { StateMachineRestorer, StateMachine } from '../../../src/storage/keyspace/state-machine.ts';
import { present } from '../../../src/base/assert.ts';
import { CATALOG } from '../../../src/catalog.ts';
import { table } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { memoryPages } from '../../support/memory-pages.ts';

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

/** Runs the steps, and returns the average time of the `count` operations and the longest step. */
function measure(name: string, count: number, steps: Iterable<unknown>): Row {
  const startUs = cpuUs();
  let longestUs = 0;
  let beforeUs = startUs;
  for (const _ of steps) {
    const nowUs = cpuUs();
    longestUs = Math.max(longestUs, nowUs - beforeUs);
    beforeUs = nowUs;
  }
  return [name, ((beforeUs - startUs) / count).toFixed(2), (longestUs / 1000).toFixed(1)];
}

class Member {
  readonly state = StateMachine.empty(CATALOG, memoryPages());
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

export function measureKeyspace(run: Run): void {
  const keys = countOf('KEYS', 1_000_000);
  const some = Math.min(keys, 500_000);
  const mixed = (at: number): Buffer => keyOf((at * 7919) % keys);
  const create = (at: number): Command => commandOf('set', keyOf(at), VALUE);
  const set = (at: number): Command => commandOf('set', mixed(at), VALUE);
  const get = (at: number): Command => commandOf('get', mixed(at));
  const increment = (at: number): Command => commandOf('incr', keyOf(keys + (at % 1000)));

  const member = new Member();
  const rows = [measure('SET of new keys', keys, member.apply(keys, create))];
  rows.push(
    measure('SET', some, member.apply(some, set)),
    measure('GET', some, member.read(some, get)),
    measure('INCR of 1,000 counters', some, member.apply(some, increment)),
  );

  const snapshot: Buffer[] = [];
  const chunks = member.state.chunks();
  rows.push(
    measure('SET after a clone', some, member.apply(some, set)),
    measure('Snapshot', keys, collect(chunks, snapshot)),
    measure('Restore', keys, restore(snapshot)),
  );
  run.report(`## The keyspace\n\n${table(['Operation', 'CPU time for each key, µs', 'Longest pause, ms'], rows)}`);
}

function* collect(from: Iterable<Buffer>, snapshot: Buffer[]): Generator<void, void, undefined> {
  for (const chunk of from) {
    snapshot.push(chunk);
    yield;
  }
}

function* restore(snapshot: readonly Buffer[]): Generator<void, void, undefined> {
  const restorer = new StateMachineRestorer(CATALOG, memoryPages());
  for (const chunk of snapshot) {
    restorer.push(chunk);
    yield;
  }
  restorer.finish();
}
