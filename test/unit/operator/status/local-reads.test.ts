import { expect, test } from '@jest/globals';
import { localReadsOf } from '../../../../src/api/local-reads.ts';
import type { NodeStatus } from '../../../../src/api/node-status.ts';
import { withObservedAt } from '../../../../src/operator/status/derive.ts';

const member = (name: string, reads?: NodeStatus['reads']) => ({ name, reads }) as NodeStatus;

test('the status names the holders of leases, and weighs the members by their reads', () => {
  const members = [
    member('a', { holdsLease: true, all: 900, local: 899 }),
    member('b', { holdsLease: false, all: 100, local: 0 }),
    member('old'),
  ];
  expect(localReadsOf(members)).toEqual({ leaseHolders: ['a'], percent: 89 });
  expect(localReadsOf([member('a', { holdsLease: true, all: 0, local: 0 })])).toEqual({ leaseHolders: ['a'] });
  expect(localReadsOf([member('old')])).toBeUndefined();
});

test('S20: leases that come and go change the status at most once a minute', () => {
  const previous = { observedAt: '2026-01-01T00:00:00Z', localReads: { leaseHolders: ['a'], percent: 50 } };
  const next = { localReads: { leaseHolders: ['a', 'b'], percent: 99 } };
  const after = (seconds: number) => withObservedAt(previous, next, Date.parse(previous.observedAt) + 1000 * seconds).localReads;
  expect([after(30), after(61)]).toEqual([previous.localReads, next.localReads]);
});
