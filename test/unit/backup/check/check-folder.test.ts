import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { FolderCheck } from '../../../../src/backup/check/check-folder.ts';
import { readSnapshotFile } from '../../../../src/backup/snapshot-file.ts';
import { present } from '../../../../src/base/assert.ts';
import { PAGES_FILE } from '../../../../src/replication/log/data-folder.ts';
import { Collection } from '../../../../src/storage/keyspace/values/collection.ts';
import { valueBytes } from '../../../../src/storage/keyspace/values/value.ts';
import { runQuorate } from '../../../support/command-line.ts';
import { NodeGroup } from '../../../support/node-group.ts';

const KEYS = 30;
const valueOf = (key: number) => `value of ${key}.`.padEnd(1500, '-');
let [root, folder] = ['', ''];
beforeEach(() => void (folder = join((root = mkdtempSync(join(tmpdir(), 'quorate-check-'))), 'member-1')));
afterEach(() => rmSync(root, { recursive: true }));

/** A checkpoint with a flipped bit at each of these values, and a log with these commands. Returns the files. */
async function store(damaged: number[], ...logged: string[]) {
  const group = await NodeGroup.create(1);
  const member = present(group.leader(), 'elected');
  for (let key = 0; key < KEYS; key += 1) await group.run(member, 'SET', `k${key}`, valueOf(key), 'EX', '9999');
  await group.run(member, 'RPUSH', 'list\n', ...[50, 51, 52, 53, 54, 55].map(valueOf));
  await group.run(member, 'SET', 'long', valueOf(60).padEnd(80_000, '-'));
  let isTaken = false;
  void group
    .servingOf(member)
    .takeSnapshot()
    .then(() => (isTaken = true));
  await group.until('it has a checkpoint', () => isTaken);
  const offsets = damaged.map((key) => member.disk.contents(PAGES_FILE).indexOf(`value of ${key}.`));
  for (const line of logged) await group.run(member, ...line.split(' '));
  await group.kill(member);
  for (const offset of offsets) member.disk.flipBit(PAGES_FILE, offset, 1);
  const files = member.disk
    .listing()
    .map((line) => line.replace(/ .*/, ''))
    .map((name) => [join(folder, name), member.disk.contents(name)] as const);
  for (const [path, bytes] of files) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
  return files;
}

async function salvage() {
  const file = join(root, 'rest');
  const { code, out, err } = await runQuorate(['check', folder, '--json', '--save', file]);
  expect([code, err]).toEqual([6, expect.stringContaining('Saved')]);
  const saved = new Map<string, unknown>();
  for (const { key, value } of (await readSnapshotFile(file)).state.contents())
    saved.set(key.toString(), value instanceof Collection ? value.size : valueBytes(value).toString());
  return { saved, missing: (JSON.parse(out) as FolderCheck).damage.flatMap(({ missing }) => missing ?? []) };
}

test('an intact folder: its data with the log, and its largest keys as text', async () => {
  await store([], 'SET late 1');
  const { code, out } = await runQuorate(['check', folder]);
  expect([code, out]).toEqual([
    0,
    expect.stringMatching(/33 Redis keys.*largest .*"long", a string.*"list\\x0a", a list.*intact/s),
  ]);
});

test('it names a damaged range and a damaged value, saves all else, and changes nothing', async () => {
  const files = await store([7, 53]);
  const { saved, missing } = await salvage();
  const lostCount = KEYS + 1 - saved.size;
  expect(missing.sort()).toEqual([
    '"list\\x0a" among the keys of database 0',
    expect.stringMatching(`^${lostCount} of the keys of database 0, in the slots`),
  ]);
  expect([saved.has('k7'), lostCount < 3]).toEqual([false, true]);
  for (const [key, value] of saved)
    expect(value).toBe(key === 'long' ? valueOf(60).padEnd(80_000, '-') : valueOf(Number(key.slice(1))));
  for (const [path, bytes] of files) expect(readFileSync(path).equals(bytes)).toBe(true);
});

test('it saves later writes, although the member cannot replay them', async () => {
  await store([7], 'DEL k7', 'SET k7 new', 'SET late 1');
  const { saved, missing } = await salvage();
  expect([saved.get('k7'), saved.get('late'), missing.length]).toEqual(['new', '1', 1]);
});

test('it never makes a value from an edit of a lost one', async () => {
  await store([60], 'SET early 1', 'SETRANGE long 2 x', 'SET late 1');
  const { saved, missing } = await salvage();
  expect(['early', 'long', 'late'].filter((key) => saved.has(key))).toEqual(['early']);
  expect(missing.at(-1)).toMatch(/^the writes of the entries from/);
});

test('missing pages are damage, and another folder is a mistake', async () => {
  await store([]);
  rmSync(join(folder, PAGES_FILE));
  expect(await runQuorate(['check', folder])).toMatchObject({
    code: 6,
    out: expect.stringContaining('current/pages does not exist'),
  });
  expect(await runQuorate(['check', root])).toMatchObject({ code: 2, err: expect.stringContaining(`but ${folder} is`) });
});
