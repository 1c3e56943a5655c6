/** Counts commands, their duration and their errors, for the sections `commandstats` and `errorstats` of INFO. */
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { commandTable } from '../command-table.ts';
import type { TransactionOperation } from '../../../storage/keyspace/commands/operation.ts';
import { IMPORT_KEY_PREFIX } from '../../../base/import-keys.ts';
import type { Reply } from '../../../base/reply.ts';
import { needsOneShard } from '../shards/all-shards.ts';
import { LatencyHistogram } from './latency-histogram.ts';

export interface CommandCounts {
  calls: number;
  /** Total time from the arrival of the commands to their replies, including replication. */
  milliseconds: number;
  readonly latencies: LatencyHistogram;
  /** Rejected before they ran: wrong number of arguments, not authenticated, no leader. */
  rejected: number;
  /** Ran and returned an error. */
  failed: number;
}

/** Totals of all commands that ran on this member. */
export interface CommandTotals {
  readonly reads: number;
  readonly writes: number;
  readonly crossSlot: number;
}

/** Scripts can make up error codes. Further ones, and those that don't look like a code, count as ERR. Other commands' codes are always kept. */
const ERROR_CODES_MAX = 128;
/** Bytes that aren't UTF-8 appear as U+FFFD, as they do in the reply. Spaces and control characters could break the lines of INFO. */
const ERROR_CODE = /^(?:[\w.-]|[^\p{ASCII}\p{C}\s]){1,32}(?= |$)/u;

export class CommandStatistics {
  #commands = new Map<string, CommandCounts>();
  #errors = new Map<string, number>();

  /** Commands and transactions that fail with several shards, mostly because their keys are in several slots. */
  crossSlot = 0;
  /** The name of the last one and the address of its client, so that users can find it in their application. */
  lastCrossSlot = { name: '', address: '' };

  note(operation: Command | TransactionOperation, { address }: { readonly address: string }): void {
    if (!needsOneShard(operation) || isImport(operation)) return;
    this.crossSlot += 1;
    this.lastCrossSlot = { name: operation.type === 'command' ? operation.definition.name : 'exec', address };
  }

  /** Counts by command name with its subcommand: `client|list`. */
  get commands(): ReadonlyMap<string, CommandCounts> {
    return this.#commands;
  }

  /** Counts by error code, the first word of an error reply. */
  get errors(): ReadonlyMap<string, number> {
    return this.#errors;
  }

  get totals(): CommandTotals {
    const callsOf = (flag: string): number =>
      [...this.#commands].reduce(
        (sum, [name, { calls }]) => (commandTable.get(name)?.flags.includes(flag) === true ? sum + calls : sum),
        0,
      );
    return { reads: callsOf('readonly'), writes: callsOf('write'), crossSlot: this.crossSlot };
  }

  /** @param reply only matters if it is an error */
  ran(name: string, reply: Reply | null, milliseconds: number, count = 1): void {
    const counts = this.#countsOf(name);
    counts.calls += count;
    counts.milliseconds += milliseconds * count;
    counts.latencies.add(milliseconds * 1000, count);
    if (reply?.type !== 'error') return;
    counts.failed += 1;
    this.#noteError(reply.message, commandTable.get(name)?.categories.includes('scripting') === true);
  }

  /** @param name null for a command that does not exist */
  rejected(name: string | null, reply: Reply): void {
    if (name !== null) this.#countsOf(name).rejected += 1;
    if (reply.type === 'error') this.#noteError(reply.message);
  }

  reset(): void {
    this.#commands = new Map();
    this.#errors = new Map();
  }

  #countsOf(name: string): CommandCounts {
    const known = this.#commands.get(name);
    if (known) return known;
    const counts = { calls: 0, milliseconds: 0, latencies: new LatencyHistogram(), rejected: 0, failed: 0 };
    this.#commands.set(name, counts);
    return counts;
  }

  #noteError(message: string, mayBeMadeUp = false): void {
    const [given = 'ERR'] = ERROR_CODE.exec(message) ?? [];
    const count = this.#errors.get(given);
    if (count !== undefined) this.#errors.set(given, count + 1);
    // A copy, because a part of a string keeps the whole string in memory.
    else if (!mayBeMadeUp || this.#errors.size < ERROR_CODES_MAX) this.#errors.set(Buffer.from(given).toString(), 1);
    else this.#errors.set('ERR', (this.#errors.get('ERR') ?? 0) + 1);
  }
}

/** `quorate import` ends each transaction with its marker. It isn't an application, so it must not raise the warning about shards. */
function isImport(operation: Command | TransactionOperation): boolean {
  const key = operation.type === 'command' ? undefined : operation.commands.at(-1)?.keys[0];
  return key?.bytes.toString('latin1', 0, IMPORT_KEY_PREFIX.length) === IMPORT_KEY_PREFIX;
}
