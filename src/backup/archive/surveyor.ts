/** Finds out whether a restore would repeat an earlier one, and so drop what the archive has received since (S29). It only reads. */
import type { ArchiverReport, Repetition } from '../../api/archiver-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import { CHUNK_PAGES_MAX } from './archive.ts';
import type { Archive, LockedBackup } from './archive.ts';
import type { RestoreTarget } from './choose-backup.ts';
import { findCut } from './find-cut.ts';
import type { ArchiveLog } from './log.ts';
import { timeText } from './timeline.ts';

const RETRY_MS = 5000;
/** The last cluster may still be running elsewhere. */
const REFRESH_MS = 60_000;

export interface SurveyorParts {
  /** The one that the new cluster would continue. */
  readonly archive: Archive;
  /** As in origins.ts. */
  readonly request: string;
  /** What the request names in this archive. Empty if it names another archive. */
  readonly target: RestoreTarget;
  readonly clock: Clock;
  readonly log: ArchiveLog;
}

/** Null if no cluster in the archive can have come from the request. */
export async function findRepetition(archive: Archive, request: string, target: RestoreTarget): Promise<Repetition | null> {
  const [ends, origins] = [await endsOfClusters(archive), await archive.origins.list()];
  const [last] = [...ends].sort(([, left], [, right]) => right - left);
  if (last === undefined) return null;
  const found = { lastClusterId: last[0], lastTime: timeText(last[1]) };
  if (origins.some((origin) => origin.request === request)) return { ...found, isCertain: true };
  // Releases up to 0.6.0 recorded no origins. Any of their clusters may have come from a point before its end.
  const unknown = [...ends].filter(([id]) => !origins.some(({ clusterId }) => clusterId === id));
  if (unknown.length === 0) return null;
  const cut = (target.timeMs ?? target.backup ?? target.clusterId) === undefined ? null : await findCut(archive, target);
  const isSuspect = unknown.some(([id, endMs]) => cut === null || (id !== cut.backup.clusterId && endMs > cut.timeMs));
  return isSuspect ? { ...found, isCertain: false } : null;
}

/** By cluster ID: when it last wrote. That needs no keys. */
async function endsOfClusters(archive: Archive): Promise<ReadonlyMap<string, number>> {
  const locked: LockedBackup[] = [];
  await archive.refresh(undefined, (backup) => locked.push(backup), CHUNK_PAGES_MAX);
  const ends = new Map<string, number>();
  const note = (folder: string, timeMs: number): void => {
    const id = folder.slice(0, folder.indexOf('/'));
    ends.set(id, Math.max(timeMs, ends.get(id) ?? 0));
  };
  for (const { folder, startedAtMs } of locked) note(folder, startedAtMs);
  for (const { folder, backups, segments } of archive.timelines) {
    for (const { timeMs } of backups) note(folder, timeMs);
    for (const { throughMs } of segments) note(folder, throughMs);
  }
  return ends;
}

export class Surveyor {
  readonly #parts: SurveyorParts;
  #report: ArchiverReport = { task: 'survey', problem: null };

  constructor(parts: SurveyorParts) {
    this.#parts = parts;
  }

  report(): ArchiverReport {
    return this.#report;
  }

  async run(signal: AbortSignal): Promise<void> {
    do this.#report = await this.#survey();
    while (await pause(this.#parts.clock, this.#report.problem === null ? REFRESH_MS : RETRY_MS, signal));
  }

  async #survey(): Promise<ArchiverReport> {
    const { archive, request, target, log } = this.#parts;
    try {
      const repetition = await findRepetition(archive, request, target);
      log.info({ event: 'archive-surveyed', repetition }, 'checked the archive for an earlier restore of the same data');
      return { task: 'survey', problem: null, repetition };
    } catch (error) {
      const reason = errorMessage(error);
      log.error({ event: 'survey-failed', reason }, 'failed to check the archive; retrying');
      return { task: 'survey', problem: reason };
    }
  }
}
