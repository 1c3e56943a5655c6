/** Compares the commands and options that are newer than Redis 7.0 with Redis 8.8 and Valkey 9.1, on generated sequences. */
import { afterEach, expect, test } from '@jest/globals';
import { SeededRandom } from '../../../src/base/random.ts';
import { startRedis8, startValkey } from '../../support/newer-servers.ts';
import { RespClient } from '../../support/resp-client.ts';
import type { RespReply } from '../../support/resp-client.ts';
import { Driver } from '../../unit/storage/keyspace/driver.ts';
import type { Shown } from '../../unit/storage/keyspace/driver.ts';

/** `{a|b}` is a random choice, and `%NAME` stands for one of these. */
const CHOICES: Readonly<Record<string, string>> = {
  F: '{a|b|c|FIELDS}',
  K: '{s|s|t|t|h}',
  V: `{1|2|7|text|${'long'.repeat(3000)}}`,
  T: '{4102444800000|4102444801000|4102444802000|5}',
  E: '{PXAT 4102444800000|EXAT 4102444900|}',
  I: '{1|2|3|4|5|6|7|8|9}',
  P: '{KEEPREF|DELREF|ACKED|ACKED|}',
  G: '{g|g|other}',
};

const BOTH = `HSET h %F %V; HSET h %F 1 %F 2; HSETNX h %F 1; HDEL h %F; HINCRBY h %F 1; HINCRBYFLOAT h %F 1.5; HLEN h; HGET h %F; EXISTS h;
  HPEXPIREAT {h|h|h|s} %T {NX|XX|GT|LT||} FIELDS 2 %F %F; HEXPIREAT h 4102444801 FIELDS 1 %F; HEXPIRE h {0|x} FIELDS 1 %F;
  HPEXPIRETIME h FIELDS 4 a b c FIELDS; HEXPIRETIME h FIELDS 2 %F %F; HPERSIST h FIELDS 2 %F %F; HGETDEL h FIELDS 2 %F %F;
  HGETEX h {PXAT %T|PERSIST|} FIELDS 2 %F %F; HSETEX h {FNX|FXX||} {PXAT %T|KEEPTTL|} FIELDS 2 a %V {b|c} 1; HSCAN h 0 MATCH a NOVALUES;
  SET {s|t} %V %E; SET %K %V IFEQ %V {GET|} %E; GET %K; PEXPIRETIME {s|t}; DEL %K; MSETEX 2 s %V t %V {NX|XX|} {%E|KEEPTTL}`;

const REDIS = `SET %K %V {IFNE %V|IFDEQ FB95A7322F5DA314|IFDNE fb95a7322f5da314} {GET|}; SET s 1 IFDEQ 1; DIGEST %K; MSETEX {0|2|1} s 1 {GET|};
  DELEX %K {IFEQ %V|IFNE %V|IFDEQ fb95a7322f5da314|IFDNE fb95a7322f5da314|IFEQ|}; HTTL h FIELDS 2 a; HEXPIRE h {-1|9} FIELDS {0|1} a b;
  INCREX %K {BYINT {3|-4|x}|BYFLOAT {0.5|-2}|} {LBOUND {0|6}|} {UBOUND 5|} {SATURATE|} {%E|PERSIST|PXAT 4102444807000 ENX};
  BITOP {DIFF|DIFF1|ANDOR|ONE} bits s t {s|bits|}; GET bits; ZADD {y|z} %I %F;
  {ZUNION|ZINTER} 2 y z {WEIGHTS 2 3|} AGGREGATE COUNT WITHSCORES`;

const STREAMS = `XADD x %I f v; XADD x %I f v; XADD x %P MAXLEN %I %I f v; XGROUP CREATE x %G 0 MKSTREAM; XRANGE x - +; XPENDING x %G;
  XREADGROUP GROUP %G {c|d} COUNT 2 STREAMS x >; XACK x %G %I %I; XDELEX x %P IDS 2 %I %I; XACKDEL x %G %P IDS 2 %I %I;
  XTRIM x {MAXLEN|MAXLEN ~|MINID} %I %P; XNACK x %G {SILENT|FAIL} IDS 2 %I %I {RETRYCOUNT 5|} {FORCE|}; XPENDING x %G - + 9;
  XREAD STREAMS x +; {XGROUP DESTROY x %G|DEL x|XLEN x|XLEN x}`;

const VALKEY = `DELIFEQ %K %V; HSETEX h {NX|XX} %E FIELDS 1 %F 1; BITCOUNT {s|t} {0|1|-1}; ZADD z %I %F; ZSCAN z 0 MATCH a NOSCORES;
  GEOADD places %I.%I %I.%I p%I; GEOSEARCH places BYPOLYGON 4 %I %I 0 %I %I 10 10 %I ASC WITHDIST`;

function filled(template: string, random: SeededRandom): string[] {
  let text = template.replaceAll(/%([A-Z])/g, (_, name: string) => CHOICES[name] ?? '').replaceAll('%T', CHOICES['T'] ?? '');
  const choose = (_: string, choices: string): string => choices.split('|')[random.below(choices.split('|').length)] ?? '';
  while (text.includes('{')) text = text.replaceAll(/\{([^{}]*)\}/g, choose);
  return text.trim().split(/\s+/);
}

function shown(reply: RespReply): Shown {
  if (reply.type === 'array') return reply.items.map(shown);
  if (reply.type === 'bulk') return reply.bytes.toString('latin1');
  if (reply.type === 'integer') return `:${reply.value}`;
  return reply.type === 'null' ? '(nil)' : reply.type === 'error' ? `-${reply.message}` : `+${reply.text}`;
}

/** Leaves out idle times, the wording of errors, and nesting that depends on the protocol. */
function comparable(words: readonly string[], reply: Shown): string {
  const text = JSON.stringify(reply).replaceAll('(nil array)', '(nil)');
  if (/^"-[A-Z]/.test(text)) return text.split(' ')[0] ?? '';
  if (words[0]?.startsWith('XREAD')) return text.replaceAll(/[[\]]/g, '');
  return words[0] === 'XPENDING' ? text.replaceAll(/":\d+",(":\d+"\])/g, '$1') : text;
}

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

test.each([
  { name: 'Redis 8.8', start: startRedis8, templates: `${BOTH};${REDIS}` },
  { name: 'Redis 8.8 for streams', start: startRedis8, templates: STREAMS },
  { name: 'Valkey 9.1', start: startValkey, templates: `${BOTH};${VALKEY}` },
])('the replies are those of $name', async ({ start, templates }) => {
  const server = await start();
  cleanups.push(() => server.stop());
  const client = await RespClient.connect({ host: '127.0.0.1', port: server.port, commandTimeoutMs: 60_000 });
  cleanups.push(() => client.close());
  const [random, driver, all] = [new SeededRandom(1), new Driver(), templates.split(';')];
  const commands = Array.from({ length: 4000 }, () => filled(all[random.below(all.length)] ?? '', random));
  const outcomes = await Promise.all(commands.map((words) => client.call(...words)));
  for (const [at, words] of commands.entries()) {
    const outcome = outcomes[at];
    const expected = outcome?.type === 'replied' ? comparable(words, shown(outcome.reply)) : outcome;
    const step = `${at}: ${words.map((word) => word.slice(0, 20)).join(' ')}`;
    expect([step, comparable(words, driver.run(...words))]).toEqual([step, expected]);
  }
});

test('Valkey restores a stream with entries that XNACK has released', async () => {
  const server = await startValkey();
  cleanups.push(() => server.stop());
  const client = await RespClient.connect({ host: '127.0.0.1', port: server.port, commandTimeoutMs: 60_000 });
  cleanups.push(() => client.close());
  const driver = new Driver();
  const lines = [
    'XADD x 1 f v',
    'XADD x 2 f v',
    'XGROUP CREATE x g 0',
    'XREADGROUP GROUP g c STREAMS x >',
    'XNACK x g FAIL IDS 1 2',
  ];
  for (const line of lines) driver.line(line);
  await client.ask('RESTORE', 'x', '0', Buffer.from(String(driver.read('DUMP x')), 'latin1'));
  expect(shown(await client.ask('XPENDING', 'x', 'g'))).toEqual([
    ':2',
    '1-0',
    '2-0',
    [
      ['', '1'],
      ['c', '1'],
    ],
  ]);
});
