/** The results that the docs show: those that `make evidence-docs` has copied into the repository. */
import { present } from '../../../src/base/assert.ts';
import { PARTS } from '../../../test/evidence/parts.ts';
import type { Part } from '../../../test/evidence/parts.ts';
import { PUBLISHED, Results } from '../../../test/evidence/results.ts';
import type { Result } from '../../../test/evidence/results.ts';
import { sum } from '../../../test/support/report.ts';
import { table } from '../markdown.ts';
import { Report } from './report.ts';

const REPEATED_FILES = 'Repeated after a failure';

function buildsOf({ product, productsOfRepeats = [] }: Result): readonly string[] {
  return [product, ...productsOfRepeats];
}

/** Passes only add up within one build. */
function passes(ran: readonly Result[]): string {
  const passed = ran.filter(({ outcome }) => outcome === 'passed');
  const builds = [...new Set(passed.flatMap(buildsOf))];
  if (builds.length === 0) return 'none';
  if (builds.length === 1) return `${passed.length} of ${PARTS.length} parts, all on one build`;
  const counts = builds.map((build) => passed.filter((result) => buildsOf(result).every((each) => each === build)).length);
  return `At most ${Math.max(...counts)} of ${PARTS.length} parts on any one build; the results come from ${builds.length} different builds`;
}

/** Null for a first try. */
function repeatOf({ report, earlierFailures }: Result): string | null {
  if (new Report(report).remark(REPEATED_FILES) !== null) return 'only the files that failed';
  if (earlierFailures === undefined) return null;
  return `failed ${earlierFailures === 1 ? 'once' : `${earlierFailures} times`} before on the same build`;
}

export class Published {
  readonly #results: Results;

  constructor(folder = PUBLISHED) {
    this.#results = new Results(folder);
  }

  #resultOf(name: string): Result | null {
    const part = PARTS.find((each) => each.name === name);
    return this.#results.of(present(part, `${name} is a part`));
  }

  /** Null unless the part has passed. */
  reportOf(name: string): Report | null {
    const result = this.#resultOf(name);
    return result?.outcome === 'passed' ? new Report(result.report) : null;
  }

  /** What `describe` makes of the part's report, or why there is none. */
  text(name: string, describe: (report: Report) => string): string {
    const report = this.reportOf(name);
    if (report) return describe(report);
    const result = this.#resultOf(name);
    if (result?.outcome === 'failed') return `**The part \`${name}\` failed**; its report is in \`${PUBLISHED}\`.`;
    return `**The part \`${name}\` has not run**${result ? `: it ${result.report}` : ''}.`;
  }

  /** The same with the name of the part, which reruns it. */
  section(name: string, describe: (report: Report) => string): string {
    const paragraphsOf = (report: Report): string =>
      [describe(report).trimEnd(), report.remark(REPEATED_FILES), `Rerun: \`make evidence PART=${name}\``]
        .filter((paragraph) => paragraph !== null)
        .join('\n\n');
    return `${this.text(name, paragraphsOf)}\n`;
  }

  /** The benchmarks run alone, and then the simulations beside the suites (test/evidence/run-parts.ts). */
  #duration(): string {
    const minutesOf = (kind: Part['kind']): number =>
      Math.round(sum(PARTS.filter((part) => part.kind === kind).map(({ name }) => this.#resultOf(name)?.seconds ?? 0)) / 60);
    const alone = minutesOf('benchmark');
    const together = Math.max(minutesOf('suite'), minutesOf('simulation'));
    return `${alone + together} minutes: ${alone} for the parts that run alone, and ${together} for the others`;
  }

  /** When and where the parts ran. */
  provenance(): string {
    const all = PARTS.map(({ name }) => ({ name, result: this.#resultOf(name) }));
    const ran = all.flatMap(({ result }) => (result && result.outcome !== 'not run' ? [result] : []));
    const valuesOf = (key: 'commit' | 'date' | 'machine'): readonly string[] => [...new Set(ran.map((each) => each[key]))];
    const namesOf = (outcome: Result['outcome']): string =>
      all.flatMap(({ name, result }) => ((result?.outcome ?? 'not run') === outcome ? [`\`${name}\``] : [])).join(', ') || 'none';
    const repeats = all.flatMap(({ name, result }) => {
      const repeat = result && repeatOf(result);
      return repeat ? [`\`${name}\` (${repeat})`] : [];
    });
    return table(
      ['The run', ''],
      [
        ['Passed', passes(ran)],
        ['Repeated parts', repeats.join(', ') || 'none'],
        ['Failed', namesOf('failed')],
        ['Not run', namesOf('not run')],
        [ran.length === PARTS.length ? 'Duration' : 'Duration without those', this.#duration()],
        ['Date', valuesOf('date').join(', ')],
        ['Commits', valuesOf('commit').join(', ')],
        ['Machine', valuesOf('machine').join('; ')],
      ],
    );
  }
}
