/** Rule S32: a damaged page never becomes a reply, and its member gets the data back from the others. */
import { describe, expect, jest, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { PAGES_FILE } from '../../../../src/replication/log/data-folder.ts';
import { NO_PAGE, PAGE_BYTES, seal } from '../../../../src/storage/pages/layout.ts';
import { path } from '../../../../src/storage/pages/path.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { describeNode } from '../../../../src/member/status/describe.ts';
import { CHECK_FIRST_MS } from '../../../../src/member/integrity/content-check.ts';
import { ExcerptFetch } from '../../../../src/member/integrity/excerpt-fetch.ts';
import { DIRTY } from '../../../../src/storage/pages/frames.ts';

const KEYS = 40;
const valueOf = (key: number): string => `value of ${key}.`.padEnd(1500, '-');

async function settled(group: NodeGroup, work: Promise<unknown>): Promise<void> {
  let isDone = false;
  void work.then(() => (isDone = true));
  await group.until('it is done', () => isDone, 60_000);
}

const volumes: { capacityBytes: number }[] = [];

/** The log is gone, and no page is cached. */
async function withCheckpoints(size: number, prepare?: (group: NodeGroup) => Promise<unknown>): Promise<NodeGroup> {
  const group = await NodeGroup.create(size, { trailingEntries: 0 }, (at) => (volumes[at] = { capacityBytes: 2 ** 40 }));
  for (let key = 0; key < KEYS; key += 1) await group.run(present(group.leader(), 'elected'), 'SET', `k${key}`, valueOf(key));
  await prepare?.(group);
  await group.time.advance(200);
  for (const member of group.members) await settled(group, group.servingOf(member).takeSnapshot());
  for (const member of group.members) await restart(group, member);
  return group;
}

async function restart(group: NodeGroup, member: GroupMember): Promise<void> {
  await group.kill(member);
  member.disk = member.disk.fork(volumes[group.members.indexOf(member)]);
  await settled(group, group.start(member));
  await group.until('it is ready', () => member.node?.readiness().ready === true && group.leader() !== null);
  await group.time.advance(200);
  // A start fills the cache, which would hide the damage.
  const { cache } = group.servingOf(member).replica.state.pages;
  for (let frame = 0; frame < cache.frames.count; frame += 1)
    if (cache.frames.numberOf(frame) !== NO_PAGE && (cache.frames.flagsOf(frame) & DIRTY) === 0) cache.release(frame);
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

const statusOf = (member: GroupMember) => describeNode(present(member.node, 'it runs'), false);
const damageKey = (member: GroupMember, key: number) => member.disk.flipBit(PAGES_FILE, pageOf(member, key) + 2000, 1);

async function repaired(group: NodeGroup, member: GroupMember): Promise<void> {
  await group.until(
    'it is repaired',
    () => member.logged.includes('pages-repaired') && statusOf(member).ready,
    2 * CHECK_FIRST_MS,
  );
  await group.time.advance(500);
  expect([member.fatal, statusOf(member).damage]).toEqual([[], undefined]);
}

describe('S32: with other members', () => {
  test.each(Object.entries(DAMAGES))('the leader answers a read that meets %s, and the member is repaired', async (_, damage) => {
    const group = await withCheckpoints(3);
    const victim = present(group.followers()[0], 'of three');
    const id = group.idOf(victim);
    damage(victim);
    expect(await group.run(victim, 'GET', 'k7')).toBe(valueOf(7));
    await repaired(group, victim);
    expect(await valuesAt(group, victim)).toEqual(ALL);
    expect([group.idOf(victim), group.servingOf(victim).replica.status.healing]).toEqual([id, false]);
  });

  test('an entry that meets one is applied after the repair, and does not count as poison', async () => {
    const group = await withCheckpoints(3);
    const [leader, victim] = [present(group.leader(), 'elected'), present(group.followers()[0], 'of three')];
    flipBit(victim);
    expect(await group.run(leader, 'APPEND', 'k7', '!')).toBe('1501');
    await repaired(group, victim);
    expect(await valuesAt(group, victim)).toEqual(ALL.with(7, `${valueOf(7)}!`));
    expect(await victim.disk.exists('current/poison')).toBe(false);
  });

  test("a leader's write that meets one takes effect once, on the next leader", async () => {
    const group = await withCheckpoints(3);
    const victim = present(group.leader(), 'elected');
    flipBit(victim);
    const script = ['EVAL', "redis.call('incr', 'n') return redis.call('append', 'k7', '!')", '0'];
    // A connection sends such a command again.
    expect(await group.run(victim, ...script)).toBe('LOADING');
    await group.time.advance(300);
    expect(await group.run(victim, ...script)).toBe('1501');
    await repaired(group, victim);
    for (const member of group.members) expect(await group.run(member, 'GET', 'n')).toBe('1');
  });

  test('a pipeline that meets one on the leader keeps its order', async () => {
    const group = await withCheckpoints(3);
    const client = new MemberClient(group, present(group.followers()[0], 'of three'));
    flipBit(present(group.leader(), 'elected'));
    await client.send('APPEND k7 !', 'SET k20 x');
    await group.time.advance(2000);
    expect(client.take()).toEqual([':1501', '+OK']);
  });

  test('the check finds a lost write that no client needs', async () => {
    const group = await withCheckpoints(3);
    const victim = present(group.followers()[0], 'of three');
    DAMAGES['a lost write']?.(victim);
    await repaired(group, victim);
    expect(await valuesAt(group, victim)).toEqual(ALL);
  });

  test('two damaged members take turns, while writes continue', async () => {
    const group = await withCheckpoints(3);
    const [leader, victims] = [present(group.leader(), 'elected'), group.followers()];
    for (const member of victims) flipBit(member);
    group.servingOf(leader).check.request();
    for (let turn = 0; turn < 100; turn += 1) {
      expect(victims.filter((member) => statusOf(member).damage?.step === 'repairing').length).toBeLessThan(2);
      expect(await group.run(leader, 'SET', 'k20', valueOf(20))).toBe('OK');
      await group.time.advance(100);
    }
    for (const member of victims) await repaired(group, member);
  });

  test('a member waits with its repair while the quorum needs it', async () => {
    const group = await withCheckpoints(3);
    const [down, victim] = group.followers() as [GroupMember, GroupMember];
    flipBit(victim);
    await group.kill(down);
    expect(await valuesAt(group, victim)).toEqual(ALL);
    await group.time.advance(5000);
    expect(statusOf(victim)).toMatchObject({ ready: true, damage: { step: 'waiting' } });
    await group.start(down);
    await repaired(group, victim);
  });

  test('if all have lost the same key, they keep their data and serve the rest, even without room for a copy', async () => {
    const group = await withCheckpoints(3);
    const victim = present(group.followers()[0], 'of three');
    for (const member of group.members) flipBit(member);
    present(volumes[group.members.indexOf(victim)], 'a volume').capacityBytes = victim.disk.usedBytes + 70_000;
    await group.run(victim, 'GET', 'k7');
    await group.until('all know', () => group.members.every((member) => statusOf(member).damage?.step === 'no-intact-member'));
    await group.time.advance(2000);
    for (const member of group.members) expect([await group.run(member, 'GET', 'k20'), member.fatal]).toEqual([valueOf(20), []]);
  });

  test('a member without room for a second copy gives up its own once a whole one has arrived', async () => {
    const group = await withCheckpoints(3, async (each) => {
      await each.run(present(each.leader(), 'elected'), 'SET', 'long', 'v'.repeat(50_000));
      for (let copy = 0; copy < 80; copy += 1) await each.run(present(each.leader(), 'elected'), 'COPY', 'long', `long${copy}`);
    });
    const victim = present(group.followers()[0], 'of three');
    present(volumes[group.members.indexOf(victim)], 'a volume').capacityBytes = victim.disk.usedBytes + 3e6;
    flipBit(victim);
    await group.run(victim, 'GET', 'k7');
    await repaired(group, victim);
    expect(victim.logged.filter((event) => event === 'snapshot-received')).toHaveLength(2);
    expect(await valuesAt(group, victim)).toEqual(ALL);
  });
});

describe('S32: if every member has another bad page', () => {
  const DAMAGED = [7, 20, 33];
  const APPENDED = ALL.map((value, key) => (DAMAGED.includes(key) ? `${value}!` : value));
  async function expectWhole(group: NodeGroup, values: readonly string[]): Promise<void> {
    const isWhole = (member: GroupMember) => statusOf(member).ready && !statusOf(member).damage;
    await group.until(
      'one has fetched its ranges',
      () => group.members.some(({ logged }) => logged.includes('ranges-repaired')),
      20_000,
    );
    await group.until('all are repaired', () => group.members.every(isWhole), 100_000);
    for (const member of group.members) {
      await restart(group, member);
      expect([await valuesAt(group, member), member.fatal]).toEqual([values, []]);
    }
    const { check } = group.servingOf(present(group.leader(), 'elected'));
    const { comparedAt } = check.report;
    check.request();
    await group.until('all agree', () => check.report.comparedAt !== comparedAt, 20_000);
  }

  test('no key is lost, although writes arrive during the repair', async () => {
    const group = await withCheckpoints(3);
    for (const [at, member] of group.members.entries()) damageKey(member, DAMAGED[at] ?? 0);
    const leader = present(group.leader(), 'elected');
    group.passes = ({ frame }) => {
      if (frame.type === 'excerpt-request') group.time.schedule(0, () => group.begin(leader, 'INCR', 'n'));
      return true;
    };
    for (const [at, member] of group.members.entries()) group.begin(member, 'GET', `k${DAMAGED[at]}`);
    await expectWhole(group, ALL);
  });

  test('the leader does not hold its writes for a member whose disk hangs', async () => {
    const group = await withCheckpoints(3);
    for (const [at, member] of group.members.entries()) damageKey(member, DAMAGED[at] ?? 0);
    let isAsked = false;
    group.passes = ({ frame }) => {
      if (frame.type !== 'excerpt-request' || isAsked) return true;
      const { background } = group.servingOf(present(group.followers()[0], 'of three')).replica.state.pages.store;
      jest.spyOn(background, 'readInto').mockReturnValue(new Promise(() => undefined));
      return (isAsked = true);
    };
    for (const [at, member] of group.members.entries()) group.begin(member, 'GET', `k${DAMAGED[at]}`);
    await group.until('it asks the others', () => isAsked, 20_000);
    const leader = present(group.leader(), 'elected');
    expect(statusOf(leader).damage?.message).toMatch(/^commands wait while it fetches damaged ranges/);
    await group.until('the third member has repaired it', () => leader.logged.includes('ranges-repaired'), 10_000);
    expect(await group.run(leader, 'SET', 'later', '1')).toContain('OK');
    expect(statusOf(leader).damage?.message ?? '').not.toContain('commands wait');
  });

  test('a key that is renamed during the search for damage is only reported as repaired once it is', async () => {
    const group = await withCheckpoints(3, async (each) => {
      for (let field = 50; field < 80; field += 1)
        await each.run(present(each.leader(), 'elected'), 'HSET', 'long', `${field}`, valueOf(field));
    });
    const leader = present(group.leader(), 'elected');
    const { excerptFetch, check } = group.servingOf(leader);
    let resume = (): void => undefined;
    const attempts = jest.spyOn(excerptFetch, 'withExcerpts').mockImplementationOnce(async (...call) => {
      await new Promise<void>((resolve) => (resume = resolve));
      return ExcerptFetch.prototype.withExcerpts.call(excerptFetch, ...call);
    });
    group.members.forEach((member, at) => damageKey(member, member === leader ? 62 : (DAMAGED[at] ?? 0)));
    check.request();
    await group.until('the search has ended', () => attempts.mock.calls.length > 0, 20_000);
    const renamed = await group.run(leader, 'RENAME', 'long', 'other');
    resume();
    await group.until('it reports a repair', () => leader.logged.includes('ranges-repaired'), 60_000);
    await group.time.advance(500);
    expect([renamed, statusOf(leader).damage]).toEqual(['OK', undefined]);
    expect(await group.run(leader, 'HGET', 'other', '62')).toBe(valueOf(62));
  });

  test('no key is lost if all replays stop at their pages', async () => {
    const group = await withCheckpoints(3);
    for (const key of DAMAGED) await group.run(present(group.leader(), 'elected'), 'APPEND', `k${key}`, '!');
    await group.time.advance(200);
    for (const [at, member] of group.members.entries()) {
      await group.kill(member);
      damageKey(member, DAMAGED[at] ?? 0);
    }
    for (const member of group.members) await settled(group, group.start(member));
    await expectWhole(group, APPENDED);
  });
});

describe('S32: giving up', () => {
  const withDeadlines = async (group: NodeGroup) => {
    for (let key = 0; key < KEYS; key += 1) await group.run(present(group.leader(), 'elected'), 'EXPIRE', `k${key}`, '40');
  };
  async function giveUp(group: NodeGroup) {
    const outcome = group.servingOf(present(group.leader(), 'elected')).giveUp.request();
    await settled(group, outcome);
    return outcome;
  }
  async function foundByAll(group: NodeGroup) {
    group.servingOf(present(group.leader(), 'elected')).check.request();
    await group.until(
      'all know',
      () => group.members.every((member) => statusOf(member).damage?.step === 'no-intact-member'),
      20_000,
    );
  }
  const isHealthy = (member: GroupMember) => statusOf(member).ready && !statusOf(member).damage;

  test.each([
    [1, false],
    [1, true],
    [3, false],
  ])('%i damaged members lose only the keys that none can read (damaged deadlines: %s)', async (size, hitsDeadlines) => {
    const group = await withCheckpoints(size, withDeadlines);
    expect(await giveUp(group)).toEqual({ ok: false, reason: 'no-lasting-damage' });
    for (const [at, member] of group.members.entries()) {
      const { number } = group.servingOf(member).replica.state.offlineKeyspace.databaseAt(0).deadlines.tree;
      for (const key of [7, 30 + at]) damageKey(member, key);
      if (!hitsDeadlines) continue;
      member.disk.flipBit(PAGES_FILE, number * PAGE_BYTES + 100, 1);
      await restart(group, member);
    }
    await foundByAll(group);
    await group.time.advance(3000);
    const before = await valuesAt(group, present(group.leader(), 'elected'));
    const lost = before.filter((value) => value.startsWith('ERR'));
    expect(await giveUp(group)).toEqual({ ok: true, value: lost.length });
    await group.until('all are healthy', () => group.members.every(isHealthy), 20_000);
    for (const member of group.members) {
      await restart(group, member);
      const missing = await group.run(member, 'GET', 'missing');
      expect(await valuesAt(group, member)).toEqual(ALL.map((value, key) => (before[key]?.startsWith('ERR') ? missing : value)));
      expect(group.servingOf(member).replica.state.offlineKeyspace.keysWithDeadline).toBe(KEYS - lost.length);
    }
    await group.time.advance(40_000);
    for (const member of group.members) expect(statusOf(member)).toMatchObject({ keys: 0, dataBytes: 0, ready: true });
  });

  test('giving up keeps the keys that another member has, and waits until all have answered', async () => {
    const group = await withCheckpoints(3, withDeadlines);
    const leader = present(group.leader(), 'elected');
    // Otherwise it would get its second page back before the request.
    jest.spyOn(group.servingOf(leader).damageKeeper, 'needsRanges', 'get').mockReturnValue(false);
    group.passes = ({ frame }) => frame.type !== 'excerpt-answer';
    for (const member of group.members) flipBit(member);
    damageKey(leader, 30);
    await foundByAll(group);
    const lost = (await valuesAt(group, present(group.followers()[0], 'of three'))).map((value) => value.startsWith('ERR'));
    expect([group.leader(), await giveUp(group)]).toEqual([leader, { ok: false, reason: 'busy' }]);
    group.passes = () => true;
    expect(await giveUp(group)).toEqual({ ok: true, value: lost.filter(Boolean).length });
    expect([lost[7], lost[30]]).toEqual([true, false]);
    await group.until('all are healthy', () => group.members.every(isHealthy), 20_000);
    const missing = await group.run(leader, 'GET', 'missing');
    for (const member of group.members)
      expect(await valuesAt(group, member)).toEqual(ALL.map((value, key) => (lost[key] ? missing : value)));
  });

  test('nothing is given up while a member that may be intact is down', async () => {
    const group = await withCheckpoints(3);
    const [down, other] = group.followers() as [GroupMember, GroupMember];
    await group.kill(down);
    for (const member of [other, present(group.leader(), 'elected')]) flipBit(member);
    await group.run(other, 'GET', 'k7');
    await group.time.advance(5000);
    expect([statusOf(other).damage?.step, await giveUp(group)]).toEqual(['waiting', { ok: false, reason: 'no-lasting-damage' }]);
  });

  test.each([['DEL', 'long'], ['SET', 'long', 'new'], ['FLUSHALL']].map((words) => [words]))(
    '%s ends damage in a value',
    async (words) => {
      const group = await withCheckpoints(1, async (each) => {
        for (let field = 50; field < 60; field += 1)
          await each.run(present(each.leader(), 'elected'), 'HSET', 'long', `${field}`, valueOf(field));
      });
      const member = present(group.members[0], 'of one');
      damageKey(member, 55);
      await foundByAll(group);
      expect(statusOf(member).damage?.message).toContain("a key, which the member's log names, among the keys");
      expect(JSON.stringify(statusOf(member))).not.toContain('long');
      expect(member.errors.join()).toContain('\\"long\\" among the keys');
      expect(await giveUp(group)).toEqual({ ok: false, reason: 'cannot-give-up' });
      if (words.length === 1) flipBit(member);
      expect(await group.run(member, ...words)).toMatch(/^(1|OK)$/);
      await group.until('it is healthy', () => isHealthy(member));
    },
  );
});

describe('S32: a single member', () => {
  test('keeps serving and expiring its other keys, and names the damage, also after a restart', async () => {
    const group = await withCheckpoints(1, async (each) => {
      for (const key of ['k7', 'k20']) await each.run(present(each.leader(), 'elected'), 'EXPIRE', key, '5');
    });
    const member = present(group.members[0], 'of one');
    flipBit(member);
    await group.time.advance(17_000);
    expect(statusOf(member).keys).toBe(KEYS - 1);
    expect(await group.run(member, 'MSET', 'k1', 'new', 'k7', 'new')).toMatch(/^ERR the disk of this member is damaged/);
    expect(await group.run(member, 'SET', 'k20', valueOf(20))).toBe('OK');
    const values = await valuesAt(group, member);
    const wrong = values.filter((value, key) => value !== valueOf(key));
    expect(values[7]).toMatch(/^ERR the disk of this member is damaged/);
    expect(new Set(wrong).size).toBe(1);
    await restart(group, member);
    expect(statusOf(member).damage).toMatchObject({ step: 'no-intact-member', isStopped: false });
    expect(statusOf(member).damage?.message).toContain(`it holds ${wrong.length} of the keys of database 0, in the slots from`);
    expect(member.fatal).toEqual([]);
  });

  test('fails deletes beside the damage without opening its data again, and fails only the blocked command that meets it', async () => {
    const group = await withCheckpoints(1);
    const member = present(group.members[0], 'of one');
    flipBit(member);
    const before = await valuesAt(group, member);
    const intact = ALL.flatMap((value, key) => (before[key] === value ? [`k${key}`] : []));
    expect(await group.run(member, 'DEL', ...intact, 'k7')).toMatch(/^ERR the disk/);
    expect([await valuesAt(group, member), member.logged.includes('pages-reopening')]).toEqual([before, false]);
    const client = new MemberClient(group, member);
    await client.send('BLMOVE source k7 LEFT LEFT 0');
    expect(await group.run(member, 'RPUSH', 'source', 'a')).toBe('1');
    await group.time.advance(200);
    expect(client.take()).toEqual([expect.stringContaining('the disk of this member is damaged')]);
  });

  test('keeps all deadlines if commands fail at a damaged page of them', async () => {
    const keys = Array.from({ length: 600 }, (_, at) => `key${at}`);
    const group = await withCheckpoints(1, (each) =>
      each.run(
        present(each.leader(), 'elected'),
        'EVAL',
        "for n = 1, #KEYS do redis.call('set', KEYS[n], n, 'ex', 1000 + n) end",
        '600',
        ...keys,
      ),
    );
    const member = present(group.members[0], 'of one');
    group.servingOf(member).replica.state.offlineKeyspace.databaseAt(0).deadlines.tree.locateRank(300);
    member.disk.flipBit(PAGES_FILE, path.at(path.depth).number * PAGE_BYTES + 99, 1);
    await restart(group, member);
    const { dataBytes } = statusOf(member);
    for (const words of [
      ['EXPIRE', 'key300', '9999'],
      ['SET', 'key300', 'longer'],
      ['EXPIRE', 'key0', '1300'],
      ['DEL', ...keys],
    ]) {
      expect(await group.run(member, ...words)).toMatch(words[0] === 'DEL' ? /^(ERR the disk|LOADING)/ : /^ERR the disk/);
      await group.time.advance(1000);
      expect(group.servingOf(member).replica.state).toMatchObject({ keysWithDeadline: 600, dataBytes });
    }
  });

  test('writes a damaged page again that is still cached', async () => {
    const group = await withCheckpoints(1);
    const member = present(group.members[0], 'of one');
    await group.run(member, 'GET', 'k7');
    flipBit(member);
    group.servingOf(member).check.request();
    await group.time.advance(3000);
    expect(statusOf(member).scrub).toMatchObject({ damagesFound: 1, damaged: null });
    await restart(group, member);
    expect(await valuesAt(group, member)).toEqual(ALL);
  });

  test('is not ready without its pages', async () => {
    const group = await withCheckpoints(1);
    const member = present(group.members[0], 'of one');
    await group.kill(member);
    member.disk.shorten(PAGES_FILE, 0);
    await group.start(member);
    await group.time.advance(15_000);
    expect(statusOf(member)).toMatchObject({
      ready: false,
      readyReason: expect.stringContaining('the file of pages is missing'),
    });
  });

  test('loses nothing if its checkpoint is damaged, and keeps its pages if the spare is, too', async () => {
    const group = await withCheckpoints(1);
    const member = present(group.members[0], 'of one');
    for (let write = 0; write < 3; write += 1) await group.run(member, 'SET', 'long', 'v'.repeat(60_000));
    await settled(group, group.servingOf(member).takeSnapshot());
    member.disk.flipBit(`current/snapshots/${(await member.disk.list('current/snapshots')).at(-1)}`, 200, 1);
    await restart(group, member);
    expect(await valuesAt(group, member)).toEqual(ALL);
    await group.kill(member);
    const pages = Buffer.from(member.disk.contents(PAGES_FILE));
    const checkpoint = present(/\S+\.checkpoint/.exec(member.disk.listing().join(' '))?.[0], 'just taken');
    member.disk.flipBit(checkpoint, 200, 1);
    await group.start(member);
    expect(member.node?.halt?.reason).toBe('LogCorrupt');
    expect([await member.disk.exists(checkpoint), member.disk.contents(PAGES_FILE).equals(pages)]).toEqual([true, true]);
  });
});
