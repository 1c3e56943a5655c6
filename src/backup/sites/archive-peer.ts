/** The other site, seen only through its archive. Like a restore, this applies every entry and compares the hash before it passes it on. */
import type { LinkRequest, Page, Position } from '../../api/site-calls.ts';
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import type { Archive, ArchivedEntry, LockedBackup } from '../archive/archive.ts';
import { Replay } from '../archive/replay.ts';
import { chooseBackup } from '../archive/choose-backup.ts';
import { endsWithGap, folderOf, runsOf } from '../archive/timeline.ts';
import type { Manifest } from '../archive/timeline.ts';
import { LogBuffer } from './log-buffer.ts';
import type { Peer, PeerAnswer, SiteCopy } from './peer.ts';
import { describeSite } from './site-state.ts';

/** How often the whole archive is listed, to find new backups and generations. In between, only new segments are. */
export const FULL_LISTING_MS = 300_000;
const STUCK_LISTING_MS = 10_000;
/** Room for the segment that the standby is at, and for a long entry that begins in earlier ones. */
const BUFFER_BYTES = 64 * 1024 * 1024;

interface Reading {
  readonly replay: Replay;
  readonly buffer: LogBuffer;
}

export class ArchivePeer implements Peer {
  readonly isDirect = false;
  readonly pollMs = 2000;
  readonly #archive: Archive;
  readonly #clock: Clock;
  #reading: Reading | null = null;
  #locked: LockedBackup[] = [];
  #listedAtMs = -Infinity;
  #progressAtMs = 0;
  /** The hash of the standby that was last searched in an earlier backup and its log. */
  #searched = '';

  constructor(archive: Archive, clock: Clock) {
    this.#archive = archive;
    this.#clock = clock;
  }

  async read({ greeting, after }: LinkRequest): Promise<PeerAnswer> {
    try {
      const newest = await this.#list();
      let page = this.#reading && (await this.#advance(this.#reading, after));
      if (!page && after && this.#searched !== after.stateHash) {
        this.#searched = after.stateHash;
        page = await this.#advance(await this.#start(newest, greeting.state.timeMs), after);
      }
      // Beyond a gap, only a later backup continues.
      if (!page?.payloads.length && (this.#reading?.replay.index ?? -1) < newest.index)
        page = await this.#advance(await this.#start(newest, Infinity), after);
      const silentMs = this.#clock.wallMs() - (this.#reading?.replay.throughMs ?? 0);
      return { greeting: { site: '', state: (await this.copy()).described, wants: 'nothing', lagMs: null }, page, silentMs };
    } catch (error) {
      // A file may have expired or been marked as damaged, and a failed replay is unusable.
      [this.#reading, this.#searched] = [null, ''];
      throw error;
    }
  }

  async copy(): Promise<SiteCopy> {
    const { state, backup } = present(this.#reading, 'the archive was read before').replay;
    return { state, described: describeSite(state, backup) };
  }

  /** Returns the newest backup. */
  async #list(): Promise<Manifest> {
    const [archive, nowMs, backup] = [this.#archive, this.#clock.monotonicMs(), this.#reading?.replay.backup];
    const isStuck = !backup || endsWithGap(archive.timeline(folderOf(backup))) || nowMs - this.#progressAtMs > FULL_LISTING_MS;
    if (nowMs - this.#listedAtMs >= (isStuck ? STUCK_LISTING_MS : FULL_LISTING_MS)) {
      this.#locked = [];
      await archive.refresh(undefined, (locked) => this.#locked.push(locked));
      this.#listedAtMs = nowMs;
    } else if (backup) await archive.refreshLog(folderOf(backup));
    const backups = archive.timelines.flatMap((timeline) => timeline.backups);
    // By its ID, because the log after it may have a gap.
    const id = backups.sort((left, right) => left.verifiedAtMs - right.verifiedAtMs).at(-1)?.id;
    const newest = chooseBackup(archive, { backup: id }, this.#locked);
    if (backup && folderOf(backup) !== folderOf(newest)) [this.#reading, this.#searched] = [null, ''];
    return newest;
  }

  /** Begins with the last backup before a time. */
  async #start(newest: Manifest, timeMs: number): Promise<Reading> {
    // There is only memory for one copy of the data.
    this.#reading = null;
    const { backups } = this.#archive.timeline(folderOf(newest));
    const backup = backups.findLast((each) => each.timeMs < timeMs) ?? backups[0] ?? newest;
    const replay = await Replay.of(this.#archive, backup, true);
    return (this.#reading = { replay, buffer: new LogBuffer(backup, BUFFER_BYTES) });
  }

  /** Applies segments until there are entries for the standby, or none are left. */
  async #advance(reading: Reading, after: Position | null): Promise<Page | null> {
    const { replay, buffer } = reading;
    const timeline = this.#archive.timeline(folderOf(replay.backup));
    let page = this.#pageAfter(reading, after);
    for (const span of page?.payloads.length ? [] : replay.segments(timeline)) {
      const entries: ArchivedEntry[] = [];
      replay.onEntry = (entry) => entries.push(entry);
      await replay.apply(span);
      buffer.add(entries);
      this.#progressAtMs = this.#clock.monotonicMs();
      page = this.#pageAfter(reading, after);
      if (page?.payloads.length) break;
    }
    // A listing has no sizes, so the unread entries count with the average size so far.
    const unread = Math.max(0, (runsOf(timeline).at(-1)?.last ?? 0) - replay.index);
    const unreadBytes = Math.ceil((unread * replay.logSize.bytes) / Math.max(1, replay.index - replay.backup.index));
    return page && { ...page, behindBytes: page.behindBytes + unreadBytes };
  }

  #pageAfter({ replay, buffer }: Reading, after: Position | null): Page | null {
    const end = { index: replay.index, throughMs: replay.throughMs, nowMs: this.#clock.wallMs() };
    return after && buffer.pageAfter(after, end);
  }
}
