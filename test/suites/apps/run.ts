/**
 * Runs applications written for Redis while leaders are killed and moved.
 * Each application runs in its own process. It sends jobs until its input ends, waits until all are done, and prints one line of JSON
 * (`Count`).
 */
import { spawn } from 'node:child_process';
import { cpSync } from 'node:fs';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { startServer } from '../servers.ts';
import { ServiceAddress } from '../../support/service-address.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import { table } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { chosen, countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { compileJava } from '../java.ts';
import type { Server } from '../servers.ts';

interface Count {
  /** What the application counts, such as `jobs`. */
  readonly unit: string;
  readonly sent: number;
  readonly lost: number;
  /** Set if the application can tell which losses it has to expect. */
  readonly lostMax?: number;
  /** How many ran more than once. */
  readonly repeated: number;
}

const folder = resolve('node_modules/.cache/apps');
const times = countOf('TIMES', 5);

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

/** These lose what is in flight during a kill, on Redis too. */
const LOST_PER_KILL_MAX: Readonly<Record<string, number>> = {
  'Celery: tasks': 1,
  'Sidekiq: jobs': 1,
};
/** Queues run a job at least once, but these must never exceed their limit. */
const MUST_NOT_REPEAT = new Set(['Redlock', 'rate-limiter-flexible']);

export async function main(run: Run): Promise<void> {
  const selected = chosen(Object.entries(applications), ([name]) => name);
  await install(run);
  const server = await startServer(run, true);
  const service = await ServiceAddress.open(server.ports);
  run.defer(() => service.close());
  const rows: Row[] = [];
  for (const [name, command] of selected) {
    for (const { unit, sent, lost, repeated, ...count } of await runApplication(command, server, service)) {
      rows.push([name, unit, sent, lost, repeated]);
      console.log(rows.at(-1)?.join(' | '));
      const counted = `${name}: ${unit}`;
      const lostMax = count.lostMax ?? times * (LOST_PER_KILL_MAX[counted] ?? 0);
      if (sent === 0 || lost > lostMax || (repeated > 0 && MUST_NOT_REPEAT.has(name))) run.fail(counted);
    }
  }
  run.report(table(['application', 'counted', 'sent', 'lost', 'run twice'], rows));
}

async function install(run: Run): Promise<void> {
  cpSync(import.meta.dirname, folder, { recursive: true });
  await run.prepare('npm', ['install', '--silent', '--no-audit', '--no-fund'], folder);
  await run.prepare('python3', ['-m', 'venv', 'python'], folder);
  await run.prepare('python/bin/pip', ['install', '--quiet', '--disable-pip-version-check', '-r', 'requirements.txt'], folder);
  await compileJava(run, folder, folder);
}

async function runApplication(
  [file, ...words]: readonly [string, ...string[]],
  server: Server,
  service: ServiceAddress,
): Promise<readonly Count[]> {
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
