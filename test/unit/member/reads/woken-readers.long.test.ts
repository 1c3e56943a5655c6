/** Rule S17: one write wakes many blocked readers, whose replies must not be in memory all at once. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';

const [READERS, EVENT] = [30, 'x'.repeat(500_000)];
const READS = {
  XREAD: () => 'XREAD BLOCK 0 STREAMS events $',
  XREADGROUP: (reader: number) => `XREADGROUP GROUP group-${reader} main BLOCK 0 STREAMS events >`,
};

async function withReaders(size: number, read: (reader: number) => string) {
  const group = await NodeGroup.create(size, { segmentBytes: 4 * 1024 * 1024, cacheBytesMax: 8 * 1024 * 1024 });
  const leader = present(group.leader(), 'elected');
  const readers = Array.from({ length: READERS }, () => new MemberClient(group, group.followers()[0] ?? leader));
  for (const [at, reader] of readers.entries()) {
    await group.run(leader, 'XGROUP', 'CREATE', 'events', `group-${at}`, '$', 'MKSTREAM');
    await reader.send(read(at));
  }
  await group.time.advance(100);
  let served = 0;
  const countServed = (): number => (served += readers.filter((reader) => reader.takeOutput().includes(EVENT)).length);
  await group.run(leader, 'XADD', 'events', '*', 'body', EVENT);
  return { group, leader, countServed };
}

test.each(Object.entries(READS))('the readers in %s all get a long event, a few at a time', async (_, read) => {
  const { group, countServed } = await withReaders(1, read);
  await group.time.advance(10);
  expect(countServed()).toBeLessThan(READERS / 2);
  await group.until('all have it', () => countServed() === READERS, 1000);
});

test('the next leader serves the groups whose turn had not come', async () => {
  const { group, leader, countServed } = await withReaders(3, READS.XREADGROUP);
  await group.kill(leader);
  expect(countServed()).toBeLessThan(READERS / 2);
  await group.until('all have it', () => countServed() === READERS, 5000);
});

test.each(Object.entries(READS))('no reader in %s times out while it waits for its turn', async (_, read) => {
  const { group, countServed } = await withReaders(1, (reader) => read(reader).replace('BLOCK 0', `BLOCK ${750 - 20 * reader}`));
  await group.until('all have it', () => countServed() === READERS, 1000);
});

test('a stream that keeps its readers busy does not starve those of another key', async () => {
  const { group, leader, countServed } = await withReaders(1, READS.XREADGROUP);
  const worker = await new MemberClient(group, leader).send('BLPOP jobs 0');
  await group.run(leader, 'RPUSH', 'jobs', 'job');
  await group.until('the worker has the job', () => worker.take().includes('job'));
  expect(countServed()).toBeLessThan(READERS);
});

test('readers in XREAD get the event although it is trimmed before their turn', async () => {
  const { group, leader, countServed } = await withReaders(1, READS.XREAD);
  await group.run(leader, 'XTRIM', 'events', 'MAXLEN', '0');
  expect(countServed()).toBeLessThan(READERS);
  await group.until('all have it', () => countServed() === READERS, 1000);
});

test.each(Object.entries(READS))('readers in %s wait while the replies of a follower pile up', async (_, read) => {
  const { group, countServed } = await withReaders(3, read);
  const { replies } = present(group.followers()[0]?.node, 'a follower').memory;
  const slow = { unreadBytes: () => 50 * 1024 * 1024, disconnectSlowReader: () => undefined };
  replies.readers.add(slow);
  replies.count();
  await group.time.advance(1000);
  expect(countServed()).toBeLessThan(READERS);
  replies.readers.delete(slow);
  replies.count();
  await group.until('all have it', () => countServed() === READERS, 1000);
});

async function withCrowdedRoom() {
  const group = await NodeGroup.create(1, { segmentBytes: 4 * 1024 * 1024, cacheBytesMax: 8 * 1024 * 1024 });
  const leader = present(group.leader(), 'elected');
  await group.run(leader, 'XADD', 'long', '*', 'body', EVENT);
  await group.run(leader, 'XADD', 'short', '*', 'body', 'brief');
  const { replies } = present(leader.node, 'a leader').memory;
  replies.configuredBytes = 60 * 1024 * 1024;
  const slow = { unreadBytes: () => 50 * 1024 * 1024, disconnectSlowReader: () => undefined };
  replies.readers.add(slow);
  replies.count();
  const read = async (stream: string): Promise<MemberClient> => {
    const client = await new MemberClient(group, leader).send(`XREAD BLOCK 0 STREAMS ${stream} 0`);
    await group.time.advance(100);
    return client;
  };
  const makeRoom = async (): Promise<void> => {
    replies.readers.delete(slow);
    replies.proceed();
    await group.time.advance(100);
  };
  return { group, leader, replies, read, makeRoom };
}

test('an XREAD that finds long entries at once waits for room, and one that finds short ones does not', async () => {
  const { read, makeRoom } = await withCrowdedRoom();
  const [long, short] = [await read('long'), await read('short')];
  expect([long.takeOutput().length, short.takeOutput().includes('brief')]).toEqual([0, true]);
  await makeRoom();
  expect(long.takeOutput().includes(EVENT)).toBe(true);
});

test('readers whose entries are gone when they get room block, and pass the room on', async () => {
  const { group, leader, replies, read, makeRoom } = await withCrowdedRoom();
  await read('long');
  const client = await read('long');
  await group.run(leader, 'DEL', 'long');
  await makeRoom();
  expect([client.takeOutput().length, replies.isCrowded]).toEqual([0, false]);
  await group.run(leader, 'XADD', 'long', '*', 'body', 'later');
  await group.until('it has the next entry', () => client.takeOutput().includes('later'));
});
