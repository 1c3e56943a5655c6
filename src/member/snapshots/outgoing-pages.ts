/** A copy of the pages for another member: a checkpoint as its file would have it, and then its pages in the order of their numbers. */
import type { Random } from '../../base/random.ts';
import type { LogBase } from '../../replication/consensus/core.ts';
import { encodeSnapshot } from '../../replication/log/snapshot-codec.ts';
import type { Checkpoint } from '../../storage/keyspace/checkpoint.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { EXTENT_BYTES, extentsIn, readExtent } from '../../storage/pages/page-copy.ts';
import { PagesClosedError } from '../../storage/pages/page-file.ts';
import type { PageStore } from '../../storage/pages/page-store.ts';
import { inChunks } from './outgoing.ts';
import type { OutgoingCopy } from './outgoing.ts';

/** The copy releases the pin of the checkpoint. */
export async function outgoingPages(
  store: PageStore,
  checkpoint: Checkpoint,
  base: LogBase,
  random: Random,
): Promise<OutgoingCopy> {
  const { pin, used, featureLevel } = checkpoint;
  const notes: Uint8Array[] = [];
  for await (const piece of encodeSnapshot({ base, featureLevel }, checkpoint.chunks())) notes.push(piece);
  const [notesBytes, pageBytes] = [notes.reduce((sum, { length }) => sum + length, 0), used.count * PAGE_BYTES];

  // One read at a time, at the lowest priority, leaves the clients and the log their share of the disk.
  async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    yield* notes.splice(0);
    const memory = Buffer.allocUnsafeSlow(EXTENT_BYTES);
    for (const numbers of extentsIn(used)) {
      const pages = await readExtent(store, numbers, memory);
      if (pin.hasEnded) throw new PagesClosedError();
      yield pages;
    }
    pin.release();
  }

  return {
    base,
    offer: { checksum: random.uint32(), pageBytes, pages: { notesBytes, fileBytes: used.end * PAGE_BYTES } },
    estimatedBytes: notesBytes + pageBytes,
    read: inChunks(pieces()),
    close: async () => pin.release(),
  };
}
