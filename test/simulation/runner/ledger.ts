/** Stores results by a hash of the code that was run, so that an interrupted run continues where it stopped. */
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Hash of texts and bytes in the given order. */
export function digest(parts: readonly (string | Buffer)[]): string {
  return parts
    .reduce((hash, part) => hash.update(part), createHash('sha256'))
    .digest('hex')
    .slice(0, 24);
}

/** Hash of a simulator and of the two builds in `folder` that it runs. */
export function digestOfBundles(folder: string, simulator = join(folder, 'run.mjs')): string {
  return digest([join(folder, 'first.mjs'), join(folder, 'second.mjs'), simulator].map((path) => readFileSync(path)));
}

/** A file with one JSON value per line. */
export class Ledger<Entry> {
  readonly entries: Entry[];
  readonly #path: string;

  constructor(folder: string, key: string) {
    mkdirSync(folder, { recursive: true });
    this.#path = join(folder, `${key}.jsonl`);
    const lines = existsSync(this.#path) ? readFileSync(this.#path, 'utf8').split('\n') : [];
    this.entries = lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Entry);
  }

  add(entry: Entry): void {
    this.entries.push(entry);
    appendFileSync(this.#path, `${JSON.stringify(entry)}\n`);
  }
}
