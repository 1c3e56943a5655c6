/** Captures one state for a checkpoint, between two entries (rule S32). */
import type { Checkpoint } from '../../storage/keyspace/checkpoint.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

/** A checkpoint whose last entry is applied. */
export interface CapturedState {
  readonly checkpoint: Checkpoint;
  readonly index: number;
}

export class Checkpointer implements ReplicaComponent {
  readonly #replica: Replica;
  /** Set until the state is captured. */
  #wanted: ((captured: CapturedState | null) => void) | null = null;
  /** Set while it waits for the commit of the leader's drafts. */
  #onEnded: ((index: number | null) => void) | null = null;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Null if its last entry was undone, or the member stops. Otherwise the caller must write it, or release its pin. */
  capture(): Promise<CapturedState | null> {
    return new Promise((resolve) => {
      this.#wanted = resolve;
      if (this.#replica.state.drafts.isOpen) this.#replica.wake();
      else this.propose();
    });
  }

  /** The leader has just had its turn, so it rarely has an open entry. */
  propose(): void {
    const replica = this.#replica;
    const [resolve, { drafts }] = [this.#wanted, replica.state];
    if (!resolve || drafts.isOpen) return;
    this.#wanted = null;
    // Its state may have half of an entry.
    if (replica.isBroken) {
      resolve(null);
      return;
    }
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
}
