/** The commands for the edits of a large stream. The edits only say which records to compare in its two versions. */
import { FIRST_ID, idText, isAfter } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import { CONSUMERS, GROUPS, KIND_ORDERS, PENDING } from '../../../storage/keyspace/values/consumer-groups.ts';
import type { Group } from '../../../storage/keyspace/values/consumer-groups.ts';
import { ENTRIES } from '../../../storage/keyspace/values/stream.ts';
import type { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import type { Words } from '../rdb/restore.ts';
import { editsOf } from './element-commands.ts';

/** Null if commands can't express the edits. */
export function streamCommands(key: Buffer, before: StreamValue, after: StreamValue): readonly Words[] | null {
  const difference = new StreamDifference(key, before, after);
  const seen = new Set<string>();
  for (const { place: order, key: name } of editsOf(after.trees[0])) {
    const record = `${order} ${name.toString('latin1')}`;
    if (seen.has(record)) continue;
    seen.add(record);
    if (!difference.compare(order, name)) return null;
  }
  return difference.commands();
}

class StreamDifference {
  readonly #key: Buffer;
  readonly #before: StreamValue;
  readonly #after: StreamValue;
  /** The commands by step. A pending entry needs its entry, group and consumer. */
  readonly #added: Words[] = [];
  readonly #groups: Words[] = [];
  readonly #consumers: Words[] = [];
  readonly #pending: Words[] = [];
  readonly #deleted: Words[] = [];
  #lastId: StreamId;
  #isTrimmed = false;

  constructor(key: Buffer, before: StreamValue, after: StreamValue) {
    this.#key = key;
    this.#before = before;
    this.#after = after;
    this.#lastId = before.summary.lastId;
  }

  /** False if commands can't express the difference. */
  compare(order: number, name: Buffer): boolean {
    if (order >= ENTRIES) return this.#entry(name);
    if (order === GROUPS) this.#group(name);
    const number = order % KIND_ORDERS;
    if (order - number !== CONSUMERS && order - number !== PENDING) return true;
    // Groups and consumers have their names in the same records.
    const group = this.#after.groups.find(this.#after.groups.consumerName(number));
    if (group?.number !== number) return true;
    if (order - number === PENDING) return this.#pendingEntry(group, name);
    const [had, has] = [this.#before, this.#after].map(({ groups }) => groups.consumer(group, name) !== undefined);
    if (had !== has) this.#consumers.push(['XGROUP', has ? 'CREATECONSUMER' : 'DELCONSUMER', this.#key, group.name, name]);
    return true;
  }

  commands(): readonly Words[] {
    const [key, before, { lastId, entriesAdded, maxDeletedId }] = [this.#key, this.#before.summary, this.#after.summary];
    const trim = this.#isTrimmed ? [['XTRIM', key, 'MAXLEN', String(this.#after.size)]] : [];
    const isImplied =
      lastId.equals(this.#lastId) &&
      entriesAdded === before.entriesAdded + BigInt(this.#added.length) &&
      maxDeletedId.equals(before.maxDeletedId);
    const deleted = isAfter(maxDeletedId, FIRST_ID) ? ['MAXDELETEDID', idText(maxDeletedId)] : [];
    const counters = isImplied ? [] : [['XSETID', key, idText(lastId), 'ENTRIESADDED', String(entriesAdded), ...deleted]];
    return [...this.#added, ...this.#deleted, ...trim, ...counters, ...this.#groups, ...this.#consumers, ...this.#pending];
  }

  #entry(id: StreamId): boolean {
    const [had, entry] = [this.#before.has(id), this.#after.entry(id)];
    if (entry && !had) {
      if (!isAfter(id, this.#lastId)) return false;
      this.#lastId = id;
      this.#added.push(['XADD', this.#key, idText(id), ...entry.fields]);
    } else if (had && !entry) {
      // Unlike XDEL, trimming doesn't raise the highest deleted ID. With ACKED, it can also leave gaps, which need XDEL.
      const { first, summary } = this.#after;
      if (isAfter(id, summary.maxDeletedId) && (!first || isAfter(first.id, id))) this.#isTrimmed = true;
      else this.#deleted.push(['XDEL', this.#key, idText(id)]);
    }
    return true;
  }

  #group(name: Buffer): void {
    const [old, group] = [this.#before.groups.find(name), this.#after.groups.find(name)];
    const position = group ? [idText(group.lastId), 'ENTRIESREAD', String(group.entriesRead)] : [];
    this.#groups.push(['XGROUP', group ? (old ? 'SETID' : 'CREATE') : 'DESTROY', this.#key, name, ...position]);
  }

  #pendingEntry(group: Group, id: StreamId): boolean {
    const pending = this.#after.groups.pendingEntry(group, id);
    if (!pending) this.#pending.push(['XACK', this.#key, group.name, idText(id)]);
    // XCLAIM would drop a pending entry that was deleted from the stream.
    else if (!this.#after.has(id)) return this.#before.groups.pendingEntry(group, id)?.consumer === pending.consumer;
    else {
      const details = ['TIME', String(pending.deliveredMs), 'RETRYCOUNT', String(pending.deliveries), 'FORCE', 'JUSTID'];
      const consumer = this.#after.groups.consumerName(pending.consumer);
      this.#pending.push(['XCLAIM', this.#key, group.name, consumer, '0', idText(id), ...details]);
    }
    return true;
  }
}
