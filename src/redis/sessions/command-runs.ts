/** What a session remembers of commands that have run, until their round ends: enough to count them, and to send them again. */
import type { Reply } from '../../base/reply.ts';
import type { Command, CommandArguments } from '../../store/command.ts';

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
