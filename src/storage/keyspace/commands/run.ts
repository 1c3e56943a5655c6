/**
 * A run: short commands of one connection, as the bytes that the client has sent. Each has one key, and never blocks. A run only saves
 * work, and isn't atomic: it behaves like its commands, sent one after the other. So its outcome arrives in parts, which are runs again.
 */
import { present } from '../../../base/assert.ts';
import { Words } from '../../../base/words.ts';
import type { ReplySink } from '../../../base/words.ts';
import { Command } from './command.ts';
import type { CommandArguments, CommandDefinition } from './command.ts';
import type { DirectCommand } from './direct.ts';
import { Key, positionIn } from '../keys/key.ts';

export const RUN_COMMANDS_MAX = 256;

/** A command that a run can hold. */
export interface RunDefinition {
  readonly general: CommandDefinition;
  readonly direct: DirectCommand | null;
  /** False if it never writes. */
  readonly isWrite: boolean;
}

/** Encodes replies for a client. */
export interface RunOutput extends ReplySink {
  readonly length: number;
  take(): Buffer;
}

/** What the interface knows about the bytes of its commands and replies. */
export interface RunSyntax {
  /** Finds the words of the command at `start`, and returns its end; -1 unless it is short and complete. */
  commandAt(bytes: Buffer, start: number, words: Words): number;
  /** Null if a run can't hold this command. */
  definitionOf(words: Words): RunDefinition | null;
  /** All runs share it, so it must be empty whenever other code runs. */
  outputFor(protocol: 2 | 3): RunOutput;
}

/** What all parts of a run have in common. */
export interface RunSource {
  readonly syntax: RunSyntax;
  readonly input: Buffer;
  readonly database: number;
  readonly protocol: 2 | 3;
}

export interface RunCommand {
  readonly definition: RunDefinition;
  /** Its place in the whole run. */
  readonly index: number;
  /** Its bytes in the input. */
  readonly start: number;
  readonly end: number;
  /** That of its key. */
  readonly position: number;
}

export function runCommand(definition: RunDefinition, words: Words, index: number, start: number, end: number): RunCommand {
  return { definition, index, start, end, position: positionIn(words.bytes, words.startOf(1), words.endOf(1)) };
}

const found = new Words();

export class Run {
  readonly source: RunSource;
  /** At least one, in the order of the connection. */
  readonly commands: readonly RunCommand[];
  readonly bytes: number;
  /** How many of the commands may write. */
  readonly writes: number;
  /** See `CommandDefinition.isFast`. */
  readonly isFast: boolean;

  constructor(source: RunSource, commands: readonly RunCommand[]) {
    let bytes = 0;
    let writes = 0;
    let isFast = true;
    for (const { definition, start, end } of commands) {
      bytes += end - start;
      if (definition.isWrite) writes += 1;
      isFast &&= definition.general.isFast;
    }
    this.source = source;
    this.commands = commands;
    this.bytes = bytes;
    this.writes = writes;
    this.isFast = isFast;
  }

  get count(): number {
    return this.commands.length;
  }

  get first(): RunCommand {
    return this.at(0);
  }

  get last(): RunCommand {
    return this.at(this.count - 1);
  }

  at(place: number): RunCommand {
    return present(this.commands[place], 'a run has a command at each of its places');
  }

  slice(from: number, to = this.count): Run {
    return from === 0 && to >= this.count ? this : new Run(this.source, this.commands.slice(from, to));
  }

  /** A run for each command. */
  singles(): Run[] {
    return this.commands.map((_, place) => this.slice(place, place + 1));
  }

  wordsAt(place: number): CommandArguments {
    const { syntax, input } = this.source;
    syntax.commandAt(input, this.at(place).start, found);
    return found.views();
  }

  keyAt(place: number): Key {
    const { syntax, input, database } = this.source;
    const { start, position } = this.at(place);
    syntax.commandAt(input, start, found);
    return new Key(found.viewOf(1), database, position);
  }

  parsed(): Command[] {
    return this.commands.map((_, place) => this.commandAt(place));
  }

  /** Its action is `invalid` if its arguments are. */
  commandAt(place: number): Command {
    const { definition, position } = this.at(place);
    const { database } = this.source;
    const words = this.wordsAt(place);
    const key = new Key(present(words[1], 'a command of a run has a key'), database, position);
    return new Command(definition.general, words, [key], database);
  }
}
