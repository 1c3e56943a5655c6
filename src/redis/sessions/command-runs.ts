/** What a session remembers of commands that have run, until their round ends: enough to count them, and to send them again. */
import type { Reply } from '../../base/reply.ts';
import { present } from '../../base/assert.ts';
import { Words } from '../../base/words.ts';
import { Command } from '../../store/command.ts';
import type { CommandArguments } from '../../store/command.ts';
import type { DirectDefinition } from '../../store/direct.ts';
import { commandTable } from '../command-table.ts';
import { wholeCommandAt } from '../resp/whole-command.ts';

export interface SentCommand {
  /** As the client sent them. */
  readonly words: CommandArguments;
  readonly command: Command;
}

/** Consecutive commands with the same name. */
export interface CommandRun {
  readonly name: string;
  /** On the monotonic clock. */
  readonly arrivedAtMs: number;
  readonly count: number;
  /** The memory that they hold. */
  readonly bytes: number;
  readonly isWrite: boolean;
  /** Only a run of one command can have one. */
  readonly error: Reply | null;
  wordsAt(position: number): CommandArguments;
  commands(): Iterable<SentCommand>;
}

export class SingleRun implements CommandRun, SentCommand {
  readonly count = 1;
  readonly name: string;
  readonly arrivedAtMs: number;
  readonly bytes: number;
  readonly words: CommandArguments;
  readonly command: Command;
  readonly error: Reply | null;

  constructor(name: string, arrivedAtMs: number, words: CommandArguments, bytes: number, command: Command, reply: Reply) {
    this.name = name;
    this.arrivedAtMs = arrivedAtMs;
    this.words = words;
    this.bytes = bytes;
    this.command = command;
    this.error = reply.type === 'error' ? reply : null;
  }

  get isWrite(): boolean {
    return this.command.action.type === 'write';
  }

  wordsAt(): CommandArguments {
    return this.words;
  }

  commands(): Iterable<SentCommand> {
    return [this];
  }
}

/** Direct commands. They stay in the input, and are parsed again if their words are needed. */
export class InputRun implements CommandRun {
  readonly arrivedAtMs: number;
  readonly error = null;
  count = 0;
  readonly #definition: DirectDefinition;
  readonly #database: number;
  readonly #input: Buffer;
  readonly #start: number;
  #end: number;

  constructor(definition: DirectDefinition, arrivedAtMs: number, database: number, input: Buffer, start: number) {
    this.#definition = definition;
    this.arrivedAtMs = arrivedAtMs;
    this.#database = database;
    this.#input = input;
    this.#start = this.#end = start;
  }

  get name(): string {
    return this.#definition.name;
  }

  get bytes(): number {
    return this.#end - this.#start;
  }

  get isWrite(): boolean {
    return this.#definition.direct.isWrite;
  }

  /** Whether the next command of the connection belongs to this run. */
  isContinuedBy(definition: DirectDefinition, input: Buffer, start: number): boolean {
    return definition === this.#definition && input === this.#input && start === this.#end;
  }

  /** Adds the command that ends here. */
  add(end: number): void {
    this.#end = end;
    this.count += 1;
  }

  wordsAt(position: number): CommandArguments {
    for (let at = this.#start, left = position; left >= 0; left -= 1) at = wholeCommandAt(this.#input, at, found);
    return found.views();
  }

  *commands(): Generator<SentCommand, void, undefined> {
    const definition = present(commandTable.get(this.name), 'a direct command has a general version');
    for (let at = this.#start; at < this.#end;) {
      at = wholeCommandAt(this.#input, at, found);
      const words = found.views();
      yield { words, command: Command.arrived(definition, words, this.#database) };
    }
  }
}

const found = new Words();
