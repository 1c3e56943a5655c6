import { mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { StoreFolder } from '../../../../src/tools/standalone/store-folder.ts';
import { CONFIG_HEADING, upgradeShortage } from '../../../../src/tools/standalone/upgrade-room.ts';

const MIB = 2 ** 20;
let folder: StoreFolder;

function addFile(name: string, mib: number) {
  const path = join(folder.path, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, '');
  truncateSync(path, mib * MIB);
}

const shortageWith = (freeMib: number) => upgradeShortage(folder, { freeBytes: freeMib * MIB, totalBytes: 2048 * MIB });

beforeEach(() => {
  folder = new StoreFolder(mkdtempSync(join(tmpdir(), 'quorate-room-')));
  for (const member of ['member-1', 'member-2']) {
    addFile(`${member}/current/snapshots/1.snapshot`, 200);
    addFile(`${member}/current/wal/1.wal`, 16);
    folder.write(`${member}.yaml`, '# Written by quorate serve at every start.\n{}');
  }
});
afterEach(() => rmSync(folder.path, { recursive: true }));

test('the members of an earlier release need room for their pages together', () => {
  expect(shortageWith(1000)).toContain('Free another 424 MiB, or grow the volume to 2472 MiB');
  expect(shortageWith(1424)).toBeNull();
});

test('a full disk stops no member that has a checkpoint, or has already been upgraded', () => {
  addFile('member-1/current/snapshots/2.checkpoint', 1);
  folder.write('member-2.yaml', `${CONFIG_HEADING}{}`);
  expect(shortageWith(0)).toBeNull();
});
