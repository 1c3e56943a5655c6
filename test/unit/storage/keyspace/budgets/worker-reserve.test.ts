/** Rule S17: workers can drain a queue that has filled the memory. The calls are those of the libraries, with shorter names. */
import { expect, test } from '@jest/globals';
import { Driver, restore, snapshotOf } from '../driver.ts';
import type { Shown } from '../driver.ts';

const LIMIT = 512 * 1024;
const JOB = 'j'.repeat(4000);
const OOM = /OOM command not allowed/;

/** One command, a transaction, or the commands of a script. `#` stands for the number of the job. */
type Call = string | { readonly multi: readonly string[] } | { readonly script: readonly string[] };

function send(driver: Driver, call: Call, job: number): Shown {
  const filled = (line: string): string => line.replaceAll('#', String(job));
  if (typeof call === 'string') return driver.line(filled(call));
  if ('multi' in call) return driver.exec({}, ...call.multi.map(filled));
  return driver.run('EVAL', call.script.map((line) => `redis.call('${filled(line).replaceAll(' ', "','")}')`).join(' '), '0');
}

/** Returns the number of the first job that was refused. */
function fill(driver: Driver, call: Call, first: number): number {
  let job = first;
  while (!OOM.test(String(send(driver, call, job)))) job += 1;
  return job;
}

/** A store at its limit, on a new leader that has seen none of the writes. */
function full(prepare: (driver: Driver) => void): Driver {
  const before = new Driver();
  before.dataBytesMax = LIMIT;
  prepare(before);
  const driver = new Driver(restore(snapshotOf(before.state)), before.timeMs, before.index);
  driver.dataBytesMax = driver.state.dataBytes;
  return driver;
}

const BULLMQ_JOB = ['INCR id', `HSET job:# data ${JOB}`, 'XADD events MAXLEN ~ 10000 * event added'];
const BULLMQ_WORK = [
  { script: ['HSET job:# progress 50', 'XADD events MAXLEN ~ 10000 * event progress'] },
  { script: ['SET job:#:lock token PX 30000', 'SREM stalled #'] },
  { script: ['DEL job:#:lock', 'LREM active -1 #', 'DEL job:#', 'XADD events MAXLEN ~ 10000 * event completed'] },
];
const BULLMQ_LOCK = ['SET job:#:lock token PX 30000', 'XADD events * event active', 'HSET job:# processedOn 1'];
const BULLMQ_START = { script: ['SET stalled-check 1 PX 30000', 'XTRIM events MAXLEN ~ 10000'] };

test.each<[string, { readonly add: Call; readonly start: readonly Call[]; readonly work: readonly Call[] }]>([
  [
    'a consumer group',
    {
      add: `XADD jobs #-1 body ${JOB}`,
      start: ['XGROUP CREATE jobs workers 0 MKSTREAM', 'XGROUP CREATECONSUMER jobs workers first'],
      work: [
        'XREADGROUP GROUP workers first COUNT 1 STREAMS jobs >',
        'XAUTOCLAIM jobs workers second 0 0',
        'XACK jobs workers #-1',
        'XDEL jobs #-1',
      ],
    },
  ],
  [
    'BullMQ',
    {
      add: { script: [...BULLMQ_JOB, 'LPUSH wait #'] },
      start: [BULLMQ_START],
      work: [{ script: ['RPOPLPUSH wait active', ...BULLMQ_LOCK] }, ...BULLMQ_WORK],
    },
  ],
  [
    'BullMQ with priorities',
    {
      add: { script: [...BULLMQ_JOB, 'ZADD prioritized # #'] },
      start: [BULLMQ_START],
      work: [{ script: ['RPOPLPUSH wait active', 'ZPOPMIN prioritized', 'LPUSH active #', ...BULLMQ_LOCK] }, ...BULLMQ_WORK],
    },
  ],
  [
    'Sidekiq',
    {
      add: { multi: ['SADD queues default', `LPUSH queue ${JOB}`] },
      start: [{ multi: ['SADD processes worker', 'HSET worker beat 1', 'EXPIRE worker 60', 'RPOP worker-signals'] }],
      work: ['BRPOP queue 2', 'INCRBY stat:processed 1'],
    },
  ],
  [
    'Celery',
    {
      add: `LPUSH celery ${JOB}`,
      start: ['SADD binding.pidbox worker'],
      work: [
        'BRPOP celery 1',
        { multi: ['ZADD unacked_index 1 tag-#', `HSET unacked tag-# ${JOB}-with-its-route`] },
        'SET unacked_mutex token NX PX 300000',
        { multi: ['ZREM unacked_index tag-#', 'HDEL unacked tag-#'] },
      ],
    },
  ],
  [
    'RQ',
    {
      add: { multi: ['SADD queues default', `HSET job:# data ${JOB}`, 'RPUSH queue #'] },
      start: [{ multi: ['DEL worker', 'HSET worker birth 1', 'SADD workers worker', 'EXPIRE worker 480'] }],
      work: [
        'BLMOVE queue intermediate LEFT RIGHT 405',
        'HSET worker state busy',
        { multi: ['HSET job:# status started', 'ZADD wip 1 #', 'LREM intermediate 1 #'] },
        { multi: ['XADD results:# MAXLEN ~ 10 * type 1', 'ZREM wip #', 'DEL job:#', 'EXPIRE results:# 500'] },
      ],
    },
  ],
])('S17: with %s, a worker finishes every job while producers keep the memory full', (_name, { add, start, work }) => {
  let next = 1;
  const driver = full((before) => (next = fill(before, add, next)));
  const backlog = next - 1;
  expect(backlog).toBeGreaterThan(100);
  for (const call of start) expect(String(send(driver, call, 0))).not.toMatch(OOM);
  for (let job = 1; job <= backlog; job += 1)
    for (const call of work) {
      next = fill(driver, add, next);
      expect(driver.state.dataBytes).toBeLessThan(driver.dataBytesMax + 3 * JOB.length);
      expect({ job, call, reply: String(send(driver, call, job)) }).not.toMatchObject({ reply: expect.stringMatching(/(^|,)-/) });
    }
});

test.each([
  ['RENAME string a-longer-name', '+OK'],
  ['RENAMENX string a-longer-name', ':1'],
  ['MOVE string 1', ':1'],
  ['SMOVE set other a', ':1'],
  ['LMOVE list other LEFT LEFT', 'a'],
  ['BRPOPLPUSH list other 1', 'b'],
  ['GETEX string EX 5', 'v'],
  ['EXPIRE string 5', ':1'],
  ['HEXPIRE hash 5 FIELDS 1 f', [':1']],
])('S17: at the limit, %s works', (line, reply) => {
  const driver = full((before) => {
    for (const each of ['SET string v', 'SADD set a b', 'RPUSH list a b', 'HSET hash f v']) before.line(each);
    fill(before, `SET key:# ${JOB}`, 1);
  });
  fill(driver, 'SET short:# v', 1);
  expect(driver.line(line)).toEqual(reply);
});

test('S17: single writes get no reserve until a queue has refused or delivered a job', () => {
  for (const line of ['RPUSH queue job', 'LPOP queue']) {
    const driver = new Driver();
    driver.dataBytesMax = LIMIT;
    driver.line('RPUSH queue first second');
    fill(driver, 'SET key:# v', fill(driver, `SET key:# ${JOB}`, 1));
    expect(driver.state.dataBytes).toBeLessThanOrEqual(LIMIT);
    driver.line(line);
    expect(driver.line(`SET lock ${JOB}`)).toBe('+OK');
  }
});

test('S17: other writes take at most half of the reserve, and readers get as many entries as the rest allows', () => {
  const driver = full((before) => fill(before, 'XADD jobs #-1 body short', 1));
  const limit = driver.dataBytesMax;
  expect(driver.line('XADD jobs * body short')).toMatch(OOM);
  expect(fill(driver, 'SET key:# v', 0)).toBeGreaterThan(0);
  for (const call of [{ multi: ['SET multi:# v'] }, { script: ['SET script:# v'] }]) fill(driver, call, 0);
  expect(driver.state.dataBytes).toBeLessThanOrEqual(limit + limit / 32);
  expect(driver.line('XGROUP CREATE jobs workers 0')).toBe('+OK');
  const read = 'XREADGROUP GROUP workers first STREAMS jobs >';
  expect(fill(driver, read, 0)).toBeGreaterThan(0);
  expect(driver.state.dataBytes).toBeLessThanOrEqual(limit + limit / 16);
  expect(driver.line('XACK jobs workers 1-1 2-1 3-1 4-1 5-1 6-1')).toBe(':6');
  expect(String(driver.line(read))).toMatch(/^jobs,/);
});

test.each<[string, Call]>([
  ['transaction', { multi: ['DEL missing', 'SET id 1', 'RPUSH queue job'] }],
  ['script', { script: ['DEL missing', 'SET id 1', 'RPUSH queue job'] }],
])('S17: a %s that adds a job at the limit is undone', (_name, call) => {
  const driver = full((before) => fill(before, `SET key:# ${JOB}`, 1));
  expect(send(driver, call, 0)).toMatch(OOM);
  expect(driver.line('EXISTS id queue')).toBe(':0');
});
