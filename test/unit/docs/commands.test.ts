/**
 * Checks the commands shown in README and docs: our parser must accept our own, and commands of other tools must refer to existing things.
 */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CommandContext } from '../../../src/system/command.ts';
import { quorateProgram } from '../../../src/tools/cli/commands.ts';
import { devProgram } from '../../../src/devcluster/commands.ts';
import { present } from '../../../src/base/assert.ts';
import { shardOfMember } from '../../../src/operator/render/names.ts';
import { runProgram } from '../../support/command-line.ts';
import { filesUnder } from '../../tidy/source-files.ts';

const root = new URL('../../../', import.meta.url);
const pages = [
  ...['README.md', 'CONTRIBUTING.md', 'CHANGELOG.md'].map((path) => ({ path, text: readFileSync(new URL(path, root), 'utf8') })),
  ...filesUnder('docs', ['.md']).filter(({ path }) => path.startsWith('docs/')),
];

interface Shown {
  readonly path: string;
  readonly line: string;
}

/** Lines of shell blocks and of blocks without a language. In console blocks, only the lines that start with `$ `. */
function commandsIn({ path, text }: { readonly path: string; readonly text: string }): readonly Shown[] {
  const all = [...text.matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  const blocks = all.filter(([, language = '']) => ['', 'console', 'sh', 'bash'].includes(language));
  return blocks.flatMap(([, language, block = '']) =>
    block
      .split('\n')
      .filter((line) => language !== 'console' || line.startsWith('$ '))
      .map((line) => ({
        path,
        line: line
          .replace(/^\$ /, '')
          .replace(/\s+#.*$/, '')
          .trim(),
      }))
      .filter(({ line }) => line !== ''),
  );
}

/** Splits a line as a shell would. Supports only what our pages use: words and quoted words. */
function wordsOf(line: string): readonly string[] {
  return [...line.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(([, double, single, plain]) => double ?? single ?? plain ?? '');
}

const shown = pages.flatMap(commandsIn);
const inline = pages.flatMap(({ path, text }) =>
  [...text.matchAll(/`((?:(?:kubectl )?quorate|quorate-dev) [a-z][^`<…]*)`/g)].map(([, line = '']) => ({ path, line })),
);

const own = [...shown, ...inline].flatMap(({ path, line }) => {
  const [, program, words] = /^(?:source <\()?(?:kubectl )?(quorate|quorate-dev) ([^>)|]*)/.exec(line) ?? [];
  return program === undefined || words === undefined ? [] : [{ path, program, words: words.trim() }];
});

/** Replaces every action, so that commands only parse their arguments. */
function idle(command: CommandUnknownOpts): CommandUnknownOpts {
  if (command.commands.length === 0) command.action(() => undefined);
  command.commands.forEach(idle);
  return command;
}

const programs = {
  quorate: (context: CommandContext) => idle(quorateProgram('quorate', context)),
  'quorate-dev': (context: CommandContext) => idle(devProgram(context)),
};

describe('our commands in the docs', () => {
  test('are found', () => {
    expect(own.length).toBeGreaterThan(20);
  });

  test.each(own.map(({ path, program, words }) => [path, program, words] as const))('%s: %s %s', async (_, program, text) => {
    // Running text may name a command without its required arguments.
    const isName = /^[a-z]+( [a-z]+)?$/.test(text);
    const { code, err } = await runProgram(programs[program as keyof typeof programs], wordsOf(text));
    const isRight = code === 0 || (isName && /missing required|required option|^Usage: /.test(err));
    expect([text, isRight, err]).toEqual([text, true, isRight ? err : '']);
  });
});

test('docs/reference/kubectl-plugin.md has a row for every command of the plugin in both tables', () => {
  const { stdin, stdout, stderr } = process;
  const program = quorateProgram('kubectl quorate', { env: {}, stdin, stdout, stderr });
  const commands = program.createHelp().visibleCommands(program);
  const needNoCluster = ['completion', 'help', 'snapshot', 'version'];
  const names = commands.map((command) => command.name()).filter((name) => !needNoCluster.includes(name));
  expect(names.length).toBeGreaterThan(5);
  const page = readFileSync(new URL('docs/reference/kubectl-plugin.md', root), 'utf8');
  const firstCells = [...page.matchAll(/^\| ([^|]+) \|/gm)].map(([, cell = '']) => cell);
  expect(names.filter((name) => !firstCells.some((cell) => cell.startsWith(`\`kubectl quorate ${name}`)))).toEqual([]);
  expect(names.filter((name) => !firstCells.some((cell) => cell.includes(`\`${name}\``)))).toEqual([]);
});

test('docs/guides/development-cluster.md uses options that `quorate-dev` has', async () => {
  const { text } = present(
    pages.find(({ path }) => path === 'docs/guides/development-cluster.md'),
    'the page is there',
  );
  const named = [...text.matchAll(/`--([a-z-]+)/g)].map(([, option = '']) => option);
  const helps = await Promise.all([['--help'], ['chaos', '--help']].map((words) => runProgram(devProgram, words)));
  const known = helps.flatMap(({ out }) => [...out.matchAll(/--([a-z-]+)/g)].map(([, option = '']) => option));
  expect(named.length).toBeGreaterThan(8);
  expect(named.filter((option) => !known.includes(option))).toEqual([]);
});

// The tests that run a page without Kubernetes replace these names, so they can't tell.
test('the addresses of pods in the docs have the names that the operator gives', () => {
  const addresses = pages.flatMap(({ text }) => [...text.matchAll(/([a-z][\w-]*-\d+)\.([a-z][\w-]*)-members\b/g)]);
  expect(addresses.length).toBeGreaterThan(0);
  expect(addresses.filter(([, pod = '', cluster = '']) => shardOfMember(cluster, pod) === null).map(([all]) => all)).toEqual([]);
});

test('`make` targets in the docs exist', () => {
  const makefile = readFileSync(new URL('Makefile', root), 'utf8');
  const targets = new Set([...makefile.matchAll(/^([a-z0-9-]+):/gm)].map(([, target]) => target));
  const asked = shown.flatMap(({ path, line }) =>
    (/^make ([a-z0-9-]+)/.exec(line)?.[1] ?? []).length === 0 ? [] : [[path, /^make ([a-z0-9-]+)/.exec(line)?.[1]]],
  );
  expect(asked.length).toBeGreaterThan(1);
  for (const [path, target] of asked) expect([path, target, targets.has(target)]).toEqual([path, target, true]);
});

test('files and pages that the docs mention exist', () => {
  const files = shown.flatMap(({ path, line }) =>
    [...line.matchAll(/\b(?:examples|charts|docs)\/[\w./-]+/g)].map(([file]) => [path, file]),
  );
  const links = pages.flatMap(({ path, text }) =>
    [...text.matchAll(/\]\((?!https?:|#)([^)#]+)(?:#[^)]*)?\)/g)].map(([, target = '']) => [
      path,
      new URL(target, new URL(path, root)).pathname,
    ]),
  );
  const inText = pages.flatMap(({ path, text }) =>
    [...text.matchAll(/`((?:src|test|scripts|docs|charts|examples)\/[\w./-]+)`/g)].map(([, file]) => [path, file]),
  );
  expect(links.length).toBeGreaterThan(20);
  expect(inText.length).toBeGreaterThan(20);
  for (const [path, file = ''] of [...files, ...links, ...inText]) {
    expect([path, file, existsSync(new URL(file, root))]).toEqual([path, file, true]);
  }
});

test('links to headings lead to existing headings', () => {
  const anchors = (text: string): ReadonlySet<string> =>
    new Set(
      [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
        title
          .toLowerCase()
          .replaceAll(/[^\w\s-]/g, '')
          .trim()
          .replaceAll(' ', '-'),
      ),
    );
  for (const { path, text } of pages) {
    for (const [, target = '', anchor = ''] of text.matchAll(/\]\((?!https?:)([^)#]*)#([^)]+)\)/g)) {
      const page = target === '' ? text : readFileSync(new URL(target, new URL(path, root)), 'utf8');
      expect([path, `${target}#${anchor}`, anchors(page).has(anchor)]).toEqual([path, `${target}#${anchor}`, true]);
    }
  }
});
