import { describe, expect, test } from '@jest/globals';
import { explainText, plannedView } from '../../../../../src/tools/inspect/view/explain-text.ts';
import { membersTable } from '../../../../../src/tools/inspect/view/members-table.ts';
import type { MemberRow } from '../../../../../src/tools/inspect/view/members-table.ts';
import { plain } from '../../../../../src/tools/inspect/view/paint.ts';
import { stepText } from '../../../../../src/operator/plan/step-text.ts';
import type { Plan } from '../../../../../src/operator/plan/plan.ts';

const nowMs = Date.parse('2026-03-01T12:00:00Z');
const named = { operatorRunning: true, namespace: 'shop', name: 'orders', unseen: [], notes: [] };

const rolling: Plan = {
  steps: [
    { type: 'apply-child', kind: 'Service', name: 'orders', because: 'Service orders is missing' },
    {
      type: 'evict-pod',
      member: 'orders-shard-0-2',
      uid: 'u',
      because: 'orders-shard-0-2 is outdated; without it 2 of 3 voters are caught up',
    },
  ],
  blockedBy: [
    {
      gate: 'VolumeExpansion',
      member: 'orders-shard-0-1',
      message: 'Its StorageClass does not allow volume expansion.',
      unblock: 'Choose a StorageClass that allows it.',
    },
  ],
  activity: { reason: 'Updating', message: 'orders-shard-0-2 must still be updated' },
  events: [],
};

describe('explain', () => {
  test('lists the next steps with reasons, blocked steps, and what could not be read', () => {
    const since = new Date(nowMs - 90_000).toISOString();
    const recorded = [{ gate: 'VolumeExpansion', member: 'orders-shard-0-1', since, message: '', unblock: '' }];
    const unseen = ['missing permission: `get` on `secrets` in namespace shop'];
    expect(explainText(plannedView({ ...named, unseen }, rolling, recorded), plain, nowMs)).toBe(
      [
        'shop/orders  Updating: orders-shard-0-2 must still be updated',
        '',
        'Next steps, in this order; then the plan is recomputed:',
        '  1. apply Service orders',
        '     because Service orders is missing',
        '  2. evict the pod orders-shard-0-2  (disruptive: one at a time)',
        '     because orders-shard-0-2 is outdated; without it 2 of 3 voters are caught up',
        '',
        'Blocked:',
        '  VolumeExpansion on orders-shard-0-1, for 90s',
        '    why      Its StorageClass does not allow volume expansion.',
        '    unblock  Choose a StorageClass that allows it.',
        '',
        'The plan may be incomplete:',
        '  - missing permission: `get` on `secrets` in namespace shop',
        '',
      ].join('\n'),
    );
  });

  test('reports an idle cluster as up to date', () => {
    const rest: Plan = { steps: [], blockedBy: [], activity: null, events: [] };
    expect(explainText(plannedView(named, rest, []), plain, nowMs)).toBe(
      'shop/orders  Up to date: the cluster matches its spec.\n',
    );
  });

  test('describes creating, scaling and updating the StatefulSet', () => {
    const step = (replicas: number, replicasBefore: number | null) =>
      stepText({ type: 'apply-stateful-set', replicas, replicasBefore, resourceVersion: null });
    expect(step(3, null)).toBe('create the StatefulSet with 3 pods');
    expect(step(5, 3)).toBe('scale the StatefulSet from 3 to 5 pods');
    expect(step(3, 5)).toBe('scale the StatefulSet from 5 to 3 pods');
    expect(step(3, 3)).toContain('new pods use');
  });
});

test('unknown values of members are shown as question marks, never as 0', () => {
  const known: MemberRow = {
    ...{ namespace: 'shop', cluster: 'orders', name: 'orders-shard-0-0', memberId: null, role: 'Leader', ready: true },
    ...{ term: 7, lastIndex: 120, commitIndex: 120, appliedIndex: 119, lag: 0, keys: 3, dataBytes: 1536, clients: 2 },
    ...{ version: '0.1.0', message: null },
  };
  const silent: MemberRow = {
    ...{ namespace: 'shop', cluster: 'orders', name: 'orders-shard-0-1', memberId: null, role: 'Unknown', ready: null },
    ...{
      term: null,
      lastIndex: null,
      commitIndex: null,
      appliedIndex: null,
      lag: null,
      keys: null,
      dataBytes: null,
      clients: null,
    },
    ...{ version: null, message: 'no answer within 3000 ms' },
  };
  expect(membersTable([known, silent], plain)).toBe(
    [
      'NAME              ROLE     READY  TERM  LAST  COMMIT  APPLIED  LAG  KEYS  DATA   CLIENTS  VERSION',
      'orders-shard-0-0  Leader   yes    7     120   120     119      0    3     1.5Ki  2        0.1.0',
      'orders-shard-0-1  Unknown  ?      ?     ?     ?       ?        ?    ?     ?      ?        ?        no answer within 3000 ms',
      '',
    ].join('\n'),
  );
});
