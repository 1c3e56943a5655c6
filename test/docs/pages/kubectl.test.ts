/**
 * Checks that the transcript for test/integration/cli/kubectl.test.ts matches the output of the real kubectl on a cluster in the same
 * state.
 */
import { spawn } from 'node:child_process';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Ran } from '../../support/command-line.ts';
import { KubectlWorld, RECORDED, root } from '../../support/kubectl-world.ts';

let world: KubectlWorld;
beforeEach(async () => {
  world = await KubectlWorld.begin();
});
afterEach(() => world.end());

async function kubectl(words: readonly string[]): Promise<Ran> {
  const env = { HOME: world.kubeconfig.folder, PATH: process.env['PATH'], KUBECONFIG: world.kubeconfig.path };
  const child = spawn('kubectl', words, { env, stdio: ['ignore', 'pipe', 'pipe'], cwd: root });
  let [out, err] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()));
  const code = await new Promise<number>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (status) => resolve(status ?? -1));
  });
  // Since version 1.33, kubectl also prints the namespace.
  return { code: code === 0 ? 0 : 1, out: out.replaceAll(/ deleted from \S+ namespace$/gm, ' deleted'), err };
}

test('kubectl prints exactly what the transcript of `quorate-dev kubectl` contains', async () => {
  expect(await world.transcriptOf(kubectl)).toBe(RECORDED);
});
