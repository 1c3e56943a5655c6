/** Decides whether the rules of a user allow a command. Sessions use it for commands of clients, and members for those of scripts. */
import { aclCommands, containers, FULL_ACCESS, READ_ACCESS } from '../../api/users/commands.ts';
import type { AclCommand } from '../../api/users/commands.ts';
import { RULES_BYTES_MAX } from '../../api/users/rules.ts';
import type { Rules, Selector } from '../../api/users/rules.ts';
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentAt, optionAt, textOf } from '../../storage/keyspace/commands/arguments.ts';
import { isKeyAt } from '../../storage/keyspace/commands/command.ts';
import type { CommandArguments, KeyPositions } from '../../storage/keyspace/commands/command.ts';
import { Glob } from '../../base/glob.ts';
import type { Words } from '../../base/words.ts';

/** If all selectors deny a command, the reason that comes last here is reported. */
const REASONS = ['command', 'key', 'channel', 'sort'] as const;

export interface Denial {
  readonly reason: (typeof REASONS)[number];
  /** The command, key or channel, or the option of SORT. */
  readonly object: Buffer;
}

export class Permissions {
  /** The text of the rules. */
  readonly source: Buffer;
  readonly #selectors: readonly CompiledSelector[];
  readonly #keysByCommand = new Map<string, readonly Glob[]>();
  readonly #fullKeysByCommand = new Map<string, readonly Glob[]>();

  constructor({ text, selectors }: Rules) {
    this.source = Buffer.from(text);
    this.#selectors = selectors.map((selector) => new CompiledSelector(selector));
  }

  /**
   * Null if the command is allowed.
   *
   * @param command in lower case, without the subcommand
   * @param positions where its keys are; null if it has none
   */
  denial(command: string, positions: KeyPositions | null, words: CommandArguments): Denial | null {
    const subcommand = containers.has(command) ? withFirstArgument(command, words) : command;
    const name = aclCommands.has(subcommand) ? subcommand : command;
    let reported: Denial | null = null;
    for (const selector of this.#selectors) {
      const denial = selector.denial(name, positions, words);
      if (denial === null) return null;
      if (reported === null || REASONS.indexOf(denial.reason) > REASONS.indexOf(reported.reason)) reported = denial;
    }
    return reported;
  }

  /**
   * For a direct command, whose only key is its first argument, and which has none of the options that need further access. If the result
   * is false, `denial` decides.
   */
  allowsKey(command: string, words: Words): boolean {
    return this.#allowsKey(this.#keysByCommand, command, words, 0);
  }

  /** The same for any command whose only key is its first argument, whatever its options need. */
  allowsAnyOptions(command: string, words: Words): boolean {
    return this.#allowsKey(this.#fullKeysByCommand, command, words, FULL_ACCESS);
  }

  #allowsKey(known: Map<string, readonly Glob[]>, command: string, words: Words, accessMin: number): boolean {
    let globs = known.get(command);
    if (!globs) known.set(command, (globs = this.#selectors.flatMap((selector) => selector.keysFor(command, accessMin))));
    for (const glob of globs) if (glob.matches(words.bytes, words.startOf(1), words.endOf(1))) return true;
    return false;
  }
}

export function sortDenied({ object }: Denial): Reply {
  return errorReply(`ERR ${textOf(object)} option of SORT denied due to insufficient ACL permissions.`);
}

function withFirstArgument(command: string, words: CommandArguments): string {
  return `${command}|${argumentAt(words, 1).toString('latin1', 0, RULES_BYTES_MAX).toLowerCase()}`;
}

class CompiledSelector {
  readonly #commands: ReadonlySet<string>;
  readonly #keys: readonly { readonly glob: Glob; readonly access: number }[];
  readonly #channels: readonly { readonly glob: Glob; readonly pattern: Buffer }[];
  readonly #readsAllKeys: boolean;
  readonly #hasAllChannels: boolean;

  constructor({ commands, keys, channels }: Selector) {
    const globOf = (pattern: string): Glob => new Glob(textOf(Buffer.from(pattern)));
    this.#commands = commands;
    this.#keys = [...keys].map(([pattern, access]) => ({ glob: globOf(pattern), access }));
    this.#channels = [...channels].map((pattern) => ({ glob: globOf(pattern), pattern: Buffer.from(pattern) }));
    this.#readsAllKeys = ((keys.get('*') ?? 0) & READ_ACCESS) !== 0;
    this.#hasAllChannels = channels.has('*');
  }

  denial(name: string, positions: KeyPositions | null, words: CommandArguments): Denial | null {
    const command = aclCommands.get(name);
    const isListed = this.#commands.has(name) || this.#commands.has(withFirstArgument(name, words));
    if (!command || !isListed || (command.revealsData && !this.#readsAllKeys))
      return { reason: 'command', object: Buffer.from(name) };
    const key = positions && this.#deniedKey(command, positions, words);
    if (key) return { reason: 'key', object: key };
    const channel = this.#deniedChannel(command, words);
    if (channel) return { reason: 'channel', object: channel };
    const option = this.#readsAllKeys ? null : (positions?.patternOptionOf?.(words) ?? null);
    return option === null ? null : { reason: 'sort', object: Buffer.from(option) };
  }

  /** The patterns of the keys on which a command with one key may run. */
  keysFor(name: string, accessMin: number): readonly Glob[] {
    const command = aclCommands.get(name);
    if (!command || !this.#commands.has(name) || command.revealsData) return [];
    const needed = (command.keyAccess[0] ?? FULL_ACCESS) | accessMin;
    return this.#keys.flatMap(({ glob, access }) => ((access & needed) === needed ? [glob] : []));
  }

  #deniedKey(command: AclCommand, positions: KeyPositions, words: CommandArguments): Buffer | undefined {
    const needs = comparesValue(words) ? [FULL_ACCESS] : keyAccessOf(command, words);
    if (needs.length === 0) return undefined;
    const keys = words.filter((_word, at) => isKeyAt(positions, at, words.length, words));
    return keys.find((key, at) => {
      const needed = needs[Math.min(at, needs.length - 1)] ?? FULL_ACCESS;
      return !this.#keys.some(({ glob, access }) => (access & needed) === needed && glob.matches(key));
    });
  }

  #deniedChannel({ channels }: AclCommand, words: CommandArguments): Buffer | undefined {
    if (channels === undefined || this.#hasAllChannels) return undefined;
    const isDenied = (channel: Buffer): boolean => !this.#channels.some(({ glob }) => glob.matches(channel));
    if (channels === 'first') return words.slice(1, 2).find(isDenied);
    if (channels === 'all') return words.slice(1).find(isDenied);
    // As in Redis, patterns must be equal: `a?` matches the text `a*`, but fewer channels than that pattern.
    return words.slice(1).find((word) => !this.#channels.some(({ pattern }) => pattern.equals(word)));
  }
}

/** SET with IFEQ or a related option reveals the value. The table of commands doesn't say so, because it applies at every feature level. */
function comparesValue(words: CommandArguments): boolean {
  return (
    words.length > 4 &&
    optionAt(words, 0) === 'SET' &&
    words.some((_word, at) => at > 2 && /^IFD?(EQ|NE)$/.test(optionAt(words, at)))
  );
}

function keyAccessOf({ keyAccess, fullWith }: AclCommand, words: CommandArguments): readonly number[] {
  const needsFull = fullWith && words.some((_word, at) => at >= fullWith.from && fullWith.options.includes(optionAt(words, at)));
  return needsFull ? [FULL_ACCESS] : keyAccess;
}
