import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { matchesGlob } from '../../../src/base/glob.ts';
import { PATTERN_BYTES_MAX } from '../../../src/storage/keyspace/limits.ts';

const cases: readonly (readonly [pattern: string, text: string, matches: boolean])[] = [
  ['*', '', true],
  ['*', 'anything', true],
  ['', '', true],
  ['', 'a', false],
  ['h?llo', 'hello', true],
  ['h?llo', 'hllo', false],
  ['h*llo', 'heeeello', true],
  ['h*llo', 'hello!', false],
  ['*a*b*c*', 'xxaxxbxxcxx', true],
  ['*a*b*c*', 'xxbxxaxxcxx', false],
  ['h[ae]llo', 'hallo', true],
  ['h[ae]llo', 'hillo', false],
  ['h[^e]llo', 'hallo', true],
  ['h[^e]llo', 'hello', false],
  ['h[a-c]llo', 'hbllo', true],
  ['h[c-a]llo', 'hbllo', true],
  ['h[a-c]llo', 'hdllo', false],
  ['[]', 'a', false],
  ['[^]', 'a', true],
  ['[abc', 'c', true],
  ['[abc', 'd', false],
  ['[a-', 'a', true],
  ['[a-', '-', true],
  ['\\*', '*', true],
  ['\\*', 'a', false],
  ['[\\]]', ']', true],
  ['\\', '\\', true],
  ['a\\', 'a\\', true],
  ['\u00ff?', '\u00ff\0', true],
  ['A', 'a', false],
];

test.each(cases)('pattern %j, key %j: %j', (pattern, text, matches) => {
  expect(matchesGlob(pattern, text)).toBe(matches);
});

/** A pattern consists of stars, question marks, sets that need no closing bracket, escaped characters and other characters. */
const PART = /\[(\^?)((?:\\.|[^\]]-.|[^\]])*)\]?|\\.|./gs;
const MEMBER = /\\(.)|(.)-(.)|(.)/gs;

/** The model: translates the pattern into a regular expression. */
function modelMatches(pattern: string, text: string): boolean {
  const code = (character = '') => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
  const source = pattern.replace(PART, (part, negation?: string, members?: string) => {
    if (members === undefined) return part === '*' ? '.*' : part === '?' ? '.' : code(part.at(-1));
    const ranges = members.replace(MEMBER, (_, escaped?: string, from?: string, to?: string, plain?: string) =>
      from === undefined ? code(escaped ?? plain) : [code(from), code(to)].sort().join('-'),
    );
    return `[${negation}${ranges}]`;
  });
  return new RegExp(`^${source.replaceAll(/(\.\*)+/g, '.*')}$`, 's').test(text);
}

const patterns = fc.string({ unit: fc.constantFrom('a', 'b', 'c', '*', '?', '[', ']', '^', '-', '\\'), maxLength: 12 });
const texts = fc.string({ unit: fc.constantFrom('a', 'b', 'c', ']', '-', '\\'), minLength: 1, maxLength: 8 });

test('patterns match like their regular expressions', async () => {
  await fc.assert(
    fc.property(patterns, texts, (pattern, text) => {
      expect(matchesGlob(pattern, text)).toBe(modelMatches(pattern, text));
    }),
    { numRuns: 5000 },
  );
});

test('patterns with more than 32 parts match like their regular expressions', async () => {
  const ends = fc.constantFrom('a', 'b', 'ab', '');
  await fc.assert(
    fc.property(fc.nat(70), fc.nat(70), ends, patterns, (patternLength, textLength, end, middle) => {
      const pattern = `*${'a'.repeat(patternLength)}${middle}${end}`;
      const text = `${'a'.repeat(textLength + 1)}${end}`;
      expect(matchesGlob(pattern, text)).toBe(modelMatches(pattern, text));
    }),
  );
});

test('matching never backtracks, even with the longest pattern and key', () => {
  const key = 'a'.repeat(65_536);
  for (const pattern of [`*${'a'.repeat(PATTERN_BYTES_MAX - 2)}b`, `${'a*'.repeat(PATTERN_BYTES_MAX / 2 - 1)}b`]) {
    expect(matchesGlob(pattern, key)).toBe(false);
    expect(matchesGlob(pattern, `${key}b`)).toBe(true);
  }
});
