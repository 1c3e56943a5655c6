import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { FEATURE_LEVEL_MAX } from '../../../../src/base/build.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { openSnapshotFiles } from '../../../../src/replication/log/snapshot-files.ts';
import type { SnapshotFiles, StoredSnapshot } from '../../../../src/replication/log/snapshot-files.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import type { Operation, SimulatedDiskOptions } from '../../../support/simulated-disk.ts';
import { HOP } from './crash-sweep.ts';
import { baseAt } from './member.ts';

const header = (index: number) => ({ base: baseAt(index, 2), featureLevel: FEATURE_LEVEL_MAX });

interface Place {
  readonly disk: SimulatedDisk;
  readonly files: SnapshotFiles;
  readonly reported: string[];
}

async function openOn(disk: SimulatedDisk): Promise<Place> {
  await disk.makeFolder('snapshots');
  await disk.syncFolder('');
  const reported: string[] = [];
  const files = await openSnapshotFiles({
    disk,
    folder: 'snapshots',
    damaged: (file, message) => reported.push(`${file}: ${message}`),
  });
  return { disk, files, reported };
}

const fresh = (): Promise<Place> => openOn(new SimulatedDisk(HOP));

async function bodyOf(files: SnapshotFiles, snapshot: StoredSnapshot): Promise<Buffer[]> {
  const chunks: Buffer[] = [];
  for await (const chunk of files.chunks(snapshot)) chunks.push(chunk);
  return chunks;
}

describe('writing and reading', () => {
  test('the chunks can be read as they were written, and survive a power failure', async () => {
    const { disk, files } = await fresh();
    const chunks = [Buffer.from('one'), Buffer.alloc(0), Buffer.alloc(700_000, 2), Buffer.from('three')];
    const stored = await files.write(header(7), chunks);
    const after = await openOn(disk.afterCrash(new SeededRandom(1), 'lose-all', HOP));
    const newest = await after.files.newest();
    expect(newest).toEqual(stored);
    expect(newest?.header).toEqual(header(7));
    const expected = chunks.filter(({ length }) => length > 0);
    const body = await bodyOf(after.files, stored);
    expect(body.map(({ length }) => length)).toEqual(expected.map(({ length }) => length));
    expect(Buffer.concat(body).equals(Buffer.concat(expected))).toBe(true);
  });

  test('other work can run between the chunks', async () => {
    const { files } = await openOn(new SimulatedDisk());
    let turns = 0;
    let isDone = false;
    const count = (): void => {
      turns += 1;
      if (!isDone) setImmediate(count);
    };
    setImmediate(count);
    await files.write(
      header(1),
      Array.from({ length: 20 }, () => Buffer.alloc(300_000)),
    );
    isDone = true;
    expect(turns).toBeGreaterThanOrEqual(20);
  });

  test('a failing source leaves nothing behind', async () => {
    const { disk, files } = await fresh();
    const failing = function* (): Generator<Uint8Array> {
      yield Buffer.from('one');
      throw new Error('out of state');
    };
    await expect(files.write(header(1), failing())).rejects.toThrow('out of state');
    expect(await disk.list('snapshots')).toEqual([]);
  });

  test('leftovers of a crash are removed', async () => {
    const { disk } = await fresh();
    await disk.open('snapshots/1.snapshot.new', { create: true });
    await openOn(disk);
    expect(await disk.list('snapshots')).toEqual([]);
  });

  test('only the retained snapshot stays', async () => {
    const { disk, files } = await fresh();
    await files.write(header(1), [Buffer.from('old')]);
    const kept = await files.write(header(2), [Buffer.from('new')]);
    await files.retainNewest();
    expect(await disk.list('snapshots')).toEqual([kept.file]);
  });
});

test('a snapshot that is finished after a newer one is deleted, and the newer one stays', async () => {
  const { disk, files } = await fresh();
  const received = await files.write(header(9), [Buffer.from('received')]);
  await files.write(header(4), [Buffer.from('own')]);
  await files.retainNewest();
  expect(await disk.list('snapshots')).toEqual([received.file]);
});

describe('damage', () => {
  test('a damaged snapshot is skipped in favour of an older one, and reported once', async () => {
    const { disk, files } = await fresh();
    const older = await files.write(header(1), [Buffer.from('older')]);
    const newer = await files.write(header(2), [Buffer.from('newer')]);
    disk.flipBit(`snapshots/${newer.file}`, newer.fileBytes - 30, 2);
    const again = await openOn(disk);
    expect(await again.files.newest()).toEqual(older);
    expect(await again.files.newest()).toEqual(older);
    expect(again.reported).toHaveLength(1);
    expect(await disk.exists(`snapshots/${newer.file}`)).toBe(true);
  });

  test('S16: a later format is skipped and named', async () => {
    const { disk, files } = await fresh();
    const stored = await files.write({ ...header(1), featureLevel: FEATURE_LEVEL_MAX + 1 }, [Buffer.from('later')]);
    const again = await openOn(disk);
    expect(await again.files.newest()).toBeNull();
    expect(again.reported.join()).toContain(`${stored.file}: unsupported snapshot format ${FEATURE_LEVEL_MAX + 1}`);
  });

  test('no snapshot with a flipped bit or a missing end is accepted', async () => {
    const { disk, files } = await fresh();
    const stored = await files.write(header(1), [Buffer.from('one'), Buffer.from('two')]);
    const path = `snapshots/${stored.file}`;
    for (let at = 0; at < stored.fileBytes; at += 1) {
      const rotten = disk.fork(HOP);
      rotten.flipBit(path, at, at % 8);
      expect(await (await openOn(rotten)).files.newest()).toBeNull();
      const short = disk.fork(HOP);
      short.shorten(path, at);
      expect(await (await openOn(short)).files.newest()).toBeNull();
    }
  });

  test('random bytes instead of a snapshot are skipped without an exception', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), fc.boolean(), async (bytes, isMarked) => {
        const { disk } = await fresh();
        const file = await disk.open('snapshots/0000000000000001-0000000000000001.snapshot', { create: true });
        await file.write(0, isMarked ? [Buffer.from('QRT-SNAP\x01\x00'), bytes] : [bytes]);
        expect(await (await openOn(disk)).files.newest()).toBeNull();
      }),
      { numRuns: 100 },
    );
  });

  test('damage after the verification is detected while reading', async () => {
    const { disk, files } = await fresh();
    const stored = await files.write(header(1), [Buffer.from('one'), Buffer.from('two')]);
    disk.flipBit(`snapshots/${stored.file}`, stored.fileBytes - 26, 0);
    await expect(bodyOf(files, stored)).rejects.toMatchObject({ code: 'SNAPSHOT_DAMAGED' });
  });
});

describe('a failing disk', () => {
  /** Injects faults into reads of a file's contents, but not into the first read operation, which opens the file. */
  const bytesOf = (suffix: string, codeOf: () => string | null): NonNullable<SimulatedDiskOptions['fault']> => {
    let isOpen = false;
    return ({ kind, path }) => {
      if (kind !== 'read' || !path.endsWith(suffix)) return null;
      const wasOpen = isOpen;
      isOpen = true;
      return wasOpen ? codeOf() : null;
    };
  };

  test('S11: a read error is not damage: the snapshot is neither skipped nor reported as damaged', async () => {
    const { disk, files } = await fresh();
    const stored = await files.write(header(1), [Buffer.from('one')]);
    const failing = await openOn(disk.fork({ ...HOP, fault: bytesOf('.snapshot', () => 'ENXIO') }));
    await expect(failing.files.newest()).rejects.toMatchObject({ name: 'DiskError', code: 'ENXIO' });
    expect(failing.reported).toEqual([]);
    await expect(bodyOf(failing.files, stored)).rejects.toMatchObject({ name: 'DiskError', code: 'ENXIO' });
  });

  test('S11: for the scrubber, wrong data and EIO are damage, and EBUSY is not', async () => {
    const { disk, files } = await fresh();
    expect(await files.scrubNewest(async () => undefined)).toBeNull();
    const stored = await files.write(header(1), [Buffer.from('one')]);
    const path = `snapshots/${stored.file}`;
    let code: string | null = null;
    const fault = ({ kind, path: at }: Operation) => (kind === 'read' && at === path ? code : null);
    const other = await openOn(disk.fork({ ...HOP, fault }));
    const scrubFailingWith = async (name: string | null) => {
      const found = other.files.scrubNewest(async () => {
        code = name;
      });
      return found.finally(() => (code = null));
    };
    expect(await scrubFailingWith(null)).toBeNull();
    await expect(scrubFailingWith('EBUSY')).rejects.toMatchObject({ code: 'EBUSY' });
    expect(await scrubFailingWith('EIO')).toMatchObject({ file: path });
    other.disk.flipBit(path, stored.fileBytes - 26, 0);
    expect(await other.files.newest()).toBeNull();
  });

  test('a snapshot that was deleted by another process is no longer the newest', async () => {
    const { disk, files } = await fresh();
    const older = await files.write(header(1), [Buffer.from('older')]);
    const newer = await files.write(header(2), [Buffer.from('newer')]);
    expect(await files.newest()).toEqual(newer);
    await disk.remove(`snapshots/${newer.file}`);
    expect(await files.newest()).toEqual(older);
  });
});

test('the memory of a chunk may be reused for the next one', async () => {
  const { files } = await openOn(new SimulatedDisk(HOP));
  const memory = Buffer.alloc(100_000);
  const fills = [1, 2, 3, 4, 5, 6];
  function* chunks(): Generator<Buffer> {
    for (const fill of fills) yield memory.fill(fill);
  }
  const body = await bodyOf(files, await files.write(header(1), chunks()));
  expect(Buffer.concat(body).equals(Buffer.concat(fills.map((fill) => Buffer.alloc(memory.length, fill))))).toBe(true);
});

test('a long file is synced in parts, so that syncs of the log do not wait for all of it', async () => {
  const operations: Operation[] = [];
  const disk = new SimulatedDisk({ ...HOP, beforeOperation: (operation) => void operations.push(operation) });
  const { files } = await openOn(disk);
  const chunk = Buffer.alloc(1024 * 1024);
  await files.write(
    header(1),
    Array.from({ length: 40 }, () => chunk),
  );
  const syncs = operations.filter(({ kind }) => kind === 'datasync');
  expect(syncs.length).toBeGreaterThanOrEqual(40);
});
