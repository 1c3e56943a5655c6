/** Rule S17: what once killed or stalled members works, although their data has nearly reached its limit. */
import { once } from 'node:events';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { takePeakMib } from '../../support/memory-peaks.ts';
import { buildProgram } from '../../support/program.ts';
import { S3Client } from '../../support/s3-client.ts';
import { LoadClient } from '../../support/soak/load-client.ts';

const [LIMIT_MIB, DATA_MIB, READERS, TIMEOUT_MS] = [512, 190, 1000, 300_000];
const EVENT = Buffer.alloc(1_000_000, 'e');
const program = buildProgram();

let cluster: LocalCluster;
const clients: LoadClient[] = [];
const errors: string[] = [];

const times = <Value>(length: number, create: (at: number) => Value): Value[] => Array.from({ length }, (_, at) => create(at));

async function memberIn(role: string): Promise<LocalMember> {
  const leader = await cluster.leader();
  return present(
    cluster.members.find((member) => (member === leader) === (role === 'leader')),
    role,
  );
}

function connect({ clientPort: port }: LocalMember): LoadClient {
  const client = new LoadClient({ host: '127.0.0.1', port }, PASSWORD, (error) => errors.push(error));
  clients.push(client);
  return client;
}

beforeAll(async () => {
  const limits = { segmentBytes: 16 * 1024 * 1024 };
  cluster = await LocalCluster.create({ program, memoryLimit: `${LIMIT_MIB}Mi`, limits, interfaces: ['s3', 'etcd'] });
  const client = connect(await cluster.leader());
  for (let mib = 0; mib < DATA_MIB; mib += 1)
    await client.run(times(32, (at) => ['SET', `${mib}:${at}`, EVENT.subarray(0, 32_000)]));
}, TIMEOUT_MS);

afterEach(() => {
  for (const { socket } of clients.splice(0)) socket.destroy();
  expect(errors.splice(0).slice(0, 3)).toEqual([]);
  expect(takePeakMib(cluster)).toBeLessThan(LIMIT_MIB);
});

afterAll(() => cluster.stop());

describe.each(['leader', 'follower'])('on the %s,', (role) => {
  test.each(['XREAD', 'XREADGROUP'])(
    'a thousand readers in %s all get an event of 1 MB',
    async (name) => {
      const member = await memberIn(role);
      const producer = connect(member);
      await producer.run([['DEL', 'events'], ...times(READERS, (at) => ['XGROUP', 'CREATE', 'events', at, '$', 'MKSTREAM'])]);
      const readers = times(READERS, () => connect(member));
      const reads = readers.map((reader, at) =>
        reader.run([
          (name === 'XREAD' ? 'XREAD BLOCK 0 STREAMS events $' : `XREADGROUP GROUP ${at} main BLOCK 0 STREAMS events >`).split(
            ' ',
          ),
        ]),
      );
      do await producer.run([['INCR', 'visits']]);
      while ((await cluster.metric(member, 'quorate_blocked_clients')) < READERS);
      await producer.run([['XADD', 'events', '*', 'body', EVENT]]);
      await Promise.all(reads);
      expect(readers.filter(({ socket }) => !socket.destroyed && socket.bytesRead > EVENT.length).length).toBe(READERS);
    },
    TIMEOUT_MS,
  );

  test(
    'a client may send a million commands before it reads a reply',
    async () => {
      const client = connect(await memberIn(role));
      const key = 'a-key-of-a-usual-length';
      await client.run([['SET', key, 'v'.repeat(100)]]);
      client.socket.pause();
      const answered = client.run(times(1_000_000, () => ['GET', key]));
      await new Promise((resolve) => client.socket.write('', resolve));
      client.socket.resume();
      expect(await answered).toBe(true);
      expect(client.socket.bytesRead).toBeGreaterThan(108_000_000);
    },
    TIMEOUT_MS,
  );

  test(
    'a transaction may have 100,000 commands',
    async () => {
      const client = connect(await memberIn(role));
      expect(await client.run([['MULTI'], ...times(100_000, (at) => ['HINCRBY', 'counters', `field:${at}`, 1]), ['EXEC']])).toBe(
        true,
      );
      expect(client.socket.bytesRead).toBeGreaterThan(100_000 * '+QUEUED\r\n:1\r\n'.length);
    },
    TIMEOUT_MS,
  );
});

test(
  'a thousand etcd watches all get a value of 1 MB',
  async () => {
    const { etcdPort } = await memberIn('follower');
    const sessions = await Promise.all(times(20, () => new EtcdClient(etcdPort).logIn('default', PASSWORD)));
    const streams = sessions.flatMap((etcd) => times(READERS / sessions.length, () => etcd.watch('watched').stream));
    await Promise.all(streams.map((stream) => once(stream, 'data')));
    const received = streams.map(
      (stream) =>
        new Promise<boolean>((resolve) => {
          let bytes = 0;
          stream.removeAllListeners('data').once('close', () => resolve(false));
          stream.on('data', ({ length }: Buffer) => {
            bytes += length;
            if (bytes > EVENT.length) resolve(true);
          });
        }),
    );
    await sessions[0]?.put('watched', EVENT.toString());
    const served = (await Promise.all(received)).filter(Boolean).length;
    for (const { session } of sessions) session.destroy();
    expect(served).toBe(READERS);
  },
  TIMEOUT_MS,
);

test(
  'hundreds of S3 clients all get a listing of 3 MB',
  async () => {
    const s3 = new S3Client(await memberIn('follower'));
    await s3.ask('PUT /listed');
    for (let first = 0; first < 1000; first += 50)
      await Promise.all(times(50, (at) => s3.ask(`PUT /listed/${first + at}${'%26'.repeat(1000)}`, '')));
    const lengths = await Promise.all(
      times(200, async () => (await s3.ask('GET /listed?encoding-type=url&list-type=2')).bytes.length),
    );
    expect(Math.min(...lengths)).toBeGreaterThan(3_000_000);
  },
  TIMEOUT_MS,
);
