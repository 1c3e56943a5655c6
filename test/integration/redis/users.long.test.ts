/** Users have the same permissions as in Redis 7, and get the same errors. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { containers } from '../../../src/api/users/commands.ts';
import { catalogue } from '../../../src/interfaces/redis/server-commands/local-commands.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import type { RedisServer } from '../../support/redis-server.ts';
import { declaredUsers } from '../../support/users.ts';
import { startClientServer } from './local-client-server.ts';
import type { LocalClientServer } from './local-client-server.ts';
import { RespConnection } from './resp-connection.ts';
import { isNewerThanRedis } from './command-table.ts';

const USERS = {
  app: 'on >p ~a* %R~r* %W~w* &c* +@all -del',
  safe: 'on >p allkeys allchannels +@all -@dangerous -@write +config|get',
  reader: 'on >p %R~* +@read +@connection -client +client|id +@scripting',
  split: 'on >p >q ~a* -@all +get (%W~w* &c +set) (~r* +copy)',
  first: 'on nopass +select|1',
  disabled: 'off >p',
};

let redis: RedisServer;
let ours: LocalClientServer;

/** Words are separated by spaces, unless they are in double quotes. */
async function replies(port: number, lines: readonly string[]): Promise<readonly string[]> {
  const connection = await RespConnection.open(port);
  const found = [];
  for (const line of lines) {
    const { raw } = await connection.call(...[...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word));
    const text = raw.toString().replaceAll(/(age-seconds|client-info)\r\n(\$\d+\r\n)?.*/g, '$1');
    found.push(`${line} -> ${text.includes('standalone') ? 'greeting' : text}`);
  }
  await connection.close();
  return found;
}

async function expectSame(lines: readonly string[]): Promise<readonly string[]> {
  const [given, expected] = await Promise.all([replies(ours.port, lines), replies(redis.port, lines)]);
  expect(given.flatMap((line, at) => (line === expected[at] ? [] : [{ line, redis: expected[at] }])).slice(0, 20)).toEqual([]);
  return given;
}

beforeAll(async () => {
  [redis, ours] = await Promise.all([startRedisServer(), startClientServer()]);
  const lines = Object.entries(USERS).map(([name, rules]) => `${name} ${rules}`);
  await replies(
    redis.port,
    lines.map((line) => `ACL SETUSER ${line}`),
  );
  ours.server.registry.setUsers(declaredUsers(...lines));
});

afterAll(async () => {
  await redis.stop();
  await ours.stop();
});

/** Calls of commands whose keys depend on other arguments. X and Y stand for keys. */
const CALLS =
  `SET X Y GET, SET X GET, MSET X v Y v, BITFIELD X GET u8 0, BITFIELD X GET u8 0 SET u8 0 1, BITFIELD X INCRBY u8 0 1,
  SORT X STORE Y, SORT_RO X, GEORADIUS X 0 0 1 m STORE Y, GEORADIUSBYMEMBER X m 1 m STOREDIST Y, XREAD STREAMS X Y 0 0,
  XREADGROUP GROUP g c BLOCK 0 STREAMS X Y > >, BLPOP X Y 0, LMPOP 2 X Y LEFT, BLMPOP 0 2 X Y LEFT, ZMPOP 2 X Y MIN, BZMPOP 0 2 X Y MIN,
  ZUNIONSTORE X 1 Y, ZINTERSTORE X 1 Y, ZDIFFSTORE X 1 Y, ZUNION 2 X Y, ZINTER 2 X Y, ZDIFF 2 X Y, ZINTERCARD 2 X Y, SINTERCARD 2 X Y,
  EVAL s 1 X Y, EVALSHA s 2 X Y, EVAL_RO s 1 X, EVALSHA_RO s 1 X, FCALL f 1 X, FCALL_RO f 1 X, PFMERGE X Y, BITOP AND X Y, WATCH X Y,
  MEMORY USAGE X, OBJECT ENCODING X, XINFO STREAM X, XGROUP CREATE X g 0, SCRIPT FLUSH, FUNCTION FLUSH, FUNCTION LIST, CONFIG GET X,
  CONFIG SET X Y, CLIENT ID, CLIENT KILL X, PUBSUB CHANNELS, ACL LIST, ACL WHOAMI, SUBSCRIBE X Y, PSUBSCRIBE c*`.split(/,\s+/);

test.each(['app', 'safe', 'reader'])('ACL DRYRUN: the user %s may run the same commands on the same keys', async (user) => {
  const plain = [...catalogue.values()]
    .filter((command) => !isNewerThanRedis(command))
    // MONITOR deliberately needs more than in Redis, and Redis 7.0 checks no key of a PFMERGE without sources.
    .filter(({ name, findKeys }) => !findKeys && !containers.has(name) && name !== 'monitor' && name !== 'pfmerge')
    .map(({ name, arity }) => [name, 'X', ...Array<string>(8).fill('Y')].slice(0, Math.abs(arity)).join(' '));
  const keys = ['a', 'r', 'w', 'c'];
  const lines = [...plain, ...CALLS].flatMap((call) =>
    keys.flatMap((x) => keys.map((y) => `ACL DRYRUN ${user} ${call.replaceAll(/\bX\b/g, x).replaceAll(/\bY\b/g, y)}`)),
  );
  const given = await expectSame([...new Set(lines)]);
  expect(given.filter((line) => line.includes('+OK')).length).toBeGreaterThan(300);
  expect(given.filter((line) => line.includes('no permissions')).length).toBeGreaterThan(300);
});

test.each([2, 3])('RESP%i: logins, denied commands, transactions and scripts get the same replies', async (protocol) => {
  const library = "#!lua name=l\nredis.register_function('f', function(k, a) return redis.pcall('get', a[1]) end)";
  await expectSame(
    `HELLO ${protocol}; FLUSHALL; ACL LOG RESET; ACL USERS; ACL GETUSER app; ACL GETUSER split; ACL GETUSER first; ACL GETUSER disabled;
    AUTH app wrong; AUTH nobody p; AUTH disabled p; ACL WHOAMI; HELLO ${protocol} AUTH app p; AUTH safe wrong; ACL WHOAMI;
    SET a 1; GET x; GET x; GET; NOTHING; DEL a; SET w 1; SET w 2 GET; EXISTS w; SET r 1; GET r; BLPOP x 0; WATCH x;
    PUBLISH c1 m; PUBLISH x m; SUBSCRIBE c1 x; PSUBSCRIBE c1*; SSUBSCRIBE x; MULTI; SET a 2; SET y 1; EXEC; GET a; ACL LOG 20;
    SORT al BY x*; SORT al BY nosort; SORT_RO al GET x*; SORT al STORE x; SORT al STORE a2 STORE x; SORT al STORE w;
    EVAL "return {KEYS, ARGV}" 1 a b; EVAL "return redis.call('get', 'a')" 0; EVAL "return redis.call('get', 'x')" 0;
    EVAL_RO "return redis.call('get', 'x')" 0; EVAL "return redis.pcall('del', 'a')" 0; EVAL "return redis.pcall('publish', 'x', 'm')" 0;
    EVAL "return redis.pcall('sort', 'al', 'get', 'x*')" 0; EVAL "return redis.pcall('nothing')" 0; EVAL "return redis.pcall('get')" 0;
    EVAL "return {redis.acl_check_cmd('get', 'a'), redis.acl_check_cmd('get', 'x')}" 0;
    MULTI; EVAL "return redis.pcall('set', 'x', 1)" 0; EXEC; SCRIPT LOAD "return redis.call('get','x')";
    EVALSHA db94c2918043c41a85e5c7f5b637c7a9c9c7119c 0; FUNCTION LOAD REPLACE "${library}"; FCALL f 0 a; FCALL f 0 x;
    AUTH split q; GET a; SET a 1; SET w 1; GET w; COPY r1 r2; COPY r1 w; PING; AUTH first any; SELECT 1; SELECT 2;
    AUTH reader p; SORT_RO al GET x*; EVAL "return redis.pcall('time')" 0; CLIENT LIST; MONITOR; RESET; ACL WHOAMI; EXISTS x y`.split(
      /;\s+/,
    ),
  );
});
