import type { Replica } from '../replica.ts';
import type { ReplicaComponent } from '../replica-component.ts';

/** Calls the listeners of `SpaceService.onChange`. */
export class SpaceChanges implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #listeners: ReadonlySet<() => void>;
  #seen = 0;

  constructor(replica: Replica, listeners: ReadonlySet<() => void>) {
    this.#replica = replica;
    this.#listeners = listeners;
  }

  applied(): void {
    if (this.#replica.state.spaces.changes !== this.#seen) this.installed();
  }

  installed(): void {
    this.#seen = this.#replica.state.spaces.changes;
    for (const listener of this.#listeners) listener();
  }
}
