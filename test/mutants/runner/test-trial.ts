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

/**
 * Names a test that fails, or returns null. It counts only if it fails again on its own, because a busy machine can cause failures too,
 * and if it passes without the mutant.
 */
export async function failingTest(mutant: Mutant, folders: readonly string[]): Promise<string | null> {
  for (const files of likelyFirst(mutant, folders)) {
    const failure = await confirmedFailure(mutant, files);
    if (!failure) continue;
    const unchanged = await confirmedFailure({ id: `${mutant.id}-unchanged`, edits: [] }, failure.file ? [failure.file] : files);
    if (unchanged) throw new Error(`the unchanged code fails ${unchanged.file}: ${unchanged.test}`);
    return `${failure.file ?? 'a test file'}: ${failure.test}`;
  }
  return null;
}

/** The test files in groups: quick ones before long ones, and first those that are named like a changed file or its folder. */
function likelyFirst({ edits }: Mutant, folders: readonly string[]): string[][] {
  const words = edits.flatMap(({ file }) => file.replace('.ts', '').split('/').slice(2));
  const files = [...new Set(folders)]
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)))
    .filter((file) => file.endsWith('.test.ts'));
  const rankOf = (file: string): number =>
    2 * Number(file.includes('.long.')) + Number(!words.some((word) => file.includes(word)));
  return [0, 1, 2, 3].map((rank) => files.filter((file) => rankOf(file) === rank)).filter(({ length }) => length > 0);
}

async function confirmedFailure(mutant: Mutant, files: readonly string[]): Promise<Failure | null> {
  const ledger = new Ledger<Failure | null>(
    FOLDER,
    digest([process.version, sources, JSON.stringify(mutant.edits), files.join()]),
  );
  if (ledger.entries.length === 0) {
    const first = await runJest(mutant, files);
    ledger.add(first?.file ? await runJest(mutant, [first.file]) : first);
  }
  return ledger.entries[0] ?? null;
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
