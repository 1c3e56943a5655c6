import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import type { Programs } from './systems.ts';

/** Compiles the load generator and etcd. Afterwards, all systems write below one folder, which is removed when the run ends. */
export async function preparePrograms(run: Run): Promise<Programs> {
  const [load = '', etcd = ''] = await run.prepare('test/bench/load/tools.sh');
  const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-'));
  process.env['TMPDIR'] = folder;
  run.defer(() => rmSync(folder, { recursive: true, force: true }));
  return { load, etcd, quorate: PROGRAM };
}
