/** The files that show results of `make evidence`. */
import { pageWith } from '../markdown.ts';
import { evidenceFigures } from './evidence.ts';
import { headline } from './headline.ts';
import { performanceFigures } from './performance.ts';
import { Published } from './published.ts';

export function resultFiles(published = new Published()): readonly (readonly [path: string, content: string])[] {
  const origin = published.text(() => `All figures come from ${published.origin}.`);
  return [
    pageWith('docs/how-it-works/evidence.md', { origin, ...evidenceFigures(published) }),
    pageWith('docs/how-it-works/performance.md', { origin, ...performanceFigures(published) }),
    pageWith('README.md', { headline: published.text(() => headline(published)) }),
  ];
}
