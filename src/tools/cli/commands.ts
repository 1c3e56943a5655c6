/** The program `quorate` with its commands, in the order in which help lists them. */
import { Help, Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { addArchiveCommands } from './backup/archive-commands.ts';
import type { CommandContext } from '../../system/command.ts';
import { addCompletionCommands } from './completion/completion-commands.ts';
import { addConsoleCommand, addConsoleServerCommand } from './console-commands.ts';
import { addHelpCommand } from './help-command.ts';
import { addNodeCommand } from './node-command.ts';
import { addOperatorCommand } from './operator-command.ts';
import { withEqualSign } from './option-values.ts';
import { addAdviseCommand } from './plugin/advise-command.ts';
import { addBackupCommand } from './plugin/backup-command.ts';
import { addConnectCommand } from './plugin/connect-command.ts';
import { addLogsCommand } from './plugin/logs-command.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE } from './plugin/plugin-options.ts';
import { addPromoteCommand } from './plugin/promote-command.ts';
import { addRestartCommand } from './plugin/restart-command.ts';
import { addRestoreCommand } from './plugin/restore-command.ts';
import { addRestoreInPlaceCommand } from './plugin/restore-in-place-command.ts';
import { addProbeCommand } from './probe-command.ts';
import { addRecoverCommand } from './backup/recover-command.ts';
import { addExportCommand } from './export-command.ts';
import { addImportCommand } from './import-command.ts';
import { addCliCommand } from './redis/cli-command.ts';
import { createProgram } from './run.ts';
import { addRemoveMemberCommand, addServeCommand } from './serve-command.ts';
import { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../../base/build.ts';
import { addViewCommands } from './plugin/view-commands.ts';
import { addLinkCommand } from './backup/link-command.ts';
import { addSnapshotCommands } from './backup/snapshot-commands.ts';
import { addCheckCommand } from './check-command.ts';

/** As `kubectl quorate`, the program has the same commands, but lists only those for a cluster in Kubernetes. */
export type ProgramName = 'quorate' | 'kubectl quorate';

const VERSION_TEXT = `${BUILD_VERSION} (feature level ${FEATURE_LEVEL_MAX})`;

export function quorateProgram(name: ProgramName, context: CommandContext): CommandUnknownOpts {
  const program = createProgram(name, context)
    .description('Quorate: replicated, Redis-compatible storage on Kubernetes')
    .version(VERSION_TEXT, '--version');
  for (const { flags } of [NAMESPACE, CONTEXT, KUBECONFIG]) program.addOption(withEqualSign(new Option(flags).hideHelp()));

  program.commandsGroup('Commands for a cluster in Kubernetes (also as `kubectl quorate`):');
  addViewCommands(program, context);
  addLogsCommand(program, context);
  addConsoleCommand(program, context);
  addConnectCommand(program, context);
  addPromoteCommand(program, context);
  addRestartCommand(program, context);
  addBackupCommand(program, context);
  addRestoreCommand(program, context);
  addRestoreInPlaceCommand(program, context);
  addExportCommand(program, context);
  addCheckCommand(program, context);
  addRecoverCommand(program, context);
  addAdviseCommand(program, context);

  program.commandsGroup('Other commands:');
  addHelpCommand(program);
  addCompletionCommands(program, context);
  program
    .command('version')
    .description('print the version and feature level of this build')
    .action(() => void context.stdout.write(`${VERSION_TEXT}\n`));
  if (name === 'kubectl quorate') listOnly(program, new Set(program.commands));

  addCliCommand(program, context);
  addImportCommand(program, context);
  addSnapshotCommands(program, context);
  addArchiveCommands(program, context);
  addProbeCommand(program, context);

  program.commandsGroup('Server commands:');
  addServeCommand(program, context);
  addRemoveMemberCommand(program, context);
  addNodeCommand(program, context);
  addOperatorCommand(program, context);
  addLinkCommand(program, context);
  addConsoleServerCommand(program, context);
  return program;
}

function listOnly(program: CommandUnknownOpts, listed: ReadonlySet<CommandUnknownOpts>): void {
  program.configureHelp({
    ...program.configureHelp(),
    visibleCommands: (command) => {
      const commands = new Help().visibleCommands(command);
      return command === program ? commands.filter((each) => listed.has(each)) : commands;
    },
  });
}
