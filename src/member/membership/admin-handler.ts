/** Admin requests to the leader: changes of the configuration, transfers of leadership, and confirmations of leadership. */
import type {
  Answer,
  ConfigurationChange,
  CoreStatus,
  Entry,
  Event,
  LogBase,
  RefusalReason,
} from '../../replication/consensus/core.ts';
import type { MemberId } from '../../base/ids.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { RequestNumbers } from '../writes/request-numbers.ts';

/** `unknown`: this member lost leadership or stopped before it knew the outcome. */
export type AdminRefusalReason = RefusalReason | 'unknown';

type Settle<Value> = (result: Result<Value, AdminRefusalReason>) => void;

/** Maximum number of open changes and transfers; further ones are rejected as `busy`. */
export const ADMIN_REQUESTS_MAX = 64;

export class AdminHandler implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #numbers: RequestNumbers;
  #waiting: Event[] = [];
  readonly #changes = new Map<number, Settle<number>>();
  readonly #transfers = new Map<number, Settle<null>>();
  readonly #confirmations = new Map<number, (index: number | null) => void>();
  #appended: { readonly index: number; readonly term: number; readonly settle: Settle<number> }[] = [];

  constructor(replica: Replica, numbers: RequestNumbers) {
    this.#replica = replica;
    this.#numbers = numbers;
  }

  /** Resolves with the index of the configuration once it is committed (rule S1). */
  async changeConfiguration(change: ConfigurationChange, expectedIndex: number): Promise<Result<number, AdminRefusalReason>> {
    if (this.#isFull) return refuse('busy');
    const { protocol } = this.#replica.protocol.guarantees;
    if (change.type === 'switch-protocol' && change.protocol === protocol) return refuse('same-protocol');
    const request = this.#numbers.next();
    return new Promise((settle) => {
      this.#changes.set(request, settle);
      this.#ask({ type: 'change-configuration', request, change, expectedIndex });
    });
  }

  async transferLeadership(to: MemberId | null): Promise<Result<null, AdminRefusalReason>> {
    if (this.#isFull) return refuse('busy');
    const request = this.#numbers.next();
    return new Promise((settle) => {
      this.#transfers.set(request, settle);
      this.#ask({ type: 'transfer-leadership', request, to });
    });
  }

  /** True if a quorum confirms, after this call, that this member leads. */
  async confirmLeadership(): Promise<boolean> {
    return (await this.confirmIndex()) !== null;
  }

  /**
   * Like `confirmLeadership`, but returns an index that includes everything acknowledged before this call; null if not confirmed.
   * Unauthenticated clients can trigger this (rule S19), so it does not count towards the limit for changes and transfers. The
   * core confirms all open requests together.
   */
  async confirmIndex(): Promise<number | null> {
    if (this.#replica.isStopped || this.#replica.status.role !== 'leader') return null;
    const request = this.#numbers.next();
    return new Promise((settle) => {
      this.#confirmations.set(request, settle);
      this.#ask({ type: 'read', request });
    });
  }

  get #isFull(): boolean {
    return this.#replica.isStopped || this.#changes.size + this.#transfers.size >= ADMIN_REQUESTS_MAX;
  }

  #ask(event: Event): void {
    this.#waiting.push(event);
    this.#replica.wake();
  }

  propose(): void {
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = [];
    for (const event of waiting) this.#replica.step(event);
  }

  answered(answer: Answer): void {
    const { request } = answer;
    switch (answer.type) {
      case 'configuration-appended': {
        const settle = take(this.#changes, request);
        if (settle) this.#appended.push({ index: answer.index, term: answer.term, settle });
        return;
      }
      case 'transferred':
        take(this.#transfers, request)?.(succeed(null));
        return;
      case 'read-ready':
        take(this.#confirmations, request)?.(answer.index);
        return;
      case 'refused':
        take(this.#changes, request)?.(refuse(answer.reason));
        take(this.#transfers, request)?.(refuse(answer.reason));
        take(this.#confirmations, request)?.(null);
        return;
      case 'proposed':
        return;
    }
  }

  applied(entry: Entry): void {
    if (this.#appended.length === 0) return;
    const due = this.#appended.filter(({ index }) => index === entry.index);
    if (due.length === 0) return;
    this.#appended = this.#appended.filter(({ index }) => index !== entry.index);
    for (const { term, settle, index } of due) settle(term === entry.term ? succeed(index) : refuse('not-leader'));
  }

  installed(base: LogBase): void {
    const due = this.#appended.filter(({ index }) => index <= base.index);
    this.#appended = this.#appended.filter(({ index }) => index > base.index);
    for (const { settle } of due) settle(refuse('unknown'));
  }

  settle(status: CoreStatus): void {
    if (status.role === 'leader' || this.#confirmations.size === 0) return;
    for (const confirm of this.#confirmations.values()) confirm(null);
    this.#confirmations.clear();
  }

  /**
   * Settles all open requests, because the node is stopping, or because another protocol begins, under which they can no longer take
   * effect.
   */
  abandon(reason: 'unknown' | 'switching-protocol' = 'unknown'): void {
    this.#waiting = [];
    for (const { settle } of this.#appended) settle(refuse(reason));
    for (const settle of this.#changes.values()) settle(refuse(reason));
    for (const settle of this.#transfers.values()) settle(refuse(reason));
    for (const confirm of this.#confirmations.values()) confirm(null);
    this.#appended = [];
    this.#changes.clear();
    this.#transfers.clear();
    this.#confirmations.clear();
  }
}

function take<Value>(map: Map<number, Value>, request: number): Value | undefined {
  const value = map.get(request);
  map.delete(request);
  return value;
}
