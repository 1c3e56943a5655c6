import { expect, test } from '@jest/globals';
import { readNodeStatus } from '../../../src/api/node-status.ts';
import { nodeStatus } from '../../support/operator-observation.ts';

test('the status of a member of release 0.1.0 is rejected with a pointer to the upgrade guide', () => {
  const { bootstrap: founding, ...rest } = nodeStatus(0);
  expect(readNodeStatus({ ...rest, founding })).toEqual({ ok: false, reason: expect.stringContaining('docs/guides/upgrade.md') });
});
