/** The data that each release has written: `<release>/<sample>.tar.gz` has its files, and `<sample>.json` what the release read. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { LocalClusterOptions } from '../support/local-cluster.ts';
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
} as const satisfies Record<string, Omit<LocalClusterOptions, 'program'>>;
export type Sample = keyof typeof SAMPLES;

export interface Recorded {
  /** When the members were killed. */
  readonly last: Contents;
  /** When `saved.snapshot` was saved. */
  readonly saved?: Contents;
  /** Of a standby: what its primary had by then, which is more. */
  readonly primary?: Contents;
}

export function pathOf(sample: Sample, extension: 'tar.gz' | 'json'): string {
  return resolve(`test/releases/${sample}.${extension}`);
}

export function unpack(sample: Sample, folder: string): Recorded {
  execFileSync('tar', ['-xzf', pathOf(sample, 'tar.gz'), '-C', folder]);
  return JSON.parse(readFileSync(pathOf(sample, 'json'), 'utf8')) as Recorded;
}
