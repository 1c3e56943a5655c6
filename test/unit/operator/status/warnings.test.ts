import { expect, test } from '@jest/globals';
import { NO_SHARED_OBJECTS } from '../../../../src/operator/plan/shared/shared-observation.ts';
import { volumeWarningOf } from '../../../../src/operator/status/warnings.ts';
import { answered, claimOf, healthy, nodeStatus } from '../../../support/operator-observation.ts';

const GIB = 2 ** 30;

test.each([
  ['is a folder of a large disk', '1Gi', '1Gi', 60 * GIB, false, true],
  ['was rounded up by its driver', '1Gi', '10Gi', 10 * GIB, false, false],
  ['has grown before its claim shows that', '40Gi', '10Gi', 40 * GIB, false, false],
  ['has an unknown size', '1Gi', '1Gi', null, false, false],
  ['was too large before its member restarted', '1Gi', '1Gi', null, true, true],
  ['has replaced one that was too large', '1Gi', '1Gi', GIB, true, false],
])('a volume that %s', (_which, requested, capacity, diskTotalBytes, hasWarned, warns) => {
  const member = () => ({ claim: claimOf(0, { requested, capacity }), node: answered(nodeStatus(0, { diskTotalBytes })) });
  const { shard, members } = healthy(1, {}, member);
  const cluster = { ...shard.cluster, status: hasWarned ? { volumeWarning: 'before' } : {} };
  expect('volumeWarning' in volumeWarningOf({ ...NO_SHARED_OBJECTS, cluster, members })).toBe(warns);
});

test.each([
  ['with a limit for data, which the warning advises', { limits: { dataBytesMax: '100Mi' } }, {}],
  ['on the development cluster', {}, { isSimulated: true }],
] as const)('a folder of a large disk causes no warning %s', (_where, spec, marks) => {
  const volume = { kind: 'present', uid: 'volume', reclaimPolicy: 'Retain', unreachable: null, ...marks } as const;
  const member = () => ({ claim: claimOf(0, { volume }), node: answered(nodeStatus(0, { diskTotalBytes: 60 * GIB })) });
  const { shard, members } = healthy(1, spec, member);
  expect(volumeWarningOf({ ...NO_SHARED_OBJECTS, cluster: shard.cluster, members })).toEqual({});
});
