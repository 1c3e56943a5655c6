/** node-redis with its default settings. */
import { createClient, createCluster, createSentinel } from 'redis';
import { loop, modes, SCRIPT } from './loop.mjs';

const password = process.env.PASSWORD;

function create({ topology, reads, address: socket }) {
  const cache = reads === 'cache' ? { RESP: 3, clientSideCache: {} } : {};
  const useReplicas = reads === 'replicas';
  if (topology === 'cluster') return createCluster({ rootNodes: [{ socket }], defaults: { password }, useReplicas, ...cache });
  if (topology !== 'sentinel') return createClient({ socket, password, ...cache });
  const nodes = { sentinelRootNodes: [socket], nodeClientOptions: { password }, replicaPoolSize: Number(useReplicas) };
  return createSentinel({ name: 'mymaster', ...nodes, ...cache });
}

for (const mode of modes) {
  const client = create(mode);
  // Without a listener, a lost connection ends the process. Commands report their own errors.
  client.on('error', () => undefined);
  await client.connect();
  void loop(
    mode,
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
}
