/**
 * Passes on the entries that a member applies, once they are committed (rule S27). PrimaryReplica applies entries that a failover may still
 * discard, so they wait here. A member only gets this component when its first replica connects.
 */
import type { CoreStatus, Entry } from '../../../replication/consensus/core.ts';
import type { Replica } from '../../../member/replica/replica.ts';
import type { ReplicaComponent } from '../../../member/replica/replica-component.ts';
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';
import { ENTRY_BYTES_PER_FORK_MAX } from './limits.ts';

export interface EntryListener {
  /** A fork with all entries so far. It comes first, and again from time to time. The listener must end it. */
  onFork(keyspace: Keyspace): void;
  /** Returns true if it needs a new fork. */
  onEntry(entry: Entry): boolean;
  /** Entries are missing from here on. */
  onGap(reason: string): void;
}

type Waiting = { readonly index: number } & ({ readonly entry: Entry } | { readonly fork: Keyspace });

export class CommittedEntries implements ReplicaComponent {
  static readonly #byReplica = new WeakMap<Replica, CommittedEntries>();
  readonly #replica: Replica;
  readonly #followers = new Set<Follower>();

  private constructor(replica: Replica) {
    this.#replica = replica;
  }

  static of(replica: Replica): CommittedEntries {
    const known = this.#byReplica.get(replica);
    if (known) return known;
    const created = new CommittedEntries(replica);
    this.#byReplica.set(replica, created);
    replica.register(created);
    return created;
  }

  /** Gives each listener a new fork soon, so that the old ones stop holding deleted data. */
  renewForks(): void {
    for (const follower of this.#followers) follower.renewFork();
    this.#replica.wake();
  }

  /** The listener is called in later turns of the member, until the returned function is. */
  follow(listener: EntryListener, waitingBytesMax: number): () => void {
    const follower = new Follower(this.#replica, listener, waitingBytesMax);
    this.#followers.add(follower);
    this.#replica.wake();
    return () => {
      follower.stop();
      this.#followers.delete(follower);
    };
  }

  applied(entry: Entry): void {
    if (this.#followers.size > 0 && entry.kind === 'command') for (const follower of this.#followers) follower.add(entry);
  }

  installed(): void {
    for (const follower of this.#followers) follower.listener.onGap('the member has installed a snapshot');
  }

  settle({ commitIndex }: CoreStatus): void {
    if (this.#followers.size > 0) for (const follower of this.#followers) follower.release(commitIndex);
  }
}

class Follower {
  readonly listener: EntryListener;
  readonly #replica: Replica;
  readonly #waitingBytesMax: number;
  #waiting: Waiting[] = [];
  #waitingBytes = 0;
  #bytesSinceFork = 0;
  #needsFork = true;
  #hasWaitingFork = false;

  constructor(replica: Replica, listener: EntryListener, waitingBytesMax: number) {
    this.listener = listener;
    this.#replica = replica;
    this.#waitingBytesMax = waitingBytesMax;
    this.#maybeFork();
  }

  add(entry: Entry): void {
    this.#waiting.push({ index: entry.index, entry });
    this.#waitingBytes += entry.payload.length;
    this.#bytesSinceFork += entry.payload.length;
    this.#needsFork ||= this.#bytesSinceFork > ENTRY_BYTES_PER_FORK_MAX;
    if (this.#waitingBytes > this.#waitingBytesMax) this.listener.onGap('too many entries are not committed yet');
  }

  release(commitIndex: number): void {
    for (let [next] = this.#waiting; next && next.index <= commitIndex; [next] = this.#waiting) {
      this.#waiting.shift();
      if ('fork' in next) {
        [this.#needsFork, this.#hasWaitingFork, this.#bytesSinceFork] = [false, false, 0];
        this.listener.onFork(next.fork);
      } else {
        this.#waitingBytes -= next.entry.payload.length;
        if (this.listener.onEntry(next.entry)) this.#needsFork = true;
      }
    }
    this.#maybeFork();
  }

  renewFork(): void {
    this.#needsFork = true;
  }

  stop(): void {
    for (const waiting of this.#waiting) if ('fork' in waiting) waiting.fork.end();
    [this.#waiting, this.#hasWaitingFork] = [[], true];
  }

  #maybeFork(): void {
    if (!this.#needsFork || this.#hasWaitingFork) return;
    this.#hasWaitingFork = true;
    this.#waiting.push({ index: this.#replica.appliedIndex, fork: this.#replica.state.fork() });
  }
}
