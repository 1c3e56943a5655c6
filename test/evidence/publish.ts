/** `make evidence-docs`: copies the results of `make evidence` into the repository, where `make generate` finds them. */
import { PARTS } from './parts.ts';
import { LATEST, PUBLISHED, Results } from './results.ts';

const latest = new Results(LATEST);
if (PARTS.every((part) => latest.of(part) === null)) {
  console.error(`${LATEST} has no results; run \`make evidence\` first`);
  process.exit(1);
}
latest.copyTo(new Results(PUBLISHED), PARTS);
