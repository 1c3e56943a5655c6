/** An annotation that accepts a loss applies to one incident, and status shows whether it still can. */
import { expect, test } from '@jest/globals';
import { CONFIRMATION_UNUSED_MS_MAX } from '../../../../src/api/constants.ts';
import type { StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import { confirmationFor, confirmationsOf, unusedName } from '../../../../src/operator/plan/confirmations.ts';
import { factsOf } from '../../../../src/operator/plan/facts.ts';
import type { Facts } from '../../../../src/operator/plan/facts.ts';
import { CLUSTER_ID, healthy, idOf, NOW_MS, shardOf } from '../../../support/operator-observation.ts';
import { lostShard, restoresOf, runningShard, shardedCluster } from './shard-facts.ts';

function seen(facts: Facts, annotations: Record<string, string>, status: StorageClusterStatus): Facts {
  const { cluster } = facts;
  return {
    ...facts,
    shard: shardOf(
      { ...cluster, metadata: { ...cluster.metadata, annotations }, status: { ...cluster.status, ...status } },
      facts.shard.number,
    ),
  };
}

/** The status after one reconcile for each of the facts, with a long time in between. */
function after(annotations: Record<string, string>, ...series: readonly Facts[]): StorageClusterStatus {
  let status: StorageClusterStatus = { bootstrap: { epoch: 1, members: [] } };
  for (const [at, facts] of series.entries())
    status = {
      ...status,
      confirmations: confirmationsOf(seen(facts, annotations, status), NOW_MS + at * CONFIRMATION_UNUSED_MS_MAX),
    };
  return status;
}

const WHOLE = factsOf(healthy(5));
const LEADERLESS = factsOf({ ...healthy(5), leader: null });

test.each([
  ['accept-object-loss', idOf(4), '', factsOf(healthy(5, { replicas: 3 })), WHOLE],
  ['lost-shards', `${CLUSTER_ID}.1/1`, '=give-up', lostShard(1), runningShard(1, {})],
  ['retry-bootstrap', '1', '', LEADERLESS, WHOLE],
])('%s is armed during its incident, and never applies to the next one', (name, subject, action, incident, healed) => {
  const annotation = `quorate.io/${name}`;
  const annotations = { [annotation]: subject + action };
  for (const series of [[healed], [incident, incident, incident]])
    expect(after(annotations, ...series).confirmations).toMatchObject([{ annotation, value: subject + action, state: 'Armed' }]);
  const status = after(annotations, incident, healed, incident);
  expect(status.confirmations).toMatchObject([{ state: 'Expired' }]);
  const { shard } = seen(incident, annotations, status);
  expect(confirmationFor(shard, annotation, subject)).toBeUndefined();
  const renewed = unusedName(shard, annotation, subject) + action;
  expect(confirmationFor(seen(incident, { [annotation]: renewed }, status).shard, annotation, subject)).toBe(renewed);
});

test('a shard whose volumes came back is not given up when it is lost again', () => {
  const request = `${CLUSTER_ID}.1/1=give-up`;
  const status = after({ 'quorate.io/lost-shards': request }, lostShard(1), runningShard(1, {}));
  const shards = [runningShard(0, { owned: [{ first: 0, last: 99, epoch: 3 }] }), seen(lostShard(1), {}, status)];
  const planWith = (requests: string) => restoresOf(shardedCluster({ shards: 2 }, requests), shards, true);
  const renewed = `${CLUSTER_ID}.1/1@2=give-up`;
  expect(planWith(request)).toMatchObject({ calls: [], blockedBy: [{ unblock: expect.stringContaining(renewed) }] });
  expect(planWith(renewed).calls).toHaveLength(1);
});
