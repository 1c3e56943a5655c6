import type { Clock } from '../../base/clock.ts';
import { FULL_DISK_TRANSFER_INTERVAL_MS_MIN } from '../settings/limits.ts';
import type { Replica } from '../replica/replica.ts';
import type { AdminHandler } from './admin-handler.ts';

/**
 * A leader with a full disk transfers leadership (rule S17), because the others may have space. It does so only once per
 * FULL_DISK_TRANSFER_INTERVAL_MS_MIN, because all disks may be full.
 */
export class FullHandover {
  readonly #replica: Replica;
  readonly #admin: AdminHandler;
  readonly #clock: Clock;
  #lastAtMs = Number.NEGATIVE_INFINITY;

  constructor(replica: Replica, admin: AdminHandler, clock: Clock) {
    this.#replica = replica;
    this.#admin = admin;
    this.#clock = clock;
  }

  async attempt(): Promise<void> {
    const { id, role, transferTarget, configuration } = this.#replica.status;
    const hasOtherVoters = configuration.members.some((member) => member.role === 'voter' && member.id !== id);
    if (role !== 'leader' || transferTarget !== null || !hasOtherVoters) return;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#lastAtMs < FULL_DISK_TRANSFER_INTERVAL_MS_MIN) return;
    this.#lastAtMs = nowMs;
    await this.#admin.transferLeadership(null);
  }
}
