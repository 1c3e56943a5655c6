/** The archiver's admin calls to one member. */
import { request as plainRequest } from 'node:http';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { request as secureRequest } from 'node:https';
import { buffer, json } from 'node:stream/consumers';
import { ADMIN_PATHS, adminRefusal, DIGEST_TRAILER, logPage, SNAPSHOT_HEADERS } from '../../api/admin-calls.ts';
import type { LogPage, RestoreChunkRequest, RestoreStateRequest } from '../../api/admin-calls.ts';
import type { ReplayBytesRequest } from '../../api/replay-calls.ts';
import { FOLLOW_BYTES_TYPE } from '../../api/site-calls.ts';
import { allBlocks, storedBytes } from '../../interfaces/s3/chunks/blocks.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { verifyChunk } from '../../interfaces/s3/chunks/whole-chunk.ts';
import type { Address, ResolveAddress } from '../../base/address-book.ts';
import { errorMessage } from '../../base/error-message.ts';
import { expectingHost } from '../../system/tls/connect.ts';

/** How long a member may be silent. After a failover, the others keep the entries only for a while. */
const LOG_CALL_MS = 3000;
const CHUNK_CALL_MS = 15_000;
const TRANSFER_CALL_MS = 120_000;
const COPIED_BYTES_PER_MS_MIN = 2000;

/** For a call in which the member may have to copy this much data. */
export function copyingCallMs(bytes: number): number {
  return TRANSFER_CALL_MS + Math.ceil(bytes / COPIED_BYTES_PER_MS_MIN);
}

/** The functions are called for each request, so that the token and the CA can be rotated. */
export interface MemberAccess {
  readonly token: () => string;
  /** The certificates to trust; null for plain HTTP. */
  readonly authorities: (() => string) | null;
  /** The name in the member's certificate; by default, its host. */
  readonly certificateName?: string | undefined;
  readonly addresses: ResolveAddress;
}

export class Refusal extends Error {
  readonly code: string | undefined;

  constructor(code: string | undefined, message: string) {
    super(message);
    this.code = code;
  }
}

/** The code with which a member has rejected a call; undefined for all other errors. */
export function refusalCodeOf(error: unknown): string | undefined {
  return error instanceof Error && error.cause instanceof Refusal ? error.cause.code : undefined;
}

function withQuery(path: string, request: RestoreChunkRequest | RestoreStateRequest | ReplayBytesRequest): string {
  const query = Object.entries(request).map(([name, value]) => `${name}=${value}`);
  return `${path}?${query.join('&')}`;
}

/** The timeout of the connection would also count the time in which we don't read. */
async function* withPauses(file: IncomingMessage): AsyncGenerator<Buffer, void, undefined> {
  const allowSilence = (timeoutMs: number): void => {
    // After the last byte, the connection may serve another call.
    if (!file.complete) file.setTimeout(timeoutMs);
  };
  try {
    for await (const piece of file as AsyncIterable<Buffer>) {
      allowSilence(0);
      yield piece;
      allowSilence(TRANSFER_CALL_MS);
    }
  } catch (cause) {
    throw new Error(`failed to receive the snapshot: ${errorMessage(cause)}; see the log of the leader`, { cause });
  }
}

/** A body that is sent without joining its pieces. */
class Pieces {
  readonly #type: string;
  readonly #pieces: readonly Buffer[];

  constructor(type: string, pieces: readonly Buffer[]) {
    [this.#type, this.#pieces] = [type, pieces];
  }

  send(request: ClientRequest, onWritten?: () => void): void {
    request.setHeader('content-type', this.#type);
    request.setHeader(
      'content-length',
      this.#pieces.reduce((sum, { length }) => sum + length, 0),
    );
    for (const piece of this.#pieces) request.write(piece);
    request.end(onWritten);
  }
}

export interface SentSnapshot {
  readonly index: number;
  readonly stateHash: string;
  readonly file: AsyncIterable<Buffer>;
  /** Once the file is read. */
  readonly digest?: () => string | undefined;
}

export class MemberClient {
  readonly #address: Address;
  readonly #access: MemberAccess;

  constructor(address: Address, access: MemberAccess) {
    this.#address = address;
    this.#access = access;
  }

  async log(after: number | null): Promise<LogPage> {
    return logPage.parse(await this.post(ADMIN_PATHS.log, { after }, LOG_CALL_MS));
  }

  /** @param pauseMs for a backup: how long the caller may stop reading. It also gets a digest */
  async snapshot(pauseMs?: number): Promise<SentSnapshot> {
    const path = pauseMs === undefined ? ADMIN_PATHS.snapshot : `${ADMIN_PATHS.snapshot}?pauseMs=${pauseMs}&digest=true`;
    const file = await this.#call(path, null, TRANSFER_CALL_MS);
    return {
      index: Number(file.headers[SNAPSHOT_HEADERS.index]),
      stateHash: String(file.headers[SNAPSHOT_HEADERS.stateHash]),
      file: pauseMs === undefined ? file : withPauses(file),
      digest: () => file.trailers[DIGEST_TRAILER],
    };
  }

  /** Returns the verified file of the chunk; null if the member has no intact one. */
  async chunk(clusterId: string, chunk: Chunk): Promise<Buffer | null> {
    const answer = await this.#call(ADMIN_PATHS.chunk, { clusterId, ...chunk }, CHUNK_CALL_MS).catch((error: unknown) => {
      if (refusalCodeOf(error) === 'no-chunk') return null;
      throw error;
    });
    if (answer === null) return null;
    const bytes = Buffer.allocUnsafe(storedBytes(chunk, allBlocks(chunk)));
    if (Number(answer.headers['content-length']) !== bytes.length) {
      answer.destroy();
      throw new Error(`${this.#address.host}: the chunk has the wrong length`);
    }
    let offset = 0;
    for await (const piece of answer as AsyncIterable<Buffer>) offset += piece.copy(bytes, offset);
    await verifyChunk(chunk, bytes);
    return bytes;
  }

  async keepGarbage(sinceMs: number): Promise<void> {
    await this.post(ADMIN_PATHS.keepGarbage, { sinceMs }, LOG_CALL_MS);
  }

  async restoreChunk(request: RestoreChunkRequest, bytes: Buffer): Promise<void> {
    await this.post(withQuery(ADMIN_PATHS.restoreChunk, request), bytes);
  }

  /** @param onWritten called once the request has left this process */
  async restoreState(request: RestoreStateRequest, bytes: Buffer, onWritten?: () => void): Promise<void> {
    // After the last key of a database, the member sorts all its deadlines.
    await json(await this.#call(withQuery(ADMIN_PATHS.restoreState, request), bytes, copyingCallMs(request.offset), onWritten));
  }

  /** @param onWritten called once the request has left this process */
  async replayBytes(request: ReplayBytesRequest, bytes: Buffer, onWritten?: () => void): Promise<void> {
    await json(
      await this.#call(withQuery(ADMIN_PATHS.restoreReplayBytes, request), bytes, copyingCallMs(request.offset), onWritten),
    );
  }

  /** The next bytes of the head of the last replay; none at its end. */
  async replayHead(memberId: string): Promise<Buffer> {
    return buffer(await this.#call(ADMIN_PATHS.restoreReplay, { type: 'head', memberId }, TRANSFER_CALL_MS));
  }

  /** @param body see `encodeFollow` @param onWritten called once the request has left this process */
  async follow(body: readonly Buffer[], timeoutMs: number, onWritten?: () => void): Promise<unknown> {
    return json(await this.#call(ADMIN_PATHS.site, new Pieces(FOLLOW_BYTES_TYPE, body), timeoutMs, onWritten));
  }

  async post(path: string, body: object, timeoutMs = TRANSFER_CALL_MS): Promise<unknown> {
    return json(await this.#call(path, body, timeoutMs));
  }

  async #call(path: string, body: object | null, timeout: number, onWritten?: () => void): Promise<IncomingMessage> {
    const { token, authorities, addresses } = this.#access;
    const { host } = this.#address;
    try {
      const headers = { authorization: `Bearer ${token()}` };
      const options = { ...addresses(this.#address), method: body ? 'POST' : 'GET', path, headers, timeout };
      const answer = await new Promise<IncomingMessage>((resolve, reject) => {
        const request = authorities
          ? secureRequest({ ...options, ca: authorities(), ...expectingHost(this.#access.certificateName ?? host) })
          : plainRequest(options);
        request.on('response', resolve).on('error', reject);
        request.on('timeout', () => request.destroy(new Error(`no answer for ${timeout / 1000} s`)));
        if (body instanceof Pieces) body.send(request, onWritten);
        else request.end(body === null || Buffer.isBuffer(body) ? body : JSON.stringify(body), onWritten);
      });
      if (answer.statusCode === 200) return answer;
      const refusal = adminRefusal.safeParse(await json(answer)).data;
      throw new Refusal(refusal?.code, refusal?.message ?? `HTTP status ${answer.statusCode ?? 0}`);
    } catch (cause) {
      throw new Error(`${host}: ${errorMessage(cause)}`, { cause });
    }
  }
}
