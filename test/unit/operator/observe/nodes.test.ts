/** Which member the operator trusts when several claim to be the leader. */
import { expect, test } from '@jest/globals';
import type { NodeStatus } from '../../../../src/api/node-status.ts';
import type { StatusClient } from '../../../../src/operator/observe/nodes.ts';
import { queryNodes, LEADER_CANDIDATES_MAX } from '../../../../src/operator/observe/nodes.ts';
import { NOT_LISTENING } from '../../../../src/operator/plan/observation.ts';
import type { Pod } from '../../../../src/system/kubernetes/objects.ts';
import { refuse, succeed } from '../../../../src/base/result.ts';
import { leaderOf, nameOf, nodeStatus, voter } from '../../../support/operator-observation.ts';

function podOf(ordinal: number): Pod {
  const metadata = { name: nameOf(ordinal), namespace: 'shop', uid: `pod-${ordinal}`, resourceVersion: '1' };
  return { metadata, ...{ status: { podIP: `10.0.0.${ordinal}` } } };
}

function leading(ordinal: number, generation: number, term: number): NodeStatus {
  const { replication } = leaderOf({ ordinal, members: [voter(ordinal)] });
  const id = String(generation).padStart(16, '0');
  return nodeStatus(ordinal, { replication: { ...replication, term }, generation: { number: generation, id } });
}

/** Every member except `unconfirmed` confirms its leadership. `asked` records which members were asked to. */
function clientOf(statuses: readonly NodeStatus[], asked: string[], unconfirmed: readonly string[] = []): StatusClient {
  return {
    status: async ({ host }, { confirm }) => {
      const status = statuses[Number(host.split('.').at(-1))];
      if (status === undefined) return refuse({ kind: 'unreachable', code: 'connection', message: 'connection refused' });
      if (confirm === true) asked.push(status.name);
      return succeed(confirm === true && !unconfirmed.includes(status.name) ? { ...status, confirmed: true } : status);
    },
  };
}

const signal = new AbortController().signal;
const pods = [0, 1, 2].map(podOf);

test('S5: candidates of the highest generation are asked first, whatever their terms are', async () => {
  const asked: string[] = [];
  const client = clientOf([leading(0, 1, 90), leading(1, 2, 5), leading(2, 1, 80)], asked);
  expect((await queryNodes(client, pods, 'token', signal)).leader?.member.name).toBe(nameOf(1));
  expect(asked).toEqual([nameOf(1)]);
});

test('S1: within a generation, the highest term comes first; the number of candidates is limited', async () => {
  const asked: string[] = [];
  const client = clientOf([leading(0, 1, 3), leading(1, 1, 9), leading(2, 1, 5)], asked, [nameOf(1), nameOf(2), nameOf(0)]);
  expect((await queryNodes(client, pods, 'token', signal)).leader).toBeNull();
  expect(asked).toEqual([nameOf(1), nameOf(2)]);
  expect(asked).toHaveLength(LEADER_CANDIDATES_MAX);
});

test('a refused connection is reported as a process that starts or stops, without an address', async () => {
  const refused = (message: string): StatusClient => ({
    status: async () => refuse({ kind: 'unreachable', code: 'connection', message }),
  });
  const reasons = async (message: string): Promise<unknown> =>
    [...(await queryNodes(refused(message), pods.slice(0, 1), 'token', signal)).nodes.values()][0];
  const starting = { kind: 'silent', reason: NOT_LISTENING };
  expect(await reasons('connect ECONNREFUSED 10.0.0.1:8080')).toEqual(starting);
  expect(await reasons('dial tcp 10.0.0.1:8080: connect: connection refused')).toEqual(starting);
  expect(await reasons('no route to host')).toEqual({ kind: 'silent', reason: 'no route to host' });
});

test('S18: a leader that is blocked by its disk counts as silent, not as one without a quorum', async () => {
  const observed = async (blockedMs: number, confirms: boolean) => {
    const client: StatusClient = {
      status: async (_, { confirm }) => {
        if (!confirm) return succeed({ ...leading(0, 1, 1), blockedMs });
        return confirms
          ? succeed({ ...leading(0, 1, 1), confirmed: true })
          : refuse({ kind: 'unreachable', code: 'connection', message: 'timeout' });
      },
    };
    const { nodes, leader } = await queryNodes(client, pods.slice(0, 1), 'token', signal);
    return [nodes.get(nameOf(0))?.kind, leader !== null];
  };
  expect(await observed(5000, true)).toEqual(['silent', false]);
  expect(await observed(300, false)).toEqual(['silent', false]);
  expect(await observed(300, true)).toEqual(['answered', true]);
});
