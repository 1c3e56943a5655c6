/** All runs by name. A name and a seed decide everything that happens. */
import { PROTOCOLS } from '../../../src/replication/consensus/protocols.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { MOMENTS } from './cluster.ts';
import type { ShardedCluster } from './cluster.ts';
import { FAULTS, restartGracefully } from './faults.ts';
import type { Fault } from './faults.ts';
import { moveHalf, resize, shuffle, STEPS } from './scenarios.ts';
import type { StepName } from './scenarios.ts';

export interface Case {
  /** For example `crash/seal/committed/partition/Raft`. */
  readonly name: string;
  readonly protocol: ProtocolName;
  readonly script: (cluster: ShardedCluster) => Promise<void>;
}

const follower = (cluster: ShardedCluster, shard: number) =>
  cluster.membersOf(shard).find((machine) => machine !== cluster.leaderOf(shard));

const STOPS: Record<string, Fault> = {
  'source-leader': (cluster, source) => restartGracefully(cluster, cluster.leaderOf(source)),
  'target-leader': (cluster, _, target) => restartGracefully(cluster, cluster.leaderOf(target)),
  'source-follower': (cluster, source) => restartGracefully(cluster, follower(cluster, source)),
  'target-follower': (cluster, _, target) => restartGracefully(cluster, follower(cluster, target)),
};

function* scripts(): Generator<readonly [string, Case['script']]> {
  yield ['calm/move', (cluster) => moveHalf(cluster, { isErrorFree: true })];
  yield ['calm/flood', (cluster) => moveHalf(cluster, { isErrorFree: true, isFlooded: true })];
  for (const cancelAt of ['second-chunk', 'seal', 'take-over'] as const)
    yield [`calm/cancel-at-${cancelAt}`, (cluster) => moveHalf(cluster, { isErrorFree: true, cancelAt })];
  yield ['calm/resize', (cluster) => resize(cluster, false)];
  yield ['calm/shuffle', (cluster) => shuffle(cluster, false)];
  yield ['random/resize', (cluster) => resize(cluster, true)];
  yield ['random/shuffle', (cluster) => shuffle(cluster, true)];
  for (const step of ['first-chunk', 'seal', 'learn'] as const)
    for (const [member, inject] of Object.entries(STOPS))
      yield [
        `stop/${step}/${member}`,
        (cluster) => moveHalf(cluster, { isErrorFree: true, fault: { step, moment: 'committed', inject } }),
      ];
  for (const step of Object.keys(STEPS) as StepName[])
    for (const moment of MOMENTS)
      for (const [fault, inject] of Object.entries(FAULTS))
        yield [
          `crash/${step}/${moment}/${fault}`,
          (cluster) => moveHalf(cluster, { ...STEPS[step], fault: { step, moment, inject } }),
        ];
}

export const CASES: readonly Case[] = [...scripts()].flatMap(([name, script]) =>
  (Object.keys(PROTOCOLS) as ProtocolName[]).map((protocol) => ({ name: `${name}/${protocol}`, protocol, script })),
);
