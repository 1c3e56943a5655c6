/** Does for the shards of a site what the operator and the S3 API do. */
import { planShards } from '../../../src/operator/plan/shards/slot-moves.ts';
import type { ShardObservation, ShardPlan } from '../../../src/operator/plan/shards/slot-moves.ts';
import { allBlocks, chunksOf, sealBlocks } from '../../../src/interfaces/s3/chunks/blocks.ts';
import { ObjectSpace } from '../../../src/interfaces/s3/content/object-space.ts';
import { epochOf } from '../../../src/interfaces/s3/objects/blobs.ts';
import { dropsOf, usedShards } from '../../../src/interfaces/s3/objects/locations.ts';
import type { ObjectOperation } from '../../../src/interfaces/s3/objects/operations.ts';
import { firstOf } from '../../../src/interfaces/s3/objects/records.ts';
import type { Blob } from '../../../src/interfaces/s3/objects/records.ts';
import { ByteSource } from '../../../src/system/byte-source.ts';
import { send } from '../shards/operator.ts';
import { contentOf } from './world.ts';
import type { Site, TwoSites } from './world.ts';

export const BUCKET = 'files';

/** One reconcile of a primary. Null on a standby. */
export async function reconcile(world: TwoSites, site: Site, shards: number): Promise<ShardPlan | null> {
  const { role, followedShards } = site.report;
  if (role !== 'Primary') return null;
  const observe = async (number: number): Promise<ShardObservation> => {
    const status = await site.call(site.leaderOf(number), (backend) => backend.status(true)).catch(() => null);
    const report = status?.confirmed === true ? (status.shard ?? null) : null;
    const isAwaited = number > 0 && report?.directory === null && followedShards?.includes(number) === false;
    const members = isAwaited ? [] : site.membersOf(number).map(({ name }) => name);
    return {
      number,
      members,
      report: isAwaited ? null : report,
      dataBytesMax: world.limits.dataBytesMax,
      featureLevel: 5,
      isSettled: true,
    };
  };
  const plan = planShards(await Promise.all(site.shards.map(observe)), { shards, movesMax: 1 });
  await Promise.all(
    plan.calls.map((call) => site.call(site.leaderOf(call.shard), (backend) => send(backend, call)).catch(() => null)),
  );
  return plan;
}

/** @throws unless it has taken effect */
export async function change(site: Site, shard: number, operation: ObjectOperation): Promise<void> {
  const { rejection } = await site.call(site.leaderOf(shard), (_, node) => new ObjectSpace(node).write(operation));
  if (rejection !== null) throw new Error(rejection);
}

async function* bytesOf({ id, size }: Blob): AsyncGenerator<Buffer> {
  yield Buffer.alloc(size, id);
}

/** The steps of an upload whose content goes to this shard. Its ETag is the ID of the blob. @throws unless it is acknowledged */
export async function upload(site: Site, shard: number, key: string, blob: Blob): Promise<void> {
  if (site.leaderOf(shard)?.node?.readiness().ready !== true) throw new Error('the shard is not ready');
  if (shard !== 0) await change(site, shard, { type: 'reserve', ...blob });
  await change(site, 0, { type: 'begin', bucket: BUCKET, ...blob, ...(shard !== 0 && { shard }) });
  const written = await Promise.allSettled(
    site.membersOf(shard).map((machine) =>
      site.call(machine, async (_, node) => {
        const store = await contentOf(node).store();
        for (const chunk of chunksOf(blob)) await store.write(chunk, sealBlocks(chunk, new ByteSource(bytesOf(blob))));
        return store.memberId;
      }),
    ),
  );
  const holders = written.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
  if (holders.length < 2) throw new Error('no majority has the content');
  const content = { ...blob, holders, epoch: epochOf(site.leaderOf(shard)!.node!.serving!.replica.state.spaces.view('objects')) };
  if (shard !== 0) await change(site, shard, { type: 'keep', content });
  await change(site, 0, {
    type: 'put',
    bucket: BUCKET,
    key,
    description: { headers: [] },
    conditions: {},
    etag: blob.id,
    content,
  });
}

/** Passes the drops of shard 0 on to the other shards. */
export async function drop(site: Site): Promise<void> {
  const view = site.state?.spaces.view('objects');
  const drops = view ? [...usedShards(view).keys()].map((shard) => ({ shard, blobs: firstOf(dropsOf(view, shard), 100) })) : [];
  for (const { shard, blobs } of drops.filter((each) => each.blobs.length > 0)) {
    await change(site, shard, { type: 'drop', blobs });
    await change(site, 0, { type: 'dropped', shard, blobs });
  }
}

/** How many members have the right content. */
export async function copiesOf(site: Site, shard: number, blob: Blob): Promise<number> {
  const read = await Promise.allSettled(
    site.membersOf(shard).map((machine) =>
      site.call(machine, async (_, node) => {
        const [store, pieces] = [await contentOf(node).store(), [] as Buffer[]];
        for (const chunk of chunksOf(blob))
          for await (const { content } of store.read(chunk, allBlocks(chunk))) pieces.push(...content);
        return Buffer.concat(pieces).equals(Buffer.alloc(blob.size, blob.id));
      }),
    ),
  );
  return read.filter((each) => each.status === 'fulfilled' && each.value).length;
}
