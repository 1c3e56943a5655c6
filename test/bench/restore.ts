/**
 * Restores an archive in a folder into an empty member, at two sizes. `quorate archive seed` and the member are real processes. The archive
 * has a backup, and a log with the last tenth of the data. The time runs from the start of the command until the member has synced its data.
 * Sizes count the bytes of keys and values.
 */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { environmentOfMemory } from '../../src/api/sizing.ts';
import { assert, present } from '../../src/base/assert.ts';
import { archiverOf } from '../support/local-archiver.ts';
import { LocalCluster, PASSWORD } from '../support/local-cluster.ts';
import { cpuMsOf, memoryMibOf } from '../support/process-usage.ts';
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { countOf, PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

const MIB = 1024 * 1024;
const options = { program: PROGRAM, members: 1, memoryLimit: '8Gi', parentFolder: process.env['DISK'] ?? '/var/tmp' };

/** Values are hex digits, which compress to about half. Returns the number of keys. */
async function writeArchive(source: LocalCluster, mib: number, valueBytes: number): Promise<number> {
  const client = new Redis({ port: (await source.leader()).clientPort, password: PASSWORD });
  const { round, ship } = archiverOf(source);
  const perCommand = Math.ceil((256 * 1024) / (valueBytes + 16));
  let keys = 0;
  const write = async (): Promise<void> => {
    const values = randomBytes((perCommand * valueBytes) / 2).toString('hex');
    const pairs = Array.from({ length: perCommand }, (_, at) => [
      `key:${keys++}`,
      values.slice(at * valueBytes, (at + 1) * valueBytes),
    ]);
    await client.mset(...pairs.flat());
  };
  for (let quarter = 0; quarter < 4 * mib * 0.9; quarter += 1) await write();
  await round();
  for (let quarter = 0; quarter < 4 * mib * 0.1; quarter += 1) {
    await write();
    if (quarter % 16 === 15) await ship();
  }
  await ship();
  client.disconnect();
  return keys;
}

async function measure(run: Run, mib: number, valueBytes: number): Promise<Row> {
  const [source, target] = [await LocalCluster.create(options), await LocalCluster.prepare(options)];
  for (const cluster of [source, target]) run.defer(() => cluster.stop());
  const keys = await writeArchive(source, mib, valueBytes);
  await source.kill(await source.leader());
  const member = present(target.members[0], 'a member');
  await target.start(member);
  const [memberId, processId] = [(await target.status(member))?.memberId, target.processId(member)];
  const flags = [`--address=127.0.0.1:${member.httpPort}`, `--member-id=${memberId}`, '--new-cluster-id=copy', '--port=0'];
  const [startMs, memberStartMs] = [performance.now(), cpuMsOf(processId)];
  const words = [
    PROGRAM,
    'archive',
    'seed',
    join(source.folder, 'archive'),
    ...flags,
    `--token-file=${target.folder}/admin-token`,
  ];
  const seed = spawn(process.execPath, words, {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...environmentOfMemory(options.memoryLimit), QUORATE_HOST: '127.0.0.1' },
  });
  run.defer(() => void seed.kill());
  const line = String(await once(seed.stdout, 'data'));
  const [seconds, seedId] = [(performance.now() - startMs) / 1000, present(seed.pid, 'it runs')];
  assert(line.includes('"restored"'), line);
  const cpuSeconds = [cpuMsOf(seedId) / 1000, (cpuMsOf(processId) - memberStartMs) / 1000];
  const peaks = [seedId, processId].map((id) => memoryMibOf(id, 'VmHWM').toFixed(0));
  const status = await target.status(await target.leader());
  assert(status?.keys === keys, 'the restore has every key');
  seed.kill();
  await Promise.all([source.stop(), target.stop()]);
  const megabytes = (keys * (valueBytes + `key:${keys}`.length)) / 1e6;
  const rates = [seconds, cpuSeconds.reduce((sum, each) => sum + each)].map((time) => (megabytes / time).toFixed(0));
  return [
    `${valueBytes} bytes`,
    String(keys),
    megabytes.toFixed(0),
    ...[seconds, ...cpuSeconds].map((time) => time.toFixed(1)),
    ...rates,
    ...peaks,
  ];
}

function diskMegabytesPerSecond(): number {
  const [file, bytes] = [join(options.parentFolder, `quorate-disk-${process.pid}`), randomBytes(256 * MIB)];
  const startMs = performance.now();
  writeFileSync(file, bytes, { flush: true });
  const rate = bytes.length / 1000 / (performance.now() - startMs);
  rmSync(file);
  return rate;
}

export async function main(run: Run): Promise<void> {
  const [mib, rows] = [countOf('MIB', 100), [] as Row[]];
  for (const valueBytes of (process.env['VALUE_BYTES'] ?? '100,1000,16000').split(',').map(Number))
    for (let size = 0; size < countOf('SIZES', 2); size += 1) rows.push(await measure(run, mib * 10 ** size, valueBytes));
  const times = ['Seconds', 'CPU: seed', 'CPU: member', 'MB/s', 'MB per CPU second'];
  run.report(table(['Values', 'Keys', 'MB', ...times, 'Peak MiB: seed', 'Peak MiB: member'], rows));
  run.report(`The disk writes and syncs ${diskMegabytesPerSecond().toFixed(0)} MB/s.`);
}
