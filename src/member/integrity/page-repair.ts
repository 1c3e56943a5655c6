/**
 * Rule S32: a member whose checkpoint has a damaged page notes that, and exits. The next start gets a snapshot from another member before it
 * opens the log. The vote and the log stay, and so does the checkpoint until that snapshot is durable.
 *
 * A member that has discarded its outdated data to make room for a snapshot (rule S17) gets that in the same way.
 */
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import type { LogBase, Member } from '../../consensus/core.ts';
import { CURRENT_FOLDER, PAGES_FILE } from '../../disk/data-folder.ts';
import type { Disk } from '../../disk/disk.ts';
import { pathIn, writeDurably } from '../../disk/durable-file.ts';
import { CHECKPOINT_LEVEL, SavedStates } from '../../disk/saved-states.ts';
import type { Identity, Membership } from '../../disk/types.ts';
import type { Log } from '../log.ts';
import type { NodePorts, PeerHandler, PeerNetwork } from '../ports.ts';
import { SnapshotReceiver } from '../snapshots/receiver.ts';
import type { MemberId } from '../../base/ids.ts';
import { EMPTY_CONFIGURATION } from '../../consensus/configuration.ts';
import type { Catalog } from '../../store/catalog.ts';
import { MemberPages } from '../member-pages.ts';
import type { MemberPagesParts } from '../member-pages.ts';
import type { NodeConfig } from '../node-config.ts';
import type { OwnCatchUp } from '../snapshots/catch-up.ts';
import { acceptSnapshot } from '../snapshots/incoming.ts';
import type { IncomingParts } from '../snapshots/incoming.ts';

const FILE = 'pages-damaged';

/** How long a member runs with damaged pages before they make it exit for another attempt. */
export const REPAIR_RETRY_MS = 600_000;

/** The answer to a request that no offer follows. No transfer has this number. */
export const NO_SNAPSHOT = { type: 'snapshot-receipt', transfer: 0, receivedBytes: 0, state: 'refused' } as const;

const POLL_MS = 100;
/** The leader sends a heartbeat within this time. */
const LISTEN_MS = 1000;
/** Pages are written in order, and not read. */
const LOADING_CACHE_BYTES = 8 * 1024 * 1024;
/** A member that can't be reached within this time is skipped. */
const CONNECT_MS_MAX = 5000;
const OFFER_MS_MAX = 10_000;
/** After this long without a snapshot, a member without data opens its log, which then counts as damaged (rule S11). */
const DISCARDED_WAIT_MS = 60_000;

/** The member must be closed. @throws DiskError */
export async function discardData(disk: Disk): Promise<void> {
  const saved = await SavedStates.open(disk, () => undefined);
  const { source } = await saved.newest();
  const header = source?.header ?? {
    base: { index: 0, term: 0, configuration: EMPTY_CONFIGURATION },
    featureLevel: CHECKPOINT_LEVEL,
  };
  await saved.discarded.write(header, []);
  await saved.snapshots.removeThrough(Infinity);
  await saved.checkpoints.removeThrough(Infinity);
  await disk.remove(PAGES_FILE);
}

/** @throws DiskError */
export async function recordDamagedPages(disk: Disk, message: string): Promise<void> {
  await writeDurably(disk, CURRENT_FOLDER, FILE, Buffer.from(message));
}

export interface PageRepairParts {
  readonly config: NodeConfig;
  readonly catalog: Catalog;
  readonly ownCatchUp: OwnCatchUp;
  readonly failed: MemberPagesParts['failed'];
  readonly identity: Identity;
  readonly membership: Membership;
  readonly ports: NodePorts;
  readonly log: Log;
  readonly isStopping: () => boolean;
}

/** False if no member has sent a snapshot. The checkpoint may still be intact, because the page may have been a newer one. @throws DiskError */
export async function repairPages(parts: PageRepairParts): Promise<boolean> {
  const { ports, log } = parts;
  const marker = pathIn(CURRENT_FOLDER, FILE);
  const isDamaged = await ports.disk.exists(marker);
  if (!isDamaged && !(await new SavedStates(ports.disk, () => undefined).discarded.hasAny())) return true;
  const saved = await SavedStates.open(ports.disk, () => undefined);
  const { source, isCheckpoint } = await saved.newest();
  const unusable = source ? isDamaged && isCheckpoint && source : await saved.discarded.newest();
  const isRepaired = !unusable || (await fetchSnapshot(parts, saved, unusable.header.base));
  if (parts.isStopping()) return isRepaired;
  await ports.disk.remove(marker);
  await saved.discarded.removeThrough(Infinity);
  if (!isDamaged) return true;
  if (isRepaired) log.info({ event: 'pages-repaired' }, 'replacing the damaged pages with a snapshot');
  else log.warn({ event: 'pages-not-repaired' }, 'no other member has sent a snapshot; continuing with the own checkpoint');
  return isRepaired;
}

async function fetchSnapshot(parts: PageRepairParts, saved: SavedStates, base: LogBase): Promise<boolean> {
  const { ports, catalog, config, failed } = parts;
  const cache = { bytesMax: Math.min(config.limits.cacheBytesMax, LOADING_CACHE_BYTES) };
  const { pages, state, source } = await MemberPages.open({ ...ports, catalog, saved, cache, failed });
  state.end();
  try {
    // The start that follows needs a segment.
    const bytesMax = (await ports.disk.space()).freeBytes + pages.occupiedBytes() - config.limits.segmentBytes;
    const roomBytes = (): number => bytesMax - pages.store.usedBytes;
    const target = { files: saved.snapshots, pages, catalog, clock: ports.clock, roomBytes };
    return await new SnapshotFetch(parts, target, base).run(source ? 0 : DISCARDED_WAIT_MS);
  } finally {
    await pages.close();
  }
}

class SnapshotFetch {
  readonly #parts: PageRepairParts;
  readonly #base: LogBase;
  readonly #receiver: SnapshotReceiver;
  #network: PeerNetwork | null = null;
  #isDone = false;
  readonly #refusers = new Set<MemberId>();
  /** Probably the leader, which keeps the log after the snapshot that it sends. Our configuration may be too old to list it. */
  #caller: Member | null = null;
  #waitingSinceMs: number;

  constructor(parts: PageRepairParts, target: IncomingParts, base: LogBase) {
    this.#parts = parts;
    this.#base = base;
    this.#waitingSinceMs = target.clock.monotonicMs();
    this.#receiver = new SnapshotReceiver({
      accept: (offer) => acceptSnapshot(target, offer),
      clock: parts.ports.clock,
      reply: (to, receipt) => void this.#network?.send(to, 'control', receipt),
      received: async (snapshot, from) => {
        if ('state' in snapshot) snapshot.state.end();
        const { index, term } = snapshot.base;
        const installed = index >= base.index;
        parts.log.info({ event: 'snapshot-received', index, term, installed, from: from.name }, 'received a snapshot');
        return (this.#isDone ||= installed);
      },
      failed: (from, reason) =>
        parts.log.warn({ event: 'snapshot-not-received', from: from.name, reason }, 'failed to receive snapshot'),
    });
  }

  /** Asks every member, and again until none has sent anything for `waitMs`. */
  async run(waitMs: number): Promise<boolean> {
    const { ports, identity, isStopping } = this.#parts;
    const known = this.#base.configuration.members.filter(({ id }) => id !== identity.memberId);
    if (known.length === 0 && waitMs === 0) return false;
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
    return this.#isDone;
  }

  async #ask(network: PeerNetwork, peer: Member): Promise<void> {
    const { clock } = this.#parts.ports;
    this.#parts.log.warn({ event: 'pages-repairing', from: peer.name }, 'asking for a snapshot to replace the pages');
    const request = { type: 'snapshot-request', indexMin: this.#base.index } as const;
    let [isAsked, deadlineMs] = [false, clock.monotonicMs() + CONNECT_MS_MAX];
    while (!this.#isDone && !this.#parts.isStopping() && (clock.monotonicMs() < deadlineMs || this.#receiver.isNeeded)) {
      if (!isAsked && network.supportedLevels(peer.id) && network.send(peer, 'control', request))
        [isAsked, deadlineMs] = [true, clock.monotonicMs() + OFFER_MS_MAX];
      const isGone = isAsked && network.isConnected?.(peer.id) === false;
      if ((isGone || this.#refusers.has(peer.id)) && !this.#receiver.isNeeded) return;
      await new Promise<void>((resolve) => clock.schedule(POLL_MS, resolve));
      this.#receiver.expire(clock.monotonicMs());
      if (this.#receiver.isNeeded) this.#waitingSinceMs = clock.monotonicMs();
      // If the transfer was interrupted, this resumes it.
      if (this.#receiver.active) network.send(peer, 'control', request);
    }
  }

  /** It takes no part in the protocol, like a member that is down. */
  #handler(): PeerHandler {
    const { config, identity, membership, ownCatchUp } = this.#parts;
    const { clusterId, generation } = membership;
    const levels = { featureLevelMin: FEATURE_LEVEL_MIN, featureLevelMax: FEATURE_LEVEL_MAX, featureLevel: CHECKPOINT_LEVEL };
    const ignore = (): void => undefined;
    return {
      identity: () => ({ clusterId, generation, id: identity.memberId, name: config.name, ...levels }),
      remembered: () => null,
      onFrame: (from, frame) => {
        if (frame.type === 'snapshot-offer' || frame.type === 'snapshot-chunk') this.#receiver.onFrame(from, frame);
        else if (frame.type === 'protocol') this.#caller = { id: from.id, name: from.name, role: 'voter' };
        else if (frame.type === 'catch-up') ownCatchUp.onReport(frame.progress);
        else if (frame.type === 'snapshot-receipt') this.#refusers.add(from.id);
        else if (frame.type === 'snapshot-request') this.#network?.send(from, 'control', NO_SNAPSHOT);
      },
      onShardLink: (link) => {
        this.#parts.ports.clock.schedule(0, () => link.destroy());
        return { onMessage: ignore, onClosed: ignore };
      },
      ...{ onAcknowledgedPosition: ignore, onUnreachable: ignore, onInboundClosed: ignore, onExited: ignore, onRefused: ignore },
    };
  }
}
