/** The leader's side of forwarding: it admits the writes of other members, and sends them the answers. */
import { FORWARDED_WAIT_MS } from '../settings/limits.ts';
import { NO_MEMORY_FOR_COMMAND } from '../../storage/keyspace/commands/errors.ts';
import { LONG_ARGUMENT_BYTES_MIN } from '../../storage/keyspace/limits.ts';
import { reportVisits } from '../../storage/keyspace/commands/queued-commands.ts';
import { receiveForwardRequests } from './forwarding.ts';
import { AnswerOutbox } from './answer-outbox.ts';
import { COPIES_PER_REQUEST } from '../../base/memory/budget.ts';
import type { WaitingOperation } from './operations.ts';
import { spanOf } from '../runs/sent-run.ts';
import type { CoreStatus } from '../../replication/consensus/core.ts';
import type { PeerAddress } from '../../replication/peers/peer-network.ts';
import type { Outcome, OutcomeCallback } from '../calls/command-service.ts';
import type { LeaderParts } from './leader.ts';
import type { MemberId } from '../../base/ids.ts';
import { operationBytes } from './operations.ts';

/** The share of the leader's memory pool that the commands of all followers may take. */
const FORWARDED_SHARE = 1 / 4;
/** Such as the end of a blocked command's wait, which later writes rely on. */
const ALWAYS_ACCEPTED_BYTES_MAX = 4096;

/** How much one follower may have forwarded before it has to wait for an answer. */
export function forwardedBytesMax({ limits, memory }: LeaderParts, { configuration }: CoreStatus): number {
  const allBytes = Math.min(limits.requestBytesMax, FORWARDED_SHARE * memory.poolBytes);
  return allBytes / Math.max(1, configuration.members.length);
}

export class ForwardedWrites {
  readonly #parts: LeaderParts;
  readonly #answers: AnswerOutbox;
  /** The size of the operations that each follower has forwarded, until their outcome. */
  readonly #forwardedBytes = new Map<MemberId, number>();

  constructor(parts: LeaderParts) {
    this.#parts = parts;
    this.#answers = new AnswerOutbox((to, frame) => parts.replica.network.send(to, 'bulk', frame));
  }

  /** @throws MalformedBytesError */
  receive(from: PeerAddress, bytes: Uint8Array, accept: (write: WaitingOperation) => void): void {
    const { term, requests } = receiveForwardRequests(bytes, this.#parts.replica.state.catalog);
    const status = this.#parts.replica.status;
    const deadlineMs = this.#parts.ports.clock.monotonicMs() + FORWARDED_WAIT_MS;
    for (const { request, operation, ticket } of requests) {
      if (status.role !== 'leader' || status.term !== term) {
        this.#answer(from, request, {
          type: 'refused',
          code: 'LOADING',
          message: 'the command was forwarded to a former leader',
        });
        continue;
      }
      if (operation.type === 'transaction') reportVisits(operation.commands, () => this.#parts.watchdog.onWork(0));
      const bytes = operationBytes(operation);
      const count = operation.type === 'run' ? operation.run.count : 1;
      if (!this.#hasRoomFor(from.id, bytes / count, status)) {
        this.#answer(from, request, { type: 'replied', reply: NO_MEMORY_FOR_COMMAND });
        continue;
      }
      this.#parts.admission.enter(bytes, count);
      this.#countForwarded(from.id, bytes);
      const done: OutcomeCallback = (outcome, part) => {
        this.#parts.admission.leave(part?.bytes ?? bytes, part?.count ?? count);
        this.#countForwarded(from.id, -(part?.bytes ?? bytes));
        this.#answer(from, request, outcome, spanOf(part));
      };
      accept({ operation, done, deadlineMs, ticket, origin: { member: from.id, request } });
    }
    this.#parts.replica.wake();
  }

  #countForwarded(from: MemberId, bytes: number): void {
    this.#forwardedBytes.set(from, (this.#forwardedBytes.get(from) ?? 0) + bytes);
  }

  #hasRoomFor(from: MemberId, bytes: number, status: CoreStatus): boolean {
    if (bytes <= ALWAYS_ACCEPTED_BYTES_MAX) return true;
    // A follower keeps to its share, but forgets the commands that a slow leader doesn't answer in time.
    if (this.#parts.memory.isShort && (this.#forwardedBytes.get(from) ?? 0) >= forwardedBytesMax(this.#parts, status))
      return false;
    // It has checked that the command would fit here, but not whether other long ones arrive at the same time.
    return (
      bytes <= LONG_ARGUMENT_BYTES_MIN ||
      (1 + COPIES_PER_REQUEST) * bytes <= this.#parts.memory.spareBytes - this.#parts.admission.bytes
    );
  }

  /** Call this on every tick. */
  retry(nowMs: number): void {
    if (this.#answers.retry(nowMs)) this.#parts.replica.wake();
  }

  /** Call this at the end of a turn. */
  flush(): void {
    if (!this.#answers.isEmpty) this.#answers.flush(this.#parts.ports.clock.monotonicMs());
  }

  #answer(to: PeerAddress, request: number, outcome: Outcome, span?: number): void {
    this.#answers.add(to, request, outcome, span);
    this.#parts.replica.wake();
  }
}
