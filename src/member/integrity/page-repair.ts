/**
 * Rule S32: a member whose checkpoint has a damaged page notes that, and exits. The next start gets a snapshot from another member before it
 * opens the log. The vote and the log stay, and so does the checkpoint until that snapshot is durable.
 */
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import type { Member } from '../../consensus/core.ts';
import { CURRENT_FOLDER, PAGES_FILE } from '../../disk/data-folder.ts';
import type { Disk } from '../../disk/disk.ts';
import { pathIn, writeDurably } from '../../disk/durable-file.ts';
import { CHECKPOINT_LEVEL, SavedStates } from '../../disk/saved-states.ts';
import type { StoredSnapshot } from '../../disk/snapshot-files.ts';
import type { Identity, Membership } from '../../disk/types.ts';
import type { Log } from '../log.ts';
import type { NodePorts, PeerHandler, PeerNetwork } from '../ports.ts';
import { SnapshotReceiver } from '../snapshots/receiver.ts';
import type { MemberId } from '../../base/ids.ts';

const FILE = 'pages-damaged';

/** How long a member runs with damaged pages before they make it exit for another attempt. */
export const REPAIR_RETRY_MS = 600_000;

/** The answer to a request that no offer follows. No transfer has this number. */
export const NO_SNAPSHOT = { type: 'snapshot-receipt', transfer: 0, receivedBytes: 0, state: 'refused' } as const;

const POLL_MS = 100;
/** A member that can't be reached within this time is skipped. */
const CONNECT_MS_MAX = 5000;
/** A member writes its snapshot before it offers it. It gets this long, and more for each byte of our pages. */
const OFFER_MS_MIN = 10_000;
const OFFER_MS_PER_BYTE = 1000 / (10 * 1024 * 1024);

/** @throws DiskError */
export async function recordDamagedPages(disk: Disk, message: string): Promise<void> {
  await writeDurably(disk, CURRENT_FOLDER, FILE, Buffer.from(message));
}

export interface PageRepairParts {
  readonly name: string;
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
  if (!(await ports.disk.exists(marker))) return true;
  const saved = await SavedStates.open(ports.disk, () => undefined);
  const { source, isCheckpoint } = await saved.newest();
  const isRepaired = !source || !isCheckpoint || (await new SnapshotFetch(parts, saved, source).run());
  if (parts.isStopping()) return isRepaired;
  await ports.disk.remove(marker);
  if (isRepaired) log.info({ event: 'pages-repaired' }, 'replacing the damaged pages with a snapshot');
  else log.warn({ event: 'pages-not-repaired' }, 'no other member has sent a snapshot; continuing with the own checkpoint');
  return isRepaired;
}

class SnapshotFetch {
  readonly #parts: PageRepairParts;
  readonly #checkpoint: StoredSnapshot;
  readonly #receiver: SnapshotReceiver;
  #network: PeerNetwork | null = null;
  #isDone = false;
  readonly #refusers = new Set<MemberId>();

  constructor(parts: PageRepairParts, saved: SavedStates, checkpoint: StoredSnapshot) {
    this.#parts = parts;
    this.#checkpoint = checkpoint;
    this.#receiver = new SnapshotReceiver({
      files: saved.snapshots,
      clock: parts.ports.clock,
      reply: (to, receipt) => void this.#network?.send(to, 'control', receipt),
      received: async ({ stored }) => (this.#isDone ||= stored.header.base.index >= checkpoint.header.base.index),
      failed: (from, reason) =>
        parts.log.warn({ event: 'snapshot-not-received', from: from.name, reason }, 'failed to receive snapshot'),
    });
  }

  async run(): Promise<boolean> {
    const { ports, identity } = this.#parts;
    const peers = this.#checkpoint.header.base.configuration.members.filter(({ id }) => id !== identity.memberId);
    if (peers.length === 0) return false;
    const file = await ports.disk.openPages(PAGES_FILE);
    await file.close();
    const network = (this.#network = await ports.openNetwork(this.#handler()));
    network.setPeers(peers);
    try {
      for (const peer of peers) if (!this.#isDone) await this.#ask(network, peer, OFFER_MS_MIN + file.bytes * OFFER_MS_PER_BYTE);
    } finally {
      await this.#receiver.stop();
      network.flush();
      await network.close();
    }
    return this.#isDone;
  }

  async #ask(network: PeerNetwork, peer: Member, offerMs: number): Promise<void> {
    const { clock } = this.#parts.ports;
    this.#parts.log.warn({ event: 'pages-repairing', from: peer.name }, 'asking for a snapshot, because pages are damaged');
    const request = { type: 'snapshot-request', indexMin: this.#checkpoint.header.base.index } as const;
    let [isAsked, deadlineMs] = [false, clock.monotonicMs() + CONNECT_MS_MAX];
    while (!this.#isDone && !this.#parts.isStopping() && (clock.monotonicMs() < deadlineMs || this.#receiver.isNeeded)) {
      if (!isAsked && network.supportedLevels(peer.id) && network.send(peer, 'control', request))
        [isAsked, deadlineMs] = [true, clock.monotonicMs() + offerMs];
      const isGone = isAsked && network.isConnected?.(peer.id) === false;
      if ((isGone || this.#refusers.has(peer.id)) && !this.#receiver.isNeeded) return;
      await new Promise<void>((resolve) => clock.schedule(POLL_MS, resolve));
      this.#receiver.expire(clock.monotonicMs());
    }
  }

  /** It takes no part in the protocol, like a member that is down. */
  #handler(): PeerHandler {
    const { name, identity, membership } = this.#parts;
    const { clusterId, generation } = membership;
    const levels = { featureLevelMin: FEATURE_LEVEL_MIN, featureLevelMax: FEATURE_LEVEL_MAX, featureLevel: CHECKPOINT_LEVEL };
    const ignore = (): void => undefined;
    return {
      identity: () => ({ clusterId, generation, id: identity.memberId, name, ...levels }),
      remembered: () => null,
      onFrame: (from, frame) => {
        if (frame.type === 'snapshot-offer' || frame.type === 'snapshot-chunk') this.#receiver.onFrame(from, frame);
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
