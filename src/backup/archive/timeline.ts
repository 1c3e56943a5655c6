/**
 * What an archive contains of one generation of one cluster, and what follows from it: the times that can be restored, and the objects
 * that have expired. Within a timeline, an index always means the same committed entry. So segments may overlap, and two archivers can
 * write at once without coordination.
 */
import * as z from 'zod';
import { clusterId, generation } from '../../api/identity.ts';
import type { DeepReadonly } from '../../api/schema.ts';
import type { Generation } from '../../base/ids.ts';
import type { Period } from './periods.ts';

export const costSchema = z.object({
  /** Its snapshot, and the log since the previous backup. This and the next field are absent up to release 0.6.0. */
  uploadedBytes: z.int().optional(),
  /** Whether it was taken with a snapshot. */
  isFull: z.boolean().optional(),
});

export const manifestSchema = z.object({
  id: z.string(),
  clusterId: clusterId(),
  generation,
  /** The Backup resources that asked for it. If one of them keeps it, it doesn't expire. */
  requests: z.array(z.object({ uid: z.string(), name: z.string(), keep: z.boolean().optional() })),
  index: z.int(),
  stateHash: z.string(),
  /** That of the leader's content; absent up to release 0.5.0, and below feature level 4. */
  digest: z.string().optional(),
  timeMs: z.int(),
  verifiedAtMs: z.int(),
  keys: z.int(),
  /** How many blobs it refers to; absent in release 0.2.0. */
  blobs: z.int().optional(),
  parts: z.int(),
  /** Of the snapshot that a restore starts from. */
  bytes: z.int(),
  ...costSchema.shape,
  /** The key that encrypts it and the log after it; absent up to release 0.6.0. */
  keyId: z.string().optional(),
  /** Set if it has no snapshot of its own: the one that it was verified with, and the size of the log since. */
  point: z.object({ baseId: z.string(), logBytes: z.int() }).optional(),
  /** With several shards: the time that its requests stand for, and the sums of all shards' backups. */
  whole: z.object({ timeMs: z.int(), keys: z.int(), bytes: z.int(), ...costSchema.shape }).optional(),
});
/** Describes a backup. It is written last, after its state was restored from the archive and verified. */
export type Manifest = DeepReadonly<z.output<typeof manifestSchema>>;

export const checkSchema = z.object({ nextAtMs: z.number(), damage: z.string().optional() });
/** When a kept backup is next restored as a test, and why the last such restore has failed. */
export type Check = DeepReadonly<z.output<typeof checkSchema>>;

/** The entries from `after + 1` to `last`. Every write that was acknowledged by `throughMs` has an index of at most `last`. */
export interface Span {
  readonly after: number;
  readonly last: number;
  readonly throughMs: number;
  /** The entries of this segment may refer to chunks, which are archived after it. */
  readonly hasObjects?: boolean | undefined;
}

export interface Timeline {
  readonly folder: string;
  /** Those with a snapshot, oldest first. */
  readonly backups: readonly Manifest[];
  /** The other backups, as far as a snapshot and the log lead to them. */
  readonly points?: readonly Manifest[];
  /** Ordered by `after`. */
  readonly segments: readonly Span[];
  /** The archive has all chunks of every state from `after` to `last`. */
  readonly complete?: readonly Span[];
}

export function byAge(left: Manifest, right: Manifest): number {
  return left.index - right.index || left.timeMs - right.timeMs;
}

/** With and without a snapshot, oldest first. */
export function allBackupsOf({ backups, points = [] }: Timeline): readonly Manifest[] {
  return [...backups, ...points].sort(byAge);
}

/** The snapshot from which a restore of this point starts. */
export function baseOf({ backups }: Timeline, point: Manifest): Manifest | undefined {
  return backups.findLast(({ index, timeMs }) => index <= point.index && timeMs <= point.timeMs);
}

export function isKept({ requests }: Manifest): boolean {
  return requests.some(({ keep }) => keep === true);
}

export function folderOf(cluster: { readonly clusterId: string; readonly generation: Generation }): string {
  return `${cluster.clusterId}/${cluster.generation.number}-${cluster.generation.id}`;
}

/** The number of the generation; null if the folder belongs to another cluster. */
export function generationIn(folder: string, cluster: string): number | null {
  return folder.startsWith(`${cluster}/`) ? Number.parseInt(folder.slice(cluster.length + 1)) : null;
}

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

/** The index decides first: between entries, the leader's time follows the clocks, which can be set back. */
export function endsLater(span: Span, than: Omit<Span, 'after'>): boolean {
  return span.last === than.last ? span.throughMs > than.throughMs : span.last > than.last;
}

/** Joins segments into the longest spans without a missing entry. */
export function runsOf({ segments }: Pick<Timeline, 'segments'>): readonly Span[] {
  const runs: Span[] = [];
  for (const segment of segments) {
    const run = runs.at(-1);
    if (!run || segment.after > run.last) runs.push(segment);
    else if (endsLater(segment, run)) runs[runs.length - 1] = { ...segment, after: run.after };
  }
  return runs;
}

/** Drops the segments whose chunks may not be archived yet. A backup is only written after its chunks. */
export function restorablePart(timeline: Timeline): Timeline {
  const { backups, segments, complete = [] } = timeline;
  if (!segments.some(({ hasObjects }) => hasObjects)) return timeline;
  const spans = [...complete, ...backups.map(({ index }) => ({ after: index, last: index, throughMs: 0 }))];
  const runs = runsOf({ segments: spans.sort((left, right) => left.after - right.after) });
  const isComplete = (index: number): boolean => runs.some(({ after, last }) => after <= index && index <= last);
  return { ...timeline, segments: segments.filter(({ hasObjects, last }) => hasObjects !== true || isComplete(last)) };
}

/** Drops the points that lack a snapshot or a piece of the log, and those that have got their own snapshot since. */
export function restorablePoints(timeline: Timeline, points: readonly Manifest[]): readonly Manifest[] {
  const runs = points.length === 0 ? [] : runsOf(restorablePart(timeline));
  return points.filter((point) => {
    const base = baseOf(timeline, point);
    if (!base || timeline.backups.some(({ id }) => id === point.id)) return false;
    return base.index === point.index || runs.some(({ after, last }) => after <= base.index && point.index <= last);
  });
}

/** Whether the archive has log after the newest backup that cannot be applied, because entries before it are missing. */
export function endsWithGap(timeline: Timeline): boolean {
  return (runsOf(timeline).at(-1)?.after ?? 0) > (timeline.backups.at(-1)?.index ?? 0);
}

/** The last time that can be restored, if the log continues after a gap that no backup has ended yet. */
export function openGapMs(timeline: Timeline): number | undefined {
  return endsWithGap(timeline) ? periodsOf(timeline).at(-1)?.toMs : undefined;
}

/** The periods that can be restored, oldest first. */
export function periodsOf(timeline: Timeline): readonly Period[] {
  const runs = runsOf(restorablePart(timeline));
  const periods: Period[] = [];
  let reachedIndex = -1;
  for (const { index, timeMs } of timeline.backups) {
    const run = runs.find(({ after, last }) => after <= index && index <= last);
    const continued = index <= reachedIndex ? periods.pop() : undefined;
    reachedIndex = run?.last ?? index;
    // Like a snapshot, a point has the time of its last entry, which can be just after that of its segment.
    const pointMs = timeline.points?.findLast((point) => point.index === reachedIndex)?.timeMs ?? 0;
    periods.push({ fromMs: continued?.fromMs ?? timeMs, toMs: Math.max(timeMs, pointMs, run?.throughMs ?? 0) });
  }
  return periods;
}

/**
 * What no restore to `startMs` or later needs. The newest snapshot before that time is the base of the window, so it stays, with all the log after it.
 * @param isSuperseded a later generation has a verified backup
 */
export function expiredIn(timeline: Timeline, startMs: number, isSuperseded: boolean): Pick<Timeline, 'backups' | 'segments'> {
  const { backups, segments } = timeline;
  const old = segments.filter(({ throughMs }) => throughMs < startMs);
  if (isSuperseded && old.length === segments.length && backups.every(({ timeMs }) => timeMs < startMs)) return timeline;
  // A hostile member can backdate `timeMs`, but `verifiedAtMs` comes from the archiver's own clock.
  const base = backups.findLast(({ timeMs, verifiedAtMs }) => Math.max(timeMs, verifiedAtMs) <= startMs) ?? backups[0];
  if (!base) return { backups: [], segments: old };
  return { backups: backups.slice(0, backups.indexOf(base)), segments: old.filter(({ last }) => last <= base.index) };
}
