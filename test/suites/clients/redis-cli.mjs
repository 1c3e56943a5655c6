/** One redis-cli process that reads commands from its input, with `-c` in cluster mode. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { loop, modes, SCRIPT } from './loop.mjs';

const [mode] = modes;
const { host, port } = mode.address;
const isCluster = mode.topology === 'cluster';
const child = spawn('redis-cli', ['-h', host, '-p', String(port), '--csv', ...(isCluster ? ['-c'] : [])], {
  env: { ...process.env, REDISCLI_AUTH: process.env.PASSWORD },
  stdio: ['pipe', 'pipe', 'inherit'],
});
const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();

/** The values of the reply. */
async function call(...words) {
  child.stdin.write(`${words.map((word) => JSON.stringify(word)).join(' ')}\n`);
  let line;
  do line = (await lines.next()).value;
  while (line.startsWith('-> Redirected'));
  if (line.startsWith('ERROR,')) throw new Error(line.slice('ERROR,'.length));
  return line.replaceAll('"', '').split(',');
}

async function transaction(first, second) {
  for (const words of [['MULTI'], ['INCR', first], ['INCR', second]]) await call(...words);
  return call('EXEC');
}

await loop(
  mode,
  {
    set: (key, value) => call('SET', key, value),
    get: async (key) => (await call('GET', key))[0],
    incr: (key) => call('INCR', key),
    mset: (words) => call('MSET', ...words),
    mget: (keys) => call('MGET', ...keys),
  },
  {
    pipeline: null,
    // After a redirection, redis-cli repeats only the last command.
    transaction: isCluster ? null : transaction,
    script: (first, second) => call('EVAL', SCRIPT, '2', first, second),
  },
);
