/** Rule S33: members compare what they have stored. */
import { expect, jest, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { CHECK_FIRST_MS } from '../../../../src/member/integrity/content-check.ts';
import { copyEntries } from '../../../../src/storage/keyspace/changes/copy.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

async function start(featureLevel?: number) {
  const group = await NodeGroup.create(3, {}, undefined, undefined, featureLevel);
  const leader = () => present(group.leader(), 'a leader');
  for (let key = 0; key < 30; key += 1) await group.run(leader(), 'SET', `k${key}`, 'v'.repeat(500), 'EX', String(1 + 10 * key));
  await group.time.advance(200);
  return { group, leader, reportOf: (member: GroupMember) => group.servingOf(member).check.report };
}

/** The member stores one byte of the next short value wrong, or its deadline. */
function plantBug(group: NodeGroup, member: GroupMember, what: 'value' | 'deadline'): void {
  const database = group.servingOf(member).replica.state.offlineKeyspace.databaseAt(0);
  const store = database.storeShort.bind(database);
  database.storeShort = (key, value, from, to, deadlineMs, revision) => {
    database.storeShort = store;
    const stored = what === 'value' ? Buffer.from(value).fill('?', from, from + 1) : value;
    return store(key, stored, from, to, what === 'deadline' ? Number(deadlineMs) + 1 : deadlineMs, revision);
  };
}

test('a pass runs by itself while keys change and expire, and not again that day, even after restarts', async () => {
  const { group, leader, reportOf } = await start();
  await group.time.advance(CHECK_FIRST_MS - 2000);
  for (let turn = 0; reportOf(leader()).endedAt === null; turn += 1) {
    group.begin(leader(), 'SET', `brief${turn % 9}`, 'v', 'PX', '20');
    await group.time.advance(7);
  }
  await group.time.advance(500);
  const report = reportOf(leader());
  expect(report).toMatchObject({ compares: true, running: null, comparedAt: report.endedAt });
  for (const member of group.members) await group.kill(member);
  for (const member of group.members) await group.start(member);
  await group.time.advance(CHECK_FIRST_MS + 5000);
  for (const member of group.members) expect([reportOf(member), member.node?.divergence]).toEqual([report, null]);
});

test.each(['value', 'deadline'] as const)(
  'a member that has stored a wrong %s halts, and names the key only in its log',
  async (what) => {
    const { group, leader, reportOf } = await start();
    const victim = present(group.followers()[0], 'of three');
    plantBug(group, victim, what);
    await group.run(leader(), 'SET', 'the\nkey', 'value', 'EX', '1000');
    expect([victim, leader()].map((member) => group.servingOf(member).check.request())).toEqual([false, true]);
    await group.until('it halts', () => Boolean(victim.node?.halt));
    expect(victim.node?.halt).toMatchObject({ reason: 'StateDiverged', message: expect.not.stringContaining('x0akey') });
    expect(victim.errors.join()).toContain('the\\\\x0akey');
    expect(reportOf(leader()).comparedAt).toBeNull();
    expect(await group.run(leader(), 'GET', 'the\nkey')).toBe('value');
  },
);

test('a bug that all followers have is found', async () => {
  const { group, leader } = await start();
  const first = leader();
  for (const member of group.followers()) plantBug(group, member, 'value');
  await group.run(first, 'SET', 'key', 'value');
  group.servingOf(first).check.request();
  await group.until('it is reported', () => Boolean(first.node?.divergence));
  expect(first.node?.divergence).toContain('in the keys of database 0');
  expect(first.errors.join()).toContain(JSON.stringify(['"key"']));
});

test('counts that are wrong on all members are reported, and the pass does not count as agreed', async () => {
  const { group, leader, reportOf } = await start();
  for (const member of group.members)
    group.servingOf(member).replica.state.offlineKeyspace.databaseAt(0).records.count(0, 1, 0, 0);
  group.servingOf(leader()).check.request();
  await group.until('it has ended', () => reportOf(leader()).endedAt !== null);
  expect(reportOf(leader()).comparedAt).toBeNull();
  for (const member of group.members) expect(member.logged).toContain('keys-miscounted');
});

test('a pass waits for a voter that is down, and the next leader continues it', async () => {
  const { group, leader, reportOf } = await start();
  const [first, absent] = [leader(), present(group.followers()[0], 'of three')];
  await group.kill(absent);
  group.servingOf(first).check.request();
  await group.time.advance(5000);
  const { startedAt, endedAt } = reportOf(first);
  expect(endedAt).toBeNull();
  await group.kill(first);
  for (const member of [absent, first]) await group.start(member);
  await group.until('it is complete', () => reportOf(absent).comparedAt !== null, 100_000);
  expect(reportOf(absent).startedAt).toBe(startedAt);
});

/** Makes a second group the standby of `primary`. Like a link, `forward` passes on the entries that the primary has applied. */
async function standbyOf(primary: NodeGroup): Promise<{ readonly standby: NodeGroup; readonly forward: () => Promise<void> }> {
  const standby = await NodeGroup.create(3);
  for (const member of standby.members) standby.servingOf(member).replica.state.belongTo('west');
  const text = JSON.stringify({ history: 'h', epoch: 0, site: 'east', cluster: { id: 'group', generation: '1-0' } });
  for (const group of [primary, standby]) {
    const { commands } = group.servingOf(present(group.leader(), 'a leader'));
    commands.proposeOperation({ type: 'primary-site', text, payload: Buffer.alloc(0) }, () => undefined);
    await group.time.advance(200);
  }
  const { state } = primary.servingOf(present(primary.followers()[0], 'of three')).replica;
  const { leader, replica } = standby.servingOf(present(standby.leader(), 'a leader'));
  const payloads = [
    ...copyEntries(state.fork(), { link: replica.state.drafts.committed.link, attempt: 1, timeMs: state.timeMs }),
  ];
  const apply = state.apply.bind(state);
  jest.spyOn(state, 'apply').mockImplementation((index, payload, ...rest) => {
    payloads.push(Buffer.from(payload));
    return apply(index, payload, ...rest);
  });
  const forward = async (): Promise<void> => {
    leader.follow(payloads.splice(0), () => undefined);
    await standby.until('it has caught up', () => replica.state.stateHash === state.stateHash);
    await standby.time.advance(5000);
  };
  await forward();
  return { standby, forward };
}

test('a standby whose members all differ from the primary reports that, and keeps serving', async () => {
  const { group, leader, reportOf } = await start();
  const { standby, forward } = await standbyOf(group);
  const writeAndCompare = async (key: string): Promise<unknown> => {
    const { comparedAt } = reportOf(leader());
    await group.run(leader(), 'SET', key, 'value');
    group.servingOf(leader()).check.request();
    await group.until('the pass is complete', () => reportOf(leader()).comparedAt !== comparedAt);
    await group.time.advance(200);
    await forward();
    return standby.members.map(({ node }) => node?.divergence);
  };
  expect(await writeAndCompare('intact')).toEqual([null, null, null]);
  for (const member of standby.members) plantBug(standby, member, 'value');
  const reported = expect.stringContaining('the primary site has a different state in the keys of database 0');
  expect(await writeAndCompare('wrong')).toEqual([reported, reported, reported]);
  for (const member of standby.members) expect(await standby.run(member, 'GET', 'intact')).toBe('value');
});
