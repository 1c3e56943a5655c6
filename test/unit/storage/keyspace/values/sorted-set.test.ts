import { expect, test } from '@jest/globals';
import { Driver, OldDriver, restore, snapshotOf, stateAt } from '../driver.ts';
import { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';

function withMembers(count: number, driver = new Driver()): Driver {
  driver.run('ZADD', 'z', ...Array.from({ length: count }, (_, at) => [String(((at % 700) - 350) / 7), `m${at}`]).flat());
  return driver;
}

function contentOf(driver: Driver): unknown {
  const names = Array.from({ length: 3000 }, (_, at) => `m${at}`).join(' ');
  return ['ZRANGE z 0 -1 WITHSCORES', 'ZSCAN z 0 COUNT 99999', `ZMSCORE z ${names}`].map((line) => driver.read(line));
}

test.each([
  [20, 3, 15],
  [3000, 500, 1900],
  [3000, 100, 2900],
  [3000, 0, 2998],
  [3000, 1, 2999],
  [3000, 0, 2999],
])('of %i members, removing the ranks %i to %i leaves the same as ZREM', (count, first, last) => {
  const [driver, expected] = [withMembers(count), withMembers(count)];
  const [clone, before] = [new StateMachine(driver.state.fork()), snapshotOf(driver.state)];
  const members = [driver.read(`ZRANGE z ${first} ${last}`)].flat().map(String);
  expect(driver.line(`ZREMRANGEBYRANK z ${first} ${last}`)).toBe(expected.run('ZREM', 'z', ...members));
  while (driver.state.hasBacklog) driver.tick();
  for (const line of ['ZRANGE z 0 -1 WITHSCORES', 'ZSCAN z 0 COUNT 9999', 'MEMORY USAGE z'])
    expect(driver.read(line)).toEqual(expected.read(line));
  expect(snapshotOf(clone).equals(before)).toBe(true);
});

test.each([
  [500, 1900],
  [0, 1500],
  [1201, 2999],
])('removing the ranks %i to %i takes a short entry, which has the same effect on a follower', (first, last) => {
  const [driver, expected] = [withMembers(3000), withMembers(3000, new OldDriver())];
  const follower = new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
  expect(driver.line(`ZREMRANGEBYRANK z ${first} ${last}`)).toBe(expected.line(`ZREMRANGEBYRANK z ${first} ${last}`));
  expect(Buffer.concat(driver.lastPayloads).length).toBeLessThan(200);
  for (const payload of driver.lastPayloads) follower.state.apply(driver.index, payload);
  const [revision, deleted] = [driver.touch('z'), new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index)];
  expect([driver.state.hasBacklog, deleted.state.hasBacklog]).toEqual([true, true]);
  while (driver.state.hasBacklog) {
    for (const each of [driver, follower, deleted]) expect(contentOf(each)).toEqual(contentOf(expected));
    driver.tick();
    for (const payload of driver.lastPayloads) follower.state.apply(driver.index, payload);
  }
  for (const each of [driver, follower])
    expect([contentOf(each), each.state.dataBytes, each.touch('z')]).toEqual([
      contentOf(expected),
      expected.state.dataBytes,
      revision,
    ]);
});

test('members that are added again during a sweep stay, with their old score or another one', () => {
  const [driver, expected] = [withMembers(16_000), withMembers(16_000, new OldDriver())];
  for (let round = 0; round < 20; round += 1) {
    const first = (round * 977) % 3000;
    const [one, score, other] = [driver.read(`ZRANGE z ${first} ${first + 1} WITHSCORES`)].flat().map(String);
    for (const line of [
      `ZREMRANGEBYRANK z ${first} ${first + 600}`,
      `ZREM z ${one}`,
      `ZADD z ${score} ${one}`,
      `ZINCRBY z 3 ${other}`,
    ])
      expect(driver.line(line)).toBe(expected.line(line));
    if (round % 2 === 0) driver.tick();
  }
  expect(contentOf(driver)).toEqual(contentOf(expected));
  while (driver.state.hasBacklog) driver.tick();
  expect([contentOf(driver), driver.state.dataBytes]).toEqual([contentOf(expected), expected.state.dataBytes]);
});

test('a sweep can be undone, and follows its set to another key', () => {
  const driver = withMembers(3000);
  driver.line('ZREMRANGEBYRANK z 0 999');
  const before = snapshotOf(driver.state);
  driver.state.drafts.begin({ term: 1, timeMs: driver.timeMs, dataBytesMax: 2 ** 30, hasTick: true });
  driver.state.drafts.undo();
  expect(snapshotOf(driver.state).equals(before)).toBe(true);
  driver.line('RENAME z other');
  expect(driver.state.hasBacklog).toBe(true);
  driver.line('DEL other');
  expect([driver.state.hasBacklog, driver.state.dataBytes]).toEqual([false, 0]);
});

test('removing a long range uses only the pages at its ends', () => {
  const driver = withMembers(30_000);
  const { counts } = driver.state.pages.cache;
  const before = counts.hits + counts.misses;
  expect(driver.line('ZREMRANGEBYRANK z 5000 19999')).toBe(':15000');
  expect(counts.hits + counts.misses - before).toBeLessThan(1000);
});

test.each([1, 2])('a union with weight %i is independent of its large source, also after a restore', (weight) => {
  const driver = withMembers(3000);
  driver.line('ZADD small 1 m0 2 new');
  const restored = new Driver(restore(snapshotOf(driver.state)), driver.timeMs, driver.index);
  driver.read('ZUNION 2 z small');
  for (const member of [driver, restored]) {
    expect(member.line(`ZUNIONSTORE union 2 z small WEIGHTS ${weight} 1`)).toBe(':3001');
    member.line('ZADD z 9 m7');
    expect(member.read('ZMSCORE union m0 m7 new')).toEqual([1 - 50 * weight, -49 * weight, 2].map(String));
    expect(member.read('ZMSCORE z m0 m7 new')).toEqual(['-50', '9', '(nil)']);
  }
  expect(snapshotOf(restored.state).equals(snapshotOf(driver.state))).toBe(true);
});

test('a hash whose field expires at the end of time is not taken for a set that needs a sweep', () => {
  const driver = new Driver(stateAt(5));
  driver.line('HSET h f v');
  expect(driver.line(`HPEXPIREAT h ${2 ** 48 - 1} FIELDS 1 f`)).toEqual([':1']);
  expect(driver.state.hasBacklog).toBe(false);
});

test('COUNT limits the work of ZSCAN while most records are leftovers', () => {
  const driver = withMembers(16_000);
  driver.line('ZREMRANGEBYRANK z 0 -601');
  const { counts } = driver.state.pages.cache;
  const found: string[] = [];
  let cursor = '0';
  do {
    const before = counts.hits + counts.misses;
    const [next = '0', ...members] = [driver.read(`ZSCAN z ${cursor} COUNT 200 NOSCORES`)].flat(2).map(String);
    expect(counts.hits + counts.misses - before).toBeLessThan(2000);
    found.push(...members);
    cursor = next;
  } while (cursor !== '0');
  expect(found.sort()).toEqual([driver.read('ZRANGE z 0 -1')].flat().map(String).sort());
});
