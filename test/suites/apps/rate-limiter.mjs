/** rate-limiter-flexible: four servers share a limit of 1,000 calls. */
import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';
import { connection, report, sendJobs } from './application.mjs';

const LIMIT = 1000;
// Otherwise, ioredis sends a call again after its connection broke, and it counts twice.
const limiters = Array.from({ length: 4 }, () => {
  const storeClient = new Redis({ ...connection, maxRetriesPerRequest: 0 });
  storeClient.on('error', () => undefined);
  return new RateLimiterRedis({ storeClient, points: LIMIT, duration: 3600 });
});
let [allowed, unknown] = [0, 0];
await sendJobs(async (number) => {
  try {
    await limiters[number % limiters.length].consume('user');
    allowed += 1;
  } catch (reason) {
    // A rejection is an object with the time to wait. An error leaves open whether the call was counted.
    if (reason instanceof Error) unknown += 1;
  }
}, LIMIT + 200);
report([{ unit: 'calls', sent: LIMIT, lost: Math.max(0, LIMIT - unknown - allowed), repeated: Math.max(0, allowed - LIMIT) }]);
