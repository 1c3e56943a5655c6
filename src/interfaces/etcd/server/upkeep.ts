/** The leader's background work for the etcd API: it expires leases, finishes compactions, and compacts before memory is full. */
import { encode } from '../messages/protobuf.ts';
import type { Draft } from '../messages/schema.ts';
import { firstDeadlineMs } from '../store/leases.ts';
import { Operation } from '../store/machine.ts';
import { StoreView } from '../store/store.ts';
import type { Log } from '../../../member/status/log.ts';
import type { RunningMember } from '../../../member/running-member.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import { COMPACTION_FULLNESS, HISTORY_KEPT_MS, UPKEEP_INTERVAL_MS } from './limits.ts';

/** If log time gains or loses more than this on the leader's monotonic clock, the wall clocks were set forward, or it was set back. */
const CLOCK_STEP_MS = 1000;
/** Two random numbers below this fit into the six bytes that the store has for a leadership. */
const RANDOM_PART = 2 ** 23;

export class Upkeep {
  readonly #node: StorageNode;
  readonly #log: Log;
  /** The number is random, because terms repeat after a restore. */
  #leadership = { term: -1, number: 0 };
  /** A revision that is at least HISTORY_KEPT_MS old, and the one that replaces it when it reaches that age. */
  #history = { old: 0, recent: 0, recentAtMs: -Infinity };
  #clockOffsetMs: number | null = null;
  #isProposing = false;
  #cancel: () => void = () => undefined;

  constructor(node: StorageNode, log: Log) {
    this.#node = node;
    this.#log = log;
  }

  start(): void {
    this.#cancel = this.#node.ports.clock.schedule(UPKEEP_INTERVAL_MS, () => {
      this.start();
      this.#check();
    });
  }

  stop(): void {
    this.#cancel();
  }

  #check(): void {
    const { serving, ports } = this.#node;
    if (!serving || serving.replica.isStopped) return;
    const store = new StoreView(serving.replica.state.spaces.view('etcd'));
    const nowMs = ports.clock.monotonicMs();
    if (nowMs - this.#history.recentAtMs >= HISTORY_KEPT_MS)
      this.#history = { old: this.#history.recent, recent: store.revision, recentAtMs: nowMs };
    const offsetMs = serving.replica.timeMs() - nowMs;
    // Clients have had no time to renew their leases, so extend them as after an election.
    if (Math.abs(offsetMs - (this.#clockOffsetMs ?? offsetMs)) > CLOCK_STEP_MS) this.#leadership = { term: -1, number: 0 };
    this.#clockOffsetMs = offsetMs;
    if (this.#isProposing || serving.replica.status.role !== 'leader' || serving.replica.state.isStandby) return;
    const operation = this.#expiry(serving, store) ?? this.#compaction(serving, store);
    if (!operation) return;
    this.#isProposing = true;
    // Never forwarded: a later leader must extend the leases before any of them expires.
    serving.commands.proposeOperation({ type: 'space', space: 'etcd', payload: encode(Operation, operation) }, ({ type }) => {
      this.#isProposing = false;
      if (type === 'replied') ports.clock.schedule(0, () => this.#check());
    });
  }

  #expiry({ replica }: RunningMember, store: StoreView): Draft<Operation> | null {
    const deadlineMs = firstDeadlineMs(store);
    if (deadlineMs === null) return null;
    const { random } = this.#node.ports;
    if (this.#leadership.term !== replica.status.term) {
      const number = 1 + random.below(RANDOM_PART) * RANDOM_PART + random.below(RANDOM_PART);
      this.#leadership = { term: replica.status.term, number };
    }
    const leadership = this.#leadership.number;
    return deadlineMs <= replica.timeMs() || leadership !== store.number('leadership') ? { expire: { leadership } } : null;
  }

  #compaction({ replica, space }: RunningMember, store: StoreView): Draft<Operation> | null {
    if (store.isCompacting) return { continueCompaction: {} };
    const revision = this.#history.old;
    const isUseful = revision > Math.max(1, store.compactRevision) && revision <= store.revision;
    if (!isUseful || replica.state.dataBytes - replica.state.evictableBytes < COMPACTION_FULLNESS * space.dataBytesMax)
      return null;
    this.#log.warn({ event: 'history-compacted', revision }, 'memory is almost full; compacting the history of the etcd API');
    return { compact: { revision } };
  }
}
