/** Stores the output of a container as lines with timestamps. The file is rotated, and one old file is kept. */
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, renameSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { microTime } from '../../system/kubernetes/time.ts';
import type { LoggedLine } from '../http/pods/pod-access.ts';

export const LOG_LIMITS = {
  /** Maximum size of each of the two files. */
  fileBytesMax: 10 * 1024 * 1024,
  /** Longer lines are split. */
  lineBytesMax: 16 * 1024,
} as const;

export class ContainerLog {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #followers = new Set<{ readonly line: (line: LoggedLine) => void; readonly end: () => void }>();
  #file: number;
  #bytes = 0;
  #isClosed = false;

  constructor(path: string, clock: Clock) {
    this.#path = path;
    this.#clock = clock;
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    this.#file = openSync(path, 'w', 0o600);
  }

  /** Returns a writer for one output stream. Its `end` writes an unfinished last line. */
  writer(): { readonly write: (chunk: Buffer) => void; readonly end: () => void } {
    let rest: Buffer = Buffer.alloc(0);
    const write = (chunk: Buffer): void => {
      rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
      let start = 0;
      for (let end = rest.indexOf(10, start); end >= 0; end = rest.indexOf(10, start)) {
        this.#append(rest.subarray(start, end).toString('utf8'));
        start = end + 1;
      }
      rest = rest.subarray(start);
      if (rest.length < LOG_LIMITS.lineBytesMax) return;
      this.#append(rest.toString('utf8'));
      rest = Buffer.alloc(0);
    };
    return {
      write,
      end: () => {
        if (rest.length > 0) this.#append(rest.toString('utf8'));
        rest = Buffer.alloc(0);
      },
    };
  }

  lines(): readonly LoggedLine[] {
    return readLog(this.#path);
  }

  /** Calls `line` for each new line, and `end` when the container has terminated. The returned function removes the callbacks. */
  follow(line: (line: LoggedLine) => void, end: () => void): () => void {
    if (this.#isClosed) {
      end();
      return () => undefined;
    }
    const follower = { line, end };
    this.#followers.add(follower);
    return () => this.#followers.delete(follower);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    closeSync(this.#file);
    for (const { end } of [...this.#followers]) end();
    this.#followers.clear();
  }

  #append(text: string): void {
    if (this.#isClosed) return;
    const line = { time: microTime(this.#clock.wallMs()), text };
    this.#bytes += writeSync(this.#file, `${line.time} ${text}\n`);
    if (this.#bytes >= LOG_LIMITS.fileBytesMax) this.#rotate();
    for (const follower of [...this.#followers]) follower.line(line);
  }

  #rotate(): void {
    closeSync(this.#file);
    renameSync(this.#path, olderOf(this.#path));
    this.#file = openSync(this.#path, 'w', 0o600);
    this.#bytes = 0;
  }
}

function olderOf(path: string): string {
  return `${path}.older`;
}

/** Returns the numbers of the container starts that have a log, in ascending order. */
export function loggedStarts(folder: string): readonly number[] {
  if (!existsSync(folder)) return [];
  const numbers = readdirSync(folder).flatMap((name) => (name.endsWith('.log') ? [Number(name.slice(0, -'.log'.length))] : []));
  return numbers.sort((left, right) => left - right);
}

/** Returns an empty list if the log does not exist. */
export function readLog(path: string): readonly LoggedLine[] {
  return [olderOf(path), path].flatMap((file) => {
    if (!existsSync(file)) return [];
    const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => {
      const space = line.indexOf(' ');
      return { time: line.slice(0, space), text: line.slice(space + 1) };
    });
  });
}
