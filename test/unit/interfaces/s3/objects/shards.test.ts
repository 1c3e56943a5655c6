/** The replicated state of content in other shards (rule S26). */
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import type { ChunkCopies } from '../../../../../src/interfaces/s3/content/chunk-copies.ts';
import { redundanciesOf } from '../../../../../src/interfaces/s3/content/redundancies.ts';
import { ShardContent } from '../../../../../src/interfaces/s3/content/shard-content.ts';
import { ShardUpkeep } from '../../../../../src/interfaces/s3/content/shard-upkeep.ts';
import { INTENT_MS } from '../../../../../src/interfaces/s3/objects/blobs.ts';
import { blobsAfter, ownersOf } from '../../../../../src/interfaces/s3/objects/contents.ts';
import { blobsInShard, dropsOf, locationOfBlob, usedShards } from '../../../../../src/interfaces/s3/objects/locations.ts';
import { storedBlob } from '../../../../../src/interfaces/s3/objects/machine.ts';
import type { ObjectOperation, OperationReply } from '../../../../../src/interfaces/s3/objects/operations.ts';
import { objectOf, objectRow, rowsOf } from '../../../../../src/interfaces/s3/objects/records.ts';
import type { SpaceView } from '../../../../../src/base/space.ts';
import { Driver } from '../../../storage/keyspace/driver.ts';

const [X, Y, Z] = ['1', '2', '3'].map((digit) => digit.repeat(32)) as [string, string, string];
const [bucket, size] = ['files', 5000];
const common = { bucket, description: { headers: [] }, conditions: {}, etag: 'etag' };
const written = (id: string) => ({ id, holders: ['a'.repeat(16)], epoch: 0 });

class Shard {
  readonly driver = new Driver();
  readonly view = this.driver.state.spaces.view('objects');

  apply(operation: ObjectOperation): string | null {
    const payload = Buffer.from(JSON.stringify(operation));
    return (JSON.parse(String(this.driver.apply({ type: 'space', space: 'objects', payload })[0])) as OperationReply).rejection;
  }

  /** Stores a directory with the shards 0 to 2. */
  list(leaving?: number): void {
    const shards = [0, 1, 2].map((number) => ({
      number,
      members: ['m'],
      ...(number === leaving && { isLeaving: true as const }),
    }));
    const step = { type: 'directory', number: 0, directory: { id: 'id', shards }, claims: [] } as const;
    this.driver.apply({ type: 'shard', step, payload: Buffer.alloc(0) });
  }

  get garbage(): string[] {
    return [...rowsOf(this.view, 'garbage')].map(([, { id }]) => id);
  }
}

/** Shard 0 with an intent for the blob X in shard 1. */
function uploading(): Shard {
  const first = new Shard();
  first.list();
  first.apply({ type: 'create-bucket', bucket });
  first.apply({ type: 'begin', bucket, id: X, size, shard: 1 });
  return first;
}

function withObject(): Shard {
  const first = uploading();
  expect(first.apply({ type: 'put', ...common, key: 'x', content: written(X) })).toBeNull();
  return first;
}

test('a shard is used from the intent until it confirms the drop that follows the last reference', () => {
  expect([...usedShards(uploading().view)]).toEqual([[1, 1]]);
  const first = withObject();
  const modifiedMs = objectOf(first.view, { bucket, key: 'x' })!.head.modifiedMs;
  first.apply({ type: 'copy', ...common, key: 'y', source: { bucket, key: 'x', etag: 'etag', modifiedMs } });
  first.apply({ type: 'delete', ...common, key: 'x' });
  first.apply({ type: 'dropped', shard: 1, blobs: [X] });
  expect([[...dropsOf(first.view, 1)], [...blobsInShard(first.view, 1, '')]]).toEqual([[], [{ id: X, size }]]);
  first.apply({ type: 'delete', ...common, key: 'y' });
  expect([[...dropsOf(first.view, 1)], [...usedShards(first.view)], first.garbage]).toEqual([[X], [[1, 1]], []]);
  first.apply({ type: 'begin', bucket, id: Y, size, shard: 1 });
  for (let count = 0; count < 2; count += 1) first.apply({ type: 'dropped', shard: 1, blobs: [X] });
  expect([[...dropsOf(first.view, 1)], [...usedShards(first.view)]]).toEqual([[], [[1, 1]]]);
});

test('an expired intent is listed as a drop, and no object can contain its blob', () => {
  const first = uploading();
  first.driver.timeMs += INTENT_MS;
  first.apply({ type: 'expire', blobs: [X] });
  expect([...dropsOf(first.view, 1)]).toEqual([X]);
  expect(first.apply({ type: 'put', ...common, key: 'x', content: written(X) })).toBe('no-intent');
});

test('no upload begins in a shard that is leaving or not in the directory', () => {
  const first = uploading();
  first.list(2);
  const begin = (shard: number) => first.apply({ type: 'begin', bucket, id: Y, size, shard });
  expect([begin(2), begin(3), begin(1)]).toEqual(['changed', 'changed', null]);
});

test("the fence of shard 0 doesn't reject content that another shard has committed", () => {
  const first = uploading();
  first.apply({ type: 'fence' });
  expect(first.apply({ type: 'put', ...common, key: 'x', content: written(X) })).toBeNull();
});

test.each(['before', 'after'])('a drop that arrives %s the commit makes the blob garbage exactly once', (order) => {
  const owner = new Shard();
  owner.apply({ type: 'reserve', id: X, size });
  if (order === 'before') owner.apply({ type: 'drop', blobs: [X] });
  expect(owner.apply({ type: 'keep', content: written(X) })).toBe(order === 'before' ? 'no-intent' : null);
  for (let count = 0; count < 2; count += 1) owner.apply({ type: 'drop', blobs: [X] });
  expect([owner.garbage, blobsAfter(owner.view, '')]).toEqual([[X], []]);
});

test('a move drops the old copy, and a second move of that copy is rejected', () => {
  const first = withObject();
  for (const id of [Y, Z]) first.apply({ type: 'reserve', id, size, shard: 2 });
  expect([Y, Z].map((copy) => first.apply({ type: 'move', id: X, from: X, content: written(copy) }))).toEqual([null, 'changed']);
  expect(locationOfBlob(first.view, X)).toEqual({ shard: 2, copy: Y });
  expect([[...dropsOf(first.view, 1)], [...blobsInShard(first.view, 1, '')]]).toEqual([[X], []]);
  first.apply({ type: 'delete', ...common, key: 'x' });
  expect([...dropsOf(first.view, 2)]).toEqual([Y]);
});

test('a copy that is too short, or whose blob was deleted meanwhile, is rejected', () => {
  const first = withObject();
  first.apply({ type: 'reserve', id: Y, size });
  expect(first.apply({ type: 'move', id: X, from: X, content: { ...written(Y), size: size - 1 } })).toBe('malformed');
  first.apply({ type: 'delete', ...common, key: 'x' });
  expect(first.apply({ type: 'move', id: X, from: X, content: written(Y) })).toBe('changed');
});

test('a blob that has moved to shard 0 is archived, named and deleted like its other blobs', () => {
  const first = withObject();
  const move = { type: 'move', id: X, from: X, content: written(Y) } as const;
  first.apply({ type: 'reserve', id: Y, size });
  first.apply(move);
  expect([storedBlob(first.view, Y), ...blobsAfter(first.view, '')]).toEqual([
    { id: Y, size },
    { id: Y, size },
  ]);
  expect(ownersOf(first.view, (id) => id === Y)).toEqual([{ bucket, key: 'x' }]);
  first.apply({ type: 'delete', ...common, key: 'x' });
  expect([first.garbage, first.view.table('locations').size]).toEqual([[Y], 0]);
});

test('a listing of objects with many parts lets other work run, and a deleted blob is not lost', async () => {
  const first = withObject();
  const head = { headers: [], size, etag: 'etag', modifiedMs: 0 };
  const rowWith = (id: string) => ({ value: objectRow({ head, content: Array.from({ length: 1000 }, () => ({ id, size })) }) });
  const schedule = jest.fn((delayMs: number, run: () => void) => setTimeout(run, delayMs));
  const copies = {
    isSearching: false,
    clock: { schedule },
    space: { voterIds: [], memberIds: [], read: (read: (view: SpaceView) => unknown) => Promise.resolve(read(first.view)) },
    shards: { lackingIn: () => Promise.resolve(new Map([[X, 'reduced']])) },
  } as unknown as ChunkCopies;
  const rows = [...Array.from({ length: 29 }, () => rowWith(X)), rowWith(Y)];
  expect(await redundanciesOf(copies, rows)).toEqual([...Array.from({ length: 29 }, () => 'reduced'), 'full']);
  expect(schedule.mock.calls.length).toBeGreaterThan(3);
});

test('a shard that hangs does not hold up the drops of another', async () => {
  const first = uploading();
  const copies = {
    space: { service: { isLeader: true }, local: first.view, write: (operation: ObjectOperation) => first.apply(operation) },
    shards: { askAny: (shard: number) => (shard === 1 ? new Promise(() => undefined) : Promise.resolve({})) },
  } as unknown as ChunkCopies;
  const upkeep = new ShardUpkeep(copies, () => undefined);
  first.apply({ type: 'abandon', id: X });
  for (const id of [Y, Z]) {
    first.apply({ type: 'begin', bucket, id, size, shard: 2 });
    first.apply({ type: 'abandon', id });
    await upkeep.drop(first.view);
    await setImmediate();
    expect([...usedShards(first.view).keys()]).toEqual([1]);
  }
});

test('a shard that still uses PrimaryReplica accepts no content', async () => {
  const node = { config: { shard: 1 }, serving: { replica: { protocol: { isAsynchronous: true } } } };
  const content = new ShardContent({ node } as unknown as ChunkCopies);
  const replies = [await content.answer({ type: 'probe', size }), await content.receive(X, Readable.from([]))];
  for (const { failure } of replies) expect(failure?.message).toContain('PrimaryReplica');
});
