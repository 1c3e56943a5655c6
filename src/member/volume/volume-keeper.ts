/**
 * Decides by the account whether the next entry may run or be applied, and frees space while it may not (rule S17). An entry takes at most a
 * third of the spare space, and is applied while about half of that is free. So it fits on every member, and again in a replay.
 */
import { assertNever } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { WriteAheadLog } from '../../replication/log/types.ts';
import type { EntryRoom } from '../../storage/keyspace/budgets/entry-space.ts';
import type { Capacity } from './capacity.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { SnapshotTaker } from '../snapshots/taker.ts';
import { PAGES_SHARE } from './account.ts';
import type { VolumeAccount } from './account.ts';
import { CrowdedCache } from './crowded-cache.ts';
import { FullnessWatch } from './fullness.ts';
import type { Fullness, Room } from './fullness.ts';
import type { PeerVolumes } from './peer-volumes.ts';
import type { BackgroundWork, Relief, Space } from './space.ts';

const ENTRY_SHARE = 1 / 3;
/** The share of the reserve that only cooling and deletes may use. */
const KEPT_RESERVE_SHARE = 1 / 4;
/** The kept log may take this share of the space for all log, and of the whole volume. */
const KEPT_LOG_SHARE = { ofLogSpace: 2 / 3, ofVolume: 1 / 8 } as const;
/** Nothing waits for less than this share of the room that there is. */
const WORTHWHILE_SHARE = 1 / 8;
/** A batch isn't divided between segments, so the log needs up to this many times its bytes. */
const LOG_FACTOR = 1.5;
/** On an overdrawn volume, an entry still gets this many steps, so that clients can delete. */
const OVERDRAFT_STEPS = 2;
/** After waiting this long, a member reports that it can't write. It allows a checkpoint in progress the longer time. */
const STOPPED_MS = 3000;
const SAVING_STOPPED_MS = 30_000;
const OVERFLOW_RETRY_MS = 30_000;

/** An entry whose pages fitted neither the disk nor the cache. It is tried again with more room, or after a while, because the fault may have passed. */
export interface Overflow {
  readonly index: number;
  readonly roomBytes: number;
}

export interface VolumeKeeperParts {
  readonly replica: Replica;
  readonly account: VolumeAccount;
  readonly peers: PeerVolumes;
  readonly capacity: Capacity;
  readonly clock: Clock;
  readonly taker: SnapshotTaker;
  readonly log: WriteAheadLog;
  readonly segmentBytes: number;
  readonly overflow: Overflow | null;
  readonly report: Log;
  /** Ends the backups, the copies for others and the long replies that hold replaced pages. */
  readonly endCopies: () => void;
  /** See `Cooler.mayChange`. */
  readonly mayChange: () => boolean;
  /** Frees what else is on the volume, if it has only this much to spare. It never rejects. */
  readonly makeRoom: (spareBytes: number) => Promise<void>;
}

export class VolumeKeeper implements Space {
  stopReason: string | null = null;
  /** The room that there was before the last entry was applied. */
  roomBeforeBytes = 0;
  readonly crowded: CrowdedCache;
  readonly #parts: VolumeKeeperParts;
  readonly #fullness = new FullnessWatch();
  #waitingSinceMs: number | null = null;
  /** An entry has had to wait since the last tick. */
  #hasDenied = false;
  #relief: Relief | null = null;
  #overflow: Overflow | null;

  constructor(parts: VolumeKeeperParts) {
    this.#parts = parts;
    this.#overflow = parts.overflow;
    this.crowded = new CrowdedCache(parts.replica, parts.account, parts.peers);
  }

  /** That of this member. */
  get isFull(): boolean {
    return this.#refusesData || this.stopReason !== null;
  }

  get #refusesData(): boolean {
    return this.#parts.account.isFull && !this.crowded.paysForWrites;
  }

  get dataBytesMax(): number {
    return this.#parts.capacity.limitOf(this.#parts.replica.state);
  }

  get fullness(): Fullness {
    const own = this.#ownFullness(this.#parts.clock.monotonicMs());
    return own === 'no' ? this.#parts.peers.leaderRefuses : own;
  }

  #ownFullness(nowMs: number): Fullness {
    const { dataBytes, evictableBytes, drafts } = this.#parts.replica.state;
    const data = { limitBytes: this.dataBytesMax, keptBytes: dataBytes - evictableBytes };
    return this.#fullness.at(nowMs, { ...data, lastShortage: drafts.evictor.lastShortage, disk: this.#diskRoom });
  }

  get fullReason(): string | null {
    const { peers } = this.#parts;
    if (this.#refusesData) return "the leader's disk is full";
    return peers.fullMember === null ? null : `the disk of ${peers.fullMember} is full`;
  }

  /** Of this member, and on the leader also of those that it has to respect. */
  get #diskRoom(): Room['disk'] {
    const { account, peers, replica } = this.#parts;
    const isLeader = replica.status.role === 'leader';
    if (this.isFull || (isLeader && peers.fullMember !== null)) return 'full';
    return Math.min(account.spareBytes, isLeader ? peers.spareBytes : Infinity) < 2 * account.reserveBytes ? 'tight' : 'roomy';
  }

  get entryLimits(): Space['entryLimits'] {
    const { allowedBytes, evictionBytes } = this.#parts.capacity;
    return { dataBytesMax: allowedBytes, evictionBytes, room: this.#entryRoom };
  }

  get #entryRoom(): EntryRoom {
    const { account, peers, replica, log, segmentBytes } = this.#parts;
    const { logRoomBytes, stepBytes } = account;
    const { undoBytes, loggedBytes } = replica.state.drafts.uncommitted;
    const leastBytes = OVERDRAFT_STEPS * stepBytes;
    const roomBytes = Math.max(account.pageRoomBytes, account.isOverdrawn ? leastBytes / ENTRY_SHARE : 0);
    const spareBytes = Math.min(account.spareBytes, peers.spareBytes);
    const mayAddSegment = logRoomBytes >= 0 || log.coldSegments.length === 0;
    const logBytes = log.tailBytes + (mayAddSegment ? Math.max(segmentBytes, logRoomBytes) : 0);
    return {
      entryBytesMax: Math.max(leastBytes, ENTRY_SHARE * spareBytes),
      leftBytes: roomBytes - undoBytes - loggedBytes,
      logBytes: Math.min(logBytes, account.overwriteBytesMax) / LOG_FACTOR - Math.max(loggedBytes, log.pendingBytes),
      isFull: this.fullReason !== null,
      isExhausted: spareBytes < KEPT_RESERVE_SHARE * account.reserveBytes,
    };
  }

  /** The leader knows what its entry needs, so copies can keep their pages for longer than on a follower. */
  mayRun(): boolean {
    const { account, segmentBytes } = this.#parts;
    const { leftBytes, logBytes } = this.#entryRoom;
    const hasRoom = leftBytes >= account.stepBytes && logBytes >= segmentBytes / 8;
    return this.#allow(this.#relief === null && hasRoom && !this.#isShort(false)) && this.#parts.mayChange();
  }

  /** Whether the entry after the last applied one may be applied. */
  mayApply(): boolean {
    const { account, replica } = this.#parts;
    const overflow = this.#overflow;
    this.roomBeforeBytes = account.pageRoomBytes;
    const wouldOverflow =
      overflow?.index === replica.appliedIndex + 1 && this.roomBeforeBytes < overflow.roomBytes + account.reserveBytes;
    const mayApply = this.#allow(!wouldOverflow && !this.#isShort(true));
    if (!mayApply && account.copiesBytes > (wouldOverflow ? 0 : account.spareBytes * ENTRY_SHARE)) this.#parts.endCopies();
    return mayApply && this.#parts.mayChange();
  }

  /** Whether a step of the tidier fits. It ends no copy. */
  mayTidy(): boolean {
    const { account } = this.#parts;
    if (account.pageRoomBytes >= account.stepBytes && !this.#isShort(true)) return true;
    this.save();
    return false;
  }

  roomFor(work: BackgroundWork): number {
    const { account, log } = this.#parts;
    switch (work) {
      case 'kept-log': {
        const unneededBytes = account.logRoomBytes + account.appliedLogBytes + log.kept.bytes - account.reserveBytes / 2;
        return Math.max(0, KEPT_LOG_SHARE.ofLogSpace * unneededBytes);
      }
      case 'kept-log-at-most':
        return KEPT_LOG_SHARE.ofVolume * (account.totalBytes ?? Infinity);
      case 'replaced-pages':
        return account.growthBytes + account.reserveBytes / 2 - account.copiesBytes;
      case 'received-pages':
        return account.pageRoomBytes;
      default:
        return assertNever(work);
    }
  }

  async prepareFor(pageBytes: number): Promise<void> {
    const { account, makeRoom } = this.#parts;
    await makeRoom(account.growthBytes - pageBytes);
    await account.measure();
  }

  relieve(relief: Relief): void {
    const { taker, account, replica } = this.#parts;
    this.#relief = relief;
    if (relief === 'copies') this.#parts.endCopies();
    void (taker.mayRetry && this.#savableBytes > 0 ? taker.takeNew() : Promise.resolve())
      .then(() => account.measure())
      .then(() => {
        this.#relief = null;
        replica.wake();
      });
  }

  /** Starts a checkpoint if that frees anything. */
  save(): void {
    const { taker, replica } = this.#parts;
    if (!taker.mayRetry || taker.isRunning || this.#savableBytes === 0) return;
    const roomBytes = this.#parts.account.pageRoomBytes;
    // Within a turn, the state may be about to change.
    void Promise.resolve()
      .then(() => taker.take())
      .then(() => {
        if (this.#parts.account.pageRoomBytes <= roomBytes) return;
        if (this.stopReason === null) this.#waitingSinceMs = null;
        replica.wake();
      });
  }

  /** Call this once a second. It never rejects. */
  async measure(): Promise<void> {
    const { account, capacity, replica, makeRoom } = this.#parts;
    await account.measure();
    if (replica.isStopped) return;
    if (account.totalBytes !== null) capacity.measuredWith(replica.state, account.totalBytes, account.growthBytes);
    void makeRoom(Math.min(account.growthBytes, (account.freeBytes ?? Infinity) - account.reservedFreeBytes));
  }

  onTick(nowMs: number): void {
    const { account, endCopies, taker, peers, replica } = this.#parts;
    account.cannotSave = !taker.mayRetry;
    const { pageRoomBytes, logRoomBytes, appliedLogBytes, copiesBytes, reserveBytes, stepBytes } = account;
    // In time, so that nothing has to wait for it.
    if (this.#savableBytes > Math.max(stepBytes, pageRoomBytes / 2) || appliedLogBytes > Math.max(0, logRoomBytes)) this.save();
    const attainableBytes = pageRoomBytes + this.#savableBytes;
    if (copiesBytes > 0 && attainableBytes < Math.max(2 * stepBytes, Math.min(copiesBytes, reserveBytes / 2))) endCopies();
    this.#watch(nowMs);
    this.crowded.onTick();
    const fullness = this.#ownFullness(nowMs);
    peers.refuses = replica.status.role === 'leader' ? fullness : 'no';
  }

  get #savableBytes(): number {
    const { account } = this.#parts;
    return account.replacedBytes + account.appliedLogBytes;
  }

  /** Whether too little of the spare space is free, and waiting would help. */
  #isShort(countsCopies: boolean): boolean {
    const { account, taker, replica, log } = this.#parts;
    const { pageRoomBytes, spareBytes, stepBytes } = account;
    if (replica.state.pages.cache.isStuck) return true;
    if (pageRoomBytes >= Math.max(stepBytes, PAGES_SHARE * spareBytes)) return false;
    if (account.isOverdrawn && !taker.mayRetry) return false;
    const heldBytes = account.copiesBytes + log.kept.bytes;
    if (!countsCopies && pageRoomBytes >= Math.max(stepBytes, PAGES_SHARE * (spareBytes - heldBytes))) return false;
    const endableBytes = countsCopies && account.copiesBytes > spareBytes * ENTRY_SHARE ? heldBytes : 0;
    return this.#savableBytes + endableBytes >= Math.max(PAGE_BYTES, WORTHWHILE_SHARE * pageRoomBytes);
  }

  #allow(isAllowed: boolean): boolean {
    if (isAllowed) {
      if (!this.#parts.log.isWaitingForSpace) this.#waitingSinceMs = null;
      return true;
    }
    this.#hasDenied = true;
    // Otherwise their commit may be all that it needs.
    if (this.#parts.replica.state.drafts.isEmpty) this.save();
    return false;
  }

  #watch(nowMs: number): void {
    const { log, taker, report, replica } = this.#parts;
    const isWaiting = (this.#hasDenied && replica.state.drafts.isEmpty) || log.isWaitingForSpace;
    this.#hasDenied = false;
    this.#waitingSinceMs = isWaiting ? (this.#waitingSinceMs ?? nowMs) : null;
    const waitedMs = nowMs - (this.#waitingSinceMs ?? nowMs);
    if (waitedMs >= OVERFLOW_RETRY_MS && !this.#parts.account.isOverdrawn) this.#overflow = null;
    const isStopped = waitedMs >= (taker.mayFreeSpace && this.stopReason === null ? SAVING_STOPPED_MS : STOPPED_MS);
    const reason = isStopped ? this.#cause : null;
    if (reason === this.stopReason) return;
    this.stopReason = reason;
    if (reason === null) report.info({ event: 'writes-resumed' }, 'this member can write again');
    else report.error({ event: 'writes-stopped', reason }, 'this member cannot write');
  }

  get #cause(): string {
    const { log, replica, account } = this.#parts;
    const { writeError } = replica.state.pages.cache;
    if (log.isWaitingForSpace) return 'its volume has no room for the log';
    if (writeError && !account.isOverdrawn) return `its disk does not take pages: ${writeError.message}`;
    return 'its volume has no room for the next change';
  }
}
