import { Duplex } from 'node:stream';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { RespConnection } from '../../../src/interfaces/redis/client/connection.ts';
import { loadKeys } from '../../../src/tools/import/load-keys.ts';
import type { KeyContent } from '../../../src/storage/keyspace/state-machine.ts';
import { connectAndAuthenticate, tcpServer } from '../../../src/interfaces/redis/client/server.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { startClientServer } from './local-client-server.ts';
import type { LocalClientServer } from './local-client-server.ts';

let server: LocalClientServer;
beforeEach(async () => {
  server = await startClientServer();
});
afterEach(() => server.stop());

const open = (): Promise<RespConnection> =>
  connectAndAuthenticate(tcpServer('127.0.0.1', server.port), { password: null, protocol: 2 });

const content = (key: string, value: string, deadlineMs: number | null = null): KeyContent => ({
  database: 0,
  key: Buffer.from(key),
  value: Buffer.from(value),
  deadlineMs,
});

async function ask(...words: readonly string[]): Promise<unknown> {
  const connection = await open();
  const reply = await connection.ask(words);
  connection.close();
  return reply;
}

async function load(contents: Iterable<KeyContent>, opening = open): Promise<number> {
  const clock = { ...systemClock, schedule: (_: number, act: () => void) => systemClock.schedule(0, act) };
  return loadKeys(contents, { open: opening, clock, signal: new AbortController().signal, progress: () => undefined });
}

test('every key is written with its value and deadline, except those that have expired since', async () => {
  const laterMs = Date.now() + 3_600_000;
  const many = Array.from({ length: 2_500 }, (_, at) => content(`key ${at}`, String(at)));
  expect(await load([content('gone', 'x', 1), content('brief', 'y', laterMs), ...many])).toBe(2_501);
  expect(await ask('DBSIZE')).toMatchObject({ value: 2_501n });
  expect(await ask('PEXPIRETIME', 'brief')).toMatchObject({ value: BigInt(laterMs) });
  expect(await ask('GET', 'key 2499')).toMatchObject({ bytes: Buffer.from('2499') });
});

test('a batch is written again if the connection was lost before its replies', async () => {
  let opened = 0;
  const broken = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done(new Error('reset')) });
  const opening = async (): Promise<RespConnection> => ((opened += 1) === 1 ? new RespConnection(broken) : open());
  expect(await load([content('a', '1'), content('b', '2')], opening)).toBe(2);
  expect(opened).toBe(2);
  expect(await ask('GET', 'b')).toMatchObject({ bytes: Buffer.from('2') });
});
