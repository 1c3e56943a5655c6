/** Limits the memory of long commands while they arrive, for all connections together (rule S17). */
import { errorReply } from '../../base/reply.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';

/** Every connection may always send a command of this size. */
const GRANTED_BYTES = 32 * 1024 * 1024;

export const NO_ROOM_FOR_COMMAND = errorReply(
  'OOM this member has no memory for a command of this size; nothing was changed; send less at a time, or raise the memory limit',
);

/** The share of one connection. */
export class InputRoom {
  readonly #environment: SessionEnvironment;
  #bytes = 0;

  constructor(environment: SessionEnvironment) {
    this.#environment = environment;
  }

  get isUsed(): boolean {
    return this.#bytes > 0;
  }

  reserve(bytes: number): boolean {
    const { registry } = this.#environment;
    if (this.#bytes + bytes > GRANTED_BYTES && registry.arrivingBytes + bytes > this.#sharedBytes) return false;
    this.#bytes += bytes;
    registry.arrivingBytes += bytes;
    return true;
  }

  release(bytes: number): void {
    this.#bytes -= bytes;
    this.#environment.registry.arrivingBytes -= bytes;
  }

  /** Half of what the data leaves free, because the log needs the bytes again. */
  get #sharedBytes(): number {
    const { service, limits } = this.#environment;
    const facts = service.isOverloaded() ? null : service.facts();
    return facts ? Math.max(limits.requestBytesMax, (facts.dataBytesMax - facts.dataBytes) / 2) : 0;
  }
}
