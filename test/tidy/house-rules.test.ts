/** House rules that no linter checks. A failure lists the files that violate the rule. */
import { describe, expect, test } from '@jest/globals';
import { filesUnder } from './source-files.ts';

const shipped = filesUnder('src', ['.ts', '.tsx']);
const written = ['src', 'test', 'scripts', 'charts', 'crds', 'examples', 'docs', '.ci'].flatMap((folder) =>
  filesUnder(folder, ['']).filter(({ path }) => !/\.(sum|png|gz|br)$/.test(path) && !path.startsWith('test/tidy/')),
);

/** `path:line: text` of each line that matches. */
function linesWith(files: readonly { readonly path: string; readonly text: string }[], pattern: RegExp): readonly string[] {
  return files.flatMap(({ path, text }) =>
    text.split('\n').flatMap((line, index) => (pattern.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : [])),
  );
}

test('there are source files', () => {
  expect(shipped.length).toBeGreaterThan(50);
  expect(written.length).toBeGreaterThan(shipped.length);
});

test('files are named in kebab-case', () => {
  expect(shipped.map(({ path }) => path).filter((path) => !/^([a-z0-9-]+\/)+[a-z0-9-]+\.tsx?$/.test(path))).toEqual([]);
});

test('only the entry points read the environment', () => {
  const others = shipped.filter(({ path }) => !['src/tools/cli/start.ts', 'src/tools/cli/member-restart.ts'].includes(path));
  expect(linesWith(others, /\bprocess\s*\.\s*env\b|\bimport\s*\{[^}]*\benv\b[^}]*\}\s*from\s*'(node:)?process'/)).toEqual([]);
});

describe('there is no unfinished work:', () => {
  test.each([
    ['promises', /\b(TODO|FIXME|XXX|HACK|TBD|WIP)\b/],
    ['stand-ins', /\b(not (yet )?implemented|placeholder|dummy implementation|coming soon)\b/i],
  ])('%s', (_, pattern) => {
    expect(linesWith(written, pattern)).toEqual([]);
  });

  test('no test is skipped, focused or marked as todo', () => {
    const tests = filesUnder('test', ['.ts']).filter(({ path }) => !path.startsWith('test/tidy/'));
    expect(
      linesWith(tests, /\b(test|it|describe)\s*\.\s*(skip|only|todo|failing)\b|\b(xit|xtest|xdescribe|fit|fdescribe)\s*\(/),
    ).toEqual([]);
  });
});

describe('warnings of the compiler and the linter are never suppressed', () => {
  test.each([
    ['directives', /@ts-(ignore|nocheck|expect-error)|(eslint|oxlint)-disable/],
    ['double casts', /\bas unknown as\b/],
  ])('%s', (_, pattern) => {
    expect(linesWith(shipped, pattern)).toEqual([]);
  });
});
