import type { Entry } from '../../consensus/core.ts';
import type { Replica } from '../replica.ts';
import type { ReplicaComponent } from '../replica-component.ts';

/** Calls the listeners of `SpaceService.onChange`. */
export class SpaceChanges implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #listeners: ReadonlySet<() => void>;

  constructor(replica: Replica, listeners: ReadonlySet<() => void>) {
    this.#replica = replica;
    this.#listeners = listeners;
  }

  applied({ kind }: Entry): void {
    if (kind === 'command' && this.#replica.state.announcements.some(({ type }) => type === 'space')) this.installed();
  }

  installed(): void {
    for (const listener of this.#listeners) listener();
  }
}
