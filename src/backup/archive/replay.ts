/** Data that is rebuilt from the archive alone, in this process. */
import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { StateMachineRestorer } from '../../storage/keyspace/state-machine.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { storedBlob } from '../../interfaces/s3/objects/machine.ts';
import type { Blob } from '../../interfaces/s3/objects/records.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { SpaceView } from '../../base/space.ts';
import { CATALOG } from '../../catalog.ts';
import { withCurrentHead } from '../../old-data/snapshot-head.ts';
import { manifestName } from './archive.ts';
import type { Archive, ArchivedEntry } from './archive.ts';
import { Playback, reportingDamage, stateChunksOf } from './playback.ts';
import type { Snapshot } from './playback.ts';
import type { LoadBackup, StateBuilder } from './source.ts';
import { checkFeatureLevel, checkState } from './state-checks.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';
import { ContentDigests } from './content-digests.ts';
import { scratchCooler } from '../scratch-cooler.ts';

/** The archiver must keep reading the log and answering probes meanwhile. */
const BYTES_PER_TURN = 64 * 1024;

export const replayHere: LoadBackup = (archive, backup) => Replay.of(archive, backup, true);

export class Replay extends Playback implements StateBuilder {
  readonly state: StateMachine;
  /** Of the log that was applied to the backup. */
  readonly logSize = { bytes: 0, steps: 0, files: 0 };
  /** The blobs that the last segment has stored, including those that it has deleted again. */
  newBlobs: Blob[] = [];
  /** Called after each entry. */
  onEntry: ((entry: ArchivedEntry) => void) | null = null;

  /** Null unless this is a verification. */
  readonly #digests: ContentDigests | null;
  readonly #cooler = scratchCooler();

  private constructor(archive: Archive, backup: Snapshot, state: StateMachine, digests: ContentDigests | null = null) {
    super(archive, backup);
    this.#digests = digests;
    this.state = state;
    this.throughMs = Math.max(backup.timeMs, state.timeMs);
  }

  /**
   * @param isVerified the archiver has already compared this snapshot with its restored state, so its checksums are enough
   * @throws ArchiveDamagedError unless the result is exactly the state that the leader had
   */
  static async of(archive: Archive, backup: Snapshot, isVerified = false): Promise<Replay> {
    return reportingDamage(manifestName(backup), async () => {
      const chunks = withCurrentHead(await stateChunksOf(archive, backup));
      const restorer = new StateMachineRestorer(CATALOG, scratchPages());
      const [saved, restored] = [createHash('sha256'), createHash('sha256')];
      const cooler = scratchCooler();
      for await (const chunk of chunks) {
        if (!isVerified) saved.update(chunk);
        restorer.push(chunk);
        await cooler.cool(restorer.keyspace);
        await nextTurn();
      }
      const state = restorer.finish();
      checkState(state, backup.index, backup.stateHash);
      if (isVerified) return new Replay(archive, backup, state);
      // The snapshot contains its state hash, so that alone says nothing about the keys. But equal states have equal bytes.
      for (const chunk of state.chunks({ isReusing: true })) {
        restored.update(chunk);
        archive.work.advance();
        await nextTurn();
      }
      if (!saved.digest().equals(restored.digest())) throw new MalformedBytesError('the restored data differs from the snapshot');
      const digests = new ContentDigests(state, nextTurn);
      if (backup.digest !== undefined) await digests.expect(backup.digest, () => archive.work.advance());
      return new Replay(archive, backup, state, digests);
    });
  }

  get objects(): SpaceView {
    return this.state.spaces.view('objects');
  }

  async finish(): Promise<StateMachine> {
    return this.state;
  }

  protected async applyEntries(entries: readonly ArchivedEntry[]): Promise<void> {
    checkFeatureLevel(this.state);
    const { logSize } = this;
    let pausedAtBytes = logSize.bytes;
    logSize.files += 1;
    this.newBlobs = [];
    for (const entry of entries) {
      const { stateHash, payload } = entry;
      this.index += 1;
      if (payload.length > 0) this.#applyEntry(payload);
      checkState(this.state, this.index, stateHash);
      if (this.#digests && payload.length > 0 && this.state.announcements.length > 0) await this.#digests.afterEntry(this.index);
      this.onEntry?.(entry);
      logSize.bytes += payload.length;
      if (logSize.bytes - pausedAtBytes < BYTES_PER_TURN) continue;
      pausedAtBytes = logSize.bytes;
      await this.#cooler.cool(this.state.offlineKeyspace);
      await nextTurn();
    }
    await this.#cooler.cool(this.state.offlineKeyspace);
  }

  #applyEntry(payload: Buffer): void {
    const added: string[] = [];
    this.state.spaces.onNewRow = (space, table, key) => {
      if (space === 'objects' && table === 'blobs') added.push(key.toString());
    };
    const { work } = this.state;
    this.state.apply(this.index, payload);
    this.logSize.steps += this.state.work - work;
    this.state.spaces.onNewRow = null;
    this.newBlobs.push(...added.flatMap((id) => storedBlob(this.objects, id) ?? []));
  }
}
