/** The client of `make bench NAME=scale` that loads a range of keys. Each connection has one MSET in flight. */
import { assert } from '../../../src/base/assert.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import { RespClient } from '../../support/resp-client.ts';

const KEYS_PER_COMMAND = 500;
const connections = Number(process.env['CONNECTIONS'] || 20);
const [port = 0, start = 0, end = 0] = process.argv.slice(2).map(Number);
let next = start;

async function load(): Promise<void> {
  const client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD, commandTimeoutMs: 600_000 });
  while (next < end) {
    const from = next;
    next += KEYS_PER_COMMAND;
    const words = Array.from({ length: Math.min(KEYS_PER_COMMAND, end - from) }, (_, at) => [
      `key:${String(from + at).padStart(12, '0')}`,
      'v'.repeat(16),
    ]);
    const outcome = await client.call('MSET', ...words.flat());
    assert(outcome.type === 'replied' && outcome.reply.type === 'simple', `MSET: ${JSON.stringify(outcome)}`);
  }
  client.close();
}

await Promise.all(Array.from({ length: connections }, load));
