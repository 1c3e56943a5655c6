/** Runs the commands of the README and without-kubernetes.md for `quorate serve`. Other machines are further loopback addresses. */
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { derivedPort } from '../../../src/tools/standalone/ports.ts';
import { commandsOf, isAsShown } from '../../docs/blocks.ts';
import { programFolder, Reading } from '../../docs/reading.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';

const home = mkdtempSync(join(tmpdir(), 'quorate-serve-page-'));
const running: ServedStore[] = [];

afterAll(async () => {
  await Promise.all(running.map((store) => store.stop()));
  rmSync(home, { recursive: true, force: true });
});

test('a store starts, another machine joins it, and the first one is removed', async () => {
  const reading = new Reading('a store by hand');
  const [port = 0] = await freePorts(1);
  const PATH = `${programFolder(home, buildProgram())}:${process.env['PATH']}`;
  const next = (words: string) => commandsOf(reading.next(words))[0]!;
  const on = (machine: string, { command }: { readonly command: string }): ServedStore => {
    mkdirSync(join(home, machine), { recursive: true });
    const local = command.replaceAll('192.0.2.', '127.0.0.1').replace('6379', String(port));
    const env = { PATH, PASSWORD: 'secret', QUORATE_SERVE_PORT: String(port) };
    const store = new ServedStore(['sh', '-c', `exec ${local}`], join(home, machine), env);
    running.push(store);
    return store;
  };

  const start = next('quorate serve');
  const alone = await on('one', start).ready();
  const shown = start.expected!.replace(':6379', `:${port}`).replace(`:${derivedPort(6379, 'http')}`, ':…');
  const printed = alone.output.replaceAll(/^Waiting: .*\n/gm, '');
  expect([printed, isAsShown(shown, printed)]).toEqual([printed, true]);
  await askStore({ port }, 'SET', 'key', 'kept');
  await alone.stop();

  const first = await on('one', next('--bind')).ready();
  cpSync(join(home, 'one/quorate-data/cluster-secret'), join(home, 'two/cluster-secret'));
  await on('two', next('--join')).ready();
  const removal = on('two', next('remove-member'));
  expect([await removal.closed, removal.output]).toEqual([0, expect.stringContaining('Removed member-1')]);
  await first.stop();
  expect(await askStore({ host: '127.0.0.12', port, password: 'secret' }, 'GET', 'key')).toBe('kept');
  expect(reading.unread).toEqual([]);
});
