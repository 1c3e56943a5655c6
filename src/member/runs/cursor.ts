/**
 * Goes through the commands of a run while they are executed, and divides their replies into parts. Short replies are encoded at once, and
 * share a part. An error or a long reply is a part of its own, because the session counts the one, and needs room for the other.
 */
import { replyBytes } from '../../base/reply-size.ts';
import { Words } from '../../base/words.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { DirectCall } from '../../storage/keyspace/commands/direct.ts';
import type { Run, RunCommand, RunOutput } from '../../storage/keyspace/commands/run.ts';
import { isNotServed } from '../../storage/keyspace/shard/refusals.ts';
import type { Outcome } from '../calls/command-service.ts';

/** Less than a lazy reply counts. */
const ENCODED_BYTES_MAX = 32 * 1024;

/** Commands are executed one at a time. */
const call = new DirectCall(new Words());

export class RunCursor {
  /** For the reply of a direct command. */
  readonly output: RunOutput;
  /** How many commands have an outcome. */
  done = 0;
  readonly #run: Run;
  readonly #onPart: (outcome: Outcome, part: Run) => void;
  /** The first command whose reply is in the output, and the end of the last such reply. */
  #from = 0;
  #outputBytes = 0;

  constructor(run: Run, onPart: (outcome: Outcome, part: Run) => void) {
    this.#run = run;
    this.#onPart = onPart;
    this.output = run.source.syntax.outputFor(run.source.protocol);
  }

  /** Undefined at the end. */
  get next(): RunCommand | undefined {
    return this.done < this.#run.count ? this.#run.commands[this.done] : undefined;
  }

  get isBetweenParts(): boolean {
    return this.#from === this.done;
  }

  /** The next command, if it has a direct version. Call `wroteReply` if that has run. */
  directCall(): DirectCall | null {
    const { definition, start, position } = this.#run.at(this.done);
    if (!definition.direct) return null;
    const { syntax, input, database } = this.#run.source;
    syntax.commandAt(input, start, call.words);
    return call.prepare(definition.direct, database, position) ? call : null;
  }

  /** The next command. Call `add` with its outcome. */
  command(): Command {
    return this.#run.commandAt(this.done);
  }

  wroteReply(): void {
    this.done += 1;
    this.#outputBytes = this.output.length;
    if (this.#outputBytes >= ENCODED_BYTES_MAX) this.endPart();
  }

  /** @param count how many commands have this outcome */
  add(outcome: Outcome, count = 1): void {
    const reply = outcome.type === 'replied' ? outcome.reply : null;
    if (reply && reply.type !== 'error' && !isNotServed(reply) && replyBytes(reply) < ENCODED_BYTES_MAX) {
      this.output.reply(reply);
      this.wroteReply();
      return;
    }
    this.endPart();
    this.done += count;
    this.#emit(outcome);
  }

  /** Call this last, too. It drops what a command has written before it failed. */
  endPart(): void {
    const bytes = this.output.take();
    if (!this.isBetweenParts)
      this.#emit({ type: 'replied', reply: { type: 'encoded', bytes, start: 0, end: this.#outputBytes } });
  }

  #emit(outcome: Outcome): void {
    const part = this.#run.slice(this.#from, this.done);
    this.#from = this.done;
    this.#onPart(outcome, part);
  }
}
