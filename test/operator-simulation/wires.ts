/**
 * The operator's simulated connections to the API server and to the members' admin API. Calls and answers take virtual time.
 * A tap sees every call, and can end the process, drop the call or its answer, or reject the call.
 */
import { ModelTransport } from '../../src/devcluster/model-transport.ts';
import type { ModelApi } from '../../src/devcluster/model/api.ts';
import type { NodeStatus } from '../../src/api/node-status.ts';
import { KubernetesApiError } from '../../src/system/kubernetes/errors.ts';
import type { KubernetesRequest, KubernetesTransport, WatchEvent, WatchRequest } from '../../src/system/kubernetes/api.ts';
import { NODE_CALL_LIMITS, refusalFrom } from '../../src/operator/observe/http-node-client.ts';
import type {
  NodeCallOptions,
  NodeClient,
  NodeFailure,
  AdminCall as MemberCall,
} from '../../src/operator/observe/node-client.ts';
import { readNodeStatus } from '../../src/api/node-status.ts';
import { errorMessage } from '../../src/base/error-message.ts';
import { refuse, succeed } from '../../src/base/result.ts';
import type { Result } from '../../src/base/result.ts';
import type { NodeHttpBackend } from '../../src/server/http-backend.ts';
import type { AdminOutcome } from '../../src/server/http-server.ts';
import type { NodeBuild } from './builds.ts';
import type { Members, Volume } from './members.ts';
import type { OperatorProcess } from './operator-process.ts';

/** How long a request or an answer takes to arrive. */
const TRAVEL_MS = 1;

export type CallFate =
  | { readonly type: 'served' }
  /** The call arrives this much later. */
  | { readonly type: 'slow'; readonly delayMs: number }
  /** The call never arrives, and the caller gets no error. */
  | { readonly type: 'lost' }
  /** The call is carried out, but the connection breaks before the answer arrives. */
  | { readonly type: 'answer-lost' }
  /** The API server, or a proxy in front of it, rejects the call. Not used for calls to members. */
  | { readonly type: 'refused'; readonly status: number; readonly reason: string; readonly retryAfterMs: number | null };

export interface ApiCall {
  readonly type: 'api';
  readonly process: OperatorProcess;
  readonly request: KubernetesRequest;
  readonly isWrite: boolean;
}

export interface AdminCall {
  readonly type: 'admin';
  readonly process: OperatorProcess;
  readonly verb: MemberCall['type'];
  readonly address: string;
  readonly volume: Volume | null;
  readonly body: object;
  readonly isWrite: true;
}

export interface StatusCall {
  readonly type: 'status';
  readonly process: OperatorProcess;
  readonly address: string;
  readonly volume: Volume | null;
  readonly isWrite: false;
}

export type Call = ApiCall | AdminCall | StatusCall;

/** Observes all calls and decides what happens to them. */
export interface Tap {
  /** A process sends the call. */
  sent(call: Call): CallFate;
  /** The call is about to be carried out. */
  arrives(call: Call): void;
  /** The call was carried out. `error` is null if it succeeded. */
  carriedOut(call: Call, answer: unknown, error: Error | null): void;
  /** How much later the next event of this watch arrives. Null: the watch is dead and the caller gets no error. */
  watchDelayMs(request: WatchRequest, event: WatchEvent): number | null;
}

export function isWrite({ verb }: Pick<KubernetesRequest, 'verb'>): boolean {
  return verb !== 'get' && verb !== 'list';
}

interface Trial {
  readonly call: Call;
  readonly fate: CallFate;
  readonly carryOut: () => Promise<unknown>;
}

class Wire {
  readonly process: OperatorProcess;
  readonly tap: Tap;
  readonly after: (delayMs: number, act: () => void) => void;

  constructor(process: OperatorProcess, tap: Tap, after: (delayMs: number, act: () => void) => void) {
    this.process = process;
    this.tap = tap;
    this.after = after;
  }

  /** Once sent, a call arrives even if the process ends. */
  send({ call, fate, carryOut }: Trial, done: (answer: unknown) => void, failed: (error: unknown) => void): void {
    if (fate.type === 'lost') return;
    const delayMs = TRAVEL_MS + (fate.type === 'slow' ? fate.delayMs : 0);
    this.after(delayMs, () => {
      this.tap.arrives(call);
      carryOut().then(
        (answer) => {
          this.tap.carriedOut(call, answer, null);
          this.after(TRAVEL_MS, () => {
            if (fate.type === 'answer-lost') failed(new Error('connection reset'));
            else done(answer);
          });
        },
        (error: unknown) => {
          this.tap.carriedOut(call, null, error instanceof Error ? error : new Error(String(error)));
          this.after(TRAVEL_MS, () => failed(error));
        },
      );
    });
  }
}

/** The connection to the API server. */
export class ApiWire implements KubernetesTransport {
  readonly #wire: Wire;
  readonly #inner: ModelTransport;

  constructor(process: OperatorProcess, api: ModelApi, tap: Tap, after: Wire['after']) {
    this.#wire = new Wire(process, tap, after);
    const user = { name: 'system:serviceaccount:quorate:operator', groups: ['system:serviceaccounts', 'system:authenticated'] };
    this.#inner = new ModelTransport({ api, user, userAgent: 'quorate-operator/0.1.0' });
  }

  request(request: KubernetesRequest): Promise<unknown> {
    const { process, tap } = this.#wire;
    const call: ApiCall = { type: 'api', process, request, isWrite: isWrite(request) };
    const what = `${request.verb} ${request.resource.plural}`;
    const giveUp = onAbort(request.signal);
    const answer = process.answer<unknown>((resolve, reject) => {
      if (!process.isAlive) return;
      if (request.signal.aborted) {
        reject(abortedCall(what, request.signal));
        return;
      }
      // The server does not notice that its caller has given up.
      const sent = { ...request, signal: NEVER_ABORTED };
      giveUp.act(() => reject(abortedCall(what, request.signal)));
      const fate = tap.sent(call);
      if (fate.type === 'refused') {
        const { status, reason, retryAfterMs } = fate;
        this.#wire.after(2 * TRAVEL_MS, () => reject(refusedCall(what, status, reason, retryAfterMs)));
        return;
      }
      this.#wire.send({ call, fate, carryOut: () => this.#inner.request(sent) }, resolve, (error) =>
        reject(error instanceof KubernetesApiError ? error : brokenCall(what, error)),
      );
    });
    return answer.finally(giveUp.forget);
  }

  async watch(request: WatchRequest): Promise<AsyncIterable<WatchEvent>> {
    const { process, tap } = this.#wire;
    const stopped = new AbortController();
    const stop = (): void => stopped.abort(request.signal.reason);
    request.signal.addEventListener('abort', stop, { once: true });
    process.onEnd(() => stopped.abort(new Error('the process has exited')));
    await process.answer<null>((resolve) => this.#wire.after(TRAVEL_MS, () => resolve(null)));
    const events = await this.#inner.watch({ ...request, signal: stopped.signal });
    return this.#delivered(request, events, tap);
  }

  async *#delivered(request: WatchRequest, events: AsyncIterable<WatchEvent>, tap: Tap): AsyncGenerator<WatchEvent> {
    const { process } = this.#wire;
    let isDead = false;
    for await (const event of events) {
      const delayMs = isDead ? null : tap.watchDelayMs(request, event);
      if (delayMs === null) {
        // The watch is dead but still open. Only the reader's own timeout ends it.
        isDead = true;
        continue;
      }
      await process.answer<null>((resolve) => this.#wire.after(TRAVEL_MS + delayMs, () => resolve(null)));
      yield event;
    }
  }
}

const NEVER_ABORTED = new AbortController().signal;

/** Calls `act` once when the signal is aborted, unless `forget` was called before. */
function onAbort(signal: AbortSignal | undefined): { readonly act: (act: () => void) => void; readonly forget: () => void } {
  let act = (): void => undefined;
  const tell = (): void => act();
  signal?.addEventListener('abort', tell, { once: true });
  return { act: (next) => (act = next), forget: () => signal?.removeEventListener('abort', tell) };
}

function abortedCall(what: string, signal: AbortSignal): KubernetesApiError {
  const cause: unknown = signal.reason;
  const message = `${what}: ${errorMessage(cause)}`;
  return new KubernetesApiError({ kind: 'timeout', status: 0, reason: '', message, cause });
}

function brokenCall(what: string, cause: unknown): KubernetesApiError {
  return new KubernetesApiError({ kind: 'unreachable', status: 0, reason: '', message: `${what}: connection reset`, cause });
}

function refusedCall(what: string, status: number, reason: string, retryAfterMs: number | null): KubernetesApiError {
  const kinds: Readonly<Record<number, KubernetesApiError['kind']>> = {
    409: 'conflict',
    410: 'gone',
    429: 'throttled',
    504: 'timeout',
  };
  const message = `${what}: ${reason}`;
  return new KubernetesApiError({ kind: kinds[status] ?? 'other', status, reason, message, retryAfterMs });
}

/** The connection to the members. It carries the same calls as HTTP, with the timeouts of the production client. */
export function adminWire(process: OperatorProcess, members: Members, tap: Tap, after: Wire['after']): NodeClient {
  const wire = new Wire(process, tap, after);

  function call<Value>(
    made: AdminCall | StatusCall,
    options: NodeCallOptions,
    deadlineMs: number,
    act: (backend: NodeHttpBackend) => Promise<unknown>,
    read: (answer: unknown) => Result<Value, NodeFailure>,
  ): Promise<Result<Value, NodeFailure>> {
    const giveUp = onAbort(options.signal);
    const heard = process.answer<Result<Value, NodeFailure>>((resolve) => {
      if (!process.isAlive) return;
      giveUp.act(() => resolve(refuse(unreachable('connection', 'aborted'))));
      after(deadlineMs, () => resolve(refuse(unreachable('deadline', `no answer within ${deadlineMs} ms`))));
      const fate = tap.sent(made);
      const carryOut = async (): Promise<unknown> => {
        const { volume } = made;
        const node = volume?.machine.process;
        // The address may have moved to another pod, or to none.
        if (volume === null || node === null || node === undefined || volume.address !== made.address || node.node === null)
          throw new Error('connection refused');
        const backend = members.backendOf(node.node, node.build as NodeBuild);
        return new Promise((answered, broken) => {
          const forget = members.onEnd(node, () => broken(new Error('connection reset')));
          node.deliver(() => {
            act(backend).then(answered, broken).finally(forget);
          });
        });
      };
      wire.send(
        { call: made, fate, carryOut },
        (answer) => resolve(read(answer)),
        (error) => resolve(refuse(unreachable('connection', errorMessage(error)))),
      );
    });
    return heard.finally(giveUp.forget);
  }

  return {
    status: ({ host }, options) => {
      const confirm = options.confirm === true;
      const deadlineMs = confirm ? NODE_CALL_LIMITS.confirmedStatusMs : NODE_CALL_LIMITS.statusMs;
      const made: StatusCall = { type: 'status', process, address: host, volume: members.at(host), isWrite: false };
      return call<NodeStatus>(
        made,
        options,
        deadlineMs,
        (backend) => backend.status(confirm),
        (answer) => {
          const reading = readNodeStatus(JSON.parse(JSON.stringify(answer)));
          return reading.ok ? reading : refuse(unreachable('malformed', reading.reason));
        },
      );
    },
    admin: ({ host }, sent, options) => {
      const body = 'shard' in sent ? sent : sent.request;
      const made: AdminCall = {
        type: 'admin',
        process,
        verb: sent.type,
        address: host,
        volume: members.at(host),
        body,
        isWrite: true,
      };
      return call(
        made,
        options,
        NODE_CALL_LIMITS.adminMs,
        (backend) => deliver(backend, sent),
        (answer) => {
          const outcome = answer as AdminOutcome;
          return outcome.ok ? succeed(null) : refuse(refusalFrom(outcome.status, { ...outcome }));
        },
      );
    },
  };
}

function deliver(backend: NodeHttpBackend, { type, request }: MemberCall): Promise<AdminOutcome> {
  switch (type) {
    case 'bootstrap':
      return backend.bootstrap(request);
    case 'join':
      return backend.join(request);
    case 'change-configuration':
      return backend.changeConfiguration(request);
    case 'transfer-leadership':
      return backend.transferLeadership(request);
    case 'raise-feature-level':
      return backend.raiseFeatureLevel(request);
    case 'await-voters':
      return backend.awaitVoters(request);
    case 'zones':
      return backend.setZones(request);
    case 'freeze':
      return backend.freeze(request);
    case 'pod-gone':
      return backend.podDeleted(request);
    case 'empty-shard':
      return backend.emptyShard(request);
    case 'directory':
      return backend.storeDirectory(request);
    case 'move-slots':
      return backend.moveSlots(request);
    case 'assign-slots':
      return backend.assignSlots(request);
    case 'cancel-move':
      return backend.cancelMove(request);
  }
}

function unreachable(code: 'deadline' | 'connection' | 'malformed', message: string): NodeFailure {
  return { kind: 'unreachable', code, message };
}
