/** Draws transcripts as diagrams on the pages that explain the protocols. */
import { readdirSync } from 'node:fs';
import { present } from '../../src/base/assert.ts';
import { drawSequence } from './diagram.ts';
import type { TranscriptFile } from './files.ts';
import { play } from './transcript.ts';

/** Pages that may contain diagrams. */
export const PAGES: readonly string[] = readdirSync('docs/how-it-works').map((name) => `docs/how-it-works/${name}`);

/** Updates the diagrams of a page. Each follows a paragraph that ends with a link to its transcript and a full stop. */
export function redraw(page: string, files: readonly TranscriptFile[]): string {
  return page.replaceAll(
    /(\]\([./]*(test\/transcripts\/[^)]+)\)\.\n\n```mermaid\n)[^`]*```/g,
    (_, start: string, path: string) => {
      const file = present(
        files.find((each) => each.path === path),
        `there is a transcript ${path}`,
      );
      return `${start}${drawSequence(play(file).recorded)}\n\`\`\``;
    },
  );
}
