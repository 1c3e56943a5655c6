import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { programOf } from '../../support/newer-servers.ts';
import { PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import type { Programs } from './systems.ts';

/**
 * Installs Valkey, and compiles the load generator and etcd. VALKEY_SERVER and ETCD_SERVER name other programs to compare with, such as a
 * redis-server. Afterwards, all systems write below one folder, which is removed when the run ends.
 */
export async function preparePrograms(run: Run, { needsEtcd = true } = {}): Promise<Programs> {
  const [load = '', etcd = ''] = await run.prepare('test/bench/load/tools.sh', needsEtcd ? [] : ['load']);
  const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-'));
  process.env['TMPDIR'] = folder;
  run.defer(() => rmSync(folder, { recursive: true, force: true }));
  const valkey = process.env['VALKEY_SERVER'] || programOf('valkey', 'valkey-server');
  return { load, etcd: process.env['ETCD_SERVER'] || etcd, valkey, quorate: PROGRAM };
}
