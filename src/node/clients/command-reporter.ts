/** Reports the commands of one session to the statistics, the slow log and the clients that run MONITOR. */
import type { Command, CommandArguments } from '../../keyspace/command.ts';
import { commandTable } from '../../keyspace/command-table.ts';
import type { Reply } from '../../shared/reply.ts';
import type { ClientRegistry, ClientState } from './client-state.ts';
import { isAdministrative } from './local-commands.ts';
import { quotedCommand } from './shown-command.ts';
import { summaryOf } from './slow-log.ts';

export interface StartedCommand {
  /** With its subcommand, once that is known. */
  readonly name: string;
  readonly words: CommandArguments;
  readonly arrivedAtMs: number;
}

export class CommandReporter {
  readonly #client: ClientState;
  readonly #registry: ClientRegistry;
  #words: CommandArguments = [];

  constructor(client: ClientState, registry: ClientRegistry) {
    this.#client = client;
    this.#registry = registry;
  }

  arrived(name: string, words: CommandArguments): void {
    this.#client.lastCommand = name;
    this.#client.lastCommandAtMs = this.#registry.nowMs();
    this.#registry.commandsBegun += 1;
    this.#words = words;
  }

  /** @param mustWait its bytes are stored elsewhere until there is room for the reply */
  prepared({ keys }: Command, mustWait: boolean): void {
    this.#registry.commands.noteKeys(keys);
    if (mustWait) this.#words = summaryOf(this.#words);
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

  /** The current command, for `ended`. */
  get current(): StartedCommand {
    return { name: this.#client.lastCommand, words: this.#words, arrivedAtMs: this.#client.lastCommandAtMs };
  }

  ended({ name, words, arrivedAtMs }: StartedCommand, reply: Reply, isRefused: boolean): void {
    if (isRefused) this.#registry.commands.rejected(name, reply);
    else this.#report(name, words, reply, this.#registry.nowMs() - arrivedAtMs);
  }

  #report(name: string, words: CommandArguments, reply: Reply, milliseconds: number): void {
    const { commands, slowLog, monitors } = this.#registry;
    commands.ran(name, reply, milliseconds);
    if (slowLog.isSlow(milliseconds) && !isPatient(name)) {
      slowLog.add({
        unixSeconds: Math.floor(this.#registry.wallMs() / 1000),
        microseconds: Math.round(milliseconds * 1000),
        words,
        clientAddress: this.#client.address,
        clientName: this.#client.name,
      });
    }
    if (monitors.size === 0 || isAdministrative(name)) return;
    const seconds = (this.#registry.wallMs() / 1000).toFixed(6);
    const line = `${seconds} [${this.#client.database} ${this.#client.address}] ${quotedCommand(words)}`;
    for (const show of monitors.values()) show(line);
  }
}

/** Whether a command takes long because it waits for something, not because it is slow. */
function isPatient(name: string): boolean {
  return name === 'wait' || commandTable.get(name)?.flags.includes('blocking') === true;
}
