/**
 * Checks where the acknowledged writes are: in the archive at every time that the status offers (S20), and at its end when the operator
 * stops the members or deletes them (S29). Restores take no virtual time, so they run at the end, on copies of the storage.
 */
import { restore } from '../../src/backup/archive/restore.ts';
import { errorMessage } from '../../src/base/error-message.ts';
import type { StateMachine } from '../../src/storage/keyspace/state-machine.ts';
import { field } from '../support/model-api.ts';
import type { Bucket } from './companions/bucket.ts';
import { textOf } from './scene.ts';
import type { Write } from './writer.ts';

/** Status has whole seconds. */
const ROUNDING_MS = 1000;

interface Promised {
  readonly what: string;
  readonly bucket: Bucket;
  readonly location: string;
  readonly clusterId: string;
  /** Undefined: the end of the archive. */
  readonly timeMs: number | undefined;
  readonly writes: readonly Write[];
}

export function keysOf(state: StateMachine): ReadonlySet<string> {
  return new Set([...state.contents()].map(({ key }) => key.toString()));
}

/** The edges of the periods in `status.backup`, and the middle of each. */
export function offeredTimes(backup: unknown): readonly number[] {
  const timeOf = (object: unknown, name: string): number => Date.parse(textOf(field(object, name)));
  const gaps = (field(backup, 'gaps') ?? []) as readonly unknown[];
  const edges = [
    timeOf(backup, 'earliestRecoverableTime'),
    // An open gap begins where the last period ends.
    ...gaps.filter((gap) => field(gap, 'to') !== undefined).flatMap((gap) => [timeOf(gap, 'from'), timeOf(gap, 'to')]),
    timeOf(backup, 'latestRecoverableTime'),
  ];
  if (edges.some(Number.isNaN)) return [];
  return edges.flatMap((edge, at) => (at % 2 === 0 ? [edge, Math.floor((edge + (edges[at + 1] ?? edge)) / 2)] : [edge]));
}

/** @param writes all that the restored cluster has ever been sent */
export function checkRestored(keys: ReadonlySet<string>, writes: readonly Write[], timeMs = Infinity): string | null {
  const isDue = ({ acknowledgedAtMs = Infinity, droppedAtMs = Infinity }: Write): boolean =>
    acknowledgedAtMs < timeMs - ROUNDING_MS && (droppedAtMs === Infinity || timeMs < droppedAtMs);
  const missing = writes.find((write) => isDue(write) && !keys.has(write.key));
  if (missing) return `it lacks ${missing.key}`;
  const early = writes.find(({ key, sentAtMs }) => sentAtMs > timeMs + ROUNDING_MS && keys.has(key));
  return early ? `it has the later write ${early.key}` : null;
}

export class ArchivePromises {
  readonly #promised: Promised[] = [];
  readonly #offered = new Set<string>();

  get count(): number {
    return this.#promised.length;
  }

  /** The status has been written. */
  offered(status: unknown, archive: Omit<Promised, 'what' | 'clusterId' | 'timeMs'>): void {
    const [backup, clusterId] = [field(status, 'backup'), textOf(field(status, 'clusterId'))];
    const offer = JSON.stringify([archive.location, clusterId, offeredTimes(backup)]);
    if (this.#offered.has(offer) || clusterId === '') return;
    this.#offered.add(offer);
    const bucket = archive.bucket.copy();
    for (const timeMs of new Set(offeredTimes(backup))) {
      const what = `S20: the status offers ${new Date(timeMs).toISOString()}`;
      this.#promised.push({ ...archive, bucket, what, clusterId, timeMs });
    }
  }

  /** The operator has stopped the members, or has begun to delete them. */
  finished(event: string, clusterId: string, archive: Omit<Promised, 'what' | 'clusterId' | 'timeMs'>): void {
    const writes = archive.writes.map((write) => ({ ...write }));
    const what = `${event}, so the archive needs all writes`;
    this.#promised.push({ ...archive, bucket: archive.bucket.copy(), writes, what, clusterId, timeMs: undefined });
  }

  /** Describes the first promise that the archive didn't keep. */
  async check(): Promise<string | null> {
    for (const { what, bucket, location, clusterId, timeMs, writes } of this.#promised) {
      const breach = await restore(bucket.archiveAt(location), { clusterId, timeMs }).then(
        ({ state }) => checkRestored(keysOf(state), writes, timeMs),
        errorMessage,
      );
      if (breach !== null) return `${what}, but ${breach}`;
    }
    return null;
  }
}
