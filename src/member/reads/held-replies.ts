/**
 * Replies to reads that may have seen uncommitted changes on the leader (rule S27), and the later replies of their connections. If the
 * changes are undone, all of these reads run again, in their order (rule S14).
 */
import type { MemoryBudget } from '../../base/memory/budget.ts';
import type { Leader } from '../writes/leader.ts';

/** The share of the memory pool for these replies. Their connections don't know of them yet. */
const HELD_SHARE = 1 / 8;

interface HeldReply {
  readonly bytes: number;
  /** Gets null if the reply is valid, and otherwise why not. */
  readonly finish: (refusal: string | null) => void;
  /** Undefined while it waits for a commit. */
  refusal?: string | null;
}

export interface HeldRepliesEvents {
  /** Further reads may run. */
  hasRoom(): void;
  /** The reads of this connection that haven't run yet must be refused, too. */
  refused(connection: unknown, message: string): void;
}

export class HeldReplies {
  readonly #leader: Pick<Leader, 'whenCommitted'>;
  readonly #memory: MemoryBudget;
  readonly #events: HeldRepliesEvents;
  readonly #lines = new Map<unknown, HeldReply[]>();
  #bytes = 0;

  constructor(leader: Pick<Leader, 'whenCommitted'>, memory: MemoryBudget, events: HeldRepliesEvents) {
    this.#leader = leader;
    this.#memory = memory;
    this.#events = events;
  }

  get isFull(): boolean {
    return this.#bytes > HELD_SHARE * this.#memory.poolBytes;
  }

  has(connection: unknown): boolean {
    return this.#lines.size > 0 && this.#lines.has(connection);
  }

  add(connection: unknown, reply: HeldReply): void {
    const line = this.#lines.get(connection) ?? [];
    this.#lines.set(connection, line);
    line.push(reply);
    this.#count(reply.bytes);
    this.#leader.whenCommitted((failure) => {
      reply.refusal = failure?.message ?? null;
      this.#release(connection, line);
    });
  }

  #release(connection: unknown, line: HeldReply[]): void {
    let refusal: string | null = null;
    for (let [first] = line; first && (refusal !== null || first.refusal !== undefined); [first] = line) {
      refusal ??= first.refusal ?? null;
      line.shift();
      if (line.length === 0) this.#lines.delete(connection);
      if (this.isFull) this.#events.hasRoom();
      this.#count(-first.bytes);
      first.finish(refusal);
    }
    if (refusal !== null) this.#events.refused(connection, refusal);
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    this.#memory.add('replies', bytes);
  }
}
