/** The data that each release has written: `<release>/<sample>.tar.*` has its files, and `<sample>.json` what the release read. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { LocalClusterOptions } from '../support/local-cluster.ts';
import type { Counts } from './checkpoint-counts.ts';
import type { Contents } from './contents.ts';

/** The clusters that the samples come from. Their files are data folders (`data-1` …), and for some `saved.snapshot` and `archive`. */
export const SAMPLES = {
  '0.1.0/cluster': { members: 3 },
  '0.2.0/cluster': { members: 3, interfaces: ['s3', 'etcd'] },
  '0.2.0/shards': { members: 1, shards: 2, interfaces: ['s3', 'etcd'] },
  '0.2.0/multi-paxos': { members: 1, protocol: 'MultiPaxos' },
  '0.2.0/primary-replica': { members: 1, protocol: 'PrimaryReplica' },
  '0.2.0/three-phase-commit': { members: 1, protocol: 'ThreePhaseCommit' },
  '0.2.0/encrypted': { members: 1 },
  '0.3.0/cluster': { members: 3, interfaces: ['s3', 'etcd'] },
  '0.3.0/shards': { members: 1, shards: 2, interfaces: ['s3', 'etcd'] },
  '0.3.0/multi-paxos': { members: 1, protocol: 'MultiPaxos' },
  '0.3.0/primary-replica': { members: 1, protocol: 'PrimaryReplica' },
  '0.3.0/three-phase-commit': { members: 1, protocol: 'ThreePhaseCommit' },
  '0.3.0/encrypted': { members: 1 },
  // The folder of its primary is `primary`.
  '0.3.0/standby': { members: 1, interfaces: ['etcd'], clusterId: 'west' },
  '0.4.0/cluster': { members: 3, interfaces: ['s3', 'etcd'] },
  '0.4.0/shards': { members: 1, shards: 3, interfaces: ['s3', 'etcd'] },
  '0.4.0/multi-paxos': { members: 1, protocol: 'MultiPaxos' },
  '0.4.0/primary-replica': { members: 1, protocol: 'PrimaryReplica' },
  '0.4.0/three-phase-commit': { members: 1, protocol: 'ThreePhaseCommit' },
  '0.4.0/encrypted': { members: 1 },
  '0.4.0/standby': { members: 1, interfaces: ['s3', 'etcd'], clusterId: 'west' },
  '0.5.0/unfinished': { members: 1, interfaces: ['s3', 'etcd'] },
  '0.5.0/cluster': { members: 3, interfaces: ['s3', 'etcd'] },
  '0.5.0/shards': { members: 1, shards: 3, interfaces: ['s3', 'etcd'] },
  '0.5.0/multi-paxos': { members: 1, protocol: 'MultiPaxos' },
  '0.5.0/primary-replica': { members: 1, protocol: 'PrimaryReplica' },
  '0.5.0/three-phase-commit': { members: 1, protocol: 'ThreePhaseCommit' },
  '0.5.0/encrypted': { members: 1 },
  '0.5.0/standby': { members: 1, interfaces: ['s3', 'etcd'], clusterId: 'west' },
  '0.6.0/unfinished': { members: 1, interfaces: ['s3', 'etcd'] },
  '0.6.0/cluster': { members: 3, interfaces: ['s3', 'etcd'] },
  '0.6.0/shards': { members: 1, shards: 3, interfaces: ['s3', 'etcd'] },
  '0.6.0/multi-paxos': { members: 1, protocol: 'MultiPaxos' },
  '0.6.0/primary-replica': { members: 1, protocol: 'PrimaryReplica' },
  '0.6.0/three-phase-commit': { members: 1, protocol: 'ThreePhaseCommit' },
  '0.6.0/encrypted': { members: 1 },
  '0.6.0/standby': { members: 1, interfaces: ['s3', 'etcd'], clusterId: 'west' },
  '0.6.0/layers': { members: 1, interfaces: ['s3', 'etcd'], limits: { cacheBytesMax: 1024 * 1024 } },
  '0.6.0/level-4': { members: 3, interfaces: ['s3', 'etcd'], featureLevels: [4] },
  // Its checkpoint is from before the level was raised.
  '0.6.0/raised': { members: 1, interfaces: ['s3', 'etcd'], featureLevels: [4] },
  // Their members have logs of different lengths, and two of them end in entries that were never committed.
  '0.2.0/tails': { members: 3, interfaces: ['s3', 'etcd'] },
  '0.5.0/tails': { members: 3, interfaces: ['s3', 'etcd'] },
  '0.6.0/tails': { members: 3, interfaces: ['s3', 'etcd'] },
} as const satisfies Record<string, Omit<LocalClusterOptions, 'program'>>;
export type Sample = keyof typeof SAMPLES;

/** The objects and volumes of a development cluster (kubernetes-objects.ts). */
export const KUBERNETES_SAMPLES = ['0.6.0/kubernetes'] as const;
export type KubernetesSample = (typeof KUBERNETES_SAMPLES)[number];

export interface Recorded {
  /** When the members were killed. */
  readonly last: Contents;
  /** When `saved.snapshot` was saved. */
  readonly saved?: Contents;
  /** Of a standby: what its primary had by then, which is more. */
  readonly primary?: Contents;
  /** What differed from `last` after the release had started from these files, and run the third round of `editCommands`. */
  readonly edited?: Contents;
  /** What its checkpoint leaves to do, as the release has counted it. */
  readonly unfinished?: Counts;
  /** The layers and marks in its checkpoint, as the release has counted them. */
  readonly layers?: Counts;
}

export function pathOf(sample: Sample | KubernetesSample, extension: 'tar.gz' | 'tar.br' | 'json'): string {
  return resolve(`test/releases/${sample}.${extension}`);
}

/** Brotli's large window finds what the members have in common. The samples up to release 0.3.0 use gzip. */
export function pack(sample: Sample | KubernetesSample, folder: string, names: readonly string[]): void {
  // A lock names the machine, and another one would have to remove it by hand.
  const tar = execFileSync('tar', ['-cf', '-', '--exclude=lock', '--numeric-owner', '-C', folder, ...names], {
    maxBuffer: Infinity,
  });
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: 9,
    [constants.BROTLI_PARAM_LARGE_WINDOW]: 1,
    [constants.BROTLI_PARAM_LGWIN]: 27,
  };
  writeFileSync(pathOf(sample, 'tar.br'), brotliCompressSync(tar, { params }));
}

export function unpack(sample: Sample | KubernetesSample, folder: string): Recorded {
  if (existsSync(pathOf(sample, 'tar.gz'))) execFileSync('tar', ['-xzf', pathOf(sample, 'tar.gz'), '-C', folder]);
  else {
    const params = { [constants.BROTLI_DECODER_PARAM_LARGE_WINDOW]: 1 };
    const input = brotliDecompressSync(readFileSync(pathOf(sample, 'tar.br')), { params });
    execFileSync('tar', ['-xf', '-', '-C', folder], { input });
  }
  return JSON.parse(readFileSync(pathOf(sample, 'json'), 'utf8')) as Recorded;
}
