/** Runs Prometheus' own tool on the chart's alerts, with made-up metrics of a healthy and a broken cluster. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';

test('the alerts fire when they should, and name the cluster and what to do', () => {
  const promtool = execFileSync('test/support/promtool.sh', { encoding: 'utf8' }).trim();
  const file = 'test/integration/alerts.test.yaml';
  expect(execFileSync(promtool, ['test', 'rules', file], { encoding: 'utf8' })).toContain('SUCCESS');
});
