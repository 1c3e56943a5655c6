/** Runs redis-benchmark with INCR again and again, with `--cluster` in cluster mode. Each error that it prints counts as an exception. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { modes } from './loop.mjs';

const REQUESTS = 200;
const [{ name: mode, address }] = modes;
const [isCluster, name] = [mode === 'cluster', `${process.env.NAME}:${mode}`];
const options = [
  '-h',
  address.host,
  '-p',
  String(address.port),
  '-a',
  process.env.PASSWORD,
  '-n',
  String(REQUESTS),
  '-c',
  '4',
  '-r',
  '16',
  '--csv',
];
// In cluster mode, redis-benchmark replaces `{tag}` with a tag for the member that it sends to.
const words = isCluster ? ['--cluster', 'INCR', `{tag}${name}:count`] : ['INCR', `${name}:__rand_int__:count`];
const errors = {};
const totals = { commands: 0, written: 0, increments: 0, failedIncrements: 0, stale: 0, longestMs: 0 };
let isStopped = false;
process.stdin.resume().on('end', () => (isStopped = true));
while (!isStopped) {
  const child = spawn('redis-benchmark', [...options, ...words], { stdio: ['ignore', 'pipe', 'pipe'] });
  const [output, problems, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  const lines = `${problems}\n${output}`.split('\n').filter((line) => /error|invalid|failed|could not/i.test(line));
  if (code !== 0 && lines.length === 0) lines.push(`exit code ${code}`);
  for (const line of lines) {
    const kind = line
      .replace(/ from server \S+:/, ':')
      .replace(/ [0-9a-f]{40}.*/, '')
      .slice(0, 60);
    errors[kind] = (errors[kind] ?? 0) + 1;
  }
  // If it exits early, it does not print how many commands succeeded.
  const failed = code === 0 ? lines.length : REQUESTS;
  if (code === 0) totals.commands += REQUESTS;
  totals.increments += REQUESTS - failed;
  totals.failedIncrements += failed;
  totals.longestMs = Math.max(totals.longestMs, Number(/"([\d.]+)"\s*$/.exec(output)?.[1] ?? 0));
}
console.log(JSON.stringify({ mode, ...totals, errors }));
