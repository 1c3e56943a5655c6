/** etcd's own benchmark against both systems, and what a key costs in memory. */
import { execFileSync } from 'node:child_process';
import { loadavg } from 'node:os';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import { errorMessage } from '../../../src/base/error-message.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { addressesOf, run, txn } from './suite.ts';
import type { Suite } from './suite.ts';
import { memoryMibOf } from '../../support/process-usage.ts';

const PUT = '--key-size=16 --val-size=256 --key-space-size=10000';
const CASES = {
  'Put, 1 client': `put ${PUT} --total=1000`,
  'Put, 100 clients': `put ${PUT} --total=10000 --conns=10 --clients=100`,
  'Transaction with 4 puts, 100 clients': `txn-put ${PUT} --txn-ops=4 --total=5000 --conns=10 --clients=100`,
  'Linearizable read, 1 client': 'range key --total=2000',
  'Linearizable read, 100 clients': 'range key --total=20000 --conns=10 --clients=100',
  'Lease renewal, 100 clients': 'lease-keepalive --total=10000 --conns=10 --clients=100',
};

const ROUNDS = 3;

export async function measureSpeed(suite: Suite): Promise<void> {
  // The same etcd as in `make bench`, which is newer than that of Kubernetes.
  const [, newest] = execFileSync('test/bench/load/tools.sh', { encoding: 'utf8' }).split('\n');
  const [cluster, etcd] = [await suite.quorate({ memoryLimit: '512Mi' }), await suite.etcd(newest)];
  // A single connection uses the first address, so both lists start with the leader.
  const leader = `:${(await cluster.leader()).etcdPort}`;
  const targets = {
    Quorate: addressesOf(cluster).toSorted((left, right) => Number(right.endsWith(leader)) - Number(left.endsWith(leader))),
    etcd: (await etcd.members()).map(({ address }) => address),
  };
  suite.report('Load average before the start', String(loadavg()[0]?.toFixed(1)));
  for (const addresses of Object.values(targets)) {
    await run(suite.tool('etcdctl'), ['--endpoints', addresses.join(), 'put', 'key', 'x'.repeat(256)]);
    await benchmark(suite, addresses, CASES['Put, 100 clients']);
  }
  for (const [title, command] of Object.entries(CASES)) {
    const results: (Measured & { readonly name: string })[] = [];
    for (let round = 0; round < ROUNDS; round += 1)
      for (const [name, addresses] of Object.entries(targets))
        results.push({ name, ...(await benchmark(suite, addresses, command)) });
    const medians = Object.keys(targets).map((name) => {
      const sorted = results.filter((each) => each.name === name).sort((left, right) => left.rate - right.rate);
      const { rate, p99Ms } = sorted[Math.floor(ROUNDS / 2)]!;
      return `${name} ${rate.toFixed(0)}/s (p99 ${p99Ms.toFixed(0)} ms)`;
    });
    suite.report(
      title,
      medians.join(', '),
      results.every(({ isGood }) => isGood),
    );
  }
}

interface Measured {
  readonly rate: number;
  readonly p99Ms: number;
  readonly isGood: boolean;
}

async function benchmark(suite: Suite, addresses: readonly string[], command: string): Promise<Measured> {
  const { ok, output } = await run(suite.tool('benchmark'), ['--endpoints', addresses.join(), ...command.split(' ')]);
  return {
    rate: Number(/Requests\/sec:\s+([\d.]+)/.exec(output)?.[1]),
    p99Ms: 1000 * Number(/99% in ([\d.]+)/.exec(output)?.[1]),
    isGood: ok && !output.includes('Error distribution'),
  };
}

const KEY_BYTES = 40;

export async function measureMemory(suite: Suite): Promise<void> {
  for (const [keys, valueBytes] of [
    [500_000, 100],
    [100_000, 2000],
  ] as const) {
    const cluster = await suite.quorate({ members: 1, memoryLimit: '2Gi' });
    const member = cluster.members[0]!;
    const client = new EtcdClient(member.etcdPort);
    const value = Buffer.alloc(valueBytes, 'v');
    let revision = 0;
    const fill = async (): Promise<void> => {
      for (let first = 0; first < keys; first += 100) {
        // Scattered, because keys that arrive in order fill their pages better.
        const keyOf = (at: number): Buffer =>
          Buffer.from(`/registry/pods/${((first + at) * 7919) % keys}`.padEnd(KEY_BYTES, '-'));
        const success = Array.from({ length: 100 }, (_, at) => ({ requestPut: { key: keyOf(at), value } }));
        revision = (await txn(client, { success })).header?.revision ?? 0;
      }
    };
    const counted = async (): Promise<number> => Math.round((await cluster.metric(member, 'quorate_etcd_bytes')) / keys);
    const resident = (): number => memoryMibOf(cluster.processId(member), 'VmRSS') * 1024 ** 2;
    const emptyBytes = resident();
    await fill();
    const [written, residentBytes] = [await counted(), Math.round((resident() - emptyBytes) / keys)];
    await fill();
    const twice = await counted();
    await client.call('KV/Compact', [api.CompactionRequest, api.EmptyResponse], { revision, physical: true });
    const result = `${written} when written (the process grew by ${residentBytes}), ${twice - written} for each further version, ${await counted()} after a compaction`;
    suite.report(`Bytes for each of ${keys} keys of ${KEY_BYTES} bytes with values of ${valueBytes}`, result);
    client.session.destroy();
    await cluster.stop();
  }
  for (const valueBytes of [100, 2000]) await fillUp(suite, valueBytes);
}

/** As much as the member's memory, so the cache can't hold it. */
const FULL_BYTES = 512 * 1024 ** 2;

/** The process must stay within its memory limit when the data reaches its own (rule S17). */
async function fillUp(suite: Suite, valueBytes: number): Promise<void> {
  const cluster = await suite.quorate({ members: 1, memoryLimit: '512Mi', limits: { dataBytesMax: FULL_BYTES } });
  const member = cluster.members[0]!;
  const client = new EtcdClient(member.etcdPort);
  const value = Buffer.alloc(valueBytes, 'v');
  let [keys, error] = [0, ''];
  for (; error === ''; keys += 100) {
    const keyOf = (at: number): Buffer =>
      Buffer.from(`/registry/pods/${((keys + at) * 7919) % 9_999_991}`.padEnd(KEY_BYTES, '-'));
    const success = Array.from({ length: 100 }, (_, at) => ({ requestPut: { key: keyOf(at), value } }));
    error = await txn(client, { success }).then(() => '', errorMessage);
  }
  const peakMiB = memoryMibOf(cluster.processId(member), 'VmHWM');
  const result = `full after ${await cluster.metric(member, 'quorate_etcd_keys')} keys; the process used at most ${peakMiB.toFixed(0)} MiB`;
  suite.report(
    `A member with 512 MiB and values of ${valueBytes} bytes`,
    result,
    error.includes('space exceeded') && peakMiB < 512,
  );
  client.session.destroy();
  await cluster.stop();
}
