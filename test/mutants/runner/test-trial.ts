/** Runs unit tests with a mutant applied. scripts/jest-esbuild.cjs applies it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Mutant } from '../mutants.ts';
import type { TestDetector } from './detectors.ts';

const FOLDER = resolve('.sim/mutants/tests');
const NOT_LOADED = 'Test suite failed to run';

/** Names a test in these folders that fails, or returns null. */
export function failingTest(mutant: Mutant, folders: readonly string[]): Promise<TestDetector | null> {
  return firstFailure(mutant, likelyFirst(mutant, folders));
}

/** The known test if it still fails. Otherwise another one in its file, because it may have been renamed. */
export async function failingKnownTest(mutant: Mutant, known: TestDetector): Promise<TestDetector | null> {
  if (!existsSync(known.file)) return null;
  return firstFailure(mutant, [selectionOf(known), [known.file]]);
}

/**
 * A failure counts only if the test fails again on its own, because a busy machine can cause failures too.
 * @param groups each is the arguments of one run of Jest
 */
async function firstFailure(mutant: Mutant, groups: readonly (readonly string[])[]): Promise<TestDetector | null> {
  for (const files of groups) {
    const failure = await runJest(mutant, files);
    if (failure && (await failsAgain(mutant, failure))) return failure;
  }
  return null;
}

function selectionOf({ file, test }: TestDetector): readonly string[] {
  const title = test.replaceAll(' › ', ' ').replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  return [file, '--testNamePattern', `^${title}$`];
}

/** @throws if the unchanged code fails the test too */
async function failsAgain(mutant: Mutant, failure: TestDetector): Promise<boolean> {
  if (!(await runJest(mutant, selectionOf(failure)))) return false;
  if (await runJest({ id: `${mutant.id}-unchanged`, edits: [] }, selectionOf(failure)))
    throw new Error(`the unchanged code fails ${failure.file}: ${failure.test}`);
  return true;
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

/** The first test that fails. @param selection arguments of Jest */
async function runJest({ id, edits }: Mutant, selection: readonly string[]): Promise<TestDetector | null> {
  mkdirSync(FOLDER, { recursive: true });
  const editsFile = `${FOLDER}/${id}.json`;
  writeFileSync(editsFile, JSON.stringify(edits));
  const words = ['node_modules/jest/bin/jest.js', ...selection, '--selectProjects', 'unit', '-w', '1', '--bail'];
  const env = {
    ...process.env,
    NODE_OPTIONS: '--experimental-vm-modules',
    NODE_COMPILE_CACHE: resolve('node_modules/.cache/v8'),
    QUORATE_MUTANT_EDITS: editsFile,
  };
  const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const [output] = await Promise.all([text(child.stderr), once(child, 'close')]);
  if (child.exitCode === 0) return null;
  if (child.signalCode === 'SIGINT' || child.signalCode === 'SIGTERM')
    throw new Error(`Jest was stopped with ${child.signalCode}`);
  const file = /^FAIL unit (\S+)/m.exec(output)?.[1];
  const test = /^\s+● (.+)$/m.exec(output)?.[1];
  // A mutant that doesn't even load says nothing about the tests.
  if (!file || !test || test === NOT_LOADED) throw new Error(`no test ran to its end with ${id}: ${output.slice(-1000)}`);
  return { file, test };
}
