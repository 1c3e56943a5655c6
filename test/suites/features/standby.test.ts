/** Runs docs/guides/standby.md, with two namespaces as the sites. */
import { beforeAll, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { readerHome } from '../../docs/reader-home.ts';
import { readStandby } from '../../docs/standby-page.ts';
import { installOperator, kubectl } from '../../e2e/support/kubernetes.ts';
import { buildProgram } from '../../support/program.ts';

beforeAll(() => installOperator(), 300_000);

test('a switchover, a promotion, and the return of the old primary', async () => {
  await kubectl('delete', 'namespace', 'east', 'west', '--ignore-not-found', '--wait=true');
  const { reader, leave } = await readerHome(buildProgram(), present(process.env['KUBECONFIG'], 'KUBECONFIG names the cluster'));
  try {
    await readStandby(reader);
  } finally {
    await leave();
  }
}, 900_000);
