import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { link, mkdtemp, open, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { createHash } from 'node:crypto';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from 'node:child_process';
import { findLockHolder, lockFolder, LOCK_FILE } from '../../../../src/replication/log/folder-lock.ts';
import { openNodeDisk, openReadOnlyDisk, REMOVED_AT_ONCE_BYTES_MAX } from '../../../../src/replication/log/node-disk.ts';
import { FREED_BYTES_MAX } from '../../../../src/replication/log/open-files.ts';
import { entry, memberId, memoryOf, TestMember } from './member.ts';

let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-disk-'));
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

describe('a large file that is removed', () => {
  const FILE_BYTES = REMOVED_AT_ONCE_BYTES_MAX + 1000;

  beforeEach(async () => {
    await writeFile(join(folder, 'large'), '');
    await truncate(join(folder, 'large'), FILE_BYTES);
  });

  test('is freed in parts', async () => {
    const observer = await open(join(folder, 'large'));
    await openNodeDisk(folder).remove('large');
    expect(await openNodeDisk(folder).exists('large')).toBe(false);
    expect((await observer.stat()).size).toBeLessThanOrEqual(FREED_BYTES_MAX);
    await observer.close();
  });

  test('stays complete until its last reader closes it', async () => {
    const observer = await open(join(folder, 'large'));
    const [first, second] = [await openNodeDisk(folder).open('large'), await openNodeDisk(folder).open('large')];
    await openNodeDisk(folder).remove('large');
    await first.close();
    expect(await second.size()).toBe(FILE_BYTES);
    await second.close();
    expect((await observer.stat()).size).toBeLessThanOrEqual(FREED_BYTES_MAX);
    await observer.close();
  });

  test('stays complete under another name', async () => {
    await link(join(folder, 'large'), join(folder, 'kept'));
    await openNodeDisk(folder).remove('large');
    expect((await stat(join(folder, 'kept'))).size).toBe(FILE_BYTES);
  });
});

describe('the disk of a machine', () => {
  test('a member keeps its log, snapshot and identity after restarts', async () => {
    const disk = openNodeDisk(join(folder, 'data'));
    const first = await TestMember.open(disk);
    for (let index = 1; index <= 20; index += 1)
      await first.persist({ entries: [entry(index, 1, 300)], memory: [memoryOf(2, 1, index)] });
    await first.persist({ hardState: { term: 2, vote: memberId(2) }, truncateFrom: 15, entries: [entry(15, 2, 20_000)] });
    await first.snapshot(10, 1);
    await first.log.compact(10);
    await first.log.close();
    const second = await TestMember.open(disk);
    expect(second.folder.identity).toEqual(first.folder.identity);
    expect(second.recovered.state.base.index).toBe(10);
    expect(second.recovered.state.hardState).toEqual({ term: 2, vote: memberId(2) });
    expect(second.recovered.state.entries.map(({ index, term }) => [index, term])).toEqual([
      [11, 1],
      [12, 1],
      [13, 1],
      [14, 1],
      [15, 2],
    ]);
    expect(second.recovered.peerRecord).toEqual([memoryOf(2, 1, 20)]);
    await second.log.close();
  });

  test('more buffers than one system call accepts are written in order', async () => {
    const disk = openNodeDisk(folder);
    const file = await disk.open('many', { create: true });
    const chunks = Array.from({ length: 2500 }, (_, position) => Buffer.from([position % 251, 0]).subarray(0, position % 3));
    await file.write(4, chunks);
    await file.datasync();
    expect(await file.read(4, 10_000)).toEqual(Buffer.concat(chunks));
    expect(await file.size()).toBe(4 + Buffer.concat(chunks).length);
    await file.close();
  });

  test('errors contain the errno name', async () => {
    const disk = openNodeDisk(folder);
    await (await disk.open('there', { create: true })).close();
    await expect(disk.open('there', { create: true })).rejects.toMatchObject({ name: 'DiskError', code: 'EEXIST' });
    await expect(disk.open('absent')).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.rename('absent', 'elsewhere')).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(disk.syncFolder('absent')).rejects.toMatchObject({ code: 'ENOENT' });
  });

  test('a missing folder is an empty list, a missing file does not exist, and both can be removed', async () => {
    const disk = openNodeDisk(folder);
    expect(await disk.list('absent')).toEqual([]);
    expect(await disk.exists('absent')).toBe(false);
    await disk.remove('absent');
    await disk.makeFolder('a/b');
    await disk.syncFolder('a');
    expect(await disk.list('')).toEqual(['a']);
    await disk.remove('a');
    expect(await disk.exists('a/b')).toBe(false);
    const { freeBytes, totalBytes } = await disk.space();
    expect(freeBytes).toBeGreaterThan(0);
    expect(totalBytes).toBeGreaterThanOrEqual(freeBytes);
  });
});

describe('a disk opened for reading', () => {
  test('reads existing files, and rejects all changes', async () => {
    const written = openNodeDisk(folder);
    const file = await written.open('there', { create: true });
    await file.write(0, [Buffer.from('as it was')]);
    await file.close();
    const disk = openReadOnlyDisk(folder);
    const same = await disk.open('there');
    expect((await same.read(0, 100)).toString()).toBe('as it was');
    await expect(same.write(0, [Buffer.from('X')])).rejects.toMatchObject({ name: 'DiskError', code: 'EBADF' });
    await same.close();
    for (const change of [
      () => disk.open('new', { create: true }),
      () => disk.makeFolder('new'),
      () => disk.rename('there', 'elsewhere'),
      () => disk.remove('there'),
      () => disk.syncFolder(''),
    ]) {
      await expect(change()).rejects.toMatchObject({ code: 'EROFS' });
    }
    expect(await disk.list('')).toEqual(['there']);
    expect(await readFile(join(folder, 'there'), 'utf8')).toBe('as it was');
  });

  test('reports a file that cannot be checked as an error, not as missing', async () => {
    await writeFile(join(folder, 'file'), '');
    const disk = openReadOnlyDisk(folder);
    await expect(disk.list('file')).rejects.toMatchObject({ code: 'ENOTDIR' });
    await expect(disk.exists('file/inside')).rejects.toMatchObject({ code: 'ENOTDIR' });
  });
});

describe('the lock of a data folder', () => {
  const holder = async (changes: object): Promise<void> => {
    const own = JSON.parse(await readFile(join(folder, 'mine'), 'utf8')) as object;
    await writeFile(join(folder, LOCK_FILE), JSON.stringify({ ...own, ...changes }));
  };

  beforeEach(async () => {
    const lock = await lockFolder(folder);
    if (!lock.ok) throw new Error('an empty folder is free');
    // Like the file of a process without the lock of the kernel.
    const own = JSON.parse(await readFile(join(folder, LOCK_FILE), 'utf8')) as object;
    await writeFile(join(folder, 'mine'), JSON.stringify({ ...own, inode: undefined }));
    await lock.value.release();
  });

  test('rejects a second lock and names the holder until the first is released', async () => {
    const first = await lockFolder(folder);
    expect(first.ok).toBe(true);
    expect(await lockFolder(folder)).toMatchObject({ ok: false, reason: { holder: { pid: process.pid, host: hostname() } } });
    if (first.ok) await first.value.release();
    expect((await lockFolder(folder)).ok).toBe(true);
  });

  test('can be taken only once at a time', async () => {
    const outcomes = await Promise.all(Array.from({ length: 5 }, () => lockFolder(folder)));
    expect(outcomes.filter(({ ok }) => ok)).toHaveLength(1);
  });

  test('is taken over if its process has ended', async () => {
    const child = spawn(process.execPath, ['-e', '']);
    await new Promise((resolve) => child.once('exit', resolve));
    await holder({ pid: child.pid });
    expect((await lockFolder(folder)).ok).toBe(true);
  });

  test('is taken over if its process id was reused, or if the machine has restarted', async () => {
    await holder({ startTime: '1' });
    const first = await lockFolder(folder);
    expect(first.ok).toBe(true);
    if (first.ok) await first.value.release();
    await holder({ boot: 'before' });
    expect((await lockFolder(folder)).ok).toBe(true);
  });

  test('is respected if its holder seems to be gone, as it does from another container', async () => {
    const lock = await lockFolder(folder);
    await holder({ startTime: '1' });
    expect(await lockFolder(folder)).toMatchObject({ ok: false, reason: { message: expect.stringContaining('is in use') } });
    await rm(join(folder, LOCK_FILE));
    expect(await findLockHolder(folder)).toMatchObject({ holder: null });
    if (lock.ok) await lock.value.release();
    expect((await lockFolder(folder)).ok).toBe(true);
  });

  test('is taken over from a crashed container of this machine that had another host name', async () => {
    const lock = await lockFolder(folder);
    const left = { ...(JSON.parse(await readFile(join(folder, LOCK_FILE), 'utf8')) as object), host: 'container' };
    if (lock.ok) await lock.value.release();
    await writeFile(join(folder, LOCK_FILE), JSON.stringify({ ...left, boot: 'of another machine' }));
    expect((await lockFolder(folder)).ok).toBe(false);
    await writeFile(join(folder, LOCK_FILE), JSON.stringify(left));
    expect((await lockFolder(folder)).ok).toBe(true);
  });

  test('is taken over if a crash left it empty', async () => {
    await writeFile(join(folder, LOCK_FILE), '');
    expect((await lockFolder(folder)).ok).toBe(true);
  });

  test('is rejected if another host has it, and the error names the file to remove', async () => {
    await holder({ host: 'elsewhere' });
    const outcome = await lockFolder(folder);
    expect(outcome.ok ? '' : outcome.reason.message).toContain(join(folder, LOCK_FILE));
  });

  test.each([
    ['null', 'null'],
    ['a number', '7'],
    ['an unrelated object', '{"pid":1}'],
    ['a process id that is not a number', '{"host":"h","boot":null,"pid":"1","startTime":null}'],
    ['a boot id that is a number', '{"host":"h","boot":7,"pid":1,"startTime":null}'],
  ])('%s in the lock names no holder, so it is taken over', async (_, text) => {
    await writeFile(join(folder, LOCK_FILE), text);
    expect(await findLockHolder(folder)).toBeNull();
    expect((await lockFolder(folder)).ok).toBe(true);
  });

  test('is respected if the system reports neither boot ids nor start times', async () => {
    await writeFile(join(folder, LOCK_FILE), JSON.stringify({ host: 'elsewhere', boot: null, pid: 1, startTime: null }));
    expect(await lockFolder(folder)).toMatchObject({ ok: false, reason: { holder: { boot: null, startTime: null } } });
  });

  test('is taken over only once by simultaneous attempts', async () => {
    for (let round = 0; round < 20; round += 1) {
      await holder({ boot: 'before' });
      const outcomes = await Promise.all(Array.from({ length: 6 }, () => lockFolder(folder)));
      expect(outcomes.filter(({ ok }) => ok)).toHaveLength(1);
      for (const outcome of outcomes) if (outcome.ok) await outcome.value.release();
      expect((await openNodeDisk(folder).list('')).filter((name) => name.startsWith(LOCK_FILE))).toEqual([]);
    }
  });

  test('is taken over even if an earlier takeover was interrupted', async () => {
    await holder({ boot: 'before' });
    const stale = await readFile(join(folder, LOCK_FILE), 'utf8');
    const right = `${LOCK_FILE}.${createHash('sha256').update(stale).digest('hex').slice(0, 16)}`;
    await writeFile(join(folder, right), stale);
    expect((await lockFolder(folder)).ok).toBe(true);
    expect((await openNodeDisk(folder).list('')).filter((name) => name.startsWith(LOCK_FILE))).toEqual([LOCK_FILE]);
  });

  test('is rejected while another process is taking it over, and the error names that process', async () => {
    await holder({ boot: 'before' });
    const stale = await readFile(join(folder, LOCK_FILE), 'utf8');
    const right = `${LOCK_FILE}.${createHash('sha256').update(stale).digest('hex').slice(0, 16)}`;
    await writeFile(join(folder, right), await readFile(join(folder, 'mine')));
    expect(await lockFolder(folder)).toMatchObject({ ok: false, reason: { holder: { pid: process.pid } } });
    expect(await readFile(join(folder, LOCK_FILE), 'utf8')).toBe(stale);
  });

  test('reports its holder without being taken', async () => {
    expect(await findLockHolder(folder)).toBeNull();
    const lock = await lockFolder(folder);
    const found = await findLockHolder(folder);
    expect(found?.holder).toMatchObject({ pid: process.pid, host: hostname() });
    expect(found?.message).toContain(`process ${process.pid}`);
    if (lock.ok) await lock.value.release();
    expect(await findLockHolder(folder)).toBeNull();
    await holder({ boot: 'before' });
    expect(await findLockHolder(folder)).toBeNull();
    expect(await openNodeDisk(folder).exists(LOCK_FILE)).toBe(true);
  });

  test('reports a folder that cannot be locked or checked with the errno name, not as free', async () => {
    await expect(lockFolder(join(folder, 'absent'))).rejects.toMatchObject({ name: 'DiskError', code: 'ENOENT' });
    await expect(lockFolder(join(folder, 'mine'))).rejects.toMatchObject({ name: 'DiskError', code: 'ENOTDIR' });
    await expect(findLockHolder(join(folder, 'mine'))).rejects.toMatchObject({ name: 'DiskError', code: 'ENOTDIR' });
  });
});
