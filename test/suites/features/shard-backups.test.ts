/** Runs the guides for backing up and restoring shards on kind. The tests build on each other. */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, jest, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { readerHome } from '../../docs/reader-home.ts';
import { ShardBackupPage } from '../../docs/shard-backup-page.ts';
import { createNamespace, installOperator, kubectl } from '../../e2e/support/kubernetes.ts';
import { buildProgram } from '../../support/program.ts';

jest.setTimeout(600_000);

const NAMESPACE = 'e2e-shard-backups';
const folder = mkdtempSync(join(tmpdir(), 'quorate-kubeconfig-'));
let home: Awaited<ReturnType<typeof readerHome>> | undefined;
let page: ShardBackupPage;

beforeAll(async () => {
  await installOperator();
  await createNamespace(NAMESPACE);
  const kubeconfig = join(folder, 'kubeconfig');
  copyFileSync(present(process.env['KUBECONFIG'], 'KUBECONFIG names the cluster'), kubeconfig);
  await kubectl('--kubeconfig', kubeconfig, 'config', 'set-context', '--current', `--namespace=${NAMESPACE}`);
  home = await readerHome(buildProgram(), kubeconfig);
  page = new ShardBackupPage(home.reader);
}, 600_000);

afterAll(async () => {
  await home?.leave();
  rmSync(folder, { recursive: true, force: true });
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
});

test('a Backup covers both shards', () => page.backUp());
test('it is restored into three shards', () => page.restoreIntoMoreShards());
test('a lost shard is restored from the archive', () => page.restoreLostShard());
