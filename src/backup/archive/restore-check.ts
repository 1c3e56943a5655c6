/**
 * Restores an archive as a real restore does, from a new listing of the storage, and drops the result. A drill is such a check, and so
 * is the first step of a restore in place (S29).
 */
import type { CheckRequest, CheckResult } from '../../api/archiver-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { chunksOf } from '../../interfaces/s3/chunks/blocks.ts';
import { blobPages } from '../../interfaces/s3/objects/contents.ts';
import type { Blob } from '../../interfaces/s3/objects/records.ts';
import { keysOfAllInterfaces } from '../offline-spaces.ts';
import type { Archive } from './archive.ts';
import { CHUNKS_IN_TRANSIT_MAX } from './chunk-copier.ts';
import { findCut } from './find-cut.ts';
import type { ArchiveLog } from './log.ts';
import { replayHere } from './replay.ts';
import { shardDataOf } from './restore.ts';
import { ArchiveDamagedError } from './store.ts';
import { timeText } from './timeline.ts';
import { dataBytesOf } from './transfer.ts';
import type { Part, ShardData } from './transfer.ts';
import { keepsLimit } from '../../member/volume/capacity.ts';
import { storedBytesOf } from '../../member/volume/compressed-limit.ts';

export interface CheckerParts {
  readonly archive: Archive;
  readonly clock: Clock;
  readonly log: ArchiveLog;
}

export type Findings = Omit<CheckResult, 'id' | 'problem' | 'startedTime' | 'durationMs'>;

/** What is left of a new shard's data once its state was dropped. */
export interface CheckedShard extends Pick<ShardData, 'readChunk'> {
  readonly blobs: readonly (readonly Blob[])[];
  keys: number;
  dataBytes: number;
  storedBytes: number;
  readonly objects: number;
  readonly keepsLimit: boolean;
}

export class RestoreChecker {
  readonly #parts: CheckerParts;
  #check: { readonly request: CheckRequest; isStarted: boolean; result: CheckResult | null } | null = null;

  constructor(parts: CheckerParts) {
    this.#parts = parts;
  }

  get result(): CheckResult | null {
    return this.#check?.result ?? null;
  }

  get isDue(): boolean {
    return this.#check?.isStarted === false;
  }

  /** Whether no file may expire. */
  get needsFiles(): boolean {
    return this.#check !== null && (this.#check.result === null || this.#check.request.keepsFiles === true);
  }

  /** Replaces the previous request, unless it is the same. */
  ask(request: CheckRequest | undefined): void {
    if (request?.id !== this.#check?.request.id) this.#check = request ? { request, isStarted: false, result: null } : null;
  }

  /** Resolves once the memory of the restored data is free again. The chunks are read afterwards, which can take hours. */
  async start(): Promise<void> {
    const [check, { clock, log }] = [this.#check, this.#parts];
    if (check === null) return;
    check.isStarted = true;
    const { request } = check;
    const [startedTime, startedMs] = [timeText(clock.wallMs()), clock.monotonicMs()];
    const finish = (problem: string | null, findings: Findings = {}): void => {
      check.result = {
        id: request.id,
        problem,
        startedTime,
        durationMs: Math.round(clock.monotonicMs() - startedMs),
        ...findings,
      };
      if (problem === null) log.info({ event: 'restore-checked', ...check.result }, 'restored the archive as a test');
      else log.error({ event: 'restore-checked', ...check.result }, 'failed to restore the archive as a test');
    };
    const fail = (error: unknown): void => finish(errorMessage(error));
    await restoreStates(this.#parts.archive.reopened(), request).then(({ shards, findings }) => {
      readContent(shards, request, () => this.#check === check).then(() => finish(null, findings), fail);
    }, fail);
  }
}

/** One state at a time, each of which has fitted into a member. */
export async function restoreStates(
  archive: Archive,
  request: CheckRequest,
): Promise<{ readonly shards: readonly CheckedShard[]; readonly findings: Findings }> {
  const target = { ...request, timeMs: request.time === undefined ? undefined : Date.parse(request.time) };
  const cut = await findCut(archive, target);
  const shards: CheckedShard[] = [];
  for (let number = 0; number < request.shards; number += 1) {
    const { further, ...shard } = await shardDataOf(cut, { number, count: request.shards }, replayHere).then(withoutState);
    for (const read of further) await read().then((part) => addPart(shard, part));
    shards.push(shard);
  }
  const largest = (measure: (shard: CheckedShard) => number): number => Math.max(...shards.map(measure));
  const findings = {
    clusterId: cut.backup.clusterId,
    backupId: cut.backup.id,
    restoredTime: timeText(cut.timeMs),
    hasShards: request.ownClusterId && (await archive.readSummaries(request.ownClusterId)).length > 0,
    keys: shards.reduce((sum, { keys }) => sum + keys, 0),
    dataBytes: largest(({ dataBytes }) => dataBytes),
    storedBytes: largest(({ storedBytes }) => storedBytes),
    // Shards may differ, and only the largest one is checked.
    keepsLimit: shards.some((shard) => shard.keepsLimit && shard.dataBytes === largest(({ dataBytes }) => dataBytes)),
    objects: largest(({ objects }) => objects),
    contentBytes: largest(({ blobs }) => blobs.flat().reduce((sum, { size }) => sum + size, 0)),
  };
  return { shards, findings };
}

function withoutState({ first, readChunk, further }: ShardData): CheckedShard & Pick<ShardData, 'further'> {
  const { state } = first;
  const view = state.spaces.view('objects');
  const objects = view.table('objects').size + view.table('versions').size;
  const shard = {
    readChunk,
    further,
    blobs: [...blobPages(view)],
    objects,
    keepsLimit: keepsLimit(state),
    keys: keysOfAllInterfaces(state) - state.keys,
    dataBytes: 0,
    storedBytes: 0,
  };
  addPart(shard, first);
  return shard;
}

function addPart(shard: CheckedShard, part: Part): void {
  const [{ state }, dataBytes] = [part, dataBytesOf(part)];
  // The state is a fork, so it owns few of its pages.
  const storedBytes = (storedBytesOf(state, state.pages.store.usedBytes) * dataBytes) / Math.max(1, state.dataBytes);
  shard.dataBytes += dataBytes;
  shard.storedBytes += Math.ceil(storedBytes);
  for (const database of part.state.offlineKeyspace.databases) shard.keys += database.keysIn(part.slots);
}

export async function readContent(
  shards: readonly CheckedShard[],
  { damagedObjects }: CheckRequest,
  isWanted: () => boolean,
): Promise<void> {
  for (const { blobs, readChunk } of shards) {
    for (const page of blobs) {
      await mapConcurrently(page.flatMap(chunksOf), CHUNKS_IN_TRANSIT_MAX, async (chunk) => {
        if (!isWanted()) throw new Error('the check was cancelled');
        await readChunk(chunk).catch((cause: unknown) => {
          if (!(cause instanceof ArchiveDamagedError)) throw cause;
          if (damagedObjects === 'Skip') return;
          throw new Error(`cannot restore an S3 object: ${cause.message}; a restore needs damagedObjects: Skip`, { cause });
        });
      });
    }
  }
}
