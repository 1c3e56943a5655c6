/** ioredis with its default settings. */
import { Cluster, Redis } from 'ioredis';
import { loop, modes, SCRIPT } from './loop.mjs';

const password = process.env.PASSWORD;

function connect({ topology, address }, usesReplicas) {
  const client =
    topology === 'cluster'
      ? new Cluster([address], { redisOptions: { password }, scaleReads: usesReplicas ? 'slave' : 'master' })
      : topology === 'sentinel'
        ? new Redis({ sentinels: [address], name: 'mymaster', password, role: usesReplicas ? 'slave' : 'master' })
        : new Redis({ ...address, password });
  // Without a listener, ioredis prints each lost connection to stderr. Commands report their own errors.
  return client.on('error', () => undefined);
}

async function run(batch) {
  const replies = await batch.exec();
  for (const [error] of replies ?? []) if (error) throw error;
  return replies;
}

for (const mode of modes) {
  const client = connect(mode, false);
  client.defineCommand('incrBoth', { numberOfKeys: 2, lua: SCRIPT });
  if (mode.reads === 'replicas') {
    const reader = connect(mode, true);
    client.get = (key) => reader.get(key);
  }
  // In cluster mode, ioredis rejects a pipeline for several shards.
  const isCluster = mode.topology === 'cluster';
  void loop(mode, client, {
    pipeline: (first, second) =>
      run(
        client
          .pipeline()
          .incr(first)
          .incr(isCluster ? first : second),
      ),
    transaction: (first, second) => run(client.multi().incr(first).incr(second)),
    script: (first, second) => client.incrBoth(first, second),
  });
}
