/**
 * Gives a point a snapshot of its own before it is kept. It then needs no earlier files, which have data that was deleted before its time,
 * and which release 0.6.0 would let expire.
 */
import type { Clock } from '../../base/clock.ts';
import { blobPages } from '../../interfaces/s3/objects/contents.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { manifestName } from './archive.ts';
import type { Archive } from './archive.ts';
import { writeOwnSnapshot } from './own-snapshot.ts';
import { reportingDamage } from './playback.ts';
import type { Snapshot } from './playback.ts';
import { Replay, replayHere } from './replay.ts';
import { readSource, sourceOfBackup } from './source.ts';
import { checkState } from './state-checks.ts';
import { ArchiveDamagedError } from './store.ts';
import { baseOf, folderOf } from './timeline.ts';
import type { Manifest } from './timeline.ts';
import type { Verifier } from './verifier.ts';

/** Each attempt restores all data. */
const RETRY_MS = 5 * 60_000;

export class PointKeeper {
  readonly #clock: Clock;
  readonly #verifier: Pick<Verifier, 'withSecondState'>;
  #failure: { readonly atMs: number; readonly error: unknown } | null = null;

  constructor(clock: Clock, verifier: Pick<Verifier, 'withSecondState'>) {
    [this.#clock, this.#verifier] = [clock, verifier];
  }

  /** Does nothing unless the backup of this request is a point. */
  async giveSnapshot(archive: Archive, uid: string): Promise<void> {
    const points = archive.timelines.flatMap((timeline) => timeline.points ?? []);
    for (const point of points.filter(({ requests }) => requests.some((request) => request.uid === uid))) {
      if (this.#failure && this.#clock.monotonicMs() - this.#failure.atMs < RETRY_MS) throw this.#failure.error;
      await this.#replace(archive, point).catch((error: unknown) => {
        this.#failure = { atMs: this.#clock.monotonicMs(), error };
        throw error;
      });
    }
  }

  /** The new manifest has the same ID, and so hides the point. */
  async #replace(archive: Archive, point: Manifest): Promise<void> {
    const { id, clusterId, generation, index, timeMs } = point;
    const base = baseOf(archive.timeline(folderOf(point)), point);
    let restored: Snapshot;
    try {
      const snapshot = await this.#verifier.withSecondState(async () =>
        writeOwnSnapshot(archive, await stateOf(archive, point), { id, clusterId, generation, index, timeMs }),
      );
      restored = await this.#verifier.withSecondState(async () => {
        const { objects } = await Replay.of(archive, snapshot);
        return { ...snapshot, blobs: await archive.work.step(() => archive.writeUsed(snapshot, blobPages(objects))) };
      });
    } catch (error) {
      await archive.discardSnapshot(point);
      throw error;
    }
    if (base) await archive.work.step(() => archive.copyUnused(base, point));
    const withUpload = <Cost extends Pick<Manifest, 'uploadedBytes'>>(cost: Cost): Cost => ({
      ...cost,
      uploadedBytes: (cost.uploadedBytes ?? 0) + restored.bytes,
    });
    const manifest = withUpload({ ...point, ...restored, point: undefined, whole: point.whole && withUpload(point.whole) });
    await archive.work.step(() => archive.writeManifest(manifest));
  }
}

/** A point that can't be restored is marked, or its files would never expire. */
async function stateOf(archive: Archive, point: Manifest): Promise<StateMachine> {
  try {
    const builder = await readSource(archive, sourceOfBackup(archive.timeline(folderOf(point)), point), replayHere);
    const state = await builder.finish([]);
    await reportingDamage(manifestName(point), async () => checkState(state, point.index, point.stateHash));
    return state;
  } catch (error) {
    if (error instanceof ArchiveDamagedError) await archive.markDamaged(manifestName(point), error.message);
    throw error;
  }
}
