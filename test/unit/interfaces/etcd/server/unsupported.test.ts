import { expect, test } from '@jest/globals';
import { unsupportedCall } from '../../../../../src/interfaces/etcd/server/method.ts';

test.each([
  ['/etcdserverpb.Maintenance/MoveLeader', '/v3/maintenance/transfer-leadership', 'kubectl quorate promote'],
  ['/etcdserverpb.Cluster/MemberAdd', '/v3/cluster/member/add', 'spec.replicas'],
  ['/etcdserverpb.Auth/UserAdd', '/v3/auth/user/add', 'spec.users'],
  ['/v3lockpb.Lock/Lock', '/v3/lock/lock', 'client library'],
])('%s and %s name an alternative', (grpc, json, alternative) => {
  for (const path of [grpc, json]) expect(unsupportedCall('POST', path).message).toContain(alternative);
});

test('an unknown path is shortened, and has no alternative', () => {
  expect(unsupportedCall('GET', `/${'x'.repeat(1000)}`).message).toMatch(/^quorate: GET \/x{127} is not supported$/);
});
