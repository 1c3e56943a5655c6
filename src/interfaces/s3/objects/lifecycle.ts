/** Decides what the lifecycle rules of a bucket expire. The leader uses this to find candidates, and again when it deletes them. */
import type { SpaceView } from '../../../base/space.ts';
import { objectKey, rowOf } from './records.ts';
import type { LifecycleRule, ObjectHead, ObjectName, Upload } from './records.ts';
import { countVersions } from './versions.ts';

export const DAY_MS = 86_400_000;

export interface Expiry {
  readonly atMs: number;
  readonly ruleId: string;
}

export function rulesOf(view: SpaceView, bucket: string): readonly LifecycleRule[] {
  return rowOf(view, 'lifecycles', bucket) ?? [];
}

/** As in Amazon S3, a period ends at the next midnight UTC. */
function afterDays(startMs: number, days: number | undefined): number {
  return days === undefined ? Infinity : (Math.floor(startMs / DAY_MS) + days + 1) * DAY_MS;
}

function selects(rule: LifecycleRule, key: string, { size, tags = [] }: Pick<ObjectHead, 'size' | 'tags'>): boolean {
  if (!rule.isEnabled || !key.startsWith(rule.prefix ?? '')) return false;
  if (size <= (rule.sizeAbove ?? -1) || size >= (rule.sizeBelow ?? Infinity)) return false;
  return rule.tags.every(([name, value]) => tags.some((tag) => tag[0] === name && tag[1] === value));
}

/** The earliest expiry of an object that is the latest version of its key. */
export function expiryOf(rules: readonly LifecycleRule[], key: string, head: ObjectHead): Expiry | undefined {
  if (head.isMarker || head.replacedMs !== undefined) return undefined;
  let first: Expiry | undefined;
  for (const rule of rules) {
    const atMs = rule.dateMs ?? afterDays(head.modifiedMs, rule.days);
    if (atMs < (first?.atMs ?? Infinity) && selects(rule, key, head)) first = { atMs, ruleId: rule.id };
  }
  return first;
}

export function isVersionDue(
  view: SpaceView,
  rules: readonly LifecycleRule[],
  name: ObjectName,
  head: ObjectHead,
  nowMs: number,
): boolean {
  const { replacedMs, isMarker, modifiedMs } = head;
  const selecting = rules.filter((rule) => selects(rule, name.key, head));
  if (replacedMs !== undefined) {
    const due = selecting.filter((rule) => afterDays(replacedMs, rule.noncurrentDays) <= nowMs);
    if (due.length === 0) return false;
    const latestMarkers = view.table('objects').has(Buffer.from(objectKey(name))) ? 0 : 1;
    const newer = countVersions(view, name, head) - latestMarkers;
    return due.some(({ noncurrentKept = 0 }) => newer >= noncurrentKept);
  }
  if (!isMarker) return (expiryOf(selecting, name.key, head)?.atMs ?? Infinity) <= nowMs;
  // A marker must stay while it hides other versions.
  const isDue = selecting.some(
    (rule) => rule.removesMarkers === true || (rule.dateMs ?? afterDays(modifiedMs, rule.days)) <= nowMs,
  );
  return isDue && countVersions(view, name) === 1;
}

export function isUploadDue(rules: readonly LifecycleRule[], key: string, { createdMs }: Upload, nowMs: number): boolean {
  return rules.some((rule) => afterDays(createdMs, rule.uploadDays) <= nowMs && selects(rule, key, { size: 0 }));
}
