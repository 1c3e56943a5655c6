/** Rule S16: `quorate serve` on several machines, which are further loopback addresses, upgrades from a release that needs a full stop. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { buildRelease } from '../../releases/releases.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';

const home = mkdtempSync(join(tmpdir(), 'quorate-serve-'));
const stores: ServedStore[] = [];
const stopAll = () => Promise.all(stores.splice(0).map((store) => store.stop()));

afterEach(async () => {
  await stopAll();
  rmSync(home, { recursive: true, force: true });
});

test('a machine converts its data only once a majority runs this release, and can go back until then', async () => {
  const [release, program, [port = 0]] = [buildRelease('0.5.0'), buildProgram(), await freePorts(1)];
  const ask = (machine: number, ...words: string[]) => askStore({ host: `127.0.0.${machine}`, port }, ...words);
  const start = (machine: number, file: string, ...words: string[]): ServedStore => {
    const place = ['--bind', `127.0.0.${machine}`, '--port', String(port), '--dir', String(machine), '--memory', '512Mi'];
    const env = { QUORATE_SERVE_SECRET: 'the secret of this cluster' };
    const store = new ServedStore([process.execPath, file, 'serve', ...place, ...words], home, env);
    stores.push(store);
    return store;
  };
  await start(2, release).ready();
  for (const machine of [3, 4]) await start(machine, release, '--join', `127.0.0.2:${port}`).ready();
  expect([await ask(2, 'SET', 'key', 'first'), await ask(2, 'SAVE')]).toEqual(['OK', 'OK']);
  await stopAll();

  const alone = start(2, program);
  await alone.printed('Waiting: ');
  await stopAll();
  await Promise.all([2, 3].map((machine) => start(machine, release).ready()));
  expect([await ask(2, 'GET', 'key'), await ask(2, 'SET', 'key', 'second')]).toEqual(['first', 'OK']);
  expect(alone.output).toContain('start this release on 127.0.0.3, 127.0.0.4');
  await stopAll();

  await Promise.all([2, 3].map((machine) => start(machine, program).ready()));
  await start(4, program).ready();
  expect(await Promise.all([2, 3, 4].map((machine) => ask(machine, 'GET', 'key')))).toEqual(['second', 'second', 'second']);
});
