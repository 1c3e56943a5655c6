/** The S3 API of a member, and the work behind it: the port for chunks and their upkeep. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import { Semaphore } from '../../shared/semaphore.ts';
import { StreamingServer, trustConnection, writePieces } from '../../system/streaming-server.ts';
import { RequestBody } from '../../wire/s3/body.ts';
import { S3_ERROR_STATUS, S3Error } from '../../wire/s3/errors.ts';
import { parseRequest, withQueryHeaders } from '../../wire/s3/request.ts';
import { xmlDocument } from '../../wire/s3/xml.ts';
import type { InterfaceParts, RunningInterface } from '../interfaces.ts';
import { ChunkCopies } from '../objects/chunk-copies.ts';
import { ObjectsError } from '../objects/object-space.ts';
import { Upkeep } from '../objects/upkeep.ts';
import { authenticate } from './access.ts';
import { xmlAnswer } from './call.ts';
import type { Answer, Call } from './call.ts';
import { COPY_SOURCE } from './object-writes.ts';
import { answerCall, operationOf } from './routes.ts';

/** Each holds up to about 1 MiB. Further requests wait, without reading their bodies. */
export const S3_REQUESTS_MAX = 128;
/** Anyone may have a presigned URL, and use it slowly. */
const PRESIGNED_REQUESTS_MAX = 64;

const NEEDS_TLS = xmlDocument('Error', { Code: 'AccessDenied', Message: 'this server requires TLS; connect with https://' });
const TLS_REFUSAL = `HTTP/1.1 403 Forbidden\r\nconnection: close\r\ncontent-length: ${NEEDS_TLS.length}\r\n\r\n${NEEDS_TLS}`;

export async function startS3(parts: InterfaceParts): Promise<RunningInterface> {
  const copies = new ChunkCopies(parts);
  parts.node.chunkClient = copies.client;
  const upkeep = new Upkeep(copies);
  const api = new S3Api(parts, copies);
  const onError = (error: unknown): void => copies.reportFailure(error);
  const gate = parts.tls?.addGate('clients', { refusal: TLS_REFUSAL });
  const server = new StreamingServer((request, response) => api.respond(request, response), onError, gate);
  await copies.listen();
  await server.listen(parts.addresses({ host: parts.node.config.host, port: parts.port }), onError);
  upkeep.start();
  return {
    close: async (drainMsMax) => {
      await server.close(drainMsMax);
      upkeep.stop();
      await copies.close();
    },
  };
}

class S3Api {
  readonly #parts: InterfaceParts;
  readonly #copies: ChunkCopies;
  readonly #running = new Semaphore(S3_REQUESTS_MAX);
  readonly #presigned = new Semaphore(PRESIGNED_REQUESTS_MAX);

  constructor(parts: InterfaceParts, copies: ChunkCopies) {
    this.#parts = parts;
    this.#copies = copies;
  }

  async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [{ clock }, { socket }] = [this.#copies, request];
    const startedMs = clock.monotonicMs();
    let [operation, outcome] = ['other', 'cancelled'];
    try {
      const call = this.#open(request, response);
      operation = operationOf(call) ?? operation;
      const run = (): Promise<void> =>
        this.#running.run(async () => {
          if (!response.destroyed) await this.#send(response, await answerCall(call));
        });
      await (call.headers.has('authorization') ? run() : this.#presigned.run(run));
      if (response.writableEnded) outcome = String(response.statusCode);
    } catch (error) {
      if (socket.destroyed) return;
      const { code, message } = this.#s3ErrorOf(error);
      outcome = String(S3_ERROR_STATUS[code]);
      // The client notices that the body is shorter than announced.
      if (response.headersSent) response.destroy();
      else await this.#send(response, { ...xmlAnswer('Error', { Code: code, Message: message }), status: S3_ERROR_STATUS[code] });
    } finally {
      this.#parts.requests.s3.record(operation, outcome, clock.monotonicMs() - startedMs);
      // Most clients only read the response after they have sent the whole body.
      request.resume();
    }
  }

  #open(request: IncomingMessage, response: ServerResponse): Call {
    const [{ node, findUser }, copies] = [this.#parts, this.#copies];
    const signed = parseRequest(request.method ?? '', request.url ?? '', request.rawHeaders);
    const { user, chain, payloadHash } = authenticate(signed, findUser, node.ports.clock.wallMs());
    const head = withQueryHeaders(signed);
    trustConnection(request.socket);
    if (node.serving?.replica.protocol.isAsynchronous === true)
      throw new S3Error('ServiceUnavailable', 'the S3 API cannot be used with the protocol PrimaryReplica');
    // The connection is idle while a long part is copied.
    if (head.headers.has(COPY_SOURCE)) request.socket.setTimeout(0);
    async function* stream(): AsyncGenerator<Buffer, void, undefined> {
      if (head.headers.get('expect')?.toLowerCase() === '100-continue') response.writeContinue();
      for await (const piece of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
        copies.activity.receivedBytes += piece.length;
        yield piece;
      }
    }
    const openBody = (ignored?: RegExp): RequestBody => {
      const headers = ignored ? new Map([...head.headers].filter(([name]) => !ignored.test(name))) : head.headers;
      return new RequestBody({ headers, payloadHash, chain, stream: stream() });
    };
    const origin = `${request.socket instanceof TLSSocket ? 'https' : 'http'}://${head.headers.get('host') ?? ''}`;
    return { ...head, origin, user, copies, openBody };
  }

  /** The head is only sent with the first bytes of a stream, so that an object that can't be read at all gets an error. */
  async #send(response: ServerResponse, { status = 200, headers = {}, body = '' }: Answer): Promise<void> {
    if (typeof body === 'string') {
      const length = status === 204 || status === 304 ? {} : { 'content-length': Buffer.byteLength(body) };
      // With a string, Node.js would encode the headers like the body.
      response.writeHead(status, { ...length, ...headers }).end(Buffer.from(body));
      return;
    }
    for await (const pieces of body) {
      if (!response.headersSent) response.writeHead(status, headers);
      for (const { length } of pieces) this.#copies.activity.sentBytes += length;
      if (!(await writePieces(response, pieces))) return;
    }
    if (!response.headersSent) response.writeHead(status, headers);
    response.end();
  }

  #s3ErrorOf(error: unknown): S3Error {
    if (error instanceof S3Error) return error;
    if (error instanceof ObjectsError)
      return new S3Error(error.code === 'full' ? 'InsufficientStorage' : 'ServiceUnavailable', error.message);
    this.#copies.reportFailure(error);
    return new S3Error('InternalError', `the request failed on ${this.#parts.node.config.name}; see its log`);
  }
}
