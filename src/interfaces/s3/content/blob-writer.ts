/**
 * Stores the body of a request as a blob (rule S26): logs an intent, writes the chunks to the disk of this member, sends them from there
 * to the other voters, and commits the blob once a majority has synced all of them.
 */
import { allBlocks, BLOCK_BYTES, ChunkError, chunksOf, sealBlocks } from '../chunks/blocks.ts';
import type { Block, Chunk } from '../chunks/blocks.ts';
import type { Peer } from '../chunks/chunk-client.ts';
import type { ChunkStore } from '../chunks/chunk-store.ts';
import { epochOf, INTENT_MS } from '../objects/blobs.ts';
import { hasMajority } from '../objects/copies.ts';
import type { ObjectOperation, OperationOf, OperationReply, WrittenBlob } from '../objects/operations.ts';
import type { Blob } from '../objects/records.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { ByteSource, lengthOf } from '../../../system/byte-source.ts';
import type { ChunkCopies } from './chunk-copies.ts';
import { ObjectsError } from './object-space.ts';

/** How many chunks the client may be ahead of the majority. */
const CHUNKS_AHEAD_MAX = 2;
/** How long an upload waits for a majority to sync its next chunk. */
export const MAJORITY_MS_MAX = 15_000;
/** How long it then waits for the remaining voters. Those that miss it copy the blob later, which costs more. */
export const STRAGGLER_MS_MAX = 1000;
const RESEND_MS = 200;
const RENEW_MS = INTENT_MS / 5;
/** Attempts to log an intent or a commit, as long as a retry is safe. */
const ATTEMPTS_MAX = 4;

export interface BlobRequest {
  /** Null for a new copy of an existing blob. */
  readonly bucket: string | null;
  /** An upper bound: the size of a file in an HTML form is only known at its end. */
  readonly size: number;
  /** Throws at its end if the body is incomplete or invalid. */
  readonly body: AsyncIterable<Buffer>;
  /** The operation that uses the blob. Called after the end of the body. */
  readonly commit: (blob: WrittenBlob) => ObjectOperation;
}

/** Stores the blob in this member's shard. @throws ObjectsError, or the error of the body */
export async function writeBlob(copies: ChunkCopies, request: BlobRequest): Promise<OperationReply> {
  const { size, body, commit } = request;
  const store = await storeWithRoom(copies, size);
  // Each attempt has its own ID, so that a delayed one can't revive an intent that has become garbage.
  const { id, reply } = await repeating(['unavailable', 'unknown'], async () => {
    const id = copies.node.ports.random.hex(32);
    return { id, reply: await copies.space.write(intentOf(request, id)) };
  });
  return reply.rejection === null ? fillIntent(copies, store, { id, size }, body, commit) : reply;
}

export function intentOf({ bucket, size }: BlobRequest, id: string): OperationOf<'begin' | 'reserve'> {
  return bucket === null ? { type: 'reserve', id, size } : { type: 'begin', bucket, id, size };
}

/** @throws ObjectsError */
export async function openStore(copies: ChunkCopies): Promise<ChunkStore> {
  const store = await copies.store();
  if (store === null) throw new ObjectsError('unavailable', copies.node.readiness().reason);
  return store;
}

/** @throws ObjectsError */
export async function storeWithRoom(copies: ChunkCopies, size: number): Promise<ChunkStore> {
  const store = await openStore(copies);
  if (!(await store.hasRoom(size)))
    throw new ObjectsError('full', `the disk of ${copies.node.config.name} has no room for ${size} bytes`);
  return store;
}

/** Writes and commits a blob whose intent is in the log. @throws ObjectsError, or the error of the body */
export async function fillIntent(
  copies: ChunkCopies,
  store: ChunkStore,
  blob: Blob,
  body: BlobRequest['body'],
  commit: BlobRequest['commit'],
): Promise<OperationReply> {
  const writer = new BlobWriter(copies, store, blob);
  let isStored = false;
  try {
    await writer.receive(body);
    const committed = await writer.commit(commit);
    isStored = committed.rejection === null;
    return committed;
  } catch (error) {
    throw error instanceof ChunkError && error.code === 'disk-full'
      ? new ObjectsError('full', error.message, { cause: error })
      : error;
  } finally {
    await writer.stop();
    if (!isStored) abandon(copies, blob.id);
  }
}

/** Doesn't wait for the outcome: if this fails, the intent expires. */
export function abandon({ space }: ChunkCopies, id: string): void {
  space.write({ type: 'abandon', id }).catch(() => null);
}

/** No chunk may be written after the intent has become garbage, because nothing would delete it. */
export async function* renewing(
  { clock, space }: ChunkCopies,
  id: string,
  body: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void, undefined> {
  let renewedAtMs = clock.monotonicMs();
  for await (const piece of body) {
    if (clock.monotonicMs() - renewedAtMs >= RENEW_MS) {
      renewedAtMs = clock.monotonicMs();
      const { rejection } = await repeating(['unavailable', 'unknown'], () => space.write({ type: 'renew', id }));
      if (rejection !== null) throw new ObjectsError('unavailable', 'the upload was interrupted for too long');
    }
    yield piece;
  }
}

export async function repeating<Value>(codes: readonly ObjectsError['code'][], attempt: () => Promise<Value>): Promise<Value> {
  for (let count = 1; ; count += 1) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof ObjectsError) || !codes.includes(error.code) || count === ATTEMPTS_MAX) throw error;
    }
  }
}

interface Receiver {
  readonly peer: Peer;
  /** The number of chunks that it has synced, in order. */
  synced: number;
  /** Null if the last attempt succeeded. */
  error: unknown;
  sending: Promise<void> | null;
  retryAtMs: number;
}

class BlobWriter {
  readonly #copies: ChunkCopies;
  readonly #store: ChunkStore;
  readonly #blob: Blob;
  /** The chunks that this member has synced. */
  readonly #chunks: Chunk[] = [];
  /** The content of a blob that fits into one block, which is sent without reading it from the disk. */
  #onlyBlock: Block | null = null;
  readonly #receivers = new Map<string, Receiver>();
  readonly #stopping = new AbortController();
  #wake: () => void = () => undefined;

  constructor(copies: ChunkCopies, store: ChunkStore, blob: Blob) {
    [this.#copies, this.#store, this.#blob] = [copies, store, blob];
  }

  async receive(body: AsyncIterable<Buffer>): Promise<void> {
    const source = new ByteSource(renewing(this.#copies, this.#blob.id, body));
    try {
      for (const chunk of chunksOf(this.#blob)) {
        if (await source.isAtEnd()) break;
        await this.#write(chunk, source);
        await this.#replicate(this.#chunks.length - CHUNKS_AHEAD_MAX);
      }
      // The body checks its length and its checksums at its end.
      await source.next(1);
    } finally {
      await source.close();
    }
  }

  async #write(chunk: Chunk, source: ByteSource): Promise<void> {
    let size = 0;
    let last: Block | null = null;
    async function* blocks(): AsyncGenerator<Block, void, undefined> {
      for await (const block of sealBlocks(chunk, source)) {
        size += lengthOf(block.content);
        last = block;
        yield block;
      }
    }
    await this.#store.write(chunk, blocks());
    this.#chunks.push({ ...chunk, size });
    if (this.#blob.size <= BLOCK_BYTES) this.#onlyBlock = last;
  }

  async commit(operationOf: BlobRequest['commit']): Promise<OperationReply> {
    const { space } = this.#copies;
    const blob = { id: this.#blob.id, size: this.#chunks.reduce((sum, { size }) => sum + size, 0) };
    for (let count = 0; count < ATTEMPTS_MAX; count += 1) {
      const { holders, epoch } = await this.#replicate(this.#chunks.length);
      const reply = await repeating(['unavailable'], () => space.write(operationOf({ ...blob, holders, epoch })));
      if (reply.rejection !== 'old-epoch') return reply;
      // A member is being removed. Count again, with the current voters.
      await space.read(() => null);
    }
    throw new ObjectsError('unavailable', 'the membership is changing');
  }

  async stop(): Promise<void> {
    this.#stopping.abort('the upload has ended');
    for (const { sending } of this.#receivers.values()) await sending;
  }

  /** Waits until a majority has this many chunks, and a little longer for the other voters. */
  async #replicate(count: number): Promise<Pick<WrittenBlob, 'holders' | 'epoch'>> {
    const { clock, space } = this.#copies;
    let [progress, deadlineMs, hadMajority] = [-1, 0, false];
    for (;;) {
      const [nowMs, view, receivers] = [clock.monotonicMs(), space.local, this.#currentReceivers()];
      for (const receiver of receivers) this.#maybeSend(receiver);
      const behind = receivers.filter(({ synced }) => synced < count);
      const holders = [this.#store.memberId, ...receivers.filter((each) => !behind.includes(each)).map(({ peer }) => peer.id)];
      const synced = receivers.reduce((sum, receiver) => sum + receiver.synced, 0);
      if (view !== null && hasMajority(holders, space.voterIds)) {
        if (!hadMajority) [hadMajority, deadlineMs] = [true, nowMs + STRAGGLER_MS_MAX];
        const awaited = behind.filter(({ peer, error }) => error === null && !this.#copies.isSuspect(peer));
        if (nowMs >= deadlineMs) for (const { peer } of awaited) this.#copies.suspect(peer);
        if (nowMs >= deadlineMs || awaited.length === 0) return { holders, epoch: epochOf(view) };
      } else if (synced > progress) [progress, deadlineMs] = [synced, nowMs + MAJORITY_MS_MAX];
      else this.#maybeGiveUp(behind, nowMs >= deadlineMs);
      await new Promise<void>((resolve) => {
        const cancel = clock.schedule(RESEND_MS, resolve);
        this.#wake = () => {
          cancel();
          resolve();
        };
      });
    }
  }

  #maybeGiveUp(behind: readonly Receiver[], isLate: boolean): void {
    const full = behind
      .filter(({ error }) => error instanceof ChunkError && error.code === 'disk-full')
      .map(({ peer }) => peer.id);
    const { voterIds } = this.#copies.space;
    const withRoom = voterIds.filter((id) => !full.includes(id));
    const isFull = full.length > 0 && !hasMajority(withRoom, voterIds);
    if (!isFull && !isLate) return;
    const reasons = behind.map(({ peer, error }) => (error === null ? `${peer.name}: no response` : errorMessage(error)));
    throw new ObjectsError(
      isFull ? 'full' : 'unavailable',
      `failed to store the content on a majority of the members: ${reasons.join('; ')}`,
    );
  }

  /** Voters that join during the upload start with the first chunk. */
  #currentReceivers(): readonly Receiver[] {
    return this.#copies.peers
      .filter(({ role }) => role === 'voter')
      .map((peer) => {
        const receiver = this.#receivers.get(peer.id) ?? { peer, synced: 0, error: null, sending: null, retryAtMs: 0 };
        this.#receivers.set(peer.id, receiver);
        return receiver;
      });
  }

  #maybeSend(receiver: Receiver): void {
    const { client, clock } = this.#copies;
    const { signal } = this.#stopping;
    const chunk = this.#chunks[receiver.synced];
    if (!chunk || receiver.sending || signal.aborted || clock.monotonicMs() < receiver.retryAtMs) return;
    const settle = (error: unknown): void => {
      [receiver.sending, receiver.error] = [null, error];
      if (error === null) receiver.synced += 1;
      else receiver.retryAtMs = clock.monotonicMs() + RESEND_MS;
      this.#maybeSend(receiver);
      this.#wake();
    };
    receiver.sending = client
      .send(receiver.peer, chunk, this.#onlyBlock ? [this.#onlyBlock] : this.#store.read(chunk, allBlocks(chunk)), signal)
      .then(() => settle(null), settle);
  }
}
