// What npm runs before it packs or installs this folder: the build, and two corrections for `npm install -g GIT_URL`.
//
// npm prepares its temporary clone with an `npm install` of its own, which inherits -g. So that one installs no packages to build
// with, and links the clone into the global folder, where the link would dangle once npm has deleted the clone.
// Meanwhile, the outer npm would unpack `dependencies` through that link, so the package must have none.
import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { basename, join } from 'node:path';

const { npm_execpath: npm, npm_config_global_prefix: prefix = '', _PACOTE_NO_PREPARE_: isInnerInstall } = process.env;
const here = realpathSync('.');

if (!existsSync('node_modules/esbuild')) {
  const flags = ['--global=false', '--location=project', '--include=dev', '--ignore-scripts', '--no-dry-run'];
  execFileSync(process.execPath, [npm, 'ci', ...flags], { stdio: ['ignore', 'ignore', 'inherit'] });
}

if (basename(here).startsWith('git-clone') && !isInnerInstall) {
  const installed = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', 'quorate');
  if (lstatSync(installed, { throwIfNoEntry: false })?.isSymbolicLink() && realpathSync(installed) === here) {
    unlinkSync(installed);
    mkdirSync(installed);
  }
}

await import('./build.mjs');
