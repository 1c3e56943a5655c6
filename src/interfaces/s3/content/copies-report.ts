/** Reports the copies of chunks, and rejects removals that would endanger them (rule S26). Both work without the S3 API. */
import type { NodeObjects } from '../../../api/node-status.ts';
import { lackingCopies, lackingCopiesWithout, sumOver } from '../objects/copies.ts';
import type { NodeConfig } from '../../../member/settings/node-config.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import type { ObjectActivity } from './object-metrics.ts';
import { ObjectsError, ObjectSpace } from './object-space.ts';

/** Whether the member stores the content of objects. Outside of shard 0, it does so without serving the S3 API. */
export function storesContent({ shard, s3Port, chunkPort }: NodeConfig): boolean {
  return (shard === 0 ? s3Port : chunkPort) !== undefined;
}

/** Undefined if the cluster has never had a bucket, and this member doesn't store content. */
export function describeObjects(node: StorageNode, activity: ObjectActivity | undefined): NodeObjects | undefined {
  const view = node.serving?.replica.state.spaces.view('objects');
  if (!view || (view.bytes === 0 && !storesContent(node.config))) return undefined;
  const { memberIds, voterIds, isStandby, configurationIndex } = new ObjectSpace(node);
  const own = node.dataFolder.identity.memberId;
  const withoutCopies = sumOver(view, 'chunks', ({ holders }) => !memberIds.some((id) => holders.includes(id)));
  const described: NodeObjects = {
    buckets: view.table('buckets').size,
    objects: view.table('objects').size,
    uploads: view.table('uploads').size,
    chunks: sumOver(view, 'chunks'),
    chunkBytes: sumOver(view, 'bytes'),
    memoryBytes: view.bytes,
    missingChunks: sumOver(view, 'chunks', ({ holders }) => !holders.includes(own)),
    chunksLackingCopies: lackingCopies(view, voterIds),
    chunksWithoutCopies: activity && activity.searchedAs !== own ? 0 : withoutCopies,
    needed: memberIds.map((id) => ({ id, chunks: lackingCopiesWithout(view, voterIds, id) })).filter(({ chunks }) => chunks > 0),
    garbageBlobs: view.table('garbage').size,
    isFull: activity?.isFull ?? false,
  };
  if (!isStandby) return described;
  // The state counts the copies of the primary. Here, each member knows only its own files.
  const missing = activity?.missingOnStandby(own) ?? null;
  // Blobs that arrived after the pass are on a majority of the voters of that time. That only makes one removal safe.
  const isCurrent = activity?.standbyPass?.configurationIndex === configurationIndex;
  return {
    ...described,
    missingChunks: (isCurrent ? missing : null) ?? described.chunks,
    chunksLackingCopies: missing ?? 0,
    chunksWithoutCopies: 0,
    needed: [],
  };
}

/**
 * Why the leader must not remove this member now; null if it may. An uncommitted upload may rely on the copy of this member. The fence
 * rejects its commit, so the upload counts its copies again.
 */
export async function removalRefusal(
  node: StorageNode,
  id: string,
  ignoresChunkCopies = false,
): Promise<'chunks-lack-copies' | 'not-leader' | null> {
  const space = new ObjectSpace(node);
  if (describeObjects(node, undefined) === undefined) return null;
  if (!space.service.isLeader) return 'not-leader';
  // Only the operator sees what the other members of a standby have.
  if (space.isStandby) return null;
  try {
    await space.write({ type: 'fence' });
    if (ignoresChunkCopies) return null;
    return (await space.read((view) => lackingCopiesWithout(view, space.voterIds, id))) > 0 ? 'chunks-lack-copies' : null;
  } catch (error) {
    if (!(error instanceof ObjectsError)) throw error;
    return 'not-leader';
  }
}
