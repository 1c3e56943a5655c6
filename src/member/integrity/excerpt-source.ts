/** Sends a damaged member what this one can read of its ranges (rule S32), as the snapshot of an excerpt. That member asks for each piece. */
import { crc32 } from 'node:zlib';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { MemberId } from '../../base/ids.ts';
import { runInTurns } from '../../base/steps.ts';
import type { ExcerptAnswer, ExcerptRequest } from '../../replication/peers/frame.ts';
import { parsedJson } from '../../storage/keyspace/content/check-note.ts';
import { Excerpt } from '../../storage/keyspace/content/excerpt.ts';
import { wantedSchema } from '../../storage/keyspace/content/wanted.ts';
import type { Wanted } from '../../storage/keyspace/content/wanted.ts';
import { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { keyspaceChunks } from '../../storage/keyspace/snapshot/writer.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import type { PeerAddress } from '../ports.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { DamageKeeper } from './damage-keeper.ts';
import { ForkReading, sleep } from './fork-reading.ts';
import type { ForkReadingParts } from './fork-reading.ts';

const PIECE_BYTES = 512 * 1024;
/** How long it waits for the named entry. The leader holds its writes meanwhile. */
const CATCH_UP_MS_MAX = 2000;
/** After this long without a request, the excerpt is dropped. */
const IDLE_MS_MAX = 5000;
/** If its disk takes this long for a page, it stops answering, so that the leader doesn't hold its writes for a disk that hangs. */
const READ_MS_MAX = 3000;
const NO_BYTES = Buffer.alloc(0);

export interface ExcerptSourceParts extends ForkReadingParts {
  readonly damageKeeper: Pick<DamageKeeper, 'isStopped'>;
  /** What the pages of excerpts may take. */
  readonly roomBytes: () => number;
}

interface Transfer {
  readonly to: PeerAddress;
  askedAtMs: number;
  /** When it began to read the current page; null unless it is reading. */
  readsSinceMs: number | null;
  /** It is repeated until the next piece is requested. */
  answer: ExcerptAnswer;
  reading: ForkReading | null;
  chunks: Iterator<Buffer, void> | null;
}

export class ExcerptSource {
  readonly #parts: ExcerptSourceParts;
  readonly #transfers = new Map<MemberId, Transfer>();

  constructor(parts: ExcerptSourceParts) {
    this.#parts = parts;
  }

  onRequest(from: PeerAddress, { request, piece, text }: ExcerptRequest): void {
    const askedAtMs = this.#parts.clock.monotonicMs();
    const known = this.#transfers.get(from.id);
    if (known?.answer.request === request) {
      known.askedAtMs = askedAtMs;
      if (piece === known.answer.piece + 1) this.#sendPiece(known, piece);
      else if (askedAtMs - (known.readsSinceMs ?? askedAtMs) < READ_MS_MAX) this.#send(known);
      return;
    }
    known?.reading?.end();
    const answer = { type: 'excerpt-answer', request, piece, state: 'preparing', checksum: 0, bytes: NO_BYTES } as const;
    const transfer: Transfer = { to: from, askedAtMs, readsSinceMs: null, answer, reading: null, chunks: null };
    this.#transfers.set(from.id, transfer);
    void this.#begin(transfer, parsedJson(wantedSchema, text));
  }

  expire(nowMs: number): void {
    for (const [id, { askedAtMs, reading }] of this.#transfers) {
      if (nowMs - askedAtMs < IDLE_MS_MAX) continue;
      reading?.end();
      this.#transfers.delete(id);
    }
  }

  async #begin(transfer: Transfer, wanted: Wanted | null): Promise<void> {
    try {
      const excerpt = wanted && (await this.#prepare(transfer, wanted));
      transfer.chunks = excerpt && keyspaceChunks(excerpt, false);
    } catch (error) {
      if (!isPageError(error)) throw error;
    }
    this.#sendPiece(transfer, transfer.answer.piece);
  }

  /** Null if another attempt may succeed. A member that can never reach the entry has nothing as of it. */
  async #prepare(transfer: Transfer, wanted: Wanted): Promise<Keyspace | null> {
    const { replica, clock, damageKeeper, roomBytes } = this.#parts;
    const committed = () => replica.committedBacklog.filter(({ index }) => index <= wanted.index);
    const hasEntry = (): boolean => replica.appliedIndex + (damageKeeper.isStopped ? committed().length : 0) >= wanted.index;
    for (let leftMs = CATCH_UP_MS_MAX; !hasEntry() && leftMs > 0; leftMs -= TICK_MS) await sleep(clock, TICK_MS);
    if (replica.isStopped || this.#transfers.get(transfer.to.id) !== transfer) return null;
    const [entries, reading] = [committed().filter(({ kind }) => kind === 'command'), new ForkReading(this.#parts)];
    const { fork } = (transfer.reading = reading);
    const nothing = new Keyspace(fork.catalog, fork.pages);
    if (!hasEntry()) return damageKeeper.isStopped ? nothing : null;
    const [excerpt, bytesMax] = [new Excerpt(fork, wanted), roomBytes()];
    const onProgress = (): void => {
      transfer.readsSinceMs = clock.monotonicMs();
      if (fork.pages.counts.own * PAGE_BYTES > bytesMax) fork.end();
    };
    transfer.readsSinceMs = clock.monotonicMs();
    await reading.read(excerpt.read(), onProgress).finally(() => (transfer.readsSinceMs = null));
    try {
      await runInTurns(whileOpen(fork, excerpt.advance(entries)), clock);
    } catch (error) {
      if (error instanceof MalformedBytesError) return nothing;
      throw error;
    }
    const { term, count } = excerpt.keyspace.link;
    return term === wanted.link.term && count === wanted.link.count ? excerpt.keyspace : null;
  }

  #sendPiece(transfer: Transfer, piece: number): void {
    const { state, bytes } = nextPiece(transfer);
    transfer.answer = { ...transfer.answer, piece, state, bytes, checksum: crc32(bytes) };
    if (state !== 'more') {
      transfer.reading?.end();
      transfer.reading = transfer.chunks = null;
    }
    this.#send(transfer);
  }

  #send({ to, answer }: Transfer): void {
    const { replica } = this.#parts;
    if (!replica.isStopped) replica.network.send(to, 'bulk', answer);
  }
}

function* whileOpen({ pages }: Keyspace, steps: Iterator<void, void>): Generator<void, void, undefined> {
  while (pages.isOpen && steps.next().done !== true) yield;
}

function nextPiece({ chunks, reading }: Transfer): Pick<ExcerptAnswer, 'state' | 'bytes'> {
  const taken: Buffer[] = [];
  try {
    for (let length = 0; chunks && reading?.fork.pages.isOpen === true;) {
      const next = chunks.next();
      if (next.done) return { state: 'last', bytes: Buffer.concat(taken) };
      taken.push(next.value);
      length += next.value.length;
      if (length >= PIECE_BYTES) return { state: 'more', bytes: Buffer.concat(taken) };
    }
  } catch (error) {
    if (!isPageError(error)) throw error;
  }
  return { state: 'failed', bytes: NO_BYTES };
}
