/** The stored result of each part, and the page that sums them up. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { table } from '../support/report.ts';
import type { Part } from './parts.ts';

export const LATEST = '.cache/evidence';
/** The results that the docs show. */
export const PUBLISHED = 'test/evidence/results';

/** What a result is valid for. */
export interface Circumstances {
  readonly commit: string;
  readonly machine: string;
}

export interface Result extends Circumstances {
  readonly command: string;
  readonly outcome: 'passed' | 'failed' | 'not run';
  readonly date: string;
  readonly seconds: number;
  /** In Markdown. For a part that didn't run, the reason. */
  readonly report: string;
  /** How many earlier runs of the part failed at the same commit. */
  readonly earlierFailures?: number;
}

/** Otherwise the name doesn't say which code has run. */
export function isClean(commit: string): boolean {
  return /^[\da-f]+$/.test(commit);
}

export class Results {
  readonly folder: string;

  constructor(folder: string) {
    this.folder = folder;
    mkdirSync(folder, { recursive: true });
  }

  /** Null if the part has none with its present command. */
  of(part: Part): Result | null {
    const result = this.withAnyCommand(part);
    return result?.command === part.command ? result : null;
  }

  withAnyCommand({ name }: Part): Result | null {
    const path = `${this.folder}/${name}.json`;
    return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Result) : null;
  }

  hasPassed(part: Part, { commit, machine }: Circumstances): boolean {
    const result = this.of(part);
    return result?.outcome === 'passed' && isClean(commit) && result.commit === commit && result.machine === machine;
  }

  /** An interruption leaves the previous result. */
  store({ name }: Part, result: Result): void {
    const path = `${this.folder}/${name}.json`;
    writeFileSync(`${path}.part`, `${JSON.stringify(result, null, 2)}\n`);
    renameSync(`${path}.part`, path);
  }

  /** The parts that keep these results from being those of one run: all must have passed at one commit, on one machine. */
  missingOf(parts: readonly Part[]): readonly Part[] {
    const first = parts.map((part) => this.of(part)).find((result) => result !== null);
    return parts.filter((part) => !first || !this.hasPassed(part, first));
  }

  overview(parts: readonly Part[]): string {
    const rows = parts.map((part) => {
      const result = this.of(part);
      const outcome = result?.outcome === 'not run' ? `not run: ${result.report}` : (result?.outcome ?? 'not run');
      const ran = result?.outcome === 'not run' ? null : result;
      const failures = result?.earlierFailures ? ` (earlier failures: ${result.earlierFailures})` : '';
      return [
        part.name,
        `\`make ${part.command}\``,
        outcome + failures,
        ran ? (ran.seconds / 60).toFixed(1) : '',
        ran?.commit ?? '',
      ];
    });
    return table(['part', 'command', 'outcome', 'minutes', 'commit'], rows);
  }

  writePage(parts: readonly Part[]): void {
    const reports = parts.flatMap((part) => {
      const result = this.of(part);
      if (result === null || result.outcome === 'not run') return [];
      return [`## ${part.name}`, `Commit ${result.commit}, ${result.date}, ${result.machine}.`, result.report];
    });
    writeFileSync(`${this.folder}/README.md`, `${['# Evidence', this.overview(parts), ...reports].join('\n\n')}\n`);
  }
}
