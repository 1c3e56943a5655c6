/** The memory that a key takes: in the cache of a member that has room for all of them, and in Valkey. */
import { Redis } from 'ioredis';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { startValkey } from '../../support/newer-servers.ts';
import { table, whole } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

const BATCH = 1000;
const KEYS = 250_000;
const SHORT = 'v'.repeat(16);

const SHAPES: Readonly<Record<string, (key: string) => string[]>> = {
  'A string of 16 bytes': (key) => ['set', key, SHORT],
  'The same with a TTL': (key) => ['set', key, SHORT, 'EX', '86400'],
  'A string of 256 bytes': (key) => ['set', key, SHORT.repeat(16)],
  'A hash of 10 fields with 16 bytes': (key) => [
    'hset',
    key,
    ...Array.from({ length: 10 }, (_, at) => [`field${at}`, SHORT]).flat(),
  ],
};

/** In no order, like the IDs of sessions. */
function keyOf(at: number): string {
  return ((at * 2_654_435_761) % 2 ** 32).toString(36).padStart(16, 'k');
}

async function bytesPerKey(client: Redis, commandOf: (key: string) => string[], used: () => Promise<number>): Promise<string> {
  const before = await used();
  for (let first = 0; first < KEYS; first += BATCH)
    await client.pipeline(Array.from({ length: BATCH }, (_, at) => commandOf(keyOf(first + at)))).exec();
  const stored = await client.dbsize();
  if (stored < KEYS) throw new Error(`only ${stored} of ${KEYS} keys were stored`);
  const bytes = ((await used()) - before) / stored;
  client.disconnect();
  return whole(bytes);
}

export async function measurePerKey(run: Run): Promise<void> {
  const rows: Row[] = [];
  for (const [name, commandOf] of Object.entries(SHAPES)) {
    const [cluster, valkey] = [
      await LocalCluster.create({ program: PROGRAM, members: 1, memoryLimit: '4Gi' }),
      await startValkey(),
    ];
    for (const server of [cluster, valkey]) run.defer(() => server.stop());
    const member = await cluster.leader();
    const [ours, theirs] = [
      new Redis(member.clientPort, '127.0.0.1', { password: PASSWORD }),
      new Redis(valkey.port, '127.0.0.1'),
    ];
    rows.push([
      name,
      await bytesPerKey(ours, commandOf, () => cluster.metric(member, 'quorate_cache_bytes')),
      await bytesPerKey(theirs, commandOf, async () => Number(/^used_memory:(\d+)/m.exec(await theirs.info('memory'))?.[1])),
      whole((await cluster.metric(member, 'quorate_data_bytes')) / KEYS),
    ]);
    await Promise.all([cluster.stop(), valkey.stop()]);
  }
  run.report(
    table(
      ['Bytes for a key of 16 bytes', "Quorate's cache", "Valkey's `used_memory`", 'Counted towards `limits.dataBytesMax`'],
      rows,
    ),
  );
}
