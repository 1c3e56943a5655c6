import { expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../../../src/api/storage-cluster.ts';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';
import type { Observation } from '../../../../../src/operator/plan/observation.ts';
import { planReleases } from '../../../../../src/operator/plan/members/replacing.ts';
import {
  answered,
  claimOf,
  gatesOf,
  healthy,
  idOf,
  memberOf,
  nameOf,
  nodeStatus,
  podOf,
  SILENT,
  stepsOf,
} from '../../../../support/operator-observation.ts';

const damage = { message: 'page 7 is damaged', step: 'waiting', isStopped: false } as const;

/** @param requested the member that a user wants replaced */
function withDamage(count: number, spec: StorageClusterSpecInput, damaged: readonly number[], requested?: number): Observation {
  return healthy(count, spec, (ordinal) => ({
    ...(damaged.includes(ordinal) && { node: answered(nodeStatus(ordinal, { damage })) }),
    ...(ordinal === requested && { pod: podOf(ordinal, { replace: true }) }),
  }));
}

const isGated = (observation: Observation): boolean => gatesOf(observation).some((gate) => gate.startsWith('IntactCopy'));
const removes = (observation: Observation): boolean => stepsOf(observation).some((step) => step.startsWith('remove-member'));

test.each<[string, boolean, Observation]>([
  ['a scale-in to a damaged member', false, withDamage(3, { replicas: 1 }, [0])],
  ['a scale-in to three damaged members', false, withDamage(5, { replicas: 3 }, [0, 1, 2])],
  ['a scale-in to a silent member', false, healthy(3, { replicas: 1 }, (ordinal) => (ordinal === 0 ? { node: SILENT } : {}))],
  ['a scale-in that keeps one intact member', true, withDamage(5, { replicas: 3 }, [1, 2])],
  ['a scale-in that drops the damaged members', true, withDamage(3, { replicas: 1 }, [1, 2])],
  ['replacing the only intact member', false, withDamage(3, {}, [0, 1], 2)],
  ['replacing a member while all are damaged', false, withDamage(3, {}, [0, 1, 2], 2)],
  ['replacing a damaged member', true, withDamage(3, {}, [1, 2], 2)],
])('%s removes a member: %s', (_name, isRemoved, observation) => {
  expect([removes(observation), isGated(observation)]).toEqual([isRemoved, !isRemoved]);
});

test.each([true, false])('the volume of a removed member stays while the only other one is damaged: %s', (isDamaged) => {
  const observation = withDamage(1, { replicas: 1, storage: { retention: { whenScaled: 'Delete' } } }, isDamaged ? [0] : []);
  const left = memberOf(1, { pod: null, claim: claimOf(1), node: { kind: 'absent' } });
  const steps = stepsOf({ ...observation, members: [...observation.members, left] });
  const retainedVolumes = [{ volume: 'old', member: nameOf(1), memberId: idOf(1) }];
  const shard = { ...observation.shard, status: { ...observation.shard.status, retainedVolumes } };
  const releases = planReleases(factsOf({ ...observation, shard })).steps;
  expect([steps.some((step) => step.startsWith('delete-claim')), releases.length > 0]).toEqual([!isDamaged, !isDamaged]);
});
