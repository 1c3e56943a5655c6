/**
 * Admin calls of the plugin. The API server's pod proxy doesn't verify the pod, so these calls use a tunnel. The token is only sent once
 * the member has shown a certificate of its cluster (S19).
 */
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import * as z from 'zod';
import { ADMIN_PATHS } from '../../api/admin-calls.ts';
import type { RecoverRequest, TransferLeadershipRequest } from '../../api/admin-calls.ts';
import { PORTS } from '../../api/constants.ts';
import type { FolderReport } from '../../backup/recovery/folder-report.ts';
import type { Recovered } from '../../backup/recovery/recover.ts';
import { errorMessage } from '../../base/error-message.ts';
import { jsonOrText } from '../../base/json.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { deadline } from '../../base/timing.ts';
import { startTls } from '../../system/tls/connect.ts';
import { refusalFrom } from '../../operator/observe/http-node-client.ts';
import type { NodeFailure } from '../../operator/observe/node-client.ts';
import { shardOfMember } from '../../operator/render/names.ts';
import { memberHost, tlsSecretName } from '../../operator/render/tls.ts';
import { CommandError, EXIT_UNREACHABLE } from '../../system/command.ts';
import type { Access } from './access.ts';
import { folderReport, recovered } from './recovery-reader.ts';
import { openTunnel } from './tunnel.ts';

const CALL_MS = 15_000;
/** A member reads its log from disk, or replays it. */
const RECOVERY_MS = 600_000;
/** It may also copy all its data. */
const REWRITE_MS = 24 * 3_600_000;

type Answer<Value> = Promise<Result<Value, NodeFailure>>;

/** Each method throws if a permission is missing. */
export class MemberAdmin {
  readonly token: string;
  readonly #access: Access;
  readonly #cluster: string;
  readonly #authorities: string;

  private constructor(access: Access, cluster: string, token: string, authorities: string) {
    this.#access = access;
    this.#cluster = cluster;
    this.token = token;
    this.#authorities = authorities;
  }

  static async of(access: Access, cluster: string): Promise<MemberAdmin> {
    const token = await access.secret(cluster, 'admin');
    return new MemberAdmin(access, cluster, token, await access.secretValue(tlsSecretName(cluster, 'ca'), 'ca.crt'));
  }

  /** A verified connection to the HTTP port, which accepts TLS in every mode. */
  async open(member: string): Promise<Duplex> {
    const [access, name] = [this.#access, this.#cluster];
    const { namespace } = access;
    const pod = (await access.pods(name, shardOfMember(name, member) ?? 0)).find(({ metadata }) => metadata.name === member);
    if (pod === undefined) throw new CommandError(EXIT_UNREACHABLE, `${member} has no pod`);
    const stream = await openTunnel(access.server, namespace, pod, PORTS.http);
    try {
      return await startTls(stream, { ca: this.#authorities, servername: memberHost({ name, namespace }, member) });
    } catch (cause) {
      throw new CommandError(EXIT_UNREACHABLE, `failed to verify ${member}, so nothing was sent to it: ${errorMessage(cause)}`, {
        cause,
      });
    }
  }

  transferLeadership(leader: string, body: TransferLeadershipRequest): Answer<unknown> {
    return this.#call(leader, ADMIN_PATHS.transferLeadership, body, z.unknown());
  }

  /** Starts a pass through all data. */
  check(member: string): Answer<unknown> {
    return this.#call(member, ADMIN_PATHS.check, {}, z.unknown());
  }

  giveUp(leader: string): Answer<{ readonly lostKeys: number }> {
    return this.#call(leader, ADMIN_PATHS.giveUp, { acceptsLoss: true }, z.object({ lostKeys: z.int() }));
  }

  /** What the member's data folder holds. */
  folder(member: string): Answer<FolderReport> {
    return this.#call(member, ADMIN_PATHS.folder, null, folderReport, RECOVERY_MS);
  }

  recover(member: string, body: RecoverRequest): Answer<Recovered> {
    return this.#call(member, ADMIN_PATHS.recover, body, recovered, REWRITE_MS);
  }

  async #call<Value>(
    member: string,
    path: string,
    body: object | null,
    schema: z.ZodType<Value>,
    deadlineMs = CALL_MS,
  ): Answer<Value> {
    let socket: Duplex;
    try {
      socket = await this.open(member);
    } catch (error) {
      if (!(error instanceof CommandError) || error.exitCode !== EXIT_UNREACHABLE) throw error;
      return refuse({ kind: 'unreachable', code: 'connection', message: error.message });
    }
    const limit = deadline(this.#access.clock, deadlineMs, path);
    try {
      const headers = { authorization: `Bearer ${this.token}`, 'content-type': 'application/json' };
      const options = { createConnection: () => socket, method: body ? 'POST' : 'GET', path, headers, signal: limit.signal };
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        request(options, resolve)
          .on('error', reject)
          .end(body ? JSON.stringify(body) : undefined);
      });
      const answer = jsonOrText(await text(response));
      if (response.statusCode !== 200) return refuse(refusalFrom(response.statusCode ?? 0, answer));
      const parsed = schema.safeParse(answer);
      return parsed.success
        ? succeed(parsed.data)
        : refuse({ kind: 'unreachable', code: 'malformed', message: z.prettifyError(parsed.error) });
    } catch (error) {
      const { aborted } = limit.signal;
      return refuse({
        kind: 'unreachable',
        code: aborted ? 'deadline' : 'connection',
        message: errorMessage(aborted ? limit.signal.reason : error),
      });
    } finally {
      limit.release();
      socket.destroy();
    }
  }
}
