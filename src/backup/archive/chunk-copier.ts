/** Copies the content of objects from the members to the archive, a few chunks at a time. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { chunksOf, nameOf } from '../../interfaces/s3/chunks/blocks.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import type { Blob } from '../../interfaces/s3/objects/records.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { ArchiveDamagedError, KeyMissingError } from './store.ts';
import type { Archive, SnapshotName } from './archive.ts';
import type { LogShipper } from './log-shipper.ts';
import type { ArchiveLog } from './log.ts';
import type { MemberClient } from './member-client.ts';
import { folderOf } from './timeline.ts';

/** Each takes a few times 4 MiB of memory. */
export const CHUNKS_IN_TRANSIT_MAX = 4;
/** Intervals between calls of `keepGarbage`. Both are shorter than the default of `limits.garbageGraceMs`. */
const RENEWAL_MS = { renew: 120_000, retry: 10_000 } as const;

type Cluster = Omit<SnapshotName, 'id'>;

export interface CopierParts {
  readonly archive: Archive;
  readonly clock: Clock;
  readonly log: ArchiveLog;
}

/** The members have deleted or lost a chunk that the archive lacks. */
export class ChunkLostError extends Error {
  override readonly name = 'ChunkLostError';
  readonly code = 'CHUNK_LOST';
  readonly blob: string;

  constructor(chunk: Chunk) {
    super(`no member has the chunk ${nameOf(chunk)}`);
    this.blob = chunk.blob;
  }
}

/** No member that answers has a chunk. After a restore or a scale-out, one that is down may have the only copy. */
export class ChunkUnreachableError extends Error {
  override readonly name = 'ChunkUnreachableError';
  readonly code = 'CHUNK_UNREACHABLE';
  /** How long all attempts to fetch a chunk have been failing. */
  readonly failingMs: number;

  constructor(chunk: Chunk, failures: readonly string[], failingMs: number) {
    super(`failed to read the chunk ${nameOf(chunk)}: ${failures.join('; ')}`);
    this.failingMs = failingMs;
  }
}

export class ChunkCopier {
  /** The log time from which deleted content may still have to be archived. */
  neededSinceMs: number | null = null;
  readonly #parts: CopierParts;
  readonly #shipper: LogShipper;
  /** The member that sent the last chunk comes first, so that a member that is down delays only one call. */
  #source: MemberClient | null = null;
  readonly #running = new Map<string, Promise<void>>();
  #failingSinceMs: number | null = null;
  #renewAtMs = -Infinity;

  constructor(parts: CopierParts, shipper: LogShipper) {
    this.#parts = parts;
    this.#shipper = shipper;
  }

  /** @param keyId by default, chunks with any key count as archived @throws ChunkLostError, ChunkUnreachableError */
  async copyMissing(
    cluster: Cluster,
    blobs: readonly Blob[],
    keyId?: string,
    run = (copy: () => Promise<void>): Promise<void> => copy(),
  ): Promise<void> {
    const { chunks } = this.#parts.archive;
    const folder = folderOf(cluster);
    const missing = blobs.flatMap(chunksOf).filter((chunk) => !chunks.has(folder, chunk, keyId));
    await mapConcurrently(missing, CHUNKS_IN_TRANSIT_MAX, async (chunk) => {
      if (!chunks.has(folder, chunk, keyId)) await run(() => this.copy(cluster, chunk, keyId));
    });
    await nextTurn();
  }

  /** @throws ChunkLostError, ChunkUnreachableError */
  async copy(cluster: Cluster, chunk: Chunk, keyId = this.#parts.archive.chunks.keyId): Promise<void> {
    const name = `${folderOf(cluster)}/${keyId}/${nameOf(chunk)}`;
    const copying =
      this.#running.get(name) ??
      this.#fetch(cluster, chunk)
        .catch((error: unknown) => this.#readArchived(cluster, chunk, error))
        .then((bytes) => this.#parts.archive.chunks.write(folderOf(cluster), chunk, keyId, bytes))
        .finally(() => this.#running.delete(name));
    this.#running.set(name, copying);
    await copying;
    await this.renew();
  }

  /**
   * Asks the members to keep content that was deleted at this log time or later. Only progress renews the request, so an archiver that
   * is stuck or gone doesn't fill their disks.
   */
  async keepGarbage(sinceMs: number): Promise<void> {
    this.neededSinceMs = sinceMs;
    await this.renew();
  }

  async renew(): Promise<void> {
    const { clock, log } = this.#parts;
    const { leader } = this.#shipper;
    if (this.neededSinceMs === null || !leader || clock.monotonicMs() < this.#renewAtMs) return;
    this.#renewAtMs = clock.monotonicMs() + RENEWAL_MS.renew;
    await leader.member.keepGarbage(this.neededSinceMs).catch((error: unknown) => {
      // Copying must continue: without a quorum, the members that are left still have their chunks.
      this.#renewAtMs = clock.monotonicMs() + RENEWAL_MS.retry;
      log.warn({ event: 'archiving-failed', reason: errorMessage(error) }, 'failed to delay the deletion of chunks; retrying');
    });
  }

  /** After a key rotation, the archive may have a lost chunk under the previous key. @throws `error` if it doesn't */
  async #readArchived(cluster: Cluster, chunk: Chunk, error: unknown): Promise<Buffer> {
    if (!(error instanceof ChunkLostError)) throw error;
    return this.#parts.archive.chunks.read(folderOf(cluster), chunk).catch((failure: unknown) => {
      throw failure instanceof ArchiveDamagedError || failure instanceof KeyMissingError ? error : failure;
    });
  }

  async #fetch({ clusterId }: Cluster, chunk: Chunk): Promise<Buffer> {
    const failures: string[] = [];
    const rank = (member: MemberClient): number => Number(member !== this.#source);
    for (const member of this.#shipper.members.toSorted((left, right) => rank(left) - rank(right))) {
      const bytes = await member.chunk(clusterId, chunk).catch((error: unknown) => void failures.push(errorMessage(error)));
      if (!bytes) continue;
      this.#source = member;
      this.#failingSinceMs = null;
      return bytes;
    }
    if (failures.length === 0) {
      this.#failingSinceMs = null;
      throw new ChunkLostError(chunk);
    }
    const nowMs = this.#parts.clock.monotonicMs();
    throw new ChunkUnreachableError(chunk, failures, nowMs - (this.#failingSinceMs ??= nowMs));
  }
}
