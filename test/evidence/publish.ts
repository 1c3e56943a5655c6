/** `make evidence-docs`: copies the results of `make evidence` into the repository, where `make generate` finds them. */
import { rmSync } from 'node:fs';
import { present } from '../../src/base/assert.ts';
import { PUBLISHED_PARTS } from './parts.ts';
import { regressions } from './regressions.ts';
import { LATEST, PUBLISHED, Results } from './results.ts';

const latest = new Results(LATEST);
if (latest.missingOf(PUBLISHED_PARTS).length > 0) {
  console.error(
    `all parts must pass at one commit, without uncommitted changes; run \`make evidence\`\n\n${latest.overview(PUBLISHED_PARTS)}`,
  );
  process.exit(1);
}
const worse = regressions(new Results(PUBLISHED), latest, PUBLISHED_PARTS);
if (worse.length === 0) console.log('no figure is a third worse than the one it replaces');
else console.log(['these figures are at least a third worse than the ones they replace:', ...worse].join('\n'));
rmSync(PUBLISHED, { recursive: true });
const published = new Results(PUBLISHED);
for (const part of PUBLISHED_PARTS) published.store(part, present(latest.of(part), 'none is missing'));
