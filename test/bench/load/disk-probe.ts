/** Measures what a disk really delivers, with as many reads as writes. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { table, whole } from '../../support/report.ts';
import { digits } from './report.ts';

const KIB = 1024;
const SECONDS = 2;

export interface DiskSpeed {
  readonly operationsPerSecond: number;
  readonly mibPerSecond: number;
  readonly latencyMs: number;
}

/** @param load the load generator */
export async function probeDisk(load: string, folder: string): Promise<DiskSpeed> {
  const perSecond = async (bytes: number, depth: number): Promise<number> => {
    const flags = [`-file=${join(folder, 'probe')}`, `-value-bytes=${bytes}`, `-depth=${depth}`, `-duration=${SECONDS}s`];
    return Number((await promisify(execFile)(load, ['probe', ...flags])).stdout);
  };
  return {
    operationsPerSecond: await perSecond(4 * KIB, 32),
    mibPerSecond: await perSecond(KIB * KIB, 8),
    latencyMs: 1000 / (await perSecond(4 * KIB, 1)),
  };
}

export function probeTable(wanted: DiskSpeed, measured: DiskSpeed): string {
  const both = [wanted, measured];
  return table(
    ['Simulated disk', 'Set to', 'Measured'],
    [
      ['Operations of 4 KiB per second', ...both.map((each) => whole(each.operationsPerSecond))],
      ['MiB per second', ...both.map((each) => whole(each.mibPerSecond))],
      ['Mean latency, ms', ...both.map((each) => digits(each.latencyMs))],
    ],
  );
}
