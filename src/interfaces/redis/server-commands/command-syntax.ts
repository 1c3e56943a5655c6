/**
 * Turns the syntax of a command, as its row gives it, into the arguments of COMMAND DOCS:
 *
 *     key  count:int  NX       a value, of type `string` unless it is `key` or names another; a keyword
 *     COUNT:count:int          a keyword with its value or group
 *     (a b)  (a | b)  [a]      a group, a choice, an optional part
 *     a...  GET:pattern+       repeated; repeated together with its keyword
 */
import { assert, present } from '../../../base/assert.ts';

export interface Argument {
  readonly name: string;
  readonly type: string;
  readonly key_spec_index?: number;
  readonly token?: string;
  readonly flags?: readonly string[];
  readonly arguments?: readonly Argument[];
}

const TYPES: Readonly<Record<string, string>> = { int: 'integer', float: 'double', time: 'unix-time' };
const WORD = /[A-Z][-A-Z0-9]*:?|[a-z][-\w]*(?::[a-z]+)?|\.\.\.|\S/g;

export function argumentsOf(syntax: string): readonly Argument[] {
  const words: string[] = syntax.match(WORD) ?? [];
  let keys = 0;
  const skip = (word: string): boolean => words[0] === word && words.shift() === word;

  function sequence(): Argument[] {
    const parts: Argument[] = [];
    while (words.length > 0 && !['|', ')', ']'].includes(words[0] ?? '')) {
      const part = single();
      if (skip('...')) parts.push(flagged(part, 'multiple'));
      else parts.push(skip('+') ? flagged(part, 'multiple', 'multiple_token') : part);
    }
    return parts;
  }

  function group(end: string): Argument {
    const choices = [joined(sequence(), 'block')];
    while (skip('|')) choices.push(joined(sequence(), 'block'));
    assert(skip(end), 'brackets in the syntax of a command are closed');
    return joined(choices, 'oneof');
  }

  function single(): Argument {
    const word = present(words.shift(), 'a keyword with a colon has a value');
    if (word === '(') return group(')');
    if (word === '[') return flagged(group(']'), 'optional');
    if (word.endsWith(':')) return { ...single(), token: word.slice(0, -1) };
    if (!/^[a-z]/.test(word)) return { name: word.toLowerCase(), type: 'pure-token', token: word };
    const [name = '', type = name === 'key' ? 'key' : 'string'] = word.split(':');
    return { name, type: TYPES[type] ?? type, ...(type === 'key' && { key_spec_index: keys++ }) };
  }

  const parts = sequence();
  assert(words.length === 0, 'the syntax of a command has no stray bracket');
  return parts;
}

function joined(parts: readonly Argument[], type: 'block' | 'oneof'): Argument {
  if (parts.length > 1) return { name: parts.map(({ name }) => name).join('_'), type, arguments: parts };
  return present(parts[0], 'a group in the syntax of a command is not empty');
}

function flagged(argument: Argument, ...flags: readonly string[]): Argument {
  return { ...argument, flags: [...(argument.flags ?? []), ...flags] };
}
