/** Lets a connection wait until the pages of the commands that it has sent are cached. Other connections continue meanwhile. */
import { Words } from '../../base/words.ts';
import type { Command } from '../../store/command.ts';
import { positionIn } from '../../store/key.ts';
import type { ReadAhead } from '../../store/read-ahead.ts';
import { directDefinitionOf, prepareCommand } from '../command-table.ts';
import type { RespParser } from '../resp/parser.ts';
import { wholeCommandAt } from '../resp/whole-command.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import type { ClientState } from './client-state.ts';

/** Sessions search one at a time. */
const words = new Words();

export class ColdInput {
  /** How much of the input may run before `load` is called again. */
  readyBytes = Infinity;
  readonly #client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #parser: RespParser;
  /** A position in all input of the connection. */
  #searchedThrough = 0;

  constructor(client: ClientState, environment: SessionEnvironment, parser: RespParser) {
    this.#client = client;
    this.#environment = environment;
    this.#parser = parser;
  }

  /** Call this before the next command is parsed. Null if it needn't wait. */
  load(receivedBytes: number): Promise<void> | null {
    const ahead = this.#environment.readAhead?.();
    this.readyBytes = Infinity;
    if (!ahead?.hasColdPages || !this.#client.authenticated) return null;
    const position = receivedBytes - this.#parser.heldBytes;
    this.readyBytes = this.#searchedThrough - position;
    if (this.readyBytes > 0 || this.#parser.peek(words) < 0) return null;
    if (!ahead.isWorthwhile && !this.#isLongRead()) {
      this.readyBytes = Infinity;
      return null;
    }
    const [{ bytes }, start] = [words, this.#parser.offset];
    let end = bytes.length;
    return ahead.load(() => {
      let at = start;
      for (
        let next = 0;
        at < end && !ahead.isFull && !ahead.hasManyRehearsals && (next = wholeCommandAt(bytes, at, words)) >= 0;
        at = next
      )
        this.#search(ahead);
      end = at;
      this.readyBytes = end - start;
      this.#searchedThrough = position + this.readyBytes;
    });
  }

  #search(ahead: ReadAhead): void {
    const { database } = this.#client;
    const direct = directDefinitionOf(words)?.direct;
    if (direct) {
      const [start, end] = [words.startOf(1), words.endOf(1)];
      const collection = ahead.key(database, positionIn(words.bytes, start, end), words.bytes, start, end, direct.isWrite);
      if (collection && words.count > 2) ahead.elements(collection, words.viewOf(2), words.viewOf(words.count - 1));
      else if (collection) ahead.elements(collection, undefined, undefined);
      return;
    }
    const command = this.#command();
    if (command) ahead.command(command);
  }

  /** Whether the command in `words` could meet many cold pages. */
  #isLongRead(): boolean {
    const command = directDefinitionOf(words) ? null : this.#command();
    return command !== null && !command.definition.isFast && !command.definition.isScript && command.action.type === 'read';
  }

  /** The one in `words`; null unless it is about data, and its user may run it. */
  #command(): Command | null {
    const { database, user } = this.#client;
    const featureLevel = this.#environment.service.commandFacts()?.featureLevel ?? 1;
    const command = words.count > 0 ? prepareCommand(words.views(), featureLevel, database) : null;
    if (command?.type !== 'command') return null;
    return user?.permissions.denial(command.definition.name, command.definition, command.arguments) ? null : command;
  }
}
