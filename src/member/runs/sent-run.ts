/** A run on its way to another member: its bytes in a message, and which of its parts have been answered. */
import { MalformedBytesError } from '../../base/bytes.ts';
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { DATABASES_MAX } from '../../base/databases.ts';
import { arrayReply, integerReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { Words } from '../../base/words.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { Run, RUN_COMMANDS_MAX, runCommand } from '../../storage/keyspace/commands/run.ts';
import type { RunCommand, RunSyntax } from '../../storage/keyspace/commands/run.ts';
import type { ReadAfterWrite } from '../calls/command-service.ts';

export function writeRun(writer: ByteWriter, { source, commands, bytes, first, last }: Run): void {
  writer.uint8(source.database).uint8(source.protocol).uint32(bytes);
  if (last.end - first.start === bytes) writer.copy(source.input, bytes, first.start);
  else for (const { start, end } of commands) writer.copy(source.input, end - start, start);
}

const words = new Words();

/** @param input all bytes of the reader, to which the run refers. @throws MalformedBytesError */
export function readRun(reader: ByteReader, input: Buffer, syntax: RunSyntax): Run {
  const database = reader.uint8();
  const protocol = reader.uint8();
  const length = reader.uint32();
  if (database >= DATABASES_MAX || (protocol !== 2 && protocol !== 3) || length === 0)
    throw new MalformedBytesError('a run has an invalid header');
  reader.skip(length);
  const commands: RunCommand[] = [];
  for (let start = reader.offset - length, end: number; start < reader.offset; start = end) {
    end = syntax.commandAt(input, start, words);
    const definition = end < 0 || end > reader.offset ? null : syntax.definitionOf(words);
    if (!definition || commands.length === RUN_COMMANDS_MAX) throw new MalformedBytesError('a run has an invalid command');
    commands.push(runCommand(definition, words, commands.length, start, end));
  }
  return new Run({ syntax, input, database, protocol }, commands);
}

/** The only command of a run, as an operation in order with writes. */
export function withoutRun(single: Run): Command | ReadAfterWrite {
  const command = single.commandAt(0);
  return command.action.type === 'write' ? command : { type: 'read-after-write', command };
}

/** Stands for a request that is no run, or for all commands of a run that have no outcome yet. */
export const WHOLE = 0;

/** Names a part of a received run for its sender: its first command and its length, in one number. */
export function spanOf(part: Run | undefined): number {
  return part ? (part.first.index << 16) | part.count : WHOLE;
}

/** The reply to a part, as the log has it. */
export function loggedReply(part: Run, reply: Reply): Reply {
  return arrayReply([integerReply(spanOf(part)), reply]);
}

/** Null unless `loggedReply` has made it. */
export function loggedPart(logged: Reply): { readonly span: number; readonly reply: Reply } | null {
  const [span, reply] = logged.type === 'array' ? logged.items : [];
  return span?.type === 'integer' && reply ? { span: Number(span.value), reply } : null;
}

/** Gives each command one outcome, although parts may arrive twice, in any order, or never. */
export class Unanswered {
  readonly #run: Run;
  #left: number;
  /** Null until a part has arrived. */
  #isAnswered: Uint8Array | null = null;

  constructor(run: Run) {
    this.#run = run;
    this.#left = run.count;
  }

  get isEmpty(): boolean {
    return this.#left === 0;
  }

  /** The commands to which an outcome for this span belongs. */
  take(span: number): readonly Run[] {
    const run = this.#run;
    if (this.#left === run.count && (span === WHOLE || span === run.count)) {
      this.#left = 0;
      return [run];
    }
    if (span === WHOLE) return run.commands.flatMap((_, place) => this.#take(place, place + 1));
    return this.#take(span >>> 16, (span >>> 16) + (span & 0xffff));
  }

  #take(from: number, to: number): readonly Run[] {
    const isAnswered = (this.#isAnswered ??= new Uint8Array(this.#run.count));
    if (this.isEmpty || from >= to || to > isAnswered.length) return [];
    for (let place = from; place < to; place += 1) if (isAnswered[place] === 1) return [];
    isAnswered.fill(1, from, to);
    this.#left -= to - from;
    return [this.#run.slice(from, to)];
  }
}
