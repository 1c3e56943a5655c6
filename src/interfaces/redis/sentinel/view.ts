/**
 * The members of a shard in the terms of Sentinel: the leader is the master, the other voters are its replicas, and each is a sentinel.
 * Clients check the role of a server, and the port for plain clients always reports `master`. So replicas are announced with another port.
 */
import { createHash } from 'node:crypto';
import { PORTS } from '../../../api/constants.ts';
import type { Address, ResolveAddress } from '../../../base/address-book.ts';
import { HOLD_MS } from '../../../member/settings/limits.ts';
import type { NodeConfig } from '../../../member/settings/node-config.ts';
import type { StorageNode } from '../../../member/storage-node.ts';

export interface Instance {
  /** 40 hex digits. */
  readonly id: string;
  readonly isSelf: boolean;
  /** This member has a connection to it. */
  readonly isUp: boolean;
  readonly asMaster: Address;
  readonly asReplica: Address;
  readonly asSentinel: Address;
}

export interface SentinelView {
  /** During an election, the former leader. */
  readonly master: Instance;
  /** No leader was known for longer than an election takes, so clients should ask another sentinel. */
  readonly isMasterDown: boolean;
  /** The only member is its own replica, for clients that read from replicas only. */
  readonly replicas: readonly Instance[];
  readonly voters: readonly Instance[];
  readonly term: number;
}

export function replicaPortOf({ sentinelPort, replicaPort }: NodeConfig): number | undefined {
  return sentinelPort === undefined ? undefined : (replicaPort ?? PORTS.replica);
}

export function instanceIdOf(name: string): string {
  return createHash('sha1').update(name).digest('hex');
}

export class SentinelViews {
  readonly #node: StorageNode;
  readonly #addresses: ResolveAddress;
  #lastLeader: string | null = null;

  constructor(node: StorageNode, addresses: ResolveAddress) {
    this.#node = node;
    this.#addresses = addresses;
  }

  current(): SentinelView {
    const { serving, config } = this.#node;
    const status = serving?.replica.status;
    this.#lastLeader = status?.leader?.name ?? this.#lastLeader;
    const voters = (status?.configuration.members ?? [])
      .filter(({ role }) => role === 'voter')
      .map(({ id, name }) => this.#instance(name, id === status?.id || serving?.replica.network.isConnected?.(id) === true));
    const master = this.#instance(this.#lastLeader ?? config.name, true);
    return {
      master,
      isMasterDown: !serving || this.#lastLeader === null || serving.leaderlessMs >= HOLD_MS,
      replicas: voters.length === 1 ? voters : voters.filter(({ id }) => id !== master.id),
      voters,
      term: status?.term ?? 0,
    };
  }

  #instance(name: string, isUp: boolean): Instance {
    const { config } = this.#node;
    const { peers } = config;
    const peer = typeof peers === 'string' ? undefined : peers.findLast((each) => each.name === name);
    const host = typeof peers === 'string' ? peers.replaceAll('{name}', name) : (peer?.host ?? name);
    const at = (port = 0): Address => this.#addresses({ host, port });
    return {
      id: instanceIdOf(name),
      isSelf: name === config.name,
      isUp,
      asMaster: at(peer?.clientPort ?? config.clientPort),
      asReplica: at(peer?.replicaPort ?? replicaPortOf(config)),
      asSentinel: at(peer?.sentinelPort ?? config.sentinelPort),
    };
  }
}
