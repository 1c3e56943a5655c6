/** Gets the excerpts of other members (excerpt-source.ts) for the state that this one has now, and keeps that state until they are used. */
import { crc32 } from 'node:zlib';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { ExcerptAnswer, ExcerptRequest } from '../../replication/peers/frame.ts';
import type { ContentGap } from '../../storage/keyspace/content/walk.ts';
import { rangesAround } from '../../storage/keyspace/content/wanted.ts';
import type { Wanted } from '../../storage/keyspace/content/wanted.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { StateMachineRestorer } from '../../storage/keyspace/state-machine.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import { Pages } from '../../storage/pages/pages.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { Leader } from '../writes/leader.ts';
import type { RequestNumbers } from '../writes/request-numbers.ts';
import { sleep } from './fork-reading.ts';

/** Even a full volume has to allow the repair of a few pages. What it does not take waits in the cache. */
export const EXCERPT_ROOM_BYTES_MIN = 4 * 1024 * 1024;
const REPEAT_MS = 250;
/** A member that leaves this many requests in a row unanswered is skipped. */
const REPEATS_MAX = 8;
/** How long the leader waits for the commit of its last entries. */
const DRAIN_MS_MAX = 2000;

export interface ExcerptFetchParts {
  readonly replica: Replica;
  readonly leader: Pick<Leader, 'hold'>;
  readonly numbers: RequestNumbers;
  readonly clock: Clock;
  /** What the pages of excerpts may take. */
  readonly roomBytes: () => number;
}

export class ExcerptFetch {
  /** While this is true, the member runs no commands. */
  isRunning = false;
  readonly #parts: ExcerptFetchParts;
  readonly #awaited = new Map<number, (answer: ExcerptAnswer) => void>();

  constructor(parts: ExcerptFetchParts) {
    this.#parts = parts;
  }

  onAnswer(answer: ExcerptAnswer): void {
    this.#awaited.get(answer.request)?.(answer);
  }

  /**
   * A leader runs nothing until the result is known. Null if the state has changed nevertheless.
   *
   * @param use is called without drafts, with the excerpts of the members that have sent theirs
   */
  async withExcerpts<Value>(
    members: readonly PeerAddress[],
    gaps: readonly ContentGap[],
    use: (excerpts: readonly Keyspace[]) => Value | Promise<Value>,
  ): Promise<Value | null> {
    const { replica, leader, clock, roomBytes } = this.#parts;
    const { state } = replica;
    const [release, targets] = [leader.hold(), members.map((member) => ({ member, pages: new Pages(state.pages.store) }))];
    const isSettled = (): boolean => !replica.isStopped && replica.state === state && state.drafts.isEmpty;
    this.isRunning = true;
    try {
      for (let leftMs = DRAIN_MS_MAX; !isSettled() && leftMs > 0; leftMs -= TICK_MS) await sleep(clock, TICK_MS);
      if (!isSettled()) return null;
      const { link } = state.drafts.committed;
      const wanted = { index: replica.appliedIndex, link, ...rangesAround(gaps) };
      // The data needs room for one more copy.
      const bytesMax = roomBytes() / (members.length + 1);
      const excerpts = await Promise.all(targets.map(({ member, pages }) => this.#fetch(member, wanted, pages, bytesMax)));
      if (!isSettled() || state.drafts.committed.link !== link) return null;
      return await use(excerpts.flatMap((excerpt) => excerpt ?? []));
    } finally {
      for (const { pages } of targets) pages.end();
      this.isRunning = false;
      release();
    }
  }

  async #fetch(member: PeerAddress, wanted: Wanted, pages: Pages, bytesMax: number): Promise<Keyspace | null> {
    const { replica, numbers } = this.#parts;
    const [request, restorer] = [numbers.next(), new StateMachineRestorer(replica.state.catalog, pages)];
    try {
      for (let piece = 0; pages.counts.own * PAGE_BYTES <= bytesMax; piece += 1) {
        const text = piece === 0 ? JSON.stringify(wanted) : '';
        const answer = await this.#ask(member, { type: 'excerpt-request', request, piece, text });
        if (!answer || answer.state === 'failed' || answer.checksum !== crc32(answer.bytes) || replica.isStopped) break;
        restorer.push(answer.bytes);
        if (answer.state === 'last') return restorer.finish().offlineKeyspace;
      }
    } catch (error) {
      if (!isPageError(error) && !(error instanceof MalformedBytesError)) throw error;
    }
    return null;
  }

  /** Null if the member has stopped answering. */
  #ask(member: PeerAddress, frame: ExcerptRequest): Promise<ExcerptAnswer | null> {
    const { replica, clock } = this.#parts;
    return new Promise((resolve) => {
      let [repeats, cancel] = [0, (): void => undefined];
      const end = (answer: ExcerptAnswer | null): void => {
        this.#awaited.delete(frame.request);
        cancel();
        resolve(answer);
      };
      const send = (): void => {
        if (replica.isStopped || repeats++ >= REPEATS_MAX) end(null);
        else {
          replica.network.send(member, 'control', frame);
          cancel = clock.schedule(REPEAT_MS, send);
        }
      };
      this.#awaited.set(frame.request, (answer) => {
        if (answer.state === 'preparing') repeats = 0;
        else if (answer.piece === frame.piece) end(answer);
      });
      send();
    });
  }
}
