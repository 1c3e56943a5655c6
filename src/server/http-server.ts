/**
 * The node's HTTP server (express): health and readiness for the kubelet, status for people and the operator, metrics for
 * Prometheus, and the admin calls of src/api/admin-calls.ts, protected by a bearer token that is read on each request, so that it
 * can be rotated (rule S19).
 */
import type { Server } from 'node:http';
import { Writable } from 'node:stream';
import type { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { TLSSocket } from 'node:tls';
import express from 'express';
import type { Request, Response } from 'express';
import * as z from 'zod';
import {
  ADMIN_PATHS,
  ADMIN_TOKEN_HEADER,
  bootstrapRequest,
  changeConfigurationRequest,
  CHUNK_BODY_BYTES_MAX,
  chunkRequest,
  DIGEST_TRAILER,
  emptyShardRequest,
  awaitVotersRequest,
  freezeRequest,
  joinRequest,
  keepGarbageRequest,
  logRequest,
  podDeletedRequest,
  raiseFeatureLevelRequest,
  recoverRequest,
  RESTORE_STATE_BYTES_MAX,
  restoreChunkRequest,
  restoreDataRequest,
  restoreRequest,
  restoreStateRequest,
  setTimeBackRequest,
  transferLeadershipRequest,
} from '../api/admin-calls.ts';
import { REPLAY_BYTES_MAX, replayBytesRequest, replayRequest } from '../api/replay-calls.ts';
import type { ReplayBytesRequest, ReplayRequest } from '../api/replay-calls.ts';
import type {
  AdminRefusal,
  ChangeConfigurationRequest,
  BootstrapRequest,
  ChunkRequest,
  KeepGarbageRequest,
  RestoreChunkRequest,
  AwaitVotersRequest,
  FreezeRequest,
  JoinRequest,
  PodDeletedRequest,
  RaiseFeatureLevelRequest,
  SetTimeBackRequest,
  RecoverRequest,
  LogRequest,
  EmptyShardRequest,
  RestoreStateRequest,
  RestoreRequest,
  TransferLeadershipRequest,
} from '../api/admin-calls.ts';
import type { NodeMember, NodeStatus } from '../api/node-status.ts';
import { assignSlotsRequest, cancelMoveRequest, directoryRequest, moveSlotsRequest } from '../api/shards.ts';
import type { AssignSlotsRequest, CancelMoveRequest, DirectoryRequest, MoveSlotsRequest } from '../api/shards.ts';
import { FOLLOW_BYTES_TYPE, PAGE_BODY_BYTES_MAX, siteChunkRequest, siteChunksRequest, siteRequest } from '../api/site-calls.ts';
import type { FollowRequest, SiteChunkRequest, SiteChunksRequest, SiteRequest } from '../api/site-calls.ts';
import { zonesRequest } from '../api/zones.ts';
import type { ZonesRequest } from '../api/zones.ts';
import { decodeFollow } from '../backup/sites/follow-body.ts';
import { MalformedBytesError } from '../base/bytes.ts';
import { freeMemory } from '../base/free-memory.ts';
import { errorMessage } from '../base/error-message.ts';
import { equalsInConstantTime } from '../system/constant-time.ts';
import { descriptorOf } from '../system/descriptor.ts';
import { createHttpServer, trustedConnections } from '../system/http-server.ts';
import { OpenConnections } from '../system/connections/open-connections.ts';
import type { TlsGate } from '../system/tls/gate.ts';
import type { HttpTls } from './open-tls.ts';

/** Outcome of an admin call; `status` is the HTTP status of a rejection. A body is sent as JSON, unless it is a Buffer. */
export type AdminOutcome =
  | { readonly ok: true; readonly body: object }
  | {
      readonly ok: false;
      readonly status: 409 | 503;
      readonly code: string;
      readonly message: string;
      readonly leader: NodeMember | null;
    };

/** A copy of the state as a stream. `end` is called after the last byte was read, or if reading was aborted. */
export type SnapshotOutcome =
  | {
      readonly ok: true;
      readonly headers?: Readonly<Record<string, string>>;
      readonly bytes: AsyncIterable<Uint8Array>;
      readonly digest?: () => string | null;
      readonly end: () => void;
    }
  | (AdminOutcome & { readonly ok: false });

/** The node behind the HTTP server. */
export interface HttpBackend {
  readonly tls?: HttpTls | undefined;
  status(confirm: boolean): Promise<NodeStatus>;
  readiness(): { readonly ready: boolean; readonly reason: string };
  metrics(): Promise<{ readonly contentType: string; readonly text: string }>;
  /** Null while the token cannot be read; admin calls are then rejected. */
  adminToken(): string | null;
  bootstrap(request: BootstrapRequest): Promise<AdminOutcome>;
  join(request: JoinRequest): Promise<AdminOutcome>;
  changeConfiguration(request: ChangeConfigurationRequest): Promise<AdminOutcome>;
  transferLeadership(request: TransferLeadershipRequest): Promise<AdminOutcome>;
  raiseFeatureLevel(request: RaiseFeatureLevelRequest): Promise<AdminOutcome>;
  setTimeBack(request: SetTimeBackRequest): Promise<AdminOutcome>;
  storeDirectory(request: DirectoryRequest): Promise<AdminOutcome>;
  moveSlots(request: MoveSlotsRequest): Promise<AdminOutcome>;
  assignSlots(request: AssignSlotsRequest): Promise<AdminOutcome>;
  cancelMove(request: CancelMoveRequest): Promise<AdminOutcome>;
  podDeleted(request: PodDeletedRequest): Promise<AdminOutcome>;
  folder(): Promise<AdminOutcome>;
  recover(request: RecoverRequest): Promise<AdminOutcome>;
  log(request: LogRequest): Promise<AdminOutcome>;
  site(request: SiteRequest | FollowRequest): Promise<AdminOutcome>;
  siteChunks(request: SiteChunksRequest): Promise<AdminOutcome>;
  siteChunk(request: SiteChunkRequest, bytes: Buffer): Promise<AdminOutcome>;
  chunk(request: ChunkRequest): Promise<AdminOutcome>;
  keepGarbage(request: KeepGarbageRequest): Promise<AdminOutcome>;
  check(): Promise<AdminOutcome>;
  giveUp(): Promise<AdminOutcome>;
  freeze(request: FreezeRequest): Promise<AdminOutcome>;
  awaitVoters(request: AwaitVotersRequest): Promise<AdminOutcome>;
  setZones(request: ZonesRequest): Promise<AdminOutcome>;
  restoreChunk(request: RestoreChunkRequest, bytes: Buffer): Promise<AdminOutcome>;
  restoreReplay(request: ReplayRequest | ReplayBytesRequest, body?: readonly Buffer[]): Promise<AdminOutcome>;
  restoreState(request: RestoreStateRequest, bytes: Buffer): Promise<AdminOutcome>;
  emptyShard(request: EmptyShardRequest): Promise<AdminOutcome>;
  restore(request: RestoreRequest): Promise<AdminOutcome>;
  saveSnapshot(wantsDigest?: boolean): Promise<SnapshotOutcome>;
  stop(): void;
}

export const BODY_BYTES_MAX = 256 * 1024;
/** Enough for the largest number of shards, with a separate claim for each slot. */
const DIRECTORY_BYTES_MAX = 2 * 1024 * 1024;
/** Timeout for receiving a complete request. The response may take longer. */
const REQUEST_MS = 10_000;
/** A download is aborted if the client reads nothing for `pauseMs`. An archiver asks for more, to outlast an outage of its storage. */
const snapshotQuery = z.object({
  digest: z.enum(['true', 'false']).optional(),
  pauseMs: z.coerce.number().int().min(1).max(3_600_000).default(30_000),
});

export class NodeHttpServer {
  readonly #server: Server;
  readonly #gate: TlsGate | undefined;

  constructor(backend: HttpBackend, requestMs = REQUEST_MS) {
    const connections = new OpenConnections();
    const timeouts = { headersTimeout: requestMs, requestTimeout: requestMs, connectionsCheckingInterval: requestMs / 10 };
    this.#server = createHttpServer(timeouts, buildApp(backend, connections, requestMs));
    this.#server.on('connection', (socket) => connections.add(socket));
    this.#gate = backend.tls?.gates.http;
    this.#gate?.guard(this.#server);
  }

  /** Resolves with the actual port. @throws if the port can't be opened */
  async listen(host: string, port: number): Promise<number> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, host, () => {
        this.#server.off('error', reject);
        resolve();
      });
    });
    const address = this.#server.address();
    return typeof address === 'object' && address ? address.port : port;
  }

  /** Null unless it listens. */
  get descriptor(): number | null {
    return descriptorOf(this.#server);
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#gate?.closeWaiting();
    this.#server.closeAllConnections();
    await closed;
  }
}

export function buildApp(backend: HttpBackend, connections: OpenConnections, requestMs: number): express.Express {
  const app = express();
  app.disable('x-powered-by');
  app.get('/healthz', (_request, response) => {
    response.type('text/plain').send('ok\n');
  });
  app.get('/readyz', (_request, response) => {
    const { ready, reason } = backend.readiness();
    response
      .status(ready ? 200 : 503)
      .type('text/plain')
      .send(`${reason}\n`);
  });
  app.get('/status', async (request, response) => {
    response.json(await backend.status(request.query['confirm'] === 'true'));
  });
  app.get('/metrics', async (_request, response) => {
    const { contentType, text } = await backend.metrics();
    response.type(contentType).send(text);
  });
  addAdminCalls(app, backend, connections, requestMs);
  app.use((_request, response) =>
    refuseCall(response, 404, 'not-found', 'not found; available paths: /healthz /readyz /status /metrics /admin/…'),
  );
  app.use((error: unknown, _request: Request, response: Response, _next: express.NextFunction) => {
    const status = error instanceof Error && 'status' in error && typeof error.status === 'number' ? error.status : 500;
    refuseCall(response, status, 'malformed', errorMessage(error));
  });
  return app;
}

function addAdminCalls(app: express.Express, backend: HttpBackend, connections: OpenConnections, requestMs: number): void {
  const admin = express.Router();
  admin.use((request, response, next) => {
    if (backend.tls?.status.modes.http === 'Require' && !(request.socket instanceof TLSSocket)) {
      refuseCall(response, 403, 'tls-required', 'this member accepts admin calls only with TLS; use https:// or --cacert');
    } else if (isAuthorized(request, backend)) {
      connections.protect(request.socket, response);
      next();
    } else
      refuseCall(
        response,
        401,
        'unauthorized',
        'admin calls need the header "Authorization: Bearer <token>" with the cluster\'s admin token',
      );
  });
  admin.get(ADMIN_PATHS.snapshot, async (request, response) => {
    const query = snapshotQuery.safeParse(request.query);
    if (!query.success) {
      refuseCall(response, 400, 'malformed', issuesText(query.error));
      return;
    }
    // The member may have to write a snapshot first. Clients give up if they receive nothing for long.
    const timer = setInterval(() => response.writeProcessing(), requestMs);
    const outcome = await backend.saveSnapshot(query.data.digest === 'true').finally(() => clearInterval(timer));
    await sendSnapshot(response, outcome, query.data.pauseMs);
  });
  // Parsing these long bodies in small pieces would take half of the CPU time of a restore or a standby.
  admin.use(
    [ADMIN_PATHS.restoreChunk, ADMIN_PATHS.restoreState, ADMIN_PATHS.restoreReplayBytes, ADMIN_PATHS.site, ADMIN_PATHS.siteChunk],
    ({ socket }, _response, next) => {
      trustedConnections.add(socket);
      next();
    },
  );
  admin.use(ADMIN_PATHS.site, express.raw({ limit: PAGE_BODY_BYTES_MAX, type: FOLLOW_BYTES_TYPE }));
  admin.use(ADMIN_PATHS.site, express.json({ limit: PAGE_BODY_BYTES_MAX, type: () => true }));
  admin.use(
    [ADMIN_PATHS.directory, ADMIN_PATHS.emptyShard, ADMIN_PATHS.restoreReplay],
    express.json({ limit: DIRECTORY_BYTES_MAX, type: () => true }),
  );
  admin.use([ADMIN_PATHS.restoreChunk, ADMIN_PATHS.siteChunk], express.raw({ limit: CHUNK_BODY_BYTES_MAX, type: () => true }));
  admin.use(ADMIN_PATHS.restoreState, express.raw({ limit: RESTORE_STATE_BYTES_MAX, type: () => true }));
  const answer = (response: Response, outcome: AdminOutcome): void => {
    if (!outcome.ok) refuseCall(response, outcome.status, outcome.code, outcome.message, outcome.leader);
    else if (Buffer.isBuffer(outcome.body)) response.type('application/octet-stream').end(outcome.body);
    else response.json(outcome.body);
  };
  // `express.raw` would copy each body once more.
  admin.post(ADMIN_PATHS.restoreReplayBytes, async (request, response) => {
    const [query, length] = [replayBytesRequest.safeParse(request.query), Number(request.headers['content-length'])];
    if (!query.success) refuseCall(response, 400, 'malformed', issuesText(query.error));
    else if (length <= REPLAY_BYTES_MAX) answer(response, await backend.restoreReplay(query.data, await piecesOf(request)));
    else refuseCall(response, 400, 'malformed', `the body needs a Content-Length of at most ${REPLAY_BYTES_MAX} bytes`);
  });
  admin.post(ADMIN_PATHS.site, async ({ body }, response, next) => {
    const follow = Buffer.isBuffer(body) ? followIn(body) : null;
    if (follow === null) next();
    else if (typeof follow === 'string') refuseCall(response, 400, 'malformed', follow);
    else answer(response, await backend.site(follow));
  });
  admin.use(express.json({ limit: BODY_BYTES_MAX, type: () => true }));
  admin.get(ADMIN_PATHS.folder, async (_request, response) => answer(response, await backend.folder()));
  const call = <Body>(path: string, schema: z.ZodType<Body>, act: (body: Body, bytes: Buffer) => Promise<AdminOutcome>): void => {
    admin.post(path, async (request, response) => {
      const bytes = Buffer.isBuffer(request.body) ? request.body : null;
      const parsed = schema.safeParse(bytes ? request.query : request.body);
      if (!parsed.success) {
        refuseCall(response, 400, 'malformed', issuesText(parsed.error));
        return;
      }
      answer(response, await act(parsed.data, bytes ?? Buffer.alloc(0)));
    });
  };
  call(ADMIN_PATHS.bootstrap, bootstrapRequest, (body) => backend.bootstrap(body));
  call(ADMIN_PATHS.join, joinRequest, (body) => backend.join(body));
  call(ADMIN_PATHS.changeConfiguration, changeConfigurationRequest, (body) => backend.changeConfiguration(body));
  call(ADMIN_PATHS.transferLeadership, transferLeadershipRequest, (body) => backend.transferLeadership(body));
  call(ADMIN_PATHS.raiseFeatureLevel, raiseFeatureLevelRequest, (body) => backend.raiseFeatureLevel(body));
  call(ADMIN_PATHS.setTimeBack, setTimeBackRequest, (body) => backend.setTimeBack(body));
  call(ADMIN_PATHS.directory, directoryRequest, (body) => backend.storeDirectory(body));
  call(ADMIN_PATHS.moveSlots, moveSlotsRequest, (body) => backend.moveSlots(body));
  call(ADMIN_PATHS.cancelMove, cancelMoveRequest, (body) => backend.cancelMove(body));
  call(ADMIN_PATHS.assignSlots, assignSlotsRequest, (body) => backend.assignSlots(body));
  call(ADMIN_PATHS.podGone, podDeletedRequest, (body) => backend.podDeleted(body));
  call(ADMIN_PATHS.recover, recoverRequest, (body) => backend.recover(body));
  call(ADMIN_PATHS.log, logRequest, (body) => backend.log(body));
  call(ADMIN_PATHS.site, siteRequest, (body) => backend.site(body));
  call(ADMIN_PATHS.siteChunks, siteChunksRequest, (body) => backend.siteChunks(body));
  call(ADMIN_PATHS.siteChunk, siteChunkRequest, (query, bytes) => backend.siteChunk(query, bytes));
  call(ADMIN_PATHS.chunk, chunkRequest, (body) => backend.chunk(body));
  call(ADMIN_PATHS.keepGarbage, keepGarbageRequest, (body) => backend.keepGarbage(body));
  call(ADMIN_PATHS.restoreChunk, restoreChunkRequest, (query, bytes) => backend.restoreChunk(query, bytes));
  call(ADMIN_PATHS.restoreData, restoreDataRequest, (body) => backend.restoreState(body, Buffer.alloc(0)));
  call(ADMIN_PATHS.restoreState, restoreStateRequest, (query, bytes) => backend.restoreState(query, bytes));
  call(ADMIN_PATHS.restoreReplay, replayRequest, (body) => backend.restoreReplay(body));
  call(ADMIN_PATHS.emptyShard, emptyShardRequest, (body) => backend.emptyShard(body));
  call(ADMIN_PATHS.restore, restoreRequest, (body) => backend.restore(body));
  call(ADMIN_PATHS.check, z.object({}), () => backend.check());
  call(ADMIN_PATHS.giveUp, z.object({ acceptsLoss: z.literal(true) }), () => backend.giveUp());
  call(ADMIN_PATHS.freeze, freezeRequest, (body) => backend.freeze(body));
  call(ADMIN_PATHS.awaitVoters, awaitVotersRequest, (body) => backend.awaitVoters(body));
  call(ADMIN_PATHS.zones, zonesRequest, (body) => backend.setZones(body));
  call(ADMIN_PATHS.stop, z.object({}), async () => {
    backend.stop();
    return { ok: true, body: {} };
  });
  app.use((request, response, next) => {
    if (request.path.startsWith('/admin/')) admin(request, response, next);
    else next();
  });
}

/** Frees the body. Returns the reason if it is malformed. */
function followIn(body: Buffer): FollowRequest | string {
  try {
    return decodeFollow(body);
  } catch (error) {
    if (error instanceof MalformedBytesError) return error.message;
    throw error;
  } finally {
    freeMemory(body);
  }
}

function issuesText({ issues }: z.ZodError): string {
  return issues.map((issue) => `${issue.path.join('.') || 'body'}: ${issue.message}`).join('; ');
}

async function piecesOf(request: Readable): Promise<readonly Buffer[]> {
  const pieces: Buffer[] = [];
  await finished(request.on('data', (piece: Buffer) => pieces.push(piece)));
  return pieces;
}

/**
 * After a failure, the response ends without its last chunk, so that the client knows that it is incomplete. The file format also
 * reveals this.
 */
async function sendSnapshot(response: Response, outcome: SnapshotOutcome, pauseMs: number): Promise<void> {
  if (!outcome.ok) {
    refuseCall(response, outcome.status, outcome.code, outcome.message, outcome.leader);
    return;
  }
  response.setTimeout(pauseMs, () => response.destroy());
  response.type('application/octet-stream').set(outcome.headers ?? {});
  try {
    // The next piece is requested only once the socket no longer needs this one, whose memory may then be freed.
    // Commands get their turn in between, however fast the client is.
    const socket = new Writable({
      highWaterMark: 0,
      write: (piece: Uint8Array, _, written) => response.write(piece, (error) => setImmediate(written, error)),
    });
    response.once('close', () => socket.destroy());
    await pipeline(outcome.bytes, socket);
    const digest = outcome.digest?.();
    if (digest) response.addTrailers({ [DIGEST_TRAILER]: digest });
    response.end();
  } catch {
    // The client disconnected or stalled.
    response.destroy();
  } finally {
    outcome.end();
  }
}

function isAuthorized(request: Request, backend: HttpBackend): boolean {
  const given = /^Bearer (.+)$/.exec(request.headers.authorization ?? '')?.[1] ?? request.get(ADMIN_TOKEN_HEADER);
  if (given === undefined) return false;
  const token = backend.adminToken();
  if (token === null) return false;
  return token.length > 0 && equalsInConstantTime(given, token);
}

function refuseCall(response: Response, status: number, code: string, message: string, leader: NodeMember | null = null): void {
  const refusal: AdminRefusal = { code, message, leader };
  response.status(status).json(refusal);
}
