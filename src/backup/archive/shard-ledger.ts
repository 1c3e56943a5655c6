/**
 * An archiver's part in a cluster with several shards. Each shard has its own archiver. It writes the summary of its shard, and reads the
 * others. That of shard 0 asks them for backups, and knows what can be restored of the whole cluster.
 */
import type { BackupRequest } from '../../api/archiver-calls.ts';
import type { Clock } from '../../base/clock.ts';
import type { Archive } from './archive.ts';
import { CONTENT_MARGIN_MS, Cuts } from './cut.ts';
import { commonPeriods } from './periods.ts';
import type { Replay } from './replay.ts';
import { emptyHistory, withSighting } from './shard-summary.ts';
import type { Audit, History, Sighting, Summary } from './shard-summary.ts';
import { allBackupsOf, folderOf, periodsOf } from './timeline.ts';
import type { Manifest } from './timeline.ts';

export interface LedgerParts {
  readonly archive: Archive;
  /** Absent for shard 0. `archive` is then `whole.shardsOf(clusterId)`, with the cluster ID of shard 0. */
  readonly shard?: { readonly number: number; readonly clusterId: string; readonly whole: Archive } | undefined;
  readonly logIntervalMs: number;
  readonly clock: Clock;
}

const NO_AUDIT: Audit = { folders: [], losses: [] };

export class ShardLedger {
  /** Null unless `isLeading`, and until the other summaries were read. */
  cuts: Cuts | null = null;
  /** The next `write` stores it. */
  audit: Audit = NO_AUDIT;
  readonly #parts: LedgerParts;
  readonly #number: number;
  /** Of this shard. Null until its summary was read. */
  #clusterId: string | null = null;
  readonly #histories = new Map<string, History>();
  #unshardedUntilMs = -Infinity;
  #last: Sighting | null = null;
  #written: Summary | null = null;
  #others: readonly Summary[] = [];
  #readAtMs = -Infinity;
  #wanted: readonly BackupRequest[] = [];

  constructor(parts: LedgerParts) {
    this.#parts = parts;
    this.#number = parts.shard?.number ?? 0;
  }

  /** A cluster that has always had one shard has no summary. */
  get isActive(): boolean {
    return this.#number > 0 || this.#histories.size > 0;
  }

  /** Whether this is shard 0 of a cluster that has, or had, several. */
  get isLeading(): boolean {
    return this.isActive && this.#number === 0;
  }

  /** As last read. */
  get others(): readonly Summary[] {
    return this.#others;
  }

  /** Whether another shard has yet to take a wanted backup. */
  get awaitsShards(): boolean {
    return this.#wanted.some((request) => !this.#isOurTurn(request));
  }

  /** The ID of the last directory that the summary in the archive covers. */
  get directory(): string | null {
    return this.#written?.histories.at(-1)?.directory?.id ?? null;
  }

  get #whole(): { readonly whole: Archive; readonly clusterId: string } {
    return this.#parts.shard ?? { whole: this.#parts.archive, clusterId: this.#clusterId ?? '' };
  }

  /** Call this first. */
  async open(clusterId: string): Promise<void> {
    if (this.#clusterId === clusterId) return;
    const { archive, shard } = this.#parts;
    const summary = await (shard?.whole ?? archive).summariesOf(shard?.clusterId ?? clusterId).read(clusterId);
    if (shard?.clusterId === clusterId || (summary && summary.number !== this.#number))
      throw new Error(`shard ${this.#number} has the same cluster ID as another shard (${clusterId}); each one needs its own`);
    this.#histories.clear();
    for (const history of summary?.histories ?? []) this.#histories.set(history.folder, history);
    this.audit = summary?.audit ?? NO_AUDIT;
    this.#unshardedUntilMs = summary?.unsharded.at(-1)?.toMs ?? -Infinity;
    [this.#clusterId, this.#written, this.#others, this.cuts] = [clusterId, null, [], null];
  }

  /** Call this for a backup, and then after each entry that is applied to it. */
  observe({ state, objects, index, throughMs, backup }: Replay, isLogged: boolean): void {
    const { shard } = state;
    const before = this.#last;
    const hasObjects = shard !== null && objects.bytes > 0;
    const isSame =
      before?.shard?.map === shard?.map &&
      before?.shard?.served === shard?.served &&
      before?.shard?.directory === shard?.directory;
    if (isLogged && isSame && before?.hasObjects === hasObjects) return;
    if (shard !== null && shard.number !== this.#number)
      throw new Error(`these members are shard ${shard.number}, but --shard is ${this.#number}`);
    const sighting = { shard, hasObjects, index, timeMs: isLogged ? state.timeMs : throughMs, isLogged };
    this.#last = sighting;
    if (!this.isActive && shard?.isSharded !== true) return;
    // A snapshot doesn't show since when there are several shards, so then only the earlier timelines count.
    const timelineStartMs = this.#parts.archive.timeline(folderOf(backup)).backups[0]?.timeMs ?? 0;
    if (!this.isActive) this.#unshardedUntilMs = (isLogged ? sighting.timeMs : timelineStartMs) - 1;
    const history = this.#histories.get(folderOf(backup)) ?? emptyHistory(folderOf(backup));
    if (index > history.index) this.#histories.set(history.folder, withSighting(history, sighting));
  }

  /** The replay is verified, and its chunks are archived. */
  confirm({ backup, index, throughMs }: Replay): void {
    const history = this.#histories.get(folderOf(backup));
    const last = history?.periods.at(-1);
    if (!history || !last || index < history.index) return;
    this.#histories.set(history.folder, { ...history, index, periods: history.periods.with(-1, { ...last, toMs: throughMs }) });
  }

  /** Writes the summary if it has changed. */
  async write(): Promise<void> {
    if (!this.isActive || this.#clusterId === null) return;
    const summary = this.#summary(this.#clusterId);
    if (JSON.stringify(summary) === JSON.stringify(this.#written)) return;
    const { whole, clusterId } = this.#whole;
    await whole.summariesOf(clusterId).write(summary);
    this.#written = summary;
    this.#updateCuts();
  }

  /**
   * Writes and reads summaries. Returns the backups that this shard should take. Shard 0 takes each one last.
   * @param wanted ignored unless this is shard 0
   * @param isUrgent reads the summaries even if that is not due
   */
  async exchange(wanted: readonly BackupRequest[], isUrgent = false): Promise<readonly BackupRequest[]> {
    if (!this.isActive) return wanted;
    const { clock, logIntervalMs } = this.#parts;
    const { whole, clusterId } = this.#whole;
    if (isUrgent || clock.monotonicMs() - this.#readAtMs >= logIntervalMs / 2) {
      const all =
        this.#number === 0 ? await whole.readSummaries(clusterId) : [await whole.summariesOf(clusterId).read(clusterId)];
      this.#others = all.filter((summary) => summary !== null).filter((summary) => summary.clusterId !== this.#clusterId);
      this.#readAtMs = clock.monotonicMs();
      this.#updateCuts();
    }
    this.#wanted = this.#number === 0 ? wanted : (this.#others[0]?.wanted ?? []);
    await this.write();
    return this.#wanted.filter((request) => this.#isOurTurn(request));
  }

  #isOurTurn({ uid }: BackupRequest): boolean {
    return this.#number > 0 || this.#furtherShards.every((shard) => this.#backupOf(shard, uid));
  }

  /** What the other shards add to a backup of shard 0. Its time follows all their backups, so it has every write before the request. */
  wholeOf(requests: readonly BackupRequest[], own: NonNullable<Manifest['whole']>): Manifest['whole'] {
    if (this.#number > 0 || requests.length === 0 || this.#furtherShards.length === 0) return undefined;
    const marginMs = this.#last?.hasObjects === true ? CONTENT_MARGIN_MS : 0;
    return this.#furtherShards.reduce((sum, shard) => {
      const taken = requests.flatMap(({ uid }) => this.#backupOf(shard, uid) ?? []);
      const [newest] = taken.sort((left, right) => right.timeMs - left.timeMs);
      const { timeMs = 0, keys = 0, bytes = 0, uploadedBytes = bytes, isFull = true } = newest ?? {};
      return {
        timeMs: Math.max(sum.timeMs, timeMs + marginMs),
        keys: sum.keys + keys,
        bytes: sum.bytes + bytes,
        uploadedBytes: (sum.uploadedBytes ?? 0) + uploadedBytes,
        isFull: sum.isFull === true && isFull,
      };
    }, own);
  }

  /**
   * No shard may delete what the last time with all shards needs, or one archiver that keeps failing would leave nothing to restore.
   * @param ownId the cluster ID of this shard
   */
  async neededFromMs(ownId: string): Promise<number> {
    const { whole, clusterId } = this.#parts.shard ?? { whole: this.#parts.archive, clusterId: ownId };
    return (new Cuts(await whole.readSummaries(clusterId)).periods.at(-1)?.toMs ?? Infinity) - CONTENT_MARGIN_MS;
  }

  /** Deletes the archives of shards that were removed before this time. Their own archivers are gone. */
  async prune(startMs: number): Promise<void> {
    const { whole, clusterId } = this.#whole;
    if (this.cuts === null) return;
    await whole.summariesOf(clusterId).prune();
    for (const summary of this.#others) {
      const isReplaced = this.#others.some((other) => other.number === summary.number && endOf(other) > endOf(summary));
      if (endOf(summary) >= startMs || (this.#furtherShards.includes(summary.number) && !isReplaced)) continue;
      const rest = (await whole.removeShard(clusterId, summary)) ? [] : [{ ...summary, histories: [] }];
      this.#others = this.#others.flatMap((other) => (other === summary ? rest : other));
      this.#updateCuts();
    }
  }

  get #furtherShards(): readonly number[] {
    return [...this.#histories.values()].at(-1)?.directory?.shards.filter((number) => number > 0) ?? [];
  }

  #backupOf(shard: number, uid: string): Summary['backups'][number] | undefined {
    return this.#others.flatMap(({ number, backups }) => (number === shard ? backups : [])).find((backup) => backup.uid === uid);
  }

  #updateCuts(): void {
    if (this.#number === 0 && this.#written && this.#readAtMs > -Infinity) this.cuts = new Cuts([this.#written, ...this.#others]);
  }

  #summary(clusterId: string): Summary {
    const { archive, logIntervalMs } = this.#parts;
    const timelines = archive.timelines.filter(({ folder }) => folder.startsWith(`${clusterId}/`));
    const startMs = Math.min(...timelines.flatMap(periodsOf).map(({ fromMs }) => fromMs));
    const losses = this.audit.losses.filter(({ toMs }) => (toMs ?? Infinity) >= startMs);
    const backups = timelines
      .flatMap(allBackupsOf)
      .flatMap(({ requests, timeMs, keys, bytes, uploadedBytes, isFull }) =>
        requests.map(({ uid }) => ({ uid, timeMs, keys, bytes, uploadedBytes, isFull })),
      );
    return {
      number: this.#number,
      clusterId,
      logIntervalMs,
      respectsHolds: true,
      histories: [...this.#histories.values()].flatMap((history) => archivedPart(history, archive) ?? []),
      unsharded: commonPeriods(timelines.flatMap(periodsOf), [{ fromMs: 0, toMs: this.#unshardedUntilMs }]),
      ...(this.#number === 0 && { audit: { ...this.audit, losses } }),
      wanted: this.#number === 0 ? this.#wanted : [],
      backups: backups.filter(({ uid }) => this.#wanted.some((request) => request.uid === uid)),
    };
  }
}

/** The latest time that the archive of this shard covers. */
export function endOf({ histories }: Summary): number {
  return Math.max(0, ...histories.map(({ periods }) => periods.at(-1)?.toMs ?? 0));
}

/** Null if everything has expired. */
function archivedPart(history: History, archive: Archive): History | null {
  const periods = commonPeriods(history.periods, periodsOf(archive.timeline(history.folder)));
  const startMs = periods[0]?.fromMs;
  if (startMs === undefined) return null;
  return {
    ...history,
    periods,
    holdings: history.holdings.filter(({ end }) => (end?.timeMs ?? startMs) >= startMs),
    content: history.content.filter(({ toMs }) => (toMs ?? startMs) >= startMs),
  };
}
