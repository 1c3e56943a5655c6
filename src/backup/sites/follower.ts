/** Gives one shard of a standby the entries or a copy of the other site, and knows how far it has got. */
import type { Completeness, Page, Position, SiteAnswer, SiteState } from '../../api/site-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { freeMemory } from '../../base/free-memory.ts';
import { copyEntries } from '../../storage/keyspace/changes/copy.ts';
import { countStreamed } from '../../system/garbage.ts';
import { chunkBatches } from './content-transfer.ts';
import type { ContentTransfer } from './content-transfer.ts';
import { batchesOf, hasOtherVoters } from './download.ts';
import type { ShardCopy } from './download.ts';
import type { OwnShard } from './own-shard.ts';
import { isPrimary } from './roles.ts';

/** The members sync the later entries of a call while they apply the earlier ones. */
const COPY_CALL_BYTES = 3 * 1024 * 1024;
/** If entries have no effect this many times in a row, their beginning is missing. */
const MISSES_MAX = 3;
/** If the members refuse entries this many times in a row, as with a full disk, a promotion stops waiting for them. */
const REFUSALS_MAX = 5;
/** Members delete chunks that no entry names after some minutes. So content is checked again if it has arrived longer ago than this. */
export const CONTENT_AGE_MS_MAX = 60_000;

/** The shard has all writes up to `throughMs`, which was at `atMs` on our monotonic clock. */
interface Progress {
  readonly throughMs: number;
  readonly atMs: number;
  readonly behindBytes: number;
}

export class Follower {
  readonly own: OwnShard;
  /** Null unless it follows. */
  progress: Progress | null = null;
  readonly #shard: number;
  readonly #content: ContentTransfer;
  readonly #clock: Clock;
  #state: SiteState | null = null;
  #position: Position | null = null;
  #misses = 0;
  #refusals = 0;

  constructor(shard: number, own: OwnShard, content: ContentTransfer, clock: Clock) {
    [this.#shard, this.own, this.#content, this.#clock] = [shard, own, content, clock];
  }

  /** The last one that the shard has reported. */
  get state(): SiteState | null {
    return this.#state;
  }

  get cannotStore(): boolean {
    return this.#refusals >= REFUSALS_MAX;
  }

  /** From where the other site should continue; null if it can't. */
  get position(): Position | null {
    const state = this.#state;
    if (!state?.record || state.record.site === null || isPrimary(state) || this.#misses >= MISSES_MAX) return null;
    return this.#position?.stateHash === state.stateHash ? this.#position : { stateHash: state.stateHash };
  }

  /** Further writes may have the time of the last entry. */
  get throughMs(): number {
    const state = this.#state;
    return !state || state.record?.site === null ? 0 : Math.max(this.progress?.throughMs ?? 0, state.timeMs - 1, 0);
  }

  async read(): Promise<SiteAnswer> {
    const { stateHash } = this.#position ?? {};
    const complete: Completeness | undefined =
      stateHash !== undefined && this.progress ? { stateHash, throughMs: this.progress.throughMs } : undefined;
    const answer = await this.own.read(null, complete);
    const { state } = answer;
    // A recovery of this shard may have lost entries.
    const isSetBack = state.link.count < (this.#state?.link.count ?? 0);
    if (isPrimary(state) || state.record?.site === null || isSetBack)
      [this.progress, this.#position, this.#misses] = [null, null, 0];
    this.#state = state;
    return answer;
  }

  async changeRole({ record: expected }: SiteState, record: NonNullable<SiteState['record']>): Promise<SiteState> {
    this.#state = (await this.own.change({ type: 'record', expected, record })).state;
    this.#refusals = 0;
    return this.#state;
  }

  /** Resolves with false if the shard has not reached the end of the page. */
  async follow({ state: before, voters = [] }: SiteAnswer, page: Page, askedAtMs: number): Promise<boolean> {
    const { end, throughMs, behindMs, behindBytes } = page;
    if (!(await this.#bringContent(voters, page))) {
      this.#misses = MISSES_MAX;
      return false;
    }
    this.#position = null;
    const payloads = page.payloads.map((payload) => Buffer.from(payload, 'base64'));
    const state = payloads.length === 0 ? before : await this.#store(before, payloads, page.blobs && voters);
    if (state.stateHash !== end.stateHash) {
      this.#misses = state.stateHash === before.stateHash ? this.#misses + 1 : 0;
      return false;
    }
    if (state.stateHash !== before.stateHash) this.#misses = 0;
    [this.#position, this.progress] = [end, { throughMs, atMs: askedAtMs - behindMs, behindBytes }];
    return true;
  }

  /** Resolves with false if the other site has deleted some of it. Then only a copy can skip these entries. */
  async #bringContent(voters: readonly string[], { blobs = [] }: Page): Promise<boolean> {
    for (let tookMs = Infinity; tookMs > CONTENT_AGE_MS_MAX;) {
      const startMs = this.#clock.monotonicMs();
      for (const batch of chunkBatches([blobs]))
        if ((await this.#content.bring({ shard: this.#shard, voters, isForCopy: false }, batch)).length > 0) return false;
      tookMs = this.#clock.monotonicMs() - startMs;
    }
    return true;
  }

  /** Resolves with false if the current voters may lack content of the copy. Then it has to be downloaded again. */
  async ensureContent(own: SiteAnswer, copy: ShardCopy): Promise<boolean> {
    if (!hasOtherVoters(copy, own)) return true;
    if (!own.state.record?.isCopying) return false;
    // The old data is gone, so this copy is worth keeping: it needs the other site only for chunks that a majority lacks.
    const target = { shard: this.#shard, voters: own.voters ?? [], isForCopy: true };
    for (const batch of batchesOf(copy)) if ((await this.#content.bring(target, batch)).length > 0) return false;
    return true;
  }

  /** Replaces the data of the shard. Call `ensureContent` with the same answer first. */
  async load({ state: before, confirmed, voters }: SiteAnswer, copy: ShardCopy, onProgress: () => void): Promise<void> {
    let state = before;
    const start = { link: state.link, attempt: this.#clock.wallMs(), timeMs: confirmed.timeMs + 1, awaits: copy.awaits };
    const entries = copyEntries(copy.state.offlineKeyspace, start);
    for (let payloads = nextCall(entries); payloads.length > 0;) {
      let onWritten = (): void => undefined;
      const written = new Promise<void>((resolve) => (onWritten = resolve));
      const stored = this.#store(state, payloads, copy.voters && voters, onWritten);
      // The next call is encoded while the members work on this one. That blocks the event loop, so this one must be on its way.
      await Promise.race([written, stored]);
      try {
        payloads = nextCall(entries);
      } finally {
        state = await stored;
      }
      // What the old data had says nothing about that of another history.
      this.progress = this.#position = null;
      onProgress();
    }
    if (state.stateHash !== copy.described.stateHash) throw new Error('the copy was interrupted');
    this.#misses = 0;
  }

  /** Frees the payloads. */
  async #store(
    { stateHash }: SiteState,
    payloads: readonly Buffer[],
    voters?: readonly string[],
    onWritten?: () => void,
  ): Promise<SiteState> {
    this.#refusals += 1;
    this.#state = (await this.own.follow({ type: 'follow', stateHash, payloads, voters }, onWritten)).state;
    this.#refusals = 0;
    for (const payload of payloads) freeMemory(payload);
    return this.#state;
  }
}

/** Empty at the end. */
function nextCall(payloads: Iterator<Buffer, void, undefined>): readonly Buffer[] {
  const call: Buffer[] = [];
  let bytes = 0;
  while (bytes < COPY_CALL_BYTES) {
    const next = payloads.next();
    if (next.done) break;
    call.push(next.value);
    bytes += next.value.length;
  }
  countStreamed(bytes);
  return call;
}
