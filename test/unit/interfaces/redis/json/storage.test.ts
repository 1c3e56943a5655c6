/** Documents in the log, in snapshots, on replicas and in Redis' formats. */
import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { Digest } from '../../../../../src/tools/import/digest.ts';
import { RespReplyParser } from '../../../../../src/interfaces/redis/client/reply-parser.ts';
import { partsOfDump } from '../../../../../src/interfaces/redis/rdb/dump.ts';
import { RdbOutput } from '../../../../../src/interfaces/redis/rdb/output.ts';
import { RdbParser } from '../../../../../src/interfaces/redis/rdb/parser.ts';
import { rdbFile } from '../../../../../src/interfaces/redis/rdb/write-file.ts';
import { CommandOutput } from '../../../../../src/interfaces/redis/replication/command-output.ts';
import { Translator } from '../../../../../src/interfaces/redis/replication/translator.ts';
import { Pace } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { commandOf } from '../../../../support/commands.ts';
import { Driver, restore, show, snapshotOf, stateAt } from '../../../storage/keyspace/driver.ts';

/** A leader, a follower, and a replica that gets commands. */
class Cluster {
  readonly leader = new Driver();
  readonly follower = stateAt(5);
  readonly replica = new Driver();
  readonly #output = new CommandOutput('marker', Infinity, new Pace());
  readonly #translator = new Translator(stateAt(5).fork(), this.#output);

  /** Returns the bytes in the log, and those for the replica. */
  run(...words: string[]): readonly number[] {
    const { state, timeMs } = this.leader;
    const index = (this.leader.index += 1);
    state.drafts.begin({ term: 1, timeMs, dataBytesMax: 2 ** 30, hasTick: false });
    expect(String(show(state.drafts.run(commandOf(...words))))).not.toMatch(/^-ERR/);
    const [payload = Buffer.alloc(0)] = state.drafts.seal(Infinity).payloads;
    for (const each of [state, this.follower]) each.apply(index, payload);
    this.#translator.translate(index, payload);
    const sent = this.#output.take() ?? Buffer.alloc(0);
    const parser = new RespReplyParser();
    parser.push(sent);
    for (let next = parser.next(); next.ok && next.value; next = parser.next()) {
      const command = next.value;
      const parts = command.type === 'array' ? command.items.flatMap((item) => (item.type === 'bulk' ? [item.bytes] : [])) : [];
      if (String(parts[0]) !== 'SELECT') expect(String(this.replica.run(...parts))).not.toMatch(/^-/);
    }
    return [payload.length, sent.length];
  }

  expectEverywhere(value: unknown): void {
    const drivers = [this.leader, this.replica, new Driver(restore(snapshotOf(this.follower)))];
    for (const driver of drivers) expect(driver.read('JSON.GET k')).toBe(JSON.stringify(value));
    expect(snapshotOf(this.follower).equals(snapshotOf(this.leader.state))).toBe(true);
  }
}

test.each([100, 5000])('a change to one field of %i records logs that field', (count) => {
  const cluster = new Cluster();
  const users = Array.from({ length: count }, (_, id) => ({ id, name: `user ${id}`, tags: ['a', 'b'] }));
  cluster.run('JSON.SET', 'k', '$', JSON.stringify({ users, visits: 0 }));
  for (const line of [
    'SET k $.users[50].name "x"',
    'NUMINCRBY k visits 1',
    'ARRINSERT k users 7 {}',
    'DEL k users[9]',
    'ARRPOP k users 0',
  ]) {
    const [logged, sent] = cluster.run(...`JSON.${line}`.split(' '));
    expect(logged).toBeLessThan(250);
    if (count > 100) expect(sent).toBeLessThan(250);
  }
});

test('random edits give the same document everywhere', () => {
  const [random, cluster] = [new SeededRandom(1), new Cluster()];
  const valueOf = (): unknown =>
    [random.below(99), 'x'.repeat(700), { in: new Array(random.below(400)).fill(1) }][random.below(3)];
  const model = { list: [] as unknown[], map: {} as Record<string, unknown> };
  cluster.run('JSON.SET', 'k', '$', JSON.stringify(model));
  for (let round = 1; round <= 400; round += 1) {
    const [value, index, name] = [
      valueOf(),
      random.below(model.list.length + 1),
      `n${random.below(30)}${round % 9 === 0 ? '"' : ''}`,
    ];
    const [text, member, kind] = [JSON.stringify(value), `$.map[${JSON.stringify(name)}]`, random.below(40)];
    if (kind < 20) {
      // Many insertions at one place use up the free positions there.
      const start = kind < 15 ? Math.min(2, model.list.length) : index;
      cluster.run('JSON.ARRINSERT', 'k', '$.list', String(start), text, String(round));
      model.list.splice(start, 0, value, round);
    } else if (kind < 25) {
      cluster.run('JSON.DEL', 'k', `$.list[${index}]`);
      model.list.splice(index, 1);
    } else if (kind < 33) {
      cluster.run('JSON.SET', 'k', member, text);
      model.map[name] = value;
    } else if (kind < 38) {
      cluster.run('JSON.MERGE', 'k', '$.map', JSON.stringify({ [name]: null }));
      Reflect.deleteProperty(model.map, name);
    } else {
      cluster.run('JSON.ARRTRIM', 'k', '$.list', String(index % 3), '-3');
      model.list = model.list.slice(index % 3, Math.max(1, model.list.length - 2));
    }
    if (round % 50 === 0) cluster.expectEverywhere(model);
  }
  cluster.run('JSON.CLEAR', 'k', '$.*');
  cluster.expectEverywhere({ list: [], map: {} });
  expect(Number(String(cluster.leader.line('MEMORY USAGE k')).slice(1))).toBeLessThan(20_000);
});

/** A payload of DUMP with the type ReJSON-RL, without a checksum. Integers and strings have a tag each. */
function textsIn(version: number, ...items: readonly (number | Buffer)[]): readonly string[] {
  const out = new RdbOutput().byte(7).number(0x45e25238df912c00n + BigInt(version));
  for (const item of items) {
    if (Buffer.isBuffer(item)) out.number(5).string(item);
    else if (Number.isInteger(item)) out.number(2).number(BigInt.asUintN(64, BigInt(item)));
    else out.number(4).double(item);
  }
  const payload = Buffer.concat([...out.number(0).take(), Buffer.alloc(10)]);
  return Array.from(partsOfDump(payload), (part) => (part.kind === 'json' ? part.text.toString() : part.kind));
}

test('every encoding of the JSON modules is read', () => {
  const [text, bytes] = ['{"é":[-2,1.5,true,null]}', (from: string): Buffer => Buffer.from(from)];
  expect(textsIn(0, 32, 1, 128, bytes('é'), 64, 4, 8, -2, 4, 1.5, 16, bytes('1'), 1)).toEqual([text]);
  expect(textsIn(2, bytes(text), 0)).toEqual([text]);
  expect(textsIn(3, bytes(text))).toEqual([text]);
  expect(textsIn(4, Buffer.from('a162c3a98421f93e00f5f6', 'hex'))).toEqual([text]);
  const typed = Buffer.from('83d84d44feff0001d855440000803fda0001000042c03f', 'hex');
  expect(textsIn(4, typed)).toEqual(['[[-2,256],[1.0],[1.5]]']);
  expect(textsIn(5, bytes(text))).toEqual(['module']);
  expect(() => textsIn(4, Buffer.from('9bffffffffffffffff', 'hex'))).toThrow('invalid CBOR');
  expect(() => textsIn(0, 64, 2 ** 40)).toThrow('damaged');
});

test.each([false, true])('an RDB file has the documents, unless they are left out (%s)', (omitsJson) => {
  const [driver, parser, text] = [new Driver(), new RdbParser(), JSON.stringify(new Array(20_000).fill('text'))];
  driver.run('JSON.SET', 'k', '$', text);
  const file = Buffer.concat([
    ...rdbFile(driver.state.fork(), { dialect: 'redis', hasKeys: true, hasFunctions: true, omitsJson }),
  ]);
  const texts: string[] = [];
  for (let at = 0; at < file.length; at += 999) {
    parser.push(file.subarray(at, at + 999));
    for (let event = parser.next(); event; event = parser.next())
      if (event.type === 'part' && event.part.kind === 'json') texts.push(event.part.text.toString());
  }
  expect([parser.isAtEnd, texts]).toEqual([true, omitsJson ? [] : [text]]);
});

test('verification ignores spelling and the order of members, but no value', () => {
  const digestOf = (text: string): string => {
    const digest = new Digest();
    digest.part({ kind: 'json', text: Buffer.from(text) });
    return digest.text;
  };
  expect(digestOf('{"a":1.50,"b":[1,2]}')).toBe(digestOf('{"b":[1,2], "\\u0061":1.5}'));
  expect(digestOf('{"a":1.5,"b":[1,2]}')).not.toBe(digestOf('{"a":1.5,"b":[2,1]}'));
});
