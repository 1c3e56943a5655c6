import { expect, test } from '@jest/globals';
import { factsOf } from '../../../../../src/operator/plan/facts.ts';
import { planExtraMember } from '../../../../../src/operator/plan/volumes/extra-member.ts';
import { healthy, NOW_MS, podOf } from '../../../../support/operator-observation.ts';

test.each([
  ['new', ['record-volume-change']],
  ['old', []],
])('an extra pod with the %s template that has found no node for an hour plans %j', (revision, steps) => {
  const problem = { kind: 'pending', lacks: 'node', message: 'no node matches' } as const;
  const pending = { revision, problem, ready: false, createdAtMs: NOW_MS - 3_600_000 };
  const seen = healthy(5, {}, (ordinal) => ({ pod: podOf(ordinal, ordinal === 3 ? pending : { revision: 'new' }) }));
  const facts = factsOf(seen);
  const cluster = { ...facts.cluster, spec: { ...facts.cluster.spec, replicas: 3 as const } };
  const volumeChange = {
    ...{ record: { formerClasses: ['standard'] }, unfit: new Map<string, string>(), remaining: [], misplaced: [] },
    ...{ mayReplace: true, needsExtraMember: true, movesWithoutExtra: false, isCrowded: false, isComplete: false },
  };
  expect(planExtraMember({ ...facts, cluster, volumeChange }, NOW_MS).steps.map(({ type }) => type)).toEqual(steps);
});
