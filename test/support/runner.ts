/** Runs one job of `make bench`, `make suite`, `make sim` or `make mutants`. Its report is printed and written to .cache/reports. */
import { execFileSync, spawn } from 'node:child_process';
import type { SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, constants, cpus } from 'node:os';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';

/** The program that `make build` creates, or another build to compare it with. */
export const PROGRAM = process.env['PROGRAM'] || 'dist/quorate.cjs';

export interface Job {
  /** One line for the list of names: what the job does, and its variables. */
  readonly about: string;
  readonly load: () => Promise<{ readonly main: (run: Run) => Promise<void> | void }>;
}

/** A variable has a wrong value. The message says all, so no stack is printed. */
export class UsageError extends Error {}

/** The value of a variable that must be a whole number. */
export function countOf(name: string, byDefault: number, min = 1): number {
  const value = Number(process.env[name] || byDefault);
  if (Number.isSafeInteger(value) && value >= min) return value;
  throw new UsageError(`${name} must be a whole number of at least ${min} (got ${process.env[name]})`);
}

/** The items that the variable names, separated by commas, or all of them if it is empty. */
export function chosen<Item>(
  items: readonly Item[],
  nameOf: (item: Item) => string = String,
  variable = 'ONLY',
): readonly Item[] {
  const only = process.env[variable]?.match(/[^,]+/g) ?? items.map(nameOf);
  const matches = (item: Item, name: string): boolean => nameOf(item).toLowerCase() === name.toLowerCase();
  const unknown = only.find((name) => !items.some((item) => matches(item, name)));
  if (unknown !== undefined)
    throw new UsageError(`${variable} must name some of ${items.map(nameOf).join(', ')} (got ${unknown})`);
  return items.filter((item) => only.some((name) => matches(item, name)));
}

/** The current commit, with a note if files have changed since. */
export function commit(): string {
  try {
    const words = ['describe', '--always', '--exclude=*', '--abbrev=10', '--dirty= with uncommitted changes'];
    return execFileSync('git', words, { encoding: 'utf8', stdio: 'pipe' }).trim();
  } catch {
    return 'unknown';
  }
}

export function machine(): string {
  return `${availableParallelism()} × ${cpus()[0]?.model.trim()}, Node.js ${process.versions.node}`;
}

export class Run {
  readonly problems: string[] = [];
  readonly path: string;
  readonly #ended = new AbortController();
  readonly #cleanups: (() => unknown)[] = [];
  readonly #heading: string;
  #hasReport = false;

  constructor(path: string, heading: string) {
    this.path = path;
    this.#heading = heading;
  }

  /** Aborts when the run ends or is interrupted. */
  get signal(): AbortSignal {
    return this.#ended.signal;
  }

  get hasReport(): boolean {
    return this.#hasReport;
  }

  /** Prints a paragraph and adds it to the report at once, so that an interrupted run keeps what it has measured. */
  report(markdown: string): void {
    console.log(`\n${markdown}\n`);
    if (!this.#hasReport) {
      mkdirSync(dirname(this.path), { recursive: true });
      writeFileSync(this.path, `${this.#heading}\n`);
    }
    this.#hasReport = true;
    appendFileSync(this.path, `\n${markdown}\n`);
  }

  /** The run continues, and exits with code 1. */
  fail(problem: string): void {
    this.problems.push(problem);
  }

  /** Cleanups run last to first at the end, even after an error or an interruption. */
  defer(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  /** Runs a program whose output goes to the terminal, and returns whether it succeeded. */
  async succeeds(command: string, words: readonly string[], { input = '', ...options }: SpawnOptions & { input?: string } = {}) {
    const child = spawn(command, words, { stdio: ['pipe', 'inherit', 'inherit'], signal: this.signal, ...options });
    child.stdin?.end(input);
    return ((await once(child, 'close')) as [number | null])[0] === 0;
  }

  /** Runs a program that installs or compiles tools, and returns the lines that it prints. @throws if it fails */
  async prepare(command: string, words: readonly string[] = [], cwd = '.'): Promise<readonly string[]> {
    const child = spawn(command, words, { cwd, stdio: ['ignore', 'pipe', 'inherit'], signal: this.signal });
    const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'close') as Promise<[number | null]>]);
    if (code !== 0) throw new UsageError(`${output}${[command, ...words].join(' ')} failed`);
    return output.trim().split('\n');
  }

  async end(): Promise<void> {
    this.#ended.abort();
    for (const cleanup of this.#cleanups.splice(0).reverse()) {
      try {
        await cleanup();
      } catch (error) {
        this.fail(`failed to clean up: ${String(error)}`);
      }
    }
  }
}

/** Runs the job that the first argument names, and exits. Without an argument, lists the jobs. */
export async function runNamed(target: string, jobs: Readonly<Record<string, Job>>): Promise<never> {
  const [name = 'list'] = process.argv.slice(2);
  const job = Object.entries(jobs).find(([each]) => each === name)?.[1];
  if (job === undefined) {
    if (name !== 'list') console.error(`NAME must be one of these (got ${name}):`);
    for (const [each, { about }] of Object.entries(jobs)) console.log(`  make ${target} NAME=${each.padEnd(14)} ${about}`);
    process.exit(name === 'list' ? 0 : 2);
  }
  // MAKEFLAGS ends with the variables of the command line.
  const variables = /(?:^| )-- (.*)/.exec(process.env['MAKEFLAGS'] ?? '')?.[1] ?? `NAME=${name}`;
  const heading = `# make ${target} ${variables}\n\nCommit ${commit()}, ${new Date().toISOString().slice(0, 10)}, ${machine()}.`;
  const run = new Run(process.env['REPORT'] || `.cache/reports/${target}-${name}.md`, heading);
  const interruption = new Promise<number>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
      process.on(signal, () => resolve(128 + constants.signals[signal]));
  });
  const finish = async (): Promise<number> => {
    try {
      await (await job.load()).main(run);
      return 0;
    } catch (error) {
      if (!run.signal.aborted) console.error(error instanceof UsageError ? error.message : error);
      return 1;
    }
  };
  const code = await Promise.race([finish(), interruption]);
  await run.end();
  if (run.problems.length > 0) run.report(`**Failed:** ${run.problems.join('; ')}`);
  if (run.hasReport) console.log(`the report is in ${run.path}`);
  // An interrupted job may still be waiting for something.
  process.exit(code || Math.min(1, run.problems.length));
}
