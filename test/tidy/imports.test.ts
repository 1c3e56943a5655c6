/** Checks which folders import each other (see "Folders" in docs/how-it-works/architecture.md). */
import { dirname, join, normalize } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { filesUnder } from './source-files.ts';
import type { SourceFile } from './source-files.ts';

/** Each protocol has its own folder, which may import `consensus` but no other protocol. */
const PROTOCOLS = ['raft', 'multi-paxos', 'primary-replica', 'three-phase-commit'];

/** What each folder may import besides itself. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  shared: [],
  system: ['shared'],
  api: ['shared'],
  tls: ['api', 'shared'],
  acl: ['shared'],
  kubernetes: ['api', 'shared', 'system'],
  consensus: ['shared'],
  ...Object.fromEntries(PROTOCOLS.map((protocol) => [`consensus/${protocol}`, ['consensus', 'shared']])),
  protocols: ['consensus', ...PROTOCOLS.map((protocol) => `consensus/${protocol}`), 'shared'],
  models: ['consensus', 'shared'],
  sharding: ['api', 'shared'],
  etcd: ['shared'],
  objects: ['shared'],
  keyspace: ['acl', 'etcd', 'objects', 'rdb', 'scripting', 'shared'],
  scripting: ['shared'],
  rdb: ['shared'],
  wal: ['consensus', 'shared'],
  chunks: ['objects', 'shared', 'system', 'wal'],
  wire: ['api', 'shared', 'system', 'tls'],
  node: [
    'acl',
    'api',
    'chunks',
    'consensus',
    'etcd',
    'keyspace',
    'objects',
    'protocols',
    'recovery',
    'shared',
    'system',
    'tls',
    'wal',
    'wire',
  ],
  operator: ['acl', 'api', 'kubernetes', 'sharding', 'shared', 'system', 'tls'],
  recovery: ['chunks', 'consensus', 'keyspace', 'objects', 'protocols', 'shared', 'wal'],
  archive: ['api', 'chunks', 'keyspace', 'objects', 'shared', 'system', 'tls', 'wal'],
  cli: [
    'acl',
    'archive',
    'api',
    'keyspace',
    'kubernetes',
    'models',
    'node',
    'operator',
    'rdb',
    'recovery',
    'sharding',
    'shared',
    'system',
    'tls',
    'wal',
    'wire',
  ],
  'devcluster/model': ['api', 'shared'],
  devcluster: ['api', 'cli', 'devcluster/model', 'kubernetes', 'operator', 'shared', 'system', 'tls', 'wal'],
};

/** These folders may import only types: the API's for membership changes, and those of `consensus` for the handshake of members. */
const MAY_NAME_TYPES_OF: Readonly<Record<string, readonly string[]>> = { consensus: ['api'], wire: ['consensus'] };

/** Folders without I/O, clocks or random numbers. */
const PURE_FOLDERS = [
  'cli/view',
  'devcluster/live-view',
  'shared',
  'consensus',
  'consensus/raft',
  'consensus/multi-paxos',
  'consensus/three-phase-commit',
  'consensus/primary-replica',
  'protocols',
  'models',
  'sharding',
  'keyspace',
  'etcd',
  'objects',
  'acl',
  'scripting',
  'rdb',
  'operator/plan',
  'operator/render',
  'operator/status',
  'devcluster/model',
];
const IO_MODULES = /^(node:)?(fs|net|http|https|dgram|tls|child_process|worker_threads|timers|os|cluster|process)(\/|$)/;

interface Import {
  readonly from: SourceFile;
  readonly specifier: string;
  readonly typeOnly: boolean;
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
      typeOnly: type !== undefined,
      names: namesIn(bindings),
    })),
    ...[...file.text.matchAll(DYNAMIC_IMPORT)].map(([, specifier = '']) => ({
      from: file,
      specifier,
      typeOnly: false,
      names: [],
    })),
  ];
}

/** Subfolders with their own row in the table. */
const INNER_FOLDERS: Readonly<Record<string, readonly string[]>> = { consensus: PROTOCOLS, devcluster: ['model'] };

/** For example, `src/consensus/raft/raft.ts` belongs to `consensus/raft`, and `src/redis/resp/parser.ts` to `wire`. */
function folderOf(path: string): string {
  const [, folder = '', inner = ''] = path.split('/');
  return INNER_FOLDERS[folder]?.includes(inner) === true ? `${folder}/${inner}` : folder;
}

function targetOf({ from, specifier }: Import): string | null {
  return specifier.startsWith('.') ? normalize(join(dirname(from.path), specifier)) : null;
}

function breachOf(imported: Import): string | null {
  const target = targetOf(imported);
  if (target === null) return null;
  const from = folderOf(imported.from.path);
  const to = folderOf(target);
  if (from === 'main.ts' || from === to) return null;
  if (imported.typeOnly && MAY_NAME_TYPES_OF[from]?.includes(to) === true) return null;
  return MAY_IMPORT[from]?.includes(to) === true ? null : `${imported.from.path} imports ${target}: ${from} may not import ${to}`;
}

const sources = filesUnder('src', ['.ts', '.tsx']);
const imports = sources.flatMap(importsOf);

describe('the table of allowed imports', () => {
  test('is respected by every file', () => {
    expect(imports.length).toBeGreaterThan(100);
    expect(imports.map(breachOf).filter((breach) => breach !== null)).toEqual([]);
  });

  test('contains every folder', () => {
    const folders = new Set(sources.map(({ path }) => folderOf(path)).filter((folder) => !folder.endsWith('.ts')));
    expect([...folders].filter((folder) => MAY_IMPORT[folder] === undefined)).toEqual([]);
  });

  test.each([
    ['src/operator/reconcile.ts', '../node/run-node.ts'],
    ['src/server/run-node.ts', '../operator/main.ts'],
    ['src/base/assert.ts', '../api/constants.ts'],
    ['src/consensus/raft/raft.ts', '../multi-paxos/paxos.ts'],
    ['src/consensus/core.ts', './raft/raft.ts'],
    ['src/disk/disk.ts', '../consensus/raft/raft.ts'],
    ['src/store/keyspace.ts', '../wire/resp/parser.ts'],
    ['src/devcluster/model/api.ts', '../../operator/main.ts'],
    ['src/operator/main.ts', '../devcluster/model/api.ts'],
  ])('does not allow %s to import %s', (path, specifier) => {
    expect(breachOf({ from: { path, text: '' }, specifier, typeOnly: false, names: [] })).not.toBeNull();
  });
});

test('relative imports contain the file extension', () => {
  const bare = imports.filter(({ specifier }) => specifier.startsWith('.') && !/\.(tsx?|json)$/.test(specifier));
  expect(bare.map(({ from, specifier }) => `${from.path}: ${specifier}`)).toEqual([]);
});

test('pure folders import nothing that does I/O, because the simulator replays them from a seed', () => {
  const isPure = ({ path }: SourceFile) => PURE_FOLDERS.some((folder) => path.startsWith(`src/${folder}/`));
  const ioImports = imports.filter(({ from, specifier }) => isPure(from) && IO_MODULES.test(specifier));
  expect(ioImports.map(({ from, specifier }) => `${from.path}: ${specifier}`)).toEqual([]);
  // Hashes are fine, but the rest of that module uses random numbers.
  const random = imports.filter(
    ({ from, specifier, names }) => isPure(from) && /^(node:)?crypto$/.test(specifier) && names.join() !== 'createHash',
  );
  expect(random.map(({ from, names }) => `${from.path}: ${names.join()}`)).toEqual([]);
});

test('shipped code imports no test code', () => {
  const stray = imports.filter((imported) => targetOf(imported)?.startsWith('src/') === false);
  expect(stray.map(({ from, specifier }) => `${from.path}: ${specifier}`)).toEqual([]);
});
