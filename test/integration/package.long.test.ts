/** Installs the npm package outside the checkout, as users do. The git URL leads to the last commit. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from '@jest/globals';
import { freePorts } from '../support/ports.ts';
import { buildProgram } from '../support/program.ts';
import { askStore, ServedStore } from '../support/served-store.ts';
import { VERSION } from '../support/versions.ts';

const home = mkdtempSync(join(tmpdir(), 'quorate-package-'));
const npm = (cwd: string, ...words: string[]) => promisify(execFile)('npm', words, { cwd });

afterAll(() => rmSync(home, { recursive: true, force: true }));

/** As in a release, but from a copy, because other tests use `dist`. */
async function tarball(): Promise<string> {
  const folder = join(home, 'packed');
  cpSync(dirname(buildProgram()), join(folder, 'dist'), { recursive: true });
  for (const file of ['LICENSE', 'NOTICE', 'README.md']) cpSync(file, join(folder, file));
  const { scripts: _, ...built } = JSON.parse(readFileSync('package.json', 'utf8')) as Record<string, unknown>;
  writeFileSync(join(folder, 'package.json'), JSON.stringify(built));
  await npm(folder, 'pack');
  return join(folder, `quorate-${VERSION}.tgz`);
}

test.each([
  ['tarball', tarball],
  ['git URL', async () => `git+file://${process.cwd()}`],
])('npm install -g from a %s gives a store with its licence notices', async (name, source) => {
  const prefix = join(home, name.replace(' ', '-'));
  await npm(home, 'install', '--global', '--prefix', prefix, '--prefer-offline', await source());
  const installed = join(prefix, 'lib/node_modules/quorate');
  expect(readdirSync(installed).sort()).toEqual(['LICENSE', 'NOTICE', 'README.md', 'dist', 'package.json']);
  const notices = readFileSync(join(installed, 'dist/THIRD-PARTY-NOTICES'), 'utf8');
  for (const bundled of ['@kubernetes/client-node', 'express', 'preact'])
    expect(notices).toMatch(new RegExp(`^${bundled} \\d`, 'm'));
  expect(notices).toContain('Permission is hereby granted');
  expect(notices).not.toMatch(/^jest /m);

  const [port = 0] = await freePorts(1);
  const store = await new ServedStore([join(prefix, 'bin/quorate'), 'serve', '--port', String(port)], prefix).ready();
  const reply = await askStore({ port }, 'SET', 'key', 'value');
  expect([reply, await store.stop()]).toEqual(['OK', 0]);
});
