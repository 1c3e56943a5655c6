/**
 * The entries that have left memory, but that the archiver or the link of a site still needs. Their payloads are in the kept log. Their
 * notes are saved before each checkpoint, and a restart makes the later ones again when it applies the log.
 */
import type { LogReader } from '../../api/admin-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { Semaphore } from '../../base/semaphore.ts';
import { ENTRY_MEMORY_BYTES } from '../../replication/consensus/core.ts';
import type { Entry } from '../../replication/consensus/core.ts';
import { DiskError } from '../../replication/log/disk.ts';
import type { KeptLog } from '../../replication/log/kept-log.ts';
import type { StateHash } from '../../storage/keyspace/changes/state-hash.ts';
import type { Log } from '../status/log.ts';
import { NewNotes, notesAfter } from './entry-notes.ts';
import type { EntryNote, ReadNote } from './entry-notes.ts';

/** A page ends with the entry that exceeds this size. */
export const PAGE_BYTES = 1024 * 1024;
/** A reader that sends this process no request for this long counts as turned off. */
export const HOLD_SILENCE_MS_MAX = 7 * 86_400_000;
export const NO_BYTES = new Uint8Array(0);

export interface AppliedEntry extends EntryNote {
  /** Empty unless it is a command. */
  readonly payload: Uint8Array;
}

export interface AppliedPage {
  readonly hashBefore: StateHash;
  readonly entries: readonly AppliedEntry[];
}

export interface HeldLogParts {
  readonly kept: KeptLog;
  readonly clock: Clock;
  readonly log: Log;
}

/** An index and a term identify an entry, so one that was replaced on disk is never sent. */
const isNotedAs = (note: ReadNote, entry: Entry | undefined): boolean =>
  entry?.term === note.term && entry.kind === 'command' && entry.payload.length === note.payloadBytes;

export class HeldLog {
  readonly notes = new NewNotes();
  readonly #parts: HeldLogParts;
  readonly #heardAtMs = new Map<string, number>();
  readonly #reading = new Semaphore(1);
  #restsUntilMs = -Infinity;

  constructor(parts: HeldLogParts) {
    this.#parts = parts;
    for (const reader of parts.kept.holds.keys()) this.#heardAtMs.set(reader, parts.clock.monotonicMs());
  }

  /** @param after null ends the hold */
  hold(reader: string, after: number | null): void {
    const { kept, clock } = this.#parts;
    if (after === null) this.#heardAtMs.delete(reader);
    else this.#heardAtMs.set(reader, clock.monotonicMs());
    void kept.hold(reader, after).catch((error: unknown) => this.#report(error));
  }

  /** The oldest index from which this reader can get all entries up to `through`. */
  oldestFor(reader: LogReader, through: number): number {
    const { kept } = this.#parts;
    let oldest = through;
    for (const { after, last } of [...kept.notedRanges, ...this.notes.blocks].sort((left, right) => right.last - left.last))
      if (last >= oldest) oldest = Math.min(oldest, after);
    return Math.min(through, Math.max(oldest, kept.holds.get(reader) ?? through));
  }

  /** Never fails: without its notes, a reader turns to another member. @param through is committed */
  async save(through: number): Promise<void> {
    const { kept, clock } = this.#parts;
    for (const [reader, atMs] of this.#heardAtMs) if (clock.monotonicMs() - atMs > HOLD_SILENCE_MS_MAX) this.hold(reader, null);
    const blocks = this.notes.blocks.filter(({ after }) => after < through);
    try {
      for (const block of blocks) {
        const last = Math.min(block.last, through);
        if (last > kept.heldAfter) await kept.writeNotes({ ...block, last });
      }
    } catch (error) {
      this.#report(error);
    }
    this.notes.dropThrough(through);
  }

  /**
   * Null if the next entry isn't here. Clients come first: there is one read at a time, and each is followed by a pause of its own length.
   * @param durableIndex later entries have yet to reach the log on disk
   */
  read(after: number, lastIndex: number, durableIndex: number): Promise<AppliedPage | null> {
    const { clock } = this.#parts;
    return this.#reading.run(async () => {
      const restMs = this.#restsUntilMs - clock.monotonicMs();
      if (restMs >= 1) await new Promise<void>((resolve) => clock.schedule(restMs, resolve));
      const startMs = clock.monotonicMs();
      const page = await this.#read(after, lastIndex, durableIndex).catch((error: unknown) => this.#report(error));
      this.#restsUntilMs = 2 * clock.monotonicMs() - startMs;
      return page;
    });
  }

  async #read(after: number, lastIndex: number, durableIndex: number): Promise<AppliedPage | null> {
    const { kept } = this.#parts;
    const block = this.notes.blocks.find((each) => each.after <= after && after < each.last) ?? (await kept.readNotes(after + 1));
    const entries: AppliedEntry[] = [];
    let [hashBefore, written, bytes]: [StateHash | null, readonly Entry[] | null, number] = [null, null, 0];
    for (const note of block ? notesAfter(block, after) : []) {
      hashBefore ??= note.hashBefore;
      if (note.index > lastIndex || bytes >= PAGE_BYTES) break;
      let payload: Uint8Array = NO_BYTES;
      if (note.payloadBytes > 0) {
        written ??= await kept.find(note.index, (each) => isNotedAs(note, each));
        const entry = written[note.index - (written[0]?.index ?? 0)];
        if (!entry || !isNotedAs(note, entry))
          return entries.length > 0 || note.index > durableIndex ? { hashBefore, entries } : null;
        payload = entry.payload;
      }
      entries.push({ ...note, payload });
      bytes += payload.length + ENTRY_MEMORY_BYTES;
    }
    return hashBefore && { hashBefore, entries };
  }

  #report(error: unknown): null {
    if (!(error instanceof DiskError)) throw error;
    this.#parts.log.warn(
      { event: 'log-not-kept', error: error.message },
      'failed to read or write the log that is kept for the archiver and the link',
    );
    return null;
  }
}
