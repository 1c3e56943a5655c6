/** Starts the S3 API of a member, its port for chunks, and its background tasks. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import { Semaphore } from '../../../base/semaphore.ts';
import { lengthOf } from '../../../system/byte-source.ts';
import {
  IDLE_CONNECTION_MS,
  STREAMING_CONNECTIONS_MAX,
  StreamingServer,
  trustConnection,
  writePieces,
} from '../../../system/streaming-server.ts';
import { TransferPace } from '../../../system/transfer-pace.ts';
import { RequestBody } from '../http/body.ts';
import { STALLED_CLIENT_BYTES } from '../../../member/settings/limits.ts';
import { S3_ERROR_STATUS, S3Error } from '../http/errors.ts';
import { readForm } from '../http/form.ts';
import { parseRequest, withQueryHeaders } from '../http/request.ts';
import type { S3Request } from '../http/request.ts';
import { xmlDocument } from '../http/xml.ts';
import type { InterfaceParts } from '../../../member/interface.ts';
import type { RequestMetrics } from '../../../member/status/request-metrics.ts';
import type { ChunkCopies } from '../content/chunk-copies.ts';
import { ObjectsError } from '../content/object-space.ts';
import type { User } from '../../../member/users/user.ts';
import { authenticate, authenticateForm } from './access.ts';
import { xmlAnswer } from './call.ts';
import type { Answer, Call } from './call.ts';
import { corsHeaders } from './cors.ts';
import { isFormUpload, uploadForm } from './form-upload.ts';
import { COPY_SOURCE } from './object-writes.ts';
import { answerCall, operationOf } from './routes.ts';
import { BLOCK_BYTES } from '../chunks/blocks.ts';

/** Each holds up to about 1 MiB. Further requests wait, without reading their bodies. */
export const S3_REQUESTS_MAX = 128;
/** Presigned URLs and forms are given to untrusted clients, which must not use up `S3_REQUESTS_MAX`. */
const PRESIGNED_REQUESTS_MAX = 64;

/** A shorter response fits into the buffer of the socket, so sending it never waits for the client. */
const UNPACED_BYTES_MAX = 16 * 1024;
/** What a request takes from the memory budget: the block that it reads, and the one that it writes. */
const REQUEST_BYTES = 2 * BLOCK_BYTES;
/** With long keys, these answers have several megabytes. So they wait for room, and only a few are built at once (rule S17). */
const LISTINGS = new Set(['GET bucket', 'GET bucket versions', 'GET bucket uploads']);
const BUILT_LISTINGS_MAX = 4;

const NEEDS_TLS = xmlDocument('Error', { Code: 'AccessDenied', Message: 'this server requires TLS; connect with https://' });
const TLS_REFUSAL = `HTTP/1.1 403 Forbidden\r\nconnection: close\r\ncontent-length: ${NEEDS_TLS.length}\r\n\r\n${NEEDS_TLS}`;

/** Resolves once the server listens. */
export async function startS3Server(
  parts: InterfaceParts,
  port: number,
  copies: ChunkCopies,
  requests: RequestMetrics,
): Promise<StreamingServer> {
  const api = new S3Api(parts, copies, requests);
  const onError = (error: unknown): void => copies.reportFailure(error);
  const gate = parts.tls?.addGate('clients', { refusal: TLS_REFUSAL });
  const server = new StreamingServer((request, response) => api.respond(request, response), onError, gate);
  await server.listen(parts.addresses({ host: parts.node.config.host, port }), onError);
  return server;
}

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly pace: TransferPace;
  /** The label for metrics, once the request is authenticated. */
  operation: string;
  readonly body: AsyncGenerator<Buffer, void, undefined>;
}

class S3Api {
  readonly #parts: InterfaceParts;
  readonly #copies: ChunkCopies;
  readonly #requests: RequestMetrics;
  readonly #listings = new Semaphore(BUILT_LISTINGS_MAX);
  readonly #running = new Semaphore(S3_REQUESTS_MAX);
  readonly #presigned = new Semaphore(PRESIGNED_REQUESTS_MAX);
  /** Running or waiting. A request keeps waiting after its client has disconnected. */
  #presignedCount = 0;

  constructor(parts: InterfaceParts, copies: ChunkCopies, requests: RequestMetrics) {
    this.#parts = parts;
    this.#copies = copies;
    this.#requests = requests;
  }

  async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [{ clock, node, space }, { socket }] = [this.#copies, request];
    const pace = new TransferPace(clock, node.config.limits.slowClientGraceMs, () => socket.destroy());
    const exchange = { request, response, pace, operation: 'other', body: this.#receive(request, response, pace) };
    const startedMs = clock.monotonicMs();
    let outcome = 'cancelled';
    try {
      const head = parseRequest(request.method ?? '', request.url ?? '', request.rawHeaders);
      for (const [name, value] of Object.entries(corsHeaders(space.local, head))) response.setHeader(name, value);
      if (head.method === 'OPTIONS') await this.#send(exchange, {});
      else if (isFormUpload(head)) await this.#serveForm(exchange, head);
      else await this.#serve(exchange, head);
      if (response.writableEnded) outcome = String(response.statusCode);
    } catch (error) {
      if (socket.destroyed) return;
      const { code, message, headers, condition } = this.#s3ErrorOf(error);
      outcome = String(S3_ERROR_STATUS[code]);
      // Closing the connection tells the client that the body is incomplete.
      if (response.headersSent) response.destroy();
      else
        await this.#send(exchange, {
          ...xmlAnswer('Error', { Code: code, Message: message, Condition: condition }, headers),
          status: S3_ERROR_STATUS[code],
        });
    } finally {
      this.#requests.record(exchange.operation, outcome, clock.monotonicMs() - startedMs);
      await exchange.body.return();
      this.#discardRest(request);
    }
  }

  async #serve(exchange: Exchange, signed: S3Request): Promise<void> {
    const { user, chain, payloadHash } = authenticate(signed, this.#parts.findUser, this.#copies.clock.wallMs());
    const head = withQueryHeaders(signed);
    // The connection is idle while a large object is copied.
    if (head.headers.has(COPY_SOURCE)) exchange.request.socket.setTimeout(0);
    const openBody = (ignored?: RegExp): RequestBody => {
      const headers = ignored ? new Map([...head.headers].filter(([name]) => !ignored.test(name))) : head.headers;
      return new RequestBody({ headers, payloadHash, chain, stream: exchange.body });
    };
    const isPresigned = !head.headers.has('authorization');
    const call = { ...this.#admit(exchange, head, user, isPresigned), openBody };
    exchange.operation = operationOf(call) ?? exchange.operation;
    const answer = (): Promise<Answer> => (LISTINGS.has(exchange.operation) ? this.#list(call) : answerCall(call));
    const run = (): Promise<void> => this.#run(exchange, answer);
    await (isPresigned ? this.#runPresigned(run) : run());
  }

  #list(call: Call): Promise<Answer> {
    return this.#listings.run(async () => {
      await new Promise<void>((resolve) => this.#parts.node.memory.replies.whenRoom(resolve));
      return answerCall(call);
    });
  }

  async #serveForm(exchange: Exchange, head: S3Request): Promise<void> {
    const form = await readForm(head.headers, exchange.body);
    const fields = new Map([...form.fields, ['bucket', head.bucket]]);
    const { user, sizes } = authenticateForm(fields, this.#parts.findUser, this.#copies.clock.wallMs());
    const call = this.#admit(exchange, head, user, true);
    exchange.operation = 'PUT object';
    await this.#runPresigned(() => this.#run(exchange, () => uploadForm(call, form, sizes)));
  }

  async #runPresigned(run: () => Promise<void>): Promise<void> {
    if (this.#presignedCount >= STREAMING_CONNECTIONS_MAX)
      throw new S3Error('ServiceUnavailable', 'too many requests with presigned URLs or forms are waiting; try again');
    this.#presignedCount += 1;
    await this.#presigned.run(run).finally(() => (this.#presignedCount -= 1));
  }

  /** Call it once the request is authenticated. */
  #admit({ request: { socket } }: Exchange, head: S3Request, user: User, isPresigned: boolean): Omit<Call, 'openBody'> {
    trustConnection(socket, isPresigned);
    if (this.#parts.node.serving?.replica.protocol.isAsynchronous === true)
      throw new S3Error('ServiceUnavailable', 'the S3 API cannot be used with the protocol PrimaryReplica');
    const origin = `${socket instanceof TLSSocket ? 'https' : 'http'}://${head.headers.get('host') ?? ''}`;
    return { ...head, origin, user, copies: this.#copies };
  }

  #run(exchange: Exchange, answer: () => Promise<Answer>): Promise<void> {
    return this.#running.run(async () => {
      const hasRun = await this.#parts.node.memory.claims.run(REQUEST_BYTES, async () => {
        if (!exchange.response.destroyed) await this.#send(exchange, await answer());
      });
      if (!hasRun) throw new S3Error('ServiceUnavailable', 'this member has no memory for the request; try again later');
    });
  }

  async *#receive(request: IncomingMessage, response: ServerResponse, pace: TransferPace): Exchange['body'] {
    if (request.headers.expect?.toLowerCase() === '100-continue') response.writeContinue();
    const pieces = request.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer>;
    try {
      for (let next = await pace.wait(pieces.next()); next.done !== true; next = await pace.wait(pieces.next())) {
        pace.count(next.value.length);
        this.#copies.activity.receivedBytes += next.value.length;
        yield next.value;
      }
    } finally {
      await pieces.return?.();
    }
  }

  /** Most clients only read the response after they have sent the whole body, even if the request was rejected. */
  #discardRest(request: IncomingMessage): void {
    const { socket } = request;
    request.resume();
    if (request.complete || request.destroyed || socket.destroyed) return;
    const cancel = this.#copies.clock.schedule(IDLE_CONNECTION_MS, () => socket.destroy());
    socket.once('close', cancel);
    request.once('end', () => {
      socket.off('close', cancel);
      cancel();
    });
  }

  /** The head of a stream is sent with its first bytes, so that an unreadable object gets a proper error response. */
  async #send({ response, pace }: Exchange, { status = 200, headers = {}, body = '' }: Answer): Promise<void> {
    const write = async (pieces: readonly Buffer[]): Promise<boolean> => {
      pace.count(lengthOf(pieces));
      return pace.wait(writePieces(response, pieces));
    };
    if (typeof body === 'string') {
      // With a string, Node.js would encode the headers like the body.
      const bytes = Buffer.from(body);
      response.writeHead(status, { ...(status === 204 || status === 304 ? {} : { 'content-length': bytes.length }), ...headers });
      if (bytes.length <= UNPACED_BYTES_MAX) response.end(bytes);
      else await this.#sendCounted(response, bytes, write);
      return;
    }
    for await (const pieces of body) {
      if (!response.headersSent) response.writeHead(status, headers);
      this.#copies.activity.sentBytes += lengthOf(pieces);
      if (!(await write(pieces))) return;
    }
    if (!response.headersSent) response.writeHead(status, headers);
    response.end();
  }

  async #sendCounted(
    response: ServerResponse,
    bytes: Buffer,
    write: (pieces: readonly Buffer[]) => Promise<boolean>,
  ): Promise<void> {
    const { replies } = this.#parts.node.memory;
    let at = 0;
    // Its text stays in memory, too. The count falls with each piece, which shows that the client reads.
    const reader = {
      unreadBytes: () => (response.destroyed ? 0 : 2 * bytes.length - at),
      disconnectSlowReader: () => void response.destroy(),
    };
    replies.readers.add(reader);
    replies.onAdded(reader.unreadBytes());
    try {
      for (; at < bytes.length; at += STALLED_CLIENT_BYTES)
        if (!(await write([bytes.subarray(at, at + STALLED_CLIENT_BYTES)]))) return;
      response.end();
    } finally {
      replies.readers.delete(reader);
      replies.proceed();
    }
  }

  #s3ErrorOf(error: unknown): S3Error {
    if (error instanceof S3Error) return error;
    if (error instanceof ObjectsError)
      return new S3Error(error.code === 'full' ? 'InsufficientStorage' : 'ServiceUnavailable', error.message);
    this.#copies.reportFailure(error);
    return new S3Error('InternalError', `the request failed on ${this.#parts.node.config.name}; see its log`);
  }
}
