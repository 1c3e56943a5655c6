import { expect, test } from '@jest/globals';
import { chooseFolder } from '../../../../src/backup/recovery/judge.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../../src/base/ids.ts';
import { memberId } from '../../replication/log/member.ts';

test('recover does not claim that a PrimaryReplica cluster lost nothing', () => {
  const members = [1, 2, 3, 4].map((digit) => ({ id: memberId(digit), name: `orders-${digit}`, role: 'voter' as const }));
  const folder = (digit: number) => ({
    type: 'member' as const,
    path: `/data/${digit}`,
    memberId: memberId(digit),
    name: `orders-${digit}`,
    clusterId: parseClusterId('orders')!,
    generation: FIRST_GENERATION,
    formerIds: [],
    fenced: null,
    lostThroughTerm: null,
    protocol: 'PrimaryReplica' as const,
    damagedSnapshots: [],
    log: {
      type: 'whole' as const,
      facts: {
        hardState: { term: 3, vote: null },
        last: { term: 3, index: 40 },
        syncedIndex: 40,
        snapshotIndex: null,
        committedAtLeast: 5,
        tornBytes: 0,
        configuration: { index: 5, members, removed: [] },
        knownIds: members.map(({ id }) => id),
        peerMemory: [],
      },
    },
  });
  const verdict = chooseFolder([folder(1), folder(2)], { acceptsDamage: false });
  expect(verdict.ok && verdict.value.loss.type).toBe('unknown');
});
