/** Parses the permissions of a user, in the syntax of Redis 7: `~orders:* &events +@all -@dangerous (%R~* +get)`. */
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { accessOf, aclCommands, CATEGORIES, commandsIn, containers, FULL_ACCESS, READ_ACCESS } from './commands.ts';

/** The log stores the rules with each script that the user runs. */
export const RULES_BYTES_MAX = 4096;
export const ALL_PERMISSIONS = '~* &* +@all';

/** A command is allowed if one selector allows it with all its keys and channels. */
export interface Selector {
  /** Commands, subcommands, and commands with their first argument, such as `select|1`. */
  readonly commands: Set<string>;
  /** The rules since the last `+@all` or `-@all`, including that one. */
  commandRules: string[];
  /** The access that each pattern grants. */
  readonly keys: Map<string, number>;
  readonly channels: Set<string>;
}

export interface Rules {
  /** On one line. Parsing it gives the same rules. */
  readonly text: string;
  /** The first has the rules outside of parentheses. */
  readonly selectors: readonly [Selector, ...Selector[]];
}

const ALIASES: ReadonlyMap<string, string> = new Map([
  ['allkeys', '~*'],
  ['allchannels', '&*'],
  ['allcommands', '+@all'],
  ['nocommands', '-@all'],
]);

const NOT_A_PASSWORD = /^(?:[-+~%&]|db=[\d,]+$|(?:reset|resetdbs|resetpass|clearselectors)$)/i;

export function wordsOf(text: string): readonly string[] {
  return text.split(/[ \t\r\n]+/).filter((word) => word !== '');
}

function emptySelector(): Selector {
  return { commands: new Set(), commandRules: ['-@all'], keys: new Map(), channels: new Set() };
}

/** The reason names the invalid rule, unless that may be a password. */
export function parseRules(given: string): Result<Rules, string> {
  const words = wordsOf(given);
  const bytes = Buffer.byteLength(words.join(' '));
  if (bytes > RULES_BYTES_MAX) return refuse(`rules must have at most ${RULES_BYTES_MAX} bytes (got ${bytes})`);
  const root = emptySelector();
  const others: Selector[] = [];
  const kept: string[] = [];
  let current = root;
  for (const [at, word] of words.entries()) {
    const opens = current === root && word.startsWith('(');
    if (opens) others.push((current = emptySelector()));
    const closes = current !== root && word.endsWith(')');
    const rule = word.slice(opens ? 1 : 0, closes ? -1 : undefined);
    // Every user may use all databases. Members of release 0.3.0 get the text, and would reject the word.
    const isImplied = rule.toLowerCase() === 'alldbs';
    const error = rule === '' || isImplied ? null : applyRule(current, ALIASES.get(rule.toLowerCase()) ?? rule);
    if (error !== null)
      return refuse(`invalid rule ${NOT_A_PASSWORD.test(rule) ? `'${rule}'` : `at position ${at + 1}`}: ${error}`);
    kept.push(isImplied ? word.replace(rule, '') : word);
    if (closes) current = root;
  }
  const text = kept.filter((word) => word !== '').join(' ');
  return current === root ? succeed({ text, selectors: [root, ...others] }) : refuse("a selector lacks its closing ')'");
}

/** Returns the error, if any. */
function applyRule(selector: Selector, rule: string): string | null {
  const { keys, channels } = selector;
  const lowered = rule.toLowerCase();
  const [, letters = 'rw', pattern] = /^(?:%([rw]+))?~(.*)$/is.exec(rule) ?? [];
  if (lowered === 'resetkeys') keys.clear();
  else if (lowered === 'resetchannels') channels.clear();
  else if (pattern !== undefined) {
    if (rule === '~*') keys.clear();
    if (keys.get('*') === FULL_ACCESS) return 'it has no effect after ~*; remove one of them';
    keys.set(pattern, (keys.get(pattern) ?? 0) | accessOf(letters));
  } else if (rule.startsWith('&')) {
    if (rule === '&*') channels.clear();
    if (channels.has('*')) return 'it has no effect after &*; remove one of them';
    channels.add(rule.slice(1));
  } else if (/^[-+]/.test(rule)) return applyCommandRule(selector, lowered);
  else if (/^(db=|resetdbs$)/.test(lowered)) return 'users cannot be limited to databases; use key patterns';
  else if (lowered === 'on' || lowered === 'off') return `leave out "${lowered}"; every user in spec.users is enabled`;
  else if (/^([>#]|nopass$)/.test(lowered)) return 'rules cannot set passwords; use passwordSecretRef, or the generated password';
  else return 'expected a permission such as +get, -@dangerous, ~key:*, %R~key:* or &channel';
  return null;
}

function applyCommandRule(selector: Selector, rule: string): string | null {
  const { commands } = selector;
  const [allows, name] = [rule.startsWith('+'), rule.slice(1)];
  const named = commandsNamed(name, allows);
  if (!named.ok) return named.reason;
  const changed = new Set(named.value);
  // A rule for a command replaces earlier rules for its first argument.
  for (const each of commands) if (!aclCommands.has(each) && changed.has(each.split('|')[0] ?? '')) commands.delete(each);
  for (const each of changed) {
    if (allows) commands.add(each);
    else commands.delete(each);
  }
  selector.commandRules = name === '@all' ? [rule] : [...selector.commandRules, rule];
  return null;
}

function commandsNamed(name: string, allows: boolean): Result<readonly string[], string> {
  if (name.startsWith('@')) {
    const category = name.slice(1);
    const isKnown = category === 'all' || CATEGORIES.includes(category);
    return isKnown ? succeed(commandsIn(category)) : refuse('unknown category; ACL CAT lists the categories');
  }
  if (containers.has(name)) return succeed([name, ...[...aclCommands.keys()].filter((each) => each.startsWith(`${name}|`))]);
  const [, command = ''] = /^([^|]+)\|[^|]+$/.exec(name) ?? [];
  const isFirstArgument = allows && aclCommands.has(command) && !containers.has(command);
  return aclCommands.has(name) || isFirstArgument ? succeed([name]) : refuse('unknown command or subcommand');
}

/** As in ACL GETUSER. */
export function describeSelector({ commandRules, keys, channels }: Selector): Record<'commands' | 'keys' | 'channels', string> {
  const prefixOf = (access: number): string => (access === FULL_ACCESS ? '' : access === READ_ACCESS ? '%R' : '%W');
  return {
    commands: commandRules.join(' '),
    keys: [...keys].map(([pattern, access]) => `${prefixOf(access)}~${pattern}`).join(' '),
    channels: [...channels].map((pattern) => `&${pattern}`).join(' '),
  };
}

/** As in ACL LIST. */
export function describeRules({ selectors }: Rules): string {
  const texts = selectors.map((selector) => {
    const { commands, keys, channels } = describeSelector(selector);
    return [keys, channels === '&*' ? '' : 'resetchannels', channels, commands].filter((part) => part !== '').join(' ');
  });
  return texts.map((text, at) => (at === 0 ? text : `(${text})`)).join(' ');
}
