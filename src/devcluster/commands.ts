/** The program `quorate-dev`: it starts a development cluster, and has commands to work with it. */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CommandContext } from '../system/command.ts';
import { addCompletionCommands } from '../tools/cli/completion/completion-commands.ts';
import { addHelpCommand } from '../tools/cli/help-command.ts';
import { createProgram } from '../tools/cli/run.ts';
import { addKubectlCommand } from './kubectl/kubectl-command.ts';
import { addChaosCommand } from './session/chaos-command.ts';
import { addStartAction } from './session/start-command.ts';

export function devProgram(context: CommandContext): CommandUnknownOpts {
  const program = createProgram('quorate-dev', context);
  addChaosCommand(program, context);
  addKubectlCommand(program, context);
  addCompletionCommands(program, context);
  addHelpCommand(program);
  addStartAction(program, context);
  addStartAction(program.command('start', { hidden: true }), context);
  return program;
}
