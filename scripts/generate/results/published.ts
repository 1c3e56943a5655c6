/** The results that the docs show: those that `make evidence-docs` has copied into the repository. */
import { present } from '../../../src/base/assert.ts';
import { PUBLISHED_PARTS } from '../../../test/evidence/parts.ts';
import { PUBLISHED, Results } from '../../../test/evidence/results.ts';
import { Report } from './report.ts';

export class Published {
  /** False until all parts have passed at one commit. The pages then have no figures at all. */
  readonly #isComplete: boolean;
  readonly #results: Results;

  constructor(folder = PUBLISHED) {
    this.#results = new Results(folder);
    this.#isComplete = this.#results.missingOf(PUBLISHED_PARTS).length === 0;
  }

  reportOf(name: string): Report {
    const part = present(
      PUBLISHED_PARTS.find((each) => each.name === name),
      `${name} is a published part`,
    );
    return new Report(present(this.#results.of(part), `${name} has a result`).report);
  }

  text(describe: () => string): string {
    return `${this.#isComplete ? describe().trimEnd() : '**`make evidence` has not run.**'}\n`;
  }

  /** What `describe` makes of the part's report, and the command that reruns it. */
  section(name: string, describe: (report: Report) => string): string {
    return this.text(() => `${describe(this.reportOf(name)).trimEnd()}\n\nRerun: \`make evidence PART=${name}\``);
  }

  /** The commit and the machine of all figures. */
  get origin(): string {
    const { commit, machine } = present(PUBLISHED_PARTS[0] && this.#results.of(PUBLISHED_PARTS[0]), 'it is complete');
    return `commit \`${commit}\`, on ${machine}`;
  }
}
