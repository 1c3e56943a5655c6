/** Cools the keys of a keyspace while it is being loaded, so that data beyond the cache goes to the disk once, compressed and in long pieces. */
import { tablesOf } from '../checkpoint.ts';
import { PAGE_BYTES } from '../../pages/layout.ts';
import type { Deflate } from '../../layers/block.ts';
import type { Keyspace } from '../keyspace.ts';
import { nextWork } from '../../layers/policy.ts';
import { Hand } from '../../layers/hand.ts';
import type { Steps } from '../../../base/steps.ts';

export interface LoadCooling {
  readonly deflate: Deflate;
  /** What further pages may take on the disk. */
  readonly roomBytes: () => number;
  /** Lets other work run while the deadlines of a whole database are listed. */
  readonly pause?: () => Promise<void>;
}

/** For the databases whose last key is loaded. */
export function* listingDeadlines({ allDatabases }: Keyspace): Steps<void> {
  for (const { deadlines, fieldDeadlines } of allDatabases) while (deadlines.listLoaded() || fieldDeadlines.listLoaded()) yield;
}

export class LoadCooler {
  readonly #parts: LoadCooling;
  #current: { readonly keyspace: Keyspace; readonly hand: Hand } | null = null;

  constructor(parts: LoadCooling) {
    this.#parts = parts;
  }

  /** Call this after each chunk or entry. Nothing may use the keyspace meanwhile. @throws the errors of pages */
  async cool(keyspace: Keyspace | null): Promise<void> {
    if (!keyspace) return;
    const { pages } = keyspace;
    for (const steps = listingDeadlines(keyspace); !steps.next().done;) await this.#parts.pause?.();
    if (this.#current?.keyspace !== keyspace) {
      const hand = new Hand({
        pages,
        tables: () => tablesOf(keyspace),
        deflate: this.#parts.deflate,
        whenSettled: async (work) => work(),
      });
      this.#current = { keyspace, hand };
    }
    const { hand } = this.#current;
    for (const { laps } = hand; hand.laps <= laps + 1;) {
      const [pageBytes, roomBytes] = [pages.counts.own * PAGE_BYTES, Math.max(0, this.#parts.roomBytes())];
      const work = nextWork(hand.totals, {
        cacheBytes: pages.cache.bytesMax,
        volumeBytes: 1 + pageBytes + roomBytes,
        pageBytes,
        freeBytes: roomBytes / 3,
      });
      if (!work) return;
      await (work === 'count' ? hand.countMore() : hand.round(work));
    }
  }
}
