/** Identifies the code that a result is valid for. Docs and comments don't count. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import { digest } from '../simulation/runner/ledger.ts';
import type { Part } from './parts.ts';

/** The files that the image and the chart are built from. */
const PRODUCT = ['src', 'charts', 'crds', 'Dockerfile', 'package-lock.json', 'scripts/build.mjs'];
const SIMULATORS = ['test/simulation', 'test/operator-simulation'];
/** The code of the jobs, by their target in the Makefile. */
const JOBS: Readonly<Record<string, readonly string[]>> = {
  bench: ['test/bench', 'test/support'],
  suite: ['test/suites', 'test/scenarios', 'test/e2e', 'test/support'],
  sim: SIMULATORS,
  mutants: [...SIMULATORS, 'test/mutants'],
};
/** These change no result. Git's own exclusions can't be used: after a nested folder, `:!*.md` excludes every file. */
const IGNORED = /\.md$|\/detectors\.jsonl$/;

/** Every part asks for the digests, and few files change in between. */
const codeBySource = new Map<string, string>();

function withoutComments(path: string): string | Buffer {
  if (!path.endsWith('.ts')) return readFileSync(path);
  const source = readFileSync(path, 'utf8');
  const code = codeBySource.get(source) ?? transformSync(source, { loader: 'ts', minifyWhitespace: true }).code;
  codeBySource.set(source, code);
  return code;
}

function digestOf(patterns: readonly string[]): string {
  const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...patterns];
  const listed = execFileSync('git', words, { encoding: 'utf8' }).split('\0');
  const paths = listed.filter((path) => existsSync(path) && !IGNORED.test(path)).sort();
  return digest(paths.flatMap((path) => [`${path}\0`, withoutComments(path)]));
}

export function digestOfProduct(): string {
  return digestOf(PRODUCT);
}

export function digestOfTests({ command }: Part): string {
  return digestOf(JOBS[command.split(' ')[0] ?? ''] ?? ['test']);
}
