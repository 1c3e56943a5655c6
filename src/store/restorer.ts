import { assert } from '../base/assert.ts';
import { KeyspaceReader } from './snapshot.ts';
import { StateMachine } from './state-machine.ts';
import type { Catalog } from './catalog.ts';

/** Restores a state from the bytes of `StateMachine.chunks`, however they are split. */
export class StateMachineRestorer {
  readonly #reader: KeyspaceReader;
  #finished = false;

  constructor(catalog: Catalog) {
    this.#reader = new KeyspaceReader(catalog);
  }

  /** @throws MalformedBytesError if the bytes are not a state, or have an unknown format version */
  push(chunk: Uint8Array): void {
    assert(!this.#finished, 'push is not called after finish');
    this.#reader.push(chunk);
  }

  /** @throws MalformedBytesError if bytes are missing */
  finish(): StateMachine {
    assert(!this.#finished, 'finish is called only once');
    this.#finished = true;
    return new StateMachine(this.#reader.finish());
  }
}
