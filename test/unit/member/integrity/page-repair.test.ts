/** Rule S32: a damaged page never becomes a reply, and its member gets the data back from the others. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { PAGES_FILE } from '../../../../src/disk/data-folder.ts';
import { SCRUB_FIRST_MS } from '../../../../src/member/integrity/scrubber.ts';
import { PAGE_BYTES, seal } from '../../../../src/pages/layout.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const KEYS = 40;
const valueOf = (key: number): string => `value of ${key}.`.padEnd(1500, '-');

async function settled(group: NodeGroup, work: Promise<unknown>): Promise<void> {
  let isDone = false;
  void work.then(() => (isDone = true));
  await group.until('it is done', () => isDone, 60_000);
}

/** The log is gone, and no page is cached. */
async function withCheckpoints(size: number): Promise<NodeGroup> {
  const group = await NodeGroup.create(size, { trailingEntries: 0 });
  for (let key = 0; key < KEYS; key += 1) await group.run(present(group.leader(), 'elected'), 'SET', `k${key}`, valueOf(key));
  await group.time.advance(200);
  for (const member of group.members) await settled(group, group.servingOf(member).takeSnapshot());
  for (const member of group.members) await restart(group, member);
  return group;
}

async function restart(group: NodeGroup, member: GroupMember): Promise<void> {
  await group.kill(member);
  await settled(group, group.start(member));
  await group.until('it is ready', () => member.node?.readiness().ready === true && group.leader() !== null);
  await group.time.advance(200);
}

function pageOf({ disk }: GroupMember, key: number): number {
  return Math.floor(disk.contents(PAGES_FILE).indexOf(`value of ${key}.`) / PAGE_BYTES) * PAGE_BYTES;
}

const DAMAGES: Record<string, (member: GroupMember) => unknown> = {
  'a flipped bit': (member) => member.disk.flipBit(PAGES_FILE, pageOf(member, 7) + 2000, 1),
  'a page of zeros': (member) => member.disk.overwrite(PAGES_FILE, pageOf(member, 7), Buffer.alloc(PAGE_BYTES)),
  'a misdirected write': (member) => {
    const other = pageOf(member, 7) === pageOf(member, 8) ? pageOf(member, 9) : pageOf(member, 8);
    member.disk.overwrite(PAGES_FILE, pageOf(member, 7), member.disk.contents(PAGES_FILE).subarray(other, other + PAGE_BYTES));
  },
  'a lost write': (member) => {
    const at = pageOf(member, 7);
    const earlier = Buffer.from(member.disk.contents(PAGES_FILE).subarray(at, at + PAGE_BYTES));
    earlier.write('stale', earlier.indexOf('value of 7.'));
    seal(earlier, at / PAGE_BYTES, 1);
    member.disk.overwrite(PAGES_FILE, at, earlier);
  },
};
const flipBit = present(DAMAGES['a flipped bit'], 'listed');

async function valuesAt(group: NodeGroup, member: GroupMember): Promise<string[]> {
  const values: string[] = [];
  for (let key = 0; key < KEYS; key += 1) values.push(await group.run(member, 'GET', `k${key}`));
  return values;
}

const ALL = Array.from({ length: KEYS }, (_, key) => valueOf(key));

async function restartAfterExit(group: NodeGroup, member: GroupMember): Promise<void> {
  await group.until('it exits', () => member.fatal.length > 0, 2 * SCRUB_FIRST_MS);
  expect(member.fatal.splice(0)).toEqual([expect.stringMatching(/page \d+ is damaged/)]);
  await restart(group, member);
}

describe('S32: with other members', () => {
  test.each(Object.entries(DAMAGES))('a read that meets %s gets no value, and the next start repairs it', async (_, damage) => {
    const group = await withCheckpoints(3);
    const victim = present(group.followers()[0], 'of three');
    const id = group.idOf(victim);
    damage(victim);
    expect(await group.run(victim, 'GET', 'k7')).toMatch(/^ERR the disk of this member is damaged/);
    await restartAfterExit(group, victim);
    expect(await valuesAt(group, victim)).toEqual(ALL);
    expect([group.idOf(victim), group.servingOf(victim).replica.status.healing]).toEqual([id, false]);
    expect(victim.logged).toContain('pages-repaired');
  });

  test('an entry that meets one is applied after the repair, and does not count as poison', async () => {
    const group = await withCheckpoints(3);
    const [leader, victim] = [present(group.leader(), 'elected'), present(group.followers()[0], 'of three')];
    flipBit(victim);
    expect(await group.run(leader, 'APPEND', 'k7', '!')).toBe('1501');
    await restartAfterExit(group, victim);
    expect(await valuesAt(group, victim)).toEqual(ALL.with(7, `${valueOf(7)}!`));
    expect(await victim.disk.exists('current/poison')).toBe(false);
  });

  test("a leader's write that meets one has no effect anywhere", async () => {
    const group = await withCheckpoints(3);
    const victim = present(group.leader(), 'elected');
    flipBit(victim);
    const outcome = group.begin(victim, 'MSET', 'k1', 'new', 'k7', 'new');
    await restartAfterExit(group, victim);
    expect(outcome()).toBeNull();
    for (const member of group.members) expect(await valuesAt(group, member)).toEqual(ALL);
  });

  test('the scrubber finds one that no client needs', async () => {
    const group = await withCheckpoints(3);
    const victim = present(group.followers()[0], 'of three');
    flipBit(victim);
    await restartAfterExit(group, victim);
    expect(await valuesAt(group, victim)).toEqual(ALL);
  });

  test('a member that is damaged too is not waited for', async () => {
    const group = await withCheckpoints(3);
    const [first, , victim] = group.members as [GroupMember, GroupMember, GroupMember];
    for (const member of [first, victim]) flipBit(member);
    await group.until('both exit', () => first.fatal.length + victim.fatal.length === 2, 2 * SCRUB_FIRST_MS);
    for (const member of [first, victim]) await group.kill(member);
    const startedMs = group.time.monotonicMs();
    await settled(group, Promise.all([group.start(first), group.start(victim)]));
    expect(group.time.monotonicMs() - startedMs).toBeLessThan(6000);
    await group.until('there is a leader', () => group.leader() !== null);
    await group.time.advance(1000);
    for (const member of group.members) expect(await valuesAt(group, member)).toEqual(ALL);
  });

  test('the next member is asked if the first one is down', async () => {
    const group = await withCheckpoints(3);
    const [down, , victim] = group.members as [GroupMember, GroupMember, GroupMember];
    flipBit(victim);
    group.begin(victim, 'GET', 'k7');
    await group.until('it exits', () => victim.fatal.length > 0);
    await group.kill(down);
    await restartAfterExit(group, victim);
    expect(await valuesAt(group, victim)).toEqual(ALL);
  });
});

describe('S32: a single member', () => {
  test('keeps serving its other keys, and reports the damage', async () => {
    const group = await withCheckpoints(1);
    const member = present(group.members[0], 'of one');
    flipBit(member);
    await group.run(member, 'GET', 'k7');
    await restartAfterExit(group, member);
    const values = await valuesAt(group, member);
    const wrong = values.filter((value, key) => value !== valueOf(key));
    expect(values[7]).toMatch(/^ERR the disk of this member is damaged/);
    expect(new Set(wrong).size).toBe(1);
    expect(wrong.length).toBeLessThanOrEqual(2);
    expect([member.fatal, group.servingOf(member).scrubber.damaged]).toEqual([[], expect.stringContaining('is damaged')]);
  });

  test('keeps its pages if its checkpoint is damaged', async () => {
    const group = await withCheckpoints(1);
    const member = present(group.members[0], 'of one');
    for (let write = 0; write < 3; write += 1) await group.run(member, 'SET', 'long', 'v'.repeat(60_000));
    await settled(group, group.servingOf(member).takeSnapshot());
    await group.kill(member);
    const pages = Buffer.from(member.disk.contents(PAGES_FILE));
    const checkpoint = present(/\S+\.checkpoint/.exec(member.disk.listing().join(' '))?.[0], 'just taken');
    member.disk.flipBit(checkpoint, 200, 1);
    await group.start(member);
    expect(member.node?.halt?.reason).toBe('LogCorrupt');
    expect([await member.disk.exists(checkpoint), member.disk.contents(PAGES_FILE).equals(pages)]).toEqual([true, true]);
  });
});
