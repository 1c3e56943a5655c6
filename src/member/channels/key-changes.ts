/**
 * Tells listeners which keys committed entries have changed. Whenever this member may have missed a change, they are told that all keys
 * have changed. Nothing is collected while nobody listens.
 */
import type { Entry } from '../../replication/consensus/core.ts';
import type { KeyNames } from '../../storage/keyspace/listeners/changed-keys.ts';
import type { ReadHandler } from '../reads/read-handler.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

/** How often a member with listeners makes sure that it still gets all changes. */
export const CHANGES_CHECK_MS = 1000;
/** Without a confirmation for this long, all keys count as changed at every check. An election takes less. */
export const CHANGES_UNCONFIRMED_MS_MAX = 3000;

export interface ChangeListener {
  /** @param isOwnShard false for the changes of other shards */
  changed(names: KeyNames, isOwnShard: boolean): void;
}

/** The listeners of a member. They stay while it reopens its data. */
export class KeyChanges {
  /** Null while the member has no open data. */
  source: ChangeSource | null = null;
  readonly #listeners = new Set<ChangeListener>();
  readonly #forAllShards = new Set<ChangeListener>();

  get isWanted(): boolean {
    return this.#listeners.size > 0;
  }

  get wantsAllShards(): boolean {
    return this.#forAllShards.size > 0;
  }

  /** The listener gets every change that a read through this member doesn't see yet. Calling it again changes the scope. */
  listen(listener: ChangeListener, wantsAllShards: boolean): void {
    this.#listeners.add(listener);
    if (wantsAllShards) this.#forAllShards.add(listener);
    else this.#forAllShards.delete(listener);
    this.source?.update();
  }

  forget(listener: ChangeListener): void {
    this.#listeners.delete(listener);
    this.#forAllShards.delete(listener);
    this.source?.update();
  }

  publish(names: KeyNames, isOwnShard: boolean): void {
    for (const listener of isOwnShard ? this.#listeners : this.#forAllShards) listener.changed(names, isOwnShard);
  }

  /** Calls back, possibly at once, when the listeners know of all writes that this member's shard has acknowledged, or it can't find out. */
  whenPublished(done: () => void): void {
    if (this.source) this.source.catchUp(done);
    else done();
  }
}

/** Must come before the components that send replies, so that the changes of a write are published first. */
export class ChangeSource implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #reads: ReadHandler;
  readonly #changes: KeyChanges;
  #term: number;
  #unconfirmedMs = 0;

  constructor(replica: Replica, reads: ReadHandler, changes: KeyChanges) {
    this.#replica = replica;
    this.#reads = reads;
    this.#changes = changes;
    this.#term = replica.status.term;
    changes.source = this;
    this.installed();
  }

  update(): void {
    this.#replica.state.listChangedKeys(this.#changes.isWanted);
  }

  catchUp(done: () => void): void {
    const { status, appliedIndex } = this.#replica;
    if (status.role === 'leader' && status.settled && appliedIndex >= status.commitIndex) done();
    else this.#askLeader(done);
  }

  applied({ kind }: Entry): void {
    if (kind !== 'command' || !this.#changes.isWanted) return;
    const { changedKeys, announcements } = this.#replica.state;
    if (announcements.some(({ type }) => type === 'slots')) this.#changes.publish(null, true);
    else if (changedKeys && changedKeys.names?.length !== 0) this.#changes.publish(changedKeys.names, true);
  }

  installed(): void {
    this.update();
    this.#changes.publish(null, true);
  }

  /** Called every CHANGES_CHECK_MS. */
  check(): void {
    const { status, protocol } = this.#replica;
    // A client may have read a write on the former primary that never reached this member, and is lost now.
    const mayHaveLostWrites = protocol.isAsynchronous === true && status.term !== this.#term;
    this.#term = status.term;
    this.#unconfirmedMs = this.#changes.isWanted ? this.#unconfirmedMs + CHANGES_CHECK_MS : 0;
    if (!this.#changes.isWanted) return;
    if (mayHaveLostWrites || this.#unconfirmedMs >= CHANGES_UNCONFIRMED_MS_MAX) this.#changes.publish(null, true);
    this.#askLeader(() => undefined);
  }

  abandon(): void {
    this.#changes.source = null;
    this.#changes.publish(null, true);
  }

  #askLeader(done: () => void): void {
    this.#reads.read({ type: 'last-touches', keys: [], followsWrites: true }, ({ type }) => {
      if (type === 'replied') this.#unconfirmedMs = 0;
      done();
    });
  }
}
