/** Redlock: four clients compete for one lock. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import Redlock from 'redlock';
import { connection, report, sendJobs } from './application.mjs';

let [holders, overlaps, locks] = [0, 0, 0];
const clients = Array.from({ length: 4 }, () => {
  const client = new Redis(connection);
  client.on('error', () => undefined);
  return new Redlock([client], { retryCount: -1, retryDelay: 10 });
});
const sent = await sendJobs(async () => {
  await Promise.all(
    clients.map(async (client) => {
      const lock = await client.lock('lock:pay', 5000);
      locks += 1;
      holders += 1;
      if (holders > 1) overlaps += 1;
      await sleep(1);
      holders -= 1;
      // A lock that can't be released expires.
      await lock.unlock().catch(() => undefined);
    }),
  );
}, 100);
report([{ unit: 'locks', sent: sent * clients.length, lost: sent * clients.length - locks, repeated: overlaps }]);
