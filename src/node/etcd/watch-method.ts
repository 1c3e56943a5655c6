/** The service Watch: connects the calls of clients to the watches of this member (src/etcd/watches.ts). */
import { WatchRequest, WatchResponse } from '../../etcd/api/messages.ts';
import { EtcdError, NO_LEADER, PERMISSION_DENIED } from '../../etcd/errors.ts';
import { rangeOf } from '../../etcd/key-range.ts';
import { Watches, WatchStream } from '../../etcd/watches.ts';
import type { RunningMember } from '../serving.ts';
import type { Access } from './access.ts';
import type { Backend } from './backend.ts';
import type { Call, Method } from './call.ts';
import { method } from './data-methods.ts';
import { PROGRESS_INTERVAL_MS } from './limits.ts';

/** The Go client of etcd compares the reason with the text of its own error. */
const DENIED = `rpc error: code = PermissionDenied desc = ${PERMISSION_DENIED.message}`;

export class WatchService {
  readonly method: Method;
  readonly watches = new Watches();
  readonly #backend: Backend;
  readonly #access: Access;
  readonly #streams = new Map<Call<WatchResponse>, WatchStream>();
  /** The running member whose history the streams follow. */
  #serving: RunningMember | null = null;
  #isScheduled = false;
  #notifiedAtMs = 0;

  constructor(backend: Backend, access: Access) {
    this.#backend = backend;
    this.#access = access;
    this.method = method({
      ...{ grpcPath: 'Watch/Watch', jsonPaths: ['watch'], request: WatchRequest, response: WatchResponse },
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
      else if (createRequest) this.watches.create(store, stream, createRequest);
      else if (cancelRequest) this.watches.cancel(store, stream, cancelRequest.watchId);
      else if (progressRequest) this.watches.requestProgress(stream);
      this.#schedule();
    });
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
  }

  /** A member that halts or starts over ends its streams. Their clients continue on another member. */
  #followServing(): void {
    const { serving } = this.#backend.node;
    if (serving === this.#serving) return;
    this.#serving = serving;
    for (const call of this.#streams.keys()) {
      call.end(NO_LEADER);
      this.#forget(call);
    }
  }

  /** Call after each entry, before a later one can compact its revisions. */
  advance(): void {
    if (this.#streams.size === 0) return;
    this.#followServing();
    const { store } = this.#backend;
    if (store && this.watches.advance(store)) this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#backend.node.ports.clock.schedule(0, () => {
      this.#isScheduled = false;
      this.advance();
    });
  }

  /** Call regularly. @throws SecretError */
  check(nowMs: number): void {
    this.advance();
    const { store } = this.#backend;
    if (!store || nowMs - this.#notifiedAtMs < PROGRESS_INTERVAL_MS) return;
    this.#notifiedAtMs = nowMs;
    for (const [call, stream] of this.#streams) {
      const { client } = call;
      try {
        client.checkToken();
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
