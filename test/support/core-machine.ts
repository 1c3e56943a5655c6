/** One machine of a simulated group: its disk, the writes that are still pending, and its replicated state. */
import type { DurableState, Entry, LogBase, Member, Persist, ReplicationCore } from '../../src/replication/consensus/core.ts';
import { hold } from './core-checker.ts';
import type { Observed } from './core-checker.ts';
import type { AnyMessage } from './promises.ts';

/** The replicated state: a hash of all applied entries, in order. */
export interface Applied {
  readonly index: number;
  readonly hash: number;
}

export interface Snapshot {
  readonly base: LogBase;
  readonly applied: Applied;
}

export interface ClusterNode {
  readonly member: Member;
  /** The probability that its clock advances in a tick of real time, so that the members' clocks run at different speeds. */
  readonly clockRate: number;
  disk: DurableState;
  snapshot: Snapshot | null;
  running: Observed<ReplicationCore<AnyMessage>> | null;
  applied: Applied;
  pending: { readonly persist: Persist; readonly dueAt: number }[];
  waiting: { readonly after: number; readonly to: Member; readonly message: AnyMessage }[];
  sequence: number;
  restartAt: number;
}

export function applyEntry(applied: Applied, entry: Entry): Applied {
  hold(entry.index === applied.index + 1, 'what is applied has no gaps');
  let hash = Math.imul(applied.hash ^ entry.term, 0x01000193);
  for (const byte of entry.payload) hash = Math.imul(hash ^ byte, 0x01000193);
  return { index: entry.index, hash: hash >>> 0 };
}

/** Applies one `Persist` to the disk: first the base, then the truncation, then the entries, with this term and vote. */
export function writeToDisk(node: Pick<ClusterNode, 'disk'>, persist: Persist, isGapless = true): void {
  let { base, entries } = node.disk;
  if (persist.base) {
    base = persist.base;
    entries = [];
  }
  if (persist.truncateFrom !== null) entries = entries.slice(0, Math.max(0, persist.truncateFrom - base.index - 1));
  const fresh = persist.entries.filter((entry) => entry.index > base.index);
  const commitIndex = Math.max(node.disk.commitIndex ?? 0, persist.commitIndex ?? 0);
  if (isGapless) {
    if (fresh[0]) hold(fresh[0].index === base.index + entries.length + 1, 'what is written to disk has no holes');
    entries = [...entries, ...fresh];
  } else if (fresh.length > 0) {
    const newest = new Map([...entries, ...fresh].map((entry) => [entry.index, entry]));
    entries = [...newest.values()].sort((left, right) => left.index - right.index);
  }
  node.disk = { hardState: persist.hardState, base, entries, commitIndex };
}

/** Takes a snapshot of the applied state. Returns null if the last applied entry is not committed, not on disk, or no longer in the log. */
export function takeSnapshot(node: ClusterNode, core: ReplicationCore<AnyMessage>): Snapshot | null {
  const { durableIndex, firstIndex, commitIndex } = core.status();
  const { index } = node.applied;
  if (index > durableIndex || index < firstIndex || index > commitIndex) return null;
  const term = core.termAt(index);
  hold(term !== null, 'the applied entry is in the log');
  return { base: { index, term, configuration: core.configurationAt(index) }, applied: node.applied };
}

/** Drops the entries up to `base` from the disk. */
export function compactDisk(node: ClusterNode, base: LogBase): void {
  const { disk } = node;
  if (base.index <= disk.base.index || base.index > (disk.entries.at(-1)?.index ?? 0)) return;
  node.disk = { ...disk, base, entries: disk.entries.filter((entry) => entry.index > base.index) };
}

/** Returns the waiting messages that may be sent now, because everything before them is on disk (rule S10). */
export function releaseDurable(node: Pick<ClusterNode, 'pending' | 'waiting' | 'sequence'>): ClusterNode['waiting'] {
  const durable = node.pending[0] ? node.pending[0].persist.sequence - 1 : node.sequence;
  const leaving = node.waiting.filter((each) => each.after <= durable);
  node.waiting = node.waiting.filter((each) => each.after > durable);
  return leaving;
}

/** Completes all writes and stops the core, because it asked to be started again from the disk. */
export function stopInOrder(node: ClusterNode, isGapless: boolean): void {
  for (const { persist } of node.pending) writeToDisk(node, persist, isGapless);
  node.pending = [];
  node.waiting = [];
  node.running = null;
}

/** The snapshot is on disk, and newer than the log. */
export function startFromSnapshot(node: ClusterNode, content: Snapshot): void {
  node.disk = { hardState: node.disk.hardState, base: content.base, entries: [] };
  node.snapshot = content;
}

/** Adopts a snapshot that the core has just installed. It was on disk before the core received it. */
export function adoptSnapshot(node: ClusterNode, content: Snapshot): void {
  if (content.applied.index > node.applied.index) node.applied = content.applied;
  // The snapshot takes effect only when the log refers to it.
  node.snapshot = content;
}
