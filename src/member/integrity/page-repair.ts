/**
 * Rule S32: a member with damaged pages closes its log, and gets a copy from another member. The vote and the log stay, and so does the
 * checkpoint until that copy is durable. If the volume can't hold both, the member first receives a copy without storing it,
 * and deletes its checkpoint only if that transfer completes.
 *
 * A member that has discarded its outdated data to make room for a copy (rule S17) gets that in the same way.
 */
import { ACTIVE_LEVEL_MIN, FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import type { LogBase, Member } from '../../replication/consensus/core.ts';
import { PAGES_FILE } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { SavedStates } from '../../replication/log/saved-states.ts';
import type { Identity, Membership } from '../../replication/log/types.ts';
import type { Log } from '../status/log.ts';
import type { NodePorts, PeerHandler, PeerNetwork } from '../ports.ts';
import { logReceived, SnapshotReceiver } from '../snapshots/receiver.ts';
import type { MemberId } from '../../base/ids.ts';
import { EMPTY_CONFIGURATION } from '../../replication/consensus/configuration.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { MemberPages } from '../cache/member-pages.ts';
import type { MemberPagesParts } from '../cache/member-pages.ts';
import type { NodeConfig } from '../settings/node-config.ts';
import type { OwnCatchUp } from '../snapshots/catch-up.ts';
import { IncomingSnapshot, trySnapshot } from '../snapshots/incoming.ts';
import type { IncomingCopy, IncomingParts } from '../snapshots/incoming.ts';
import { IncomingPages, missingBytesFor, UnusablePagesError } from '../snapshots/incoming-pages.ts';
import { NO_SNAPSHOT } from '../snapshots/sources.ts';
import { adoptCopy } from '../../replication/log/copied-pages.ts';
import type { Damage } from './damage.ts';
import type { OfferedPages, SnapshotOffer } from '../../replication/peers/frame.ts';
import { deflateOf } from '../ports.ts';

const POLL_MS = 100;
/** The leader sends a heartbeat within this time. */
const LISTEN_MS = 1000;
/** Pages are written in order, and not read. */
const LOADING_CACHE_BYTES = 8 * 1024 * 1024;
/** A member that can't be reached within this time is skipped. */
const CONNECT_MS_MAX = 5000;
const OFFER_MS_MAX = 10_000;
/** A member that starts its snapshot over this often is skipped. */
const OFFERS_MAX = 3;
/** After this long without a snapshot, a member without data opens its log, which then counts as damaged (rule S11). */
const DISCARDED_WAIT_MS = 60_000;

/** The member must be closed. @throws DiskError */
export async function discardData(disk: Disk): Promise<void> {
  const saved = await SavedStates.open(disk, () => undefined);
  const { source } = await saved.newest();
  const header = source?.header ?? {
    base: { index: 0, term: 0, configuration: EMPTY_CONFIGURATION },
    featureLevel: ACTIVE_LEVEL_MIN,
  };
  await saved.discarded.write(header, []);
  await saved.snapshots.removeThrough(Infinity);
  await saved.checkpoints.removeThrough(Infinity);
  await disk.remove(PAGES_FILE);
}

export interface PageRepairParts {
  readonly config: NodeConfig;
  readonly catalog: Catalog;
  readonly damage: Pick<Damage, 'clear'>;
  readonly ownCatchUp: OwnCatchUp;
  readonly failed: MemberPagesParts['failed'];
  readonly identity: Identity;
  readonly membership: Membership;
  readonly ports: NodePorts;
  readonly log: Log;
  readonly isStopping: () => boolean;
}

/**
 * Replaces the pages if others have arrived, or if they are damaged or were discarded. False if the member has to continue with those that it has.
 *
 * @throws DiskError
 */
export async function repairPages(parts: PageRepairParts, isDamaged: boolean): Promise<boolean> {
  const { ports, log } = parts;
  const { discarded } = new SavedStates(ports.disk, () => undefined);
  if (await adoptPages(parts)) {
    await discarded.removeThrough(Infinity);
    return true;
  }
  if (!isDamaged && !(await discarded.hasAny())) return false;
  const saved = await SavedStates.open(ports.disk, () => undefined);
  const { source, isCheckpoint } = await saved.newest();
  const unusable = source ? isDamaged && isCheckpoint && source : await saved.discarded.newest();
  const fetched = unusable ? await fetchSnapshot(parts, saved, unusable.header.base) : null;
  await adoptPages(parts);
  if (parts.isStopping()) return fetched === 'stored';
  if (fetched === 'on-trial') {
    await discardData(ports.disk);
    return repairPages(parts, true);
  }
  await saved.discarded.removeThrough(Infinity);
  if (isDamaged && fetched) log.info({ event: 'pages-repaired' }, 'replaced the damaged pages with a copy');
  else if (isDamaged) log.warn({ event: 'pages-not-repaired' }, 'no other member has sent a copy; continuing with the own pages');
  return fetched !== null;
}

/** Members share stamps once one has copied the other's pages. So a note on a damaged page must not outlast its file (rule S40). */
async function adoptPages({ ports, damage, log }: PageRepairParts): Promise<boolean> {
  const isAdopted = await adoptCopy(ports.disk, () => damage.clear());
  if (isAdopted) log.info({ event: 'pages-adopted' }, 'replaced the pages with those of another member');
  return isAdopted;
}

interface Target extends IncomingParts {
  readonly pages: MemberPages;
}

/** Null if no member has sent a whole copy. */
type Fetched = 'stored' | 'on-trial' | null;

async function fetchSnapshot(parts: PageRepairParts, saved: SavedStates, base: LogBase): Promise<Fetched> {
  const { ports, catalog, config, failed } = parts;
  const cache = { bytesMax: Math.min(config.limits.cacheBytesMax, LOADING_CACHE_BYTES) };
  const { pages, state, source } = await MemberPages.open({ ...ports, catalog, saved, cache, failed });
  state.end();
  try {
    // The start that follows needs a segment.
    const bytesMax = (await ports.disk.space()).freeBytes + pages.occupiedBytes() - config.limits.segmentBytes;
    const roomBytes = (): number => bytesMax - pages.store.usedBytes;
    const target = { pages, catalog, clock: ports.clock, roomBytes, deflate: deflateOf(ports) };
    return await new SnapshotFetch(parts, target, base).run(source ? 0 : DISCARDED_WAIT_MS);
  } finally {
    await pages.close();
  }
}

class SnapshotFetch {
  readonly #parts: PageRepairParts;
  readonly #base: LogBase;
  readonly #target: Target;
  #receiver: SnapshotReceiver;
  /** The member that is being asked, and how many snapshots it has begun. */
  #asked: { readonly id: MemberId; offers: number } | null = null;
  #isTrial = false;
  #isPages = false;
  #network: PeerNetwork | null = null;
  #isDone = false;
  readonly #refusers = new Set<MemberId>();
  /** Probably the leader, which keeps the log after the snapshot that it sends. Our configuration may be too old to list it. */
  #caller: Member | null = null;
  #waitingSinceMs: number;

  constructor(parts: PageRepairParts, target: Target, base: LogBase) {
    this.#parts = parts;
    this.#base = base;
    this.#waitingSinceMs = target.clock.monotonicMs();
    this.#target = target;
    this.#receiver = this.#newReceiver();
  }

  async #accept(offer: SnapshotOffer): Promise<IncomingCopy> {
    if (this.#isDone) throw new Error('another copy has already arrived');
    const { index } = offer.position;
    if (index < this.#base.index)
      throw new Error(`the copy ends at entry ${index}, but the log begins after ${this.#base.index}`);
    const copy = offer.pages ? await this.#acceptPages(offer.pages) : this.#acceptSnapshot(offer);
    this.#isPages = offer.pages !== undefined;
    if (this.#asked) this.#asked.offers += 1;
    return copy;
  }

  async #acceptPages(offered: OfferedPages): Promise<IncomingCopy> {
    const { ports, config, catalog } = this.#parts;
    const missingBytes = await missingBytesFor(offered, ports.disk, config.limits.segmentBytes);
    if (missingBytes > this.#target.pages.occupiedBytes()) throw UnusablePagesError.lacking(missingBytes);
    this.#isTrial = missingBytes > 0;
    return new IncomingPages({ ...ports, catalog }, offered, this.#isTrial);
  }

  #acceptSnapshot(offer: SnapshotOffer): IncomingCopy {
    const target = this.#target;
    const hasOldPages = target.pages.store.usedBytes > 0;
    this.#isTrial = hasOldPages && (this.#isTrial || offer.pageBytes > target.roomBytes());
    return this.#isTrial
      ? trySnapshot(target)
      : new IncomingSnapshot({ ...target, filledDisk: () => (this.#isTrial = hasOldPages) });
  }

  #newReceiver(): SnapshotReceiver {
    const parts = this.#parts;
    return new SnapshotReceiver({
      accept: (offer) => this.#accept(offer),
      clock: parts.ports.clock,
      reply: (to, receipt) => this.#network?.send(to, 'control', receipt) === true,
      received: async ({ state, base }, from) => {
        state?.end();
        logReceived(parts.log, base, from, { installed: true, isPages: this.#isPages });
        return (this.#isDone = true);
      },
      log: parts.log,
    });
  }

  /** Asks every member, and again until none has sent anything for `waitMs`. */
  async run(waitMs: number): Promise<Fetched> {
    const { ports, identity, isStopping } = this.#parts;
    const known = this.#base.configuration.members.filter(({ id }) => id !== identity.memberId);
    const network = (this.#network = await ports.openNetwork(this.#handler()));
    network.setPeers(known);
    try {
      do {
        await new Promise<void>((resolve) => ports.clock.schedule(LISTEN_MS, resolve));
        const caller = this.#caller;
        const peers = caller ? [caller, ...known.filter(({ id }) => id !== caller.id)] : known;
        network.setPeers(peers);
        this.#refusers.clear();
        for (const peer of peers) if (!this.#isDone) await this.#ask(network, peer);
      } while (!this.#isDone && !isStopping() && ports.clock.monotonicMs() - this.#waitingSinceMs < waitMs);
    } finally {
      await this.#receiver.stop();
      network.flush();
      await network.close();
    }
    return this.#isDone ? (this.#isTrial ? 'on-trial' : 'stored') : null;
  }

  async #ask(network: PeerNetwork, peer: Member): Promise<void> {
    const { clock } = this.#parts.ports;
    this.#parts.log.warn({ event: 'pages-repairing', from: peer.name }, 'asking for a copy to replace the pages');
    const request = { type: 'snapshot-request', indexMin: this.#base.index } as const;
    await this.#receiver.stop();
    this.#receiver = this.#newReceiver();
    const asked = (this.#asked = { id: peer.id, offers: 0 });
    let [isAsked, deadlineMs] = [false, clock.monotonicMs() + CONNECT_MS_MAX];
    while (!this.#isDone && !this.#parts.isStopping() && (clock.monotonicMs() < deadlineMs || this.#receiver.isNeeded)) {
      if (!isAsked && network.supportedLevels(peer.id) && network.send(peer, 'control', request))
        [isAsked, deadlineMs] = [true, clock.monotonicMs() + OFFER_MS_MAX];
      const isGone = isAsked && network.isConnected?.(peer.id) === false;
      const hasFailed = this.#refusers.has(peer.id) || asked.offers > OFFERS_MAX;
      if ((hasFailed && !this.#receiver.isWorking) || (isGone && !this.#receiver.isNeeded)) return;
      // If the transfer was interrupted, this resumes it.
      if (this.#receiver.active || (this.#receiver.isNeeded && !this.#receiver.isWorking)) network.send(peer, 'control', request);
      await new Promise<void>((resolve) => clock.schedule(POLL_MS, resolve));
      this.#receiver.expire(clock.monotonicMs());
      if (this.#receiver.isNeeded) this.#waitingSinceMs = clock.monotonicMs();
    }
  }

  /** It takes no part in the protocol, like a member that is down. */
  #handler(): PeerHandler {
    const { config, identity, membership, ownCatchUp } = this.#parts;
    const { clusterId, generation } = membership;
    const levels = { featureLevelMin: FEATURE_LEVEL_MIN, featureLevelMax: FEATURE_LEVEL_MAX, featureLevel: ACTIVE_LEVEL_MIN };
    const ignore = (): void => undefined;
    return {
      identity: () => ({ clusterId, generation, id: identity.memberId, name: config.name, ...levels }),
      remembered: () => null,
      onFrame: (from, frame) => {
        if (frame.type === 'snapshot-offer' || frame.type === 'snapshot-chunk') {
          // The member that is asked may leave it to a follower.
          const mayBeOrdered = this.#asked !== null && (frame.type === 'snapshot-chunk' || frame.pages !== undefined);
          if (from.id === this.#asked?.id || mayBeOrdered) this.#receiver.onFrame(from, frame);
          else this.#network?.send(from, 'control', { ...NO_SNAPSHOT, transfer: frame.transfer });
        } else if (frame.type === 'health' && frame.health !== 'intact' && frame.health !== 'repairing')
          this.#network?.send(from, 'control', { type: 'health', health: 'repairing', wantsRepair: false });
        else if (frame.type === 'protocol') this.#caller = { id: from.id, name: from.name, role: 'voter' };
        else if (frame.type === 'catch-up') ownCatchUp.onReport(frame.progress);
        else if (frame.type === 'snapshot-receipt') this.#refusers.add(from.id);
        else if (frame.type === 'snapshot-request') this.#network?.send(from, 'control', NO_SNAPSHOT);
      },
      onShardLink: (link) => {
        this.#parts.ports.clock.schedule(0, () => link.destroy());
        return { onMessage: ignore, onClosed: ignore };
      },
      onUnreachable: (id) => this.#receiver.onUnreachable(id),
      ...{ onAcknowledgedPosition: ignore, onInboundClosed: ignore, onExited: ignore, onRefused: ignore },
    };
  }
}
