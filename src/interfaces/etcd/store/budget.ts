import type { KeyValue } from '../messages/messages.ts';
import { limitExceeded } from './errors.ts';
import { BYTES_PER_VISIT, KEY_BYTES_MAX, RESPONSE_BYTES_MAX, VISITED_VALUE_BYTES_MAX } from './limits.ts';

/** Added to each key in a response, for its revisions and lease. */
const KEY_BYTES_OVERHEAD = 48;

const VISITS_PER_KEY_MAX = Math.ceil((KEY_BYTES_MAX + VISITED_VALUE_BYTES_MAX) / BYTES_PER_VISIT);

export function responseBytes({ key, value }: KeyValue): number {
  return KEY_BYTES_OVERHEAD + key.length + value.length;
}

/** Reading a row copies it, so a long one counts as several keys. */
export function visitsOf({ key, value }: { readonly key: Buffer; readonly value?: Buffer }): number {
  return Math.ceil((key.length + Math.min(value?.length ?? 0, VISITED_VALUE_BYTES_MAX)) / BYTES_PER_VISIT);
}

/** Limits the work and the memory of one request. It counts keys and bytes, so that members agree on entries of format 2 (rule S16). */
export class Budget {
  readonly #visitsMax: number;
  readonly #bytesMax: number;
  #visits = 0;
  #bytes = 0;

  constructor(visitsMax: number, bytesMax = RESPONSE_BYTES_MAX) {
    this.#visitsMax = visitsMax;
    this.#bytesMax = bytesMax;
  }

  /** The size of the keys and values in the response so far. */
  get bytes(): number {
    return this.#bytes;
  }

  /** @throws EtcdError */
  visit(visits: number): void {
    this.#visits += visits;
    if (this.#visits > this.#visitsMax)
      throw limitExceeded(
        `the request covers more than ${this.#visitsMax} keys (large keys and values count several times); use a limit or smaller ranges`,
      );
  }

  /** @throws EtcdError */
  respond(kv: KeyValue): void {
    this.#bytes += responseBytes(kv);
    if (this.#bytes > this.#bytesMax)
      throw limitExceeded(`the response would exceed ${this.#bytesMax} bytes; use a limit or smaller ranges`);
  }

  /** Whether the request can return this key and still visit the next one. */
  hasRoomFor(kv: KeyValue): boolean {
    return this.#visits + VISITS_PER_KEY_MAX <= this.#visitsMax && this.#bytes + responseBytes(kv) <= this.#bytesMax;
  }
}
