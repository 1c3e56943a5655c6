/** The other site, as a link sees it: directly (direct-peer.ts), or through its archive (archive-peer.ts). */
import type { LinkAnswer, LinkRequest, SiteState } from '../../api/site-calls.ts';
import type { ShardPosition } from '../../base/primary-site.ts';
import { CATALOG } from '../../catalog.ts';
import { readSavedSnapshot } from '../../replication/log/saved-snapshot.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { SNAPSHOT_CHUNK_BYTES } from '../../storage/keyspace/limits.ts';
import { StateMachineRestorer } from '../../storage/keyspace/state-machine.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { countStreamed } from '../../system/garbage.ts';
import { describeSite, layoutOf } from './site-state.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';
import { scratchCooler } from '../scratch-cooler.ts';

export interface SiteCopy {
  readonly state: StateMachine;
  readonly described: SiteState;
}

export interface PeerAnswer extends LinkAnswer {
  /** How long ago the archive ends. */
  readonly silentMs?: number | undefined;
}

export interface Peer {
  readonly isDirect: boolean;
  /** How often a standby that has caught up asks again. */
  readonly pollMs: number;
  read(request: LinkRequest): Promise<PeerAnswer>;
  /** All data of a shard, in scratch pages. That of an archive changes with the next `read`. */
  copy(shard: number): Promise<SiteCopy>;
  /** Only if it is direct. Null if it has deleted or lost the chunk. See `OwnSite.chunk`. */
  chunk?(shard: number, chunk: Chunk, needsAll: boolean): Promise<Buffer | null>;
  /** Only if it is direct: where its shards are now. */
  positions?(): Promise<readonly ShardPosition[]>;
}

/** @throws MalformedBytesError if the file of the snapshot is damaged or incomplete */
export async function copyFrom(file: AsyncIterable<Uint8Array>): Promise<SiteCopy> {
  const pieces = file[Symbol.asyncIterator]();
  let unread: Uint8Array = Buffer.alloc(0);
  let reused: Buffer | null = null;
  const read = async (_offset: number, length: number): Promise<Buffer> => {
    const target = reused && length <= reused.length ? reused : Buffer.allocUnsafe(length);
    let end = 0;
    while (end < length) {
      if (unread.length === 0) {
        const piece = await pieces.next();
        if (piece.done === true) break;
        unread = piece.value;
        countStreamed(unread.length);
      }
      const part = unread.subarray(0, length - end);
      target.set(part, end);
      end += part.length;
      unread = unread.subarray(part.length);
    }
    return target.subarray(0, end);
  };
  try {
    const { origin, chunks } = await readSavedSnapshot({ size: async () => Infinity, read });
    // Unlike the header, each chunk is used up before the next read.
    reused = Buffer.allocUnsafeSlow(SNAPSHOT_CHUNK_BYTES);
    const restorer = new StateMachineRestorer(CATALOG, scratchPages());
    const cooler = scratchCooler();
    for await (const chunk of chunks) {
      restorer.push(chunk);
      await cooler.cool(restorer.keyspace);
    }
    const state = restorer.finish();
    return { state, described: { ...describeSite(state, origin), layout: layoutOf(state) } };
  } finally {
    await pieces.return?.();
  }
}
