/** The files that lead to one state of one shard, and how a restore reads them. */
import { present } from '../../base/assert.ts';
import type { SlotRange } from '../../base/slots.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Archive } from './archive.ts';
import type { Playback } from './playback.ts';
import { ArchiveDamagedError } from './store.ts';
import { baseOf, restorablePart, runsOf } from './timeline.ts';
import type { Manifest, Span, Timeline } from './timeline.ts';

export interface Source {
  /** The backup to start from. If its snapshot is damaged, the next one is used. */
  readonly backups: readonly Manifest[];
  readonly segments: readonly Span[];
  /** The state has no entry after this time or this index. Null for no limit. */
  readonly untilMs: number | null;
  readonly lastIndex: number | null;
}

/** Builds a state from a backup and the log, in this process (replay.ts) or in the member that is restored (relay.ts). */
export interface StateBuilder extends Playback {
  /** The result has at least the settings and the objects. The keys of `slots` are either in it, or already in the member. */
  finish(slots: readonly SlotRange[]): Promise<StateMachine>;
}

/** @throws ArchiveDamagedError */
export type LoadBackup = (archive: Archive, backup: Manifest) => Promise<StateBuilder>;

/** Pass the same value to each attempt, so that it continues with the segment at which the storage failed. */
export interface RestoreProgress {
  unfinished: { readonly goal: string; readonly builder: StateBuilder } | null;
}

/** Earlier backups from which the log leads to this one can replace it. */
export function sourceAfter(timeline: Timeline, backup: Manifest, untilMs: number | null, lastIndex: number | null): Source {
  const { segments } = restorablePart(timeline);
  const { after = backup.index } = runsOf({ segments }).find(({ last }) => last >= backup.index) ?? {};
  const earlier = timeline.backups.slice(0, timeline.backups.indexOf(backup)).filter(({ index }) => index >= after);
  return { backups: [backup, ...earlier.reverse()], segments, untilMs, lastIndex };
}

/** Exactly this backup. */
export function sourceOfBackup(timeline: Timeline, backup: Manifest): Source {
  if (!backup.point) return { backups: [backup], segments: [], untilMs: null, lastIndex: null };
  return sourceAfter(timeline, present(baseOf(timeline, backup), 'a listed point has a snapshot'), null, backup.index);
}

export async function readSource(
  archive: Archive,
  source: Source,
  load: LoadBackup,
  progress: RestoreProgress = { unfinished: null },
): Promise<StateBuilder> {
  const goal = `${source.backups[0]?.id} ${source.untilMs} ${source.lastIndex}`;
  let builder = progress.unfinished?.goal === goal ? progress.unfinished.builder : null;
  progress.unfinished = null;
  builder ??= await firstIntact(archive, source.backups, load);
  try {
    await applyLog(builder, source);
  } catch (error) {
    if (builder.isUsable && !(error instanceof ArchiveDamagedError)) progress.unfinished = { goal, builder };
    throw error;
  }
  return builder;
}

async function firstIntact(archive: Archive, backups: readonly Manifest[], load: LoadBackup): Promise<StateBuilder> {
  let damage = new ArchiveDamagedError(archive.location, 'a backup is missing');
  for (const backup of backups) {
    try {
      return await load(archive, backup);
    } catch (error) {
      if (!(error instanceof ArchiveDamagedError)) throw error;
      damage = error;
    }
  }
  throw damage;
}

/** Reads on to the first later entry, because a clock that was ahead makes the state look complete too early. */
export async function applyLog(playback: Playback, source: Source): Promise<void> {
  const untilMs = source.untilMs ?? Infinity;
  for (const span of playback.segments(source)) {
    const { index, throughMs } = playback;
    if (index === source.lastIndex) return;
    const looksComplete = Math.min(throughMs, span.throughMs) >= untilMs;
    if (looksComplete && span.last === index) continue;
    try {
      if (!(await playback.work.step(() => playback.apply(span, untilMs, source.lastIndex ?? Infinity)))) return;
    } catch (error) {
      // The time just before a damaged segment must stay restorable.
      if (looksComplete && playback.isUsable && error instanceof ArchiveDamagedError) return;
      throw error;
    }
  }
}
