/** Collects everything that could not be imported, or that differs. */
import { appendFileSync, writeFileSync } from 'node:fs';

export interface Problem {
  readonly database: number;
  /** Null if the problem doesn't affect a specific key. */
  readonly key: Buffer | null;
  readonly reason: string;
}

/** Further problems are only counted and written to the `--report` file. */
const KEPT_MAX = 1_000;
const SHOWN_MAX = 20;
const KEY_CHARACTERS_MAX = 80;

export class Problems {
  readonly #file: string | null;
  readonly #kept: Problem[] = [];
  readonly #seen = new Set<string>();
  #count = 0;
  #taken = 0;

  /** @param file created immediately, so that a wrong path is reported before the import starts */
  constructor(file: string | null) {
    this.#file = file;
    if (file !== null) writeFileSync(file, '');
  }

  get count(): number {
    return this.#count;
  }

  /** Lists each key only once per reason, even if several of its commands failed. */
  add({ database, key, reason }: Problem): void {
    // A copy, because the key is part of a larger buffer.
    const problem = { database, key: key === null ? null : Buffer.from(key), reason };
    const identity = `${database} ${reason} ${key?.toString('latin1') ?? ''}`;
    if (this.#seen.has(identity)) return;
    if (this.#seen.size >= KEPT_MAX) this.#seen.clear();
    this.#seen.add(identity);
    this.#count += 1;
    if (this.#kept.length < KEPT_MAX) this.#kept.push(problem);
    if (this.#file !== null) appendFileSync(this.#file, `${JSON.stringify(asJson(problem))}\n`);
  }

  /** The lines of the problems since the last call; at most SHOWN_MAX in all calls. */
  takeNewLines(): readonly string[] {
    const lines = this.#kept.slice(this.#taken, SHOWN_MAX).map(lineOf);
    this.#taken += lines.length;
    return lines;
  }

  /** One line for each problem; at most SHOWN_MAX. */
  lines(): readonly string[] {
    const shown = this.#kept.slice(0, SHOWN_MAX).map(lineOf);
    const more = this.#count - shown.length;
    if (more === 0) return shown;
    return [...shown, `  … and ${more} more${this.#file === null ? '; --report FILE saves all of them' : ` in ${this.#file}`}`];
  }
}

function lineOf({ database, key, reason }: Problem): string {
  return `  ${key === null ? `database ${database}` : shortKey(key, database)}: ${reason}`;
}

function asJson({ database, key, reason }: Problem): Readonly<Record<string, unknown>> {
  if (key === null) return { database, reason };
  const text = key.toString('utf8');
  return Buffer.from(text).equals(key)
    ? { database, key: text, reason }
    : { database, keyBase64: key.toString('base64'), reason };
}

export function shortKey(key: Buffer, database: number): string {
  const text = JSON.stringify(key.toString('utf8').slice(0, KEY_CHARACTERS_MAX));
  return database === 0 ? text : `${text} in database ${database}`;
}
