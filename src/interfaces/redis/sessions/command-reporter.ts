/** Reports the commands of one session to the statistics, the slow log and the clients that run MONITOR. */
import type { Command, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { commandTable } from '../command-table.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ClientRegistry, ClientState } from './client-state.ts';
import { isAdministrative } from '../server-commands/local-commands.ts';
import { quotedCommand } from './shown-command.ts';
import { summaryOf } from '../server-commands/slow-log.ts';
import type { SlowCommand, SlowLog } from '../server-commands/slow-log.ts';
import type { Run } from '../../../storage/keyspace/commands/run.ts';

/** @param bytes the size of the reply */
export type ReplyReport = (reply: Reply, isRefused: boolean, bytes: number) => void;

const NO_WORDS: CommandArguments = [];

export class CommandReporter {
  readonly #client: ClientState;
  readonly #registry: ClientRegistry;
  #words = NO_WORDS;

  constructor(client: ClientState, registry: ClientRegistry) {
    this.#client = client;
    this.#registry = registry;
  }

  arrived(name: string, words: CommandArguments, bytes: number): void {
    this.#client.lastCommand = name;
    this.#client.lastCommandAtMs = this.#registry.nowMs();
    this.#registry.commandsBegun += 1;
    this.#words = words;
    const { largeRequests } = this.#registry;
    // `bytes` includes the memory for each argument.
    if (!largeRequests.takes(bytes)) return;
    const sentBytes = words.reduce((sum, { length }) => sum + length, 0);
    if (largeRequests.takes(sentBytes)) this.#log(largeRequests, words, sentBytes);
  }

  /** The same for a run. */
  arrivedAll({ last, count }: Run, arrivedAtMs: number): void {
    this.#client.lastCommand = last.definition.general.name;
    this.#client.lastCommandAtMs = arrivedAtMs;
    this.#registry.commandsBegun += count;
  }

  /** @param mustWait its bytes are stored elsewhere until it can start. Only MONITOR needs all of its words. */
  prepared(command: Command, mustWait: boolean): void {
    this.#registry.commands.note(command, this.#client);
    if (mustWait && this.#registry.monitors.size === 0) this.#words = summaryOf(this.#words);
  }

  /** No command waits to begin. */
  forgetCommand(): void {
    this.#words = NO_WORDS;
  }

  /** The current command ran. */
  ran(reply: Reply): void {
    const { lastCommand, lastCommandAtMs } = this.#client;
    this.#report(lastCommand, this.#words, reply, this.#registry.nowMs() - lastCommandAtMs);
  }

  /** A transaction ran this command. */
  ranQueued(name: string, words: CommandArguments, reply: Reply): void {
    this.#report(name, words, reply, 0);
  }

  rejected(name: string | null, reply: Reply): void {
    this.#registry.commands.rejected(name, reply);
  }

  /** These commands ran without an error. */
  ranAll(run: Run, arrivedAtMs: number): void {
    const { commands, slowLog, monitors } = this.#registry;
    const milliseconds = this.#registry.nowMs() - arrivedAtMs;
    for (let from = 0, to = 1; from < run.count; from = to++) {
      const { definition } = run.at(from);
      while (to < run.count && run.at(to).definition === definition) to += 1;
      commands.ran(definition.general.name, null, milliseconds, to - from);
    }
    if (slowLog.takes(milliseconds * 1000)) slowLog.addRun(this.#logged(Math.round(milliseconds * 1000)), run, run.count);
    if (monitors.size > 0) for (const place of run.commands.keys()) this.#show(run.wordsAt(place));
  }

  /** Returns a function that reports the current command later. */
  later(): ReplyReport {
    const { lastCommand, lastCommandAtMs } = this.#client;
    // A command that waits may never end, so MONITOR shows it now.
    const isShown = this.#registry.monitors.size > 0 && mayBlock(lastCommand);
    if (isShown) this.#show(this.#words);
    return this.laterFor(lastCommand, this.#words, lastCommandAtMs, isShown);
  }

  laterFor(name: string, words: CommandArguments, arrivedAtMs: number, isShown = false): ReplyReport {
    return (reply, isRefused, bytes) => {
      this.#replied(words, bytes);
      if (isRefused) this.#registry.commands.rejected(name, reply);
      else this.#report(name, words, reply, this.#registry.nowMs() - arrivedAtMs, isShown);
    };
  }

  #replied(words: CommandArguments, bytes: number): void {
    if (this.#registry.largeReplies.takes(bytes)) this.#log(this.#registry.largeReplies, words, bytes);
  }

  #report(name: string, words: CommandArguments, reply: Reply, milliseconds: number, isShown = false): void {
    const { commands, slowLog, monitors } = this.#registry;
    commands.ran(name, reply, milliseconds);
    if (slowLog.takes(milliseconds * 1000) && !mayBlock(name)) this.#log(slowLog, words, Math.round(milliseconds * 1000));
    if (monitors.size > 0 && !isShown && !isAdministrative(name)) this.#show(words);
  }

  #log(log: SlowLog, words: CommandArguments, amount: number): void {
    log.add({ ...this.#logged(amount), words });
  }

  #logged(amount: number): Omit<SlowCommand, 'words'> {
    const { address: clientAddress, name: clientName } = this.#client;
    return { unixSeconds: Math.floor(this.#registry.wallMs() / 1000), amount, clientAddress, clientName };
  }

  #show(words: CommandArguments): void {
    const seconds = (this.#registry.wallMs() / 1000).toFixed(6);
    const line = `${seconds} [${this.#client.database} ${this.#client.address}] ${quotedCommand(words)}`;
    for (const show of this.#registry.monitors.values()) show(line);
  }
}

/** Whether a command takes long because it waits for something, not because it is slow. */
export function mayBlock(name: string): boolean {
  return name === 'wait' || name === 'waitaof' || commandTable.get(name)?.flags.includes('blocking') === true;
}
