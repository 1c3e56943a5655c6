/**
 * The client of `make bench NAME=scale` that writes all the time, one command after the other. It is a process of its own, so that the
 * rest of the benchmark doesn't delay it. It answers each message with the waits since the last one.
 */
import { assert } from '../../../src/base/assert.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import { RespClient } from '../../support/resp-client.ts';

const [port = 0, keys = 0] = process.argv.slice(2).map(Number);
const client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD, commandTimeoutMs: 600_000 });

let waitsMs: number[] = [];
const report = { isRequested: false };
process.on('message', () => (report.isRequested = true));
process.on('disconnect', () => process.exit());
process.send?.([]);
for (;;) {
  const sentAtMs = performance.now();
  const outcome = await client.call('SET', `key:${String(Math.floor(Math.random() * keys)).padStart(12, '0')}`, 'w'.repeat(16));
  assert(outcome.type === 'replied' && outcome.reply.type === 'simple', 'each SET succeeds');
  waitsMs.push(performance.now() - sentAtMs);
  if (!report.isRequested) continue;
  process.send?.(waitsMs);
  waitsMs = [];
  report.isRequested = false;
}
