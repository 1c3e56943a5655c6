/** Commands with subcommands, such as XINFO. */
import type { Reply } from '../../base/reply.ts';
import { argumentAt, optionAt } from '../../store/arguments.ts';
import { fitsArity } from '../../store/command.ts';
import type { CommandArguments } from '../../store/command.ts';
import { unknownSubcommand, wrongNumberOfArguments } from '../../store/errors.ts';

/** @param arities by name in upper case; they include both words of the name */
export function subcommandOf<Name extends string>(
  command: CommandArguments,
  container: string,
  arities: Readonly<Record<Name, number>>,
): Name | Reply {
  const given = optionAt(command, 1);
  for (const name in arities) {
    if (name !== given) continue;
    const fits = fitsArity(arities[name], command.length);
    return fits ? name : wrongNumberOfArguments(`${container}|${name}`.toLowerCase());
  }
  return unknownSubcommand(container, argumentAt(command, 1));
}
