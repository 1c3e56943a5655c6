/** Wherever a double becomes text, that is the text of Valkey 9.1, over the whole range of doubles. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { encodeReply } from '../../../src/interfaces/redis/resp/encoder.ts';
import { commandOf } from '../../support/commands.ts';
import { sampleDoubles } from '../../support/doubles.ts';
import { startValkey } from '../../support/newer-servers.ts';
import type { RedisServer } from '../../support/redis-server.ts';
import { Driver } from '../../unit/storage/keyspace/driver.ts';
import { RespConnection } from './resp-connection.ts';

/** Valkey keeps the order of this many members for ZSCAN. */
const BATCH = 100;
/** C leaves open what a number becomes that doesn't fit into an integer. */
const CASTS = process.arch === 'x64' ? "string.format('%d %u %x %o', n, n, n, n), struct.pack('i8', n)" : "''";

const forEach = (expression: string): string =>
  `local all = {} for at, text in ipairs(ARGV) do local n = tonumber(text) all[at] = {${expression}} end return all`;

const SCRIPTS = [
  forEach("redis.call('ECHO', n), redis.call('ZSCORE', 'z', at), {double = n}"),
  forEach("tostring(n), n .. '', cjson.encode(n), string.format('%.17g %g %e %.3f', n, n, n, n)"),
  forEach(CASTS),
];

let valkey: RedisServer;
beforeAll(async () => {
  valkey = await startValkey();
});
afterAll(() => valkey.stop());

test.each([2, 3] as const)('scores and the numbers of scripts have the text of Valkey with RESP%i', async (protocol) => {
  const [connection, driver] = [await RespConnection.open(valkey.port), new Driver()];
  await connection.call('HELLO', String(protocol));
  const texts = sampleDoubles(Number(process.env['SEEDS'] || 1000)).map(String);
  for (let first = 0; first < texts.length; first += BATCH) {
    const batch = texts.slice(first, first + BATCH).sort((one, other) => Number(one) - Number(other));
    const members = batch.map((_, at) => String(at + 1));
    for (const words of [
      ['DEL', 'z'],
      ['ZADD', 'z', ...batch.flatMap((text, at) => [text, present(members[at], 'a member')])],
    ]) {
      driver.run(...words);
      await connection.call(...words);
    }
    const reads = [
      ['ZMSCORE', 'z', ...members],
      ['ZRANGE', 'z', '0', '-1', 'WITHSCORES'],
      ['ZSCAN', 'z', '0', 'COUNT', '1000'],
      ...SCRIPTS.map((script) => ['EVAL_RO', script, '0', ...batch]),
    ];
    for (const words of reads) {
      const replies = [
        encodeReply(driver.state.read(commandOf(...words), driver.timeMs), protocol),
        (await connection.call(...words)).raw,
      ];
      const [ours, theirs] = replies.map((bytes) => bytes.toString('latin1').split('\r\n'));
      expect(ours).toEqual(theirs);
    }
  }
});
