/** `quorate dev` and `quorate kubectl` are the names that `quorate-dev` and `quorate-dev kubectl` had in release 0.1.0. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';

export function addDevAliases(program: CommandUnknownOpts): void {
  for (const [name, prefix] of Object.entries({ dev: [], kubectl: ['kubectl'] })) {
    program
      .command(name, { hidden: true })
      .description(`the same as \`${['quorate-dev', ...prefix].join(' ')}\``)
      .helpOption(false)
      .allowUnknownOption()
      .argument('[WORDS...]')
      .action(() => runDevProgram([...prefix, ...program.args.slice(1)]));
  }
}

/** It runs in this process, so that it gets the terminal and all signals. It also ends the process. */
async function runDevProgram(words: readonly string[]): Promise<never> {
  const url = new URL('quorate-dev.cjs', import.meta.url);
  const file = fileURLToPath(url);
  if (!existsSync(file)) throw new Error(`this command needs the program quorate-dev, but ${file} does not exist`);
  process.argv = [process.execPath, file, ...words];
  await import(url.href);
  return new Promise<never>(() => undefined);
}
