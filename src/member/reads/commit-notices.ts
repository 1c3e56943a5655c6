/**
 * Followers usually learn that an entry is committed with the next entry, or on the next tick. That's too late if one of their clients
 * waits for it: in a blocked command, or as a subscriber. So the leader tells these members at once.
 */
import type { CoreStatus, Entry } from '../../replication/consensus/core.ts';
import { assertNever } from '../../base/assert.ts';
import type { Announcement } from '../../storage/keyspace/listeners/announcement.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

export class CommitNotices implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #streamReaders: ReadonlySet<MemberId>;
  readonly #due = new Set<MemberId>();

  /** @param streamReaders members whose clients use XREAD with BLOCK, as far as this one knows */
  constructor(replica: Replica, streamReaders: ReadonlySet<MemberId>) {
    this.#replica = replica;
    this.#streamReaders = streamReaders;
  }

  applied(entry: Entry): void {
    const { state, status } = this.#replica;
    if (entry.kind !== 'command' || status.role !== 'leader' || state.announcements.length === 0) return;
    for (const { id } of status.progress) {
      if (state.announcements.some((announcement) => this.#concerns(announcement, id))) this.#due.add(id);
    }
    if (this.#due.size > 0) this.#replica.wake();
  }

  /** Runs after the writes of the turn are proposed, because their messages make a notice unnecessary. */
  propose({ role }: CoreStatus): void {
    if (this.#due.size === 0) return;
    if (role === 'leader') for (const by of this.#due) this.#replica.step({ type: 'commit-awaited', by });
    this.#due.clear();
  }

  #concerns(announcement: Announcement, id: MemberId): boolean {
    switch (announcement.type) {
      case 'served':
      case 'forgotten':
        return announcement.waiter.member === id;
      case 'stream':
        // With an asynchronous protocol, members read without asking the leader.
        return this.#streamReaders.has(id) || this.#replica.protocol.isAsynchronous === true;
      case 'space':
        // The leader doesn't know which members have watchers, and notices to all would slow down every write.
        return false;
      case 'check':
      case 'event':
      case 'message':
      case 'slots':
        return true;
      default:
        return assertNever(announcement);
    }
  }
}
