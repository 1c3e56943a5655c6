/** Finds what can be completed at the cursor, from the commands and options of the program. */
import type { CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { AccessOptions } from '../../inspect/access.ts';

export interface Candidate {
  readonly word: string;
  readonly summary: string;
}

/** Values that are looked up: names from the cluster or the kubeconfig, or files by the shell. */
export const LOOKUPS = ['CLUSTER', 'MEMBER', 'TARGET', 'NAMESPACE', 'CONTEXT', 'FILE', 'FOLDER'] as const;
export type Lookup = (typeof LOOKUPS)[number];

export type Completion =
  | { readonly type: 'words'; readonly words: readonly Candidate[] }
  | { readonly type: 'lookup'; readonly what: Lookup; readonly access: AccessOptions };

/**
 * @param typed words after the program's name; the last one is at the cursor and may be empty
 * @throws CommanderError if a word before the cursor is invalid
 */
export function completionOf(program: CommandUnknownOpts, typed: readonly string[]): Completion {
  const words = withoutEqualSigns(typed);
  const current = words.at(-1) ?? '';
  const last = words.at(-2) ?? '';
  if (last.startsWith('-')) {
    // Commander throws when an option lacks its value, so look up what the last word is first.
    const { command, takesOptions } = parseWords(program, words.slice(0, -2));
    const option = command.options.find(({ required, short, long }) => required && [short, long].includes(last));
    if (takesOptions && option !== undefined) {
      return valuesOf(/<(.*?)(?:\.{3})?>/.exec(option.flags)?.[1], option.argChoices, command.optsWithGlobals());
    }
  }
  const { command, operands, takesOptions } = parseWords(program, words.slice(0, -1));
  const access: AccessOptions = command.optsWithGlobals();
  if (current.startsWith('-')) return { type: 'words', words: takesOptions ? optionsOf(command) : [] };
  if (command.commands.length > 0) return { type: 'words', words: operands.length === 0 ? commandsOf(command) : [] };
  if (command.name() === 'help') return { type: 'words', words: commandsOf(operands.reduce(subcommand, program)) };
  const { registeredArguments } = command;
  const argument = registeredArguments[operands.length] ?? registeredArguments.findLast(({ variadic }) => variadic);
  return valuesOf(argument?.name(), argument?.argChoices, access);
}

/** Bash breaks `--output=json` into three words. */
function withoutEqualSigns(words: readonly string[]): readonly string[] {
  const kept = words.filter((word, at) => word !== '=' || words[at - 1]?.startsWith('--') !== true);
  return words.at(-1) === '=' ? [...kept, ''] : kept;
}

/** The command itself if it has none of this name. */
function subcommand(command: CommandUnknownOpts, name: string): CommandUnknownOpts {
  return command.commands.find((each) => each.name() === name) ?? command;
}

interface Parsed {
  readonly command: CommandUnknownOpts;
  readonly operands: readonly string[];
  /** False after the point from which every word belongs to a Redis command. */
  readonly takesOptions: boolean;
}

function parseWords(command: CommandUnknownOpts, words: readonly string[]): Parsed {
  const probe = '--no-such-option';
  const { operands, unknown } = command.parseOptions([...words, probe]);
  const [name = '', ...others] = operands;
  const below = subcommand(command, name);
  if (below !== command) return parseWords(below, [...others, ...unknown].slice(0, -1));
  const takesOptions = unknown.includes(probe);
  return { command, operands: takesOptions ? operands : operands.slice(0, -1), takesOptions };
}

function valuesOf(name = '', choices: readonly string[] = [], access: AccessOptions): Completion {
  const what = LOOKUPS.find((known) => known === name);
  return what === undefined
    ? { type: 'words', words: choices.map((word) => ({ word, summary: '' })) }
    : { type: 'lookup', what, access };
}

function commandsOf(command: CommandUnknownOpts): readonly Candidate[] {
  const commands = command.createHelp().visibleCommands(command);
  return commands.map((each) => ({ word: each.name(), summary: each.description() }));
}

/** Options that are not on the command line yet. */
function optionsOf(command: CommandUnknownOpts): readonly Candidate[] {
  const isLeft = (option: Option): boolean => {
    return option.variadic || command.getOptionValueSource(option.attributeName()) !== 'cli';
  };
  return command.options
    .filter((option) => !option.hidden && isLeft(option))
    .map(({ long, description }) => ({ word: long ?? '', summary: description }));
}
