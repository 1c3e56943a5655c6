/** Reads a backup and the log after it, in order. Subclasses decide what happens with them. */
import { MalformedBytesError } from '../../base/bytes.ts';
import { freeMemory } from '../../base/free-memory.ts';
import { readSavedSnapshot } from '../../replication/log/saved-snapshot.ts';
import { partName, segmentName } from './archive.ts';
import type { Archive, ArchivedEntry } from './archive.ts';
import { HAS_LITTLE_MEMORY } from './little-memory.ts';
import type { LongWork } from './long-work.ts';
import { ReadAhead } from './read-ahead.ts';
import { ArchiveDamagedError } from './store.ts';
import { endsLater, folderOf } from './timeline.ts';
import type { Manifest, Span, Timeline } from './timeline.ts';

/** Segments and parts have up to about 4 MiB each, and a read holds three copies for a moment. */
const READS_RUNNING_MAX = HAS_LITTLE_MEMORY ? 2 : 6;

export type Snapshot = Omit<Manifest, 'requests' | 'verifiedAtMs' | 'keys'>;

export abstract class Playback {
  readonly backup: Snapshot;
  readonly work: LongWork;
  index: number;
  /** The state has every write that was acknowledged by this time. */
  throughMs: number;
  /** False once entries have failed. A failed read leaves the state as it was. */
  isUsable = true;
  readonly #log: ReadAhead<Span, readonly ArchivedEntry[]>;

  constructor(archive: Archive, backup: Snapshot) {
    this.#log = new ReadAhead((span) => archive.readSegment(folderOf(backup), span));
    this.backup = backup;
    this.work = archive.work;
    this.index = backup.index;
    this.throughMs = backup.timeMs;
  }

  /** The segments that continue the state, up to the first gap. Apply each before you take the next. */
  *segments({ segments }: Pick<Timeline, 'segments'>): Generator<Span, void, undefined> {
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

  /** Returns false if it stopped at an entry after `untilMs` or `lastIndex`. @throws ArchiveDamagedError */
  async apply(span: Span, untilMs = Infinity, lastIndex = Infinity): Promise<boolean> {
    return reportingDamage(segmentName(folderOf(this.backup), span), async () => {
      const entries = (await this.#log.take(span)).slice(this.index - span.after);
      const end = entries.findIndex(({ timeMs }, at) => timeMs > untilMs || this.index + at >= lastIndex);
      this.isUsable = false;
      await this.applyEntries(end < 0 ? entries : entries.slice(0, end), span);
      this.isUsable = true;
      if (end < 0) this.throughMs = span.throughMs;
      return end < 0;
    });
  }

  /** Advances `index`. @throws MalformedBytesError */
  protected abstract applyEntries(entries: readonly ArchivedEntry[], span: Span): Promise<void>;
}

/** The encoded state of a backup. Each chunk is verified, and valid until the next one is requested. @throws MalformedBytesError */
export async function stateChunksOf(archive: Archive, backup: Snapshot): Promise<AsyncIterable<Buffer>> {
  const { origin, header, chunks } = await readSavedSnapshot(fileOf(archive, backup));
  if (folderOf(origin) !== folderOf(backup) || header.base.index !== backup.index)
    throw new MalformedBytesError('it contains another snapshot');
  return chunks;
}

export async function reportingDamage<Value>(name: string, read: () => Promise<Value>): Promise<Value> {
  try {
    return await read();
  } catch (error) {
    throw error instanceof MalformedBytesError ? new ArchiveDamagedError(name, error.message, { cause: error }) : error;
  }
}

/** The parts as a file that can be read once, from start to end. */
function fileOf(archive: Archive, backup: Snapshot): Parameters<typeof readSavedSnapshot>[0] {
  let unread: Buffer = Buffer.alloc(0);
  let next = 0;
  const ahead = new ReadAhead((part: number) => archive.work.step(() => archive.read(partName(backup, part))));
  return {
    size: async () => backup.bytes,
    async read(_offset, length) {
      const pieces: Buffer[] = [];
      const finished: Buffer[] = [];
      for (let left = length; left > 0 && (unread.length > 0 || next < backup.parts);) {
        if (unread.length === 0) {
          finished.push(unread);
          ahead.expect(Array.from({ length: Math.min(READS_RUNNING_MAX, backup.parts - next) }, (_, at) => next + at));
          unread = await ahead.take(next++);
        }
        const piece = unread.subarray(0, left);
        pieces.push(piece);
        unread = unread.subarray(piece.length);
        left -= piece.length;
      }
      const bytes = pieces.length === 1 && pieces[0] ? pieces[0] : Buffer.concat(pieces);
      // Leaving the parts to the garbage collector would take a quarter of the CPU time of a restore.
      for (const part of finished) freeMemory(part);
      return bytes;
    },
  };
}
