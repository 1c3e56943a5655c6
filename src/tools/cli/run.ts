/** Runs a command line with commander, on the streams of the context instead of those of the process. */
import { Command, CommanderError, Help } from '@commander-js/extra-typings';
import type { CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { CommandError, EXIT_DONE, EXIT_FAILED, EXIT_USAGE, USAGE_HINT } from '../../system/command.ts';
import type { CommandContext, ExitCode } from '../../system/command.ts';

const HELP_COLUMNS = 100;

export function createProgram(name: string, { stdout, stderr }: CommandContext): Command {
  return new Command(name)
    .exitOverride()
    .enablePositionalOptions()
    .showHelpAfterError(USAGE_HINT)
    .configureHelp({ subcommandTerm: (command) => command.name(), optionDescription })
    .configureOutput({
      writeOut: (text) => void stdout.write(text),
      writeErr: (text) => void stderr.write(text),
      getOutHelpWidth: () => HELP_COLUMNS,
      getErrHelpWidth: () => HELP_COLUMNS,
    })
    .hook('preSubcommand', forwardOptions)
    .hook('preAction', (_, command) => rejectEmptyValues(command));
}

function optionDescription(option: Option): string {
  return `${new Help().optionDescription(option)}${option.mandatory ? ' (required)' : ''}`;
}

/** Like kubectl, accept options before the command too. */
function forwardOptions(program: CommandUnknownOpts, command: CommandUnknownOpts): void {
  for (const option of program.options) {
    const name = option.attributeName();
    if (program.getOptionValueSource(name) !== 'cli') continue;
    if (!command.options.some((each) => each.attributeName() === name)) {
      program.error(`error: option '${option.flags}' cannot be used with '${command.name()}'`);
    }
    command.setOptionValueWithSource(name, program.getOptionValue(name), 'cli');
  }
}

/** An empty value is most likely an unset variable of the shell, as in `--data "$FOLDER"`. */
function rejectEmptyValues(command: CommandUnknownOpts): void {
  const empty = command.options.find((option) => [command.getOptionValue(option.attributeName())].flat().includes(''));
  if (empty !== undefined) command.error(`error: option '${empty.flags}' needs a value`);
  if (command.parent !== null) rejectEmptyValues(command.parent);
}

/** Never rejects. Errors are printed to stderr, with a stack if QUORATE_LOG_LEVEL is debug or trace. */
export async function runCommandLine(
  program: CommandUnknownOpts,
  words: readonly string[],
  { env, stderr }: CommandContext,
): Promise<ExitCode> {
  try {
    await program.parseAsync(words, { from: 'user' });
    return EXIT_DONE;
  } catch (error) {
    // Commander has already printed the help or the error.
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT_DONE : EXIT_USAGE;
    if (!(error instanceof Error)) throw error;
    const failure = error instanceof CommandError ? error : new CommandError(EXIT_FAILED, error.message);
    if (failure.report !== '') stderr.write(`${failure.report}\n`);
    if (['debug', 'trace'].includes(env['QUORATE_LOG_LEVEL'] ?? '')) stderr.write(`${error.stack ?? ''}\n`);
    return failure.exitCode;
  }
}
