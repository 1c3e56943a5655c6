/** Runs Redis commands, given as text, on a state machine, and returns the replies as text. */
import { encodeBatch } from '../../../../src/storage/keyspace/commands/batch-codec.ts';
import { callError } from '../../../../src/old-data/format-2/sizes.ts';
import { prepareCommand } from '../../../../src/interfaces/redis/command-table.ts';
import { Key } from '../../../../src/storage/keyspace/keys/key.ts';
import type { Operation } from '../../../../src/storage/keyspace/commands/operation.ts';
import { Pace } from '../../../../src/storage/keyspace/budgets/pace.ts';
import { StateMachineRestorer, StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import type { Reply } from '../../../../src/base/reply.ts';
import { commandOf, wordsOf } from '../../../support/commands.ts';
import { Keyspace } from '../../../../src/storage/keyspace/keyspace.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { memoryPages } from '../../../support/memory-pages.ts';

export type Words = readonly (string | Uint8Array)[];

/** Splits a line such as `a b "c d"` into words like a shell, without escapes; `""` is an empty word. */
export function cut(line: string): string[] {
  return [...line.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? '');
}

export type Shown = string | readonly Shown[];

export function show(reply: Reply): Shown {
  switch (reply.type) {
    case 'simple':
      return `+${reply.text}`;
    case 'error':
      return `-${reply.message}`;
    case 'integer':
      return `:${reply.value}`;
    case 'bulk':
      return Buffer.from(reply.bytes).toString('latin1');
    case 'null':
      return '(nil)';
    case 'null-array':
      return '(nil array)';
    case 'array':
    case 'set':
      return reply.items.map(show);
    case 'map':
    case 'pairs':
    case 'keyed':
      return reply.entries.flat().map(show);
    case 'by-protocol':
      return show(reply.resp2);
    case 'double':
      return String(reply.value);
    default:
      throw new Error(`the keyspace does not answer ${reply.type}`);
  }
}

export function keyOf(text: string): Key {
  return new Key(Buffer.from(text, 'latin1'));
}

/** An empty state. */
export function stateAt(featureLevel: number, pages = memoryPages()): StateMachine {
  const keyspace = new Keyspace(CATALOG, pages);
  keyspace.featureLevel = featureLevel;
  return new StateMachine(keyspace);
}

export class Driver {
  readonly state: StateMachine;
  timeMs: number;
  index: number;
  dataBytesMax = Number.MAX_SAFE_INTEGER;
  /** What `apply` has last logged. */
  lastPayloads: readonly Buffer[] = [];

  constructor(state = stateAt(5), timeMs = 1_700_000_000_000, index = 0) {
    this.state = state;
    this.timeMs = timeMs;
    this.index = index;
  }

  apply(...operations: Operation[]): Shown[] {
    const { state, timeMs, dataBytesMax } = this;
    this.index += 1;
    state.drafts.begin({
      term: 1,
      timeMs,
      dataBytesMax,
      hasTick: operations.some(({ type }) => type === 'tick'),
    });
    const replies = operations.map((operation) => show(state.drafts.run(operation)));
    this.lastPayloads = state.drafts.seal(Infinity).payloads;
    for (const payload of this.lastPayloads) state.apply(this.index, payload);
    return replies;
  }

  /** Runs any command as its own log entry. If a session would reject the command, returns the error without applying anything. */
  run(...words: Words): Shown {
    return this.runWords(words);
  }

  protected runWords(words: Words): Shown {
    const prepared = prepareCommand(wordsOf(words), this.state.featureLevel);
    return prepared.type === 'command' ? (this.apply(prepared)[0] ?? []) : show(prepared.reply);
  }

  line(line: string): Shown {
    return this.run(...cut(line));
  }

  /** The limit for data determines how long the reply may be. */
  read(line: string, nowMs = this.timeMs): Shown {
    this.state.superviseBy(new Pace().supervisor, this.dataBytesMax);
    return show(this.state.read(commandOf(...cut(line)), nowMs));
  }

  tick(): void {
    this.apply({ type: 'tick' });
  }

  touch(key: string): number {
    return this.state.modRevision(keyOf(key));
  }

  /** Runs EXEC. `watches` maps each watched key to its last touch as seen by WATCH. */
  exec(watches: Readonly<Record<string, number>>, ...lines: string[]): Shown {
    const watched = Object.entries(watches).map(([key, modRevision]) => ({ key: keyOf(key), modRevision }));
    const commands = lines.map((line) => commandOf(...cut(line)));
    return this.apply({ type: 'transaction', watches: watched, commands })[0] ?? [];
  }
}

/** Logs commands instead of changes, as release 0.2.0 did. */
export class OldDriver extends Driver {
  /** Whether a client gets the replies. */
  isAnswered = true;

  override apply(...operations: Operation[]): Shown[] {
    const { state, timeMs, dataBytesMax } = this;
    this.index += 1;
    return state.apply(this.index, encodeBatch({ timeMs, dataBytesMax, operations }), this.isAnswered).map(show);
  }

  protected override runWords(words: Words): Shown {
    const error = callError(wordsOf(words), 0);
    return error ? show(error) : super.runWords(words);
  }
}

export function snapshotOf(state: StateMachine): Buffer {
  return Buffer.concat([...state.chunks()]);
}

/** @param pieceBytes size of the pieces in which the snapshot arrives */
export function restore(bytes: Uint8Array, pieceBytes = 1000, pages = memoryPages()): StateMachine {
  const restorer = new StateMachineRestorer(CATALOG, pages);
  for (let start = 0; start < bytes.length; start += pieceBytes) restorer.push(bytes.subarray(start, start + pieceBytes));
  return restorer.finish();
}
