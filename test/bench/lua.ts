/** The CPU time of scripts that use Lua's libraries: the engine in this process, and Valkey. */
import { createHash } from 'node:crypto';
import { ScriptEngine } from '../../src/storage/lua/engine.ts';
import type { ScriptHost } from '../../src/storage/lua/engine.ts';
import { OK } from '../../src/base/reply.ts';
import { startValkey } from '../support/newer-servers.ts';
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { RespClient } from '../support/resp-client.ts';
import { countOf } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

const ROUNDS = countOf('ROUNDS', 7);
const RUNS_PER_ROUND = 10;

const JOB = `local job = {id = 123456, name = 'send-email', attempts = 3, delay = 0.25, done = false, timestamp = 1798600000123,
  data = {to = 'someone@example.com', subject = 'Your order "A-17" has shipped', url = 'https://example.com/orders/17', total = 19.99},
  tags = {'mail', 'orders', 'europe'}, history = {{at = 1, state = 'waiting'}, {at = 2, state = 'active'}}}`;
const TEXT = "local text = string.rep('the quick brown fox jumps over the lazy dog ', 100)";

/** Each returns a number, which must be that of Valkey. */
const SCRIPTS: Readonly<Record<string, string>> = {
  'cjson.encode': `${JOB} local n = 0 for i = 1, 1000 do n = n + #cjson.encode(job) end return n`,
  'cjson.decode': `${JOB} local text, n = cjson.encode(job), 0 for i = 1, 1000 do n = n + cjson.decode(text).attempts end return n`,
  'gmatch and upper': `${TEXT} local n = 0 for i = 1, 20 do for word in text:gmatch('%a+') do n = n + #word:upper() end end return n`,
  gsub: `${TEXT} local n = 0 for i = 1, 20 do n = n + #text:gsub('%s+', '_') end return n`,
  match: "local n = 0 for i = 1, 10000 do n = n + #string.match('bull:emails:12345', '^[^:]+:([%w_]+):(%d+)$') end return n",
};

const host: ScriptHost = { call: () => OK, log: () => undefined };
const engine = new ScriptEngine();

function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function valkeyCpuMs(client: RespClient): Promise<number> {
  const reply = await client.ask('INFO', 'cpu');
  const seconds = [...(reply.type === 'bulk' ? String(reply.bytes) : '').matchAll(/^used_cpu_(?:sys|user):([\d.]+)/gm)];
  return 1000 * seconds.reduce((sum, [, each]) => sum + Number(each), 0);
}

/** The median of the rounds, for one run. */
async function measure(cpuMs: () => number | Promise<number>, runOnce: () => unknown): Promise<number> {
  const rounds: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const beforeMs = await cpuMs();
    for (let run = 0; run < RUNS_PER_ROUND; run += 1) await runOnce();
    rounds.push(((await cpuMs()) - beforeMs) / RUNS_PER_ROUND);
  }
  return rounds.sort((one, other) => one - other)[ROUNDS >> 1] ?? NaN;
}

export async function main(run: Run): Promise<void> {
  const valkey = await startValkey();
  run.defer(() => valkey.stop());
  const client = await RespClient.connect({ host: '127.0.0.1', port: valkey.port, commandTimeoutMs: 60_000 });
  const rows: Row[] = [];
  for (const [name, text] of Object.entries(SCRIPTS)) {
    const script = { source: Buffer.from(text), sha: createHash('sha1').update(text).digest('hex') };
    const own = (): unknown => engine.run(script, [], [], host, { seed: 1, stepsMax: Infinity, bytesMax: 2 ** 30 }).reply;
    const theirs = (): Promise<unknown> => client.ask('EVAL', text, '0');
    const replies = [own(), await theirs()].map((reply) => JSON.stringify(reply));
    if (replies[0] !== replies[1]) throw new Error(`the replies of ${name} differ: ${replies.join(' and ')}`);
    const [ownMs, theirMs] = [await measure(ownCpuMs, own), await measure(() => valkeyCpuMs(client), theirs)];
    rows.push([name, ownMs.toFixed(2), theirMs.toFixed(2), (ownMs / theirMs).toFixed(2)]);
  }
  client.close();
  run.report(table(['script', 'Quorate, ms of CPU', 'Valkey', 'ratio'], rows));
}
