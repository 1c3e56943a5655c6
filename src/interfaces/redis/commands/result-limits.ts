/**
 * Lets a command that builds a collection give up as soon as that is too large, if possible before it reads any element. Entries of
 * format 2 only check the finished result (rule S16).
 */
import type { Reply } from '../../../base/reply.ts';
import { Collection } from '../../../storage/keyspace/values/collection.ts';
import { NO_MEMORY_FOR_VALUE } from '../../../storage/keyspace/commands/errors.ts';
import type { KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import type { Combination } from './collections.ts';

/** Whether a result may grow to this length, as counted towards the limit for data. */
export type ResultLimit = (bytes: number) => boolean;

const BYTES_BETWEEN_CHECKS = 256 * 1024;

/** If this is exceeded, the command must reply `noRoomForResult`. */
export function storedLimit({ budget }: KeyspaceView): ResultLimit {
  let checkedBytes = 0;
  return (bytes) => {
    if (budget.isFormat2 || bytes < checkedBytes + BYTES_BETWEEN_CHECKS) return true;
    checkedBytes = bytes;
    return budget.hasMemory?.(bytes) !== false && budget.hasRoom(bytes);
  };
}

/**
 * If this is exceeded, the command must reply REPLY_TOO_LONG. A reply may take half of the working memory, and in each tree of the
 * result, a member counts for less than twice as much as in the reply.
 */
export function repliedLimit({ budget }: KeyspaceView, trees: number): ResultLimit {
  const bytesMax = trees * (budget.workingBytes ?? Infinity);
  return (bytes) => bytes <= bytesMax;
}

/**
 * Opens the sources of a combination. Each packed one is a copy in memory, and they may take half of that. Otherwise, or if `open`
 * returns an error, the result is the error to reply.
 */
export function openSources<Value extends Collection>(
  { budget }: KeyspaceView,
  keys: readonly Key[],
  open: (key: Key) => Value | Reply,
): readonly Value[] | Reply {
  const sources: Value[] = [];
  let bytes = 0;
  for (const key of keys) {
    const source = open(key);
    if (!(source instanceof Collection)) return source;
    bytes += source.packed?.bytes.length ?? 0;
    if (budget.hasMemory?.(2 * bytes) === false) return NO_MEMORY_FOR_VALUE;
    sources.push(source);
  }
  return sources;
}

/** More than a member's record counts for, apart from the member itself. */
const RECORD_BYTES_MAX = 64;

/** A lower bound for each tree of a combination of sets or sorted sets. It reads no member. */
export function combinedBytesMin(kind: Combination, sets: readonly Collection[]): number {
  const lengths = sets.map(({ trees }) => trees[0]?.bytes ?? 0);
  if (kind === 'union') return lengths.reduce((most, bytes) => Math.max(most, bytes), 0);
  if (kind === 'intersection' && sets.length > 1) return 0;
  return sets.slice(1).reduce((left, { length, size }) => left - 2 * length - RECORD_BYTES_MAX * size, lengths[0] ?? 0);
}

/** A smaller result is built from scratch, because it may not need trees. */
const REBUILT_MEMBERS_MAX = 1024;

/**
 * Whether a combination changes only a small part of the source that it replaces, as in `SUNIONSTORE all all today`. That source is then
 * edited in place, so the work and the log entry depend only on the other sources.
 *
 * @param at the index of the destination among the sources; -1 if it isn't one
 */
export function isSmallEdit({ budget }: KeyspaceView, kind: Combination, sets: readonly Collection[], at: number): boolean {
  const target = sets[at];
  if (!target || target.packed || budget.isFormat2 || kind === 'intersection' || (kind === 'difference' && at > 0)) return false;
  const others = sets.reduce((sum, { size }) => sum + size, -target.size);
  // A new score takes a lookup in every source, so with many sources, rebuilding is cheaper.
  return target.size > REBUILT_MEMBERS_MAX && others * Math.max(2, sets.length / 4) <= target.size;
}
