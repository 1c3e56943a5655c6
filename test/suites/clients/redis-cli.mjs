/** One redis-cli process that reads commands from its input, with `-c` in cluster mode. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { isCluster, loop, SCRIPT } from './loop.mjs';

const { HOST, PORT, PASSWORD } = process.env;
const child = spawn('redis-cli', ['-h', HOST, '-p', PORT, '--csv', ...(isCluster ? ['-c'] : [])], {
  env: { ...process.env, REDISCLI_AUTH: PASSWORD },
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
