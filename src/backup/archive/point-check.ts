/** A point is only as good as the files before it, which may have been written days ago. So each new point reads all of them (rule S42). */
import { manifestName, segmentName } from './archive.ts';
import type { Archive } from './archive.ts';
import { LogSurvey } from './log-survey.ts';
import type { ArchiveLog } from './log.ts';
import { reportingDamage, stateChunksOf } from './playback.ts';
import { ArchiveDamagedError, KeyMissingError } from './store.ts';
import { folderOf, isKept } from './timeline.ts';
import type { Manifest } from './timeline.ts';

/** Whether the storage has this snapshot and the log up to the index, with the right checksums. Marks the first file that is damaged. */
export async function leadsTo(archive: Archive, base: Manifest, index: number, log: ArchiveLog): Promise<boolean> {
  const [timeline, survey] = [archive.timeline(folderOf(base)), new LogSurvey(archive, base)];
  let name = manifestName(base);
  try {
    await archive.work.step(() => archive.read(name));
    await reportingDamage(name, async () => {
      for await (const _ of await stateChunksOf(archive, base)) archive.work.advance();
    });
    for (const span of survey.segments(timeline)) {
      name = segmentName(timeline.folder, span);
      await archive.work.step(() => survey.apply(span));
    }
    return survey.index >= index;
  } catch (error) {
    if (!(error instanceof ArchiveDamagedError || error instanceof KeyMissingError)) throw error;
    log.error({ event: 'archive-damaged', object: name, reason: error.message }, 'verification failed; taking a new snapshot');
    // A marked backup expires, but somebody may still put the file of a kept one back (kept-scrubber.ts).
    const mayReturn = error instanceof KeyMissingError || (name === manifestName(base) && isKept(base));
    if (!mayReturn) await archive.markDamaged(name, error.message);
    return false;
  }
}
