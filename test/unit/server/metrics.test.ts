import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { METRIC_NAMES } from '../../../src/server/metrics.ts';

test('docs/reference/metrics.md explains every metric of the node, and no others', () => {
  const page = readFileSync(resolve(import.meta.dirname, '../../../docs/reference/metrics.md'), 'utf8');
  const [, section = ''] = page.split(/^## /m);
  const explained = [...section.matchAll(/`(quorate_[a-z0-9_]*[a-z])[`{]/g)]
    .map(([, name]) => name)
    .filter((name) => name !== 'quorate_raft');
  expect([...new Set(explained)].sort()).toEqual([...METRIC_NAMES].sort());
});
