/**
 * The network between members: two outgoing connections to each peer (control and bulk, rule S18), each used in one direction.
 * Frames from peers arrive on the connections that they opened.
 */
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Random } from '../../base/random.ts';
import { equalsInConstantTime } from '../../system/constant-time.ts';
import { acceptPeer } from './accept.ts';
import { PeerConnection } from './connection.ts';
import type { Lane } from './frame.ts';
import type { PeerIdentity } from './handshake.ts';
import type { LinkEvents, PeerLink, PeerTransport } from './link.ts';
import type { OutgoingFrame, PeerAddress, PeerHandler, PeerNetwork } from './peer-network.ts';
import { dialShard } from './shard-link.ts';
import type { ShardLink, ShardLinkEvents } from './shard-link.ts';
import type { SignOfLife } from './sign-of-life.ts';

export interface MemberNetworkOptions {
  readonly transport: PeerTransport;
  /**
   * Read for each handshake, so that it can be rotated (rule S19). Null if it cannot be read now: the handshake is then rejected.
   */
  readonly secret: () => string | null;
  readonly clock: Clock;
  /** Creates the nonces of handshakes. */
  readonly random: Random;
}

/**
 * Connections of peers that have proved that they know the secret: two for each member, and as many again while old ones close.
 */
export const AUTHENTICATED_CONNECTIONS_MAX = 128;
/**
 * Connections that are not authenticated yet. Above the limit, the oldest one is closed, so that unauthenticated clients can't
 * lock out members.
 */
export const UNAUTHENTICATED_CONNECTIONS_MAX = 128;

export class MemberNetwork implements PeerNetwork {
  readonly #options: MemberNetworkOptions;
  readonly #events: PeerHandler;
  /** Oldest first. */
  readonly #unauthenticated = new Set<PeerLink>();
  readonly #authenticated = new Set<PeerLink>();
  /** Incoming connections from other shards. */
  readonly #shardLinks = new Set<PeerLink>();
  /** The newest connection of each member and lane. */
  readonly #latestInbound = new Map<string, PeerLink>();
  /** Of the incoming control connections. */
  readonly #proofs = new Map<Uint8Array, MemberId>();
  readonly #outbound: Record<Lane, Map<MemberId, PeerConnection>> = { control: new Map(), bulk: new Map() };
  readonly #levels = new Map<MemberId, { readonly min: number; readonly max: number }>();
  #closed = false;

  private constructor(options: MemberNetworkOptions, events: PeerHandler) {
    this.#options = options;
    this.#events = events;
  }

  /** @throws if the transport cannot listen */
  static async open(options: MemberNetworkOptions, events: PeerHandler): Promise<MemberNetwork> {
    const network = new MemberNetwork(options, events);
    await options.transport.listen((link) => network.#accept(link));
    return network;
  }

  send(to: PeerAddress, lane: Lane, frame: OutgoingFrame): boolean {
    if (this.#closed) return false;
    const connection = this.#connection(to, lane);
    return connection.send(frame, frame.isUnawaited === true ? 1 / this.#outbound[lane].size : 1);
  }

  flush(): void {
    for (const lane of LANES) for (const connection of this.#outbound[lane].values()) connection.flush();
  }

  isFlushed(): boolean {
    for (const connection of this.#outbound.control.values()) if (connection.hasWaitingBytes) return false;
    return true;
  }

  /** What another process has to send to the peers while this one is blocked. */
  signsOfLife(): readonly SignOfLife[] {
    return [...this.#outbound.control.values()].flatMap(({ signOfLife }) => signOfLife ?? []);
  }

  #onSignOfLife(proof: Uint8Array): void {
    for (const [known, id] of this.#proofs) if (equalsInConstantTime(proof, known)) this.#events.onSignOfLife?.(id);
  }

  #connection(to: PeerAddress, lane: Lane): PeerConnection {
    const known = this.#outbound[lane].get(to.id);
    if (known) return known;
    const connection = new PeerConnection(to, lane, this.#options, this.#events, {
      opened: (identity) => this.#recordLevels(identity),
      refused: () => this.#reportIfGone(to.id),
    });
    this.#outbound[lane].set(to.id, connection);
    return connection;
  }

  supportedLevels(id: MemberId): { readonly min: number; readonly max: number } | null {
    return this.#levels.get(id) ?? null;
  }

  isConnected(id: MemberId): boolean {
    return this.#outbound.control.get(id)?.isOpen === true;
  }

  setPeers(members: readonly PeerAddress[]): void {
    if (this.#closed) return;
    const ids = new Set(members.map((member) => member.id));
    for (const lane of LANES)
      for (const [id, connection] of this.#outbound[lane]) {
        if (ids.has(id)) continue;
        connection.close();
        this.#outbound[lane].delete(id);
      }
    for (const member of members) for (const lane of LANES) this.#connection(member, lane);
  }

  dialShard(name: string, events: ShardLinkEvents): ShardLink | null {
    return this.#closed ? null : dialShard(this.#options, { own: this.#events.identity().name, other: name }, events);
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const lane of LANES) for (const connection of this.#outbound[lane].values()) connection.close();
    for (const link of [...this.#unauthenticated, ...this.#authenticated, ...this.#shardLinks]) link.destroy();
    await this.#options.transport.close();
  }

  #recordLevels(identity: PeerIdentity): void {
    this.#levels.set(identity.id, { min: identity.featureLevelMin, max: identity.featureLevelMax });
  }

  #renew(id: MemberId): void {
    for (const lane of LANES) this.#outbound[lane].get(id)?.reconnectIfStale();
  }

  /**
   * A peer's process is considered dead when nothing listens at its address and all of its connections are closed. Either alone
   * can have another cause, such as a firewall that rejects connections in one direction.
   */
  #reportIfGone(id: MemberId): void {
    if (LANES.some((lane) => this.#latestInbound.has(laneKey(id, lane)))) return;
    if (LANES.some((lane) => this.#outbound[lane].get(id)?.isRefused === true)) this.#events.onExited(id);
  }

  /**
   * Closes the member's previous connection on this lane. A late acknowledgement from its previous process must not count: the
   * disk may have been reset to an older state since, and the position that we sent to the new process did not include that
   * acknowledgement (rule S12).
   */
  #supersede(id: MemberId, lane: Lane, link: PeerLink): void {
    const key = laneKey(id, lane);
    const before = this.#latestInbound.get(key);
    this.#latestInbound.set(key, link);
    if (!before) return;
    before.destroy();
    if (lane === 'bulk') this.#events.onInboundClosed(id);
  }

  #forgetInbound(id: MemberId, lane: Lane, link: PeerLink): void {
    const key = laneKey(id, lane);
    if (this.#latestInbound.get(key) !== link) return;
    this.#latestInbound.delete(key);
    if (lane === 'bulk') this.#events.onInboundClosed(id);
  }

  #addUnauthenticated(link: PeerLink): void {
    this.#unauthenticated.add(link);
    const [oldest] = this.#unauthenticated;
    if (oldest === undefined || this.#unauthenticated.size <= UNAUTHENTICATED_CONNECTIONS_MAX) return;
    this.#unauthenticated.delete(oldest);
    oldest.destroy();
  }

  #accept(link: PeerLink): LinkEvents {
    if (this.#closed || this.#authenticated.size >= AUTHENTICATED_CONNECTIONS_MAX) {
      link.destroy();
      return rejectedEvents;
    }
    this.#addUnauthenticated(link);
    let forget = (): void => undefined;
    const accepted = (identity: PeerIdentity, lane: Lane, proof: Uint8Array): void => {
      this.#unauthenticated.delete(link);
      this.#authenticated.add(link);
      this.#supersede(identity.id, lane, link);
      this.#recordLevels(identity);
      if (lane === 'control') {
        this.#proofs.set(proof, identity.id);
        this.#renew(identity.id);
      }
      forget = () => {
        this.#proofs.delete(proof);
        this.#authenticated.delete(link);
        this.#forgetInbound(identity.id, lane, link);
        this.#reportIfGone(identity.id);
      };
    };
    const acceptedShard = (opened: ShardLink): ShardLinkEvents => {
      this.#unauthenticated.delete(link);
      this.#shardLinks.add(link);
      forget = () => this.#shardLinks.delete(link);
      return this.#events.onShardLink(opened);
    };
    const events = acceptPeer(link, this.#options, this.#events, accepted, acceptedShard, (proof) => this.#onSignOfLife(proof));
    return {
      ...events,
      onClosed: (refused) => {
        this.#unauthenticated.delete(link);
        forget();
        events.onClosed(refused);
      },
    };
  }
}

const LANES: readonly Lane[] = ['control', 'bulk'];

const laneKey = (id: MemberId, lane: Lane): string => `${id}/${lane}`;

const rejectedEvents: LinkEvents = { onConnected: () => undefined, onData: () => undefined, onClosed: () => undefined };
