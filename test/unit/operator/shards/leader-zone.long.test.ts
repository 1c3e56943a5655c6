/** `spec.replication.preferredLeaderZone`, with the production operator on the model of Kubernetes. */
import { afterEach, describe, expect, test } from '@jest/globals';
import type { NodeStatus } from '../../../../src/api/node-status.ts';
import { present } from '../../../../src/base/assert.ts';
import { refuse } from '../../../../src/base/result.ts';
import type { NodeClient } from '../../../../src/operator/observe/node-client.ts';
import { clusterView } from '../../../../src/tools/inspect/view/cluster-view.ts';
import { field } from '../../../support/model-api.ts';
import type { RunningOperator } from '../../../support/operator-model.ts';
import { ORDERS, PODS, ShardedModel } from './sharded-model.ts';

const NODES = '/api/v1/nodes';
const ZONE = 'topology.kubernetes.io/zone';
const MINUTE_MS = 60_000;

let model: ShardedModel;
let operator: RunningOperator;
/** By member. */
let reports: Map<string, Partial<NodeStatus>>;
let transfers: number;
let failsTransfers: boolean;
afterEach(() => model.stop());

function startOperator(identity: string): void {
  const real = model.nodes.client();
  const nodes: NodeClient = {
    status: async (...parameters) => {
      const answer = await real.status(...parameters);
      return answer.ok ? { ...answer, value: { ...answer.value, ...reports.get(answer.value.name) } } : answer;
    },
    admin: async (address, call, options) => {
      if (call.type === 'transfer-leadership') transfers += 1;
      const isLost = failsTransfers && call.type === 'transfer-leadership';
      return isLost ? refuse({ kind: 'unreachable', code: 'connection', message: 'lost' }) : real.admin(address, call, options);
    },
  };
  operator = model.run(identity, undefined, { nodes });
}

function labelNodes(): void {
  for (const [at, name] of model.names(NODES).entries())
    model.merge(`${NODES}/${name}`, { metadata: { labels: { [ZONE]: `zone-${at % 3}` } } });
}

async function ready({ shards = 1, machines = 3, hasZones = true } = {}): Promise<void> {
  model = new ShardedModel(machines);
  [reports, transfers, failsTransfers] = [new Map<string, Partial<NodeStatus>>(), 0, false];
  if (hasZones) labelNodes();
  startOperator('one');
  model.create({ shards });
  await model.untilReconciled();
}

const machineOf = (member: string): string => String(field(model.get(`${PODS}/${member}`), 'spec.nodeName'));
const zoneOf = (member: string): string | undefined => model.get(`${NODES}/${machineOf(member)}`).metadata.labels?.[ZONE];
const leaders = (): string[] =>
  model.nodes.groups.map(({ members, leader }) => members.find(({ id }) => id === leader)?.name ?? '');
const followers = (): string[] => model.podNames().filter((name) => !leaders().includes(name));

function preferFollower(): string {
  const member = present(followers()[0], 'there is a follower');
  model.change({ replication: { preferredLeaderZone: zoneOf(member) } });
  return member;
}

async function untilLeads(member: string, mostMs = 2 * MINUTE_MS): Promise<void> {
  await model.until(`${member} leads`, () => leaders()[0] === member && model.status().leaderZone?.state === 'Met', mostMs);
}

/** As a member does whose disk is slow. */
function handOver(): void {
  const group = present(model.nodes.groups[0], 'there is a group');
  group.leader = model.node(present(followers()[0], 'there is a follower')).disk.memberId;
  group.term += 1;
}

test('one transfer moves the leader, no pod restarts, and the record goes with the setting', async () => {
  await ready();
  const pods = model.podUids(0);
  const member = preferFollower();
  await model.clock.advance(40_000);
  expect([transfers, model.status().leaderZone?.state]).toEqual([0, 'Waiting']);
  await untilLeads(member);
  await model.clock.advance(15 * MINUTE_MS);
  expect([transfers, model.podUids(0), model.status().leaderZoneWarning]).toEqual([1, pods, undefined]);
  model.change({ replication: { preferredLeaderZone: null } });
  await model.until('the record is gone', () => model.status().leaderZone === undefined);
});

describe('the leader stays, and the status says why, while', () => {
  const reporting = (report: Partial<NodeStatus>) => (member: string) => {
    reports.set(member, report);
    return () => reports.clear();
  };
  const silencing = (member: string) => {
    model.node(member).silent = true;
    return () => (model.node(member).silent = false);
  };
  const annotating = (member: string, value: string) => {
    const annotate = (to: string | null) =>
      model.merge(`${PODS}/${member}`, { metadata: { annotations: { 'quorate.io/maintenance': to } } });
    annotate(value);
    return () => annotate(null);
  };

  test.each<[string, string, (member: string) => () => unknown]>([
    ['its disk is full', 'has a full disk', reporting({ full: 'disk' })],
    [
      'its disk is damaged',
      'has a damaged disk',
      reporting({ damage: { message: 'page 7', step: 'waiting', isStopped: false } }),
    ],
    ['its disk blocks it', 'cannot keep up', reporting({ blockedMs: 300 })],
    ['it is silent', 'does not answer', silencing],
    ['it must not lead', 'is in maintenance', (member) => annotating(member, 'no-leadership')],
    ['the leader must be left alone', 'is in maintenance', () => annotating(leaders()[0] ?? '', 'hands-off')],
    ['a third member is silent', 'another member is not healthy', () => silencing(followers()[1] ?? '')],
    [
      'the cluster is paused',
      'spec.paused',
      () => {
        model.change({ paused: true });
        return () => model.change({ paused: false });
      },
    ],
  ])('%s', async (_, reason, disturb) => {
    await ready();
    const member = preferFollower();
    const mend = disturb(member);
    await model.clock.advance(3 * MINUTE_MS);
    const { leaderZone, leaderZoneWarning } = model.status();
    expect([transfers, leaderZone?.state, leaderZoneWarning]).toEqual([0, 'Blocked', expect.stringContaining(reason)]);
    mend();
    await model.clock.advance(25_000);
    expect(transfers).toBe(0);
    await untilLeads(member);
  });
});

test('the plugin names a missing label and a wrong zone, and later labels count', async () => {
  await ready({ hasZones: false });
  const notes = (): string => clusterView(model.get(ORDERS), model.clock.wallMs()).notes.join();
  model.change({ replication: { preferredLeaderZone: 'zone-7' } });
  await model.until('the label is missed', () => notes().includes(ZONE));
  labelNodes();
  await model.until('the zones are listed', () => notes().includes('zone-0, zone-1, zone-2'));
  await untilLeads(preferFollower());
});

test('after each handover by the member, the pause is longer, also with a new operator', async () => {
  await ready();
  const member = preferFollower();
  await untilLeads(member);
  for (const minutes of [10, 20]) {
    handOver();
    await model.until('the pause is reported', () => model.status().leaderZoneWarning?.includes('waits until') === true);
    await operator.stop();
    startOperator(`after ${minutes}`);
    await model.clock.advance((minutes - 1) * MINUTE_MS);
    expect(leaders()).not.toContain(member);
    await untilLeads(member);
  }
  expect(transfers).toBe(3);
});

test('a member that was elected and then hands over gets a pause, too', async () => {
  await ready();
  const member = present(leaders()[0], 'there is a leader');
  model.change({ replication: { preferredLeaderZone: zoneOf(member) } });
  await untilLeads(member);
  handOver();
  await model.clock.advance(9 * MINUTE_MS);
  expect(transfers).toBe(0);
  await untilLeads(member);
});

test('transfers that fail are repeated after 10 and 20 minutes, and the cluster stays Ready', async () => {
  await ready();
  failsTransfers = true;
  const member = preferFollower();
  await model.clock.advance(29 * MINUTE_MS);
  expect([transfers, model.status().phase, model.gates()]).toEqual([2, 'Ready', []]);
  failsTransfers = false;
  await untilLeads(member, 4 * MINUTE_MS);
});

test('a rollout is not interrupted, and the leader returns soon after it', async () => {
  await ready();
  const member = present(leaders()[0], 'there is a leader');
  model.change({ replication: { preferredLeaderZone: zoneOf(member) } });
  await untilLeads(member);
  model.change({ version: '0.1.1', update: { canary: { steadySeconds: 120, deadlineSeconds: 600 } } });
  await model.until('the update', () => model.status().version === '0.1.1' && model.condition('Updated').startsWith('True'));
  expect(transfers).toBe(1);
  await untilLeads(member);
  expect(transfers).toBe(2);
});

test.each([3, 6])(
  'the leaders of all shards move to the zone, spread over its share of %i machines, and stay',
  async (machines) => {
    await ready({ shards: 4, machines });
    model.change({ replication: { preferredLeaderZone: 'zone-1' } });
    await model.until('a shard is named', () => model.status().leaderZoneWarning?.startsWith('Shard ') === true);
    await model.clock.advance(4 * MINUTE_MS);
    expect([leaders().map(zoneOf), model.status().leaderZoneWarning]).toEqual([Array(4).fill('zone-1'), undefined]);
    const before = transfers;
    await model.clock.advance(12 * MINUTE_MS);
    expect([transfers, before <= 4]).toEqual([before, true]);
  },
);
