/** The operator of this build takes over the objects and volumes that a release has left (test/releases). */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { CLUSTERS, Shop } from '../../releases/kubernetes-objects.ts';
import type { Release } from '../../releases/releases.ts';
import { KUBERNETES_SAMPLES, unpack } from '../../releases/stored.ts';
import { VERSION } from '../../support/versions.ts';

test.each(KUBERNETES_SAMPLES)('the clusters of %s keep their identity and data, and can be upgraded', async (sample) => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-'));
  const { last } = unpack(sample, folder);
  const shop = await Shop.open(folder, dirname(sample) as Release);
  try {
    // Only the new operator can wake this one.
    await shop.patch('sleeping', { hibernate: false });
    await shop.until('stc', CLUSTERS, { 'status.phase': 'Ready' });
    for (const cluster of CLUSTERS) expect(await shop.values(cluster)).toEqual([cluster, cluster]);
    expect(await shop.lastingFields()).toEqual(last);

    for (const cluster of CLUSTERS) await shop.patch(cluster, { version: VERSION });
    await shop.until('stc', CLUSTERS, { 'status.phase': 'Ready', 'status.version': VERSION });
    await shop.until('stc', ['orders'], { 'status.backup.state': 'Archiving' });
    for (const cluster of CLUSTERS) expect(await shop.values(cluster)).toEqual([cluster, cluster]);
  } finally {
    await shop.world.stop();
    rmSync(folder, { recursive: true, force: true });
  }
});
