/**
 * Keeps the archive restorable, and proves it: it restores the newest backup from the storage, and applies each segment as it appears
 * there. A time is recoverable only once the chunks of its objects are archived, too. If it can't continue, it takes a new backup.
 */
import { GAPS_MAX } from '../../api/archive-fields.ts';
import type { Recoverable } from '../../api/archive-fields.ts';
import type { BackupRequest } from '../../api/archiver-calls.ts';
import { keysOfAllInterfaces } from '../offline-spaces.ts';
import { blobPages, blobText } from '../../s3/objects/contents.ts';
import { rowOf } from '../../s3/objects/records.ts';
import type { Random } from '../../base/random.ts';
import { manifestName, segmentName } from './archive.ts';
import { parseChunkName } from './archived-chunks.ts';
import { ChunkCopier, ChunkLostError, ChunkUnreachableError } from './chunk-copier.ts';
import type { CopierParts } from './chunk-copier.ts';
import { ContentAudit } from './content-audit.ts';
import type { LogShipper } from './log-shipper.ts';
import { Replay } from './replay.ts';
import { ShardLedger } from './shard-ledger.ts';
import type { LedgerParts } from './shard-ledger.ts';
import { ArchiveDamagedError } from './store.ts';
import { endsWithGap, folderOf, isKept, periodsOf, timeText } from './timeline.ts';
import type { Span } from './timeline.ts';

/** These limit how much log a restore has to apply. The hour of slack lets a daily schedule come first. */
const BACKUP_AGE_MS_MAX = 25 * 3_600_000;
const LOG_BYTES_MIN = 256 * 1024 * 1024;
const LOG_BYTES_PER_DATA_BYTE = 4;
/** After this long, the verifier accepts a gap and takes a new backup. That succeeds if the chunk's object has been deleted. */
export const UNREACHABLE_CHUNK_MS_MAX = 15 * 60_000;

export interface VerifierParts extends CopierParts, LedgerParts {
  readonly random: Pick<Random, 'hex'>;
}

export class Verifier {
  readonly copier: ChunkCopier;
  readonly ledger: ShardLedger;
  readonly audit: ContentAudit;
  readonly #parts: VerifierParts;
  readonly #shipper: LogShipper;
  #replay: Replay | null = null;
  #verified: { readonly throughMs: number; readonly atMs: number } | null = null;
  /** A segment that `#replay` has applied, but whose chunks are not all archived yet. */
  #incomplete: Span | null = null;
  #isDamaged = false;

  constructor(parts: VerifierParts, shipper: LogShipper) {
    this.#parts = parts;
    this.#shipper = shipper;
    this.copier = new ChunkCopier(parts, shipper);
    this.ledger = new ShardLedger(parts);
    this.audit = new ContentAudit(parts, this.ledger);
  }

  /** The verified state; null before the first backup, during a backup, and after damage. */
  get replay(): Replay | null {
    return this.#replay;
  }

  /** Frees the memory of the verified state. The next `run` restores it again. */
  dropState(): void {
    this.#replay = null;
  }

  /** Returns an error that names the object and says what to do. */
  explain(cause: ChunkLostError, replay = this.#replay): Error {
    const object = replay ? blobText(replay.objects, cause.blob) : 'an object';
    return new Error(`cannot archive ${object}: ${cause.message}; delete the object, or upload it again`, { cause });
  }

  /** For shard 0, of the whole cluster. */
  get recoverable(): Recoverable | undefined {
    const { timelines, holds } = this.#parts.archive;
    const periods = this.ledger.isLeading ? this.audit.periods : timelines.flatMap(periodsOf);
    // The time between a kept backup and the window is no gap.
    const kept = timelines.flatMap(({ backups }) => backups.filter(isKept));
    const keptThroughMs = new Map(kept.map((backup) => [backup.timeMs, holds.endMsOf(backup) ?? backup.timeMs]));
    const [first, ...later] = periods
      .toSorted((left, right) => left.fromMs - right.fromMs)
      .filter(({ fromMs, toMs }, at) => toMs > (keptThroughMs.get(fromMs) ?? -Infinity) || at === periods.length - 1);
    if (!this.#verified || !first) return undefined;
    const gaps: { from: string; to: string }[] = [];
    let endMs = first.toMs;
    for (const { fromMs, toMs } of later) {
      if (fromMs > endMs) gaps.push({ from: timeText(endMs), to: timeText(fromMs) });
      endMs = Math.max(endMs, toMs);
    }
    return {
      earliestRecoverableTime: timeText(first.fromMs),
      latestRecoverableTime: timeText(Math.min(endMs, this.#verified.throughMs)),
      lastVerifiedTime: timeText(this.#verified.atMs),
      lastBackupTime: timeText(Math.max(...timelines.map(({ backups }) => backups.at(-1)?.timeMs ?? 0))),
      // Omitting older gaps would report their times as recoverable.
      gaps: gaps.slice(-GAPS_MAX).map((gap, at) => (at === 0 ? { ...gap, from: gaps[0]?.from ?? gap.from } : gap)),
    };
  }

  /** Verifies what is new in the archive, and takes a backup if one is needed or wanted. */
  async run(folder: string, wanted: readonly BackupRequest[]): Promise<void> {
    await this.catchUp(folder);
    const { archive } = this.#parts;
    const backups = archive.timelines.flatMap((timeline) => timeline.backups);
    const due = await this.ledger.exchange(wanted, this.#shipper.isAwaited);
    if (this.#replay && this.audit.isSearchDue) {
      // There is only memory for one copy of the data.
      this.#replay = null;
      await this.audit.searchPast(folder.slice(0, folder.indexOf('/')));
      await this.catchUp(folder);
    }
    if (this.#replay && this.ledger.cuts) await this.audit.step(this.#replay);
    const open = due.filter(({ uid }) => !backups.some(({ requests }) => requests.some((request) => request.uid === uid)));
    if (open.length > 0 || this.#isBackupDue() || endsWithGap(archive.timeline(folder))) await this.#backUp(open);
  }

  #isBackupDue(): boolean {
    if (!this.#replay) return true;
    const { throughMs, backup, logBytes, state } = this.#replay;
    return (
      throughMs - backup.timeMs > BACKUP_AGE_MS_MAX ||
      logBytes > Math.max(LOG_BYTES_MIN, LOG_BYTES_PER_DATA_BYTE * state.dataBytes)
    );
  }

  /** Verifies what is new in the archive, and copies its chunks. */
  async catchUp(folder: string): Promise<void> {
    const { archive, log } = this.#parts;
    await this.ledger.open(folder.slice(0, folder.indexOf('/')));
    const newest = archive.timeline(folder).backups.at(-1);
    if (this.#replay?.backup.id !== newest?.id) this.#replay = null;
    if (!newest || this.#isDamaged) return;
    let name = manifestName(newest);
    try {
      const replay = this.#replay ?? this.#observed(await Replay.of(archive, newest));
      if (!this.#replay) this.#incomplete = null;
      for (const span of this.#unverified(replay)) {
        name = segmentName(folder, span);
        if (span !== this.#incomplete) await replay.apply(span);
        await this.#complete(replay, span);
        this.ledger.confirm(replay);
        // After a start, the times of old segments would look like a setback.
        if (this.#replay) this.#accept(replay);
      }
      if (!this.#replay) this.#accept(replay);
    } catch (error) {
      const isOverdue = error instanceof ChunkUnreachableError && error.failingMs >= UNREACHABLE_CHUNK_MS_MAX;
      if (!(error instanceof ArchiveDamagedError || error instanceof ChunkLostError || isOverdue)) throw error;
      this.#replay = null;
      const event = error instanceof ArchiveDamagedError ? 'archive-damaged' : 'chunk-lost';
      log.error({ event, object: name, reason: error.message }, 'verification failed; taking a new backup');
      await archive.markDamaged(name, error.message);
      this.#isDamaged = true;
    }
    this.#shipper.isOneOfSeveral = this.ledger.isActive;
    await this.ledger.write();
  }

  #observed(replay: Replay): Replay {
    this.ledger.observe(replay, false);
    replay.onEntry = () => this.ledger.observe(replay, true);
    return replay;
  }

  *#unverified(replay: Replay): Generator<Span, void, undefined> {
    if (this.#incomplete) yield this.#incomplete;
    yield* replay.segments(this.#parts.archive.timeline(folderOf(replay.backup)));
  }

  /** Archives the chunks of the segment that was applied last. @throws ChunkLostError */
  async #complete(replay: Replay, span: Span): Promise<void> {
    if (replay.objects.bytes === 0 && span.hasObjects !== true) return;
    this.#incomplete = span;
    await this.copier.copyMissing(replay.backup, replay.newBlobs);
    await this.#parts.archive.markComplete(folderOf(replay.backup), { ...span, after: replay.backup.index });
    this.#incomplete = null;
    await this.copier.keepGarbage(replay.throughMs);
  }

  /** @param earlier the chunks in the archive before the snapshot was taken. No later state needs one that the snapshot doesn't. */
  async #completeBackup(replay: Replay, earlier: readonly string[]): Promise<void> {
    const [{ archive }, { backup, objects }] = [this.#parts, replay];
    const { keyId } = archive.chunks;
    if (objects.bytes > 0) await this.copier.keepGarbage(backup.timeMs);
    try {
      for (const blobs of blobPages(objects)) await this.copier.copyMissing(backup, blobs, keyId);
    } catch (error) {
      throw error instanceof ChunkLostError ? this.explain(error, replay) : error;
    }
    const isUnused = (name: string): boolean => {
      const chunk = parseChunkName(name);
      return chunk?.keyId !== keyId || !rowOf(objects, 'blobs', chunk.blob);
    };
    await archive.writeUnused(backup, earlier.filter(isUnused));
  }

  async #backUp(wanted: readonly BackupRequest[]): Promise<void> {
    const { archive, clock, random, log } = this.#parts;
    const { member, confirmed, clusterId, generation } = await this.#shipper.ship();
    const name = { id: `${confirmed.timeMs}-${random.hex(8)}`, clusterId, generation };
    const earlierChunks = archive.chunks.names(`${folderOf(name)}/`);
    const { file, ...position } = await member.snapshot();
    let replay: Replay;
    try {
      const size = await archive.writeSnapshot(name, file);
      // The log up to this backup can only be verified with the previous one.
      await this.#shipper.ship(true);
      await this.catchUp(folderOf(name));
      // There is only memory for one copy of the data.
      this.#replay = null;
      replay = await Replay.of(archive, { ...name, ...position, ...size, timeMs: confirmed.timeMs });
      await this.#completeBackup(replay, earlierChunks);
    } catch (error) {
      await archive.discardSnapshot(name);
      throw error;
    }
    // If only this snapshot has shown that there are other shards, they haven't been asked yet.
    const requests = !this.ledger.isActive && replay.state.shard?.isSharded === true ? [] : wanted;
    const keys = keysOfAllInterfaces(replay.state);
    const own = { timeMs: replay.throughMs, keys, bytes: replay.backup.bytes };
    const whole = this.ledger.wholeOf(requests, own);
    const blobs = await archive.writeUsed(name, blobPages(replay.objects));
    await archive.writeManifest({ ...replay.backup, ...own, blobs, verifiedAtMs: clock.wallMs(), requests, whole });
    [this.#isDamaged, this.#incomplete] = [false, null];
    this.#accept(this.#observed(replay));
    await this.ledger.write();
    log.info({ event: 'backup-verified', id: name.id, ...position, keys }, 'took a backup, restored it and verified it');
  }

  #accept(replay: Replay): void {
    this.#replay = replay;
    this.#verified = { throughMs: replay.throughMs, atMs: this.#parts.clock.wallMs() };
  }
}
