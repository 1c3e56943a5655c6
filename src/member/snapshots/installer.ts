/** Replaces the state of a running member with received pages or a snapshot. If the disk can't hold both, the old one goes first (rule S17). */
import { DiskError } from '../../replication/log/disk.ts';
import type { Disk } from '../../replication/log/disk.ts';
import type { OfferedPages, SnapshotOffer } from '../../replication/peers/frame.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Log } from '../status/log.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import { IncomingSnapshot } from './incoming.ts';
import type { DurableCopy, IncomingCopy, IncomingParts } from './incoming.ts';
import { IncomingPages, missingBytesFor, UnusablePagesError } from './incoming-pages.ts';
import type { MemberPages } from '../cache/member-pages.ts';
import { logReceived } from './receiver.ts';
import type { ReceivedSnapshot } from './receiver.ts';
import type { SnapshotTaker } from './taker.ts';
import type { BackgroundSpace } from '../volume/space.ts';

export interface InstallerParts extends IncomingParts {
  readonly pages: MemberPages;
  readonly disk: Disk;
  readonly replica: Replica;
  readonly space: BackgroundSpace;
  readonly taker: SnapshotTaker;
  readonly segmentBytes: number;
  readonly log: Log;
  readonly adopt: (state: StateMachine) => void;
  /** @param discardsData the member has yet to get the snapshot */
  readonly needsReopening: (discardsData: boolean) => void;
}

export class SnapshotInstaller {
  readonly #parts: InstallerParts;
  /** What the last stream had taken when the disk was full. With a lower estimate, the next one would fail in the same way. */
  #pageBytesMin = 0;

  constructor(parts: InstallerParts) {
    this.#parts = parts;
  }

  /** Null if the member has this state already. @throws DiskError, UnusablePagesError */
  async accept(offer: SnapshotOffer): Promise<IncomingCopy | null> {
    if (!offer.pages) return this.#acceptSnapshot(offer);
    // The receipt may have been lost while this member opened the pages.
    return offer.position.index <= this.#parts.taker.savedIndex ? null : this.#acceptPages(offer.pages, offer.position.index);
  }

  async #acceptPages(offered: OfferedPages, index: number): Promise<IncomingCopy> {
    const { replica, space, pages, disk, segmentBytes, needsReopening } = this.#parts;
    await space.prepareFor(offered.fileBytes);
    const missingBytes = await missingBytesFor(offered, disk, segmentBytes);
    if (missingBytes === 0) return new IncomingPages(this.#parts, offered);
    if (index <= replica.status.lastIndex || missingBytes > pages.occupiedBytes()) throw UnusablePagesError.lacking(missingBytes);
    needsReopening(true);
    throw lacksRoom(missingBytes);
  }

  async #acceptSnapshot({ pageBytes, position }: SnapshotOffer): Promise<IncomingCopy> {
    const { replica, pages, needsReopening } = this.#parts;
    const missingBytes = await this.#missingBytes(Math.max(pageBytes, this.#pageBytesMin));
    this.#pageBytesMin = 0;
    const { usedBytes } = pages.store;
    const filledDisk = (): void => void (this.#pageBytesMin = pages.store.usedBytes - usedBytes);
    if (missingBytes <= 0) return new IncomingSnapshot({ ...this.#parts, filledDisk });
    // A majority has committed a later entry without this member. The sender's estimate may be too high.
    if (position.index > replica.status.lastIndex && missingBytes <= usedBytes + pageBytes / 4) needsReopening(true);
    throw lacksRoom(missingBytes);
  }

  /** Whether the copy has become the member's state, or is about to. */
  async install({ base, state }: DurableCopy, from: PeerAddress, leaderTerm: number): Promise<boolean> {
    const installed = state ? this.#installSnapshot({ base, state, from, leaderTerm }) : this.#reopen();
    logReceived(this.#parts.log, base, from, { installed, isPages: state === null });
    return installed;
  }

  /** Until then it answers nobody, because the leader would take it for a member that needs another copy. */
  #reopen(): true {
    const { replica, needsReopening } = this.#parts;
    if (!replica.isStopped) needsReopening(false);
    replica.stop();
    return true;
  }

  #installSnapshot(snapshot: ReceivedSnapshot): boolean {
    const { replica, taker, adopt, needsReopening } = this.#parts;
    const { base, state } = snapshot;
    adopt(state);
    const earlier = replica.state;
    const installed = replica.offerSnapshot(snapshot);
    (installed ? earlier : state).end();
    // The term may have changed during a long transfer. The data is committed all the same, and a start begins with it.
    const reopens = !installed && !replica.isStopped && base.index > replica.lastIndex;
    if (reopens) needsReopening(false);
    else if (!installed) taker.replaceCheckpointSoon();
    return installed || reopens;
  }

  /** The disk space that further pages lack beside the current ones; 0 if those are too few to matter. */
  async #missingBytes(pageBytes: number): Promise<number> {
    const { space, pages, segmentBytes } = this.#parts;
    await space.prepareFor(pageBytes);
    return pages.store.usedBytes > segmentBytes ? pageBytes + segmentBytes - space.roomFor('received-pages') : 0;
  }
}

function lacksRoom(bytes: number): DiskError {
  return new DiskError('ENOSPC', `the disk lacks ${Math.ceil(bytes)} bytes for a second copy of the data`);
}
