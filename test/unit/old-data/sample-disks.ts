/** The data folders that the releases have written (test/releases), on simulated disks. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { inspectFolder } from '../../../src/backup/recovery/inspect-folder.ts';
import { writeDurably } from '../../../src/replication/log/durable-file.ts';
import { unpack } from '../../releases/stored.ts';
import type { Sample } from '../../releases/stored.ts';
import { SimulatedDisk } from '../../support/simulated-disk.ts';

export const MEMBERS = ['data-1', 'data-2', 'data-3'];

export async function inSample<Value>(sample: Sample, use: (folder: string) => Promise<Value>): Promise<Value> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-sample-'));
  try {
    unpack(sample, folder);
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export async function diskFrom(folder: string): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk();
  for (const file of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const path = join(file.parentPath, file.name);
    const inner = relative(folder, path);
    if (file.isDirectory()) await disk.makeFolder(inner);
    else await writeDurably(disk, dirname(inner), file.name, readFileSync(path));
  }
  for (const synced of ['', 'current']) await disk.syncFolder(synced);
  return disk.fork();
}

export async function factsOf(disk: SimulatedDisk) {
  const { report } = await inspectFolder(disk, '');
  if (report.type !== 'member' || report.log.type !== 'whole') throw new Error(JSON.stringify(report));
  const { syncedIndex: _, ...facts } = report.log.facts;
  return { ...report, log: facts };
}

export function filesOf(disk: SimulatedDisk): readonly (readonly [string, Buffer])[] {
  return ['current/wal', 'current/snapshots'].flatMap((each) =>
    disk.durableFiles(each).map(({ name, bytes }) => [name, bytes] as const),
  );
}
