/** A committed entry is applied on every member, and again after a restart. So no command may take unbounded time or memory (rule S15). */
import { describe, expect, test } from '@jest/globals';
import type { Operation } from '../../../../src/storage/keyspace/commands/operation.ts';
import { commandOf } from '../../../support/commands.ts';
import { cut, OldDriver } from '../../storage/keyspace/driver.ts';

const TOO_MANY = /^-ERR commands sent together exceed the limit of 1048576 elements/;
const EXHAUSTED = /^-TRYAGAIN .* nothing was changed/;
const SKIPPED = /^-ERR skipped, because an earlier command/;
const transactionOf = (...lines: string[]): Operation => ({
  type: 'transaction',
  watches: [],
  commands: lines.map((line) => commandOf(...cut(line))),
});
const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at));

function filled(): OldDriver {
  const driver = new OldDriver();
  const names = numbers(10_000);
  driver.run('RPUSH', 'list', ...names);
  driver.run('SADD', 'set', ...names);
  driver.run('ZADD', 'zset', ...names.flatMap((name) => [name, name]));
  driver.run('GEOADD', 'places', ...names.flatMap((name) => ['10', '10', name]));
  driver.run('SET', 'text', 'a'.repeat(1000));
  driver.line('SETBIT bits 8000000 1');
  driver.line('PFADD sketch a');
  driver.run('EVAL', "for i = 1, 10000 do redis.call('xadd', 'stream', i, 'f', 'v') end", '0');
  driver.line('XGROUP CREATE stream group 0');
  driver.line('XREADGROUP GROUP group me STREAMS stream >');
  return driver;
}

const repeated = (line: string): string => `while true do redis.call('${cut(line).join("', '")}') end`;

describe('a script that repeats a slow command ends at the limit for elements', () => {
  const driver = filled();

  test.each([
    'LCS text text LEN',
    'LPOS list missing',
    'LREM list 0 missing',
    'LINSERT list BEFORE missing x',
    'SORT list BY nosort LIMIT 0 1',
    'SDIFF set set',
    'SRANDMEMBER set 9999',
    'SINTERCARD 2 set set',
    'SSCAN set 0 MATCH missing COUNT 100000',
    'ZDIFF 2 zset zset',
    'ZINTERCARD 2 zset zset',
    'GEOSEARCH places FROMLONLAT 10 10 BYRADIUS 1 km COUNT 1',
    'BITCOUNT bits',
    'BITPOS bits 1',
    'PFCOUNT sketch sketch',
    'XPENDING stream group IDLE 999999 - + 1',
  ])('%s', (line) => {
    expect(driver.run('EVAL', repeated(line), '0')).toMatch(TOO_MANY);
  });

  test('so does a transaction', () => {
    expect(driver.exec({}, ...Array<string>(40).fill('LCS text text LEN')).at(-1)).toMatch(TOO_MANY);
  });
});

test('the scripts of a transaction share a limit for their steps', () => {
  const replies = new OldDriver().exec({}, ...Array<string>(6).fill('EVAL_RO "while true do end" 0'));
  expect(replies[0]).toMatch(/^-ERR the script exceeded its limit/);
  expect(replies[5]).toMatch(/^-ERR the scripts of this transaction exceed/);
});

test('a script cannot repeat a reply that is too long', () => {
  const driver = new OldDriver();
  driver.line('SETRANGE long 8000000 x');
  const script = `redis.pcall('mget', ${Array(7).fill("'long'").join()}) return redis.pcall('get', 'long')`;
  expect(driver.run('EVAL', script, '0')).toMatch(/^-ERR reply exceeds/);
  expect(driver.run('EVAL', "return #redis.call('get', 'long')", '0')).toBe(':8000001');
});

test('searching a list only counts the elements up to the match', () => {
  const driver = new OldDriver();
  for (let part = 0; part < 6; part += 1) driver.run('RPUSH', 'queue', ...Array<string>(50_000).fill('x'));
  const script = "for i = 1, 100 do redis.call('lrem', 'queue', 1, 'x') redis.call('lpos', 'queue', 'x') end return 'done'";
  expect(driver.run('EVAL', script, '0')).toBe('done');
});

test('a command that exceeds the limit for elements does not make others fail', () => {
  const driver = filled();
  const huge = commandOf('SUNIONSTORE', 'result', ...Array<string>(200).fill('set'));
  expect(driver.apply(huge, commandOf('LPOP', 'list', '2'))).toEqual([expect.stringMatching(TOO_MANY), ['0', '1']]);
  const scans = Array.from({ length: 2000 }, () => commandOf('LREM', 'list', '0', 'missing'));
  expect(driver.apply(...scans, commandOf('LPOP', 'list')).slice(-2)).toEqual([expect.stringMatching(TOO_MANY), '2']);
});

test('a script or transaction runs completely or not at all, whatever other clients do in the same entry', () => {
  const driver = filled();
  const move = transactionOf('XADD out * job 1', 'LREM list 1 0');
  const scans = Array.from({ length: 2000 }, () => commandOf('LREM', 'list', '0', 'missing'));
  expect(driver.apply(...scans, move, commandOf('XADD', 'plain', '1-1', 'a', 'b')).slice(-2)).toEqual([
    [expect.any(String), ':1'],
    '1-1',
  ]);
  const slow = Array.from({ length: 5 }, () => commandOf('EVAL', repeated('LCS text text LEN'), '0'));
  expect(driver.apply(...slow, move, commandOf('EVAL', 'return 1', '0')).slice(-2)).toEqual(
    [EXHAUSTED, EXHAUSTED].map((error) => expect.stringMatching(error)),
  );
  expect(driver.line('XLEN out')).toBe(':1');
});

test('the replies of an entry have a limit, because all members keep them until it is applied', () => {
  const driver = filled();
  driver.dataBytesMax = 200_000_000;
  const replies = driver.apply(...Array.from({ length: 60 }, () => transactionOf('LRANGE list 0 -1', 'INCR count')));
  expect(replies.filter((reply) => typeof reply !== 'string')).toHaveLength(27);
  expect([replies.at(-1), driver.line('GET count')]).toEqual([expect.stringMatching(EXHAUSTED), '27']);
  const lines = Array.from({ length: 60 }, () => ['LRANGE list 0 -1', `EVAL "return redis.call('llen', 'list')" 0`]);
  expect(driver.exec({}, ...lines.flat()).at(-2)).toMatch(/^-ERR reply exceeds/);
  driver.line('SETRANGE long 8000000 x');
  const gets = Array.from({ length: 8 }, () => commandOf('EVAL', "return redis.call('get', 'long')", '0'));
  expect(driver.apply(...gets).at(-1)).toMatch(EXHAUSTED);
});

test('an empty poll of a consumer does not make the waiting ones run again', () => {
  const driver = new OldDriver();
  const streams = numbers(5000);
  driver.run('EVAL', "for i = 0, 4999 do redis.call('xgroup', 'create', i, 'group', '$', 'mkstream') end", '0');
  const command = commandOf('XREADGROUP', 'GROUP', 'group', 'me', 'BLOCK', '0', 'STREAMS', ...streams, ...streams.map(() => '>'));
  for (const request of [1, 2])
    driver.apply({ type: 'blocking', waiter: { member: 'a'.repeat(16), process: 1, request }, command });
  const before = driver.touch('0');
  driver.line('SET probe x');
  // Each run of a waiter takes a revision.
  expect(driver.touch('probe') - before).toBe(2);
});

test('single commands share the limit for replies, but short ones always work', () => {
  const driver = new OldDriver();
  driver.dataBytesMax = 200_000_000;
  driver.run('RPUSH', 'ring', 'x'.repeat(8_000_000));
  driver.line('RPUSH short job');
  const turns = Array.from({ length: 60 }, () => commandOf('RPOPLPUSH', 'ring', 'ring'));
  const replies = driver.apply(...turns, commandOf('LPOP', 'short'));
  expect(replies.filter(({ length }) => length === 8_000_000)).toHaveLength(7);
  expect(replies.at(-1)).toBe('job');
});

test.each([
  ['messages', `EVAL "for i = 1, 40 do redis.call('publish', 'news', string.rep('x', 1000000)) end" 0`, 1],
  ['copies', 'COPY long other REPLACE', 8],
])('a script does not stop halfway because of the %s of others', (_, line, count) => {
  const driver = new OldDriver();
  driver.line('SETRANGE long 8388607 x');
  driver.line('RPUSH queue job');
  const move = "local job = redis.call('lpop', 'queue') redis.call('publish', 'news', job) redis.call('setbit', 'bits', 9, 1)";
  const others = Array.from({ length: count }, () => commandOf(...cut(line)));
  expect(driver.apply(...others, commandOf('EVAL', move, '0')).at(-1)).toMatch(EXHAUSTED);
  expect(driver.line('LLEN queue')).toBe(':1');
});

test('the code of libraries counts like scripts', () => {
  const loads = Array.from({ length: 6 }, () => commandOf('FUNCTION', 'LOAD', '#!lua name=endless\nwhile true do end'));
  expect(new OldDriver().apply(...loads).at(-1)).toMatch(EXHAUSTED);
});

test('a new entry of a stream only wakes the consumer of a group that gets it', () => {
  const driver = new OldDriver();
  driver.line('XGROUP CREATE stream group $ MKSTREAM');
  for (let request = 1; request <= 100; request += 1) {
    const command = commandOf(...cut(`XREADGROUP GROUP group worker${request} BLOCK 0 STREAMS stream >`));
    driver.apply({ type: 'blocking', waiter: { member: 'a'.repeat(16), process: 1, request }, command });
  }
  const before = driver.touch('stream');
  driver.line('XADD stream * job 1');
  driver.line('SET probe x');
  // Two for each entry, and one for each run of a waiter.
  expect(driver.touch('probe') - before).toBe(5);
});

test('SORT checks its limits before it builds the result', () => {
  const driver = filled();
  const patterns = Array<string>(3000).fill('GET #').join(' ');
  expect(driver.line(`SORT list BY nosort ${patterns}`)).toMatch(TOO_MANY);
  driver.dataBytesMax = driver.state.dataBytes;
  expect(driver.read(`SORT_RO list BY nosort ${patterns}`)).toMatch(/^-ERR reply exceeds/);
  driver.dataBytesMax = Number.MAX_SAFE_INTEGER;
  driver.line('SETRANGE v1 8000000 x');
  driver.run('RPUSH', 'ones', ...Array<string>(10_000).fill('1'));
  // The result would have 80 GB.
  expect(driver.line('SORT ones BY nosort GET v* STORE result')).toMatch(/^-OOM no room for the result/);
});

test('the messages and notifications of an entry have a limit', () => {
  const driver = new OldDriver();
  const publish = "local text = string.rep('x', 1000000) for i = 1, 300 do redis.call('publish', 'news', text) end";
  expect(driver.run('EVAL', publish, '0')).toMatch(/^-ERR commands sent together publish more than/);
  expect(driver.state.announcements).toHaveLength(33);
  driver.apply({ type: 'notify-events', flags: 'KA' });
  driver.run('EVAL', "local key = string.rep('k', 60000) for i = 1, 2000 do redis.call('set', key, i) end", '0');
  expect(driver.state.announcements.length).toBeLessThan(600);
});

describe('S17: when the memory is full', () => {
  function full(): OldDriver {
    const driver = new OldDriver();
    driver.line('RPUSH wait job1 job2');
    driver.run('SET', 'filler', 'x'.repeat(100_000), 'EX', '1000');
    driver.dataBytesMax = driver.state.dataBytes - 100;
    return driver;
  }

  test('a script that has changed something can finish, as in Redis', () => {
    const driver = full();
    driver.line(`EVAL "redis.call('lpush', 'active', redis.call('rpop', 'wait'))" 0`);
    expect(driver.line('LRANGE active 0 -1')).toEqual(['job2']);
    expect(driver.line('SET other x')).toMatch(/^-OOM /);
    expect(driver.line(`EVAL "redis.call('del', 'missing') redis.call('set', 'other', 'x')" 0`)).toMatch(/^-OOM /);
  });

  test('but it can exceed the limit only by a sixteenth', () => {
    const driver = full();
    const script = "redis.call('rpop', 'wait') for i = 1, 1000 do redis.call('set', i, string.rep('x', 100)) end";
    expect(driver.run('EVAL', script, '0')).toMatch(/^-OOM /);
    expect(driver.state.dataBytes).toBeLessThanOrEqual((driver.dataBytesMax * 17) / 16);
  });

  test('a script does not begin to write if others have used the room that it needs to finish', () => {
    const driver = full();
    for (let run = 0; run < 200; run += 1)
      driver.line(`EVAL "redis.call('pexpire', 'filler', 99999) redis.call('rpush', 'log', string.rep('x', 100))" 0`);
    expect(driver.line(`EVAL "redis.call('hset', 'active', redis.call('lpop', 'wait'), 1)" 0`)).toMatch(/^-OOM /);
    expect(driver.line('LLEN wait')).toBe(':2');
  });

  test.each(['XCLAIM stream group % 0 1-0 JUSTID', 'XAUTOCLAIM stream group % 0 0'])('%s adds no consumer', (line) => {
    const driver = new OldDriver();
    for (const each of ['XADD stream 1-0 a b', 'XGROUP CREATE stream group 0', 'XREADGROUP GROUP group known STREAMS stream >'])
      driver.line(each);
    driver.dataBytesMax = driver.state.dataBytes;
    expect(driver.line(line.replace('%', 'new'))).toMatch(/^-OOM /);
    expect(String(driver.line(line.replace('%', 'known')))).toContain('1-0');
  });

  test('a transaction that adds data changes nothing, and one that only removes data runs', () => {
    const driver = full();
    expect(driver.exec({}, 'RPOP wait', 'LPUSH active job2')).toMatch(/^-EXECABORT Transaction discarded because of: OOM /);
    expect(driver.exec({}, 'RPOP wait', 'LLEN wait')).toEqual(['job2', ':1']);
  });
});

describe('every element in the replies of a transaction counts', () => {
  const library = "#!lua name=l\nlocal f = function() end for i = 1, 1000 do redis.register_function('f' .. i, f) end";
  const groups = "for i = 1, 1000 do redis.call('xgroup', 'create', 's', 'g' .. i, '$', 'mkstream') end";

  test.each([
    ['LPOS l x COUNT 0', 300, ['RPUSH', 'l', ...Array<string>(2048).fill('x')]],
    ['FUNCTION LIST', 100, ['FUNCTION', 'LOAD', library]],
    ['XINFO GROUPS s', 100, ['EVAL', groups, '0']],
  ])('%s', (line, count, setup) => {
    const driver = new OldDriver();
    driver.dataBytesMax = 200_000_000;
    driver.run(...setup);
    const replies = driver.exec({}, ...Array<string>(count).fill(line), 'INCR n');
    expect(Array.isArray(replies[0])).toBe(true);
    expect(String(replies.at(-2)).slice(0, 100)).toMatch(/^-ERR .*repl/);
    expect(replies.at(-1)).toMatch(SKIPPED);
  });
});

test('a transaction that starts below the memory limit has room for what its first command generates', () => {
  const driver = new OldDriver();
  driver.run('SET', 'other', 'x'.repeat(4_000_000));
  driver.run('SADD', 'old', ...numbers(5000));
  driver.dataBytesMax = driver.state.dataBytes + 20_000;
  driver.exec({}, 'SUNIONSTORE new old', 'DEL old');
  expect(driver.line('SCARD new')).toBe(':5000');
});

test('short commands work and notify, however much others in their entry copy and publish', () => {
  const driver = new OldDriver();
  driver.line('SETRANGE long 8388607 x');
  const copies = Array.from({ length: 8 }, () => commandOf('COPY', 'long', 'other', 'REPLACE'));
  expect(driver.apply(...copies, commandOf('PFADD', 'seen', 'a'), commandOf('SETBIT', 'bits', '99', '1')).slice(-2)).toEqual([
    ':1',
    ':0',
  ]);
  driver.apply({ type: 'notify-events', flags: 'KA' });
  const flood = commandOf('EVAL', "for i = 1, 32 do redis.call('publish', 'news', string.rep('x', 1048476)) end", '0');
  driver.apply(flood, commandOf('SET', 'key', 'x', 'PX', '1'));
  expect(driver.state.announcements.at(-1)).toMatchObject({ type: 'event' });
});

test('the last script of an entry does not use up the notifications of the next one', () => {
  const driver = new OldDriver();
  driver.apply({ type: 'notify-events', flags: 'KA' });
  driver.line('SET key x PX 100');
  driver.run('EVAL', "for i = 1, 32 do redis.call('publish', 'news', string.rep('x', 1048476)) end", '0');
  driver.timeMs += 1000;
  driver.apply({ type: 'tick' });
  expect(driver.state.announcements).toMatchObject([{ event: 'expired' }]);
});

test.each(['SINTERCARD 2 set set LIMIT 1', 'ZINTERCARD 2 zset set LIMIT 1'])('%s only counts what it compares', (line) => {
  expect(
    filled()
      .exec({}, ...Array<string>(100).fill(line))
      .at(-1),
  ).toBe(':1');
});

test('a transaction cannot repeat the search of a short list without a limit', () => {
  const driver = new OldDriver();
  driver.run('RPUSH', 'list', ...numbers(2048));
  expect(driver.exec({}, ...Array<string>(9000).fill('LPOS list missing')).at(-1)).toMatch(TOO_MANY);
});

test.each([
  ['a write', `SUNIONSTORE new ${'set '.repeat(200).trim()}`],
  ['a read', `MGET ${'long '.repeat(7).trim()}`],
])('after %s has exceeded a limit, a transaction does not delete its source', (_, line) => {
  const driver = filled();
  driver.line('SETRANGE long 8000000 x');
  expect(driver.exec({}, line, 'DEL set long', 'EXISTS set long').slice(1)).toEqual([expect.stringMatching(SKIPPED), ':2']);
});

test('XINFO counts the fields of each group while it builds its reply, even for a script', () => {
  const driver = new OldDriver();
  driver.dataBytesMax = 200_000_000;
  driver.run('EVAL', "for i = 1, 45000 do redis.call('xgroup', 'create', 's', i, '$', 'mkstream') end", '0');
  expect(driver.run('EVAL', "return #redis.call('xinfo', 'groups', 's')", '0')).toMatch(/^-ERR reply exceeds/);
});

test('S17: XCLAIM with FORCE adds no pending entries when the memory is full', () => {
  const driver = new OldDriver();
  for (const line of ['XADD s 1-0 a b', 'XGROUP CREATE s group 0', 'XGROUP CREATECONSUMER s group me']) driver.line(line);
  driver.dataBytesMax = driver.state.dataBytes;
  expect(driver.line('XCLAIM s group me 0 1-0 FORCE JUSTID')).toMatch(/^-OOM /);
});

test('an entry of a stream is only decoded as far as it fits into the reply', () => {
  const driver = new OldDriver();
  driver.dataBytesMax = 200_000_000;
  driver.run('XADD', 's', '1-1', ...Array<string>(100_000).fill('a'));
  driver.line('XGROUP CREATE s g 0');
  const claims = Array.from({ length: 100 }, () => commandOf('XCLAIM', 's', 'g', 'c', '0', '1-1'));
  const prototype = Buffer.prototype as { subarray: (this: Buffer, start?: number, end?: number) => Buffer };
  const { subarray } = prototype;
  let decodedWords = 0;
  // A spy would keep the arguments of millions of calls.
  prototype.subarray = function (this: Buffer, start, end) {
    decodedWords += 1;
    return subarray.call(this, start, end);
  };
  try {
    expect(driver.apply(...claims).at(-1)).toMatch(/^-ERR reply exceeds/);
  } finally {
    prototype.subarray = subarray;
  }
  expect(decodedWords).toBeGreaterThan(100_000);
  expect(decodedWords).toBeLessThan(1_000_000);
});
