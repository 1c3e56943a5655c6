/** Plays every transcript, records what happens now, and updates the page that shows some of them. `git diff` shows what changed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { readTranscripts, writeTranscript } from '../test/transcripts/files.ts';
import { PAGES, redraw } from '../test/transcripts/page.ts';
import { play } from '../test/transcripts/transcript.ts';

let failures = 0;
for (const file of readTranscripts()) {
  try {
    const { text } = play(file);
    if (text !== file.text) writeTranscript(file, text);
  } catch (error) {
    failures += 1;
    console.error(String(error));
  }
}
if (failures === 0) {
  for (const page of PAGES) writeFileSync(page, redraw(readFileSync(page, 'utf8'), readTranscripts()));
}
process.exitCode = failures === 0 ? 0 : 1;
