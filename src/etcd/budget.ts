import type { KeyValue } from './api/messages.ts';
import { limitExceeded } from './errors.ts';
import { RESPONSE_BYTES_MAX } from './limits.ts';

/** Added to each key in a response, for its revisions and lease. */
const KEY_BYTES_OVERHEAD = 48;

export function responseBytes({ key, value }: KeyValue): number {
  return KEY_BYTES_OVERHEAD + key.length + value.length;
}

/** Limits the work and the memory of one request. It counts keys and bytes, so every member gets the same result (rule S15). */
export class Budget {
  readonly #keysMax: number;
  readonly #bytesMax: number;
  #keys = 0;
  #bytes = 0;

  constructor(keysMax: number, bytesMax = RESPONSE_BYTES_MAX) {
    this.#keysMax = keysMax;
    this.#bytesMax = bytesMax;
  }

  /** @throws EtcdError */
  visit(keys: number): void {
    this.#keys += keys;
    if (this.#keys > this.#keysMax)
      throw limitExceeded(`the request covers more than ${this.#keysMax} keys; use a limit or smaller ranges`);
  }

  /** @throws EtcdError */
  respond(kv: KeyValue): void {
    this.#bytes += responseBytes(kv);
    if (this.#bytes > this.#bytesMax)
      throw limitExceeded(`the response would have more than ${this.#bytesMax} bytes; use a limit or smaller ranges`);
  }

  hasRoomFor(kv: KeyValue): boolean {
    return this.#keys < this.#keysMax && this.#bytes + responseBytes(kv) <= this.#bytesMax;
  }
}
