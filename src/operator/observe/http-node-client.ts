/** HTTP client for the members: pooled connections, a short timeout for each call, limited response sizes, no retries. */
import { createSecureContext } from 'node:tls';
import { Agent, request as undiciRequest } from 'undici';
import { ADMIN_PATHS, adminRefusal, changeConfigurationAnswer } from '../../api/admin-calls.ts';
import { readNodeStatus } from '../../api/node-status.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import { printable } from '../../api/untrusted.ts';
import { errorMessage } from '../../base/error-message.ts';
import { addressText, sameAddress } from '../../base/address-book.ts';
import type { ResolveAddress } from '../../base/address-book.ts';
import type { Clock } from '../../base/clock.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type {
  NodeAddress,
  NodeCallOptions,
  NodeClient,
  NodeFailure,
  NodeRefusal,
  NodeUnreachable,
  AdminCall,
} from './node-client.ts';
import { DeadlineExceededError, deadline } from '../../base/timing.ts';
import { jsonOrText } from '../../base/json.ts';

export const NODE_CALL_LIMITS = {
  statusMs: 1_000,
  /** The leader first confirms itself with a quorum. */
  confirmedStatusMs: 3_000,
  adminMs: 10_000,
  connectionsPerNodeMax: 2,
  poolsMax: 1024,
  keepAliveMs: 4_000,
  answerBytesMax: 256 * 1024,
} as const;

const CALL_PATHS: Readonly<Record<AdminCall['type'], string>> = {
  bootstrap: ADMIN_PATHS.bootstrap,
  join: ADMIN_PATHS.join,
  'change-configuration': ADMIN_PATHS.changeConfiguration,
  'transfer-leadership': ADMIN_PATHS.transferLeadership,
  freeze: ADMIN_PATHS.freeze,
  'await-voters': ADMIN_PATHS.awaitVoters,
  zones: ADMIN_PATHS.zones,
  'raise-feature-level': ADMIN_PATHS.raiseFeatureLevel,
  'pod-gone': ADMIN_PATHS.podGone,
  'empty-shard': ADMIN_PATHS.emptyShard,
  directory: ADMIN_PATHS.directory,
  'move-slots': ADMIN_PATHS.moveSlots,
  'cancel-move': ADMIN_PATHS.cancelMove,
  'assign-slots': ADMIN_PATHS.assignSlots,
};

interface NodeCall {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly body: object | null;
  readonly deadlineMs: number;
}

export class HttpNodeClient implements NodeClient {
  readonly #clock: Clock;
  readonly #addresses: ResolveAddress;
  /** By the authorities that they trust, so that clusters never share a verified connection. Least recently used first. */
  readonly #agents = new Map<string | undefined, Agent>();

  constructor(clock: Clock, addresses: ResolveAddress = sameAddress) {
    this.#clock = clock;
    this.#addresses = addresses;
  }

  async status(
    address: NodeAddress,
    options: NodeCallOptions & { readonly confirm?: boolean | undefined },
  ): Promise<Result<NodeStatus, NodeFailure>> {
    const confirm = options.confirm === true;
    const deadlineMs = confirm ? NODE_CALL_LIMITS.confirmedStatusMs : NODE_CALL_LIMITS.statusMs;
    const path = confirm ? '/status?confirm=true' : '/status';
    return this.#read(address, { method: 'GET', path, body: null, deadlineMs }, options, readNodeStatus);
  }

  async admin(address: NodeAddress, { type, request }: AdminCall, options: NodeCallOptions): Promise<Result<null, NodeFailure>> {
    const call: NodeCall = { method: 'POST', path: CALL_PATHS[type], body: request, deadlineMs: NODE_CALL_LIMITS.adminMs };
    return this.#read(address, call, options, (body) => {
      const lacksIndex = type === 'change-configuration' && !changeConfigurationAnswer.safeParse(body).success;
      return lacksIndex ? refuse('no index of the committed configuration') : succeed(null);
    });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#agents.values()].map((agent) => agent.destroy()));
  }

  #agentFor(ca: string | undefined): Agent {
    const agent =
      this.#agents.get(ca) ??
      new Agent({
        connections: NODE_CALL_LIMITS.connectionsPerNodeMax,
        keepAliveTimeout: NODE_CALL_LIMITS.keepAliveMs,
        maxResponseSize: NODE_CALL_LIMITS.answerBytesMax,
        pipelining: 1,
        // In a list, an empty text trusts nobody. Alone, it would select the public authorities.
        ...(ca !== undefined && { connect: { secureContext: createSecureContext({ ca: [ca] }) } }),
      });
    this.#agents.delete(ca);
    this.#agents.set(ca, agent);
    const [unused] = this.#agents.keys();
    // Its idle connections close by themselves.
    if (this.#agents.size > NODE_CALL_LIMITS.poolsMax) this.#agents.delete(unused);
    return agent;
  }

  async #read<Value>(
    address: NodeAddress,
    call: NodeCall,
    options: NodeCallOptions,
    read: (body: unknown) => Result<Value, string>,
  ): Promise<Result<Value, NodeFailure>> {
    const answer = await this.#call(address, call, options);
    if (!answer.ok) return answer;
    const body = jsonOrText(answer.value.text);
    if (answer.value.status !== 200) return refuse(refusalFrom(answer.value.status, body));
    const value = read(body);
    return value.ok ? value : refuse(unreachable('malformed', `${call.path}: ${value.reason}`));
  }

  async #call(
    address: NodeAddress,
    call: NodeCall,
    options: NodeCallOptions,
  ): Promise<Result<{ readonly status: number; readonly text: string }, NodeUnreachable>> {
    const limit = deadline(this.#clock, call.deadlineMs, `${call.path} of ${address.host}`, options.signal);
    try {
      const { host, port, tls } = address;
      const answer = await undiciRequest(
        `${tls ? 'https' : 'http'}://${addressText(this.#addresses({ host, port }))}${call.path}`,
        {
          dispatcher: this.#agentFor(tls?.ca),
          method: call.method,
          // undici verifies the certificate against the header Host.
          headers: { ...headersOf(call, options.token), ...(tls && { host: tls.servername }) },
          body: call.body === null ? null : JSON.stringify(call.body),
          signal: limit.signal,
        },
      );
      return succeed({ status: answer.statusCode, text: await answer.body.text() });
    } catch (error) {
      return refuse(unreachableBy(error, limit.signal));
    } finally {
      limit.release();
    }
  }
}

/** S19: only admin calls contain the token, so that other calls cannot leak it to a pod that has taken over the address. */
function headersOf(call: NodeCall, token: string): Record<string, string> {
  if (call.body === null) return { accept: 'application/json' };
  return { accept: 'application/json', 'content-type': 'application/json', authorization: `Bearer ${token}` };
}

const refusalCharactersMax = 500;

/** Converts a rejection by a member. `body` is the parsed JSON, or the text if it is not JSON. */
export function refusalFrom(status: number, body: unknown): NodeRefusal | NodeUnreachable {
  const read = adminRefusal.safeParse(body);
  if (!read.success) {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return unreachable('malformed', `HTTP ${status}: ${printable(text.slice(0, refusalCharactersMax))}`);
  }
  const { code, message, leader } = read.data;
  return { kind: 'refused', status, code, message, leader };
}

function unreachableBy(error: unknown, signal: AbortSignal): NodeUnreachable {
  const cause: unknown = signal.aborted ? signal.reason : error;
  const code = cause instanceof DeadlineExceededError ? 'deadline' : 'connection';
  return unreachable(code, errorMessage(cause));
}

function unreachable(code: NodeUnreachable['code'], message: string): NodeUnreachable {
  return { kind: 'unreachable', code, message };
}
