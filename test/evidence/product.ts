/** Identifies what users run, so that a result stays valid while only tests, docs and comments change. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import { digest } from '../simulation/runner/ledger.ts';

/** The files that the image and the chart are built from. */
const PATHS = ['src', 'charts', 'crds', 'Dockerfile', 'package-lock.json', 'scripts/build.mjs', ':!*.md'];

function withoutComments(path: string): string | Buffer {
  const content = readFileSync(path);
  return path.endsWith('.ts') ? transformSync(content, { loader: 'ts', minifyWhitespace: true }).code : content;
}

export function digestOfProduct(): string {
  const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...PATHS];
  const paths = execFileSync('git', words, { encoding: 'utf8' }).split('\0').filter(existsSync).sort();
  return digest(paths.flatMap((path) => [`${path}\0`, withoutComments(path)]));
}
