/** A start that frees space in a full volume rewrites the only checkpoint, so nothing that interrupts it may cost data (rule S10). */
import { beforeAll, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { PAGES_FILE } from '../../../../src/replication/log/data-folder.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import type { Operation, SimulatedDisk, SimulatedDiskOptions } from '../../../support/simulated-disk.ts';

const KIB = 1024;
const LIMITS = { cacheBytesMax: 8192 * KIB, keptLogBytesMax: 0 };
const KEYS = Array.from({ length: 3000 }, (_, at) => `key:${at}`);
const valueOf = (key: string): string => key.padEnd(500, key);
const batches = Array.from({ length: KEYS.length / 100 }, (_, at) => KEYS.slice(100 * at, 100 * (at + 1)));

let full: SimulatedDisk;
let capacityBytes = 0;

beforeAll(async () => {
  const group = await NodeGroup.create(1, LIMITS);
  const member = present(group.leader(), 'a leader');
  for (const keys of batches) await group.run(member, 'MSET', ...keys.flatMap((key) => [key, valueOf(key)]));
  await group.servingOf(member).takeSnapshot();
  await group.stop(member);
  full = member.disk;
  capacityBytes = full.usedBytes + 160 * KIB;
});

function memberOn(disk: SimulatedDisk): { group: NodeGroup; member: GroupMember } {
  const group = new NodeGroup(1, LIMITS);
  const member = present(group.members[0], 'a member');
  member.disk = disk;
  return { group, member };
}

async function expectAllKeys(disk: SimulatedDisk): Promise<{ group: NodeGroup; member: GroupMember }> {
  const { group, member } = memberOn(disk);
  void group.start(member);
  await group.until('it is ready', () => member.node?.readiness().ready === true && group.leader() !== null);
  expect(await group.run(member, 'MGET', ...KEYS)).toBe(KEYS.map(valueOf).join(' '));
  expect(member.fatal).toEqual([]);
  return { group, member };
}

const fullDisk = (options: SimulatedDiskOptions = {}): SimulatedDisk => full.fork({ capacityBytes, ...options });

test('a power failure during the rescue loses nothing', async () => {
  const steps: Operation[] = [];
  const { member } = await expectAllKeys(fullDisk({ beforeOperation: (operation) => steps.push(operation) }));
  expect(member.logged).toContain('volume-rescued');
  const end = steps.findIndex(({ kind, path }) => kind === 'create' && path.startsWith('current/wal'));
  const syncs = steps
    .slice(0, end)
    .filter(({ kind, path }) => kind === 'syncFolder' || (kind === 'datasync' && path === PAGES_FILE));
  expect(syncs.length).toBeGreaterThan(6);
  for (const { number } of syncs) {
    const disk = fullDisk();
    disk.crashAt(number);
    const crashing = memberOn(disk);
    let hasCrashed = false;
    void disk.crashed.then(() => (hasCrashed = true));
    void crashing.group.start(crashing.member);
    await crashing.group.until('it crashes', () => hasCrashed);
    await expectAllKeys(disk.afterCrash(new SeededRandom(number), 'random', { capacityBytes }));
  }
});

test('after a failed sync in the rescue, the member opens its pages again, and can save them', async () => {
  let syncs = 0;
  const fault = ({ kind, path }: Operation): string | null =>
    kind === 'datasync' && path === PAGES_FILE && (syncs += 1) === 1 ? 'ENOSPC' : null;
  const { group, member } = await expectAllKeys(fullDisk({ capacityBytes: capacityBytes + 32 * KIB, fault }));
  expect(member.logged).toContain('volume-not-rescued');
  expect(await group.run(member, 'DEL', 'missing')).toBe('0');
  void group.servingOf(member).takeSnapshot();
  await group.until('it syncs the pages', () => syncs > 1);
  await expectAllKeys(member.disk.afterCrash(new SeededRandom(1), 'lose-all'));
});
