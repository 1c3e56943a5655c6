/**
 * How many entries a consumer group has read, and how many are left. As in Redis, this is derived from counters instead of counting
 * entries, so it is unknown if entries in between may have been deleted.
 */
import { FIRST_ID, isAfter } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import { UNKNOWN_COUNT } from './consumer-groups.ts';
import type { Group } from './consumer-groups.ts';
import { countAfter } from './stream.ts';
import type { StreamSummary, StreamValue } from './stream.ts';

export class GroupProgress {
  readonly #stream: StreamValue;
  readonly #summary: StreamSummary;
  readonly #size: number;
  readonly #firstId: StreamId;

  constructor(stream: StreamValue) {
    this.#stream = stream;
    this.#summary = stream.summary;
    this.#size = stream.size;
    this.#firstId = stream.first?.id ?? FIRST_ID;
  }

  /** Updates a group to which an entry after its last one is delivered. Entries of format 2 don't count trimmed ones as read (rule S16). */
  deliver(group: Group, id: StreamId, isFormat2: boolean): void {
    const mayHaveSkipped = !isFormat2 && isAfter(this.#firstId, group.lastId);
    if (group.entriesRead !== UNKNOWN_COUNT && !mayHaveSkipped && !this.#hasDeletedFrom(id))
      group.entriesRead = countAfter(group.entriesRead);
    else if (this.#summary.entriesAdded > 0n) group.entriesRead = this.#entriesUntil(id);
    group.lastId = id;
  }

  /**
   * The number of entries that the group has not read; null where Redis doesn't know it. The entries are counted, because `entriesRead`
   * falls behind when unread entries are deleted or trimmed.
   */
  lag(group: Group): bigint | null {
    if (this.lagByCounters(group) === null) return null;
    const { lastId } = group;
    return BigInt(this.#size - this.#stream.countBefore(lastId) - (this.#stream.has(lastId) ? 1 : 0));
  }

  /** For scripts. They can store the result, so it must be the same in every version (rule S16). */
  lagByCounters({ lastId, entriesRead }: Group): bigint | null {
    const { entriesAdded } = this.#summary;
    if (entriesAdded === 0n) return 0n;
    const read = entriesRead !== UNKNOWN_COUNT && !this.#hasDeletedFrom(lastId) ? entriesRead : this.#entriesUntil(lastId);
    return read === UNKNOWN_COUNT ? null : entriesAdded - read;
  }

  /** Whether XDEL may have deleted an entry at or after this one. */
  #hasDeletedFrom(id: StreamId): boolean {
    const { maxDeletedId } = this.#summary;
    if (this.#size === 0 || maxDeletedId.equals(FIRST_ID) || isAfter(this.#firstId, maxDeletedId)) return false;
    return !isAfter(id, maxDeletedId);
  }

  /** The number of entries that were ever added up to this one. */
  #entriesUntil(id: StreamId): bigint {
    const { lastId, maxDeletedId, entriesAdded } = this.#summary;
    if (entriesAdded === 0n) return 0n;
    if (id.equals(lastId) || (this.#size === 0 && !isAfter(id, lastId))) return entriesAdded;
    if (isAfter(id, lastId)) return UNKNOWN_COUNT;
    if (!maxDeletedId.equals(FIRST_ID) && !isAfter(this.#firstId, maxDeletedId)) return UNKNOWN_COUNT;
    const before = entriesAdded - BigInt(this.#size);
    if (id.equals(this.#firstId)) return before + 1n;
    return isAfter(this.#firstId, id) ? before : UNKNOWN_COUNT;
  }
}
