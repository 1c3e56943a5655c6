import { describe, expect, test } from '@jest/globals';
import { asideLife, fullLife } from './crash-sweep.ts';
import { sweepFaults } from './fault-sweep.ts';

describe('every operation fails once, followed by a power failure', () => {
  test.each(['EIO', 'ENOSPC'])(
    'S10: with %s, everything acknowledged survives, and no failed write is acknowledged',
    async (code) => {
      const sweep = await sweepFaults(fullLife, code);
      expect(sweep.broken).toBeNull();
      expect(sweep.faults).toBeGreaterThan(300);
    },
  );

  test('S2, S3: with EIO, a folder moved aside is either the old one, or a new one that knows the old id', async () => {
    expect((await sweepFaults(asideLife, 'EIO')).broken).toBeNull();
  });
});
