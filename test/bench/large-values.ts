/** Measures the peak memory of full members with the settings of a pod with 512Mi, while many clients move large values at once. */
import { randomBytes } from 'node:crypto';
import { errorMessage } from '../../src/base/error-message.ts';
import { LocalCluster, PASSWORD } from '../support/local-cluster.ts';
import { memoryMibOf } from '../support/process-usage.ts';
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { RespClient } from '../support/resp-client.ts';
import { PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

const [KIB, MIB] = [1024, 1024 * 1024];
const CLIENTS = 20;
const LOAD_MS = 15_000;
/** With the list and the writes in flight, just below the 204 MiB that 512Mi allow. */
const STRINGS_BYTES = 160 * MIB;
const LIST_BYTES = 19 * MIB;

interface Case {
  readonly name: string;
  readonly valueBytes: number;
  readonly step: (client: RespClient, keys: readonly string[], value: Buffer) => Promise<unknown>;
}

const overwrite: Case['step'] = (client, keys, value) => client.ask('SET', keys[Math.floor(Math.random() * keys.length)]!, value);

const CASES: readonly Case[] = [
  { name: 'overwrite values of 64 KiB', valueBytes: 64 * KIB, step: overwrite },
  { name: 'overwrite values of 1 MiB', valueBytes: MIB, step: overwrite },
  { name: 'each read 42 MiB with one `MGET`', valueBytes: MIB, step: (client, keys) => client.ask('MGET', ...keys.slice(0, 42)) },
  {
    name: 'each read a list of 19 MiB in a transaction',
    valueBytes: 64 * KIB,
    step: (client) => Promise.all([client.ask('MULTI'), client.ask('LRANGE', 'list', 0, -1), client.ask('EXEC')]),
  },
];

export async function main(run: Run): Promise<void> {
  const rows: Row[] = [];
  for (const each of CASES) rows.push([each.name, ...(await measure(run, each))]);
  const head = [`${CLIENTS} clients of the leader`, 'peak of the leader, MiB', 'of a follower', 'times', 'failed', 'errors'];
  run.report(table(head, rows));
}

async function measure(run: Run, { valueBytes, step }: Case): Promise<Row> {
  const cluster = await LocalCluster.create({ program: PROGRAM, memoryLimit: '512Mi', limits: { segmentBytes: 16 * MIB } });
  run.defer(() => cluster.stop());
  const leader = await cluster.leader();
  const address = { host: '127.0.0.1', port: leader.clientPort, password: PASSWORD, commandTimeoutMs: 120_000 };
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => RespClient.connect(address)));
  const [keys, value] = [Array.from({ length: STRINGS_BYTES / valueBytes }, (_, at) => `key-${at}`), randomBytes(valueBytes)];
  for (const key of keys) await clients[0]!.ask('SET', key, value);
  for (let bytes = 0; bytes < LIST_BYTES; bytes += valueBytes) await clients[0]!.ask('RPUSH', 'list', value);
  const endMs = performance.now() + LOAD_MS;
  const errors = new Set<string>();
  let [times, failed] = [0, 0];
  // Near its memory limit, a member rejects writes, and disconnects clients that read slowly.
  const repeat = async (client: RespClient): Promise<void> => {
    for (; client.isOpen && performance.now() < endMs; times += 1)
      await step(client, keys, value).catch((error: unknown) => {
        errors.add(errorMessage(error));
        failed += 1;
      });
    client.close();
  };
  await Promise.all(clients.map(repeat));
  const peaks = cluster.members.map((member) => Math.round(memoryMibOf(cluster.processId(member), 'VmHWM')));
  const [leaderPeak = 0] = peaks.splice(cluster.members.indexOf(leader), 1);
  await cluster.stop();
  return [leaderPeak, Math.max(...peaks), times, failed, [...errors].join('; ')];
}
