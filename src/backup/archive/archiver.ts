/** Archives one cluster with separate loops, so that a long backup or a large object never interrupts the copying of the log. */
import { KEY_MISSING_CODE, REPLACED_CLUSTERS_MAX, SHARD_BEHIND_CODE } from '../../api/archiver-calls.ts';
import type { ArchiverReport, ArchiverRequest, BackupRequest } from '../../api/archiver-calls.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import { CHUNK_PAGES_MAX } from './archive.ts';
import { ChunkScrubber } from './chunk-scrubber.ts';
import type { Archive } from './archive.ts';
import { keepBackup } from './keep.ts';
import { KeptScrubber } from './kept-scrubber.ts';
import { LogShipper } from './log-shipper.ts';
import type { Leader, ShipperParts } from './log-shipper.ts';
import { OUTAGE_MS_MAX } from './long-work.ts';
import type { MemberClient } from './member-client.ts';
import { covers } from './periods.ts';
import { PointKeeper } from './point-keeper.ts';
import { RestoreChecker } from './restore-check.ts';
import { ReplacedClusters } from './replaced-clusters.ts';
import { KeyMissingError } from './store.ts';
import { allBackupsOf, folderOf, openGapMs, timeText } from './timeline.ts';
import type { Manifest } from './timeline.ts';
import { Verifier } from './verifier.ts';
import type { VerifierParts } from './verifier.ts';

const POLL_MS = 250;
/** Shorter failures, such as an election, are not reported. */
export const FAILING_AFTER_MS = 15_000;
/** How far the verified data may be behind the leader. */
const LAG_MS_MAX = 15 * 60_000;
/** How often the storage is listed, to notice missing objects and delete expired ones. */
export const PRUNE_INTERVAL_MS = 10 * 60_000;
/** A failed backup has copied all data, so it is retried less often. */
const RETRY_MS_MAX = { collect: 2000, upload: 2000, follow: 2000, verify: 60_000, scrub: 60_000 } as const;

type Task = keyof typeof RETRY_MS_MAX;
/** Parts of the task `verify` whose failure doesn't stop it. */
type Chore = 'keep' | 'origin' | 'release' | 'prune';

interface Failure {
  readonly sinceMs: number;
  readonly lastMs: number;
  readonly reason: string;
  readonly lacksKey: boolean;
  /** How many of the attempts had begun to copy the data. */
  readonly copies: number;
}

export interface ArchiverParts extends ShipperParts, VerifierParts {
  readonly recoveryWindowMs: number;
  /** For the members that the operator names. */
  readonly memberAt?: (address: string) => MemberClient;
}

const backupsIn = ({ timelines }: Archive): readonly Manifest[] => timelines.flatMap(allBackupsOf);

/** One for each request. */
function resultsOf(archive: Archive, backup: Manifest): NonNullable<ArchiverReport['backups']> {
  // The same happens to a backup that lacks a part of its own snapshot.
  if (archive.lacksHeldFiles(backup)) return [];
  const { requests, id, clusterId, index, stateHash, verifiedAtMs, whole } = backup;
  const { keys, bytes, timeMs, uploadedBytes = bytes, isFull = true } = whole ?? backup;
  const result = { id, clusterId, index, stateHash, keys, bytes, time: timeText(timeMs), verifiedTime: timeText(verifiedAtMs) };
  return requests.map(({ uid, keep }) => ({
    uid,
    ...result,
    full: isFull,
    uploadedBytes,
    damage: archive.keeps(backup) ? archive.checkOf(backup)?.damage : undefined,
    kept: keep === true && (!whole || archive.holds.has(backup)),
  }));
}

export class Archiver {
  readonly #parts: ArchiverParts;
  readonly #shipper: LogShipper;
  readonly #verifier: Verifier;
  readonly #scrubber: ChunkScrubber;
  readonly #keptScrubber: KeptScrubber;
  readonly #pointKeeper: PointKeeper;
  readonly #failures = new Map<Task | Chore, Failure>();
  readonly #checker: RestoreChecker;
  readonly #replaced: ReplacedClusters;
  #wanted: readonly BackupRequest[] = [];
  #finalBackup: BackupRequest | undefined;
  #retention: NonNullable<ArchiverRequest['retention']> = [];
  #replacedIds: readonly string[] = [];
  #origin: string | undefined;
  #addresses = '';
  #prunedAtMs = -Infinity;
  /** What the last pruning has depended on. */
  #prunedWith = '';

  constructor(parts: ArchiverParts) {
    this.#parts = parts;
    this.#shipper = new LogShipper(parts);
    this.#verifier = new Verifier(parts, this.#shipper, (work) => this.#following(work));
    this.#replaced = new ReplacedClusters(parts.archive);
    this.#checker = new RestoreChecker(parts);
    this.#scrubber = new ChunkScrubber(parts, this.#verifier);
    this.#keptScrubber = new KeptScrubber(parts);
    this.#pointKeeper = new PointKeeper(parts.clock, this.#verifier);
  }

  /** Runs until `signal` is aborted, then uploads the rest of the log and its chunks. */
  async run(signal: AbortSignal): Promise<void> {
    this.#parts.archive.work.watch(this.#parts.clock, signal);
    const collecting = this.#repeat('collect', () => this.#shipper.collect(), signal);
    await Promise.all([
      collecting.then(() => this.#attempt('upload', () => this.#shipper.ship(true))),
      this.#repeat('upload', () => this.#shipper.upload(), signal),
      this.#repeat('verify', () => this.#verifyAndCheck(), signal),
      this.#repeat('scrub', () => this.#keepChunks(), signal),
    ]);
    const { leader } = this.#shipper;
    if (leader?.hasObjects === true) await this.#attempt('verify', () => this.#verifier.catchUp(folderOf(leader)));
  }

  /** @param request absent for a probe */
  report(request?: Omit<ArchiverRequest, 'atMs'>): ArchiverReport {
    if (request) this.#accept(request);
    if (request && !this.#parts.shard) this.#origin = request.origin;
    if (request?.members) this.#setMembers(request.members);
    const { ledger, audit } = this.#verifier;
    // What this process has verified says nothing once its key is gone.
    const recoverable = this.#keyFailure ? undefined : this.#verifier.recoverable;
    const { periods } = audit;
    const { archive } = this.#parts;
    const own = backupsIn(archive).filter(
      (backup) => !ledger.isLeading || covers(periods, (backup.whole ?? backup).timeMs) || archive.holds.has(backup),
    );
    const backups = [
      ...own.flatMap((backup) => resultsOf(archive, backup)),
      ...[...this.#replaced.archives.values()].flatMap((each) => backupsIn(each).flatMap((backup) => resultsOf(each, backup))),
    ];
    const isListed = this.#shipper.leader !== null && (!ledger.isLeading || (ledger.cuts !== null && !audit.isPending));
    const { leader } = this.#shipper;
    const gapMs = leader ? openGapMs(archive.timeline(folderOf(leader))) : undefined;
    const gapSince = gapMs === undefined ? undefined : timeText(gapMs);
    return {
      task: 'archive',
      ...this.#problem(recoverable?.latestRecoverableTime, gapSince),
      gapSince,
      warning: this.#verifier.scratchWarning,
      isCopying: this.#isCopying,
      awaitsShards: ledger.awaitsShards,
      recoverable,
      backups: isListed ? backups : undefined,
      replacedClusters: [...this.#replaced.archives.keys()].slice(0, REPLACED_CLUSTERS_MAX),
      directory: ledger.directory,
      check: this.#checker.result,
    };
  }

  #accept({ wanted, retention, check, finalBackup, isUrgent, replacedClusters = [] }: Omit<ArchiverRequest, 'atMs'>): void {
    this.#wanted = wanted ?? this.#wanted;
    this.#retention = retention ?? this.#retention;
    this.#finalBackup = finalBackup;
    this.#shipper.isAwaited = isUrgent === true;
    this.#checker.ask(check);
    // The archiver of shard 0 looks after all shards.
    if (!this.#parts.shard) this.#replacedIds = replacedClusters;
  }

  #setMembers(addresses: readonly string[]): void {
    const { memberAt } = this.#parts;
    if (!memberAt || addresses.join() === this.#addresses) return;
    this.#shipper.members = addresses.map((address) => memberAt(address));
    this.#addresses = addresses.join();
  }

  get #isCopying(): boolean {
    const { archive, clock } = this.#parts;
    return clock.monotonicMs() - archive.work.advancedAtMs < OUTAGE_MS_MAX;
  }

  get #keyFailure(): Failure | undefined {
    return [...this.#failures.values()].find(({ lacksKey }) => lacksKey);
  }

  #problem(verifiedTime: string | undefined, gapSince: string | undefined): Pick<ArchiverReport, 'problem' | 'problemCode'> {
    const [{ archive, clock }, { leader }] = [this.#parts, this.#shipper];
    if (this.#keyFailure) return { problem: this.#keyFailure.reason, problemCode: KEY_MISSING_CODE };
    const [, failure] = [...this.#failures].find(([task, each]) => this.#isLasting(task, each)) ?? [];
    const problem = failure?.reason ?? this.#verifier.audit.problem;
    if (gapSince !== undefined) {
      const gap = `the archive has a gap: nothing after ${gapSince} can be restored until a new backup is verified`;
      return { problem: problem === null ? gap : `${gap}; ${problem}` };
    }
    if (problem !== null || !leader || verifiedTime === undefined) return { problem };
    // A call that hangs, as on an unreachable NFS volume, never fails.
    const dueMs = leader.confirmed.timeMs + (clock.monotonicMs() - leader.seenAtMs) - LAG_MS_MAX;
    if (Date.parse(verifiedTime) >= dueMs) return { problem };
    const isUploaded = (archive.timeline(folderOf(leader)).segments.at(-1)?.throughMs ?? 0) >= dueMs;
    if (isUploaded && this.#isCopying) return { problem };
    const shard = this.#verifier.ledger.cuts?.lackingShardAt(Date.parse(verifiedTime) + 1) ?? null;
    return {
      problem: `nothing after ${verifiedTime} was archived and verified${shard === null ? '' : ` for shard ${shard}`}`,
      problemCode: (this.#verifier.replay?.throughMs ?? 0) >= dueMs ? SHARD_BEHIND_CODE : undefined,
    };
  }

  /** During a backup, the next result of a task can be hours away. One backup that had to start again is no alarm, but a second one is. */
  #isLasting(task: Task | Chore, { sinceMs, lastMs, copies }: Failure): boolean {
    const { archive, clock } = this.#parts;
    const hasAdvanced = this.#isCopying && archive.work.advancedAtMs > lastMs;
    if (hasAdvanced && task === 'verify' && copies <= 1) return false;
    return (hasAdvanced && task !== 'verify' ? lastMs : clock.monotonicMs()) - sinceMs >= FAILING_AFTER_MS;
  }

  async #keepChunks(): Promise<void> {
    if (this.#isCopying && !this.#verifier.replay && this.#shipper.leader?.hasObjects === true)
      await this.#verifier.copier.renew();
    await this.#scrubber.step();
  }

  get #allWanted(): readonly BackupRequest[] {
    return [...this.#wanted, ...(this.#finalBackup ? [this.#finalBackup] : [])];
  }

  /** The log is verified meanwhile. */
  async #following<Value>(work: () => Promise<Value>): Promise<Value> {
    const done = new AbortController();
    const following = pause(this.#parts.clock, POLL_MS, done.signal).then(async (isLong) => {
      if (isLong) await this.#repeat('follow', () => this.#verifier.follow(this.#allWanted), done.signal);
    });
    try {
      return await work();
    } finally {
      done.abort();
      await following;
      this.#failures.delete('follow');
    }
  }

  /** A check follows the backup that ends a gap, but needs no leader. The archiver of shard 0 checks all shards. */
  async #verifyAndCheck(): Promise<void> {
    try {
      await this.#verify();
    } finally {
      if (this.#checker.isDue && !this.#parts.shard) await this.#verifier.withSecondState(() => this.#checker.start());
    }
    await this.#checkKept();
  }

  /** Like a check, but never while the operator waits for one, for a final backup, or for the last writes. */
  async #checkKept(): Promise<void> {
    if (this.#parts.shard || this.#checker.needsFiles || this.#finalBackup || this.#shipper.isAwaited) return;
    const due = this.#keptScrubber.dueIn([this.#parts.archive, ...this.#replaced.archives.values()]);
    if (due) await this.#verifier.withSecondState(() => this.#keptScrubber.start(due));
  }

  async #verify(): Promise<void> {
    const { clock } = this.#parts;
    const { leader } = this.#shipper;
    if (!leader) return;
    const request = this.#origin;
    if (request !== undefined)
      await this.#attempt('origin', () => this.#parts.archive.origins.record({ clusterId: leader.clusterId, request }));
    const retention = this.#retention;
    const toKeep = retention.flatMap(({ uid, keep }) => (keep ? uid : []));
    // On a full volume, a manifest can only be written after the pruning.
    const isKept = await this.#attempt('keep', async () => {
      for (const uid of toKeep) await this.#setKept(uid, true);
    });
    // If a release fails, the operator asks again.
    if (isKept && this.#retention === retention) this.#retention = [];
    await this.#attempt('release', async () => {
      for (const { uid, keep } of retention) if (!keep) await this.#setKept(uid, false);
    });
    // First, because a full volume has no space for a backup.
    const isDue =
      clock.monotonicMs() - this.#prunedAtMs >= (this.#failures.has('prune') ? FAILING_AFTER_MS / 2 : PRUNE_INTERVAL_MS);
    const mayPruneReplaced = this.#replacedIds.length > 0 && this.#verifier.recoverable !== undefined;
    const inputs = [this.#parts.archive.keyIds, mayPruneReplaced, ...this.#replacedIds].join();
    if (isDue || inputs !== this.#prunedWith) {
      await this.#attempt('prune', () => this.#following(() => this.#prune(leader, toKeep)));
      [this.#prunedAtMs, this.#prunedWith] = [clock.monotonicMs(), inputs];
    }
    await this.#verifier.run(folderOf(leader), this.#allWanted);
  }

  async #setKept(uid: string, keep: boolean): Promise<void> {
    for (const archive of [this.#parts.archive, ...this.#replaced.archives.values()]) {
      if (keep) await this.#pointKeeper.giveSnapshot(archive, uid);
      await (keep ? keepBackup(archive, uid) : archive.setKept(uid, false));
    }
  }

  async #prune(leader: Leader, toKeep: readonly string[]): Promise<void> {
    const [{ archive, clock, recoveryWindowMs }, { ledger }] = [this.#parts, this.#verifier];
    await archive.refresh(leader.clusterId, undefined, CHUNK_PAGES_MAX);
    if (!this.#parts.shard) await this.#replaced.refresh(leader.clusterId, this.#replacedIds);
    if (this.#checker.needsFiles) return;
    // One wrong clock must not delete backups.
    const nowMs = Math.min(clock.wallMs(), leader.confirmed.timeMs);
    const startMs = Math.min(nowMs - recoveryWindowMs, await ledger.neededFromMs(leader.clusterId));
    const current = archive.timeline(folderOf(leader));
    await archive.prune(current, startMs, toKeep, nowMs);
    await ledger.prune(startMs);
    // A replaced cluster may have the only time with all shards.
    if (this.#verifier.recoverable !== undefined) await this.#replaced.prune(current, startMs, toKeep);
  }

  async #repeat(task: Task, act: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
    let delayMs = POLL_MS;
    do delayMs = (await this.#attempt(task, act)) ? POLL_MS : Math.min(2 * delayMs, RETRY_MS_MAX[task]);
    while (await pause(this.#parts.clock, delayMs, signal));
  }

  async #attempt(task: Task | Chore, act: () => Promise<unknown>): Promise<boolean> {
    const { archive, clock, log } = this.#parts;
    const { advancedAtMs } = archive.work;
    try {
      await act();
      this.#failures.delete(task);
      return true;
    } catch (error) {
      const [before, reason] = [this.#failures.get(task), errorMessage(error)];
      if (before?.reason !== reason) log.warn({ event: 'archiving-failed', task, reason }, 'archiving failed; retrying');
      const [lastMs, copies] = [clock.monotonicMs(), (before?.copies ?? 0) + Number(archive.work.advancedAtMs > advancedAtMs)];
      this.#failures.set(task, {
        sinceMs: before?.sinceMs ?? lastMs,
        lastMs,
        reason,
        copies,
        lacksKey: error instanceof KeyMissingError,
      });
      return false;
    }
  }
}
