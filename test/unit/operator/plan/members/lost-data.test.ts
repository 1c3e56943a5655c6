import { expect, test } from '@jest/globals';
import type { StorageClusterSpecInput, StorageClusterStatus } from '../../../../../src/api/storage-cluster.ts';
import type { MemberObservation } from '../../../../../src/operator/plan/observation.ts';
import { firstShard } from '../../../../../src/operator/shard.ts';
import {
  answered,
  claimOf,
  clusterOf,
  CLUSTER_ID,
  freshStatus,
  healthy,
  planOf,
  SILENT,
} from '../../../../support/operator-observation.ts';

type Change = (ordinal: number) => Partial<MemberObservation>;

const backup = { storage: { volume: { claimName: 'archive' } } };
const adopting = { backup, adoptClusterId: CLUSTER_ID };
const formed = healthy(3).shard.status;
const empty: Change = (ordinal) => ({ node: answered(freshStatus(ordinal, 2)) });
const oneSilent: Change = (ordinal) => (ordinal === 0 ? { node: SILENT } : empty(ordinal));
const foreign: Change = (ordinal) => ({ pod: null, node: { kind: 'absent' }, claim: claimOf(ordinal, { clusterId: 'earlier' }) });
const withoutClaims: Change = () => ({ pod: null, node: { kind: 'absent' }, claim: null });

test.each<[string, StorageClusterSpecInput, StorageClusterStatus, Change, readonly string[]]>([
  ['claims of an earlier cluster', { backup }, {}, foreign, ['archive']],
  ['claims of an earlier cluster, without an archive', {}, {}, foreign, []],
  ['adopted claims that are all empty', adopting, {}, empty, ['archive']],
  ['adopted claims of which one may have data', adopting, {}, oneSilent, ['quorate recover', 'archive']],
  ['no claims to adopt', adopting, {}, withoutClaims, ['archive']],
  ['a running cluster whose volumes are all empty', { backup }, formed, empty, ['archive']],
  ['a running cluster without an archive, with one volume left', {}, formed, oneSilent, ['quorate recover']],
])('for %s, the advice names the ways that can work', (_name, spec, status, change, ways) => {
  const [closed] = planOf({ ...healthy(3, spec, change), shard: firstShard(clusterOf(spec, status)), leader: null }).blockedBy;
  expect(closed).toBeDefined();
  expect(['quorate recover', 'archive'].filter((way) => closed?.unblock.includes(way))).toEqual(ways);
});
