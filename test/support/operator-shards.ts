/** The slots of simulated groups (operator-nodes.ts). A move takes two rounds: it is sealed, then the target takes over. */
import type { DirectoryRequest, ShardReport } from '../../src/api/shards.ts';
import type { ShardCall } from '../../src/operator/plan/shards/slot-moves.ts';
import { ALL_SLOTS, countSlots, joinRanges, slotsWithout } from '../../src/base/slots.ts';
import type { SlotRange } from '../../src/base/slots.ts';

export interface FakeShard {
  readonly number: number;
  directory: DirectoryRequest | null;
  owned: ShardReport['owned'];
  outgoing: ShardReport['outgoing'];
}

export function shardInName(member: string): number {
  return Number(/-shard-(\d+)-\d+$/.exec(member)?.[1] ?? 0);
}

export class FakeShards {
  /** By cluster id. */
  readonly shards = new Map<string, FakeShard>();
  bytesPerSlot = 0;
  /** While set, moves make no progress, and report it. */
  problem: string | null = null;
  /** False for release 0.3.0. */
  #epoch = 0;

  of(clusterId: string, member: string): FakeShard {
    const number = shardInName(member);
    const owned = number === 0 ? [{ ...ALL_SLOTS, epoch: 0 }] : [];
    const shard = this.shards.get(clusterId) ?? { number, directory: null, owned, outgoing: null };
    this.shards.set(clusterId, shard);
    return shard;
  }

  reportOf({ number, directory, owned, outgoing }: FakeShard): ShardReport {
    const load = joinRanges(owned).map((range) => ({
      ...range,
      bytes: countSlots([range]) * this.bytesPerSlot,
      writesPerSecond: 0,
    }));
    return {
      number,
      directory: directory?.id ?? null,
      owned,
      highestEpoch: this.#epoch,
      load,
      outgoing: outgoing && { ...outgoing, problem: this.problem },
    };
  }

  /** Returns the code of a refusal, or null. */
  receive(shard: FakeShard, call: ShardCall): string | null {
    if (call.type === 'directory') shard.directory = call.request;
    else if (call.type === 'cancel-move') shard.outgoing &&= { ...shard.outgoing, phase: 'cancelling' };
    else if (call.type === 'assign-slots') {
      const { slots, epoch } = call.request;
      shard.owned = [...shard.owned, ...slots.map((range) => ({ ...range, epoch }))].sort(
        (left, right) => left.first - right.first,
      );
      this.#epoch = epoch;
    } else {
      const { target, slots } = call.request;
      if (shard.outgoing !== null) return 'busy';
      if (slotsWithout(slots, shard.owned).length > 0) return 'not-owner';
      if (shard.directory?.shards.some(({ number }) => number === target) !== true) return 'unknown-shard';
      shard.outgoing = { target, slots, phase: 'copying', problem: null };
    }
    return null;
  }

  /** @param serving the cluster ids of the groups that have a leader */
  round(serving: readonly string[]): void {
    const shards = serving.flatMap((clusterId) => this.shards.get(clusterId) ?? []);
    for (const source of shards) {
      const { outgoing } = source;
      if (outgoing?.phase === 'cancelling') source.outgoing = null;
      const target = shards.find(({ number }) => number === outgoing?.target);
      if (outgoing === null || outgoing.phase === 'cancelling' || target === undefined || this.problem !== null) continue;
      if (outgoing.phase === 'copying') source.outgoing = { ...outgoing, phase: 'sealed' };
      else this.#handOver(source, target, outgoing.slots);
    }
  }

  #handOver(source: FakeShard, target: FakeShard, slots: readonly SlotRange[]): void {
    const epoch = (this.#epoch += 1);
    target.owned = [...target.owned, ...slots.map((range) => ({ ...range, epoch }))].sort(
      (left, right) => left.first - right.first,
    );
    source.owned = source.owned.flatMap((claim) =>
      slotsWithout([claim], slots).map((range) => ({ ...range, epoch: claim.epoch })),
    );
    source.outgoing = null;
  }
}
