/**
 * The connection between two links: HTTPS with a pre-shared key (TLS 1.3). The key authenticates both sides, so neither needs a certificate
 * that the other site would have to trust.
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, createServer, request } from 'node:https';
import type { AgentOptions, Server } from 'node:https';
import { buffer, text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import express from 'express';
import {
  LINK_PATHS,
  linkAnswer,
  linkChunkRequest,
  linkRequest,
  PAGE_BODY_BYTES_MAX,
  shardPositions,
  snapshotRequest,
} from '../../api/site-calls.ts';
import type { LinkAnswer, LinkRequest } from '../../api/site-calls.ts';
import { printable } from '../../api/untrusted.ts';
import type { Address } from '../../base/address-book.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { ShardPosition } from '../../base/primary-site.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { verifyChunk } from '../../interfaces/s3/chunks/whole-chunk.ts';
import { countStreamed } from '../../system/garbage.ts';
import type { Link } from './link.ts';
import type { OwnSite } from './own-site.ts';
import { copyFrom } from './peer.ts';
import type { Peer, SiteCopy } from './peer.ts';

/** How long the other site may be silent. Before a snapshot, its leader may have to write one. */
const READ_CALL_MS = 5000;
const SNAPSHOT_CALL_MS = 120_000;
/** Its link may have to try several members. */
const CHUNK_CALL_MS = 40_000;
const CONNECTIONS_MAX = 256;
const IDENTITY = 'quorate-site';
/** OpenSSL only accepts such keys with SHA-256. */
const TLS = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' } as const;

/** Called for each connection, so that the key can be changed. */
export type SiteKey = () => string;

function secretOf(key: SiteKey): Buffer {
  return createHash('sha256').update(`${IDENTITY} ${key()}`).digest();
}

/** An error in a callback of TLS would end the process. The link's own calls report it. */
function secretIfAny(key: SiteKey): Buffer | null {
  try {
    return secretOf(key);
  } catch {
    return null;
  }
}

export class DirectPeer implements Peer {
  readonly isDirect = true;
  readonly pollMs = 100;
  readonly #address: () => Address;
  readonly #key: SiteKey;
  readonly #agent: Agent;
  #secret: Buffer = Buffer.alloc(0);

  constructor(address: () => Address, key: SiteKey) {
    this.#address = address;
    this.#key = key;
    this.#agent = new Agent({
      ...TLS,
      keepAlive: true,
      maxCachedSessions: 0,
      pskCallback: () => ({ identity: IDENTITY, psk: this.#secret }),
      // A server that ignores the key presents a certificate instead, and none is trusted.
      checkServerIdentity: (_host, certificate) =>
        'raw' in certificate ? new Error('the server has a certificate, so it is not the link of a site') : undefined,
    } satisfies AgentOptions);
  }

  async read(body: LinkRequest): Promise<LinkAnswer> {
    const answer = await this.#call(LINK_PATHS.read, JSON.stringify(body), READ_CALL_MS);
    return linkAnswer.parse(JSON.parse(await text(answer)));
  }

  async copy(shard = 0): Promise<SiteCopy> {
    return copyFrom(await this.#call(LINK_PATHS.snapshot, JSON.stringify({ shard }), SNAPSHOT_CALL_MS));
  }

  async chunk(shard: number, chunk: Chunk, needsAll: boolean): Promise<Buffer | null> {
    const bytes = await buffer(await this.#call(LINK_PATHS.chunk, JSON.stringify({ shard, chunk, needsAll }), CHUNK_CALL_MS));
    if (bytes.length === 0) return null;
    await verifyChunk(chunk, bytes);
    return bytes;
  }

  async positions(): Promise<readonly ShardPosition[]> {
    return shardPositions.parse(JSON.parse(await text(await this.#call(LINK_PATHS.positions, '{}', READ_CALL_MS))));
  }

  close(): void {
    this.#agent.destroy();
  }

  async #call(path: string, body: string, timeout: number): Promise<IncomingMessage> {
    this.#secret = secretOf(this.#key);
    const call = request({ ...this.#address(), method: 'POST', path, agent: this.#agent, timeout });
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      call.on('timeout', () => call.destroy(new Error(`no answer for ${timeout / 1000} s`)));
      call.on('response', resolve).on('error', (cause: NodeJS.ErrnoException) => {
        const isRejected = cause.code === 'EPROTO' || cause.code?.startsWith('ERR_SSL') === true;
        reject(isRejected ? new Error('TLS failed; both sites need the same key in spec.sites.keySecret', { cause }) : cause);
      });
      call.end(body);
    });
    if (answer.statusCode !== 200) throw new Error(printable(await text(answer)));
    if (Number(answer.headers['content-length'] ?? 0) <= PAGE_BODY_BYTES_MAX) return answer;
    answer.destroy();
    throw new Error(`the answer exceeds ${PAGE_BODY_BYTES_MAX} bytes`);
  }
}

async function* counted(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, undefined> {
  for await (const piece of pieces) {
    countStreamed(piece.length);
    yield piece;
  }
}

/** Without the key, a client doesn't get past the handshake. */
export async function serveOtherSite(
  link: Pick<Link, 'answer'>,
  own: Pick<OwnSite, 'snapshot' | 'chunk' | 'positions'>,
  key: SiteKey,
  { host, port }: Address,
): Promise<Server> {
  const app = express().disable('x-powered-by').disable('etag');
  app.use(express.json({ limit: PAGE_BODY_BYTES_MAX, type: () => true }));
  app.post(LINK_PATHS.read, ({ body }, response) => {
    response.json(link.answer(linkRequest.parse(body)));
  });
  app.post(LINK_PATHS.snapshot, async ({ body }, response) =>
    pipeline(await own.snapshot(snapshotRequest.parse(body).shard), counted, response),
  );
  app.post(LINK_PATHS.chunk, async ({ body }, response) => {
    const { shard, chunk, needsAll } = linkChunkRequest.parse(body);
    // No chunk is empty, so an empty answer means that it is gone.
    response.end((await own.chunk(shard, chunk, needsAll)) ?? '');
  });
  app.post(LINK_PATHS.positions, async (_request, response) => void response.json(await own.positions()));
  app.use((error: unknown, _request: express.Request, response: express.Response, _next: express.NextFunction) => {
    if (response.headersSent) response.destroy();
    else response.status(503).type('text/plain').send(errorMessage(error));
  });
  const server = createServer({ ...TLS, handshakeTimeout: READ_CALL_MS, pskCallback: () => secretIfAny(key) }, app);
  server.maxConnections = CONNECTIONS_MAX;
  server.setTimeout(SNAPSHOT_CALL_MS);
  await once(server.listen(port, host), 'listening');
  return server;
}
