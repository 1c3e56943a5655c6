/** Exempts backups from the recovery window. One of several shards first gets a hold on the files of all of them (holds.ts). */
import { present } from '../../base/assert.ts';
import { manifestName } from './archive.ts';
import type { Archive } from './archive.ts';
import { CONTENT_MARGIN_MS, Cuts } from './cut.ts';
import type { Piece } from './cut.ts';
import { epochAfter } from './find-cut.ts';
import type { Hold } from './holds.ts';
import { LogSurvey } from './log-survey.ts';
import { commonPeriods, covers } from './periods.ts';
import { foldersOf, ShardArchives } from './shard-archives.ts';
import { applyLog } from './source.ts';
import type { Manifest } from './timeline.ts';

/** A backup of several shards stays as it is while the archive doesn't cover its time. */
export async function keepBackup(archive: Archive, uid: string): Promise<void> {
  const backups = archive.timelines.flatMap((timeline) => timeline.backups);
  for (const backup of backups.filter(({ requests }) => requests.some((request) => request.uid === uid)))
    if (backup.whole && !archive.holds.has(backup)) await writeHold(archive, backup, backup.whole.timeMs);
  await archive.setKept(uid, true);
}

async function writeHold(whole: Archive, backup: Manifest, timeMs: number): Promise<void> {
  const summaries = await whole.readSummaries(backup.clusterId);
  const cuts = new Cuts(summaries);
  const found = covers(cuts.intactPeriods, timeMs) ? cuts.piecesAt(timeMs) : null;
  if (!found) return;
  const archives = new ShardArchives(whole, backup.clusterId, foldersOf(summaries));
  const pieces: Hold['pieces'][number][] = [];
  for (const piece of found) pieces.push({ ...piece, source: await shortestSource(archives, piece) });
  const hasContentElsewhere = cuts.hasContentAt(timeMs);
  const around = [{ fromMs: timeMs - CONTENT_MARGIN_MS, toMs: timeMs + CONTENT_MARGIN_MS }];
  const content = summaries
    .filter(({ number }) => number === 0 || hasContentElsewhere)
    .flatMap(({ number, histories }) =>
      histories
        .filter(({ periods }) => commonPeriods(periods, around).length > 0)
        .map(({ folder }) => ({ shard: number, folder })),
    );
  const bases = pieces.flatMap(({ folder, source }) => source.backups.map((base) => ({ folder, base })));
  const hold = { timeMs, epoch: epochAfter(summaries), hasContentElsewhere, pieces, content };
  await whole.holds.write(backup, hold, async (folder) => {
    const archive = await archives.open(folder);
    const { backups } = archive.timeline(folder);
    const fromMs = archive === whole ? timeMs : timeMs - CONTENT_MARGIN_MS;
    const base = backups.findLast((each) => each.timeMs <= fromMs) ?? backups[0];
    if (!base) throw new Error(`cannot keep backup ${backup.id}: ${archive.location}/${folder} has no backup`);
    bases.push({ folder, base });
    return archive.blobsFrom(base);
  });
  // An archiver deletes manifests, then reads the holds, and then deletes other files. So either it sees this hold, or we see the loss.
  try {
    for (const { folder, base } of bases) await (await archives.open(folder)).read(manifestName(base));
  } catch (error) {
    await whole.holds.remove(backup);
    throw error;
  }
}

async function shortestSource(archives: ShardArchives, piece: Piece): Promise<Hold['pieces'][number]['source']> {
  const source = await archives.sourceOf(piece);
  const backup = present(source.backups[0], 'a source has a backup');
  const survey = new LogSurvey(await archives.open(piece.folder), backup);
  await applyLog(survey, source);
  return { ...source, backups: [backup], segments: survey.used };
}
