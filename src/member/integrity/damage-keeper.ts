/**
 * Decides what a member with damaged pages does (rule S32). It serves the rest, hands over its leadership, and is repaired once another
 * member is intact and the cluster can do without it. Damaged members take turns. If none is intact, all keep their data, and
 * one of them fetches its ranges from the others (range-repair.ts).
 */
import type { DamageReport } from '../../api/node-status.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import { isQuorum, voterIds } from '../../replication/consensus/quorum.ts';
import type { HealthFrame } from '../../replication/peers/frame.ts';
import { CONTENT_START } from '../../storage/keyspace/content/walk.ts';
import type { ContentMark } from '../../storage/keyspace/content/walk.ts';
import type { MemberPages } from '../cache/member-pages.ts';
import type { AdminHandler } from '../membership/admin-handler.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { Damage } from './damage.ts';
import { sleep } from './fork-reading.ts';
import type { RangeWalker } from './range-walker.ts';

/** A damaged member tells the others this often, and they answer. A report counts for the second time. */
const REPORT_MS = 200;
const REPORT_AGE_MS_MAX = 2000;
/** It waits this long for their answers before it decides. */
const LISTEN_MS = 3 * REPORT_MS;
const HANDOVER_MS = 1000;
/** How often it reads its damaged pages again, and resumes the upkeep that they have stopped. */
const RECHECK_MS = 10_000;
/** The least time between two attempts at a repair. */
export const REPAIR_RETRY_MS = 60_000;
/** Members that don't support this feature level send no excerpts. */
const EXCERPTS_LEVEL = 6;

export interface DamageKeeperParts {
  readonly replica: Replica;
  readonly damage: Damage;
  readonly pages: Pick<MemberPages, 'checkpointPin'>;
  readonly admin: AdminHandler;
  readonly walker: RangeWalker;
  readonly clock: Clock;
  /** A member that applies nothing can keep this much. */
  readonly backlogBytesMax: number;
  readonly isCatchingUp: () => boolean;
  /** Takes a checkpoint. */
  readonly save: () => void;
  /** Opens the data again: from the checkpoint and the log, or with a copy from another member. */
  readonly reopen: (source: 'log' | 'copy') => void;
}

export class DamageKeeper {
  readonly #parts: DamageKeeperParts;
  readonly #reports = new Map<MemberId, HealthFrame & { readonly atMs: number }>();
  #sinceMs = Infinity;
  #toldAtMs = -Infinity;
  #handedOverAtMs = -Infinity;
  #recheckedAtMs = 0;
  #isLocating = false;
  #locatedCount = 0;

  constructor(parts: DamageKeeperParts) {
    this.#parts = parts;
  }

  get isDamaged(): boolean {
    return this.#parts.damage.isKnown;
  }

  /** Whether the next entry needs a damaged page. It is never skipped. */
  get isStopped(): boolean {
    const { damage, replica } = this.#parts;
    return damage.isKnown && damage.stoppedAtIndex === replica.appliedIndex + 1;
  }

  /** Whether a command that has met damage on this leader should be sent again, because another member may lead by then. */
  get expectsHandover(): boolean {
    return this.#canRebuild || (this.step === 'waiting' && (!this.#hasListened || this.#peersThatAre('intact').length > 0));
  }

  /** True shortly before no quorum would take further entries. The rest of their room is for the entry that ends the damage. */
  get refusesWrites(): boolean {
    if (this.#reports.size === 0) return false;
    return !isQuorum(this.#parts.replica.status.configuration, (id) => this.#reports.get(id)?.health !== 'congested');
  }

  get step(): DamageReport['step'] {
    const { id, configuration } = this.#parts.replica.status;
    // One that doesn't answer may be intact.
    const mayHelp = (voter: MemberId): boolean =>
      voter !== id && ['intact', 'repairing', undefined].includes(this.#reports.get(voter)?.health);
    return this.#canRebuild || voterIds(configuration).some(mayHelp) ? 'waiting' : 'no-intact-member';
  }

  /** The members that can be asked for ranges. */
  get sources(): readonly PeerAddress[] {
    const { status, network } = this.#parts.replica;
    return status.configuration.members.filter(
      ({ id }) =>
        (this.#reports.get(id)?.health ?? 'repairing') !== 'repairing' &&
        (network.supportedLevels(id)?.max ?? 0) >= EXCERPTS_LEVEL,
    );
  }

  /** Whether this member has to become intact from the ranges of others. One without its pages would need all data that way. */
  get needsRanges(): boolean {
    const { replica, damage } = this.#parts;
    if (!damage.isKnown || damage.arePagesMissing || !this.#hasListened || this.#canRebuild) return false;
    const staysAtEntry = replica.status.role === 'leader' || this.isStopped;
    return staysAtEntry && this.#peersThatAre('intact').length === 0 && this.sources.length > 0;
  }

  onReport(from: PeerAddress, report: HealthFrame): void {
    const { replica, damage, clock, isCatchingUp } = this.#parts;
    this.#reports.set(from.id, { ...report, atMs: clock.monotonicMs() });
    if (report.health !== 'intact' && !damage.isKnown && !isCatchingUp())
      replica.network.send(from, 'control', { type: 'health', health: 'intact', wantsRepair: false });
  }

  onTick(nowMs: number): void {
    const { damage, replica, save } = this.#parts;
    const { state } = replica;
    for (const [id, { atMs }] of this.#reports) if (nowMs - atMs > REPORT_AGE_MS_MAX) this.#reports.delete(id);
    if (!damage.isKnown && this.#sinceMs === Infinity && state.pages.cache.damaged.size === 0) return;
    // The checkpoint may still have them.
    if (damage.keepOwned(state.pages)) save();
    void damage.save();
    this.#sinceMs = damage.isKnown ? Math.min(this.#sinceMs, nowMs) : Infinity;
    if (!damage.isKnown || nowMs - this.#recheckedAtMs >= RECHECK_MS) {
      this.#recheckedAtMs = nowMs;
      state.resumeUpkeep();
      void damage.recheck(state.pages);
    }
    if (damage.isKnown) this.#act(nowMs);
  }

  #act(nowMs: number): void {
    const { damage, replica, reopen } = this.#parts;
    if (this.#canRebuild) {
      damage.rebuiltAtMs = nowMs;
      reopen('log');
      return;
    }
    if (nowMs - this.#toldAtMs >= REPORT_MS) this.#tell(nowMs);
    if (!this.#isLocating && damage.foundCount > this.#locatedCount) void this.#locate();
    if (replica.status.role === 'leader') this.#handOver(nowMs);
    else if (this.#hasListened && this.#isItsTurn) reopen('copy');
  }

  /** A page that was written after the checkpoint comes back with a replay. */
  get #canRebuild(): boolean {
    const { damage, pages, clock } = this.#parts;
    const { checkpointPin } = pages;
    if (!checkpointPin) return true;
    return (
      clock.monotonicMs() - damage.rebuiltAtMs >= REPAIR_RETRY_MS && damage.pages.some(({ stamp }) => stamp > checkpointPin.stamp)
    );
  }

  get #hasListened(): boolean {
    return this.#parts.clock.monotonicMs() - this.#sinceMs >= LISTEN_MS;
  }

  get #own(): HealthFrame {
    const { replica, damage, clock, backlogBytesMax } = this.#parts;
    const stopped = replica.unappliedMemoryBytes > backlogBytesMax / 2 ? 'congested' : 'stopped';
    const wantsRepair = replica.status.role !== 'leader' && clock.monotonicMs() - damage.failedAtMs >= REPAIR_RETRY_MS;
    return { type: 'health', health: this.isStopped ? stopped : 'damaged', wantsRepair };
  }

  #tell(nowMs: number): void {
    const { network, status } = this.#parts.replica;
    this.#toldAtMs = nowMs;
    for (const member of status.configuration.members) if (member.id !== status.id) network.send(member, 'control', this.#own);
  }

  #peersThatAre(health: HealthFrame['health']): MemberId[] {
    return voterIds(this.#parts.replica.status.configuration).filter((id) => this.#reports.get(id)?.health === health);
  }

  #handOver(nowMs: number): void {
    const { admin, damage } = this.#parts;
    const intact = this.#peersThatAre('intact');
    const targets = intact.length === 0 && (this.isStopped || damage.arePagesMissing) ? this.#peersThatAre('damaged') : intact;
    const target = targets[Math.floor(nowMs / HANDOVER_MS) % targets.length];
    if (!target || nowMs - this.#handedOverAtMs < HANDOVER_MS) return;
    this.#handedOverAtMs = nowMs;
    void admin.transferLeadership(target);
  }

  /** A member takes no part in the protocol during its repair. Those that apply nothing go first. */
  get #isItsTurn(): boolean {
    const { id, configuration } = this.#parts.replica.status;
    const own = this.#own;
    if (!own.wantsRepair || this.#peersThatAre('intact').length === 0) return false;
    const rankOf = (member: MemberId, { health }: HealthFrame): string =>
      `${['congested', 'stopped', 'damaged'].indexOf(health)}${member}`;
    const isBehindOther = [...this.#reports].some(
      ([member, report]) => report.health === 'repairing' || (report.wantsRepair && rankOf(member, report) < rankOf(id, own)),
    );
    return !isBehindOther && (own.health === 'congested' || isQuorum(configuration, (voter) => this.#reports.has(voter)));
  }

  /** Only a walk finds out what a damaged page holds. */
  async #locate(): Promise<void> {
    const { damage, walker, replica, clock } = this.#parts;
    this.#isLocating = true;
    this.#locatedCount = damage.foundCount;
    for (
      let from: ContentMark | null = CONTENT_START;
      from && !replica.isStopped && damage.pages.some(({ content }) => content === null);
    ) {
      const range = await walker.walk(from, true);
      if (range) from = range.next;
      else await sleep(clock, REPORT_MS);
    }
    this.#isLocating = false;
  }
}
