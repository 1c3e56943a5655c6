/**
 * Everything outside of a node: disk (src/replication/log/disk.ts), clock (src/base/clock.ts), random numbers (src/base/random.ts) and
 * the network to the other members (src/replication/peers/peer-network.ts). Production connects them to the machine, a simulation to a
 * virtual world. Apart from these, a member only reads its secrets from files.
 */
import type { Clock } from '../base/clock.ts';
import type { ClusterId } from '../base/ids.ts';
import type { Random } from '../base/random.ts';
import type { Disk } from '../replication/log/disk.ts';
import type { PeerAddress, PeerHandler, PeerNetwork } from '../replication/peers/peer-network.ts';
import type { Deflate } from '../storage/layers/block.ts';
import { deflateNow } from '../storage/layers/block.ts';

export type { PeerAddress, PeerHandler, PeerNetwork };

/** Finds the address of a member: cluster DNS, a table, or a simulated world (docs/how-it-works/architecture.md, decision 6). */
export type ResolvePeer = (name: string) => { readonly host: string; readonly port: number } | null;

/** `random` generates ids and timeouts; production seeds it from the operating system. */
export interface NodePorts {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  /** The number of the cluster's newest generation, if something outside the members knows it (rule S5). */
  readonly announcedGeneration?: ((clusterId: ClusterId) => number) | undefined;
  /** Without it, blocks are compressed on the main thread, which keeps a simulation deterministic. */
  readonly deflate?: Deflate | undefined;
  /** Called after each call to the disk that blocks the thread, with the time since the event loop last ran. It must not use pages. */
  readonly whileBlocked?: ((blockedMs: number) => void) | undefined;
  /** See `CacheOptions`. */
  readonly poisonsFrames?: boolean;
  /** Opens the network for this member. @throws if it cannot be opened */
  readonly openNetwork: (handler: PeerHandler) => Promise<PeerNetwork>;
}

export function deflateOf({ deflate }: Pick<NodePorts, 'deflate'>): Deflate {
  return deflate ?? (async (bytes) => deflateNow(bytes));
}
