import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { DEFAULT_MEMORY_LIMIT } from '../../../src/api/pod-template.ts';
import { quantityToInteger } from '../../../src/api/quantity.ts';
import {
  MALLOC_TUNABLES,
  mostDataBytesOf,
  sharesOf,
  dataBytesMaxOf,
  dataBytesMaxOfMemory,
  environmentOfMemory,
  MEMORY_LIMIT_MIN,
  STORAGE_SIZE_MIN,
  volumeBytesMin,
} from '../../../src/api/sizing.ts';
import { defaultSpec } from '../../../src/api/storage-cluster.ts';
import { Capacity } from '../../../src/member/volume/capacity.ts';
import { defaultLimits } from '../../../src/member/settings/limits.ts';

const MIB = 1024 * 1024;

describe('S17: volumes fit the memory limit', () => {
  test.each(['512Mi', '1Gi', '3G'])('S17: with a memory limit of %s, node and resource compute the same data limit', (memory) => {
    expect(new Capacity({ memoryLimitBytes: quantityToInteger(memory), limits: {} } as never).baseBytes).toBe(
      dataBytesMaxOfMemory(memory),
    );
  });

  test('S17: a volume has room for two snapshots, the log between them, and two segments', () => {
    const limits = defaultLimits(quantityToInteger('2Gi'));
    const snapshot = dataBytesMaxOfMemory('2Gi');
    const log = Math.max(limits.snapshotLogBytes, snapshot) + limits.segmentBytes;
    expect(volumeBytesMin(snapshot)).toBeGreaterThanOrEqual(snapshot + log + snapshot + 2 * limits.segmentBytes);
  });

  test('S17: the minimum volume fits the default memory limit', () => {
    expect(quantityToInteger(STORAGE_SIZE_MIN)).toBeGreaterThanOrEqual(
      volumeBytesMin(dataBytesMaxOfMemory(DEFAULT_MEMORY_LIMIT)),
    );
    expect(quantityToInteger(MEMORY_LIMIT_MIN)).toBeLessThanOrEqual(quantityToInteger(DEFAULT_MEMORY_LIMIT)!);
  });

  test('S17: dataBytesMax defaults to a share of the memory limit', () => {
    expect(dataBytesMaxOf(defaultSpec())).toBe(Math.floor(512 * MIB * 0.4));
    expect(dataBytesMaxOf(defaultSpec({ podTemplate: { spec: { resources: { limits: { memory: '1Gi' } } } } }))).toBe(
      Math.floor(1024 * MIB * 0.4),
    );
    expect(dataBytesMaxOf(defaultSpec({ limits: { dataBytesMax: '64Mi' } }))).toBe(64 * MIB);
  });
});

test('members that examples/local-three.sh starts get the memory settings of pods with the same limit', () => {
  const script = readFileSync('examples/local-three.sh', 'utf8');
  for (const [name, value] of Object.entries(environmentOfMemory('512Mi'))) {
    expect(script.replaceAll("'", '')).toContain(`${name}=${value}`);
  }
});

test('S17: the image and the example have the settings for the C library', () => {
  for (const file of ['Dockerfile', 'examples/local-three.sh'])
    expect(readFileSync(file, 'utf8')).toContain(`GLIBC_TUNABLES=${MALLOC_TUNABLES.GLIBC_TUNABLES}`);
});

test('S17: a smaller member never has a larger pool, and its guard protects the limit that it has', () => {
  const limits = [256, 320, 384, 511, 512, 1024].map((mib) => mib * 2 ** 20);
  const pools = limits.map((bytes) => sharesOf(bytes).poolBytes);
  expect(pools).toEqual(pools.toSorted((left, right) => left - right));
  expect(limits.map((bytes) => sharesOf(bytes).limitBytes)).toEqual(limits);
});

test.each([256, 512, 1024, 2048])('S17: the limits page has the shares of %d MiB', (mib) => {
  const text = (bytes: number): string => `${Math.round(bytes / 2 ** 20).toLocaleString('en')} MiB`;
  const row = `${text(mostDataBytesOf(mib * 2 ** 20))} | ${text(sharesOf(mib * 2 ** 20).poolBytes)} |`;
  expect(readFileSync('docs/reference/limits.md', 'utf8')).toContain(row);
});
