/** Ids and ranges in the arguments of stream commands, and entries in replies. */
import { arrayReply, bulkReply, errorReply, NULL_ARRAY } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { CommandArguments, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import { REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import { idText, nextId, parseAnyId, parseId, previousId, UINT64_MAX } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamEntry, StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { streamedReply, take } from './collections.ts';

export const INVALID_ID = errorReply('ERR Invalid stream ID specified as stream command argument');
const INVALID_START = errorReply('ERR invalid start ID for the interval');
const INVALID_END = errorReply('ERR invalid end ID for the interval');

const OPENING_PARENTHESIS = 0x28;

/** The start of a range; `(` excludes the id itself. */
export function startAt(command: CommandArguments, at: number): StreamId | Reply {
  const bytes = argumentAt(command, at);
  if (bytes.length < 2 || bytes[0] !== OPENING_PARENTHESIS) return parseAnyId(bytes) ?? INVALID_ID;
  const id = parseId(bytes.subarray(1));
  return id ? (nextId(id) ?? INVALID_START) : INVALID_ID;
}

/** The end of a range; `(` excludes the id itself. */
export function endAt(command: CommandArguments, at: number): StreamId | Reply {
  const bytes = argumentAt(command, at);
  if (bytes.length < 2 || bytes[0] !== OPENING_PARENTHESIS) return parseAnyId(bytes, UINT64_MAX) ?? INVALID_ID;
  const id = parseId(bytes.subarray(1), UINT64_MAX);
  return id ? (previousId(id) ?? INVALID_END) : INVALID_ID;
}

/** The ids from an argument on; null if one is invalid. */
export function idsFrom(command: CommandArguments, first: number): readonly StreamId[] | null {
  const ids: StreamId[] = [];
  for (let at = first; at < command.length; at += 1) {
    const id = parseId(argumentAt(command, at));
    if (!id) return null;
    ids.push(id);
  }
  return ids;
}

export function idReply(id: StreamId): Reply {
  return bulkReply(idText(id));
}

/** An entry as an array of its id and its fields; null if it doesn't fit into the reply. */
export function entryReply(view: KeyspaceView, { id, fields }: StreamEntry): Reply | null {
  const items: Reply[] = [];
  for (const field of fields) {
    if (!view.budget.spendReplyBytes(field.length)) return null;
    items.push(bulkReply(field));
  }
  // The id and two arrays.
  return view.budget.spendReplyBytes(id.length, 3) ? arrayReply([idReply(id), arrayReply(items)]) : null;
}

/** The items of a streamed reply, which has no limit. */
function* streamedEntries(entries: Iterable<StreamEntry>): Generator<Reply, void, undefined> {
  for (const { id, fields } of entries) yield arrayReply([idReply(id), arrayReply(Array.from(fields, bulkReply))]);
}

/** Like `entryReply`, for a pending entry of which only the id is left. */
export function deletedEntryReply(view: KeyspaceView, id: StreamId): Reply | null {
  return view.budget.spendReplyBytes(id.length, 3) ? arrayReply([idReply(id), NULL_ARRAY]) : null;
}

/**
 * Whether a delivery to a group ends with what it has, now that its reply is full. Only for deliveries that the next call continues. With an
 * error, a consumer that has fallen behind would never get another entry.
 */
export function endsEarly({ budget }: KeyspaceView, found: readonly unknown[]): boolean {
  return found.length > 0 && budget.isReplyLimitFinal === true;
}

/** Returns REPLY_TOO_LONG if the entries don't fit into the reply. */
export function entriesReply(view: KeyspaceView, entries: Iterable<StreamEntry>): Reply {
  const items: Reply[] = [];
  for (const entry of entries) {
    const item = entryReply(view, entry);
    if (!item) return REPLY_TOO_LONG;
    items.push(item);
  }
  return arrayReply(items);
}

/** `length` entries from a rank on. A long reply is streamed where that is possible, and is otherwise REPLY_TOO_LONG. */
export function rangeReply(view: KeyspaceView, stream: StreamValue, rank: number, length: number, isBackwards = false): Reply {
  const entriesOf = (source: StreamValue): Iterable<StreamEntry> => take(source.entriesFrom(rank, isBackwards), length);
  const streamed = streamedReply(view, stream, 'array', length, (frozen) => streamedEntries(entriesOf(frozen)));
  return streamed ?? entriesReply(view, entriesOf(stream));
}
