/** `make evidence-docs`: copies the results of `make evidence` into the repository, where `make generate` finds them. */
import { PARTS } from './parts.ts';
import { regressions } from './regressions.ts';
import { LATEST, PUBLISHED, Results } from './results.ts';

const latest = new Results(LATEST);
if (PARTS.every((part) => latest.of(part) === null)) {
  console.error(`${LATEST} has no results; run \`make evidence\` first`);
  process.exit(1);
}
const published = new Results(PUBLISHED);
const worse = regressions(published, latest, PARTS);
if (worse.length === 0) console.log('no figure is a third worse than the one it replaces');
else console.log(['these figures are at least a third worse than the ones they replace:', ...worse].join('\n'));
latest.copyTo(published, PARTS);
