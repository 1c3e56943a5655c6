import { expect, test } from '@jest/globals';
import { ZonesCache } from '../../../../src/operator/observe/zones.ts';
import type { KubernetesApi } from '../../../../src/system/kubernetes/api.ts';
import type { Pod } from '../../../../src/system/kubernetes/objects.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

test('a node is read again only for a newer pod, because it may have got a label or been replaced', async () => {
  const labels: Record<string, string> = {};
  const find = (async () => ({ metadata: { labels } })) as KubernetesApi['find'];
  const [cache, clock] = [new ZonesCache(), new VirtualTime()];
  const zoneFor = async (creationTimestamp: string): Promise<string | null | undefined> => {
    const pod = { metadata: { creationTimestamp }, spec: { nodeName: 'worker' } } as Pod;
    return (await cache.observe({ api: { find }, clock }, [pod], false, new AbortController().signal)).get('worker');
  };
  expect(await zoneFor('2026-01-02T00:00:00Z')).toBeNull();
  labels['topology.kubernetes.io/zone'] = 'a';
  expect([await zoneFor('2026-01-02T00:00:00Z'), await zoneFor('2026-01-01T00:00:00Z')]).toEqual([null, null]);
  expect([await zoneFor('2026-01-03T00:00:00Z'), await zoneFor('2026-01-01T00:00:00Z')]).toEqual(['a', 'a']);
});
