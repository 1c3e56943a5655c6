/**
 * `make apps`: runs applications written for Redis while leaders are killed and moved, and writes docs/maintainers/reports/applications.md.
 * Each application runs in its own process. It sends jobs until its input ends, waits until all are done, and prints one line of JSON
 * (`Count`).
 */
import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { isRedis, startServer } from '../clients/servers.ts';
import { ServiceAddress } from '../clients/service-address.ts';
import { PASSWORD } from '../support/local-cluster.ts';

interface Count {
  /** What the application counts, such as `jobs`. */
  readonly unit: string;
  readonly sent: number;
  readonly lost: number;
  /** How many ran more than once. */
  readonly repeated: number;
}

const [program = '', folder = ''] = process.argv.slice(2);
const times = Number(process.env['TIMES'] || 5);
const only = process.env['ONLY'] ? process.env['ONLY'].split(',') : undefined;
const PAGE = 'docs/maintainers/reports/applications.md';
const BEGIN = '<!-- measured by `make apps` -->\n';
const END = '<!-- end -->';

const applications: Readonly<Record<string, readonly [string, ...string[]]>> = {
  BullMQ: [process.execPath, `${folder}/bullmq.mjs`],
  Celery: [`${folder}/python/bin/python`, `${folder}/celery_jobs.py`],
  Sidekiq: ['ruby', `${folder}/sidekiq_jobs.rb`],
  Redisson: ['java', '-XX:+UseSerialGC', '-cp', `${folder}/java/*:${folder}/classes`, 'RedissonJobs'],
  Redlock: [process.execPath, `${folder}/redlock.mjs`],
  'rate-limiter-flexible': [process.execPath, `${folder}/rate-limiter.mjs`],
  'socket.io': [process.execPath, `${folder}/socket.io.mjs`],
  'Redis Commander': [process.execPath, `${folder}/browser.mjs`],
};

/** These lose what is in flight during a kill, on Redis too. The report explains why. */
const LOST_PER_KILL_MAX: Readonly<Record<string, number>> = {
  'Celery: tasks': 1,
  'Sidekiq: jobs': 1,
  'socket.io: messages, pub/sub adapter': 10,
};
/** Queues run a job at least once, but these must never exceed their limit. */
const MUST_NOT_REPEAT = new Set(['Redlock', 'rate-limiter-flexible']);

const failures: string[] = [];
const rows: string[] = [];
const server = await startServer(program, true);
const service = await ServiceAddress.open(server.ports);
try {
  for (const [name, command] of Object.entries(applications)) {
    if (only?.every((each) => each.toLowerCase() !== name.toLowerCase())) continue;
    for (const { unit, sent, lost, repeated } of await run(command)) {
      rows.push(`| ${[name, unit, sent, lost, repeated].join(' | ')} |`);
      console.log(rows.at(-1));
      const counted = `${name}: ${unit}`;
      const lostMax = times * (LOST_PER_KILL_MAX[counted] ?? 0);
      if (sent === 0 || lost > lostMax || (repeated > 0 && MUST_NOT_REPEAT.has(name))) failures.push(counted);
    }
  }
} finally {
  service.close();
  await server.stop();
}
if (only === undefined && !isRedis) {
  const [before = '', rest = ''] = readFileSync(PAGE, 'utf8').split(BEGIN);
  const head = '\n| application | counted | sent | lost | run twice |\n| --- | --- | --- | --- | --- |\n';
  writeFileSync(PAGE, `${before}${BEGIN}${head}${rows.join('\n')}\n\n${END}${rest.split(END)[1] ?? ''}`);
}
if (failures.length > 0) {
  console.error(`failed: ${failures.join('; ')}`);
  process.exitCode = 1;
}

async function run([file, ...words]: readonly [string, ...string[]]): Promise<readonly Count[]> {
  const ports = server.ports.join(',');
  const env = { ...process.env, HOST: '127.0.0.1', PORT: String(service.port), PORTS: ports, PASSWORD };
  const child = spawn(file, words, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const output = text(child.stdout);
  try {
    await sleep(3000);
    for (let time = 0; time < times; time += 1) {
      await server.kill();
      await sleep(1000);
      await server.transfer();
      await sleep(1000);
    }
    child.stdin.end();
    return JSON.parse(await output) as readonly Count[];
  } finally {
    child.kill('SIGKILL');
  }
}
