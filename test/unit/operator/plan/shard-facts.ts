/** The facts of single shards, for tests of the plans that concern several. */
import type { ShardReport } from '../../../../src/api/shards.ts';
import type { StorageCluster } from '../../../../src/api/storage-cluster.ts';
import { parseClusterId } from '../../../../src/base/ids.ts';
import { factsOf } from '../../../../src/operator/plan/facts.ts';
import type { Facts } from '../../../../src/operator/plan/facts.ts';
import type { Observation } from '../../../../src/operator/plan/observation.ts';
import { answered, CLUSTER_ID, freshStatus, healthy, SILENT, shardOf } from '../../../support/operator-observation.ts';
import { planShardRestores } from '../../../../src/operator/plan/backups/shard-restores.ts';
import type { RestoresPlan } from '../../../../src/operator/plan/backups/shard-restores.ts';

export function shardedCluster(spec: object, lostShards = ''): StorageCluster {
  const { cluster } = healthy(3, { shards: 3, ...spec }).shard;
  return { ...cluster, metadata: { ...cluster.metadata, annotations: { 'quorate.io/lost-shards': lostShards } } };
}

function asShard(number: number, observation: Observation): Facts {
  const facts = factsOf(observation);
  const clusterId = parseClusterId(`${CLUSTER_ID}.${number}`)!;
  const named = <Item extends { name: string }>(item: Item): Item => ({
    ...item,
    name: item.name.replace('-shard-0-', `-shard-${number}-`),
  });
  return {
    ...facts,
    identity: { ...facts.identity!, clusterId },
    configuration: { index: 1, members: facts.configuration!.members.map(named) },
    observation: { ...observation, members: observation.members.map(named) },
    shard: shardOf(facts.cluster, number),
  };
}

export function runningShard(number: number, report: Partial<ShardReport>): Facts {
  const whole = healthy(3);
  const shard = { number, directory: 'id', owned: [], load: [], outgoing: null, ...report };
  return asShard(number, { ...whole, leader: { ...whole.leader!, status: { ...whole.leader!.status, shard } } });
}

/** @param empty how many of its three members answer that they are empty; the others are silent */
export function lostShard(number: number, empty = 3): Facts {
  const observation = healthy(3, {}, (ordinal) => ({ node: ordinal < empty ? answered(freshStatus(ordinal, 2)) : SILENT }));
  return asShard(number, { ...observation, leader: null });
}

/** Plans the restores of these shards as parts of this cluster. */
export function restoresOf(cluster: StorageCluster, shards: readonly Facts[], isListComplete: boolean): RestoresPlan {
  const own = shards.map((facts) => ({ ...facts, cluster, shard: { ...facts.shard, cluster } }));
  return planShardRestores(cluster, own, isListComplete);
}
