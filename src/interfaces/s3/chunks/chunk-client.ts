/** Sends chunks to other members, and reads them from there (chunk-protocol.ts). */
import { Agent, request as httpRequest } from 'node:http';
import type { ClientRequest, ClientRequestArgs, IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import type { Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/error-message.ts';
import type { Random } from '../../../base/random.ts';
import { ByteSource } from '../../../system/byte-source.ts';
import { IDLE_CONNECTION_MS, writePieces } from '../../../system/streaming-server.ts';
import { allBlocks, ChunkError, parseBlocks, storedBytes } from './blocks.ts';
import type { Block, BlockRange, Chunk } from './blocks.ts';
import { DISK_FULL_STATUS, isProof, NONCE_HEADER, pathOfCall, PROOF_HEADER, proofOf } from './chunk-protocol.ts';
import { hashOf, parseMessage, readMessage, shardPath, contentReply } from './shard-protocol.ts';
import type { ContentCall, ContentReply } from './shard-protocol.ts';

/** How long another member may take to store a chunk. */
export const SEND_MS_MAX = 30_000;
/** How long it may take to return the next block. The reader then tries the next member. */
export const BLOCK_MS_MAX = 5000;
/** How long another shard may take to accept more of an upload, or to commit it. */
const UPLOAD_STALL_MS_MAX = 60_000;
const IDLE_SOCKETS_MAX = 32;

export interface Peer {
  readonly id: string;
  readonly name: string;
}

export interface ChunkClientParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly secret: () => string | null;
  /** Null if the member has no address. */
  readonly dial: (name: string) => Socket | null;
}

interface OpenCall {
  readonly request: ClientRequest;
  /** Never rejects, so it may be awaited late. */
  readonly response: Promise<IncomingMessage | ChunkError>;
}

/** Pools connections by member name, which is passed as the host. */
class PeerAgent extends Agent {
  readonly #dial: ChunkClientParts['dial'];

  constructor(dial: ChunkClientParts['dial']) {
    super({ keepAlive: true, maxFreeSockets: IDLE_SOCKETS_MAX, timeout: IDLE_CONNECTION_MS / 2 });
    this.#dial = dial;
  }

  override createConnection({ host }: ClientRequestArgs): Socket {
    return this.#dial(host ?? '')?.setNoDelay(true) ?? new Socket().destroy(new Error('the member has no address'));
  }
}

export class ChunkClient {
  readonly #parts: ChunkClientParts;
  readonly #agent: PeerAgent;
  readonly #senderId: string;
  #requests = 0;

  constructor(parts: ChunkClientParts) {
    this.#parts = parts;
    this.#agent = new PeerAgent(parts.dial);
    this.#senderId = parts.random.hex(32);
  }

  /** Resolves once the peer has synced the chunk. @throws ChunkError, or the error of `blocks` */
  async send(peer: Peer, chunk: Chunk, blocks: AsyncIterable<Block> | readonly Block[], signal: AbortSignal): Promise<void> {
    const { request, response } = this.#call('PUT', peer, chunk, allBlocks(chunk));
    const abort = (): void => void request.destroy(new Error('timed out'));
    const cancelTimeout = this.#parts.clock.schedule(SEND_MS_MAX, abort);
    signal.addEventListener('abort', abort);
    try {
      for await (const { checksum, content } of blocks) if (!(await writePieces(request, [checksum, ...content]))) break;
      request.end();
      const answer = await response;
      if (answer instanceof ChunkError) throw answer;
      answer.resume();
    } catch (error) {
      request.destroy();
      throw error;
    } finally {
      cancelTimeout();
      signal.removeEventListener('abort', abort);
    }
  }

  /** Yields only blocks whose checksums match. @throws ChunkError with the code `absent` or `unreachable` */
  async *read(peer: Peer, chunk: Chunk, range: BlockRange): AsyncGenerator<Block, void, undefined> {
    const { request, response } = this.#call('GET', peer, chunk, range);
    const startTimeout = () => this.#parts.clock.schedule(BLOCK_MS_MAX, () => request.destroy(new Error('timed out')));
    let [cancelTimeout, isComplete] = [startTimeout(), false];
    try {
      request.end();
      const answer = await response;
      if (answer instanceof ChunkError) throw answer;
      const source = new ByteSource(answer);
      for await (const block of parseBlocks(chunk, range, source)) {
        // The timeout doesn't include the time that our own client takes.
        cancelTimeout();
        yield block;
        cancelTimeout = startTimeout();
      }
      isComplete = (await source.next(1)) === null;
    } catch (error) {
      const code =
        error instanceof ChunkError && (error.code === 'absent' || error.code === 'damaged') ? 'absent' : 'unreachable';
      throw new ChunkError(code, `failed to read from ${peer.name}: ${errorMessage(error)}`, { cause: error });
    } finally {
      cancelTimeout();
      if (!isComplete) request.destroy();
    }
  }

  /** Calls a member of `shard`. @throws ChunkError */
  async ask(peer: Peer, shard: number, call: ContentCall, timeoutMs: number): Promise<ContentReply> {
    const message = Buffer.from(JSON.stringify(call));
    const open = this.#open('POST', peer, shardPath(shard, hashOf(message)), message.length);
    open.request.end(message);
    return this.#within(timeoutMs, open, replyOf(peer, open));
  }

  /** Streams a blob that `shard` has reserved. If `body` throws, the shard doesn't commit it. @throws ChunkError, or that error */
  async upload(peer: Peer, shard: number, blob: string, body: AsyncIterable<Buffer>): Promise<ContentReply> {
    const open = this.#open('PUT', peer, shardPath(shard, blob), null);
    const { request } = open;
    const reply = replyOf(peer, open);
    // An early reply is a failure. Closing the connection ends the loop, even while it waits for the receiver.
    const stop = (): void => {
      if (!request.writableEnded) request.destroy();
    };
    reply.then(stop, stop);
    try {
      for await (const piece of body) if (!(await this.#within(UPLOAD_STALL_MS_MAX, open, writePieces(request, [piece])))) break;
    } catch (error) {
      request.destroy();
      throw error;
    }
    if (!request.destroyed) request.end();
    return this.#within(UPLOAD_STALL_MS_MAX, open, reply);
  }

  /** `pending` must settle once the request is destroyed. */
  #within<Value>(timeoutMs: number, { request }: OpenCall, pending: Promise<Value>): Promise<Value> {
    return pending.finally(this.#parts.clock.schedule(timeoutMs, () => request.destroy(new Error('timed out'))));
  }

  close(): void {
    this.#agent.destroy();
  }

  #call(method: 'GET' | 'PUT', peer: Peer, chunk: Chunk, range: BlockRange): OpenCall {
    const path = pathOfCall({ memberId: peer.id, chunk, range });
    return this.#open(method, peer, path, method === 'PUT' ? storedBytes(chunk, range) : 0);
  }

  /** @param bodyBytes null if it isn't known yet */
  #open(method: 'GET' | 'PUT' | 'POST', peer: Peer, path: string, bodyBytes: number | null): OpenCall {
    const { clock, secret: readSecret } = this.#parts;
    const secret = readSecret();
    if (secret === null) throw new ChunkError('unreachable', 'this member cannot read its peer secret');
    const nonce = `${Math.floor(clock.wallMs())}-${this.#senderId}-${(this.#requests += 1)}`;
    const headers = {
      [NONCE_HEADER]: nonce,
      [PROOF_HEADER]: proofOf(secret, nonce, `${method} ${path}`),
      ...(bodyBytes === null ? { 'transfer-encoding': 'chunked' } : { 'content-length': bodyBytes }),
    };
    const request = httpRequest({ agent: this.#agent, host: peer.name, method, path, headers });
    const response = new Promise<IncomingMessage | ChunkError>((resolve) => {
      const fail = (reason: string, code: ChunkError['code'] = 'unreachable'): void =>
        resolve(new ChunkError(code, `${peer.name}: ${reason}`));
      request.on('error', (error) => fail(error.message));
      const onClosed = (): void => fail('the connection was closed');
      request.on('close', onClosed);
      request.on('response', (answer) => {
        request.off('close', onClosed);
        answer.on('error', () => request.destroy());
        if (!isProof(answer.headers[PROOF_HEADER], proofOf(secret, nonce, 'response')))
          fail('authentication failed; check the peer secret and the clocks');
        else if (answer.statusCode === DISK_FULL_STATUS) fail('the disk is full', 'disk-full');
        else if (answer.statusCode === 200) resolve(answer);
        else fail(`status ${answer.statusCode ?? 0}`, method === 'GET' && answer.statusCode === 404 ? 'absent' : 'unreachable');
      });
    });
    return { request, response };
  }
}

/** @throws ChunkError */
async function replyOf(peer: Peer, { request, response }: OpenCall): Promise<ContentReply> {
  const answer = await response;
  const message = answer instanceof ChunkError ? null : await readMessage(answer).catch(() => null);
  const reply = message && parseMessage(contentReply, message);
  if (reply) return reply;
  request.destroy();
  throw answer instanceof ChunkError ? answer : new ChunkError('unreachable', `${peer.name}: incomplete or invalid reply`);
}
