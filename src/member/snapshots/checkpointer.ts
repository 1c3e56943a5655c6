/** Captures states for checkpoints and for copies of the pages, between two entries (rule S32). */
import type { Checkpoint } from '../../storage/keyspace/checkpoint.ts';
import type { PinHolder } from '../../storage/pages/pages.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

/** A checkpoint whose last entry is applied. */
export interface CapturedState {
  readonly checkpoint: Checkpoint;
  readonly index: number;
}

export class Checkpointer implements ReplicaComponent {
  readonly #replica: Replica;
  /** They take turns, because the drafts tell only one caller of their end. */
  readonly #wanted: { readonly holder: PinHolder; readonly resolve: (captured: CapturedState | null) => void }[] = [];
  /** Set while it waits for the commit of the leader's drafts. */
  #onEnded: ((index: number | null) => void) | null = null;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Null if its last entry was undone, or the member stops. Otherwise the caller must write it, or release its pin. */
  capture(holder: PinHolder): Promise<CapturedState | null> {
    return new Promise((resolve) => {
      this.#wanted.push({ holder, resolve });
      if (this.#replica.state.drafts.isOpen) this.#replica.wake();
      else this.propose();
    });
  }

  /** The leader has just had its turn, so it rarely has an open entry. */
  propose(): void {
    while (this.#wanted.length > 0 && this.#onEnded === null && !this.#replica.state.drafts.isOpen) {
      const next = this.#wanted.shift();
      if (next) this.#capture(next.holder, next.resolve);
    }
  }

  #capture(holder: PinHolder, resolve: (captured: CapturedState | null) => void): void {
    const replica = this.#replica;
    const { drafts } = replica.state;
    // Its state may have half of an entry.
    if (replica.isBroken) {
      resolve(null);
      return;
    }
    const checkpoint = replica.state.checkpoint(holder);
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
      if (this.#wanted.length > 0) replica.wake();
    };
    drafts.whenEnded((this.#onEnded = onEnded));
  }

  /** The drafts have gone with the old state. */
  installed(): void {
    this.#onEnded?.(null);
  }

  stop(): void {
    this.#onEnded?.(null);
    for (const { resolve } of this.#wanted.splice(0)) resolve(null);
  }
}
