/** The shards and their members, as clients of Redis Cluster need them. */
import type { Address } from '../../base/address-book.ts';
import type { SlotRange } from '../../base/slots.ts';
import type { ShardPart } from './shard-part.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import type { Outcome } from '../calls/command-service.ts';
import type { Zones } from '../zones.ts';

export interface TopologyMember extends Address {
  readonly name: string;
  readonly zone: string | null;
}

export interface TopologyShard {
  readonly number: number;
  readonly slots: readonly SlotRange[];
  /** The leader comes first, if it is known. */
  readonly members: readonly TopologyMember[];
  readonly hasLeader: boolean;
  /** The highest epoch of its slots. */
  readonly epoch: number;
}

export interface Topology {
  /** The name of this member. */
  readonly self: string;
  readonly shards: readonly TopologyShard[];
}

/** A connection to the port for clients of Redis Cluster. */
export interface ClusterClient {
  /** Set by READONLY. */
  readsFromFollowers: boolean;
  /** Asks all shards for their leaders and slots. Null while this member has no open data. */
  describe(done: (topology: Topology | null) => void): void;
  /** Runs a command such as SCAN as it would for a plain client. */
  readAllShards(command: Command, done: (outcome: Outcome) => void): void;
}

export function topologyOf(part: ShardPart, zones: Zones): Topology {
  const shards = [...new Set([...part.numbers, part.number])].map((number): TopologyShard => {
    const leader = number === part.number ? part.leader : (part.remote(number).link()?.notice?.leader ?? null);
    const names = new Set([...(leader === null ? [] : [leader]), ...part.membersOf(number)]);
    if (number === part.number) names.add(part.name);
    const members = [...names].flatMap((name) => {
      const address = part.clusterAddressOf(name);
      return address ? [{ name, zone: zones.of(name, number), ...address }] : [];
    });
    const epoch = part.map.claims.reduce(
      (highest, claim) => (claim.shard === number ? Math.max(highest, claim.epoch) : highest),
      0,
    );
    return { number, slots: part.map.rangesOf(number), members, hasLeader: leader !== null, epoch };
  });
  return { self: part.name, shards: shards.filter(({ members }) => members.length > 0) };
}
