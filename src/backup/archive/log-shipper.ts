/** Copies committed entries from the members to the archive. The archive is its only state: after a restart, it continues at its end. */
import type { LogPage } from '../../api/admin-calls.ts';
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { encodeSegment } from './archive.ts';
import type { Archive, ArchivedEntry } from './archive.ts';
import type { ArchiveLog } from './log.ts';
import { LogHold } from './log-hold.ts';
import type { MemberClient } from './member-client.ts';
import { folderOf, runsOf } from './timeline.ts';
import { UnsentSegments } from './unsent-segments.ts';

const SEGMENT_BYTES = 4 * 1024 * 1024;
/** While the storage fails, the log waits in this share of the scratch space, or in this many bytes if its size is unknown. */
const UNSENT_MAX = { share: 0.1, bytes: 256 * 1024 * 1024 } as const;
const ENTRY_OVERHEAD_BYTES = 128;
/** Without writes, an empty segment is uploaded after this many intervals. It proves that nothing happened. */
const IDLE_INTERVALS = 6;
const IDLE_MS_MAX = 300_000;
const AWAITED_INTERVAL_MS = 1000;
/** A member that doesn't answer may be the only one with the next entries. It gets this long to restart before the archive has a gap. */
export const SILENT_MEMBER_MS_MAX = 120_000;

export interface ShipperParts {
  readonly archive: Archive;
  readonly members: readonly MemberClient[];
  readonly logIntervalMs: number;
  /** The space that the archiver may use for temporary files. */
  readonly scratchBytes?: number | undefined;
  readonly clock: Clock;
  readonly log: ArchiveLog;
}

/** A confirmed leader, and its last answer. */
export interface Leader extends LogPage {
  readonly member: MemberClient;
  /** On our monotonic clock. */
  readonly seenAtMs: number;
  readonly confirmed: NonNullable<LogPage['confirmed']>;
}

export class LogShipper {
  /** If set, every interval ends with an upload: the writes of other shards are only recoverable up to the end of this log. */
  isOneOfSeveral = false;
  /** If set, the members stop as soon as the archive has caught up, so uploads don't wait for the interval. */
  isAwaited = false;
  members: readonly MemberClient[];
  readonly #parts: ShipperParts;
  #leader: Leader | null = null;
  /** `#unsent` follows this index. */
  #after = 0;
  #unsent: ArchivedEntry[] = [];
  #unsentBytes = 0;
  #throughMs = 0;
  #hasObjects = false;
  #isClusterBehind = false;
  /** The log time at which a standby last began to copy its primary; 0 if it never did. */
  #copiedAtMs = 0;
  #endedAtMs = -Infinity;
  /** A new process would continue after this index. */
  #archivedIndex = 0;
  #lackingSinceMs: number | null = null;
  readonly #hold: LogHold;
  readonly #segments: UnsentSegments;
  readonly #reading = new Semaphore(1);
  readonly #uploading = new Semaphore(1);

  constructor(parts: ShipperParts) {
    this.#parts = parts;
    this.members = parts.members;
    this.#hold = new LogHold('archiver', parts.clock);
    this.#segments = new UnsentSegments(
      parts.scratchBytes === undefined ? UNSENT_MAX.bytes : UNSENT_MAX.share * parts.scratchBytes,
    );
  }

  /** Null until a leader has answered and the archive was listed. */
  get leader(): Leader | null {
    return this.#leader;
  }

  get #index(): number {
    return this.#after + this.#unsent.length;
  }

  /** Reads what is committed by now, and uploads it if that is due or `isUrgent`. */
  async ship(isUrgent = false): Promise<Leader> {
    if (this.#segments.isFull) await this.upload();
    try {
      await this.collect(isUrgent);
    } finally {
      await this.upload();
    }
    return present(this.#leader, 'a leader has answered');
  }

  /** The first half of `ship`. Within a timeline, it never waits for the storage. */
  collect(isUrgent = false): Promise<void> {
    return this.#reading.run(async () => {
      if (this.#leader) this.#hold.tell(this.members, this.#archivedIndex);
      if (this.#segments.isFull) return;
      try {
        await this.#readAll();
      } catch (error) {
        // The cluster may be lost, and these may be its last writes.
        if (this.#unsent.length > 0) this.#endSegment();
        throw error;
      }
      const isDue = this.#segments.length === 0 && this.#parts.clock.monotonicMs() - this.#endedAtMs >= this.#intervalMs();
      if (isUrgent || this.#unsentBytes >= SEGMENT_BYTES || isDue) this.#endSegment();
    });
  }

  /** The second half of `ship`. */
  upload(): Promise<void> {
    return this.#uploading.run(async () => {
      for (let left = this.#segments.length; left > 0; left -= 1) {
        const { folder, span, bytes } = present(this.#segments.first(), 'only this call removes segments');
        await this.#parts.archive.writeSegment(folder, span, bytes);
        this.#segments.shift();
        this.#archivedIndex = span.last;
      }
    });
  }

  async #readAll(): Promise<void> {
    const { lastIndex } = await this.#read();
    for (let before = -1; this.#index < lastIndex && this.#index > before && !this.#segments.isFull; await this.#read()) {
      before = this.#index;
      if (this.#unsentBytes >= SEGMENT_BYTES) this.#endSegment();
    }
  }

  #intervalMs(): number {
    const { logIntervalMs } = this.#parts;
    // The next upload causes a backup of the copy. If that had an earlier time, it would hide the data that the copy has replaced.
    if (this.#throughMs < this.#copiedAtMs) return IDLE_MS_MAX;
    if (this.isAwaited) return Math.min(logIntervalMs, AWAITED_INTERVAL_MS);
    return this.#unsent.length > 0 || this.isOneOfSeveral ? logIntervalMs : Math.min(IDLE_INTERVALS * logIntervalMs, IDLE_MS_MAX);
  }

  async #read(): Promise<Leader> {
    const leader = await this.#askLeader();
    if (!this.#leader || folderOf(leader) !== folderOf(this.#leader)) {
      await this.#enterTimeline(leader);
      return leader;
    }
    this.#leader = leader;
    this.#checkHistory(leader);
    const page = leader.entries ? leader : await this.#askOthers(leader);
    this.#lackingSinceMs = null;
    if (!page) this.#skipTo(leader.lastIndex);
    for (const { isCopying, ...entry } of page?.entries ?? []) {
      if (isCopying) {
        this.#skipCopy(entry.timeMs);
        continue;
      }
      this.#hasObjects ||= page?.hasObjects === true;
      const payload = Buffer.from(entry.payload, 'base64');
      this.#unsent.push({ ...entry, payload });
      this.#unsentBytes += payload.length + ENTRY_OVERHEAD_BYTES;
      // The next entry may have the same time.
      this.#throughMs = Math.max(this.#throughMs, entry.timeMs - 1);
    }
    // The leader can only take back a time that is in the future on our clock, too.
    if (this.#index >= leader.confirmed.index)
      this.#throughMs = Math.max(leader.confirmed.timeMs, Math.min(this.#throughMs, this.#parts.clock.wallMs()));
    return leader;
  }

  /**
   * A cluster that started on old copies of all its volumes reuses indexes for other entries, and would look idle. Once it is past
   * the end of the archive, its entries fail verification, and a new backup follows.
   */
  #checkHistory({ confirmed, lastIndex }: Leader): void {
    const index = Math.max(confirmed.index, lastIndex);
    if (index !== this.#index) this.#isClusterBehind = index < this.#index;
    if (!this.#isClusterBehind) return;
    throw new Error(
      `the archive has entries up to ${this.#index} that the cluster no longer has, as after a restore of its volumes; start a new archive with another prefix`,
    );
  }

  async #askLeader(): Promise<Leader> {
    const ask = async (member: MemberClient): Promise<Leader> => {
      const { confirmed, ...page } = await member.log(this.#leader ? this.#index : null);
      if (confirmed === null) throw new Error('not the leader');
      return { ...page, confirmed, member, seenAtMs: this.#parts.clock.monotonicMs() };
    };
    const askAll = (): Promise<Leader> =>
      Promise.any(this.members.map(ask)).catch((cause: unknown) => {
        const reasons = cause instanceof AggregateError ? cause.errors.map(errorMessage) : [];
        throw new Error(`no leader found: ${reasons.join('; ')}`, { cause });
      });
    return this.#leader ? ask(this.#leader.member).catch(askAll) : askAll();
  }

  /** A leader that has got a snapshot, or has a fuller volume, has fewer entries than the others. */
  async #askOthers(leader: Leader): Promise<LogPage | undefined> {
    const answers = await Promise.allSettled(this.members.map((member) => member.log(this.#index)));
    const pages = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
    const found = pages.find((page) => folderOf(page) === folderOf(leader) && (page.entries?.length ?? 0) > 0);
    const [silent, nowMs] = [answers.find((answer) => answer.status === 'rejected'), this.#parts.clock.monotonicMs()];
    if (found || !silent || nowMs - (this.#lackingSinceMs ??= nowMs) >= SILENT_MEMBER_MS_MAX) return found;
    throw new Error(
      `the leader lacks the entries after ${this.#index}; waiting for a member that may have them: ${errorMessage(silent.reason)}`,
    );
  }

  async #enterTimeline(leader: Leader): Promise<void> {
    const { archive } = this.#parts;
    if (this.#unsent.length > 0) this.#endSegment();
    await this.upload();
    await archive.refresh(leader.clusterId);
    const timeline = archive.timeline(folderOf(leader));
    const end = runsOf(timeline).at(-1);
    this.#after = end?.last ?? timeline.backups.at(-1)?.index ?? leader.lastIndex;
    this.#archivedIndex = this.#after;
    this.#throughMs = end?.throughMs ?? 0;
    this.#isClusterBehind = false;
    this.#leader = leader;
    this.#hold.tell(this.members, this.#archivedIndex);
    await this.#read();
  }

  /** The archiver finds the gap in the archive, and takes a backup after it. */
  #skipTo(index: number): void {
    if (this.#unsent.length > 0) this.#endSegment();
    this.#parts.log.warn(
      { event: 'log-gap', after: this.#after, index },
      'the members no longer have these entries; the archive has a gap',
    );
    this.#after = index;
    this.#endedAtMs = -Infinity;
  }

  /** A standby that copies has missed writes, and can't restore the times in between. So its archive gets a gap, too. */
  #skipCopy(timeMs: number): void {
    if (this.#unsent.length > 0) this.#endSegment();
    this.#after += 1;
    this.#copiedAtMs = timeMs;
  }

  #endSegment(): void {
    const { clock } = this.#parts;
    const folder = folderOf(present(this.#leader, 'entries come from a leader'));
    const span = { after: this.#after, last: this.#index, throughMs: this.#throughMs, hasObjects: this.#hasObjects };
    this.#segments.push({ folder, span, bytes: encodeSegment(this.#unsent) });
    this.#after = this.#index;
    this.#unsent = [];
    this.#unsentBytes = 0;
    this.#hasObjects = false;
    this.#endedAtMs = clock.monotonicMs();
  }
}
