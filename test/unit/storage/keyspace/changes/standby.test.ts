/** The state of a standby: a copy of the primary's, which the primary's own entries continue (rule S28). */
import { expect, test } from '@jest/globals';
import type { PrimarySite } from '../../../../../src/base/primary-site.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { encode } from '../../../../../src/interfaces/etcd/messages/protobuf.ts';
import { Operation as EtcdOperation } from '../../../../../src/interfaces/etcd/store/machine.ts';
import { Watchdog } from '../../../../../src/member/replica/watchdog.ts';
import { copyEntries } from '../../../../../src/storage/keyspace/changes/copy.ts';
import type { Operation } from '../../../../../src/storage/keyspace/commands/operation.ts';
import { sha1 } from '../../../../../src/storage/keyspace/commands/scripts.ts';
import type { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { systemClock } from '../../../../../src/system/clock.ts';
import { commandOf } from '../../../../support/commands.ts';
import { contentsOf } from '../../../../support/state-contents.ts';
import { Driver, restore, show, snapshotOf, stateAt } from '../driver.ts';
import { DATA_BYTES_MAX, Operations, supervised } from '../random-operations.ts';
import { MemoryBudget } from '../../../../../src/base/memory/budget.ts';

const EAST: PrimarySite = { history: 'h', epoch: 0, site: 'east', cluster: { id: 'a', generation: '1-0' } };
const recordOf = (record: PrimarySite): Operation => ({
  type: 'primary-site',
  text: JSON.stringify(record),
  payload: Buffer.alloc(0),
});

function primary(): Driver {
  const driver = new Driver(supervised(stateAt(5)));
  driver.state.belongTo('a');
  driver.apply(recordOf(EAST));
  return driver;
}

let index = 1_000_000;
function applyAll(state: StateMachine, payloads: Iterable<Buffer>): void {
  for (const payload of payloads) state.apply((index += 1), payload);
}

function copyOf(source: StateMachine, target: StateMachine, attempt = 7): Buffer[] {
  return [...copyEntries(source.fork(), { link: target.drafts.committed.link, attempt, timeMs: source.timeMs + 60_000 })];
}

test.each([1, 2, 3])('a copy replaces all other data, and the entries of the primary continue it (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const operations = new Operations(random, 2);
  const [east, other] = [primary(), primary()];
  const write = ({ state }: Driver, timeMs: number): readonly Buffer[] => {
    state.drafts.begin({ term: 1, timeMs, dataBytesMax: DATA_BYTES_MAX, hasTick: false });
    for (let left = 4; left > 0; left -= 1) state.drafts.run(operations.next());
    const { payloads } = state.drafts.seal(16_000);
    applyAll(state, payloads);
    return payloads;
  };
  // The other cluster is ahead in time, as a standby is of an archive.
  for (let step = 0; step < 60; step += 1)
    for (const driver of [east, other]) write(driver, (driver.timeMs += driver === east ? 20 : 90));
  east.apply({ type: 'space', space: 'etcd', payload: encode(EtcdOperation, { skip: { revisions: 5 } }) });
  let west = other.state;
  for (const payload of copyOf(east.state, west)) {
    applyAll(west, [payload]);
    if (random.below(3) === 0) west = restore(snapshotOf(west), 50_000);
  }
  for (let step = 0; step <= 60; step += 1) {
    expect(west.stateHash).toBe(east.state.stateHash);
    if (step % 20 === 0) expect(contentsOf(west)).toEqual(contentsOf(east.state));
    applyAll(west, write(east, (east.timeMs += 50)));
  }
  expect(west.keys).toBeGreaterThan(5);
  expect([west.primarySite, west.waitingMembers]).toEqual([east.state.primarySite, east.state.waitingMembers]);
});

test('large collections are copied in short entries, and no client reads a part of the copy', () => {
  const east = primary();
  const many = (prefix: string): string[] => Array.from({ length: 8000 }, (_, at) => `${prefix}${at}`.padEnd(100));
  east.run('RPUSH', 'list', ...many('l'));
  east.run('HSET', 'hash', ...many('h'));
  east.run('ZADD', 'sorted', ...many('z').flatMap((name, at) => [String(at % 7), name]));
  east.run('JSON.SET', 'json', '$', JSON.stringify({ items: many('j') }));
  const west = stateAt(5);
  const payloads = copyOf(east.state, west);
  expect(Math.max(...payloads.map(({ length }) => length))).toBeLessThan(200_000);
  for (const payload of payloads.slice(0, -1)) {
    applyAll(west, [payload]);
    expect(show(west.read(commandOf('LLEN', 'list'), east.timeMs))).toMatch(/^-LOADING /);
  }
  applyAll(west, payloads.slice(-1));
  expect(contentsOf(west)).toEqual(contentsOf(east.state));
});

test('the rest of an interrupted copy has no effect on the next one', () => {
  const east = primary();
  east.run('SET', 'a', 'first');
  const west = stateAt(5);
  const [start, ...rest] = copyOf(east.state, west, 7);
  applyAll(west, [start!]);
  east.run('SET', 'a', 'second');
  const [nextStart, ...nextRest] = copyOf(east.state, west, 8);
  applyAll(west, [nextStart!, ...rest, ...nextRest, ...rest]);
  expect(contentsOf(west)).toEqual(contentsOf(east.state));
});

test('a standby hides what has expired without removing it, and answers only transactions that read', () => {
  const east = primary();
  east.line('SET session 1 PX 100');
  east.line('HSETEX fields PX 100 FIELDS 1 a 1');
  east.line('HSET fields b 2');
  const west = new Driver(stateAt(5), east.timeMs);
  applyAll(west.state, copyOf(east.state, west.state));
  const later = east.timeMs + 100;
  expect([west.read('PTTL session', later - 40), west.read('GET session', later), west.read('HKEYS fields', later)]).toEqual([
    ':40',
    '(nil)',
    ['b'],
  ]);
  expect([west.state.keys, west.state.mustTickFirst(commandOf('GET', 'session'), later)]).toEqual([2, false]);
  const exec = (...words: string[]) =>
    show(west.state.standbyReply({ type: 'transaction', watches: [], commands: [commandOf(...words)] }, later));
  expect([exec('HGET', 'fields', 'b'), exec('DEL', 'fields')]).toEqual([['2'], expect.stringMatching(/^-READONLY /)]);
});

test('a standby runs scripts until they write, and keeps them outside its replicated state', () => {
  const east = primary();
  east.line('SET order paid');
  const library = `#!lua name=l
    redis.register_function('get', function(keys) return redis.call('GET', keys[1]) end)`;
  east.apply(commandOf('FUNCTION', 'LOAD', library));
  const { state } = new Driver(supervised(stateAt(5)), east.timeMs);
  applyAll(state, copyOf(east.state, state));
  const before = snapshotOf(state);
  const run = (...words: string[]) => show(state.standbyReply(commandOf(...words), east.timeMs));
  const [get, change] = ["return redis.call('GET', KEYS[1])", 'return redis.call(ARGV[1], KEYS[1])'];
  const [getSha, changeSha] = [sha1(Buffer.from(get)), sha1(Buffer.from(change))];
  expect(run('EVALSHA', getSha, '1', 'order')).toMatch(/^-NOSCRIPT /);
  expect([run('SCRIPT', 'LOAD', get), run('EVALSHA', getSha, '1', 'order')]).toEqual([getSha, 'paid']);
  expect([run('EVAL', change, '1', 'order', 'GET'), run('FCALL', 'get', '1', 'order')]).toEqual(['paid', 'paid']);
  expect(run('EVALSHA', changeSha, '1', 'order', 'DEL')).toMatch(/^-READONLY /);
  expect(run('SCRIPT', 'FLUSH')).toMatch(/^-READONLY /);
  const commands = [commandOf('EVAL', get, '1', 'order')];
  expect(show(state.standbyReply({ type: 'transaction', watches: [], commands }, east.timeMs))).toEqual(['paid']);
  expect(snapshotOf(state)).toEqual(before);
});

test('a slow script on a standby does not see expired keys', async () => {
  const east = primary();
  east.line('SET session 1 PX 100');
  const state = stateAt(5);
  applyAll(state, copyEntries(east.state.fork(), { link: state.drafts.committed.link, attempt: 7, timeMs: east.timeMs }));
  const watchdog = new Watchdog({ isStopped: true } as never, systemClock, 60_000, MemoryBudget.unlimited(systemClock));
  state.superviseBy(watchdog, DATA_BYTES_MAX);
  const script = commandOf('EVAL', "return redis.call('EXISTS', 'session')", '0');
  const slowlyAt = (nowMs: number) =>
    new Promise((resolve) => watchdog.runSlowly(state.startRead(script, nowMs).resume, (reply) => resolve(show(reply))));
  expect([await slowlyAt(east.timeMs), await slowlyAt(east.timeMs + 60_000)]).toEqual([':1', ':0']);
});
