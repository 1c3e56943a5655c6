/** Runs unit tests with a mutant applied. scripts/jest-esbuild.cjs applies it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { digest, Ledger } from '../../simulation/runner/ledger.ts';
import type { Mutant } from '../mutants.ts';

const FOLDER = resolve('.sim/mutants/tests');

interface Failure {
  readonly file: string | null;
  readonly test: string;
}

/** Hash of everything that the tests may read. */
const sources = digest(
  ['src', 'test']
    .flatMap((folder) => readdirSync(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .sort()
    .flatMap((path) => [path, readFileSync(path)]),
);

/** Names a test that fails, or returns null. A test counts only if it fails again on its own: a busy machine can cause failures, too. */
export async function failingTest(mutant: Mutant, folders: readonly string[]): Promise<string | null> {
  const paths = [...new Set(folders)];
  const ledger = new Ledger<Failure | null>(
    FOLDER,
    digest([process.version, sources, JSON.stringify(mutant.edits), paths.join()]),
  );
  if (ledger.entries.length === 0) {
    const first = await runJest(mutant, paths);
    ledger.add(first?.file ? await runJest(mutant, [first.file]) : first);
  }
  const [failure] = ledger.entries;
  return failure ? `${failure.file ?? 'a test file'}: ${failure.test}` : null;
}

async function runJest({ id, edits }: Mutant, paths: readonly string[]): Promise<Failure | null> {
  const editsFile = `${FOLDER}/${id}.json`;
  writeFileSync(editsFile, JSON.stringify(edits));
  const words = ['node_modules/jest/bin/jest.js', ...paths, '--selectProjects', 'unit', '-w', '1', '--bail'];
  const env = { ...process.env, NODE_OPTIONS: '--experimental-vm-modules', QUORATE_MUTANT_EDITS: editsFile };
  const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const [output] = await Promise.all([text(child.stderr), once(child, 'close')]);
  if (child.exitCode === 0) return null;
  if (child.signalCode === 'SIGINT' || child.signalCode === 'SIGTERM')
    throw new Error(`Jest was stopped with ${child.signalCode}`);
  return { file: /^FAIL unit (\S+)/m.exec(output)?.[1] ?? null, test: /^\s+● (.+)$/m.exec(output)?.[1] ?? 'does not load' };
}
