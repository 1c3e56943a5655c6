import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { bundleSimulation } from './bundle.ts';
import { simulationKey } from './simulation-key.ts';

let root = '';

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'quorate-simulation-key-'));
});

afterEach(async () => {
  await rm(root, { recursive: true, force: true });
});

async function write(path: string, content: string): Promise<void> {
  await mkdir(dirname(join(root, path)), { recursive: true });
  await writeFile(join(root, path), content);
}

const lockWith = (version: string): string =>
  JSON.stringify({
    packages: { 'node_modules/@some/one': { version, integrity: 'sha512-x' }, 'node_modules/other': { version: '1.0.0' } },
  });

describe('the key of stored results', () => {
  const inputs = ['src/a.ts', 'test/simulation/b.ts', 'node_modules/@some/one/lib/index.js'];

  beforeEach(async () => {
    await write('src/a.ts', 'a');
    await write('test/simulation/b.ts', 'b');
    await write('node_modules/@some/one/lib/index.js', 'one');
    await write('package-lock.json', lockWith('1.0.0'));
  });

  test('is the same for the same contents, whatever their order and other files', async () => {
    const key = await simulationKey(root, inputs);
    expect(key).toMatch(/^[0-9a-f]{16}$/);
    await write('src/unrelated.ts', 'c');
    expect(await simulationKey(root, [...inputs].reverse())).toBe(key);
    expect(await simulationKey(root, [...inputs, 'src/a.ts'])).toBe(key);
  });

  test.each([
    ['a file changes', async () => write('src/a.ts', 'a ')],
    ['two files swap their contents', async () => (await write('src/a.ts', 'b'), write('test/simulation/b.ts', 'a'))],
    ['a bundled package has another version', async () => write('package-lock.json', lockWith('1.0.1'))],
  ])('changes when %s', async (_, change) => {
    const before = await simulationKey(root, inputs);
    await change();
    expect(await simulationKey(root, inputs)).not.toBe(before);
  });

  test('changes with an additional bundled file, but not with an unused package', async () => {
    const before = await simulationKey(root, inputs);
    await write('src/c.ts', 'c');
    expect(await simulationKey(root, [...inputs, 'src/c.ts'])).not.toBe(before);
    expect(await simulationKey(root, inputs.slice(0, 2))).not.toBe(before);
    const without = await simulationKey(root, inputs.slice(0, 2));
    await write('package-lock.json', lockWith('2.0.0'));
    expect(await simulationKey(root, inputs.slice(0, 2))).toBe(without);
  });

  test('the error for a package that is not in the lock file names it', async () => {
    await expect(simulationKey(root, ['node_modules/unknown/x.js'])).rejects.toThrow('node_modules/unknown');
  });
});

test('the bundles list their source files: the core and the simulator, but not the operator', async () => {
  await bundleSimulation(root);
  const inputs = JSON.parse(await readFile(join(root, 'inputs.json'), 'utf8')) as string[];
  for (const path of [
    'src/replication/consensus/core.ts',
    'src/replication/log/recovery.ts',
    'test/simulation/plan.ts',
    'test/simulation/bundle.ts',
  ])
    expect([path, inputs.includes(path)]).toEqual([path, true]);
  expect(inputs.filter((path) => path.startsWith('src/operator/') || path.startsWith('src/tools/cli/'))).toEqual([]);
});
