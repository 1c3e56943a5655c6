/** `quorate dev` and `quorate kubectl` are the names that `quorate-dev` and `quorate-dev kubectl` had in release 0.1.0. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';

/** The flags of `quorate dev chaos` that have other names in `quorate-dev chaos`. */
export const FORMER_CHAOS_FLAGS: ReadonlyMap<string, string> = new Map([
  ['--beat', '--interval'],
  ['--for', '--duration'],
  ['--what', '--targets'],
]);

export function addDevAliases(program: CommandUnknownOpts): void {
  for (const [name, prefix] of Object.entries({ dev: [], kubectl: ['kubectl'] })) {
    program
      .command(name, { hidden: true })
      .description(`the same as \`${['quorate-dev', ...prefix].join(' ')}\``)
      .helpOption(false)
      .allowUnknownOption()
      .argument('[WORDS...]')
      .action(() => runDevProgram(withCurrentFlags([...prefix, ...program.args.slice(1)])));
  }
}

function withCurrentFlags(words: readonly string[]): readonly string[] {
  if (words[0] !== 'chaos') return words;
  return words.map((word) => word.replace(/^--[a-z]+(?==|$)/, (flag) => FORMER_CHAOS_FLAGS.get(flag) ?? flag));
}

/** It runs in this process, so that it gets the terminal and all signals. It also ends the process. */
async function runDevProgram(words: readonly string[]): Promise<never> {
  const url = new URL('quorate-dev.cjs', import.meta.url);
  const file = fileURLToPath(url);
  if (!existsSync(file)) throw new Error(`this command needs the program quorate-dev, but ${file} does not exist`);
  process.argv = [process.execPath, file, ...words];
  createRequire(url)(file);
  return new Promise<never>(() => undefined);
}
