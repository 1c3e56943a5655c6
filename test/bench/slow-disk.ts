/** Compares Quorate with Valkey and Kvrocks on small values, with each server on its own simulated network disk. */
import { table } from '../support/report.ts';
import { programOf } from '../support/newer-servers.ts';
import { countOf } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { DISK, SlowDisks } from '../support/slow-disk/slow-disks.ts';
import type { SlowVolume } from '../support/slow-disk/slow-disks.ts';
import type { Case } from './load/cases.ts';
import { probeDisk, probeTable } from './load/disk-probe.ts';
import { Kvrocks, versionOfKvrocks } from './load/kvrocks.ts';
import { describeMachine } from './load/machine.ts';
import { preparePrograms } from './load/programs.ts';
import { digits, flawsOf, latencyTable, throughputTable } from './load/report.ts';
import { fillSessions, measureStarted } from './load/rounds.ts';
import { Quorate, Valkey, WaitingValkey } from './load/systems.ts';
import type { Programs, System } from './load/systems.ts';

const MIB = 1024 * 1024;
const HOT_SHARE = 0.01;
/** More than a session needs in any system, including its log. The image of a volume is sparse. */
const VOLUME_BYTES_PER_KEY = 4000;
const VOLUME_BYTES_MIN = 8192 * MIB;
/** A disk that deviates more from its operations per second fails the run. */
const DEVIATION_MAX = 0.1;
/** Writes run this many times longer, because the merges that they cause come later. */
const WRITE_STRETCH = 8;

interface Installation {
  readonly system: System;
  readonly volumes: readonly SlowVolume[];
}

function casesOf(keys: number, hotKeys: number): readonly Case[] {
  const common = { connections: 50, hasSessions: true, warmUpSeconds: 1 } as const;
  return [
    { ...common, name: 'GET of any key', operation: 'get', keys },
    { ...common, name: 'SET of any key', operation: 'set', keys, stretch: WRITE_STRETCH },
    { ...common, name: 'SET of new keys with a TTL', operation: 'new', keys, stretch: WRITE_STRETCH },
    // The other cases have pushed these keys out of the caches, and every member has to read each one again.
    { ...common, name: '80% GET and 20% SET of hot keys', operation: 'mixed', keys: hotKeys, warmUpSeconds: 25 },
  ];
}

/** Two thirds of the memory cache blocks, and the rest buffers writes. A worker waits for the disk, so it needs many. */
function settingsOfKvrocks(cacheMib: number): Readonly<Record<string, string>> {
  const bufferMib = Math.ceil(cacheMib / 3);
  return { workers: '32', 'rocksdb.block_cache_size': `${cacheMib - bufferMib}`, 'rocksdb.write_buffer_size': `${bufferMib}` };
}

async function install(run: Run, disks: SlowDisks, create: (folders: readonly string[]) => System): Promise<Installation> {
  const volumes = [await disks.add(), await disks.add(), await disks.add()];
  const system = create(volumes.map(({ folder }) => folder));
  run.defer(() => system.stop());
  await system.start(0);
  return { system, volumes };
}

async function checkDisk(run: Run, programs: Programs, disks: SlowDisks): Promise<void> {
  const { folder } = await disks.add();
  const measured = await disks.limited(() => probeDisk(programs.load, folder));
  run.report(probeTable(DISK, measured));
  if (Math.abs(measured.operationsPerSecond / DISK.operationsPerSecond - 1) > DEVIATION_MAX)
    run.fail(`the disk delivered ${digits(measured.operationsPerSecond)} operations a second, not ${DISK.operationsPerSecond}`);
}

/** On the fullest volume of each system. Quorate comes first. */
function spaceTable(installations: readonly Installation[]): string {
  const bytes = installations.map(({ volumes }) => Math.max(...volumes.map(({ usedBytes }) => usedBytes)));
  const [ours = NaN, ...others] = bytes;
  const names = installations.map(({ system }) => system.name);
  return table(
    ['Bytes on disk', ...names, ...names.slice(1).map((name) => `Ratio to ${name}`)],
    [['After loading', ...bytes.map((each) => `${digits(each / MIB)} MiB`), ...others.map((each) => digits(ours / each))]],
  );
}

export async function main(run: Run): Promise<void> {
  const [keys, cacheMib] = [countOf('KEYS', 500_000, 1000), countOf('CACHE_MIB', 24, 6)];
  const [rounds, seconds] = [countOf('ROUNDS', 2), countOf('ROUND_SECONDS', 6)];
  const hotKeys = Math.round(keys * HOT_SHARE);
  const volumeBytes = Math.max(VOLUME_BYTES_MIN, keys * VOLUME_BYTES_PER_KEY);
  const disks = new SlowDisks(run, volumeBytes);
  const [programs, program] = [await preparePrograms(run, { needsEtcd: false }), programOf('kvrocks', 'kvrocks')];
  run.report(describeMachine(programs));
  await checkDisk(run, programs, disks);
  const limits = { cacheBytesMax: cacheMib * MIB, dataBytesMax: volumeBytes / 2 };
  const quorate = await install(run, disks, (folders) => new Quorate(programs, 'Quorate', { folders, limits }));
  const valkey = await install(run, disks, (folders) => new Valkey(programs, { folders }));
  const kvrocks = await install(run, disks, (folders) => new Kvrocks(programs, program, settingsOfKvrocks(cacheMib), folders));
  const installations = [quorate, valkey, kvrocks];
  const systems = [quorate.system, new WaitingValkey(programs, valkey.system), valkey.system, kvrocks.system];
  const plan = { load: programs.load, systems, cases: casesOf(keys, hotKeys), rounds, seconds, signal: run.signal };
  const loadedBytes: number[] = [];
  for (const { system } of installations) loadedBytes.push(await fillSessions(plan, system, keys));
  const facts = {
    Kvrocks: versionOfKvrocks(program),
    Keys: keys,
    'Hot keys': hotKeys,
    'MiB of keys and values': Math.round(Math.min(...loadedBytes) / MIB),
    'MiB of cache': cacheMib,
    Rounds: `${rounds} rounds of ${seconds} s (${WRITE_STRETCH * seconds} s with only writes)`,
  };
  run.report(table(['Setup', ''], Object.entries(facts)));
  run.report(spaceTable(installations));
  const results = await disks.limited(() => measureStarted(plan));
  run.report(throughputTable(results));
  run.report(latencyTable(results));
  for (const flaw of flawsOf(results, rounds)) run.fail(flaw);
}
