/**
 * Redis stores the entries of a stream in nodes, and `XADD MAXLEN ~` and `XTRIM MINID ~` only remove whole ones. Our streams have no
 * nodes, but mark each entry with which Redis 7 would start one (`streamAppendItem` in t_stream.c).
 */
import { parseInteger } from '../commands/arguments.ts';
import { finalMix, hashIn } from '../keys/key.ts';
import { differenceAt, STREAM_ID_BYTES } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import type { StreamValue } from './stream.ts';

/** The defaults of Redis. */
export const NODE_ENTRIES_MAX = 100;
export const NODE_BYTES_MAX = 4096;

/** Both ends of a listpack, then two counters and the end of the first entry's fields. */
const EMPTY_NODE_BYTES = 7 + 3 * 2;

/** See `KeyspaceView.spendElements`. */
export type SpendElements = (count: number) => boolean;

export interface TrimmedNodes {
  /** The number of entries to remove. */
  readonly count: number;
  /** The length of the first remaining node; 0 if it isn't known. */
  readonly firstNodeEntries: number;
}

/**
 * The first nodes that have at most `entriesMax` entries together, or fewer if `spend` refuses the work.
 *
 * @param added an entry that is added before trimming; null if there is none
 * @param visitsAll entries of format 2 spend work on each node (rule S16); others only look at the node where trimming ends
 */
export function wholeNodes(
  stream: StreamValue,
  entriesMax: number,
  added: Placement | null,
  spend: SpendElements,
  visitsAll: boolean,
): TrimmedNodes {
  const stored = stream.size;
  const size = stored + (added ? 1 : 0);
  const { firstNodeEntries, lastNode } = stream.summary;
  const lastNodeRank = lastNode.length > 0 ? stream.countBefore(lastNode.subarray(0, STREAM_ID_BYTES)) : stored;
  const lastRank = Math.min(entriesMax, stored - 1);
  let count = visitsAll || lastRank <= firstNodeEntries ? 0 : stream.nodeStart(lastRank);
  let known = count === 0 ? firstNodeEntries : 0;
  while (count < size) {
    let length = known > 0 ? known : count === lastNodeRank ? stored - count : stream.nodeLength(count, spend);
    if (length === null) break;
    if (added && count + length === stored && (length === 0 || !added.startsNode)) length += 1;
    // Later entries may still join the last node.
    if (count + length > entriesMax || !spend(length)) return { count, firstNodeEntries: count + length < size ? length : 0 };
    count += length;
    known = 0;
  }
  return { count, firstNodeEntries: 0 };
}

/**
 * The node that new entries join: the id of its first entry, a hash of that entry's field names, its bytes and its number of entries.
 * Removed entries still count.
 */
export type LastNode = Buffer;

/** The next entry starts a node. */
export const NO_NODE: LastNode = Buffer.alloc(0);

const NAMES_AT = STREAM_ID_BYTES;
const BYTES_AT = NAMES_AT + 4;
const ENTRIES_AT = BYTES_AT + 2;

/** Where a new entry goes. */
export interface Placement {
  readonly id: StreamId;
  readonly startsNode: boolean;
  /** With the entry. */
  readonly lastNode: LastNode;
}

export function place({ id, fields }: { readonly id: StreamId; readonly fields: readonly Buffer[] }, node: LastNode): Placement {
  let length = 0;
  let namesHash = 0;
  let nameBytes = 0;
  let valueBytes = 0;
  let at = -1;
  for (const field of fields) {
    at += 1;
    length += field.length;
    if (at % 2 !== 0) valueBytes += elementBytes(field);
    else {
      nameBytes += elementBytes(field);
      namesHash = finalMix(namesHash + 1) ^ hashIn(field, 0, Math.min(field.length, NODE_BYTES_MAX));
    }
  }
  const names = fields.length / 2;
  const startsNode =
    node.length === 0 || node.readUInt16BE(BYTES_AT) + length >= NODE_BYTES_MAX || node.readUInt8(ENTRIES_AT) >= NODE_ENTRIES_MAX;
  const lastNode = Buffer.allocUnsafe(ENTRIES_AT + 1);
  (startsNode ? id : node).copy(lastNode);
  if (startsNode) lastNode.writeInt32BE(namesHash, NAMES_AT);
  let bytes = startsNode ? EMPTY_NODE_BYTES + integerBytes(names) + nameBytes : node.readUInt16BE(BYTES_AT);
  // Flags, the difference to the first id, the values, the names unless they are those of the first entry, and the number of elements.
  bytes += 2 + integerBytes(differenceAt(id, lastNode, 0));
  bytes += integerBytes(differenceAt(id, lastNode, STREAM_ID_BYTES / 2)) + valueBytes;
  if (lastNode.readInt32BE(NAMES_AT) === namesHash) bytes += integerBytes(names + 3);
  else bytes += integerBytes(names) + nameBytes + integerBytes(2 * names + 4);
  lastNode.writeUInt16BE(Math.min(bytes, NODE_BYTES_MAX), BYTES_AT);
  lastNode.writeUInt8(startsNode ? 1 : node.readUInt8(ENTRIES_AT) + 1, ENTRIES_AT);
  return { id, startsNode, lastNode };
}

/** An integer in a listpack, with the length at its end. */
function integerBytes(value: number): number {
  if (value >= 0 && value < 2 ** 7) return 2;
  const magnitude = value < 0 ? -1 - value : value;
  if (magnitude < 2 ** 12) return 3;
  if (magnitude < 2 ** 15) return 4;
  if (magnitude < 2 ** 23) return 5;
  if (magnitude < 2 ** 31) return 6;
  return 10;
}

/** A string in a listpack, which stores integers in less space. */
function elementBytes(element: Buffer): number {
  const integer = parseInteger(element);
  if (integer !== null) return integerBytes(Number(integer));
  const { length } = element;
  const bytes = length + (length < 2 ** 6 ? 1 : length < 2 ** 12 ? 2 : 5);
  return bytes + (bytes < 2 ** 7 ? 1 : bytes < 2 ** 14 - 1 ? 2 : bytes < 2 ** 21 - 1 ? 3 : bytes < 2 ** 28 - 1 ? 4 : 5);
}
