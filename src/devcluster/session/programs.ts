/** Locates the two bundles of a build, which are in the same folder: the product and the development cluster. */
import { isAbsolute, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CommandContext } from '../../system/command.ts';
import { programInPath } from '../../system/program-path.ts';

/** These paths are only valid in the bundle, where this module is part of quorate-dev.cjs. */
export const PROGRAM_FILES = {
  quorate: fileURLToPath(new URL('quorate.cjs', import.meta.url)),
  'quorate-dev': fileURLToPath(import.meta.url),
} as const;

/**
 * Returns the command that runs the program from the current folder. It is the program's name if it is in the PATH, and the
 * path of its file otherwise.
 */
export function commandFor(program: keyof typeof PROGRAM_FILES, env: CommandContext['env']): string {
  if (programInPath(program, env) !== null) return program;
  const file = PROGRAM_FILES[program];
  const near = relative(process.cwd(), file);
  return near.startsWith('..') || isAbsolute(near) ? file : near;
}
