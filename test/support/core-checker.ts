/**
 * Checks a group from the outside, with the same rules for every protocol. It sees every effect, every disk and every message, and throws
 * if a property from figure 3 of the Raft paper or the durability rule is violated. It shares no code with the core that it checks.
 */
import { comparePositions } from '../../src/replication/consensus/core.ts';
import type {
  CoreStatus,
  DurableState,
  Effects,
  Entry,
  HardState,
  LogPosition,
  Protocol,
  ReplicationCore,
} from '../../src/replication/consensus/core.ts';
import type { MemberId } from '../../src/base/ids.ts';
import { promisedBy } from './promises.ts';
import type { AnyMessage } from './promises.ts';

export class PropertyBroken extends Error {
  override readonly name = 'PropertyBroken';
}

export function hold(condition: boolean, property: string): asserts condition {
  if (!condition) throw new PropertyBroken(property);
}

/** The part of a core that the checker reads. */
export type ObservedCore = Pick<ReplicationCore, 'status' | 'termAt'>;

/** What would survive a crash at this moment. */
export interface DurableView {
  readonly hardState: HardState;
  readonly lastIndex: number;
  /** Null if there is neither an entry at `index` nor a snapshot that ends there. */
  termAt(index: number): number | null;
  /** A snapshot covers all entries up to this index. They were committed, whatever their terms. */
  readonly baseIndex: number;
}

export function durableView({ hardState, base, entries }: DurableState): DurableView {
  return {
    hardState,
    lastIndex: entries.at(-1)?.index ?? base.index,
    baseIndex: base.index,
    termAt: (index) => {
      if (index === base.index) return base.term;
      const near = entries[index - base.index - 1];
      return (near?.index === index ? near : entries.find((entry) => entry.index === index))?.term ?? null;
    },
  };
}

/** What the checker remembers of one run of a process, until the process crashes. */
export interface Observed<Core extends ObservedCore = ObservedCore> {
  readonly core: Core;
  commitIndex: number;
  emittedIndex: number;
  term: number;
  /** The last index of its log when it was last seen as the leader of `term`. */
  ledThrough?: number;
  /** The first index of its log at the last check. */
  firstIndex?: number;
  /** Its position at the last check. */
  position?: LogPosition;
  /** Entries that were handed out before they were committed. A failover can still discard them. */
  early?: Entry[];
}

interface CommittedEntry {
  readonly term: number;
  readonly payload: string;
}

export class CoreChecker {
  readonly #leaders = new Map<number, MemberId>();
  /** By index. The first member that commits an entry determines its content. */
  readonly #committed = new Map<number, CommittedEntry>();
  /** The highest commit index of any leader. Acknowledged writes are at or below it. */
  leaderCommit = 0;
  /** Each rise of `leaderCommit`, with the term of the leader, in order. */
  readonly #leaderCommits: LogPosition[] = [];
  /** The lowest index that each pending read may return, by member and request. */
  readonly #reads = new Map<string, number>();
  readsAnswered = 0;
  readonly #isGapless: boolean;
  readonly #isAsynchronous: boolean;

  constructor({ isGapless, isAsynchronous = false }: Pick<Protocol, 'isGapless' | 'isAsynchronous'> = { isGapless: true }) {
    this.#isGapless = isGapless;
    this.#isAsynchronous = isAsynchronous;
  }

  get committedCount(): number {
    return this.#committed.size;
  }

  /** Null until a member has reported it as committed. */
  termOfCommitted(index: number): number | null {
    return this.#committed.get(index)?.term ?? null;
  }

  /** The term of the leader that first reported it as committed. Null until one has. */
  termWhenCommitted(index: number): number | null {
    return this.#leaderCommits.find((rise) => rise.index >= index)?.term ?? null;
  }

  get termsLed(): number {
    return this.#leaders.size;
  }

  noteRead(id: MemberId, request: number): void {
    this.#reads.set(`${id}/${request}`, this.leaderCommit);
  }

  /** Call this after each step of a member. `diskOf` returns what would survive a crash at this moment. */
  afterStep(seen: Observed, effects: Effects, diskOf: (id: MemberId) => DurableView | null): void {
    this.#checkEmission(seen, effects, seen.core.status().commitIndex);
    // The host restarts the member from its disk, so its current state no longer has to be correct.
    if (effects.mustRestart) return;
    this.afterTurn(seen, diskOf);
    this.#checkReads(seen.core.status().id, effects);
  }

  /** Like `afterStep`, for callers that report applied entries through `emitted` and `installed` and don't check reads. */
  afterTurn(seen: Observed, diskOf: (id: MemberId) => DurableView | null): void {
    const status = seen.core.status();
    hold(status.term >= seen.term, 'a term never falls');
    hold(status.commitIndex >= seen.commitIndex, 'the commit index never falls');
    hold(status.durableIndex <= status.lastIndex, 'nothing is durable that is not in the log');
    // Otherwise, a member whose tail was replaced could look like one with an old copy of its disk.
    hold(comparePositions(status.position, seen.position ?? status.position) >= 0, 'S12: a position never falls');
    seen.position = status.position;
    this.#checkBase(seen, status);
    seen.firstIndex = status.firstIndex;
    checkAppendOnly(seen, status);
    seen.term = status.term;
    if (status.role === 'leader') this.#checkLeader(seen, status, diskOf);
    if (this.#isAsynchronous) this.#settleEarly(seen, status, diskOf);
    seen.commitIndex = status.commitIndex;
    const disk = diskOf(status.id);
    if (disk) checkDurableIndex(seen.core, status, disk);
  }

  /** Log matching: a log may be compacted only up to a committed entry, and must keep that entry's term. */
  #checkBase({ core, firstIndex, ...seen }: Observed, status: CoreStatus): void {
    if (firstIndex === status.firstIndex) return;
    const baseIndex = status.firstIndex - 1;
    hold(baseIndex <= Math.max(seen.commitIndex, status.commitIndex), 'only committed entries are cut from the front of a log');
    const term = this.termOfCommitted(baseIndex);
    if (term !== null) hold(core.termAt(baseIndex) === term, `log matching: the base at index ${baseIndex} has another term`);
  }

  /** State machine safety: members never apply different entries at the same index, and apply each entry exactly once, in order. */
  #checkEmission(seen: Observed, effects: Effects, commitIndex: number): void {
    if (effects.install) this.installed(seen, effects.install.index);
    for (const entry of effects.committed) this.emitted(seen, entry);
    hold(
      this.#isAsynchronous ? seen.emittedIndex >= commitIndex : seen.emittedIndex === commitIndex,
      'everything committed is handed out at once',
    );
  }

  /** An asynchronous protocol hands out entries early. The primary must have them on disk by then, and all members agree once they are committed. */
  #settleEarly(seen: Observed, status: CoreStatus, diskOf: (id: MemberId) => DurableView | null): void {
    const early = seen.early ?? [];
    seen.early = early.filter(({ index }) => index > status.commitIndex);
    for (const entry of early) if (entry.index <= status.commitIndex) this.#settle(entry);
    const last = seen.early.at(-1);
    const disk = diskOf(status.id);
    if (status.role === 'leader' && last?.term === status.term && disk)
      hold(holds(disk, last.index, last.term), `S10: index ${last.index} is acknowledged before it is on the primary's disk`);
  }

  emitted(seen: Observed, entry: Entry): void {
    hold(entry.index === seen.emittedIndex + 1, 'committed entries neither repeat nor skip');
    seen.emittedIndex = entry.index;
    if (this.#isAsynchronous) (seen.early ??= []).push(entry);
    else this.#settle(entry);
  }

  installed(seen: Observed, index: number): void {
    hold(index >= seen.emittedIndex, 'a snapshot never rolls back what was handed out');
    seen.emittedIndex = index;
    // It replaces what was applied early.
    if (seen.early) seen.early = seen.early.filter((entry) => entry.index > index);
  }

  #settle(entry: Entry): void {
    const payload = `${entry.kind}:${Buffer.from(entry.payload).toString('latin1')}`;
    const before = this.#committed.get(entry.index);
    if (!before) this.#committed.set(entry.index, { term: entry.term, payload });
    else hold(before.term === entry.term && before.payload === payload, `state machine safety at index ${entry.index}`);
  }

  #checkLeader(seen: Observed, status: CoreStatus, diskOf: (id: MemberId) => DurableView | null): void {
    const other = this.#leaders.get(status.term);
    hold(other === undefined || other === status.id, `election safety: two leaders in term ${status.term}`);
    if (other === undefined) {
      this.#leaders.set(status.term, status.id);
      this.#checkCompleteness(seen, status);
    }
    if (status.commitIndex <= seen.commitIndex) return;
    // In a log with gaps, each entry needs its own majority. Entries that were committed earlier may lack one in a later configuration.
    const first = this.#isGapless ? status.commitIndex : Math.max(this.leaderCommit + 1, status.firstIndex);
    if (status.commitIndex > this.leaderCommit) {
      this.leaderCommit = status.commitIndex;
      this.#leaderCommits.push({ term: status.term, index: status.commitIndex });
    }
    const disks = status.configuration.members.filter(({ role }) => role === 'voter').map(({ id }) => diskOf(id));
    for (let index = first; index <= status.commitIndex; index += 1) {
      const term = seen.core.termAt(index);
      const holding = disks.filter((disk) => disk !== null && holds(disk, index, term));
      hold(holding.length * 2 > disks.length, `S10: index ${index} is committed without a majority of disks`);
    }
  }

  #checkCompleteness(seen: Observed, status: CoreStatus): void {
    for (const [index, entry] of this.#committed) {
      if (entry.term >= status.term || index < status.firstIndex) continue;
      hold(seen.core.termAt(index) === entry.term, `leader completeness: term ${status.term} lacks committed index ${index}`);
    }
  }

  #checkReads(id: MemberId, effects: Effects): void {
    for (const answer of effects.answers) {
      if (answer.type !== 'read-ready') continue;
      const bound = this.#reads.get(`${id}/${answer.request}`);
      hold(bound !== undefined, 'a read is answered once');
      hold(
        answer.index >= bound,
        `a read at index ${answer.index} misses an entry that was committed at ${bound} before it arrived`,
      );
      this.#reads.delete(`${id}/${answer.request}`);
      this.readsAnswered += 1;
    }
  }

  /** Everything that a message promises must be on the sender's disk when the message is sent. */
  messageLeaves(disk: DurableView, to: MemberId, message: AnyMessage): void {
    const promised = promisedBy(message);
    if (!promised) return;
    const { term, isVote, heldThrough, range } = promised;
    hold(term <= disk.hardState.term, `S10: ${message.type} leaves under a term that is not on disk`);
    if (term !== disk.hardState.term) return;
    hold(!isVote || disk.hardState.vote === to, 'S10: a vote leaves only when it is on disk');
    const isOnDisk = (index: number): boolean => index <= disk.baseIndex || disk.termAt(index) !== null;
    hold(heldThrough <= disk.lastIndex, 'S10: an acknowledgement leaves only when its entries are on disk');
    for (let index = range?.from ?? 1; index <= (range?.through ?? 0); index += 1)
      hold(isOnDisk(index), `S10: entry ${index} is acknowledged and not on disk`);
  }

  /** Log matching: if two logs agree on an entry, they agree on all earlier ones. Logs with gaps must only agree on committed entries. */
  checkLogMatching(cores: readonly ObservedCore[]): void {
    if (!this.#isGapless) {
      this.#checkCommittedMatch(cores);
      return;
    }
    for (const [position, left] of cores.entries()) {
      for (const right of cores.slice(position + 1)) {
        const [one, other] = [left.status(), right.status()];
        // Compare the base as well, since its term is known.
        const first = Math.max(one.firstIndex, other.firstIndex) - 1;
        let index = Math.min(one.lastIndex, other.lastIndex);
        while (index >= first && left.termAt(index) !== right.termAt(index)) index -= 1;
        for (; index >= first; index -= 1) hold(left.termAt(index) === right.termAt(index), `log matching at index ${index}`);
      }
    }
  }

  #checkCommittedMatch(cores: readonly ObservedCore[]): void {
    for (const core of cores) {
      const { firstIndex, commitIndex } = core.status();
      for (let index = firstIndex; index <= commitIndex; index += 1) {
        const term = this.termOfCommitted(index);
        hold(term === null || core.termAt(index) === term, `a member takes another entry for committed at index ${index}`);
      }
    }
  }
}

/** Leader append-only (Raft paper, figure 3): a leader never truncates its log. */
function checkAppendOnly(seen: Observed, { role, term, lastIndex }: CoreStatus): void {
  if (role === 'leader' && term === seen.term) hold(lastIndex >= (seen.ledThrough ?? 0), 'a leader never cuts its own log');
  seen.ledThrough = role === 'leader' ? lastIndex : 0;
}

/** The snapshot covers everything before the base. It was committed, whatever its term. */
function holds(disk: DurableView, index: number, term: number | null): boolean {
  return index < disk.baseIndex || disk.termAt(index) === term;
}

/** Detects the ABA problem of asynchronous writes: the entry that the core considers durable must be the one on disk. */
function checkDurableIndex(core: ObservedCore, status: CoreStatus, disk: DurableView): void {
  const index = status.durableIndex;
  if (index < status.firstIndex || index < disk.baseIndex) return;
  hold(disk.termAt(index) === core.termAt(index), `S10: index ${index} counts as durable, and the disk has another entry there`);
}
