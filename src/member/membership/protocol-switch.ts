/**
 * Switches this member to another replication protocol (rule S23). The last entry of the old protocol names the new one. Once a
 * member has applied it, the new protocol starts there, with an election that doesn't wait for a timeout.
 *
 * A member that missed the switch can no longer follow the log. It notices that the others use another protocol, and asks the others for
 * a snapshot.
 */
import type { CoreStatus, DurableState, Member, ProtocolChoice, SnapshotToSend } from '../../replication/consensus/core.ts';
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import type { CoreInForce } from '../replica/core-host.ts';
import { MISSED_SWITCH_MS, SWITCH_LINGER_MS } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

export type CreateCore = (choice: ProtocolChoice, state: DurableState, formerLeader: Member | null) => CoreInForce;

export interface ProtocolEvents {
  /** The cluster continues with this protocol; resolves once the data folder records it. */
  protocolSwitched(choice: ProtocolChoice): Promise<void>;
  /** A write or sync failed: from now on, nothing may be acknowledged (rule S10). */
  logFailed(error: Error): void;
}

export interface ProtocolSwitchParts {
  readonly replica: Replica;
  readonly clock: Clock;
  readonly createCore: CreateCore;
  readonly events: ProtocolEvents;
  readonly report: Log;
  readonly sendSnapshot: (wanted: SnapshotToSend) => void;
  readonly switched: () => void;
}

export class ProtocolSwitch implements ReplicaComponent {
  readonly #parts: ProtocolSwitchParts;
  #endedAtMs: number | null = null;
  #isRunning = false;
  /** Since when other members have used a newer protocol, and when we last asked for a snapshot. */
  #behindSinceMs: number | null = null;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: ProtocolSwitchParts) {
    this.#parts = parts;
  }

  settle(status: CoreStatus): void {
    const { replica, clock } = this.#parts;
    if (replica.protocolEnd === null || this.#isRunning) return;
    this.#endedAtMs ??= clock.monotonicMs();
    // The others learn from the leader that the last entry is committed.
    const isNeeded = status.role === 'leader' && status.progress.some(({ active }) => active);
    if (isNeeded && clock.monotonicMs() - this.#endedAtMs < SWITCH_LINGER_MS) return;
    this.#isRunning = true;
    // After a restart, the member tries again.
    this.#run(status).catch((error: unknown) => {
      this.#parts.events.logFailed(error instanceof Error ? error : new Error(String(error)));
    });
  }

  /** A frame of another protocol arrived, or a request of a member that missed the switch to ours. */
  onOtherProtocol(from: PeerAddress, since: number, asksForSnapshot: boolean): void {
    const { replica, clock } = this.#parts;
    if (since < replica.protocolSince) {
      // Without this member, there may be no majority for a leader, so any member sends its snapshot.
      if (!asksForSnapshot) return;
      const { term } = replica.status;
      this.#parts.sendSnapshot({ to: { ...from, role: 'learner' }, term, indexMin: replica.protocolSince });
      return;
    }
    if (since === replica.protocolSince || replica.protocolEnd !== null) return;
    const nowMs = clock.monotonicMs();
    this.#behindSinceMs ??= nowMs;
    // A member without data has nothing to wait for.
    const isDue = replica.appliedIndex === 0 || nowMs - this.#behindSinceMs >= MISSED_SWITCH_MS;
    if (!isDue || nowMs - this.#askedAtMs < MISSED_SWITCH_MS) return;
    this.#askedAtMs = nowMs;
    replica.network.send(from, 'control', { type: 'protocol', since: replica.protocolSince, bytes: Buffer.alloc(0) });
  }

  async #run({ leader, id }: CoreStatus): Promise<void> {
    const { replica, events, createCore, report, switched } = this.#parts;
    const choice = present(replica.protocolEnd?.configuration.protocol, 'the last entry of a protocol names the next one');
    const former = leader?.id === id ? null : leader;
    await replica.switchProtocol(
      () => events.protocolSwitched(choice),
      (state) => createCore(choice, state, former),
    );
    [this.#endedAtMs, this.#behindSinceMs, this.#isRunning] = [null, null, false];
    if (replica.isStopped) return;
    if (former) replica.enqueue({ type: 'leader-exited', id: former.id });
    const { name: protocol, since } = choice;
    report.info({ event: 'protocol-switched', protocol, since }, 'switched to another replication protocol');
    switched();
  }
}
