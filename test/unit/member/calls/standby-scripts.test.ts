import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import type { PrimarySite } from '../../../../src/base/primary-site.ts';
import { copyEntries } from '../../../../src/storage/keyspace/changes/copy.ts';
import { sha1 } from '../../../../src/storage/keyspace/commands/scripts.ts';
import { commandOf } from '../../../support/commands.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { show } from '../../storage/keyspace/driver.ts';

const SOURCE = "return 'loaded'";
const SHA = sha1(Buffer.from(SOURCE));
const ALL_HAVE_IT = ['loaded', 'loaded', 'loaded'];

async function setRole(group: NodeGroup, role: 'standby' | 'primary'): Promise<void> {
  const cluster = { id: role === 'standby' ? 'east' : 'group', generation: '1-0' };
  const text = JSON.stringify({ history: 'h', epoch: 0, site: 'east', cluster } satisfies PrimarySite);
  const { commands } = group.servingOf(present(group.leader(), 'a leader'));
  commands.proposeOperation({ type: 'primary-site', text, payload: Buffer.alloc(0) }, () => undefined);
  await settled(group, role);
}

function settled(group: NodeGroup, role: 'standby' | 'primary' = 'standby'): Promise<void> {
  const isSettled = ({ node }: GroupMember): boolean => {
    const { state, status } = node?.serving?.replica ?? {};
    return state?.isStandby === (role === 'standby') && status?.leader?.name === group.leader()?.name;
  };
  return group.until(`it is a ${role}`, () => group.leader() !== null && group.running().every(isSettled));
}

async function standbyWithScript(): Promise<NodeGroup> {
  const group = await NodeGroup.create(3);
  await setRole(group, 'standby');
  expect(await group.run(present(group.followers()[0], 'a follower'), 'SCRIPT', 'LOAD', SOURCE)).toBe(SHA);
  return group;
}

async function onEach(group: NodeGroup, ...words: string[]): Promise<readonly string[]> {
  const replies: string[] = [];
  for (const member of group.running()) replies.push(await group.run(member, ...words));
  return replies;
}

test('every member of a standby runs a loaded script, and the state does not change', async () => {
  const group = await standbyWithScript();
  expect(await onEach(group, 'EVALSHA_RO', SHA, '0')).toEqual(ALL_HAVE_IT);
  expect(group.members.map((member) => group.servingOf(member).replica.state.scriptBytes)).toEqual([0, 0, 0]);
});

test('a script that was loaded on a standby outlasts a restart of each member, and the failovers', async () => {
  const group = await standbyWithScript();
  for (const member of group.members) {
    await group.kill(member);
    await settled(group);
    expect(await onEach(group, 'EVALSHA', SHA, '0')).toEqual(['loaded', 'loaded']);
    await group.start(member);
    await settled(group);
    await group.time.advance(500);
  }
  expect(await onEach(group, 'EVALSHA_RO', SHA, '0')).toEqual(ALL_HAVE_IT);
});

test('a member of a standby that was cut off gets the scripts that were loaded meanwhile', async () => {
  const group = await NodeGroup.create(3);
  await setRole(group, 'standby');
  group.isolate(present(group.followers()[0], 'a follower'));
  await group.run(present(group.leader(), 'a leader'), 'SCRIPT', 'LOAD', SOURCE);
  group.heal();
  await group.time.advance(500);
  await settled(group);
  expect(await onEach(group, 'EVALSHA_RO', SHA, '0')).toEqual(ALL_HAVE_IT);
});

test('a script that was loaded on a standby outlasts a full copy', async () => {
  const group = await standbyWithScript();
  const { leader, replica } = group.servingOf(present(group.leader(), 'a leader'));
  const start = { link: replica.state.drafts.committed.link, attempt: 7, timeMs: replica.state.timeMs + 1 };
  let isCopied = false;
  leader.follow([...copyEntries(replica.state.fork(), start)], () => (isCopied = true));
  await group.until('the copy is complete', () => isCopied);
  expect(await onEach(group, 'EVALSHA_RO', SHA, '0')).toEqual(ALL_HAVE_IT);
});

test('a promotion logs the loaded scripts, and SCRIPT FLUSH then removes them from every member', async () => {
  const group = await standbyWithScript();
  await setRole(group, 'primary');
  for (const member of group.members) await group.stop(member);
  for (const member of group.members) await group.start(member);
  await group.until('there is a leader', () => group.running().every(({ node }) => node?.serving?.replica.status.leader));
  expect(await onEach(group, 'EVALSHA_RO', SHA, '0')).toEqual(ALL_HAVE_IT);

  const promoted = await standbyWithScript();
  await setRole(promoted, 'primary');
  expect(await promoted.run(present(promoted.leader(), 'a leader'), 'SCRIPT', 'FLUSH')).toBe('OK');
  expect(await onEach(promoted, 'SCRIPT', 'EXISTS', SHA)).toEqual(['0', '0', '0']);
  await setRole(promoted, 'standby');
  expect(await onEach(promoted, 'SCRIPT', 'EXISTS', SHA)).toEqual(['0', '0', '0']);
});

test('a script in a transaction on a standby gets the time limit of transactions', async () => {
  const group = await NodeGroup.create(3);
  const { commands, replica } = group.servingOf(present(group.leader(), 'a leader'));
  const text = JSON.stringify({ history: 'h', epoch: 0, site: 'east', cluster: { id: 'east', generation: '1-0' } });
  commands.proposeOperation({ type: 'primary-site', text, payload: Buffer.alloc(0) }, () => undefined);
  await group.until('it is a standby', () => replica.state.primarySite !== null);
  const script = commandOf('EVAL', 'for i = 1, 100000 do end return 1', '0');
  const replies: unknown[] = [];
  commands.proposeOperation({ type: 'transaction', watches: [], commands: [script] }, (outcome) =>
    replies.push(outcome.type === 'replied' ? show(outcome.reply) : outcome),
  );
  await group.until('there is a reply', () => replies.length > 0);
  expect(replies).toEqual([[':1']]);
});
