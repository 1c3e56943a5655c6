/**
 * The commands of a transaction. As objects, each takes about a kilobyte, which is twenty times its bytes. So a long transaction keeps only
 * the bytes, and creates each command again whenever it is visited (rule S17).
 */
import type { Command } from './command.ts';

/** What may be done with them. An array has all of this. */
export interface QueuedCommands extends Iterable<Command> {
  readonly length: number;
  at(index: number): Command | undefined;
  some(holds: (command: Command) => boolean): boolean;
  map<Value>(valueOf: (command: Command) => Value): Value[];
  reduce<Value>(add: (sum: Value, command: Command) => Value, first: Value): Value;
}

/** Up to this many, an array is quicker. */
export const COMMAND_OBJECTS_MAX = 1024;
export const COMMANDS_BETWEEN_REPORTS = 256;

/** A transaction is visited several times before it runs, which can take long enough for an election (rule S18). */
export function reportVisits(commands: QueuedCommands, onWork: () => void): void {
  if (commands instanceof PackedCommands) commands.onWork = onWork;
}

export class PackedCommands implements QueuedCommands {
  onWork: (() => void) | null = null;
  readonly length: number;
  readonly #commandAt: (index: number) => Command;

  /** @param commandAt creates the command at an index from 0 to `length` - 1 */
  constructor(length: number, commandAt: (index: number) => Command) {
    this.length = length;
    this.#commandAt = commandAt;
  }

  *[Symbol.iterator](): Iterator<Command> {
    for (let index = 0; index < this.length; index += 1) {
      if (index % COMMANDS_BETWEEN_REPORTS === 0) this.onWork?.();
      yield this.#commandAt(index);
    }
  }

  at(index: number): Command | undefined {
    const place = index < 0 ? this.length + index : index;
    return place >= 0 && place < this.length ? this.#commandAt(place) : undefined;
  }

  some(holds: (command: Command) => boolean): boolean {
    for (const command of this) if (holds(command)) return true;
    return false;
  }

  map<Value>(valueOf: (command: Command) => Value): Value[] {
    return Array.from(this, (command) => valueOf(command));
  }

  reduce<Value>(add: (sum: Value, command: Command) => Value, first: Value): Value {
    let sum = first;
    for (const command of this) sum = add(sum, command);
    return sum;
  }
}
