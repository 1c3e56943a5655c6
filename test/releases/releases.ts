/** The releases, and their programs, which are built from the history of this repository. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const RELEASES = {
  '0.1.0': 'db041267',
  '0.2.0': '108df549',
  '0.3.0': '0591e015',
  '0.4.0': 'dfbe147e',
  '0.5.0': '43c8fca8',
  '0.6.0': 'c0a1c40c',
} as const;
export type Release = keyof typeof RELEASES;

/** The level at which a release creates a cluster. */
export const FEATURE_LEVELS: Readonly<Record<Release, number>> = {
  '0.1.0': 1,
  '0.2.0': 1,
  '0.3.0': 2,
  '0.4.0': 3,
  '0.5.0': 4,
  '0.6.0': 5,
};

const CACHE = resolve('.cache/releases');

/** Returns the path of the release's `quorate.cjs`. It is built only once. */
export function buildRelease(release: Release): string {
  const program = join(CACHE, release, 'quorate.cjs');
  if (existsSync(program)) return program;
  return withSources(release, (cwd) => {
    execFileSync(process.execPath, ['scripts/build.mjs'], { cwd, env: { PATH: process.env['PATH'], VERSION: release } });
    mkdirSync(join(CACHE, release), { recursive: true });
    // The image needs the notices. The program comes last, because it marks the build as complete.
    const notices = join(cwd, 'dist/THIRD-PARTY-NOTICES');
    if (existsSync(notices)) renameSync(notices, join(CACHE, release, 'THIRD-PARTY-NOTICES'));
    renameSync(join(cwd, 'dist/quorate.cjs'), program);
    return program;
  });
}

/** Calls `use` with a temporary folder that has the sources of the release, and its packages. */
export function withSources<Value>(release: Release, use: (folder: string) => Value): Value {
  const commit = RELEASES[release];
  if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`]).status !== 0)
    throw new Error(
      `release ${release} is commit ${commit}, which this checkout lacks; run \`git fetch --unshallow\` in a clone`,
    );
  mkdirSync(CACHE, { recursive: true });
  const cwd = mkdtempSync(join(CACHE, 'sources-'));
  try {
    execFileSync('git', ['archive', '--output', join(cwd, 'sources.tar'), commit]);
    execFileSync('tar', ['-xf', 'sources.tar'], { cwd });
    const installed = packagesIn('.');
    if ([...packagesIn(cwd)].every((each) => installed.has(each)))
      symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
    else execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd });
    return use(cwd);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** The path and the version of each package in the lock file of a folder. */
function packagesIn(folder: string): ReadonlySet<string> {
  const lock = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { version: string }>;
  };
  return new Set(Object.entries(lock.packages).flatMap(([path, { version }]) => (path === '' ? [] : [`${path}@${version}`])));
}
