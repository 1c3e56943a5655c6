/** What a reader needs to know about the machine, to compare the numbers with their own. */
import { execFileSync } from 'node:child_process';
import { closeSync, fdatasyncSync, openSync, writeSync } from 'node:fs';
import { availableParallelism, loadavg, release, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { table } from '../../support/report.ts';
import { digits } from './report.ts';
import type { Programs } from './systems.ts';

const SYNCS = 200;

export function describeMachine({ valkey, etcd }: Programs): string {
  const version = (program: string, pattern: RegExp): string =>
    pattern.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[1] ?? 'unknown';
  const facts = {
    Cores: availableParallelism(),
    Memory: `${digits(totalmem() / 1024 ** 3)} GiB`,
    'Load before the start': digits(loadavg()[0] ?? Number.NaN),
    'Time to sync 4 KiB to disk': `${digits(syncMs())} ms (median of ${SYNCS})`,
    System: `Linux ${release()}`,
    Valkey: version(valkey, /v=(\S+)/),
    ...(etcd !== '' && { etcd: version(etcd, /etcd Version: (\S+)/) }),
  };
  return table(['Machine', ''], Object.entries(facts));
}

function syncMs(): number {
  const file = openSync(join(tmpdir(), 'sync'), 'w');
  const times = Array.from({ length: SYNCS }, () => {
    const startedMs = performance.now();
    writeSync(file, Buffer.alloc(4096));
    fdatasyncSync(file);
    return performance.now() - startedMs;
  });
  closeSync(file);
  return times.toSorted((a, b) => a - b)[SYNCS / 2] ?? Number.NaN;
}
