/**
 * The background work of a member for objects. Each task follows a table of the replicated state, and never a listing of the disk
 * (rule S26).
 */
import { allBlocks, ChunkError, chunksOf } from '../chunks/blocks.ts';
import type { ChunkStore } from '../chunks/chunk-store.ts';
import { archivedThroughMs } from '../objects/blobs.ts';
import { blobsMissingOn } from '../objects/copies.ts';
import { BLOBS_PER_OPERATION_MAX } from '../objects/operations.ts';
import { CHUNK_BYTES, firstOf, rowOf, rowsOf, SEPARATOR, sequenceKey } from '../objects/records.ts';
import type { Blob } from '../objects/records.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { mapConcurrently } from '../../../base/semaphore.ts';
import type { SpaceView } from '../../../base/space.ts';
import { DiskError } from '../../../replication/log/disk.ts';
import { ByteRate } from '../../../member/byte-rate.ts';
import type { ChunkCopies } from './chunk-copies.ts';
import { LifecycleUpkeep } from './lifecycle-upkeep.ts';
import { ObjectsError } from './object-space.ts';
import { ShardUpkeep } from './shard-upkeep.ts';
import { StandbyCopies } from './standby-copies.ts';

/** How often an idle task checks for work. */
export const UPKEEP_MS = 500;
/** A multipart upload is aborted this long after it was created. */
export const UPLOAD_MS_MAX = 7 * 86_400_000;
export const CHUNK_SCRUB_PAUSE_MS = 86_400_000;
const COPIES_RUNNING_MAX = 4;
/** The member logs its new copies in batches of this size. */
const COPIED_AT_ONCE_MAX = 32;
/** Retries of blobs that can't be copied may use a tenth of the time. The pause between them is at most a minute. */
const FAILED_COPY_PAUSE = { factor: 10, msMax: 60_000 };
/** A problem that persists is logged this often. */
const PROBLEM_LOG_MS = 60_000;
/** Opening a file costs about as much as reading this many bytes. */
const SCRUB_FILE_BYTES = 32 * 1024;

/** Resolves with true if more work is waiting. Don't use `view` after an `await`. */
type Task = (store: ChunkStore, view: SpaceView) => Promise<boolean>;

export class Upkeep {
  readonly #copies: ChunkCopies;
  readonly #scrubRate: ByteRate;
  readonly #cursors = { copy: '', intents: '', uploads: '' };
  /** A pass starts at a random blob and wraps around, so that frequent restarts don't leave the last blobs unchecked. */
  #scrub: { start: string; next: string; hasWrapped: boolean; notBeforeMs: number };
  readonly #failedCopies = { spentMs: 0, pausedUntilMs: 0 };
  #copyingAs = '';
  #problemLoggedAtMs = -Infinity;
  readonly #sleepers = new Set<() => void>();
  #isStopped = false;

  constructor(copies: ChunkCopies) {
    this.#copies = copies;
    this.#scrubRate = new ByteRate(copies.clock, copies.node.config.limits.chunkScrubBytesPerSecond);
    this.#scrub = this.#nextPass(0);
  }

  start(): void {
    const shards = new ShardUpkeep(this.#copies, (error) => this.#report(error));
    const lifecycle = new LifecycleUpkeep(this.#copies.space);
    const standby = new StandbyCopies(this.#copies, (store, blob) => this.#copy(store, blob));
    const { space, activity, siteFiles } = this.#copies;
    const copy: Task = (store, view) => {
      if (!space.isStandby) standby.forget();
      // After a promotion, the state names none of the members here as a holder, so they need a whole pass.
      else [this.#copyingAs, activity.searchedAs] = ['', null];
      return space.isStandby ? standby.step(store, view) : this.#copyMissing(store, view);
    };
    const prune: Task = async (store) => {
      const deleted = await siteFiles.prune(store);
      activity.deletedChunks += deleted;
      if (space.isStandby) activity.isFull = !(await store.hasRoom(CHUNK_BYTES));
      return false;
    };
    // A standby logs nothing of its own (rule S28).
    const writing: readonly Task[] = [
      (store, view) => this.#sweep(store, view),
      (_, view) => this.#expire(view),
      (_, view) => lifecycle.step(view),
      (_, view) => shards.drop(view),
      (_, view) => shards.move(view),
    ];
    const tasks: readonly Task[] = [copy, prune, (store, view) => this.#scrubNext(store, view)];
    for (const task of tasks) void this.#repeat(task);
    for (const task of writing) void this.#repeat(async (store, view) => !space.isStandby && task(store, view));
  }

  /** Doesn't wait for the tasks, which must tolerate a crash at any point anyway. */
  stop(): void {
    this.#isStopped = true;
    for (const wake of this.#sleepers) wake();
  }

  async #repeat(task: Task): Promise<void> {
    const { space, clock } = this.#copies;
    while (!this.#isStopped) {
      let hasMore = false;
      try {
        const store = await this.#copies.store();
        const view = space.local;
        if (store && view && space.memberIds.some((id) => id === store.memberId)) hasMore = await task(store, view);
      } catch (error) {
        // Elections are normal, and a lost quorum is reported elsewhere.
        if (!(error instanceof ObjectsError)) this.#report(error);
      }
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          cancel();
          this.#sleepers.delete(wake);
          resolve();
        };
        const cancel = clock.schedule(hasMore ? 0 : UPKEEP_MS, wake);
        this.#sleepers.add(wake);
      });
    }
  }

  #report(error: unknown): void {
    const nowMs = this.#copies.clock.monotonicMs();
    if (this.#isStopped || nowMs - this.#problemLoggedAtMs < PROBLEM_LOG_MS) return;
    this.#problemLoggedAtMs = nowMs;
    this.#copies.log.warn(
      { event: 'chunk-upkeep-failed', error: errorMessage(error) },
      'failed to copy, check or delete chunks; retrying',
    );
  }

  /** Fills a new disk, catches up after an outage, and repairs damage. A damaged blob first stops counting as a copy. */
  async #copyMissing(store: ChunkStore, view: SpaceView): Promise<boolean> {
    const { space, damaged } = this.#copies;
    const member = store.memberId;
    if (damaged.size > 0) {
      const blobs = firstOf(damaged, BLOBS_PER_OPERATION_MAX);
      await space.write({ type: 'release', member, blobs });
      for (const blob of blobs) damaged.delete(blob);
      return true;
    }
    const [failed, nowMs] = [this.#failedCopies, this.#copies.clock.monotonicMs()];
    // A recovery gives a running member a new ID, which needs a whole pass.
    if (member !== this.#copyingAs) [this.#copyingAs, this.#cursors.copy, failed.pausedUntilMs] = [member, '', 0];
    if (nowMs < failed.pausedUntilMs) return false;
    const missing = firstOf(blobsMissingOn(view, member, this.#cursors.copy), COPIED_AT_ONCE_MAX);
    if (missing.length === 0) {
      this.#cursors.copy = '';
      this.#copies.activity.searchedAs = member;
      failed.pausedUntilMs = nowMs + Math.min(FAILED_COPY_PAUSE.msMax, FAILED_COPY_PAUSE.factor * failed.spentMs);
      failed.spentMs = 0;
      const holdsAll = (current: SpaceView): boolean => firstOf(blobsMissingOn(current, member, ''), 1).length === 0;
      if (store.hasInherited && (await space.read(holdsAll))) await store.dropInherited();
      return false;
    }
    const isCopied = await mapConcurrently(missing, COPIES_RUNNING_MAX, (blob) => this.#copy(store, blob));
    const blobs = missing.filter((_, at) => isCopied[at]).map(({ id }) => id);
    if (blobs.length > 0) await space.write({ type: 'hold', member, blobs, members: space.memberIds });
    // Not earlier: if the write fails, these blobs would count as lost at the end of the pass.
    this.#cursors.copy = missing.at(-1)?.cursor ?? '';
    return true;
  }

  /** Resolves with false if it fails, so that one bad blob or file doesn't hold up the rest of the batch. */
  async #copy(store: ChunkStore, blob: Blob): Promise<boolean> {
    const copies = this.#copies;
    const startedMs = copies.clock.monotonicMs();
    try {
      for (const chunk of chunksOf(blob)) {
        // Once a blob is garbage, its files may have been deleted already, and nothing would delete new ones.
        if (this.#isStopped || copies.holdersOf(blob.id) === null) return false;
        if (await store.adopt(chunk)) continue;
        await store.write(chunk, copies.readBlocks(chunk, allBlocks(chunk)));
        copies.activity.copiedChunks += 1;
      }
      return true;
    } catch (error) {
      if (!(error instanceof ChunkError || error instanceof ObjectsError || error instanceof DiskError)) throw error;
      this.#failedCopies.spentMs += copies.clock.monotonicMs() - startedMs;
      if (copies.holdersOf(blob.id) !== null) this.#report(error);
      return false;
    }
  }

  /** Deletes garbage after a grace period, which lets running downloads finish. */
  async #sweep(store: ChunkStore, view: SpaceView): Promise<boolean> {
    const { space, node, activity } = this.#copies;
    const nowMs = space.service.timeMs ?? 0;
    // On a full disk, uploads take precedence over backups (rule S17).
    const dueMs = Math.min(nowMs - node.config.limits.garbageGraceMs, activity.isFull ? nowMs : archivedThroughMs(view, nowMs));
    const from = sequenceKey((rowOf(view, 'swept', store.memberId) ?? 0) + 1);
    const rows = firstOf(rowsOf(view, 'garbage', '', from), BLOBS_PER_OPERATION_MAX);
    // Their times never decrease, so these are the first rows.
    const due = rows.filter(([, { sinceMs }]) => sinceMs <= dueMs);
    const [blobs, last] = [due.map(([, blob]) => blob), due.at(-1)?.[0]];
    // A removed member never reports its sweep, so its garbage may still be listed.
    const [oldest] = firstOf(rowsOf(view, 'garbage'), 1);
    const sweptByAll = Math.min(...space.memberIds.map((id) => rowOf(view, 'swept', id) ?? 0));
    const isLeftOver = space.service.isLeader && oldest !== undefined && oldest[0] <= sequenceKey(sweptByAll);
    for (const blob of blobs) await store.remove(blob);
    await store.syncRemovals(blobs);
    activity.deletedChunks += blobs.reduce((sum, blob) => sum + chunksOf(blob).length, 0);
    activity.isFull = !(await store.hasRoom(CHUNK_BYTES));
    if (last === undefined && !isLeftOver) return false;
    await space.write({
      type: 'swept',
      member: store.memberId,
      through: Number.parseInt(last ?? '0', 16),
      members: space.memberIds,
    });
    return due.length === BLOBS_PER_OPERATION_MAX || isLeftOver;
  }

  #nextPass(notBeforeMs: number) {
    const start = this.#copies.node.ports.random.hex(32);
    return { start, next: start, hasWrapped: false, notBeforeMs };
  }

  /** Reads the next blob that this member holds, to find damage before the other copies are damaged, too. */
  async #scrubNext(store: ChunkStore, view: SpaceView): Promise<boolean> {
    const [copies, scrub] = [this.#copies, this.#scrub];
    const nowMs = copies.clock.monotonicMs();
    // Without a leader, this member may not have applied its log yet.
    if (nowMs < scrub.notBeforeMs || !copies.node.readiness().ready) return false;
    if (copies.space.isStandby && copies.activity.missingOnStandby(store.memberId) === null) return false;
    const [row] = firstOf(rowsOf(view, 'blobs', '', scrub.next), 1);
    if (row === undefined && !scrub.hasWrapped) [scrub.next, scrub.hasWrapped] = ['', true];
    else if (row === undefined || (scrub.hasWrapped && row[0] >= scrub.start)) {
      copies.activity.scrubPasses += 1;
      this.#scrub = this.#nextPass(nowMs + CHUNK_SCRUB_PAUSE_MS);
    } else {
      const [id, [size]] = row;
      scrub.next = `${id}\0`;
      const isHolder = copies.isHolderOf(id);
      for (const chunk of isHolder || copies.space.isStandby ? chunksOf({ id, size }) : []) {
        // A member of a standby that lacks some files still checks the others.
        if (!isHolder && !(await store.hasFile(chunk))) continue;
        const damage = await store.damageOf(chunk);
        if (damage !== null && isHolder) copies.reportDamage(chunk, damage);
        else if (damage !== null && copies.holdersOf(id) !== null) copies.markDamaged(id, damage);
        if (damage !== null || this.#isStopped) break;
        await this.#scrubRate.take(chunk.size + SCRUB_FILE_BYTES);
      }
    }
    return true;
  }

  /** The leader expires the intents of crashed members, and aborts abandoned multipart uploads. */
  async #expire(view: SpaceView): Promise<boolean> {
    const { space } = this.#copies;
    if (!space.service.isLeader) return false;
    const nowMs = space.service.timeMs ?? 0;
    const intents = firstOf(rowsOf(view, 'intents', '', this.#cursors.intents), BLOBS_PER_OPERATION_MAX);
    const uploads = firstOf(rowsOf(view, 'uploads', '', this.#cursors.uploads), BLOBS_PER_OPERATION_MAX);
    const after = (key: string | undefined): string => (key === undefined ? '' : `${key}\0`);
    [this.#cursors.intents, this.#cursors.uploads] = [after(intents.at(-1)?.[0]), after(uploads.at(-1)?.[0])];
    const blobs = intents.filter(([, { expiresMs }]) => expiresMs <= nowMs).map(([id]) => id);
    if (blobs.length > 0) await space.write({ type: 'expire', blobs });
    for (const [name, { createdMs }] of uploads) {
      const [bucket = '', key = '', uploadId = ''] = name.split(SEPARATOR);
      if (createdMs + UPLOAD_MS_MAX <= nowMs) await space.write({ type: 'abort', bucket, key, uploadId });
    }
    return false;
  }
}
