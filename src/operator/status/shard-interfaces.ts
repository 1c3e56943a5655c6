/** `status.interfaces` of a cluster with several shards. Shard 0 has the names of objects, and all shards have their content (S26). */
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import type { Facts } from '../plan/facts.ts';
import { reportOf } from '../plan/sharding.ts';
import { shardNumber } from '../render/names.ts';
import { interfacesStatusOf } from './interfaces.ts';

/** @param shards starting with shard 0 */
export function shardedInterfaces(shards: readonly Facts[]): StorageClusterStatus['interfaces'] {
  const [first, ...others] = shards.map((facts) => ({
    number: shardNumber(facts.cluster),
    interfaces: interfacesStatusOf(facts.observation).interfaces,
  }));
  const { s3, ...rest } = first?.interfaces ?? {};
  if (s3 === undefined) return first?.interfaces;
  // Sums without a shard that has content would claim that none of its chunks is lost.
  const used = shardsWithContent(shards[0]);
  if (others.some(({ number, interfaces }) => used.has(number) && interfaces?.s3 === undefined))
    return Object.keys(rest).length === 0 ? undefined : rest;
  const all = [s3, ...others.flatMap(({ interfaces }) => interfaces?.s3 ?? [])];
  const sumOf = (name: 'contentBytes' | 'chunksLackingCopies' | 'chunksLost'): number =>
    Math.min(
      Number.MAX_SAFE_INTEGER,
      all.reduce((sum, each) => sum + each[name], 0),
    );
  // The volume is the fullest one of all shards.
  const fullest = all.reduce((left, right) => ((right.freeBytes ?? Infinity) < (left.freeBytes ?? Infinity) ? right : left));
  const { freeBytes, volumeUsedBytes, volumeBytes } = fullest;
  return {
    ...rest,
    s3: {
      ...s3,
      ...(freeBytes !== undefined && { freeBytes, volumeUsedBytes, volumeBytes }),
      contentBytes: sumOf('contentBytes'),
      chunksLackingCopies: sumOf('chunksLackingCopies'),
      chunksLost: sumOf('chunksLost'),
    },
  };
}

/** The other shards in which shard 0 keeps content. Empty if it has no leader. */
export function shardsWithContent(first: Facts | undefined): ReadonlySet<number> {
  const listed = (first && reportOf(first)?.objectShards) ?? [];
  return new Set(listed.filter(({ blobs }) => blobs > 0).map(({ number }) => number));
}
