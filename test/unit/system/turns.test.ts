import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { systemClock } from '../../../src/system/clock.ts';
import { pauseForNewConnections } from '../../../src/system/turns.ts';

const CLIENTS = 120;
let nowMs = 0;
const inNextTurn = (work: () => void) => systemClock.schedule(0, work);

beforeAll(() => {
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  pauseForNewConnections();
});
afterAll(() => void jest.restoreAllMocks());

/** All clients wait before the first is accepted, and each takes `acceptMs`. */
async function acceptAll(acceptMs: number, onAccepted: (count: number) => void): Promise<void> {
  let count = 0;
  const all = Promise.withResolvers<null>();
  const server = createServer((socket) => {
    socket.destroy();
    nowMs += acceptMs;
    onAccepted((count += 1));
    if (count === CLIENTS) all.resolve(null);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  nowMs += 1000;
  const { port } = server.address() as AddressInfo;
  for (let left = CLIENTS; left > 0; left -= 1) connect(port, '127.0.0.1').on('error', () => undefined);
  await all.promise;
  await new Promise<void>((resolve) => inNextTurn(resolve));
  server.close();
}

test.each([
  [200, 1, [32, 32, 32, 24]],
  [200, 2, [26, 26, 26, 26, 16]],
  [19, 1, [32, 21, 21, 21, 21, 4]],
  [0, 1, [32, ...Array<number>(44).fill(2)]],
])('between endless work of %i ms each, clients of %i ms each are accepted in groups', async (workMs, acceptMs, expected) => {
  const groups = [0];
  let cancel: () => void;
  const work = () => {
    nowMs += workMs;
    if (groups.at(-1) !== 0) groups.push(0);
    cancel = inNextTurn(work);
  };
  work();
  await acceptAll(acceptMs, () => (groups[groups.length - 1]! += 1));
  cancel!();
  expect(groups).toEqual([...expected, 0]);
});

test('work does not wait another turn if the pause has ended since the last connection', async () => {
  let accepted = 0;
  const seen: number[] = [];
  await acceptAll(1, (count) => {
    accepted = count;
    if (count === 1) inNextTurn(() => seen.push(accepted));
    if (count === 2) process.nextTick(() => (nowMs += 200));
  });
  expect(seen).toEqual([2]);
});

test('postponed work keeps its order, and can be cancelled', async () => {
  const [planned, done] = [[] as string[], [] as string[]];
  const plan = (name: string) => {
    planned.push(name);
    inNextTurn(() => done.push(name));
  };
  let cancel: () => void = () => undefined;
  await acceptAll(1, (count) => {
    cancel();
    if (count === 5) cancel = inNextTurn(() => done.push('cancelled'));
    plan(`on ${count}`);
    setImmediate(() => count < CLIENTS && plan(`after ${count}`));
  });
  expect(done).toEqual(planned);
});
