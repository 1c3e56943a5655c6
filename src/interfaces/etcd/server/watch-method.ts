/** The Watch service: connects client streams to this member's watches (src/interfaces/etcd/store/watches.ts). */
import { WatchRequest, WatchResponse } from '../messages/messages.ts';
import { EtcdError, NO_LEADER, PERMISSION_DENIED } from '../store/errors.ts';
import { rangeOf } from '../store/key-range.ts';
import type { StoreView } from '../store/store.ts';
import { Watches, WatchStream } from '../store/watches.ts';
import type { RunningMember } from '../../../member/running-member.ts';
import type { Access } from './access.ts';
import type { Backend } from './backend.ts';
import { PROGRESS_INTERVAL_MS } from './limits.ts';
import { method } from './method.ts';
import type { Call, Method } from './method.ts';
import type { HistoryRead } from '../store/watches.ts';
import { unlessDamaged } from '../../../storage/pages/page-file.ts';

/** etcd's Go client matches this exact text. */
const DENIED = `rpc error: code = PermissionDenied desc = ${PERMISSION_DENIED.message}`;
const NO_MEMORY = 'quorate: this member has no memory for more watches';
/** The objects of an open call. */
const STREAM_BYTES = 8 * 1024;

export class WatchService {
  readonly method: Method;
  readonly watches = new Watches();
  readonly #backend: Backend;
  readonly #readHistory: HistoryRead;
  readonly #access: Access;
  readonly #streams = new Map<Call<WatchResponse>, WatchStream>();
  /** The running member whose history the streams follow. */
  #serving: RunningMember | null = null;
  #isScheduled = false;
  /** After each step, the watches pause for as long as it took. So they can't take more than half of the member's time. */
  #pausedUntilMs = 0;
  #notifiedAtMs = 0;
  /** What the memory budget was last told. */
  #countedBytes = 0;

  constructor(backend: Backend, access: Access) {
    this.#backend = backend;
    this.#readHistory = backend.spaces.retriedReads(() => this.#schedule());
    this.#access = access;
    this.method = method({
      grpcPath: 'Watch/Watch',
      jsonPaths: ['watch'],
      request: WatchRequest,
      response: WatchResponse,
      stream: { requestsMax: 1, isEndless: true },
      handle: async (request, call) => this.#handle(request, call),
    });
  }

  async #handle({ createRequest, cancelRequest, progressRequest }: WatchRequest, call: Call<WatchResponse>): Promise<void> {
    await this.#backend.read(call, true, (store) => {
      this.#followServing();
      const stream = this.#streamOf(call);
      if (createRequest && !this.#access.allows(call.client.user, 'get', rangeOf(createRequest)))
        this.watches.reject(store, stream, DENIED);
      else if (createRequest && !this.#backend.node.memory.hasRoomToKeep(0)) this.watches.reject(store, stream, NO_MEMORY);
      else if (createRequest) this.watches.create(store, stream, createRequest);
      else if (cancelRequest) this.watches.cancel(store, stream, cancelRequest.watchId);
      else if (progressRequest) this.watches.requestProgress(stream);
      this.#countMemory();
      this.#schedule();
    });
  }

  #countMemory(): void {
    const bytes = this.watches.memoryBytes + this.#streams.size * STREAM_BYTES;
    this.#backend.node.memory.add('connections', bytes - this.#countedBytes);
    this.#countedBytes = bytes;
  }

  #streamOf(call: Call<WatchResponse>): WatchStream {
    const known = this.#streams.get(call);
    if (known) return known;
    const stream = new WatchStream({
      send: (response) => call.send({ ...response, header: this.#backend.header(response.header?.revision ?? 0) }),
      get isBlocked() {
        return call.isBlocked || call.isClosed;
      },
    });
    this.#streams.set(call, stream);
    call.onDrained = () => this.watches.isWaiting && this.#schedule();
    call.onClosed = () => this.#forget(call);
    return stream;
  }

  #forget(call: Call<WatchResponse>): void {
    const stream = this.#streams.get(call);
    if (stream) this.watches.close(stream);
    this.#streams.delete(call);
    this.#countMemory();
  }

  /** A member that halts or reopens its data ends its streams. Their clients continue on another member. */
  #followServing(): void {
    const { serving } = this.#backend.node;
    if (serving === this.#serving) return;
    this.#serving = serving;
    this.#endStreams();
  }

  /** @param only by default, it ends all */
  #endStreams(only?: WatchStream): true {
    for (const [call, stream] of this.#streams) {
      if (only && stream !== only) continue;
      call.end(NO_LEADER);
      this.#forget(call);
    }
    return true;
  }

  /** Call after each entry, before a later one can compact its revisions. It leaves slow watches to a later turn. */
  onChange(): void {
    const store = this.#currentStore();
    if (store && (unlessDamaged(true, () => this.watches.sendNew(store)) || this.watches.isWaiting)) this.#schedule();
  }

  /** Null if there is nothing to do. */
  #currentStore(): StoreView | null {
    if (this.#streams.size === 0) return null;
    this.#followServing();
    return this.#backend.store;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const { clock } = this.#backend.node.ports;
    clock.schedule(Math.max(0, Math.floor(this.#pausedUntilMs - clock.monotonicMs())), () => {
      const [store, startMs] = [this.#currentStore(), clock.monotonicMs()];
      this.#isScheduled = false;
      const advanced = unlessDamaged(null, () => store !== null && this.watches.advance(store, this.#readHistory));
      // Another member may have that history (rule S32).
      const hasMore = advanced ?? this.#endStreams(this.watches.nextSlowStream);
      this.#pausedUntilMs = 2 * clock.monotonicMs() - startMs;
      if (hasMore) this.#schedule();
    });
  }

  /** Call regularly. @throws SecretError */
  check(nowMs: number): void {
    this.onChange();
    this.#countMemory();
    const store = this.#currentStore();
    if (!store || nowMs - this.#notifiedAtMs < PROGRESS_INTERVAL_MS) return;
    this.#notifiedAtMs = nowMs;
    for (const [call, stream] of this.#streams) {
      const { client } = call;
      try {
        client.checkCredentials();
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        call.end(error);
        continue;
      }
      this.watches.notifyProgress(stream);
      for (const { id, range } of stream.watches.values())
        if (!this.#access.allows(client.user, 'get', range)) this.watches.cancel(store, stream, id, { cancelReason: DENIED });
    }
  }
}
