/**
 * Keeps the archive restorable, and proves it: it restores the newest snapshot from the storage, and applies each segment as it appears
 * there. A time is recoverable only once the chunks of its objects are archived, too. Backups come from this verified state. Only if it
 * can't continue does a member send a snapshot.
 */
import { GAPS_MAX } from '../../api/archive-fields.ts';
import type { Recoverable } from '../../api/archive-fields.ts';
import type { BackupRequest } from '../../api/archiver-calls.ts';
import { keysOfAllInterfaces } from '../offline-spaces.ts';
import { blobPages, blobText } from '../../interfaces/s3/objects/contents.ts';
import { rowOf } from '../../interfaces/s3/objects/records.ts';
import { present } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import { shownScratchBytes } from '../../replication/log/scratch-pages.ts';
import { manifestName, segmentName } from './archive.ts';
import type { SnapshotName } from './archive.ts';
import { namesWhere, parseChunkName } from './archived-chunks.ts';
import { ChunkCopier, ChunkLostError, ChunkUnreachableError } from './chunk-copier.ts';
import type { CopierParts } from './chunk-copier.ts';
import { ContentAudit } from './content-audit.ts';
import type { Leader, LogShipper, ShipperParts } from './log-shipper.ts';
import { OUTAGE_MS_MAX } from './long-work.ts';
import { UnreadableCopyError, writeOwnSnapshot } from './own-snapshot.ts';
import type { Snapshot } from './playback.ts';
import { leadsTo } from './point-check.ts';
import { Replay } from './replay.ts';
import { ShardLedger } from './shard-ledger.ts';
import type { LedgerParts } from './shard-ledger.ts';
import { BACKUP_AGE_MS_MAX, isSnapshotDue, isSnapshotUrgent } from './snapshot-policy.ts';
import type { SnapshotFacts } from './snapshot-policy.ts';
import { ArchiveDamagedError } from './store.ts';
import { allBackupsOf, endsLater, endsWithGap, folderOf, isKept, periodsOf, runsOf, timeText } from './timeline.ts';
import type { Manifest, Span } from './timeline.ts';

/** After this long, the verifier accepts a gap and takes a new backup. That succeeds if the chunk's object has been deleted. */
export const UNREACHABLE_CHUNK_MS_MAX = 15 * 60_000;
/** The rest is for the file system, and for the log during an outage. */
const STATES_SHARE_OF_SCRATCH = 0.8;
/** Without figures, which would keep changing the status (rule S20). */
const SCRATCH_WARNING =
  'the data takes more than half of the scratch space, and archiving fails once that is full; raise spec.backup.scratch.size (--scratch-size)';
/** The calls before and after an outage take their time, too. */
const SNAPSHOT_PAUSE_MS = 2 * OUTAGE_MS_MAX;
/** The verifier is catching up if its lag shrinks by this much. */
const LAG_STEP_MS = 10_000;

/** Runs `work`, and keeps calling `Verifier.follow` until it ends. */
export type Following = <Value>(work: () => Promise<Value>) => Promise<Value>;

export interface VerifierParts extends CopierParts, LedgerParts, Pick<ShipperParts, 'scratchBytes'> {
  readonly random: Pick<Random, 'hex'>;
  /** Without it, the window has no end. */
  readonly recoveryWindowMs?: number;
  /** Frees the cache and the file of each state that is no longer in use. */
  readonly collectGarbage?: () => Promise<void>;
}

/** A new backup. Its `replay` may have advanced beyond what the other fields describe. */
interface Restored {
  readonly replay: Replay;
  readonly own: Pick<Manifest, 'timeMs' | 'keys' | 'bytes'>;
  readonly blobs: number;
  readonly isSharded: boolean;
}

/** A backup that has begun. */
interface Begun {
  /** Stays the same while nothing else is wanted. */
  readonly purpose: string;
  readonly wanted: readonly BackupRequest[];
  /** The backup needs all entries that this leader has confirmed. */
  readonly leader: Leader;
  readonly name: SnapshotName;
  readonly keyId: string;
  readonly wasActive: boolean;
  /** The chunks in the archive before the leader was asked. No later state needs one that the backup doesn't. */
  readonly earlierChunks: Iterable<string>;
}

export class Verifier {
  readonly copier: ChunkCopier;
  readonly ledger: ShardLedger;
  readonly audit: ContentAudit;
  readonly #parts: VerifierParts;
  readonly #shipper: LogShipper;
  readonly #following: Following;
  #replay: Replay | null = null;
  /** Whether `#replay` has yet to reach the end of the log for the first time. */
  #isLoading = false;
  #leastLagMs = Infinity;
  #hasSecondState = false;
  #verified: { readonly folder: string; readonly index: number; readonly throughMs: number; readonly atMs: number } | null = null;
  /** A segment that `#replay` has applied, but whose chunks are not all archived yet. */
  #incomplete: Span | null = null;
  #isDamaged = false;
  /** Waits for entries that the members haven't handed out yet. */
  #begun: Begun | null = null;

  constructor(parts: VerifierParts, shipper: LogShipper, following: Following = (work) => work()) {
    this.#following = following;
    this.#parts = parts;
    this.#shipper = shipper;
    this.copier = new ChunkCopier(parts, shipper);
    this.ledger = new ShardLedger(parts);
    this.audit = new ContentAudit(parts, this.ledger);
  }

  /** The verified state; null before the first backup, while another state needs its space, and after damage. */
  get replay(): Replay | null {
    return this.#isLoading ? null : this.#replay;
  }

  /**
   * For work that restores another state. If the scratch space has no room for both, the verified one is dropped, and the next `run`
   * restores it again.
   */
  async withSecondState<Value>(work: () => Promise<Value>): Promise<Value> {
    await this.#parts.collectGarbage?.();
    this.#hasSecondState = true;
    await this.#makeRoom();
    try {
      return await this.#following(work);
    } finally {
      this.#hasSecondState = false;
    }
  }

  async #makeRoom(): Promise<void> {
    if (!this.#hasSecondState || !this.#replay) return;
    const neededBytes = Math.max(2 * this.#replay.state.pages.store.usedBytes, shownScratchBytes());
    if (neededBytes < STATES_SHARE_OF_SCRATCH * (this.#parts.scratchBytes ?? 0)) return;
    this.#replay = null;
    await this.#parts.collectGarbage?.();
  }

  /** Comes while the copy of the data can still double. */
  get scratchWarning(): string | undefined {
    const [{ scratchBytes = Infinity }, usedBytes] = [this.#parts, this.#replay?.state.pages.store.usedBytes ?? 0];
    return 2 * usedBytes > scratchBytes ? SCRATCH_WARNING : undefined;
  }

  /** The part of `run` that continues during other work. It neither restores a state nor takes a backup. */
  async follow(wanted: readonly BackupRequest[]): Promise<void> {
    await this.#makeRoom();
    const { backup } = this.replay ?? {};
    if (!backup || this.#parts.archive.timeline(folderOf(backup)).backups.at(-1)?.id !== backup.id) return;
    await this.catchUp(folderOf(backup));
    await this.ledger.exchange(wanted, this.#shipper.isAwaited);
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
      lastBackupTime: timeText(Math.max(...timelines.map((timeline) => allBackupsOf(timeline).at(-1)?.timeMs ?? 0))),
      // Omitting older gaps would report their times as recoverable.
      gaps: gaps.slice(-GAPS_MAX).map((gap, at) => (at === 0 ? { ...gap, from: gaps[0]?.from ?? gap.from } : gap)),
    };
  }

  /** Verifies what is new in the archive, and takes a backup if one is needed or wanted. */
  async run(folder: string, wanted: readonly BackupRequest[]): Promise<void> {
    await this.catchUp(folder);
    const { archive } = this.#parts;
    const backups = archive.timelines.flatMap(allBackupsOf);
    const due = await this.ledger.exchange(wanted, this.#shipper.isAwaited);
    if (this.#replay && this.audit.isSearchDue) {
      await this.withSecondState(() => this.audit.searchPast(folder.slice(0, folder.indexOf('/'))));
      await this.catchUp(folder);
    }
    if (this.#replay && this.ledger.cuts) await this.audit.step(this.#replay);
    const open = due.filter(({ uid }) => !backups.some(({ requests }) => requests.some((request) => request.uid === uid)));
    if (open.length > 0 || this.#isBackupDue(folder)) await this.#backUp(folder, open);
    else this.#begun = null;
  }

  #isBackupDue(folder: string): boolean {
    const [timeline, facts] = [this.#parts.archive.timeline(folder), this.#snapshotFacts];
    if (!this.#replay || !facts || endsWithGap(timeline) || isSnapshotUrgent(facts)) return true;
    return this.#replay.throughMs - (allBackupsOf(timeline).at(-1)?.timeMs ?? 0) > BACKUP_AGE_MS_MAX;
  }

  /** Null unless the verified state comes from the newest snapshot. */
  get #snapshotFacts(): (SnapshotFacts & { readonly base: Manifest }) | null {
    if (!this.#replay) return null;
    const [{ archive, recoveryWindowMs = Infinity }, { backup, logSize, throughMs, state }] = [this.#parts, this.#replay];
    const { backups } = archive.timeline(folderOf(backup));
    const base = backups.at(-1);
    if (base?.id !== backup.id) return null;
    // A snapshot that a point has got later doesn't list all chunks that were deleted by its time, so it lets none of them expire.
    const ageMs = throughMs - (backups.findLast(({ isFull }) => isFull !== false)?.timeMs ?? 0);
    return { base, log: logSize, ageMs, dataBytes: state.dataBytes, keyId: archive.chunks.keyId, recoveryWindowMs };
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
      const replay = this.#replay ?? (await this.#load(newest));
      for (const span of this.#unverified(replay)) {
        name = segmentName(folder, span);
        if (span !== this.#incomplete) await replay.apply(span);
        await this.#complete(replay, span);
        this.ledger.confirm(replay);
        // For a new state, the times of old segments would look like a setback.
        if (!this.#isLoading) this.#accept(replay);
        this.#noteLag(replay);
      }
      if (this.#isLoading) this.#accept(replay);
    } catch (error) {
      if (this.#replay?.isUsable === false) this.#replay = null;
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

  async #load(backup: Manifest): Promise<Replay> {
    const { archive } = this.#parts;
    const { complete = [] } = archive.timeline(folderOf(backup));
    this.copier.neededSinceMs = complete.reduce((latest, { throughMs }) => Math.max(latest, throughMs), backup.timeMs);
    await this.#parts.collectGarbage?.();
    const replay = this.#observed(await Replay.of(archive, backup));
    [this.#replay, this.#isLoading, this.#incomplete] = [replay, true, null];
    return replay;
  }

  /** A new state is hours behind. Applying the log only counts as progress if that gains on the writes. */
  #noteLag({ throughMs, work }: Replay): void {
    const lagMs = this.#parts.clock.monotonicMs() - throughMs;
    if (lagMs > this.#leastLagMs - LAG_STEP_MS) return;
    if (this.#leastLagMs < Infinity) work.advance();
    this.#leastLagMs = lagMs;
  }

  #observed(replay: Replay): Replay {
    this.#leastLagMs = Infinity;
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

  /** Archives the chunks of this state that are missing, or have an earlier key. */
  async #copyContent(replay: Replay, keyId: string): Promise<void> {
    try {
      for (const blobs of blobPages(replay.objects))
        await this.copier.copyMissing(replay.backup, blobs, keyId, (copy) => this.#parts.archive.work.step(copy));
    } catch (error) {
      throw error instanceof ChunkLostError ? this.explain(error, replay) : error;
    }
  }

  async #completeBackup(replay: Replay, earlier: Iterable<string>): Promise<void> {
    const [{ archive }, { backup, objects }] = [this.#parts, replay];
    const { keyId } = archive.chunks;
    if (objects.bytes > 0) await this.copier.keepGarbage(backup.timeMs);
    await this.#copyContent(replay, keyId);
    const isUnused = (name: string): boolean => {
      const chunk = parseChunkName(name);
      return chunk?.keyId !== keyId || !rowOf(objects, 'blobs', chunk.blob);
    };
    await archive.work.step(() => archive.writeUnused(backup, namesWhere(earlier, isUnused)));
  }

  /** Takes the cheapest backup that will do: a point, a snapshot of the verified state, or one from the leader. */
  async #backUp(folder: string, wanted: readonly BackupRequest[]): Promise<void> {
    const begun = await this.#begin(folder, wanted);
    if (this.#replay) await this.#verifyLogBefore({ ...begun.name, index: begun.leader.confirmed.index });
    this.#begun = this.#canContinue(begun) && !this.#hasReached(begun) ? begun : null;
    if (this.#begun || (this.#hasReached(begun) && (await this.#takePoint(begun)))) return;
    // The check of a point takes long, and may have lost the verified state.
    await this.#takeSnapshot(
      begun,
      this.#hasReached(begun) ? () => this.#ownSnapshot(begun) : () => this.#leadersSnapshot(begun),
    );
  }

  async #begin(folder: string, wanted: readonly BackupRequest[]): Promise<Begun> {
    const { archive, random } = this.#parts;
    const { keyId } = archive.chunks;
    const purpose = JSON.stringify([folder, keyId, wanted]);
    // With a new goal for each attempt, a log that is always a little behind would never reach it.
    if (this.#replay && this.#begun?.purpose === purpose) return this.#begun;
    const earlierChunks = archive.chunks.names(`${folder}/`);
    const leader = await this.#shipper.ship();
    const { confirmed, clusterId, generation } = leader;
    const name = { id: `${confirmed.timeMs}-${random.hex(8)}`, clusterId, generation };
    const isSameTimeline = folderOf(name) === folder;
    return {
      purpose,
      wanted,
      leader,
      name,
      keyId,
      wasActive: this.ledger.isActive,
      earlierChunks: isSameTimeline ? earlierChunks : [],
    };
  }

  /** Whether the log leads from the verified state to the state of the members. */
  #canContinue({ name }: Begun): boolean {
    if (!this.#replay || folderOf(this.#replay.backup) !== folderOf(name) || this.#replay.state.awaitsCopy) return false;
    return (runsOf(this.#parts.archive.timeline(folderOf(name))).at(-1)?.after ?? 0) <= this.#replay.index;
  }

  #hasReached(begun: Begun): boolean {
    return this.#canContinue(begun) && (this.#replay?.index ?? -1) >= begun.leader.confirmed.index;
  }

  /** The verified state, and its time as a backup. */
  #reached({ leader }: Begun): { readonly replay: Replay; readonly timeMs: number } {
    const replay = present(this.#replay, 'the verified state has reached the backup');
    return { replay, timeMs: Math.max(leader.confirmed.timeMs, replay.state.timeMs) };
  }

  /** The log since the previous backup, as far as the verified state has it. */
  get #addedLogBytes(): number {
    if (!this.#replay) return 0;
    const { backup, logSize } = this.#replay;
    const { points = [] } = this.#parts.archive.timeline(folderOf(backup));
    return Math.max(0, logSize.bytes - (points.findLast(({ point }) => point?.baseId === backup.id)?.point?.logBytes ?? 0));
  }

  /** Returns false if the backup needs a snapshot. */
  async #takePoint(begun: Begun): Promise<boolean> {
    const [{ archive, log }, { name, wanted, keyId }, facts] = [this.#parts, begun, this.#snapshotFacts];
    const hasGap = endsWithGap(archive.timeline(folderOf(name)));
    if (!facts || hasGap || isSnapshotDue(facts) || wanted.some(({ isFull }) => isFull)) return false;
    const [{ base }, { replay, timeMs }] = [facts, this.#reached(begun)];
    const { index, state } = replay;
    const own = {
      timeMs: Math.max(timeMs, base.timeMs),
      keys: keysOfAllInterfaces(state),
      bytes: base.bytes,
      uploadedBytes: this.#addedLogBytes,
      isFull: false,
    };
    const point = { ...name, index, stateHash: state.stateHash, parts: 0, point: { baseId: base.id, logBytes: facts.log.bytes } };
    const isSharded = state.shard?.isSharded === true;
    const isIntact = await this.#following(async () => {
      await this.#copyContent(replay, keyId);
      return leadsTo(archive, base, index, log);
    });
    if (isIntact) await this.#writeManifest(begun, point, own, isSharded);
    return isIntact;
  }

  async #ownSnapshot(begun: Begun): Promise<Snapshot> {
    const { replay, timeMs } = this.#reached(begun);
    const position = { ...begun.name, index: replay.index, timeMs };
    try {
      return await this.#following(() => writeOwnSnapshot(this.#parts.archive, replay.state, position));
    } catch (error) {
      if (error instanceof UnreadableCopyError) this.#replay = null;
      throw error;
    }
  }

  async #leadersSnapshot({ leader: { member, confirmed }, name }: Begun): Promise<Snapshot> {
    const { archive } = this.#parts;
    if (!this.#replay) this.copier.neededSinceMs = confirmed.timeMs;
    const { file, digest, ...position } = await member.snapshot(SNAPSHOT_PAUSE_MS);
    const size = await this.#following(() => archive.writeSnapshot(name, file));
    const snapshot = { ...name, ...position, ...size, digest: digest?.(), timeMs: confirmed.timeMs };
    await archive.work.step(() => this.#verifyLogBefore(snapshot));
    return snapshot;
  }

  async #takeSnapshot(begun: Begun, upload: () => Promise<Snapshot>): Promise<void> {
    const [{ archive }, { name, earlierChunks }, logBytes] = [this.#parts, begun, this.#addedLogBytes];
    let restored: Restored;
    try {
      const snapshot = await upload();
      restored = await this.withSecondState(() => this.#restore(snapshot, earlierChunks));
    } catch (error) {
      await this.#following(() => archive.discardSnapshot(name));
      throw error;
    }
    const { replay, own, blobs, isSharded } = restored;
    const cost = { uploadedBytes: own.bytes + logBytes, isFull: true };
    await this.#writeManifest(begun, { ...replay.backup, blobs }, { ...own, ...cost }, isSharded);
    const hasVerifiedMore = !this.#isDamaged && this.#verified?.folder === folderOf(name) && this.#verified.index >= replay.index;
    [this.#replay, this.#isLoading, this.#isDamaged, this.#incomplete] = [this.#observed(replay), true, false, null];
    if (!hasVerifiedMore) this.#accept(replay);
    await this.#parts.collectGarbage?.();
    await this.catchUp(folderOf(name));
  }

  async #writeManifest(
    { wanted, wasActive, keyId }: Begun,
    backup: Omit<Snapshot, 'timeMs' | 'bytes'>,
    own: NonNullable<Manifest['whole']>,
    isSharded: boolean,
  ): Promise<void> {
    const { archive, clock, log } = this.#parts;
    // If only this backup has shown that there are other shards, they haven't been asked yet.
    const requests = !wasActive && isSharded ? [] : wanted.map(({ uid, name }) => ({ uid, name }));
    const whole = isSharded ? this.ledger.wholeOf(requests, own) : undefined;
    const manifest = { ...backup, ...own, keyId, verifiedAtMs: clock.wallMs(), requests, whole };
    await archive.work.step(() => archive.writeManifest(manifest));
    const { id, index, stateHash, keys, isFull, uploadedBytes } = manifest;
    log.info(
      { event: 'backup-verified', id, index, stateHash, keys, isFull, uploadedBytes },
      'took a backup, restored it and verified it',
    );
  }

  /** The log up to a backup can only be verified with the previous snapshot. */
  async #verifyLogBefore(snapshot: SnapshotName & Pick<Snapshot, 'index'>): Promise<void> {
    await this.#shipper.ship(true).catch((error: unknown) => {
      // An election at this moment must not discard the upload.
      if (!this.#parts.archive.timeline(folderOf(snapshot)).segments.some(({ last }) => last >= snapshot.index)) throw error;
    });
    await this.catchUp(folderOf(snapshot));
  }

  async #restore(snapshot: Snapshot, earlierChunks: Iterable<string>): Promise<Restored> {
    const { archive } = this.#parts;
    const replay = await Replay.of(archive, snapshot);
    await this.#completeBackup(replay, earlierChunks);
    const own = { timeMs: replay.throughMs, keys: keysOfAllInterfaces(replay.state), bytes: snapshot.bytes };
    const blobs = await archive.work.step(() => archive.writeUsed(snapshot, blobPages(replay.objects)));
    const isSharded = replay.state.shard?.isSharded === true;
    // The new state takes over without a pause if it first applies what the previous one has verified meanwhile.
    for (const span of replay.segments(archive.timeline(folderOf(snapshot)))) {
      const { folder, index: last = -1, throughMs = 0 } = (this.#replay && this.#verified) ?? {};
      if (folder !== folderOf(snapshot) || endsLater(span, { last, throughMs })) break;
      await archive.work.step(() => replay.apply(span));
    }
    return { replay, own, blobs, isSharded };
  }

  #accept({ backup, index, throughMs }: Replay): void {
    this.#isLoading = false;
    this.#verified = { folder: folderOf(backup), index, throughMs, atMs: this.#parts.clock.wallMs() };
  }
}
