/** node-redis with its default settings. */
import { createClient, createCluster } from 'redis';
import { isCluster, loop, SCRIPT } from './loop.mjs';

const { HOST, PORT, PASSWORD } = process.env;
const socket = { host: HOST, port: Number(PORT) };
const client = isCluster
  ? createCluster({ rootNodes: [{ socket }], defaults: { password: PASSWORD } })
  : createClient({ socket, password: PASSWORD });
// Without a listener, a lost connection ends the process. Commands report their own errors.
client.on('error', () => undefined);
await client.connect();
await loop(
  {
    set: (key, value) => client.set(key, value),
    get: (key) => client.get(key),
    incr: (key) => client.incr(key),
    mset: (words) => client.mSet(words),
    mget: (keys) => client.mGet(keys),
  },
  {
    // node-redis pipelines the commands of one tick.
    pipeline: (first, second) => Promise.all([client.incr(first), client.incr(second)]),
    transaction: (first, second) => client.multi().incr(first).incr(second).exec(),
    script: (first, second) => client.eval(SCRIPT, { keys: [first, second] }),
  },
);
