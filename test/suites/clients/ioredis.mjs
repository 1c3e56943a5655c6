/** ioredis with its default settings. */
import { Cluster, Redis } from 'ioredis';
import { isCluster, loop, SCRIPT } from './loop.mjs';

const { HOST, PORT, PASSWORD } = process.env;
const address = { host: HOST, port: Number(PORT) };
const client = isCluster
  ? new Cluster([address], { redisOptions: { password: PASSWORD } })
  : new Redis({ ...address, password: PASSWORD });
// Without a listener, ioredis prints each lost connection to stderr. Commands report their own errors.
client.on('error', () => undefined);
client.defineCommand('incrBoth', { numberOfKeys: 2, lua: SCRIPT });

async function run(batch) {
  const replies = await batch.exec();
  for (const [error] of replies ?? []) if (error) throw error;
  return replies;
}

await loop(client, {
  // In cluster mode, ioredis rejects a pipeline for several shards.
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
