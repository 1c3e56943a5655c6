/** Makes the pages of one committed state durable, while entries continue to change them (rule S32). */
import { errorMessage } from '../../base/error-message.ts';
import type { LogBase } from '../../consensus/core.ts';
import { CURRENT_FOLDER } from '../../disk/data-folder.ts';
import type { Disk } from '../../disk/disk.ts';
import type { SavedStates } from '../../disk/saved-states.ts';
import type { StoredSnapshot } from '../../disk/snapshot-files.ts';
import type { Checkpoint } from '../../store/checkpoint.ts';
import type { MemberPages } from '../member-pages.ts';
import type { Replica } from '../replica.ts';
import type { ReplicaComponent } from '../replica-component.ts';

export interface CheckpointerParts {
  readonly replica: Replica;
  readonly disk: Disk;
  readonly pages: MemberPages;
  readonly saved: SavedStates;
  /** The pages can't be synced, so the process must exit (rule S10). */
  readonly failed: (error: Error) => void;
}

/** A checkpoint whose last entry is applied. */
export interface CapturedState {
  readonly checkpoint: Checkpoint;
  readonly index: number;
}

export class Checkpointer implements ReplicaComponent {
  readonly #parts: CheckpointerParts;
  /** Set until the state is captured. */
  #wanted: ((captured: CapturedState | null) => void) | null = null;
  /** Set while it waits for the commit of the leader's drafts. */
  #onEnded: ((index: number | null) => void) | null = null;
  #isFileDurable = false;

  constructor(parts: CheckpointerParts) {
    this.#parts = parts;
  }

  /** Null if its last entry was undone, or the member stops. Otherwise the caller must write it, or release its pin. */
  capture(): Promise<CapturedState | null> {
    return new Promise((resolve) => {
      this.#wanted = resolve;
      if (this.#parts.replica.state.drafts.isOpen) this.#parts.replica.wake();
      else this.propose();
    });
  }

  /** The leader has just had its turn, so it rarely has an open entry. */
  propose(): void {
    const { replica } = this.#parts;
    const [resolve, { drafts }] = [this.#wanted, replica.state];
    if (!resolve || drafts.isOpen) return;
    this.#wanted = null;
    const checkpoint = replica.state.checkpoint();
    if (drafts.isEmpty) {
      resolve({ checkpoint, index: replica.appliedIndex });
      return;
    }
    const onEnded = (index: number | null): void => {
      if (this.#onEnded !== onEnded) return;
      this.#onEnded = null;
      if (index === null) checkpoint.pin.release();
      else checkpoint.index = index;
      resolve(index === null ? null : { checkpoint, index });
    };
    drafts.whenEnded((this.#onEnded = onEnded));
  }

  /** The drafts have gone with the old state. */
  installed(): void {
    this.#onEnded?.(null);
  }

  stop(): void {
    this.#onEnded?.(null);
    this.#wanted?.(null);
    this.#wanted = null;
  }

  /** Its entry must be on a majority. Afterwards, the log up to there may go. @throws DiskError, and nothing has changed */
  async write(checkpoint: Checkpoint, base: LogBase): Promise<StoredSnapshot> {
    const { pages, saved } = this.#parts;
    try {
      await this.#flush(checkpoint);
    } catch (error) {
      checkpoint.pin.release();
      throw error;
    }
    const earlier = pages.checkpointPin;
    // Even after an error, the file may be there. So both checkpoints stay intact until a later one has replaced them.
    const { pin } = checkpoint;
    const release = (): void => [earlier, pin].forEach((each) => each?.release());
    pages.checkpointPin = { stamp: pin.stamp, hasEnded: false, release };
    const stored = await saved.checkpoints.write({ base, featureLevel: checkpoint.featureLevel }, checkpoint.chunks());
    await saved.checkpoints.retainNewest();
    await saved.snapshots.removeThrough(base.index);
    pages.checkpointPin = pin;
    earlier?.release();
    return stored;
  }

  /** A snapshot with this index is durable. The level of a standby falls if it copies a site with a lower one. */
  async dropThrough(index: number): Promise<void> {
    const { pages, saved } = this.#parts;
    if (!pages.checkpointPin) return;
    await saved.checkpoints.removeThrough(index);
    pages.checkpointPin.release();
    pages.checkpointPin = null;
  }

  async #flush(checkpoint: Checkpoint): Promise<void> {
    const { pages, disk, failed } = this.#parts;
    const unwritten = await pages.store.background
      .flush(checkpoint.pin.stamp, (number) => checkpoint.needs(number))
      .catch((error: unknown) => {
        failed(error instanceof Error ? error : new Error(errorMessage(error)));
        // The pages that the sync has lost count as written, so no later checkpoint may refer to them.
        return new Promise<never>(() => undefined);
      });
    if (unwritten) throw unwritten;
    if (!this.#isFileDurable) await disk.syncFolder(CURRENT_FOLDER);
    this.#isFileDurable = true;
  }
}
