import { describe, expect, test } from '@jest/globals';
import { autoscaledSpec } from '../../../../../src/api/autoscale.ts';
import type { AutoscaleDecisions } from '../../../../../src/api/autoscale.ts';
import { mostDataBytesOf } from '../../../../../src/api/sizing.ts';
import { defaultSpec, quantityToInteger } from '../../../../../src/api/storage-cluster.ts';
import type { StorageClusterSpec, StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
import { succeed } from '../../../../../src/base/result.ts';
import { planAutoscale } from '../../../../../src/operator/plan/volumes/autoscale.ts';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';
import { planVolumeAttributes } from '../../../../../src/operator/plan/volumes/volume-attributes.ts';
import type { Observation } from '../../../../../src/operator/plan/observation.ts';
import { withNeededSize } from '../../../../../src/operator/plan/backups/restore-size.ts';
import { answered, claimOf, healthy, nodeStatus, NOW_MS } from '../../../../support/operator-observation.ts';

const GIB = 2 ** 30;
const HOUR_MS = 3_600_000;
const bytesOf = (quantity: string): number => quantityToInteger(quantity) ?? 0;
const refusal = (bytes: number, limit: number): string =>
  `the data has ${Math.ceil(bytes)} bytes, but limits.dataBytesMax is ${limit}`;

/** The specs that are in effect after each decision. */
function growthOf(
  input: StorageClusterSpecInput,
  stepMs: number,
  observe: (spec: StorageClusterSpec) => Observation,
): StorageClusterSpec[] {
  const { cluster } = healthy(1, input).shard;
  const specs: StorageClusterSpec[] = [];
  let autoscale: AutoscaleDecisions = {};
  for (let step = 0; step < 6; step += 1) {
    const spec = specs.at(-1) ?? cluster.spec;
    const planned = planAutoscale({ ...cluster, spec, status: { autoscale } }, [observe(spec)], NOW_MS + step * stepMs);
    if (planned?.type !== 'grow') break;
    autoscale = { ...autoscale, ...planned.decisions };
    specs.push(autoscaledSpec(cluster.spec, autoscale));
  }
  return specs;
}

test.each([
  [1, ['24Gi', '48Gi', '192Gi', '1000Gi']],
  [25, ['24Gi', '36Gi', '54Gi', '81Gi']],
])('volumes that fill up every %i hours never need a fifth change in a day', (hours, sizes) => {
  const full = ({ storage }: StorageClusterSpec): Observation =>
    healthy(1, {}, () => ({ node: answered(nodeStatus(0, { diskTotalBytes: bytesOf(storage.size), diskFreeBytes: 0 })) }));
  const specs = growthOf({ storage: { size: '16Gi' }, autoscale: { storageSizeMax: '1000Gi' } }, hours * HOUR_MS, full);
  expect(specs.slice(0, 4).map(({ storage }) => storage.size)).toEqual(sizes);
});

test.each([
  [4, []],
  [6.5, ['17Gi']],
])('30 GiB of data that take %d GiB on a volume of 10Gi make it grow to %j', (stored, sizes) => {
  const report = { dataBytes: 30 * GIB, storedBytes: stored * GIB, isLimitedByVolume: true, diskTotalBytes: null };
  const observe = (): Observation => healthy(1, {}, () => ({ node: answered(nodeStatus(0, report)) }));
  const specs = growthOf({ autoscale: { storageSizeMax: '1000Gi' } }, HOUR_MS, observe);
  expect(specs.map(({ storage }) => `${Math.ceil(bytesOf(storage.size) / GIB)}Gi`)).toEqual(sizes);
});

test('a compressed archive needs a volume for what it takes on disk', () => {
  const problem = `${refusal(100 * GIB, 40 * GIB)}; it takes about ${20 * GIB} bytes on disk`;
  expect(withNeededSize(defaultSpec({}), problem)).toContain('spec.storage.size to at least 34Gi');
});

describe('an archive that does not fit', () => {
  const limitOf = ({ eviction, podTemplate, storage }: StorageClusterSpec): number =>
    eviction ? mostDataBytesOf(bytesOf(podTemplate.spec.resources.limits.memory)) : Math.floor(0.41 * bytesOf(storage.size));
  const failing = (spec: StorageClusterSpec, problem: string | null): Observation => ({
    ...healthy(1, {}, () => ({
      claim: claimOf(0, { capacity: spec.storage.size }),
      node: answered(nodeStatus(0, { dataBytes: 0, dataBytesMax: limitOf(spec), diskTotalBytes: null })),
    })),
    archiver: succeed({ task: 'restore', problem }),
  });
  const restoring = (spec: StorageClusterSpec): Observation => failing(spec, refusal((20 * GIB) / spec.shards, limitOf(spec)));
  const eviction = { policy: 'allkeys-lru' } as const;

  test.each<[string, StorageClusterSpecInput, number]>([
    ['volumes', { autoscale: { storageSizeMax: '500Gi', shardsMax: 16 } }, 1],
    ['volumes, and then shards', { autoscale: { storageSizeMax: '20Gi', shardsMax: 16 } }, 4],
    ['memory for a cache', { eviction, autoscale: { storageSizeMax: '500Gi', memoryMax: '64Gi', shardsMax: 16 } }, 1],
    ['memory, and then shards', { eviction, autoscale: { memoryMax: '4Gi', shardsMax: 16 } }, 10],
  ])('gets %s', (_name, input, shards) => {
    const last = growthOf(input, 1000, restoring).at(-1) ?? defaultSpec(input);
    expect(last.shards).toBe(shards);
    expect(limitOf(last) * shards).toBeGreaterThan(20 * GIB);
  });

  test.each([{ storageSizeMax: '500Gi', shardsMax: 64 }, { shardsMax: 64 }])(
    'grows once for an outdated report: %j',
    (autoscale) => {
      expect(growthOf({ autoscale }, 1000, () => restoring(defaultSpec({})))).toHaveLength(1);
    },
  );

  test('gets larger volumes for its objects, once for each attempt', () => {
    const full = (spec: StorageClusterSpec): Observation => failing(spec, 'the volume has no room for the objects: disk full');
    const sizes = (stepMs: number): string[] =>
      growthOf({ autoscale: { storageSizeMax: '50Gi' } }, stepMs, full).map(({ storage }) => storage.size);
    expect([sizes(1000), sizes(HOUR_MS)]).toEqual([['20Gi'], ['20Gi', '40Gi', '50Gi']]);
  });

  test.each<[StorageClusterSpecInput, RegExp]>([
    [{}, /spec.storage.size to at least 5[56]Gi$/],
    [{ eviction }, /memory limit to 32Gi$/],
    [{ limits: { dataBytesMax: '1Gi' } }, /spec.limits.dataBytesMax to at least 2[23]Gi$/],
  ])('names the size for %j', (input, advice) => {
    expect(withNeededSize(defaultSpec(input), refusal(20 * GIB, GIB))).toMatch(advice);
  });
});

describe('a full volume', () => {
  /** @param capacity what its claim reports, and its file system has */
  function planOf(
    storage: StorageClusterSpecInput['storage'],
    capacity: string,
    autoscale: AutoscaleDecisions = {},
    isFull = true,
  ) {
    const diskTotalBytes = Math.floor(0.95 * bytesOf(capacity));
    const node = answered(nodeStatus(0, { diskTotalBytes, diskFreeBytes: isFull ? 0 : diskTotalBytes }));
    const observed = healthy(1, { storage, autoscale: { storageSizeMax: '16Ti' } }, () => ({
      claim: claimOf(0, { capacity }),
      node,
    }));
    const cluster = { ...observed.shard.cluster, status: { ...observed.shard.cluster.status, autoscale } };
    const planned = planAutoscale(cluster, [observed], NOW_MS);
    const { steps } = planVolumeAttributes(factsOf({ ...observed, shard: { ...observed.shard, cluster } }), NOW_MS);
    return { decisions: planned?.type === 'grow' ? planned.decisions : undefined, steps };
  }
  const hoursAgo = (...hours: readonly number[]): string[] =>
    hours.map((each) => new Date(NOW_MS - each * HOUR_MS).toISOString());

  test.each([
    ['1536Mi', '2Gi', '3Gi'],
    ['5Gi', '10Gi', '15Gi'],
    ['15Gi', '10Gi', undefined],
  ])('that asked for %s and has %s grows to %s', (size, capacity, grown) => {
    expect(planOf({ size }, capacity).decisions?.storageSize).toBe(grown);
  });

  test('grows enough to last until that change is completed', () => {
    const grown = (hours: number) =>
      planOf({ size: '3Ti' }, '3Ti', { storageGrowthTimes: hoursAgo(hours) }).decisions?.storageSize;
    // The last step added 1Ti. The change to 4.5Ti can take 27 hours.
    expect([grown(3), grown(100)]).toEqual(['12288Gi', '4608Gi']);
  });

  test('goes to the bound with the fourth change of a day, even if one was a change of attributes', () => {
    const storage = { size: '10Gi', volumeAttributesClassName: 'gold' };
    const { decisions: counted } = planOf(storage, '10Gi', { storageGrowthTimes: hoursAgo(5, 4) }, false);
    const autoscale = { storageGrowthTimes: hoursAgo(5, 4), ...counted };
    expect(planOf(storage, '10Gi', autoscale, false)).toMatchObject({ decisions: undefined, steps: [{ type: 'modify-claim' }] });
    expect(planOf(storage, '10Gi', autoscale).decisions?.storageSize).toBe('16384Gi');
  });

  test('keeps its fourth change, so a change of attributes waits', () => {
    const storage = { size: '10Gi', volumeAttributesClassName: 'gold' };
    expect(planOf(storage, '10Gi', { storageGrowthTimes: hoursAgo(5, 4, 3) }, false)).toEqual({
      decisions: undefined,
      steps: [],
    });
  });
});
