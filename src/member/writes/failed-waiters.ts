/**
 * The blocked commands of a failed member must not consume elements, because no client would receive them. So when a member's
 * connection breaks or it stays silent, the leader removes its blocked commands before any further write. A member that is still
 * running submits them again (blocked-part.ts).
 */
import type { CoreStatus } from '../../consensus/core.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Replica } from '../replica.ts';
import type { ReplicaComponent } from '../replica-component.ts';
import type { CommandHandler } from './command-handler.ts';

/** After this many ticks (500 ms) without an answer to its heartbeats, the leader treats a member as failed. */
const FOLLOWER_SILENT_TICKS = 10;
/** Less than the shortest election timeout, so that a new leader treats a silent predecessor as failed from the start. */
const LEADER_SILENT_TICKS = 6;

export class FailedWaiters implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #commands: CommandHandler;
  /** Failed members, and the term in which this member removed their blocked commands; null if it hasn't. */
  readonly #failed = new Map<string, number | null>();
  /** Ticks since a member's last frame. They count only while frames are expected: followers send each other none. */
  readonly #silentTicks = new Map<string, number>();
  #lastLeader: MemberId | null = null;

  constructor(replica: Replica, commands: CommandHandler) {
    this.#replica = replica;
    this.#commands = commands;
  }

  onUnreachable(member: string): void {
    if (this.#failed.has(member)) return;
    this.#failed.set(member, null);
    this.#commands.keepOrder();
  }

  onReachable(member: MemberId): void {
    this.#silentTicks.delete(member);
    this.#failed.delete(member);
  }

  /** Called on every tick. */
  expire(): void {
    const { state, status } = this.#replica;
    this.#lastLeader = status.leader?.id ?? this.#lastLeader;
    if (status.role === 'leader') for (const member of state.waitingMembers) this.#countSilence(member, FOLLOWER_SILENT_TICKS);
    else if (this.#lastLeader !== null) this.#countSilence(this.#lastLeader, LEADER_SILENT_TICKS);
  }

  propose({ role, term }: CoreStatus): void {
    if (role !== 'leader' || this.#failed.size === 0) return;
    for (const [member, removedIn] of this.#failed) {
      if (removedIn === term) continue;
      // Entries that aren't applied yet may contain blocked commands, so the next write can't rely on the state.
      if (!this.#commands.hasUnsentWrites && !this.#replica.state.waitingMembers.has(member)) continue;
      this.#failed.set(member, term);
      this.#commands.forgetWaiters(member, ({ type }) => {
        if (type !== 'replied' && this.#failed.has(member)) this.#failed.set(member, null);
      });
    }
  }

  #countSilence(member: string, ticksMax: number): void {
    if (member === this.#replica.status.id) return;
    const ticks = (this.#silentTicks.get(member) ?? 0) + 1;
    this.#silentTicks.set(member, ticks);
    if (ticks >= ticksMax) this.onUnreachable(member);
  }
}
