/**
 * The changes that a log entry of format 3 can hold. They name no command and no limit, so every version applies them alike. The codes
 * are stored in logs and archives: never change or reuse one.
 *
 * A key is its database, position and bytes. A deadline is 0 for none, or 1 and the time.
 */
export const CHANGE = {
  /** The following changes belong to the next revision (rule S14). */
  nextRevision: 0,
  /** Key, deadline, type, bytes: a string or a packed collection. */
  put: 1,
  /** Key, deadline, type, header, number of trees, and for each tree its edits: a collection with trees that were empty before. */
  putTrees: 2,
  /** Key, deadline, header, and for each tree its edits. */
  editTrees: 3,
  /** Key, deadline, number of splices, and for each its start, the number of removed bytes, and new bytes; then the number of elements. */
  splice: 4,
  /** Key, deadline, number of patches, and for each its offset and bytes: overwrites or extends a string. */
  patch: 5,
  /** Key. */
  remove: 6,
  /** Key. */
  expire: 7,
  /** Two keys. */
  move: 8,
  /** Two keys. */
  copy: 9,
  /** Database. */
  flush: 10,
  /** Two databases. */
  swap: 11,
  /** Every missing key counts as changed now. */
  touchMissing: 12,
  /** Space, table, key, value. */
  putRow: 13,
  /** Space, table, key. */
  removeRow: 14,
  /** Kind, source. */
  putScript: 15,
  /** SHA-1. */
  removeScript: 16,
  /** Name. */
  removeLibrary: 17,
  /** The time of its deadline plus one (0 for none), and the blocked command with its waiter. */
  putWaiter: 18,
  /** Waiter. */
  removeWaiter: 19,
  /** The flags of `notify-keyspace-events`. */
  notifiedEvents: 20,
  /** The state of the shard, as text. */
  shard: 21,
  /** First slot, number of slots, and their counts. */
  slotWrites: 22,
  /** Level. */
  featureLevel: 23,
  /** One of ANNOUNCEMENTS, and its fields. */
  announce: 24,
  /** Member, request, reply: the outcome of a forwarded operation. */
  outcome: 25,
  /** Key. */
  evict: 33,
  /** The settings for eviction, as text. */
  eviction: 34,
  /** The record, as JSON. */
  primarySite: 40,
  /** Removes all keys, rows, scripts and waiters. */
  clear: 41,
  /** Time, the two numbers of a link, and the two of a hash: what the state has after this entry (copy.ts). */
  resume: 42,
  /** Space, and the table and key of two rows: the second gets the value of the first. */
  copyRow: 43,
  /** The new time, and when the clocks would have caught up (set-time-back.ts). */
  setTimeBack: 44,
  /** Key, number of records: removes the leftovers among them from a sorted set (sweeps.ts). */
  sweep: 45,
  /** Database, and what its damaged pages held (content/loss.ts). */
  giveUp: 46,
  /** From level 6: like `editTrees`, with the number of trees after the header. So it can be read without the collection. */
  editCountedTrees: 47,
  /** From level 6: what the leader has found for the key of the next change, which is a `put` or a removal (replaced.ts). */
  replaces: 48,
} as const;

export const COUNTED_TREES_LEVEL = 6;
export const REPLACES_LEVEL = 6;

/** The edits of one tree, which end with `end`. */
export const EDIT = {
  end: 0,
  /** Order, key, value. */
  set: 1,
  /** Order, key. */
  delete: 2,
  /** Rank, value. */
  insertAt: 3,
  /** Rank, value. */
  replaceAt: 4,
  /** Rank. */
  deleteAt: 5,
  /** Rank, number of elements. */
  deleteRange: 6,
} as const;

/** The order defines their codes. */
export const ANNOUNCEMENTS = ['event', 'message', 'served', 'forgotten', 'slots', 'space', 'stream', 'check'] as const;
