/** `quorate serve`, when a member ends before the store is ready. A preloaded script makes that happen at an exact moment. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { NEW_CLUSTER_FEATURE_LEVEL } from '../../../src/base/build.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
let store: ServedStore;
let home: string;
let port: number;

beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), 'quorate-serve-'));
  let ports: number[];
  do ports = await freePorts(3);
  while (Math.max(...ports) - Math.min(...ports) !== 2);
  port = Math.min(...ports);
});
afterEach(async () => {
  store.child.kill('SIGCONT');
  await store.stop();
  rmSync(home, { recursive: true, force: true });
});

/** Starts a store whose member `name` runs `script` first. `first(key)` is true only once for each key, over all its processes. */
function serve(members: number, name: string, script: string): void {
  const preload = join(home, 'preload.cjs');
  writeFileSync(
    preload,
    `const fs = require('node:fs');
    const first = (key = 'done') => !fs.existsSync(key) && (fs.writeFileSync(key, ''), true);
    const kill = (signal = 'SIGKILL') => process.kill(process.pid, signal);
    const on = (event, path, act) =>
      require('node:diagnostics_channel').subscribe('http.server.' + event, ({ request }) => request.url === path && first() && act());
    if (process.argv.at(-1).endsWith('${name}.yaml') && require('node:worker_threads').isMainThread) { ${script} }`,
  );
  const command = [process.execPath, program, 'serve', '--port', String(port), '--members', String(members)];
  store = new ServedStore(command, home, { NODE_OPTIONS: `--require ${preload}` });
}

const pid = async () => Number(/process_id:(\d+)/.exec(await askStore({ port }, 'INFO', 'server'))?.[1]);
const restarts = () => store.output.split('; restarting it').length - 1;

test.each(['SIGKILL', 'SIGTERM'])('a write survives %s of its member before the store says that it is ready', async (signal) => {
  serve(1, 'member-1', `on('response.finish', '${ADMIN_PATHS.bootstrap}', () => process.kill(process.ppid, 'SIGSTOP'))`);
  await eventually('it takes a write', async () => (await askStore({ port }, 'SET', 'key', 'kept').catch(String)) === 'OK');
  process.kill(await pid(), signal);
  await eventually('it is gone', async () => (await askStore({ port }, 'PING').catch(() => null)) === null);
  expect(store.output).not.toContain('Ready');
  store.child.kill('SIGCONT');
  await store.ready();
  expect([await askStore({ port }, 'GET', 'key'), restarts()]).toEqual(['kept', 1]);
});

test.each([
  ['the only member, before it loads', 1, 'member-1', 'if (first()) kill()'],
  ['the founder, before it creates the cluster', 3, 'member-1', `on('request.start', '${ADMIN_PATHS.bootstrap}', kill)`],
  ['the founder, before it sets the feature level', 1, 'member-1', `on('response.finish', '${ADMIN_PATHS.bootstrap}', kill)`],
  ['the leader, while it adds a member', 3, 'member-1', `on('response.finish', '${ADMIN_PATHS.changeConfiguration}', kill)`],
  ['one of three, before it loads', 3, 'member-2', 'if (first()) kill()'],
  ['one of three, while it joins', 3, 'member-3', `on('response.finish', '${ADMIN_PATHS.join}', kill)`],
])('a new store becomes complete after a kill of %s', async (_, members, name, script) => {
  serve(members, name, script);
  await store.ready();
  expect(store.output).toContain(`${name} was killed by SIGKILL; restarting it`);
  expect(store.output.match(/member-\d: Redis/g)).toHaveLength(members);
  expect(await askStore({ port: port + members - 1 }, 'SET', 'key', 'value')).toBe('OK');
  const status = await fetch(`http://${/HTTP (\S+)/.exec(store.output)?.[1]}/status`);
  expect(await status.json()).toMatchObject({ featureLevel: NEW_CLUSTER_FEATURE_LEVEL });
});

test('a member that is killed again while it restarts does not have to wait', async () => {
  serve(1, 'member-1', `if (!first('one') && first('two')) kill()`);
  await store.ready();
  process.kill(await pid(), 'SIGKILL');
  await eventually('it is restarted twice', () => restarts() === 2, 30_000);
  await eventually('it serves', async () => (await askStore({ port }, 'SET', 'key', 'value').catch(String)) === 'OK');
});

test('a ready store says to check the memory if its member is killed each time before it has loaded', async () => {
  serve(
    1,
    'member-1',
    `if (!first('one')) {
      const { subscribe } = require('node:diagnostics_channel');
      // It answers before it loads, and the load never ends.
      subscribe('tracing:net.server.listen:asyncEnd', () => (fs.promises.open = () => new Promise(() => {})));
      subscribe('http.server.response.finish', () => setTimeout(kill, 100));
    }`,
  );
  await store.ready();
  process.kill(await pid(), 'SIGKILL');
  await eventually('it names the cause', () => /5 starts in a row.*memory/.test(store.output));
});

test('a member that is killed at every start ends the store', async () => {
  serve(1, 'member-1', 'kill()');
  expect([await store.closed, restarts()]).toEqual([1, 4]);
  expect(store.output).toMatch(/member-1 was killed by SIGKILL.* 5 starts in a row.*memory/);
});

test.each([
  ['a port that was taken meanwhile', () => `require('node:net').createServer().listen(${port}, '127.0.0.1').unref()`, /in use/],
  ['invalid settings', () => `fs.writeFileSync(process.argv.at(-1), 'clientPort: none')`, /clientPort/],
])('a member with %s is not restarted, and the error names the cause', async (_, script, cause) => {
  serve(1, 'member-1', script());
  expect([await store.closed, restarts()]).toEqual([1, 0]);
  expect(store.output).toMatch(cause);
});
