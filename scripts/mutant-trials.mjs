// Shared by `make mutants` and `make operator-mutants`: stored results of earlier runs, and the tests that run against each
// mutant.
import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const root = new URL('..', import.meta.url).pathname;

export const seconds = (sinceMs) => Math.round((Date.now() - sinceMs) / 1000);

/** Hash of texts and bytes in the given order. */
export const digest = (...parts) =>
  parts
    .reduce((hash, part) => hash.update(part), createHash('sha256'))
    .digest('hex')
    .slice(0, 24);

/** The descriptions in README.md of mutants whose ids start with this letter, by id: `{ what, breaks }`. */
export async function descriptions(letter) {
  const text = await readFile(`${root}test/mutants/README.md`, 'utf8');
  const lines = text.matchAll(new RegExp(`^\\| (${letter}\\d+) \\| (.*?) \\| (.*?) \\|`, 'gm'));
  return new Map([...lines].map(([, id, what, breaks]) => [id, { what, breaks }]));
}

/** The current commit, for reports. */
export function commit() {
  const git = (...words) => execFileSync('git', words, { cwd: root, encoding: 'utf8' }).trim();
  return `${git('rev-parse', '--short=10', 'HEAD')}${git('status', '--porcelain', '--', 'src', 'test', 'scripts') === '' ? '' : ' with changes'}`;
}

/** Stores results by the hash of the code that was run, with one JSON object per line. */
export class Known {
  #folder;

  constructor(folder) {
    this.#folder = folder;
  }

  async recall(key) {
    const text = await readFile(join(this.#folder, `${key}.jsonl`), 'utf8').catch(() => '');
    return text
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line));
  }

  async remember(key, found) {
    await mkdir(this.#folder, { recursive: true });
    await appendFile(join(this.#folder, `${key}.jsonl`), `${JSON.stringify(found)}\n`);
  }
}

/** Hash of everything that the tests of a mutant may read. */
export async function digestOfSources() {
  const parts = [];
  for (const folder of ['src', 'test'])
    for (const entry of (await readdir(`${root}${folder}`, { recursive: true, withFileTypes: true })).filter((each) =>
      each.isFile(),
    )) {
      const path = join(entry.parentPath, entry.name);
      parts.push([path.slice(root.length), await readFile(path)]);
    }
  return digest(...parts.sort(([one], [other]) => (one < other ? -1 : 1)).flat());
}

/** Runs tests with a mutant applied. */
export class TestTrial {
  #work;
  #known;
  #sources;

  /** @param work folder for the edits @param sources result of `digestOfSources` */
  constructor(work, known, sources) {
    this.#work = work;
    this.#known = known;
    this.#sources = sources;
  }

  /**
   * Returns `{ file, test }` of a failing test, or null if all pass. A failed test is run again on its own and counts only if it
   * fails again, because a busy machine can cause failures, too.
   */
  async runAll(edits, paths, name) {
    const key = digest('tests', process.version, this.#sources, JSON.stringify(edits), paths.join());
    const [before] = await this.#known.recall(key);
    if (before) return before.killer;
    let killer = await this.#run(edits, paths, name);
    if (killer?.file) killer = await this.#run(edits, [killer.file], name);
    await this.#known.remember(key, { killer });
    return killer;
  }

  async #run(edits, paths, name) {
    const editsFile = `${this.#work}/${name}.json`;
    await writeFile(editsFile, JSON.stringify(edits));
    const words = ['node_modules/jest/bin/jest.js', ...paths, '--selectProjects', 'unit', '-w', '1', '--bail'];
    const env = { ...process.env, NODE_OPTIONS: '--experimental-vm-modules', QUORATE_MUTANT_EDITS: editsFile };
    const child = spawn(process.execPath, words, { cwd: root, env, stdio: ['ignore', 'ignore', 'pipe'] });
    let said = '';
    child.stderr.setEncoding('utf8').on('data', (text) => (said += text));
    const [code] = await once(child, 'close');
    if (code === 0) return null;
    const file = /^FAIL unit (\S+)/m.exec(said)?.[1] ?? null;
    const test = /^\s+● (.+)$/m.exec(said)?.[1] ?? 'does not load';
    return { file, test };
  }
}
