/** Checks which folders import each other (see "Folders" in docs/how-it-works/architecture.md). */
import { readFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { expect, test } from '@jest/globals';
import { filesUnder } from './source-files.ts';
import type { SourceFile } from './source-files.ts';

/** A folder may import only from the rows below its own. The second list orders the folders inside of one. */
const [FOLDERS, PARTS] = [
  [
    'main.ts devcluster',
    'tools',
    'operator server',
    'backup',
    'catalog.ts',
    'old-data',
    'interfaces',
    'member',
    'replication',
    'storage',
    'system',
    'api',
    'base',
  ],
  [
    'tools/cli',
    'tools/console tools/import tools/standalone',
    'tools/inspect',
    'tools/advisor interfaces/redis interfaces/s3 interfaces/etcd replication/log replication/peers storage/keyspace',
    'replication/consensus storage/layers',
    'storage/pages storage/lua',
  ],
].map((rows) => rows.map((row) => row.split(' ')));

/** What the linter keeps free of I/O, clocks and random numbers. */
const PURE_FILES = [...readFileSync('.oxlintrc.json', 'utf8').matchAll(/"(src\/[^"*]*)\**"/g)].map(([, prefix = '']) => prefix);
const IO_MODULES = /^(node:)?(fs|net|http|https|dgram|tls|child_process|worker_threads|timers|os|cluster|process)(\/|$)/;

interface Import {
  readonly from: SourceFile;
  readonly specifier: string;
  readonly isType?: boolean;
  /** The imported names; empty for `export *`, `import()` and default imports. */
  readonly names: readonly string[];
}

/** These patterns find all imports and re-exports, because the formatter writes them in one way. */
const STATIC_IMPORT = /^(?:import|export)\s+(type\s+)?(?:([^;'"]*?)\s+from\s+)?'([^']+)'/gm;
const DYNAMIC_IMPORT = /\bimport\(\s*'([^']+)'/g;

function importsOf(file: SourceFile): readonly Import[] {
  const namesIn = (bindings: string): readonly string[] =>
    (/\{([^}]*)\}/.exec(bindings)?.[1] ?? '')
      .split(',')
      .map((name) => name.trim())
      .filter((name) => name !== '');
  return [
    ...[...file.text.matchAll(STATIC_IMPORT)].map(([, type, bindings = '', specifier = '']) => ({
      from: file,
      specifier,
      isType: type !== undefined,
      names: namesIn(bindings),
    })),
    ...[...file.text.matchAll(DYNAMIC_IMPORT)].map(([, specifier = '']) => ({
      from: file,
      specifier,
      names: [],
    })),
  ];
}

function targetOf({ from, specifier }: Import): string | null {
  return specifier.startsWith('.') ? normalize(join(dirname(from.path), specifier)) : null;
}

function breachOf(imported: Import): string | null {
  const target = targetOf(imported);
  if (target === null) return null;
  const pointsDown = (layers: string[][] = [], depth = 2): boolean => {
    const [from = '', to = ''] = [imported.from.path, target].map((path) => path.split('/').slice(1, depth).join('/'));
    const rowOf = (folder: string): number => layers.findIndex((row) => row.includes(folder));
    return from === to || (rowOf(from) >= 0 && rowOf(to) > rowOf(from));
  };
  const [, folder = ''] = imported.from.path.split('/');
  const isAmongParts = target.startsWith(`src/${folder}/`) && PARTS?.flat().some((part) => part.startsWith(`${folder}/`));
  return (isAmongParts ? pointsDown(PARTS, 3) : pointsDown(FOLDERS)) ? null : `${imported.from.path} imports ${target}`;
}

const sources = filesUnder('src', ['.ts', '.tsx']);
const imports = sources.flatMap(importsOf);

test('imports point down', () => {
  expect(imports.length).toBeGreaterThan(100);
  expect(imports.map(breachOf).filter((breach) => breach !== null)).toEqual([]);
});

test.each([
  ['src/operator/reconcile.ts', '../server/run-node.ts'],
  ['src/member/storage-node.ts', '../interfaces/redis/interface.ts'],
  ['src/interfaces/s3/interface.ts', '../redis/interface.ts'],
  ['src/unknown/file.ts', '../base/assert.ts'],
])('%s may not import %s', (path, specifier) => {
  expect(breachOf({ from: { path, text: '' }, specifier, names: [] })).not.toBeNull();
});

test('no file needs itself while it is loaded', () => {
  const checked = new Set<string>();
  const visit = (path: string, chain: readonly string[]): void => {
    expect(chain).not.toContain(path);
    if (checked.has(path)) return;
    for (const target of imports.filter(({ from, isType }) => from.path === path && !isType).map(targetOf))
      if (target !== null) visit(target, [...chain, path]);
    checked.add(path);
  };
  for (const { path } of sources) visit(path, []);
});

test('relative imports contain the file extension', () => {
  const bare = imports.filter(({ specifier }) => specifier.startsWith('.') && !/\.(tsx?|json)$/.test(specifier));
  expect(bare.map(({ from, specifier }) => `${from.path}: ${specifier}`)).toEqual([]);
});

test('pure folders import nothing that does I/O, because the simulator replays them from a seed', () => {
  const isPure = ({ path }: SourceFile) => PURE_FILES.some((prefix) => path.startsWith(prefix));
  expect(sources.filter(isPure).length).toBeGreaterThan(100);
  const ioImports = imports.filter(({ from, specifier }) => isPure(from) && IO_MODULES.test(specifier));
  expect(ioImports.map(({ from, specifier }) => `${from.path}: ${specifier}`)).toEqual([]);
  // Hashes are fine, but the rest of that module uses random numbers.
  const random = imports.filter(
    ({ from, specifier, names }) =>
      isPure(from) &&
      /^(node:)?crypto$/.test(specifier) &&
      (names.length === 0 || names.some((name) => !/^(createHash|createHmac|timingSafeEqual)$/.test(name))),
  );
  expect(random.map(({ from, names }) => `${from.path}: ${names.join()}`)).toEqual([]);
});

test('shipped code imports no test code', () => {
  const stray = imports.filter((imported) => targetOf(imported)?.startsWith('src/') === false);
  expect(stray.map(({ from, specifier }) => `${from.path}: ${specifier}`)).toEqual([]);
});
