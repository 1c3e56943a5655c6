import { describe, expect, test } from '@jest/globals';
import { AssertionError, present } from '../../../../src/base/assert.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../../src/base/ids.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { installFolder, openDataFolder, readIdentity } from '../../../../src/replication/log/data-folder.ts';
import type { DataFolder } from '../../../../src/replication/log/data-folder.ts';
import type { Disk } from '../../../../src/replication/log/disk.ts';
import { FORMER_IDS_MAX } from '../../../../src/replication/log/identity-file.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { HOP } from './crash-sweep.ts';
import { CLUSTER, entry, bootstrap, memberId, TestMember } from './member.ts';

const other = present(parseClusterId('invoices'), 'a cluster id');

async function open(disk: Disk, seed = 1): Promise<DataFolder> {
  const opened = await openDataFolder(disk, new SeededRandom(seed));
  if (!opened.ok) throw new Error(opened.reason.message);
  return opened.value;
}

describe('identity', () => {
  test('S2: an empty folder gets an id that survives a power failure', async () => {
    const disk = new SimulatedDisk(HOP);
    const { identity } = await open(disk, 1);
    expect(identity).toMatchObject({ membership: null, formerIds: [], fenced: null });
    expect(identity.memberId).toMatch(/^[0-9a-f]{16}$/);
    expect((await open(disk.afterCrash(new SeededRandom(1), 'lose-all', HOP), 2)).identity).toEqual(identity);
  });

  test('S2: a damaged identity is an error, and is never overwritten', async () => {
    const disk = new SimulatedDisk(HOP);
    await open(disk);
    disk.flipBit('current/identity', 20, 1);
    const before = disk.listing();
    expect(await openDataFolder(disk, new SeededRandom(2))).toMatchObject({
      ok: false,
      reason: { type: 'damaged', file: 'current/identity' },
    });
    expect(disk.listing()).toEqual(before);
  });

  test('S2: a missing identity next to a log is an error, too', async () => {
    const disk = new SimulatedDisk(HOP);
    await (await TestMember.open(disk)).log.close();
    await disk.remove('current/identity');
    expect(await openDataFolder(disk, new SeededRandom(2))).toMatchObject({ ok: false, reason: { type: 'damaged' } });
  });

  test('S3: a folder is not formatted if its data was removed but an old folder is still there', async () => {
    const disk = new SimulatedDisk(HOP);
    await (await open(disk)).setAside();
    await disk.remove('current');
    expect(await openDataFolder(disk, new SeededRandom(2))).toMatchObject({
      ok: false,
      reason: { type: 'damaged', file: 'current' },
    });
  });
});

describe('membership', () => {
  const configurationOf = (folder: DataFolder, name = 'm-1') => ({
    index: 0,
    members: [{ id: folder.identity.memberId, name, role: 'voter' as const }],
    removed: [],
  });

  test('S6: a list of initial members is accepted once; repeating it succeeds, another list is rejected', async () => {
    const folder = await open(new SimulatedDisk(HOP));
    const bootstrap = { epoch: 1, configuration: configurationOf(folder) };
    const accepted = await folder.bootstrap(CLUSTER, FIRST_GENERATION, bootstrap);
    expect(accepted).toMatchObject({ ok: true, value: { membership: { clusterId: CLUSTER, bootstrap } } });
    expect(await folder.bootstrap(CLUSTER, FIRST_GENERATION, bootstrap)).toEqual(accepted);
    const refusals = await Promise.all([
      folder.bootstrap(CLUSTER, FIRST_GENERATION, { ...bootstrap, epoch: 2 }),
      folder.bootstrap(CLUSTER, FIRST_GENERATION, { epoch: 1, configuration: configurationOf(folder, 'm-2') }),
      folder.bootstrap(other, FIRST_GENERATION, bootstrap),
      folder.bootstrap(CLUSTER, { number: 2, id: 'ab'.repeat(8) }, bootstrap),
      folder.join(other, FIRST_GENERATION),
    ]);
    const reasons = refusals.map((refusal) => (refusal.ok ? 'accepted' : refusal.reason.reason));
    expect(reasons).toEqual([
      'already-bootstrapped',
      'already-bootstrapped',
      'other-cluster',
      'other-generation',
      'other-cluster',
    ]);
  });

  test('S6: of two simultaneous lists of initial members, only one is accepted', async () => {
    const folder = await open(new SimulatedDisk(HOP));
    const configuration = configurationOf(folder);
    const outcomes = await Promise.all(
      [1, 2].map((epoch) => folder.bootstrap(CLUSTER, FIRST_GENERATION, { epoch, configuration })),
    );
    expect(outcomes.map(({ ok }) => ok)).toEqual([true, false]);
  });

  test('S6: a list of initial members without this member is rejected', async () => {
    const folder = await open(new SimulatedDisk(HOP));
    const bootstrap = { epoch: 1, configuration: { index: 0, members: [], removed: [] } };
    expect(await folder.bootstrap(CLUSTER, FIRST_GENERATION, bootstrap)).toMatchObject({
      ok: false,
      reason: { reason: 'not-listed' },
    });
  });

  test('S5: the membership in a cluster survives a power failure', async () => {
    const disk = new SimulatedDisk(HOP);
    const folder = await open(disk);
    expect((await folder.join(CLUSTER, FIRST_GENERATION)).ok).toBe(true);
    expect((await folder.join(CLUSTER, FIRST_GENERATION)).ok).toBe(true);
    const again = await open(disk.afterCrash(new SeededRandom(1), 'lose-all', HOP));
    expect(again.identity.membership).toEqual({ clusterId: CLUSTER, generation: FIRST_GENERATION, bootstrap: null });
    expect(await bootstrap(again)).toBe(false);
  });

  test('S5, S12: a fence survives a power failure, keeps its first reason, and prevents any membership', async () => {
    const disk = new SimulatedDisk(HOP);
    const folder = await open(disk);
    await folder.fence('first');
    await folder.fence('second');
    const again = await open(disk.afterCrash(new SeededRandom(1), 'lose-all', HOP));
    expect(again.identity.fenced).toBe('first');
    expect(await again.join(CLUSTER, FIRST_GENERATION)).toMatchObject({ ok: false, reason: { reason: 'fenced' } });
  });
});

describe('moving a folder aside', () => {
  test('S3: keeps the old data with its id, and creates a new folder with a new id', async () => {
    const disk = new SimulatedDisk(HOP);
    const member = await TestMember.open(disk);
    await member.persist({ entries: [entry(1, 1)] });
    await member.log.close();
    const { memberId } = member.folder.identity;
    const outcome = await member.folder.setAside();
    expect(outcome).toMatchObject({ asideFolder: `aside-${memberId}` });
    expect(outcome.fresh.identity).toMatchObject({ membership: null, formerIds: [memberId], fenced: null });
    expect(outcome.fresh.identity.memberId).not.toBe(memberId);
    expect(outcome.fresh.asideFolder).toBe(`aside-${memberId}`);
    expect(await disk.list(`aside-${memberId}/wal`)).not.toEqual([]);
    expect(await disk.list('current/wal')).toEqual([]);
    expect((await open(disk)).identity).toEqual(outcome.fresh.identity);
  });

  test('S3: keeps only the newest one', async () => {
    const disk = new SimulatedDisk(HOP);
    const first = await (await open(disk)).setAside();
    const second = await first.fresh.setAside();
    expect((await disk.list('')).filter((name) => name.startsWith('aside-'))).toEqual([`aside-${first.fresh.identity.memberId}`]);
    expect(second.fresh.identity.formerIds).toHaveLength(2);
  });

  test('S3: deletes it instead if there is no space for both, and reports that', async () => {
    const disk = new SimulatedDisk({ ...HOP, capacityBytes: 100_000 });
    const member = await TestMember.open(disk);
    await member.log.close();
    const outcome = await member.folder.setAside(99_000);
    expect(outcome.asideFolder).toBeNull();
    expect(outcome.oldBytes).toBeGreaterThan(1000);
    expect(await disk.list('')).toEqual(['current']);
    expect(outcome.fresh.identity.formerIds).toEqual([member.folder.identity.memberId]);
  });

  test('S3: leaves a folder that can be deleted when space is needed', async () => {
    const disk = new SimulatedDisk(HOP);
    const { fresh } = await (await open(disk)).setAside();
    await fresh.deleteAside();
    expect(fresh.asideFolder).toBeNull();
    expect(await disk.list('')).toEqual(['current']);
  });

  test('S3: remembers a limited number of former ids, and drops the oldest', async () => {
    let folder = await open(new SimulatedDisk(HOP));
    const ids = [];
    for (let round = 0; round < FORMER_IDS_MAX + 2; round += 1) {
      ids.unshift(folder.identity.memberId);
      folder = (await folder.setAside()).fresh;
    }
    expect(folder.identity.formerIds).toEqual(ids.slice(0, FORMER_IDS_MAX));
  });

  test('makes the old object unusable', async () => {
    const folder = await open(new SimulatedDisk(HOP));
    await folder.setAside();
    await expect(folder.fence('late')).rejects.toThrow(AssertionError);
  });
});

describe('S5: a member created by a recovery', () => {
  const identityOf = async (disk: SimulatedDisk) => (await open(disk)).identity;
  const filled = (name: string) => async (folders: { readonly wal: string; readonly snapshots: string }, disk: SimulatedDisk) => {
    const file = await disk.open(`${folders.snapshots}/${name}`, { create: true });
    await file.write(0, [Buffer.from(name)]);
    await file.datasync();
    await file.close();
    await disk.syncFolder(folders.snapshots);
  };

  test('is durable on an empty disk, and nothing was moved aside', async () => {
    const disk = new SimulatedDisk(HOP);
    const identity = await identityOf(new SimulatedDisk(HOP));
    expect(await installFolder(disk, identity, (folders) => filled('state')(folders, disk))).toBeNull();
    const after = disk.afterCrash(new SeededRandom(1), 'lose-all', HOP);
    expect(await readIdentity(after)).toEqual({ ok: true, value: identity });
    expect(await after.list('current/snapshots')).toEqual(['state']);
  });

  test('replaces another member, whose folder is moved aside, while an older one is deleted', async () => {
    const disk = new SimulatedDisk(HOP);
    const first = await identityOf(disk);
    const second = { ...(await identityOf(new SimulatedDisk(HOP))), memberId: memberId(2), formerIds: [first.memberId] };
    const third = { ...second, memberId: memberId(3), formerIds: [second.memberId, first.memberId] };
    const fill = (folders: { readonly wal: string; readonly snapshots: string }) => filled('state')(folders, disk);
    const aside = present(await installFolder(disk, second, fill), 'a folder set aside');
    expect(await disk.list('')).toEqual([aside, 'current']);
    const newer = present(await installFolder(disk, third, fill), 'a folder set aside');
    expect(await disk.list('')).toEqual([newer, 'current']);
    expect(newer).not.toBe(aside);
    expect(await readIdentity(disk)).toEqual({ ok: true, value: third });
  });

  test('changes nothing if it cannot be written', async () => {
    const disk = new SimulatedDisk(HOP);
    const first = await identityOf(disk);
    const before = disk.listing();
    const next = { ...first, memberId: memberId(2), formerIds: [first.memberId] };
    const fill = async () => {
      throw new Error('out of state');
    };
    await expect(installFolder(disk, next, fill)).rejects.toThrow('out of state');
    expect(disk.listing()).toEqual(before);
    expect(await readIdentity(disk)).toEqual({ ok: true, value: first });
  });

  test('can be identified without opening the folder; an invalid or incomplete folder is reported', async () => {
    const disk = new SimulatedDisk(HOP);
    expect(await readIdentity(disk)).toMatchObject({
      ok: false,
      reason: { message: expect.stringContaining('not the data folder') },
    });
    await disk.makeFolder('next');
    expect(await readIdentity(disk)).toMatchObject({ ok: false, reason: { message: expect.stringContaining('interrupted') } });
    await disk.makeFolder('current');
    expect(await readIdentity(disk)).toMatchObject({ ok: false, reason: { message: 'the identity file is missing' } });
  });
});

test('S11: an undamaged log needs no healing, and without an old folder there is nothing to delete', async () => {
  const disk = new SimulatedDisk(HOP);
  const folder = await open(disk);
  const before = disk.operations;
  await folder.recordRecovery();
  await folder.deleteAside();
  expect(disk.operations).toBe(before);
});
