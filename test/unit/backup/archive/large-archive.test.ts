/** Archives whose snapshots have more parts than a page of a listing. */
import { expect, jest, test } from '@jest/globals';
import { Archive, manifestName, partName } from '../../../../src/backup/archive/archive.ts';
import { bucketPages } from '../../../../src/backup/archive/buckets/calls.ts';
import { namesIn } from '../../../../src/backup/archive/store.ts';
import type { Page } from '../../../../src/backup/archive/store.ts';
import { folderOf, manifestSchema } from '../../../../src/backup/archive/timeline.ts';
import type { Manifest } from '../../../../src/backup/archive/timeline.ts';
import { FIRST_GENERATION } from '../../../../src/base/ids.ts';
import { ScratchFile } from '../../../../src/replication/log/scratch-pages.ts';

const HOUR_MS = 3_600_000;
const PAGE_SIZE = 50;

/** How a server treats the name from which a listing should start. */
type Start = 'after it' | 'at it' | 'anywhere' | 'after it, in no order';

class Bucket {
  readonly files = new Map<string, Buffer>();
  lists = 0;

  add(hour: number, parts: number, generation = FIRST_GENERATION): Manifest {
    const timeMs = hour * HOUR_MS;
    const manifest = manifestSchema.parse({
      id: `${timeMs}-a`,
      clusterId: 'orders',
      generation,
      requests: [],
      index: hour,
      stateHash: '',
      timeMs,
      verifiedAtMs: timeMs,
      keys: 0,
      parts,
      bytes: 0,
    });
    const bytes = Buffer.from(JSON.stringify(manifest));
    this.files.set(manifestName(manifest), bytes);
    for (let part = 0; part < parts; part += 1) this.files.set(partName(manifest, part), bytes);
    return manifest;
  }

  addChunks(folder: string, count: number): readonly string[] {
    const names = Array.from({ length: count }, (_, at) => `${folder}/chunks/plain/${at.toString(16).padStart(32, '0')}.0`);
    for (const name of names) this.files.set(name, Buffer.alloc(0));
    return names;
  }

  async open(start: Start = 'after it'): Promise<Archive> {
    const { files } = this;
    const pages = (prefix: string, after = ''): AsyncIterable<Page> => {
      const isListed = (name: string): boolean => start === 'anywhere' || name > after || (start === 'at it' && name === after);
      const names = [...files.keys()].filter((name) => name.startsWith(prefix) && isListed(name)).sort();
      if (start === 'after it, in no order') names.reverse();
      return bucketPages(async () => {
        this.lists += 1;
        return { names: names.splice(0, PAGE_SIZE), token: names[0] ?? '' };
      });
    };
    const archive = new Archive({
      location: 'memory',
      pages,
      list: (folder = '', after) => namesIn(pages(folder, after)),
      get: async (name) => files.get(name) ?? null,
      put: async (name, bytes) => void files.set(name, bytes),
      remove: async (name) => void files.delete(name),
    });
    await archive.refresh('orders');
    return archive;
  }
}

const hoursIn = ({ timelines }: Archive): readonly number[] =>
  timelines.flatMap(({ backups }) => backups.map(({ index }) => index)).sort((left, right) => left - right);

test('the calls of a listing do not grow with the size of the backups', async () => {
  const listsFor = async (parts: number): Promise<number> => {
    const bucket = new Bucket();
    for (let hour = 1; hour <= 8; hour += 1) bucket.add(hour, parts);
    expect(hoursIn(await bucket.open())).toHaveLength(8);
    return bucket.lists;
  };
  expect(await listsFor(5000)).toBe(await listsFor(200));
});

test.each<Start>(['after it', 'at it', 'anywhere', 'after it, in no order'])(
  'any missing part is noticed, and so is its return, if a listing from a name starts %s',
  async (start) => {
    const bucket = new Bucket();
    const [, backup] = [
      bucket.add(3, 3),
      bucket.add(4, 301),
      bucket.add(5, PAGE_SIZE),
      bucket.add(6, 120, { ...FIRST_GENERATION, number: 2 }),
    ];
    const archive = await bucket.open(start);
    for (const part of [0, 150, 200, 300, 99]) {
      for (let round = 0; round < 6; round += 1) {
        await archive.refresh('orders');
        expect(hoursIn(archive)).toEqual([3, 4, 5, 6]);
      }
      bucket.files.delete(partName(backup, part));
      for (let round = 0; round < 6; round += 1) await archive.refresh('orders');
      expect(hoursIn(archive)).toEqual([3, 5, 6]);
      bucket.add(4, 301);
    }
  },
);

test('all parts of expired and abandoned snapshots are removed, but none that an archiver may be writing', async () => {
  const bucket = new Bucket();
  const [expired, base, abandoned, newest, running] = [
    bucket.add(3, 200),
    bucket.add(4, 200),
    bucket.add(5, 200),
    bucket.add(6, 200),
    bucket.add(7, 200),
  ];
  for (const backup of [abandoned, running]) bucket.files.delete(manifestName(backup));
  const archive = await bucket.open();
  const filesAt = async (hour: number): Promise<readonly number[]> => {
    await archive.prune(archive.timeline(folderOf(base)), base.timeMs, [], hour * HOUR_MS);
    return [expired, base, abandoned, newest, running].map(
      ({ id }) => [...bucket.files.keys()].filter((name) => name.includes(id)).length,
    );
  };
  expect(await filesAt(7)).toEqual([0, 201, 200, 201, 200]);
  expect(await filesAt(8)).toEqual([0, 201, 0, 201, 200]);
  expect(await filesAt(32)).toEqual([0, 201, 0, 201, 0]);
});

test('a backup does not expire in favour of one that lacks a part', async () => {
  const bucket = new Bucket();
  const [, older, incomplete] = [bucket.add(2, 500), bucket.add(3, 500), bucket.add(4, 500)];
  bucket.files.delete(partName(incomplete, 99));
  const archive = await bucket.open();
  for (let round = 0; round < 2; round += 1) {
    await archive.prune(archive.timeline(folderOf(older)), 5 * HOUR_MS);
    await archive.refresh('orders');
  }
  expect(hoursIn(archive)).toEqual([3]);
});

test('the calls of a periodic listing do not grow with the chunks of any shard, or with revisions', async () => {
  const listsFor = async (count: number): Promise<number> => {
    const bucket = new Bucket();
    const folder = folderOf(bucket.add(1, 1));
    const own = bucket.addChunks(folder, count);
    bucket.addChunks(`orders/shards/other-${folder}`, count);
    for (let at = 0; at < count; at += 1) bucket.files.set(`orders/revisions/zurich/${at}`, Buffer.alloc(0));
    const archive = await bucket.open();
    bucket.lists = 0;
    await archive.refresh('orders', undefined, 2);
    expect([hoursIn(archive), [...archive.chunks.names()]]).toEqual([[1], own]);
    return bucket.lists;
  };
  expect(await listsFor(2000)).toBe(await listsFor(200));
});

test.each<Start>(['after it', 'at it', 'anywhere', 'after it, in no order'])(
  'periodic listings notice missing and new chunks, if a listing from a name starts %s',
  async (start) => {
    const bucket = new Bucket();
    const folder = folderOf(bucket.add(1, 1));
    bucket.addChunks(folder, 300);
    const archive = await bucket.open(start);
    const earlier = archive.chunks.names();
    const names = bucket.addChunks(folder, 320);
    for (const name of names.filter((_, at) => at % 7 === 0)) bucket.files.delete(name);
    for (let round = 0; round < 3; round += 1) await archive.refresh('orders', undefined, 2);
    const exists = (name: string): boolean => bucket.files.has(name);
    expect([[...archive.chunks.names()], [...earlier]]).toEqual([names.filter(exists), names.slice(0, 300).filter(exists)]);
  },
);

test('the names of many chunks go to the scratch space; if that fails, none is used until the next listing', async () => {
  const bucket = new Bucket();
  const backup = bucket.add(1, 1);
  const archive = await bucket.open();
  bucket.addChunks(folderOf(backup), 130_000);
  const write = jest.spyOn(ScratchFile.prototype, 'write').mockImplementation(() => {
    throw new Error('no space left');
  });
  await expect(archive.refresh('orders').finally(() => write.mockRestore())).rejects.toThrow('scratch space');
  await expect(archive.blobsFrom(backup)).rejects.toThrow('scratch space');
  await archive.refresh('orders', undefined, 2);
  expect((await archive.blobsFrom(backup)).length).toBe(130_000);
});
