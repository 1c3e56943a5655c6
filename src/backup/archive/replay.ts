/** Data that is rebuilt from the archive alone. Verification and restores use this same code. */
import { createHash } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { StateMachineRestorer } from '../../store/state-machine.ts';
import type { StateMachine } from '../../store/state-machine.ts';
import { storedBlob } from '../../s3/objects/machine.ts';
import type { Blob } from '../../s3/objects/records.ts';
import { FEATURE_LEVEL_MAX } from '../../base/build.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { SpaceView } from '../../base/space.ts';
import { readSavedSnapshot } from '../../disk/saved-snapshot.ts';
import { manifestName, partName, segmentName } from './archive.ts';
import type { Archive, ArchivedEntry } from './archive.ts';
import { ArchiveDamagedError } from './store.ts';
import { endsLater, folderOf } from './timeline.ts';
import type { Manifest, Span, Timeline } from './timeline.ts';
import { CATALOG } from '../../catalog.ts';

/** The archiver must keep reading the log and answering probes meanwhile. */
const BYTES_PER_TURN = 64 * 1024;
/** Segments and parts have up to about 4 MiB each. */
const READS_RUNNING_MAX = 6;

type Snapshot = Omit<Manifest, 'requests' | 'verifiedAtMs' | 'keys'>;

export class Replay {
  readonly backup: Snapshot;
  readonly state: StateMachine;
  index: number;
  /** The state has every write that was acknowledged by this time. */
  throughMs: number;
  /** Size of the entries that were applied to the backup. */
  logBytes = 0;
  /** The blobs that the last segment has stored, including those that it has deleted again. */
  newBlobs: Blob[] = [];
  /** Called after each entry. */
  onEntry: ((entry: ArchivedEntry) => void) | null = null;
  readonly #log: ReadAhead<Span, readonly ArchivedEntry[]>;

  private constructor(archive: Archive, backup: Snapshot, state: StateMachine) {
    this.#log = new ReadAhead((span) => archive.readSegment(folderOf(backup), span));
    this.backup = backup;
    this.state = state;
    this.index = backup.index;
    this.throughMs = Math.max(backup.timeMs, state.timeMs);
  }

  /**
   * @param isVerified the archiver has already compared this snapshot with its restored state, so its checksums are enough
   * @throws ArchiveDamagedError unless the result is exactly the state that the leader had
   */
  static async of(archive: Archive, backup: Snapshot, isVerified = false): Promise<Replay> {
    return reportingDamage(manifestName(backup), async () => {
      const { origin, header, chunks } = await readSavedSnapshot(fileOf(archive, backup));
      if (folderOf(origin) !== folderOf(backup) || header.base.index !== backup.index)
        throw new MalformedBytesError('it contains another snapshot');
      const restorer = new StateMachineRestorer(CATALOG);
      const [saved, restored] = [createHash('sha256'), createHash('sha256')];
      for await (const chunk of chunks) {
        if (!isVerified) saved.update(chunk);
        restorer.push(chunk);
        await nextTurn();
      }
      const state = restorer.finish();
      compareHash(state, backup.index, backup.stateHash);
      if (isVerified) return new Replay(archive, backup, state);
      // The snapshot contains its state hash, so that alone says nothing about the keys. But equal states have equal bytes.
      for (const chunk of state.chunks()) {
        restored.update(chunk);
        await nextTurn();
      }
      if (!saved.digest().equals(restored.digest())) throw new MalformedBytesError('the restored data differs from the snapshot');
      return new Replay(archive, backup, state);
    });
  }

  get objects(): SpaceView {
    return this.state.spaces.view('objects');
  }

  /** The segments that continue the state, up to the first gap. Apply each before you take the next. */
  *segments({ segments }: Timeline): Generator<Span, void, undefined> {
    const isNew = (span: Span): boolean => endsLater(span, { last: this.index, throughMs: this.throughMs });
    try {
      for (const [at, span] of segments.entries()) {
        if (span.after > this.index) return;
        if (!isNew(span)) continue;
        this.#log.expect(segments.slice(at, at + READS_RUNNING_MAX).filter(isNew));
        yield span;
      }
    } finally {
      this.#log.expect([]);
    }
  }

  /** Returns false if it stopped at an entry after `untilMs` or `lastIndex`. @throws ArchiveDamagedError; the state is then unusable */
  async apply(span: Span, untilMs = Infinity, lastIndex = Infinity): Promise<boolean> {
    // Entries that this version cannot decode would look damaged.
    checkFeatureLevel(this.state);
    const folder = folderOf(this.backup);
    return reportingDamage(segmentName(folder, span), async () => {
      const entries = await this.#log.take(span);
      let pausedAtBytes = this.logBytes;
      this.newBlobs = [];
      for (const { timeMs, stateHash, payload } of entries.slice(this.index - span.after)) {
        if (timeMs > untilMs || this.index >= lastIndex) return false;
        this.index += 1;
        if (payload.length > 0) this.#applyEntry(payload);
        checkFeatureLevel(this.state);
        compareHash(this.state, this.index, stateHash);
        this.onEntry?.({ timeMs, stateHash, payload });
        this.logBytes += payload.length;
        if (this.logBytes - pausedAtBytes < BYTES_PER_TURN) continue;
        pausedAtBytes = this.logBytes;
        await nextTurn();
      }
      this.throughMs = span.throughMs;
      return true;
    });
  }

  #applyEntry(payload: Buffer): void {
    const added: string[] = [];
    this.state.spaces.onNewRow = (space, table, key) => {
      if (space === 'objects' && table === 'blobs') added.push(key.toString());
    };
    this.state.apply(this.index, payload);
    this.state.spaces.onNewRow = null;
    this.newBlobs.push(...added.flatMap((id) => storedBlob(this.objects, id) ?? []));
  }
}

function checkFeatureLevel({ featureLevel }: StateMachine): void {
  if (featureLevel > FEATURE_LEVEL_MAX) throw new Error(`the archive has feature level ${featureLevel}; use a newer version`);
}

function compareHash({ stateHash }: StateMachine, index: number, expected: string): void {
  if (stateHash !== expected)
    throw new MalformedBytesError(`the state hash at entry ${index} is ${stateHash}, but the members had ${expected}`);
}

async function reportingDamage<Value>(name: string, read: () => Promise<Value>): Promise<Value> {
  try {
    return await read();
  } catch (error) {
    throw error instanceof MalformedBytesError ? new ArchiveDamagedError(name, error.message, { cause: error }) : error;
  }
}

/** The parts as a file that can be read once, from start to end. */
function fileOf(archive: Archive, backup: Snapshot): Parameters<typeof readSavedSnapshot>[0] {
  let unread: Buffer = Buffer.alloc(0);
  const parts = Array.from({ length: backup.parts }, (_, part) => partName(backup, part));
  const ahead = new ReadAhead((name: string) => archive.read(name));
  return {
    size: async () => backup.bytes,
    async read(_offset, length) {
      const pieces: Buffer[] = [];
      for (let left = length; left > 0 && (unread.length > 0 || parts.length > 0);) {
        if (unread.length === 0) {
          ahead.expect(parts.slice(0, READS_RUNNING_MAX));
          unread = await ahead.take(parts.shift() ?? '');
        }
        const piece = unread.subarray(0, left);
        pieces.push(piece);
        unread = unread.subarray(piece.length);
        left -= piece.length;
      }
      return pieces.length === 1 && pieces[0] ? pieces[0] : Buffer.concat(pieces);
    },
  };
}

/** Reads objects before they are needed, because most of the time of a call to a distant server is spent waiting. */
export class ReadAhead<Key, Value> {
  readonly #read: (key: Key) => Promise<Value>;
  readonly #started = new Map<Key, Promise<Value>>();

  constructor(read: (key: Key) => Promise<Value>) {
    this.#read = read;
  }

  /** Starts to read these objects, and drops all others. */
  expect(keys: readonly Key[]): void {
    for (const key of this.#started.keys()) if (!keys.includes(key)) this.#started.delete(key);
    for (const key of keys.filter((each) => !this.#started.has(each))) {
      const value = this.#read(key);
      // `take` reports a failure. It doesn't matter for an object that is never needed.
      value.catch(() => undefined);
      this.#started.set(key, value);
    }
  }

  take(key: Key): Promise<Value> {
    const value = this.#started.get(key) ?? this.#read(key);
    this.#started.delete(key);
    return value;
  }
}
