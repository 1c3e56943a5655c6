/** The leader's passes over the buckets that have lifecycle rules. It only proposes candidates; the state machine checks each one again. */
import type { SpaceView } from '../../../base/space.ts';
import { DAY_MS, isUploadDue, isVersionDue } from '../objects/lifecycle.ts';
import { listPage } from '../objects/listing.ts';
import type { ListedRow } from '../objects/listing.ts';
import { EXPIRED_PER_OPERATION_MAX } from '../objects/operations.ts';
import type { ObjectOperation } from '../objects/operations.ts';
import { firstOf, headIn, rowOf, rowsOf, SEPARATOR } from '../objects/records.ts';
import type { LifecycleRule, Upload } from '../objects/records.ts';
import { versionIdOf } from '../objects/versions.ts';
import type { ObjectSpace } from './object-space.ts';

/** A pass also starts at midnight UTC, when periods end, and after rules have changed. */
export const LIFECYCLE_PAUSE_MS = 600_000;
const ROWS_PER_STEP_MAX = 256;
/** An operation takes no further version once its rows have this size, which stands for about 1,000 blobs. */
const EXPIRED_ROW_BYTES_MAX = 64 * 1024;

interface Cursor {
  readonly bucket: string;
  readonly listed: 'versions' | 'uploads';
  readonly after: string;
}

interface Log extends Pick<ObjectSpace, 'write'> {
  readonly service: Pick<ObjectSpace['service'], 'isLeader' | 'timeMs'>;
}

const START: Cursor = { bucket: '', listed: 'versions', after: '' };

export class LifecycleUpkeep {
  readonly #space: Log;
  /** Null between passes. */
  #cursor: Cursor | null = null;
  #lastPass = { nextAtMs: 0, ruleChanges: 0 };

  constructor(space: Log) {
    this.#space = space;
  }

  /** Resolves with true if the pass has more steps. A step that fails is repeated. @throws ObjectsError */
  async step(view: SpaceView): Promise<boolean> {
    const { isLeader, timeMs: nowMs } = this.#space.service;
    if (!isLeader || nowMs === null) return false;
    const cursor = (this.#cursor ??= this.#maybeStartPass(view, nowMs));
    const [found] = cursor ? firstOf(rowsOf(view, 'lifecycles', '', cursor.bucket), 1) : [];
    if (!cursor || !found) {
      this.#cursor = null;
      return false;
    }
    const [bucket, rules] = found;
    const { listed, after } = bucket === cursor.bucket ? cursor : START;
    const { rows, next } = listPage(view, listed, { bucket, prefix: '', delimiter: '', after, countMax: ROWS_PER_STEP_MAX });
    const page = { bucket, rules, rows, nowMs };
    for (const operation of listed === 'versions' ? dueVersions(view, page) : dueUploads(page))
      await this.#space.write(operation);
    if (next) this.#cursor = { bucket, listed, after: next.key + SEPARATOR + next.id };
    else this.#cursor = listed === 'versions' ? { bucket, listed: 'uploads', after: '' } : { ...START, bucket: `${bucket}\0` };
    return true;
  }

  #maybeStartPass(view: SpaceView, nowMs: number): Cursor | null {
    const ruleChanges = rowOf(view, 'counters', 'lifecycle') ?? 0;
    if (nowMs < this.#lastPass.nextAtMs && ruleChanges === this.#lastPass.ruleChanges) return null;
    this.#lastPass = { nextAtMs: Math.min(nowMs + LIFECYCLE_PAUSE_MS, (Math.floor(nowMs / DAY_MS) + 1) * DAY_MS), ruleChanges };
    return START;
  }
}

interface Page {
  readonly bucket: string;
  readonly rules: readonly LifecycleRule[];
  readonly rows: readonly ListedRow[];
  readonly nowMs: number;
}

function dueVersions(view: SpaceView, { bucket, rules, rows, nowMs }: Page): readonly ObjectOperation[] {
  const batches: { bytes: number; readonly versions: { key: string; versionId: string; modifiedMs: number }[] }[] = [];
  for (const { key, value } of rows) {
    const head = headIn(value);
    if (!isVersionDue(view, rules, { bucket, key }, head, nowMs)) continue;
    let batch = batches.at(-1);
    if (!batch || batch.versions.length === EXPIRED_PER_OPERATION_MAX || batch.bytes >= EXPIRED_ROW_BYTES_MAX)
      batches.push((batch = { bytes: 0, versions: [] }));
    batch.versions.push({ key, versionId: versionIdOf(head), modifiedMs: head.modifiedMs });
    batch.bytes += value.length;
  }
  return batches.map(({ versions }) => ({ type: 'expire-versions', bucket, versions }));
}

function dueUploads({ bucket, rules, rows, nowMs }: Page): readonly ObjectOperation[] {
  return rows
    .filter(({ key, value }) => isUploadDue(rules, key, JSON.parse(value.toString()) as Upload, nowMs))
    .map(({ key, id }) => ({ type: 'expire-upload', bucket, key, uploadId: id }));
}
