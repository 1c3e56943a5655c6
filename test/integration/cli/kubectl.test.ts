/** `quorate-dev kubectl` without kubectl. test/docs/pages/kubectl.test.ts compares the transcript of its output with real kubectl. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { homeFolder, writeRecord } from '../../../src/devcluster/session/record.ts';
import { devProgram } from '../../../src/devcluster/commands.ts';
import { runCommandLine } from '../../../src/tools/cli/run.ts';
import { Collected, runQuorateDev } from '../../support/command-line.ts';
import type { Ran } from '../../support/command-line.ts';
import { COMMANDS_RECORDED, KubectlWorld, RECORDED } from '../../support/kubectl-world.ts';
import { eventually } from '../../support/system.ts';

let world: KubectlWorld;
beforeEach(async () => {
  world = await KubectlWorld.begin();
});
afterEach(() => world.end());

/** Runs the program without kubectl in its PATH. */
function ours(words: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<Ran> {
  return runQuorateDev(['kubectl', ...words], {
    env: { PATH: '', HOME: world.kubeconfig.folder, TMPDIR: world.kubeconfig.folder, ...env },
  });
}

describe('without kubectl', () => {
  test('the output matches the transcript of real kubectl (test/docs/pages/kubectl.test.ts)', async () => {
    expect(COMMANDS_RECORDED.length).toBeGreaterThan(20);
    const said = await world.transcriptOf((words) => ours([...words, '--kubeconfig', world.kubeconfig.path]));
    expect(said).toBe(RECORDED);
  });

  test('without a devcluster or --kubeconfig, it connects to no cluster and ignores KUBECONFIG', async () => {
    const { code, out, err } = await ours(['get', 'pods'], world.kubeconfig.env);
    expect({ code, out }).toEqual({ code: 3, out: '' });
    expect(err).toContain('--kubeconfig FILE');
  });

  test('it finds the running devcluster, and ignores the record of one whose process has exited', async () => {
    const env = { TMPDIR: world.kubeconfig.folder };
    const record = { kubeconfig: world.kubeconfig.path, cluster: 'orders', namespace: 'default', clientPort: 1 };
    writeRecord(env, { ...record, pid: process.pid });
    expect(await ours(['get', 'cm', '-n', 'shop', '-o', 'name', '-l', 'app=shop'])).toEqual({
      code: 0,
      out: 'configmap/menu\n',
      err: '',
    });
    writeRecord(env, { ...record, pid: 2 ** 22 + 1 });
    expect((await ours(['get', 'cm'])).code).toBe(3);
    mkdirSync(homeFolder(env), { recursive: true });
    writeFileSync(join(homeFolder(env), 'running.json'), '{"pid":');
    expect((await ours(['get', 'cm'])).code).toBe(3);
  });

  test('unsupported commands name the supported ones and say how to install kubectl', async () => {
    const help = await ours(['--help']);
    expect(help).toMatchObject({ code: 0, err: '' });
    expect(help.out).toContain('https://kubernetes.io/docs/tasks/tools/');
    const other = await ours(['drain', 'worker-1']);
    expect(other).toMatchObject({ code: 2, out: '' });
    for (const name of ['drain', 'get', 'apply', 'scale', 'delete', 'patch']) expect(other.err).toContain(name);
    expect((await ours(['gte', 'pods'])).err).toContain('Did you mean get?');
    expect((await ours(['get', '--help'])).out).toContain('Usage: quorate-dev kubectl get');
  });

  test('get --watch prints changed rows aligned with the existing columns', async () => {
    const aborter = new AbortController();
    const [stdin, stdout, stderr] = [new PassThrough(), new Collected(), new Collected()];
    const words = ['kubectl', 'get', 'sts', '-n', 'shop', '-w', '--kubeconfig', world.kubeconfig.path];
    const env = { PATH: '', HOME: world.kubeconfig.folder };
    const context = { env, stdin, stdout, stderr, signal: aborter.signal };
    const watching = runCommandLine(devProgram(context), words, context);
    const linesAre = (count: number) => async () => stdout.text.split('\n').length > count;
    await eventually('the table is printed', linesAre(2));
    world.model.merge('/apis/apps/v1/namespaces/shop/statefulsets/web', { spec: { replicas: 3 } });
    await eventually('the change is printed', linesAre(3));
    aborter.abort();
    expect(await watching).toBe(0);
    const shown = stdout.text.split('\n').map((line) => line.replace(/\s+\d+s$/, ''));
    expect(shown).toEqual(['NAME   READY   AGE', 'web    2/2', 'web    2/3', '']);
  });
});

test('with kubectl in the PATH, kubectl runs with all arguments, and the exit code says whether it failed', async () => {
  const folder = join(world.kubeconfig.folder, 'bin');
  mkdirSync(folder);
  const log = join(folder, 'log');
  writeFileSync(join(folder, 'kubectl'), `#!/bin/sh\nprintf '%s|' "$KUBECONFIG" "$@" > '${log}'\nexit 7\n`, { mode: 0o755 });
  writeRecord(
    { TMPDIR: world.kubeconfig.folder },
    { pid: process.pid, kubeconfig: '/a/kubeconfig', cluster: 'orders', namespace: 'default', clientPort: 1 },
  );
  const path = `${folder}${delimiter}/bin${delimiter}/usr/bin`;
  expect((await ours(['logs', '-f', 'a b', '--help'], { PATH: path })).code).toBe(1);
  expect(readFileSync(log, 'utf8')).toBe('/a/kubeconfig|logs|-f|a b|--help|');
});
