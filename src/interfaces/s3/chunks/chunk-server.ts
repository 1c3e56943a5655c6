/** Serves the requests of other members (chunk-protocol.ts). */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { ByteSource } from '../../../system/byte-source.ts';
import { trustConnection, writePieces } from '../../../system/streaming-server.ts';
import { allBlocks, ChunkError, parseBlocks, storedBytes } from './blocks.ts';
import type { Chunk } from './blocks.ts';
import { ANY_MEMBER, DISK_FULL_STATUS, isProof, NONCE_HEADER, parseCall, PROOF_HEADER, proofOf } from './chunk-protocol.ts';
import type { ChunkCall } from './chunk-protocol.ts';
import type { ChunkStore } from './chunk-store.ts';
import type { ReplayGuard } from './replay-guard.ts';
import { hashOf, parseMessage, parseShardPath, readMessage, contentCall } from './shard-protocol.ts';
import type { ContentCall, ContentReply } from './shard-protocol.ts';

/** Answers the requests of shard 0 (shard-protocol.ts). */
export interface ShardHandler {
  readonly shard: number;
  answer(call: ContentCall): Promise<ContentReply>;
  /** `body` throws if the sender gives up. */
  receive(blob: string, body: AsyncIterable<Buffer>): Promise<ContentReply>;
}

export interface ChunkServerParts {
  readonly content: ShardHandler;
  readonly replays: ReplayGuard;
  readonly secret: () => string | null;
  /** Null while this member belongs to no cluster. */
  readonly store: (use: 'read' | 'write') => Promise<ChunkStore | null>;
  readonly onDamage: (chunk: Chunk, message: string) => void;
}

export async function answerChunkCall(
  parts: ChunkServerParts,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { method = '', url = '', headers } = request;
  const [secret, nonce] = [parts.secret(), String(headers[NONCE_HEADER])];
  const isMember = secret !== null && isProof(headers[PROOF_HEADER], proofOf(secret, nonce, `${method} ${url}`));
  if (!isMember || !parts.replays.accepts(nonce)) {
    response.writeHead(403, { connection: 'close' }).end();
    return;
  }
  trustConnection(request.socket);
  response.setHeader(PROOF_HEADER, proofOf(secret, nonce, 'response'));
  const target = parseShardPath(url);
  if (target !== null) {
    const reply = target.shard === parts.content.shard ? await replyToShard(parts.content, target.subject, request) : null;
    if (reply === null) response.writeHead(409).end();
    else response.end(JSON.stringify(reply));
    return;
  }
  const [call, store] = [parseCall(url), await parts.store(method === 'PUT' ? 'write' : 'read')];
  const isForAny = method === 'GET' && call?.memberId === ANY_MEMBER;
  if (call === null || store === null || (store.memberId !== call.memberId && !isForAny)) {
    // A member with an empty volume must not look unreachable, or a recovery would wait for it.
    response.writeHead(store === null && method === 'GET' ? 404 : 409).end();
    return;
  }
  try {
    if (method === 'PUT') await receive(store, call, request);
    else await send(store, call, response);
    response.end();
  } catch (error) {
    if (!(error instanceof ChunkError)) throw error;
    if (method !== 'PUT') parts.onDamage(call.chunk, error.message);
    if (response.headersSent) response.destroy();
    else response.writeHead(error.code === 'disk-full' ? DISK_FULL_STATUS : 404).end();
  }
}

/** Null if the request is invalid. */
async function replyToShard(content: ShardHandler, subject: string, request: IncomingMessage): Promise<ContentReply | null> {
  const body = request.iterator({ destroyOnReturn: false }) as AsyncGenerator<Buffer, void, undefined>;
  try {
    if (request.method === 'PUT') return content.shard === 0 ? null : await content.receive(subject, body);
    const message = await readMessage(body);
    const call = hashOf(message) === subject ? parseMessage(contentCall, message) : null;
    // The blobs of shard 0 belong to its objects, so nobody may drop them.
    return call === null || (content.shard === 0 && call.type !== 'probe') ? null : await content.answer(call);
  } finally {
    await body.return();
    request.resume();
  }
}

async function receive(store: ChunkStore, { chunk }: ChunkCall, request: IncomingMessage): Promise<void> {
  const source = new ByteSource(request.iterator({ destroyOnReturn: false }));
  try {
    const blocks = parseBlocks(chunk, allBlocks(chunk), source);
    // The proof doesn't cover the body, so no request may replace an intact chunk.
    if (await store.adopt(chunk)) while ((await blocks.next()).done !== true);
    else await store.write(chunk, blocks);
  } finally {
    await source.close();
    request.resume();
  }
}

async function send(store: ChunkStore, { chunk, range }: ChunkCall, response: ServerResponse): Promise<void> {
  for await (const { checksum, content } of store.read(chunk, range)) {
    if (!response.headersSent) response.writeHead(200, { 'content-length': storedBytes(chunk, range) });
    if (!(await writePieces(response, [checksum, ...content]))) return;
  }
}
