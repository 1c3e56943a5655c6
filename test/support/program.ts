/** Builds the bundles for the tests, so that they run the same programs as users. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { FEATURE_LEVEL_MAX } from '../../src/base/build.ts';
import { NEXT_VERSION, VERSION } from './versions.ts';

const root = resolve(import.meta.dirname, '../..');

/** Returns the path of `quorate.cjs` for this version and feature level. */
export function buildProgram(version = VERSION, featureLevel = FEATURE_LEVEL_MAX): string {
  const name = `${version}-${featureLevel}-${process.env['JEST_WORKER_ID'] ?? '0'}`;
  const folder = join(root, 'node_modules', '.cache', 'quorate-test', name);
  // A build takes seconds, so each worker makes it once for each run of Jest.
  const [run, marker] = [process.env['QUORATE_TEST_RUN'], join(folder, 'test-run')];
  if (existsSync(marker) && readFileSync(marker, 'utf8') === run) return join(folder, 'quorate.cjs');
  execFileSync(process.execPath, [join(root, 'scripts/build.mjs')], {
    env: { ...process.env, VERSION: version, FEATURE_LEVEL: String(featureLevel), OUTDIR: folder },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  writeFileSync(marker, run ?? '');
  return join(folder, 'quorate.cjs');
}

/** The second build for rule S16. */
export function buildNextProgram(): string {
  return buildProgram(NEXT_VERSION, FEATURE_LEVEL_MAX + 1);
}

/** Returns the path of `quorate-dev.cjs` from the same build. */
export function devProgramOf(program: string): string {
  return join(dirname(program), 'quorate-dev.cjs');
}
