/** A snapshot for another member or a backup. It is encoded from a fork as it is read. */
import type { Random } from '../../base/random.ts';
import type { LogBase } from '../../replication/consensus/core.ts';
import { DiskError } from '../../replication/log/disk.ts';
import { encodeSnapshot } from '../../replication/log/snapshot-codec.ts';
import type { SnapshotHeader } from '../../replication/log/types.ts';
import type { SnapshotOffer } from '../../replication/peers/frame.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { keyspaceChunks } from '../../storage/keyspace/snapshot/writer.ts';
import { longScan } from '../../storage/pages/long-scan.ts';
import { PAGE_BYTES_PER_DATA_BYTE } from '../../api/sizing.ts';
import { CachedWalk } from '../../storage/pages/cached-walk.ts';
import { walkContent } from '../../storage/keyspace/content/walk.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { scannedShareOf } from '../../storage/layers/walks.ts';

/** The walk for a digest runs this much faster than the stream would by `dataBytes`, so that the reader rarely waits for it in the end. */
const DIGEST_LEAD = 3;

/** A snapshot, or a copy of the pages. Its owner must close it. */
export interface OutgoingCopy {
  readonly base: LogBase;
  readonly offer: Pick<SnapshotOffer, 'checksum' | 'pageBytes' | 'pages'>;
  readonly estimatedBytes: number;
  /** The next bytes, in a buffer of their own. Fewer than `length` only at the end. One call at a time. @throws see `isUnreadable` */
  read(length: number): Promise<Buffer>;
  close(): Promise<void>;
}

export interface OutgoingSnapshot extends OutgoingCopy {
  readonly stateHash: string;
  /**
   * Call this before the first read, so that the content is digested along the way (rule S33). The result returns the
   * digest after the last read; null if a page is damaged.
   */
  digest(pause: () => Promise<void>): () => string | null;
}

export function isUnreadable(error: unknown): boolean {
  return error instanceof DiskError || isPageError(error);
}

/** Returns a `read` for these pieces. A piece may be overwritten once the next one is requested. */
export function inChunks(pieces: AsyncIterator<Uint8Array, void>): OutgoingCopy['read'] {
  let rest: Uint8Array = Buffer.alloc(0);
  return async (length) => {
    const bytes = Buffer.allocUnsafeSlow(length);
    for (let end = 0; end < length;) {
      if (rest.length === 0) {
        const next = await pieces.next();
        if (next.done) return bytes.subarray(0, end);
        rest = next.value;
      }
      const part = rest.subarray(0, length - end);
      bytes.set(part, end);
      end += part.length;
      rest = rest.subarray(part.length);
    }
    return bytes;
  };
}

interface StreamParts {
  /** The stream ends it. */
  readonly fork: Keyspace;
  readonly header: SnapshotHeader;
  readonly stateHash: string;
  /** Of the state that was forked. */
  readonly pageBytes: number;
  readonly random: Random;
}

export function outgoingStream({ fork, header, stateHash, pageBytes, random }: StreamParts): OutgoingSnapshot {
  const readChunk = inChunks(encodeSnapshot(header, longScan(fork.pages, keyspaceChunks(fork, true))));
  let [readBytes, estimatedBytes] = [0, fork.dataBytes];
  let digesting: { readonly walk: CachedWalk<string | null>; readonly pause: () => Promise<void> } | null = null;
  let digest: string | null = null;
  const read = async (length: number): Promise<Buffer> => {
    await digesting?.walk.advance((DIGEST_LEAD * length * pageBytes) / PAGE_BYTES / Math.max(1, fork.dataBytes));
    const bytes = await readChunk(length);
    readBytes += bytes.length;
    if (bytes.length < length) {
      estimatedBytes = readBytes;
      if (digesting) digest = await digesting.walk.finish(digesting.pause);
      fork.end();
      return bytes;
    }
    const share = walkedShare(fork);
    if (share > 0) estimatedBytes = Math.round(Math.min(fork.dataBytes, Math.max(fork.dataBytes / 2, readBytes / share)));
    return bytes;
  };
  const { dataBytes } = fork;
  const offer = {
    checksum: random.uint32(),
    pageBytes: Math.min(pageBytes, Math.ceil(PAGE_BYTES_PER_DATA_BYTE * dataBytes)),
  };
  return {
    base: header.base,
    stateHash,
    offer,
    get estimatedBytes() {
      return estimatedBytes;
    },
    read,
    digest: (pause) => {
      digesting = { walk: new CachedWalk(fork.pages, walkContent(fork)), pause };
      return () => digest;
    },
    close: async () => fork.end(),
  };
}

/** `dataBytes` counts short records nearly twice, so the size of a stream is estimated from its keys so far. 0 unless it is at a key. */
function walkedShare({ databases, dataBytes }: Keyspace): number {
  let bytes = 0;
  for (const database of databases) {
    const share = scannedShareOf(database.records);
    if (share !== null) return (bytes + database.dataBytes * share) / dataBytes;
    bytes += database.dataBytes;
  }
  return 0;
}
