/** This member's access to the etcd store: reads, writes and response headers. */
import { createHash } from 'node:crypto';
import type { Header } from '../messages/messages.ts';
import { decode, encode } from '../messages/protobuf.ts';
import type { Draft } from '../messages/schema.ts';
import { CODES, EtcdError, NO_LEADER, NO_SPACE, REQUEST_TOO_LARGE, UNKNOWN_OUTCOME } from '../store/errors.ts';
import { REQUEST_BYTES_MAX } from '../store/limits.ts';
import { Operation, Outcome } from '../store/machine.ts';
import { StoreView } from '../store/store.ts';
import type { MemberId } from '../../../base/ids.ts';
import type { RunningMember } from '../../../member/running-member.ts';
import { SpaceService } from '../../../member/spaces/space-service.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import { ATTEMPTS_MAX, READ_SLICE_MS } from './limits.ts';

/** A request isn't retried once its client has disconnected. */
export interface Caller {
  readonly isClosed: boolean;
}

export function memberNumber(id: MemberId): bigint {
  return BigInt(`0x${id}`);
}

export class Backend {
  readonly node: StorageNode;
  readonly spaces: SpaceService;
  /** Set by the first linearizable read after the member opened its data. Until then, that data can be arbitrarily old. */
  #caughtUp: RunningMember | null = null;
  /** The newest revision that this member has reported for a write. A follower may receive the reply before it applies the entry. */
  #written = 0;
  #identity: { readonly of: RunningMember | null; readonly clusterId: bigint; readonly memberId: bigint } | null = null;
  #slice: { readonly endsAtMs: number; readonly next: Promise<void> } | null = null;

  constructor(node: StorageNode) {
    this.node = node;
    this.spaces = new SpaceService(node);
  }

  /** Null while this member has no open data. Don't keep it across an `await`. */
  get store(): StoreView | null {
    const space = this.spaces.local('etcd');
    return space && new StoreView(space);
  }

  /** Whether puts are rejected (rule S17). */
  get isFull(): boolean {
    return (this.node.serving?.space.fullness ?? 'no') !== 'no';
  }

  header(revision: number): Header {
    const { serving, dataFolder } = this.node;
    if (this.#identity?.of !== serving) {
      const { membership, memberId } = dataFolder.identity;
      const clusterId = createHash('sha256')
        .update(membership?.clusterId ?? '')
        .digest()
        .readBigUInt64BE();
      this.#identity = { of: serving, clusterId, memberId: memberNumber(memberId) };
    }
    const { clusterId, memberId } = this.#identity;
    return { clusterId, memberId, revision, raftTerm: serving?.replica.status.term ?? 0 };
  }

  /** @throws EtcdError */
  async write(caller: Caller, operation: Draft<Operation>): Promise<Outcome> {
    const payload = encode(Operation, operation);
    if (payload.length > REQUEST_BYTES_MAX) throw REQUEST_TOO_LARGE;
    for (let attempt = 0; attempt < ATTEMPTS_MAX && !caller.isClosed; attempt += 1) {
      const result = await this.spaces.write('etcd', payload);
      if (result.type === 'unknown') throw UNKNOWN_OUTCOME;
      if (result.type === 'refused' && result.code === 'OOM') throw NO_SPACE;
      if (result.type === 'refused' && result.code === 'READONLY')
        throw new EtcdError(CODES.failedPrecondition, `quorate: ${result.message}`);
      if (result.type === 'refused') continue;
      const outcome = decode(Outcome, result.reply);
      this.#written = Math.max(this.#written, outcome.revision);
      if (outcome.errorCode !== 0) throw new EtcdError(outcome.errorCode, outcome.errorMessage);
      return outcome;
    }
    throw NO_LEADER;
  }

  /**
   * @param isSerializable if true, the store may lack recent writes, but none that this member has acknowledged
   * @param mayRepeat whether `read` is fit for `SpaceService.patiently`
   * @throws EtcdError
   */
  async read<Value>(
    caller: Caller,
    isSerializable: boolean,
    read: (store: StoreView) => Value,
    mayRepeat = false,
  ): Promise<Value> {
    const isRecent = isSerializable && this.node.serving === this.#caughtUp && (this.store?.revision ?? -1) >= this.#written;
    const serving = isRecent ? this.node.serving : await this.#catchUp(caller);
    while (this.#slice && this.node.ports.clock.monotonicMs() >= this.#slice.endsAtMs) await this.#slice.next;
    this.#beginSlice();
    const readNow = (): Value => {
      const { store } = this;
      if (!store || serving !== this.node.serving || caller.isClosed) throw NO_LEADER;
      return read(store);
    };
    return mayRepeat ? this.spaces.patiently(readNow) : readNow();
  }

  async #catchUp(caller: Caller): Promise<RunningMember | null> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX && !caller.isClosed; attempt += 1) {
      const result = await this.spaces.read('etcd', () => this.node.serving);
      if (result.type === 'replied') return (this.#caughtUp = result.value);
    }
    throw NO_LEADER;
  }

  /** Reads run in slices of READ_SLICE_MS, with a turn of the event loop between them. */
  #beginSlice(): void {
    if (this.#slice) return;
    const { clock } = this.node.ports;
    const next = new Promise<void>((resolve) =>
      clock.schedule(0, () => {
        this.#slice = null;
        resolve();
      }),
    );
    this.#slice = { endsAtMs: clock.monotonicMs() + READ_SLICE_MS, next };
  }
}
