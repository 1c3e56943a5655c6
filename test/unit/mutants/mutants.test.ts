/** The mutants (deliberate bugs) still apply to the source, and match the list in test/mutants/README.md. */
import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { transform } from 'esbuild';
import { MUTANTS } from '../../mutants/mutants.ts';
import { OPERATOR_MUTANTS } from '../../mutants/operator-mutants.ts';
import { detectorsById } from '../../mutants/runner/detectors.ts';

test('the original text of every mutant occurs exactly once', () => {
  const misfits = MUTANTS.flatMap(({ id, edits }) =>
    edits
      .filter(({ file, find, replace }) => readFileSync(file, 'utf8').split(find).length !== 2 || find === replace)
      .map(({ file, find }) => `${id}: ${file}: ${find}`),
  );
  expect(misfits).toEqual([]);
});

test('the code with each mutant has valid syntax', async () => {
  const sources = MUTANTS.flatMap(({ id, edits }) =>
    edits.map(({ file }) => {
      const own = edits.filter((edit) => edit.file === file);
      return { id, text: own.reduce((text, { find, replace }) => text.replace(find, () => replace), readFileSync(file, 'utf8')) };
    }),
  );
  const results = await Promise.allSettled(sources.map(({ text }) => transform(text, { loader: 'ts' })));
  expect(sources.filter((_, at) => results[at]?.status === 'rejected').map(({ id }) => id)).toEqual([]);
});

test('every trap and every rule of the store has a mutant, except for those listed as impossible', () => {
  const list = readFileSync('test/mutants/README.md', 'utf8');
  const breaks = [...list.matchAll(/^\| M\d+ \|[^|]*\| ([^|]+) \|/gm)].map(([, what = '']) => what).join(', ');
  const broken = new Set(
    [...breaks.matchAll(/trap ((?:\d+(?:, )?)+)/g)].flatMap(([, numbers = '']) => numbers.match(/\d+/g) ?? []),
  );
  const [, consensus = ''] = readFileSync('docs/how-it-works/safety.md', 'utf8').split(/^## Traps in .*$/m);
  const traps = [...consensus.matchAll(/^(\d+)\. /gm)].map(([, number = '']) => number);
  expect(traps).toHaveLength(24);
  const without = [...list.matchAll(/^Trap (\d+) has no mutant: /gm)].map(([, number]) => number);
  expect(traps.filter((trap) => !broken.has(trap))).toEqual(without);
  const rules = [1, 2, 3, 5, 6, 10, 11, 12, 13, 14, 15, 16, 17, 18, 30, 31, 32].map((number) => `S${number}`);
  expect(rules.filter((rule) => !new RegExp(`\\b${rule}\\b`).test(breaks))).toEqual([]);
});

test('the documentation lists the same mutants, at least forty', () => {
  const listed = [...readFileSync('test/mutants/README.md', 'utf8').matchAll(/^\| (M\d+) \|/gm)].map(([, id]) => id);
  expect(MUTANTS.map(({ id }) => id)).toEqual(listed);
  expect(listed.length).toBeGreaterThanOrEqual(40);
  expect(new Set(listed).size).toBe(listed.length);
});

test('each remembered detector belongs to a mutant, and names an existing file if it is a test', () => {
  const ids = new Set([...MUTANTS, ...OPERATOR_MUTANTS].map(({ id }) => id));
  const outdated = [...detectorsById()].filter(([id, each]) => !ids.has(id) || ('file' in each && !existsSync(each.file)));
  expect(outdated).toEqual([]);
});
