/**
 * Tests what users do with single members: put them under maintenance, keep them from leading, and replace them. Also tests the
 * permanent loss of a machine.
 */
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import type { MemberStatus } from '../../../src/api/storage-cluster.ts';
import {
  command,
  createNamespace,
  installOperator,
  kubectl,
  OPERATOR_NAMESPACE,
  TestCluster,
  waitFor,
} from '../../e2e/support/kubernetes.ts';
import { LoadedCluster } from '../../scenarios/load.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(900_000);

const NAMESPACE = 'e2e-members';
const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';
const MAINTENANCE = 'quorate.io/maintenance';
const REPLACE = 'quorate.io/replace';

const tools = new TestCluster(NAMESPACE, 'tools');
const spec = {
  replicas: 3,
  version: VERSION,
  storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
};
let loaded: LoadedCluster;

async function member(name: string): Promise<MemberStatus> {
  return present(
    (await tools.get()).status?.members?.find((candidate) => candidate.name === name),
    `${name} in status`,
  );
}

async function aFollower(): Promise<MemberStatus> {
  const { status } = await tools.get();
  return present(
    status?.members?.find(({ role }) => role === 'Follower'),
    'a follower',
  );
}

/** Don't kill the machine that runs the operator, because Kubernetes would move the operator's pod only after five minutes. */
async function aFollowerAwayFromTheOperator(): Promise<MemberStatus> {
  const path = '--output=jsonpath={.items[*].spec.nodeName}';
  const operators = await kubectl('--namespace', OPERATOR_NAMESPACE, 'get', 'pods', path);
  const members = (await tools.get()).status?.members ?? [];
  return present(
    members.find(({ role, node = '' }) => role === 'Follower' && !operators.split(' ').includes(node)),
    'a follower on another machine than the operator',
  );
}

async function annotate(kind: string, name: string, annotation: string): Promise<void> {
  await tools.kubectl('annotate', kind, name, annotation, '--overwrite');
}

async function untilReplaced(before: MemberStatus): Promise<void> {
  await waitFor(`${before.name} is another member`, async () => {
    const now = await member(before.name);
    return now.memberId !== undefined && now.memberId !== before.memberId && now.ready ? true : null;
  });
  await tools.ready(3, undefined, 300_000);
  const configuration = (await tools.get()).status?.configuration?.members.map(({ id }) => id);
  expect(configuration).not.toContain(before.memberId);
  await waitFor('the old volume is released', async () =>
    (await tools.get()).status?.retainedVolumes?.some(({ memberId }) => memberId === before.memberId) === true ? null : true,
  );
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  await tools.create(spec);
  await tools.ready(3);
  loaded = await LoadedCluster.connect(tools, 500);
}, 300_000);

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
});

test('by default, every member runs on its own machine', async () => {
  const machines = ((await tools.get()).status?.members ?? []).map(({ node }) => node);
  const workers = (await kubectl('get', 'nodes', '--selector=!node-role.kubernetes.io/control-plane', '--output=name')).trim();
  expect(new Set(machines).size).toBe(Math.min(3, workers.split('\n').length));
});

describe('maintenance', () => {
  test('no-leadership: the leader transfers leadership and stays a follower', async () => {
    const leader = await tools.leader();
    await loaded.underLoad('drained', async () => {
      await annotate('stc', 'tools', `${MAINTENANCE}=${leader}=no-leadership`);
      await waitFor('another member leads', async () => ((await tools.leader()) === leader ? null : true));
    });
    expect((await member(leader)).role).toBe('Follower');
  });

  test('hands-off: this pod is not updated until the annotation is removed; the others are', async () => {
    const { name } = await aFollower();
    const uid = async () => tools.kubectl('get', 'pod', name, '--output=jsonpath={.metadata.uid}');
    const before = await uid();
    await annotate('stc', 'tools', `${MAINTENANCE}=${name}`);
    await tools.patch({ podTemplate: { metadata: { annotations: { 'e2e.example/roll': '1' } } } });
    await waitFor('the other pods are updated, and status names this one', async () => {
      const { status } = await tools.get();
      const isNamed = status?.blockedBy?.some((gate) => gate.gate === 'Maintenance' && gate.member === name) === true;
      return isNamed && status.updatedReplicas === 2 && status.ready === '3/3' ? true : null;
    });
    expect(await uid()).toBe(before);
    await annotate('stc', 'tools', `${MAINTENANCE}-`);
    await tools.ready(3);
    await waitFor('this pod is updated, too', async () => ((await uid()) === before ? null : true));
    await tools.ready(3);
  });
});

describe('S9: replacement', () => {
  test('a replacement requested by pod annotation or by name on the resource runs once, also for the leader', async () => {
    const first = await aFollower();
    await loaded.underLoad('replaced', async () => {
      await annotate('pod', first.name, `${REPLACE}=true`);
      await untilReplaced(first);
      const leader = await member(await tools.leader());
      await annotate('stc', 'tools', `${REPLACE}=${leader.name}`);
      await untilReplaced(leader);
    });
    const { metadata, status } = await tools.get();
    expect(status?.replaceRequests?.map(({ request }) => request)).toEqual([metadata.annotations?.[REPLACE]]);
    expect(status?.blockedBy).toEqual([]);
  });

  test('a failed machine is reported; the member is replaced once the machine is tainted out-of-service', async () => {
    const lost = await aFollowerAwayFromTheOperator();
    const machine = present(lost.node, 'the node that it runs on');
    const kinds = await kubectl('get', 'node', machine, '--output=jsonpath={.metadata.labels}');
    expect(kinds).not.toContain('control-plane');
    await loaded.underLoad('machine-lost', async (load) => {
      await command('docker', 'kill', machine);
      try {
        await waitFor(
          'an unready node only closes a gate',
          async () => {
            const { status } = await tools.get();
            const isNamed = status?.blockedBy?.some(
              ({ gate, member: name }) => gate === 'DeadMemberEvidence' && name === lost.name,
            );
            return isNamed === true ? true : null;
          },
          300_000,
        );
        expect((await tools.get()).status?.configuration?.members.map(({ id }) => id)).toContain(lost.memberId);
        await load.acknowledgeMore(50);
        await kubectl('taint', 'node', machine, `${OUT_OF_SERVICE}=e2e:NoExecute`);
        await waitFor(
          'its member is replaced on another machine',
          async () => {
            const now = await member(lost.name);
            return now.memberId !== lost.memberId && now.ready && now.node !== machine ? true : null;
          },
          300_000,
        );
        await tools.ready(3, undefined, 300_000);
      } finally {
        await command('docker', 'start', machine);
        await kubectl('wait', '--for=condition=Ready', `node/${machine}`, '--timeout=300s');
        await kubectl('taint', 'node', machine, `${OUT_OF_SERVICE}-`).catch(String);
      }
    });
    await tools.ready(3);
    await loaded.verify();
  });
});
