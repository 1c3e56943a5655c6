import { expect, test } from '@jest/globals';
import { ClientRegistry } from '../../../src/interfaces/redis/sessions/client-state.ts';
import { METRICS_REUSE_MS, NodeHttpBackend } from '../../../src/server/http-backend.ts';
import { NodeMetrics } from '../../../src/server/metrics.ts';
import { present } from '../../../src/base/assert.ts';
import { Durations } from '../../../src/base/durations.ts';
import { NodeGroup } from '../../support/node-group.ts';
import { measure } from '../../../src/member/status/metric.ts';
import { REDIS_METRICS } from '../../../src/interfaces/redis/interface.ts';

test('S19: metrics are cached, so that frequent requests without authentication cost little', async () => {
  const group = await NodeGroup.create(1);
  const node = present(group.leader()?.node, 'the node runs');
  let clients = 0;
  const backend = new NodeHttpBackend({
    ...{ node, metrics: new NodeMetrics(), adminToken: () => null, stop: () => undefined },
    interfaces: [{ describe: () => ({}), measure: () => ({ quorate_clients: (clients += 1), quorate_writes_total: 5 }) }],
  });
  const [first, second] = [await backend.metrics(), await backend.metrics()];
  expect(first.text).toContain('\nquorate_clients 1\n');
  expect(first.text).toContain('\nquorate_writes_total 5\n');
  expect(second).toBe(first);
  await group.time.advance(METRICS_REUSE_MS);
  expect((await backend.metrics()).text).toContain('\nquorate_clients 2\n');
  expect((await backend.metrics()).text).toContain('\nquorate_writes_total 5\n');
});

test('metrics include blocked clients, subscribed clients and the size of scripts', async () => {
  const node = present((await NodeGroup.create(1)).leader()?.node, 'the node runs');
  const registry = new ClientRegistry(node.ports.clock);
  registry.open('a:1', 'b:1', true).subscriptions.channel.add('news').add('sport');
  registry.open('a:2', 'b:1', true).subscriptions.pattern.add('*');
  registry.open('a:3', 'b:1', true).isBlocked = true;
  const { text } = await new NodeHttpBackend({
    ...{ node, metrics: new NodeMetrics(), adminToken: () => null, stop: () => undefined },
    interfaces: [{ describe: () => ({}), measure: () => measure(REDIS_METRICS, registry) }],
  }).metrics();
  for (const line of ['clients 3', 'cross_slot_commands_total 0', 'blocked_clients 1', 'subscribed_clients 2', 'script_bytes 0'])
    expect(text).toContain(`\nquorate_${line}\n`);
});

test('metrics that only grow are counters, and the others gauges', async () => {
  const node = present((await NodeGroup.create(1)).leader()?.node, 'the node runs');
  const { text } = await new NodeMetrics().render(node, [], new Durations());
  for (const name of ['writes_total', 'raft_elections_started', 'wal_sync_seconds_sum', 'write_gap_seconds_total'])
    expect(text).toContain(`# TYPE quorate_${name} counter\n`);
  for (const name of ['keys', 'disk_total_bytes']) expect(text).toContain(`# TYPE quorate_${name} gauge\n`);
  expect(text).toContain('\nquorate_chunks_copied_total Nan\n');
});
