/** Replaces the state of a running member with a received snapshot. If the disk can't hold both, the old one goes first (rule S17). */
import { DiskError } from '../../replication/log/disk.ts';
import type { SnapshotOffer } from '../../replication/peers/frame.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Log } from '../status/log.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import { IncomingSnapshot } from './incoming.ts';
import type { DurableSnapshot, IncomingParts } from './incoming.ts';
import type { SnapshotTaker } from './taker.ts';
import type { BackgroundSpace } from '../volume/space.ts';

export interface InstallerParts extends IncomingParts {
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

  /** @throws DiskError */
  async accept({ pageBytes, position }: SnapshotOffer): Promise<IncomingSnapshot> {
    const { replica, pages, needsReopening } = this.#parts;
    const missingBytes = await this.#missingBytes(Math.max(pageBytes, this.#pageBytesMin));
    this.#pageBytesMin = 0;
    const { usedBytes } = pages.store;
    const filledDisk = (): void => void (this.#pageBytesMin = pages.store.usedBytes - usedBytes);
    if (missingBytes <= 0) return new IncomingSnapshot({ ...this.#parts, filledDisk });
    // A majority has committed a later entry without this member. The sender's estimate may be too high.
    if (position.index > replica.status.lastIndex && missingBytes <= usedBytes + pageBytes / 4) needsReopening(true);
    throw new DiskError('ENOSPC', `the disk lacks ${Math.ceil(missingBytes)} bytes for a second copy of the data`);
  }

  /** Whether the snapshot has become the member's state. */
  async install({ base, state }: DurableSnapshot, from: PeerAddress, leaderTerm: number): Promise<boolean> {
    const { replica, taker, log, adopt, needsReopening } = this.#parts;
    adopt(state);
    const earlier = replica.state;
    const installed = replica.offerSnapshot({ from, leaderTerm, base, state });
    (installed ? earlier : state).end();
    // The term may have changed during a long transfer. The data is committed all the same, and a start begins with it.
    const reopens = !installed && !replica.isStopped && base.index > replica.lastIndex;
    if (reopens) needsReopening(false);
    else if (!installed) taker.replaceCheckpointSoon();
    log.info(
      { event: 'snapshot-received', index: base.index, term: base.term, installed, from: from.name },
      'received a snapshot',
    );
    return installed || reopens;
  }

  /** The disk space that further pages lack beside the current ones; 0 if those are too few to matter. */
  async #missingBytes(pageBytes: number): Promise<number> {
    const { space, pages, segmentBytes } = this.#parts;
    await space.prepareFor(pageBytes);
    return pages.store.usedBytes > segmentBytes ? pageBytes + segmentBytes - space.roomFor('received-pages') : 0;
  }
}
