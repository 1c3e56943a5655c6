/** The markers of an import into several shards that runs for longer than they are used. */
import { expect, test } from '@jest/globals';
import { IMPORT_KEY_PREFIX } from '../../../src/base/import-keys.ts';
import { endpointOf } from '../../../src/tools/import/endpoint.ts';
import { Problems } from '../../../src/tools/import/problems.ts';
import { MARKER_MS } from '../../../src/tools/import/slot-markers.ts';
import { SlotWriter } from '../../../src/tools/import/slot-writer.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { runAll, startProxy, startQuorate } from './import-servers.ts';

const KEYS = Array.from({ length: 20 }, (_, number) => `key-${number}`);

async function startWriter() {
  const target = await startQuorate();
  const [proxy, problems, time] = [await startProxy(target), new Problems(null), { nowMs: 0 }];
  const writer = new SlotWriter({
    endpoint: endpointOf(proxy.address, null),
    clock: { wallMs: () => time.nowMs, monotonicMs: () => time.nowMs, schedule: (_, act) => systemClock.schedule(1, act) },
    problems,
    id: 'test',
    trailer: () => [],
    warn: () => undefined,
  });
  const increment = (keys: readonly string[]): Promise<void> => {
    for (const key of keys) writer.add(['INCR', key], Buffer.from(key));
    return writer.flush();
  };
  return { target, proxy, problems, time, writer, increment };
}

test('old markers are deleted over one connection, also if the last one was closed', async () => {
  const { target, proxy, time, writer, increment } = await startWriter();
  await increment(KEYS);
  let connections = 0;
  proxy.onRequest = (request) => void (connections += request.includes('PING') ? 1 : 0);
  proxy.disconnect();
  time.nowMs += MARKER_MS / 2;
  await increment(['key-0']);
  writer.close();
  expect([connections, await target.run('DBSIZE')]).toEqual([1, String(KEYS.length + 1)]);
});

test('a transaction that ran twice is reported before its marker is replaced', async () => {
  const { target, proxy, problems, time, writer, increment } = await startWriter();
  proxy.onRequest = (request) => {
    if (!request.includes('MULTI')) return;
    proxy.onRequest = () => undefined;
    proxy.disconnect();
  };
  await increment(['counter']);
  await runAll(target, 'INCR counter', `INCRBY ${await target.run(`KEYS ${IMPORT_KEY_PREFIX}*`)} 1`);
  time.nowMs += MARKER_MS / 2;
  await increment(['other']);
  writer.close();
  expect(problems.lines()).toEqual([expect.stringContaining('applied twice')]);
});
