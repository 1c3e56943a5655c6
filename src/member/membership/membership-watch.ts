/**
 * Rule S3: a member without a leader asks the others whether it was removed. Only a leader that has just confirmed its term
 * answers, from its committed configuration. Without an answer, the member keeps its data and waits. All its known peers may have
 * been replaced while it was down, and a learner that was removed early has no peers at all. That is why the operator also tells
 * it the address of the leader.
 */
import { findMember, findRemoval } from '../../replication/consensus/configuration.ts';
import type { MemberId } from '../../base/ids.ts';
import type { MembershipAnswer } from '../../replication/peers/frame.ts';
import type { AdminHandler } from './admin-handler.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';

/** A member asks only after this long without a leader. */
export const LEADERLESS_MS_MIN = 2000;

export class MembershipWatch {
  readonly #replica: Replica;
  readonly #admin: AdminHandler;
  readonly #removed: (id: MemberId, removedAt: number) => void;
  #knownLeader: PeerAddress | null = null;

  constructor(replica: Replica, admin: AdminHandler, removed: (id: MemberId, removedAt: number) => void) {
    this.#replica = replica;
    this.#admin = admin;
    this.#removed = removed;
  }

  /** Adds the address of this cluster's leader, as sent by a caller with the admin token, to the peers to ask. */
  setKnownLeader(leader: PeerAddress): void {
    this.#knownLeader = leader;
  }

  /** Call this once a second. */
  check(leaderlessMs: number): void {
    const { id, configuration } = this.#replica.status;
    const isMember = findMember(configuration, id) !== null;
    if (leaderlessMs < LEADERLESS_MS_MIN && isMember) return;
    const introduced = this.#knownLeader;
    const peers: PeerAddress[] = [...configuration.members];
    if (introduced && !findMember(configuration, introduced.id)) peers.push(introduced);
    for (const peer of peers) {
      if (peer.id !== id) this.#replica.network.send(peer, 'control', { type: 'membership-query' });
    }
  }

  async answer(to: PeerAddress): Promise<void> {
    if (!(await this.#admin.confirmLeadership())) return;
    const { committedConfiguration } = this.#replica.status;
    const removal = findRemoval(committedConfiguration, to.id);
    if (findMember(committedConfiguration, to.id)) this.#send(to, 'member', 0);
    else if (removal) this.#send(to, 'removed', removal.index);
  }

  #send(to: PeerAddress, standing: MembershipAnswer['standing'], removedAt: number): void {
    this.#replica.network.send(to, 'control', { type: 'membership-answer', about: to.id, standing, removedAt });
  }

  onAnswer(answer: MembershipAnswer): void {
    if (answer.about !== this.#replica.status.id || answer.standing !== 'removed') return;
    // Ids are never reused, so the answer cannot be about an earlier member.
    if (answer.removedAt > 0) this.#removed(answer.about, answer.removedAt);
  }
}
