import { describe, expect, test } from '@jest/globals';
import type { NodeStatus } from '../../../../../src/api/node-status.ts';
import type { Observation } from '../../../../../src/operator/plan/observation.ts';
import type { Generation } from '../../../../../src/base/ids.ts';
import {
  answered,
  claimOf,
  gatesOf,
  healthy,
  idOf,
  leaderOf,
  nameOf,
  nodeStatus,
  planOf,
  SILENT,
  stepsOf,
  voter,
} from '../../../../support/operator-observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';

const SECOND: Generation = { number: 2, id: 'a'.repeat(16) };
const RIVAL: Generation = { number: 2, id: 'b'.repeat(16) };
const halt: NodeStatus['halt'] = { reason: 'HigherGeneration', message: 'told', needsReplacement: true };

/** Member 2 was recovered under a new id. The others are in generation 1 and behave as `older` says. */
function recovered(recorded: Generation, older: 'serve' | 'halted' | 'silent', leads = SECOND, index = 60): Observation {
  const before = healthy(3);
  const status = nodeStatus(2, { memberId: idOf(2, 2), generation: leads });
  const node = (ordinal: number) => {
    if (ordinal === 2) return answered(status);
    return older === 'silent' ? SILENT : answered(nodeStatus(ordinal, older === 'halted' ? { state: 'halted', halt } : {}));
  };
  const removed = [0, 1, 2].map((ordinal) => ({ id: idOf(ordinal), index }));
  const alone = leaderOf({ ordinal: 2, members: [voter(2, 2)], index, removed, status });
  const isFollowed = recorded.number === 2;
  const configuration = isFollowed ? { index, members: [voter(2, 2)] } : before.shard.cluster.status?.configuration;
  return {
    ...before,
    shard: firstShard({
      ...before.shard.cluster,
      status: { ...before.shard.cluster.status, generation: recorded, configuration },
    }),
    members: before.members.map((member) => ({ ...member, node: node(member.ordinal) })),
    leader: { ...alone, member: voter(2, 2) },
  };
}

const FIRST: Generation = { number: 1, id: '0'.repeat(16) };

describe('S5: a manual recovery has started a new generation', () => {
  test('first, all other volumes are kept permanently; then status follows the leader of the higher generation', () => {
    const plan = planOf(recovered(FIRST, 'silent'));
    expect(plan.steps.filter(({ type }) => type !== 'apply-claim' && type !== 'release-volume')).toMatchObject([
      { type: 'retain-volume', volumeName: 'volume-0' },
      { type: 'retain-volume', volumeName: 'volume-1' },
      { type: 'record-identity', generation: SECOND },
    ]);
    expect(plan.events).toMatchObject([{ type: 'Warning', reason: 'GenerationRaised' }]);
  });

  test('volumes of the old generation are not recorded, because a record would release them later', () => {
    const {
      shard: { cluster },
      ...others
    } = recovered(FIRST, 'silent');
    const unrecorded = { ...cluster, status: { ...cluster.status, retainedVolumes: [] } };
    const steps = stepsOf({ ...others, shard: firstShard(unrecorded) });
    expect(steps).toContain('retain-volume volume-0');
    expect(steps.filter((step) => step.startsWith('record-retained-volume'))).toEqual([]);
  });

  test('members of the old generation that still serve are notified', () => {
    const steps = planOf(recovered(SECOND, 'serve')).steps.filter(({ type }) => type === 'join-node');
    expect(steps).toMatchObject([
      { member: nameOf(0), generation: SECOND },
      { member: nameOf(1), generation: SECOND },
    ]);
  });

  test('recovered without an operator: a leader of the old generation is stopped and replaces nobody', () => {
    const before = healthy(3, {}, (ordinal) =>
      ordinal === 2
        ? { pod: null, node: { kind: 'absent' }, claim: claimOf(2, { generation: 2, volume: { kind: 'gone' } }) }
        : {},
    );
    const steps = stepsOf(before);
    expect(steps).toEqual(expect.arrayContaining([`join-node ${nameOf(0)}`, `join-node ${nameOf(1)}`]));
    expect(steps.filter((step) => /^(remove|delete|release)/.test(step))).toEqual([]);
    expect(planOf(before).blockedBy).toMatchObject([{ gate: 'ConfirmedLeader', message: expect.stringContaining(nameOf(2)) }]);
  });

  test('they are notified even without a leader, because the old majority must not keep serving', () => {
    const steps = stepsOf({ ...recovered(SECOND, 'serve'), leader: null });
    expect(steps.filter((step) => !step.startsWith('apply-claim'))).toEqual([`join-node ${nameOf(0)}`, `join-node ${nameOf(1)}`]);
  });

  test('members that have stopped are replaced one at a time, and their volumes are kept permanently', () => {
    const steps = planOf(recovered(SECOND, 'halted')).steps.filter(
      ({ type }) => type.startsWith('delete') || type.startsWith('record'),
    );
    expect(steps).toMatchObject([
      { type: 'delete-claim', uid: 'claim-0', retainVolume: true },
      { type: 'delete-broken-pod', member: nameOf(0), uid: 'pod-0' },
    ]);
  });

  test('the claim of a member that does not answer stays', () => {
    expect(stepsOf(recovered(SECOND, 'silent')).filter((step) => step.startsWith('delete'))).toEqual([]);
  });

  test('nothing is replaced before status contains the new generation and its configuration', () => {
    const observation = recovered(SECOND, 'halted');
    const status = { ...observation.shard.cluster.status, configuration: { index: 50, members: [voter(0), voter(1), voter(2)] } };
    const unsettled = { ...observation, shard: firstShard({ ...observation.shard.cluster, status }) };
    expect(stepsOf(unsettled).filter((step) => step.startsWith('delete'))).toEqual([]);
  });

  test('if two recoveries have created the same generation number, neither is followed, and a gate says so', () => {
    const observation = recovered(SECOND, 'silent', RIVAL);
    expect(stepsOf(observation).filter((step) => !step.startsWith('apply-claim'))).toEqual([]);
    expect(gatesOf(observation)).toContain(`ForeignVolumes ${nameOf(2)}`);
  });

  test('a confirmed leader of a lower generation is ignored', () => {
    const before = healthy(3);
    const observation = {
      ...before,
      shard: firstShard({ ...before.shard.cluster, status: { ...before.shard.cluster.status, generation: SECOND } }),
    };
    const steps = planOf(observation).steps;
    expect(steps.map(({ type }) => type)).toEqual(['join-node', 'join-node', 'join-node']);
  });
});

describe('S5: members that start later learn of the newest generation from a file', () => {
  const withFile = (observation: Observation, text: string | null) => {
    const name = `generation-${observation.shard.cluster.status?.clusterId}`;
    return { ...observation, generationFiles: { 'generation-another-shard': '7', ...(text !== null && { [name]: text }) } };
  };
  const announcements = (observation: Observation) => stepsOf(observation).filter((step) => step.startsWith('announce'));

  test('a cluster that was never recovered needs no file', () => {
    expect(announcements(withFile(healthy(3), null))).toEqual([]);
  });

  test('it is written once, even if only a claim knows the generation', () => {
    const labelled = healthy(3, {}, (ordinal) => (ordinal === 2 ? { claim: claimOf(2, { generation: 2 }) } : {}));
    for (const observation of [labelled, recovered(SECOND, 'silent')]) {
      for (const text of [null, '1\n', 'two'])
        expect(announcements(withFile(observation, text))).toEqual(['announce-generation 2']);
      expect(announcements(withFile(observation, '2\n'))).toEqual([]);
    }
  });

  test('a number that is too high is lowered, but only with a confirmed leader or before new members have data', () => {
    const {
      shard: { cluster },
      ...before
    } = healthy(3, {}, () => ({ pod: null, claim: null, node: { kind: 'absent' } }));
    const erased = { ...before, shard: firstShard({ ...cluster, status: {} }), leader: null };
    expect(announcements({ ...erased, generationFiles: { [`generation-${cluster.metadata.uid}`]: '2' } })).toEqual([
      'announce-generation 1',
    ]);
    expect(announcements(withFile(recovered(SECOND, 'silent'), '3'))).toEqual(['announce-generation 2']);
    expect(announcements(withFile({ ...healthy(3), leader: null }, '2'))).toEqual([]);
    expect(announcements(withFile(recovered(FIRST, 'silent'), '2'))).toEqual([]);
  });
});
