import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../base/build.ts';
import type { CommandContext } from '../system/command.ts';

export const VERSION_TEXT = `${BUILD_VERSION} (feature level ${FEATURE_LEVEL_MAX})`;

export function addVersionCommand(program: CommandUnknownOpts, { stdout }: CommandContext): void {
  program
    .command('version')
    .description('print the version and feature level of this build')
    .action(() => void stdout.write(`${VERSION_TEXT}\n`));
}
