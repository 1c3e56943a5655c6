/**
 * Connects to members through the API server's pod proxy. This also works from outside the cluster, and requires the permissions
 * `get` and `create` on `pods/proxy`. The API server does not forward the header Authorization, so the admin token has its own
 * header.
 */
import * as z from 'zod';
import { PORTS } from '../api/constants.ts';
import { ADMIN_PATHS, ADMIN_TOKEN_HEADER } from '../api/admin-calls.ts';
import type { RecoverRequest, TransferLeadershipRequest } from '../api/admin-calls.ts';
import { readNodeStatus } from '../api/node-status.ts';
import type { NodeStatus } from '../api/node-status.ts';
import { PODS } from '../kubernetes/resources.ts';
import { refusalFrom } from '../operator/observe/http-node-client.ts';
import type { NodeFailure } from '../operator/observe/node-client.ts';
import type { FolderReport } from '../backup/recovery/folder-report.ts';
import type { Recovered } from '../backup/recovery/recover.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import type { ApiServer, RawRequest } from './api-server.ts';
import { folderReport, recovered } from './recovery-reader.ts';
import { MissingPermissionError, permissionFor, UnknownUserError } from './rights.ts';

export const PROXY_LIMITS = {
  statusMs: 3_000,
  /** Longer, because the leader first needs the confirmation of a quorum. */
  confirmedStatusMs: 5_000,
  adminMs: 15_000,
  /** A member reads its log from disk, or replays it. */
  recoveryMs: 600_000,
  /** It may also copy all its data. */
  rewriteMs: 24 * 3_600_000,
} as const;

export class PodProxy {
  readonly #server: ApiServer;
  readonly #namespace: string;

  constructor(server: ApiServer, namespace: string) {
    this.#server = server;
    this.#namespace = namespace;
  }

  /** @throws MissingPermissionError */
  async status(pod: string, confirm: boolean): Promise<Result<NodeStatus, NodeFailure>> {
    const deadlineMs = confirm ? PROXY_LIMITS.confirmedStatusMs : PROXY_LIMITS.statusMs;
    const query = confirm ? { confirm: 'true' } : {};
    const answer = await this.#call(pod, { method: 'GET', path: '/status', query, deadlineMs });
    if (!answer.ok) return answer;
    const status = readNodeStatus(answer.value);
    return status.ok ? status : refuse({ kind: 'unreachable', code: 'malformed', message: status.reason });
  }

  /** In the text format of Prometheus. @throws MissingPermissionError */
  async metrics(pod: string): Promise<Result<string, NodeFailure>> {
    const answer = await this.#call(pod, { method: 'GET', path: '/metrics', deadlineMs: PROXY_LIMITS.statusMs });
    return answer.ok ? succeed(String(answer.value)) : answer;
  }

  /** @param pod the leader's pod. @throws MissingPermissionError */
  async transferLeadership(pod: string, request: TransferLeadershipRequest, token: string): Promise<Result<null, NodeFailure>> {
    const call = { method: 'POST', path: ADMIN_PATHS.transferLeadership, body: request } as const;
    const answer = await this.#call(pod, { ...call, headers: headersOf(token), deadlineMs: PROXY_LIMITS.adminMs });
    return answer.ok ? succeed(null) : answer;
  }

  /** Starts a pass through all data. @throws MissingPermissionError */
  async check(pod: string, token: string): Promise<Result<unknown, NodeFailure>> {
    return this.#call(pod, {
      method: 'POST',
      path: ADMIN_PATHS.check,
      headers: headersOf(token),
      body: {},
      deadlineMs: PROXY_LIMITS.adminMs,
    });
  }

  /** @param pod the leader's pod. @throws MissingPermissionError */
  async giveUp(pod: string, token: string): Promise<Result<{ readonly lostKeys: number }, NodeFailure>> {
    const call = { method: 'POST', path: ADMIN_PATHS.giveUp, headers: headersOf(token), body: { acceptsLoss: true } } as const;
    return read(z.object({ lostKeys: z.int() }), await this.#call(pod, { ...call, deadlineMs: PROXY_LIMITS.adminMs }));
  }

  /** What the member's data folder holds. @throws MissingPermissionError */
  async folder(pod: string, token: string): Promise<Result<FolderReport, NodeFailure>> {
    const call = { method: 'GET', path: ADMIN_PATHS.folder, headers: headersOf(token) } as const;
    return read(folderReport, await this.#call(pod, { ...call, deadlineMs: PROXY_LIMITS.recoveryMs }));
  }

  /** @throws MissingPermissionError */
  async recover(pod: string, request: RecoverRequest, token: string): Promise<Result<Recovered, NodeFailure>> {
    const call = { method: 'POST', path: ADMIN_PATHS.recover, headers: headersOf(token), body: request } as const;
    return read(recovered, await this.#call(pod, { ...call, deadlineMs: PROXY_LIMITS.rewriteMs }));
  }

  async #call(pod: string, call: RawRequest): Promise<Result<unknown, NodeFailure>> {
    const namespace = encodeURIComponent(this.#namespace);
    // Members accept TLS in every mode, so the token never travels in plain text.
    const scheme = call.headers?.[ADMIN_TOKEN_HEADER] === undefined ? '' : 'https:';
    const path = `/api/v1/namespaces/${namespace}/pods/${scheme}${encodeURIComponent(pod)}:${PORTS.http}/proxy${call.path}`;
    const answer = await this.#server.ask({ ...call, path });
    if (!answer.ok) return refuse({ kind: 'unreachable', code: answer.reason.code, message: answer.reason.message });
    const { status, body } = answer.value;
    if (status === 200) return succeed(body);
    // Errors of the API server have the kind Status; all others come from the member.
    if (!isStatusDocument(body)) return refuse(refusalFrom(status, body));
    if (status === 401) throw new UnknownUserError();
    if (status === 403) {
      const place = { resource: PODS, namespace: this.#namespace, subresource: 'proxy' };
      throw new MissingPermissionError(permissionFor(call.method === 'GET' ? 'get' : 'create', place));
    }
    return refuse({ kind: 'unreachable', code: 'connection', message: body.message ?? `HTTP ${status}` });
  }
}

function headersOf(token: string): Readonly<Record<string, string>> {
  return { [ADMIN_TOKEN_HEADER]: token, 'content-type': 'application/json' };
}

function read<Value>(schema: z.ZodType<Value>, answer: Result<unknown, NodeFailure>): Result<Value, NodeFailure> {
  if (!answer.ok) return answer;
  const parsed = schema.safeParse(answer.value);
  if (parsed.success) return succeed(parsed.data);
  return refuse({ kind: 'unreachable', code: 'malformed', message: z.prettifyError(parsed.error) });
}

function isStatusDocument(body: unknown): body is { readonly message?: string } {
  return typeof body === 'object' && body !== null && 'kind' in body && body.kind === 'Status';
}
