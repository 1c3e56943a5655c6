import { describe, expect, test } from '@jest/globals';
import { recordPoison, POISON_STARTS_MAX, readPoison } from '../../../../src/member/integrity/poison.ts';
import type { Poison } from '../../../../src/member/integrity/poison.ts';
import { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../../../../src/base/build.ts';
import { writeDurably } from '../../../../src/replication/log/durable-file.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';

async function emptyDisk(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk();
  await disk.makeFolder('current');
  return disk;
}

async function read(disk: SimulatedDisk): Promise<Poison | null> {
  const poison = await readPoison(disk, 'current');
  return poison.ok ? poison.value : null;
}

describe('S15: an entry that cannot be applied', () => {
  test('is counted over consecutive starts', async () => {
    const disk = await emptyDisk();
    for (let start = 1; start <= POISON_STARTS_MAX; start += 1) await recordPoison(disk, 'current', await read(disk), 42, 'why');
    expect(await read(disk)).toEqual({ index: 42, starts: POISON_STARTS_MAX, version: BUILD_VERSION, message: 'why' });
  });

  test('counts from 1 again at another index', async () => {
    const disk = await emptyDisk();
    await recordPoison(disk, 'current', await read(disk), 42, 'why');
    expect(await recordPoison(disk, 'current', await read(disk), 43, 'why')).toMatchObject({ index: 43, starts: 1 });
  });

  test('does not stop another build, which may contain the fix', async () => {
    const disk = await emptyDisk();
    const note = { formatVersion: 1, index: 42, starts: 9, version: '0.0.1', message: 'why' };
    await writeDurably(disk, 'current', 'poison', Buffer.from(JSON.stringify(note)));
    expect(await readPoison(disk, 'current')).toEqual({ ok: true, value: null });
  });

  test('an unreadable record is reported, but does not stop the member', async () => {
    const disk = await emptyDisk();
    await writeDurably(disk, 'current', 'poison', Buffer.from('{"index":'));
    expect(await readPoison(disk, 'current')).toMatchObject({ ok: false });
  });
});

describe('S16: a build older than the active feature level', () => {
  test('exits at the entry that raised the level, and is halted after three such starts', async () => {
    const group = await NodeGroup.create(1);
    const alone = present(group.members[0], 'a member');
    const level = FEATURE_LEVEL_MAX + 1;
    group.servingOf(alone).commands.proposeOperation({ type: 'raise-feature-level', level }, () => undefined);
    // The message is for people, but it must name both levels.
    const levels = new RegExp(`\\b${level}\\b.*\\b${FEATURE_LEVEL_MAX}\\b`);
    for (let start = 1; start <= POISON_STARTS_MAX; start += 1) {
      await group.until('the node reports why it must exit', () => alone.fatal.length === start);
      expect(alone.fatal.at(-1)).toMatch(levels);
      await group.kill(alone);
      await group.start(alone);
    }
    await group.time.advance(5000);
    expect(alone.node?.halt).toMatchObject({ reason: 'PoisonEntry', message: expect.stringMatching(levels) });
  });
});
