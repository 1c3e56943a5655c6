/** DUMP and RESTORE without a server. test/integration/way-back compares them with Redis and Valkey. */
import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { Crc64 } from '../../../../../src/interfaces/redis/rdb/crc64.ts';
import { RdbOutput } from '../../../../../src/interfaces/redis/rdb/output.ts';
import { withoutSecrets } from '../../../../../src/interfaces/redis/sessions/shown-command.ts';
import { wordsOf } from '../../../../support/commands.ts';
import { Driver, restore, snapshotOf } from '../../../storage/keyspace/driver.ts';

const BAD_FORMAT = '-ERR Bad data format';

function sealed(body: Buffer, version = 9): Buffer {
  const [content, checksum] = [Buffer.concat([body, Buffer.of(version, 0)]), new Crc64()];
  checksum.update(content);
  return Buffer.concat([content, checksum.digest()]);
}

const payloadOf = (out: RdbOutput): Buffer => sealed(Buffer.concat(out.take()));
const dumpOf = (driver: Driver, key: string): Buffer => Buffer.from(String(driver.run('DUMP', key)), 'latin1');
const a = Buffer.from('a');

test.each([
  ['an empty list', new RdbOutput().byte(1).number(0)],
  ['a list that is longer than its payload', new RdbOutput().byte(1).number(2 ** 40)],
  ['a set with a member twice', new RdbOutput().byte(2).number(2).string(a).string(a)],
  ['a hash with a field twice', new RdbOutput().byte(4).number(2).string(a).string(a).string(a).string(a)],
  ['a score that is no number', new RdbOutput().byte(5).number(1).string(a).double(NaN)],
  ['an unknown type', new RdbOutput().byte(99).string(a)],
])('%s is rejected, and the old value stays', (_title, out) => {
  const driver = new Driver();
  driver.line('SET k old');
  expect([driver.run('RESTORE', 'k', '0', payloadOf(out), 'REPLACE'), driver.line('GET k')]).toEqual([BAD_FORMAT, 'old']);
});

test('a payload that unpacks to more than the free memory is rejected', () => {
  const driver = new Driver();
  driver.dataBytesMax = 2 ** 20;
  // One literal byte, and then copies of 264 bytes.
  const compressed = Buffer.concat([Buffer.of(0, 97), Buffer.alloc(3 * 10_000, Buffer.of(0xe0, 0xff, 0))]);
  const payload = payloadOf(new RdbOutput().byte(0).byte(0xc3).number(compressed.length).number(2_640_001).raw(compressed));
  expect(driver.run('RESTORE', 'k', '0', payload)).toMatch(/^-OOM/);
  driver.dataBytesMax = 2 ** 23;
  expect([driver.run('RESTORE', 'k', '0', payload), driver.line('STRLEN k')]).toEqual(['+OK', ':2640001']);
});

test('a pack with more elements than the memory allows is rejected before they are created', () => {
  const driver = new Driver();
  driver.dataBytesMax = 2 ** 24;
  const intset = Buffer.alloc(8 + 2 * 2 ** 20);
  intset.writeUInt32LE(2 ** 20, intset.writeUInt32LE(2));
  for (let at = 0; at < 2 ** 16; at += 1) intset.writeUInt16LE(at, 8 + 2 * at);
  const workBefore = driver.state.work;
  expect(driver.run('RESTORE', 'k', '0', payloadOf(new RdbOutput().byte(11).string(intset)))).toBe(BAD_FORMAT);
  expect(driver.state.work - workBefore).toBeLessThan(2 ** 16);
});

test('fields keep their deadlines, and expired ones are left out', () => {
  const driver = new Driver();
  for (const line of ['HSET h a 1 b 2 c 3', 'HPEXPIRE h 100 FIELDS 1 a', 'HPEXPIRE h 900 FIELDS 1 b']) driver.line(line);
  const payload = dumpOf(driver, 'h');
  driver.timeMs += 500;
  driver.run('RESTORE', 'copy', '0', payload);
  expect(driver.line('HPTTL copy FIELDS 3 a b c')).toEqual([':-2', ':400', ':-1']);
});

test('a damaged payload with a right checksum gives an error, or a value that works', () => {
  const [driver, random] = [new Driver(), new SeededRandom(1)];
  const lines = `SET s text; RPUSH l a 1 b; SADD e a b; ZADD z 1 a 2 b; HSET h a 1 b 2; HPEXPIRE h 9000 FIELDS 1 a; XADD x 1-1 f v
    XADD x 2-1 f v g w; XADD x 3-1 f 3; XGROUP CREATE x g 0; XREADGROUP GROUP g c STREAMS x >; XDEL x 2-1; XNACK x g FAIL IDS 1 3-1`;
  for (const line of lines.split(/\s*[;\n]\s*/)) expect(String(driver.line(line))).not.toMatch(/^-/);
  const payloads = ['s', 'l', 'e', 'z', 'h', 'x', 'x', 'x'].map((key) => dumpOf(driver, key));
  const replies = new Set<string>();
  for (let run = 0; run < 1000; run += 1) {
    const body = Buffer.from(payloads[run % payloads.length]?.subarray(0, -10) ?? []);
    if (random.below(4) === 0) body[0] = random.below(30);
    for (let left = random.below(3); left > 0; left -= 1) body[random.below(body.length)] = random.below(256) >> random.below(8);
    const reply = String(driver.run('RESTORE', 'k', '0', sealed(body, random.below(4) === 0 ? 80 : 12), 'REPLACE'));
    replies.add(reply.slice(0, BAD_FORMAT.length));
    if (reply !== '+OK' || driver.line('EXISTS k') === ':0') continue;
    expect(driver.run('RESTORE', `copy${run % 50}`, '0', dumpOf(driver, 'k'), 'REPLACE')).toBe('+OK');
    driver.line('XINFO STREAM k FULL');
  }
  expect(replies).toEqual(new Set(['+OK', BAD_FORMAT]));
  expect(restore(snapshotOf(driver.state)).dataBytes).toBe(driver.state.dataBytes);
});

test('MONITOR and SLOWLOG do not show the password of MIGRATE', () => {
  const shown = (line: string): string => withoutSecrets(wordsOf(line.split(' '))).join(' ');
  expect(shown('MIGRATE auth 1 k 0 9 AUTH secret COPY')).toBe('MIGRATE auth 1 k 0 9 AUTH (redacted) COPY');
  expect(shown('migrate h 1 k 0 9 auth2 user secret')).toBe('migrate h 1 k 0 9 auth2 (redacted) (redacted)');
});
