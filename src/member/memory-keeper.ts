/**
 * Keeps the memory budget informed of the pages and the log, and tells the other members what this one can take (rule S17). A follower
 * can't refuse an entry, so the leader has to respect the limits of all.
 */
import type { Clock } from '../base/clock.ts';
import type { MemberId } from '../base/ids.ts';
import type { MemoryBudget } from '../base/memory/budget.ts';
import type { CoreStatus } from '../consensus/core.ts';
import type { MemoryFrame } from '../net/peer/frame.ts';
import type { Replica } from './replica.ts';
import type { ReplicaComponent } from './replica-component.ts';
import type { SnapshotTaker } from './snapshots/taker.ts';

/** A report is repeated this often, and counts for three times as long. */
const REPORT_MS = 1000;

/** The cache stays small for this long after a write has borrowed its memory. By then, the write has run again. */
const LOAN_MS = 2000;
/** From this feature level on, all members shrink their caches for a long entry. */
const LENDING_LEVEL = 6;

/** The share of the pool that may be written in a second while the log is too long, and when that has not helped. */
const SLOWED_SHARE = 1 / 16;
const STALLED_SHARE = 1 / 128;

/** @param unreplayableBytes how far the log since the last checkpoint or snapshot exceeds what a start could read */
export function writePaceOf({ poolBytes, grantedBytes, overrunBytes }: MemoryBudget, unreplayableBytes: number): number {
  if (unreplayableBytes > grantedBytes / 2) return poolBytes * STALLED_SHARE;
  return unreplayableBytes > 0 || overrunBytes > 0 ? poolBytes * SLOWED_SHARE : Infinity;
}

export interface MemoryKeeperParts {
  readonly replica: Replica;
  readonly budget: MemoryBudget;
  readonly clock: Clock;
  readonly taker: Pick<SnapshotTaker, 'unreplayableBytes' | 'isRunning'>;
  /** Whether the process has a memory limit. Without one, the others needn't care. */
  readonly isLimited: boolean;
  /** Gives the cache the size that the budget allows. */
  readonly resizeCache: () => void;
  readonly hasPausedWrite: () => boolean;
}

export class MemoryKeeper implements ReplicaComponent {
  readonly #parts: MemoryKeeperParts;
  readonly #reports = new Map<MemberId, MemoryFrame & { readonly atMs: number }>();
  #told = { writeBytesPerSecondMax: Infinity, isCongested: false, atMs: -Infinity };
  #loanEndMs = 0;

  constructor(parts: MemoryKeeperParts) {
    this.#parts = parts;
    this.settle(parts.replica.status);
  }

  settle({ logMemoryBytes }: CoreStatus): void {
    const { budget, replica } = this.#parts;
    // The unused room in pages doesn't count, so that it never makes a long command fail.
    budget.cacheableBytes = Math.min(replica.state.pages.store.usedBytes, replica.state.dataBytes);
    // The first parts of a long entry stay until its last one is applied.
    budget.set('log', Math.max(logMemoryBytes, replica.state.partsBytes) + replica.state.drafts.undoMemoryBytes);
    // The last part needs a copy of them all.
    if (2 * replica.state.partsBytes > budget.capacityBytes) this.borrowCache();
  }

  /** Call this between operations. */
  borrowCache(): void {
    const { budget, clock, resizeCache } = this.#parts;
    budget.isCacheBorrowed = true;
    this.#loanEndMs = clock.monotonicMs() + LOAN_MS;
    resizeCache();
  }

  onReport(from: MemberId, report: MemoryFrame): void {
    this.#reports.set(from, { ...report, atMs: this.#parts.clock.monotonicMs() });
  }

  /** @param bytesPerSecondMax the limit for a member that catches up, or for cooling. The other members hold back their clients, too */
  onTick(nowMs: number, bytesPerSecondMax = Infinity): void {
    const { budget, taker, isLimited } = this.#parts;
    budget.relieve();
    budget.isCacheBorrowed &&= nowMs < this.#loanEndMs || this.#parts.hasPausedWrite();
    budget.doOthersLend = this.#parts.replica.state.featureLevel >= LENDING_LEVEL;
    const own = Math.min(bytesPerSecondMax, writePaceOf(budget, taker.isRunning ? taker.unreplayableBytes : 0));
    budget.writeBytesPerSecondMax = own;
    budget.othersSpareBytes = Infinity;
    budget.areOthersCongested = false;
    for (const [id, report] of this.#reports) {
      if (nowMs - report.atMs > 3 * REPORT_MS) this.#reports.delete(id);
      budget.writeBytesPerSecondMax = Math.min(budget.writeBytesPerSecondMax, report.writeBytesPerSecondMax);
      budget.othersSpareBytes = Math.min(budget.othersSpareBytes, report.spareBytes);
      budget.areOthersCongested ||= report.isCongested === true;
    }
    // Older members can't read this part of a report (rule S16).
    const isCongested = budget.replies.isCongested && this.#parts.replica.state.featureLevel >= 4;
    const hasChanged = own !== this.#told.writeBytesPerSecondMax || isCongested !== this.#told.isCongested;
    const slowsOthers = Math.min(bytesPerSecondMax, this.#told.writeBytesPerSecondMax) < Infinity;
    const matters = isLimited || slowsOthers || isCongested || this.#told.isCongested;
    if (matters && (hasChanged || nowMs - this.#told.atMs >= REPORT_MS)) this.#tell(own, isCongested, nowMs);
  }

  #tell(writeBytesPerSecondMax: number, isCongested: boolean, atMs: number): void {
    const { network, status } = this.#parts.replica;
    const frame = { type: 'memory', spareBytes: this.#parts.budget.spareBytes, writeBytesPerSecondMax, isCongested } as const;
    this.#told = { writeBytesPerSecondMax, isCongested, atMs };
    for (const member of status.configuration.members) if (member.id !== status.id) network.send(member, 'control', frame);
  }

  /** The member has closed its data. */
  stop(): void {
    const { budget } = this.#parts;
    budget.cacheableBytes = budget.cacheBytes = 0;
    budget.othersSpareBytes = Infinity;
    budget.areOthersCongested = budget.isCacheBorrowed = false;
    budget.writeBytesPerSecondMax = Infinity;
    budget.set('log', 0);
  }
}
