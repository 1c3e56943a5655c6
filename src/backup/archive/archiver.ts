/** Archives one cluster with separate loops, so that a long backup or a large object never interrupts the copying of the log. */
import type { ArchiverReport, ArchiverRequest, BackupRequest } from '../../api/archiver-calls.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import { ChunkScrubber } from './chunk-scrubber.ts';
import { LogShipper } from './log-shipper.ts';
import type { ShipperParts } from './log-shipper.ts';
import { covers } from './periods.ts';
import { RestoreChecker } from './restore-check.ts';
import { folderOf, timeText } from './timeline.ts';
import { Verifier } from './verifier.ts';
import type { VerifierParts } from './verifier.ts';

const POLL_MS = 250;
/** Shorter failures, such as an election, are not reported. */
export const FAILING_AFTER_MS = 15_000;
/** How far the verified data may be behind the leader. */
const LAG_MS_MAX = 15 * 60_000;
/** How often the storage is listed, to notice missing objects and delete expired ones. */
export const PRUNE_INTERVAL_MS = 10 * 60_000;
/** A failed backup has cost the leader a snapshot, so it is retried less often. */
const RETRY_MS_MAX = { ship: 2000, verify: 60_000, scrub: 60_000 } as const;

type Task = keyof typeof RETRY_MS_MAX;

export interface ArchiverParts extends ShipperParts, VerifierParts {
  readonly recoveryWindowMs: number;
}

export class Archiver {
  readonly #parts: ArchiverParts;
  readonly #shipper: LogShipper;
  readonly #verifier: Verifier;
  readonly #scrubber: ChunkScrubber;
  readonly #failures = new Map<Task | 'prune' | 'release', { readonly sinceMs: number; readonly reason: string }>();
  readonly #checker: RestoreChecker;
  #wanted: readonly BackupRequest[] = [];
  #finalBackup: BackupRequest | undefined;
  #retention: NonNullable<ArchiverRequest['retention']> = [];
  #prunedAtMs = -Infinity;

  constructor(parts: ArchiverParts) {
    this.#parts = parts;
    this.#shipper = new LogShipper(parts);
    this.#verifier = new Verifier(parts, this.#shipper);
    this.#checker = new RestoreChecker(parts);
    this.#scrubber = new ChunkScrubber(parts, this.#verifier);
  }

  /** Runs until `signal` is aborted, then uploads the rest of the log and its chunks. */
  async run(signal: AbortSignal): Promise<void> {
    const shipping = this.#repeat('ship', () => this.#shipper.ship(), signal);
    await Promise.all([
      shipping.then(() => this.#attempt('ship', () => this.#shipper.ship(true))),
      this.#repeat('verify', () => this.#verifyAndCheck(), signal),
      this.#repeat('scrub', () => this.#scrubber.step(), signal),
    ]);
    const { leader } = this.#shipper;
    if (leader?.hasObjects === true) await this.#attempt('verify', () => this.#verifier.catchUp(folderOf(leader)));
  }

  /** @param request absent for a probe */
  report(request?: Omit<ArchiverRequest, 'atMs'>): ArchiverReport {
    if (request) this.#accept(request);
    const { recoverable, ledger } = this.#verifier;
    const backups = this.#parts.archive.timelines
      .flatMap((timeline) => timeline.backups)
      .filter((backup) => !ledger.isLeading || covers(ledger.cuts?.periods ?? [], (backup.whole ?? backup).timeMs))
      .flatMap((backup) => {
        const { requests, id, clusterId, index, stateHash, verifiedAtMs } = backup;
        const { keys, bytes, timeMs } = backup.whole ?? backup;
        const result = {
          id,
          clusterId,
          index,
          stateHash,
          keys,
          bytes,
          time: timeText(timeMs),
          verifiedTime: timeText(verifiedAtMs),
        };
        return requests.map(({ uid, keep }) => ({ uid, ...result, kept: backup.whole ? undefined : keep === true }));
      });
    const problem = this.#problem(recoverable?.latestRecoverableTime);
    const isListed = this.#shipper.leader !== null && (!ledger.isLeading || ledger.cuts !== null);
    return {
      task: 'archive',
      problem,
      recoverable,
      backups: isListed ? backups : undefined,
      directory: ledger.directory,
      check: this.#checker.result,
    };
  }

  #accept({ wanted, retention, check, finalBackup }: Omit<ArchiverRequest, 'atMs'>): void {
    this.#wanted = wanted ?? this.#wanted;
    this.#retention = retention ?? this.#retention;
    this.#finalBackup = finalBackup;
    this.#checker.ask(check);
  }

  #problem(verifiedTime: string | undefined): string | null {
    const nowMs = this.#parts.clock.monotonicMs();
    const failure = [...this.#failures.values()].find(({ sinceMs }) => nowMs - sinceMs >= FAILING_AFTER_MS);
    if (failure) return failure.reason;
    const { leader } = this.#shipper;
    if (!leader || verifiedTime === undefined) return null;
    // A call that hangs, as on an unreachable NFS volume, never fails.
    const lagMs = leader.confirmed.timeMs + (nowMs - leader.seenAtMs) - Date.parse(verifiedTime);
    if (lagMs <= LAG_MS_MAX) return null;
    const shard = this.#verifier.ledger.cuts?.lackingShardAt(Date.parse(verifiedTime) + 1) ?? null;
    return `nothing after ${verifiedTime} was archived and verified${shard === null ? '' : ` for shard ${shard}`}`;
  }

  /** A check follows the backup that ends a gap, but needs no leader. The archiver of shard 0 checks all shards. */
  async #verifyAndCheck(): Promise<void> {
    try {
      await this.#verify();
    } finally {
      if (this.#checker.isDue && !this.#parts.shard) {
        // There is only memory for one copy of the data.
        this.#verifier.dropState();
        await this.#checker.start();
      }
    }
  }

  async #verify(): Promise<void> {
    const { archive, clock, recoveryWindowMs } = this.#parts;
    const { leader } = this.#shipper;
    if (!leader) return;
    const retention = this.#retention;
    for (const { uid, keep } of retention) if (keep) await archive.setKept(uid, true);
    this.#retention = [];
    // On a full volume, a release only succeeds after the pruning. The operator asks again.
    await this.#attempt('release', async () => {
      for (const { uid, keep } of retention) if (!keep) await archive.setKept(uid, false);
    });
    // First, because a full volume has no space for a backup.
    if (clock.monotonicMs() - this.#prunedAtMs >= (this.#failures.has('prune') ? FAILING_AFTER_MS / 2 : PRUNE_INTERVAL_MS)) {
      await this.#attempt('prune', async () => {
        await archive.refresh(leader.clusterId);
        if (this.#checker.needsFiles) return;
        // One wrong clock must not delete backups.
        const windowStartMs = Math.min(clock.wallMs(), leader.confirmed.timeMs) - recoveryWindowMs;
        const startMs = Math.min(windowStartMs, await this.#verifier.ledger.neededFromMs(leader.clusterId));
        await archive.prune(folderOf(leader), startMs);
        await this.#verifier.ledger.prune(startMs);
      });
      this.#prunedAtMs = clock.monotonicMs();
    }
    await this.#verifier.run(folderOf(leader), [...this.#wanted, ...(this.#finalBackup ? [this.#finalBackup] : [])]);
  }

  async #repeat(task: Task, act: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
    let delayMs = POLL_MS;
    do delayMs = (await this.#attempt(task, act)) ? POLL_MS : Math.min(2 * delayMs, RETRY_MS_MAX[task]);
    while (await pause(this.#parts.clock, delayMs, signal));
  }

  async #attempt(task: Task | 'prune' | 'release', act: () => Promise<unknown>): Promise<boolean> {
    const { clock, log } = this.#parts;
    try {
      await act();
      this.#failures.delete(task);
      return true;
    } catch (error) {
      const [before, reason] = [this.#failures.get(task), errorMessage(error)];
      if (before?.reason !== reason) log.warn({ event: 'archiving-failed', task, reason }, 'archiving failed; retrying');
      this.#failures.set(task, { sinceMs: before?.sinceMs ?? clock.monotonicMs(), reason });
      return false;
    }
  }
}
