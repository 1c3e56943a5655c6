/**
 * Reads the status and the metrics of members through the API server's pod proxy. This also works from outside the cluster, and requires
 * the permission `get` on `pods/proxy`. The proxy doesn't verify the pod, so admin calls don't use it (member-admin.ts).
 */
import { PORTS } from '../../api/constants.ts';
import { readNodeStatus } from '../../api/node-status.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import { PODS } from '../../system/kubernetes/resources.ts';
import { refusalFrom } from '../../operator/observe/http-node-client.ts';
import type { NodeFailure } from '../../operator/observe/node-client.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { ApiServer, RawRequest } from './api-server.ts';
import { MissingPermissionError, permissionFor, UnknownUserError } from './rights.ts';

export const PROXY_LIMITS = {
  statusMs: 3_000,
  /** Longer, because the leader first needs the confirmation of a quorum. */
  confirmedStatusMs: 5_000,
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

  async #call(pod: string, call: RawRequest): Promise<Result<unknown, NodeFailure>> {
    const namespace = encodeURIComponent(this.#namespace);
    const path = `/api/v1/namespaces/${namespace}/pods/${encodeURIComponent(pod)}:${PORTS.http}/proxy${call.path}`;
    const answer = await this.#server.ask({ ...call, path });
    if (!answer.ok) return refuse({ kind: 'unreachable', code: answer.reason.code, message: answer.reason.message });
    const { status, body } = answer.value;
    if (status === 200) return succeed(body);
    // Errors of the API server have the kind Status; all others come from the member.
    if (!isStatusDocument(body)) return refuse(refusalFrom(status, body));
    if (status === 401) throw new UnknownUserError();
    if (status === 403) {
      const place = { resource: PODS, namespace: this.#namespace, subresource: 'proxy' };
      throw new MissingPermissionError(permissionFor('get', place));
    }
    return refuse({ kind: 'unreachable', code: 'connection', message: body.message ?? `HTTP ${status}` });
  }
}

function isStatusDocument(body: unknown): body is { readonly message?: string } {
  return typeof body === 'object' && body !== null && 'kind' in body && body.kind === 'Status';
}
