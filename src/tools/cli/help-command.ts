import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { nearest } from '../../base/nearest.ts';

/** Unlike commander's own help command, it supports nested commands and suggests similar names. */
export function addHelpCommand(program: CommandUnknownOpts): void {
  program
    .command('help')
    .description('show how a command is used')
    .argument('[COMMAND...]', 'such as `snapshot save`')
    .action((words) => {
      let command = program;
      for (const word of words) {
        const below = command.commands.find((each) => each.name() === word);
        if (below === undefined) {
          const names = command.commands.map((each) => each.name());
          return command.error(`error: unknown command '${word}'${nearest(word, names)}`);
        }
        command = below;
      }
      command.outputHelp();
    });
}
