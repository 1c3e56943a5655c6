/** One shard of a link's own cluster: calls its leader, and keeps its newest entries for the other site. */
import { siteAnswer } from '../../api/site-calls.ts';
import type { Completeness, FollowRequest, Page, Position, ShardEvent, SiteAnswer, SiteRequest } from '../../api/site-calls.ts';
import { ADMIN_PATHS } from '../../api/admin-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { LogHold } from '../archive/log-hold.ts';
import type { MemberClient } from '../archive/member-client.ts';
import { encodeFollow } from './follow-body.ts';
import { LogBuffer } from './log-buffer.ts';
import type { PageLimits } from './log-buffer.ts';
import { isHandedOver, isPrimary } from './roles.ts';

const READ_CALL_MS = 3000;
const WRITE_CALL_MS = 30_000;
/** The leader may be slowed down for a member that catches up. */
const BUSY_RETRY = { pauseMs: 20, countMax: 500 } as const;
/** The entries that are kept for all shards together, as a part of one member's limit for data. */
export const BUFFER_PER_DATA_BYTE = 0.5;
/** Of a large limit, only this much counts, or twice the data. The entries must outlast a copy, whose time depends on the data. */
const COUNTED_BYTES_MIN = 2 ** 30;
/** The same for entries that the standby still lacks. They may be all that the members have kept while this link was away. */
const COUNTED_NEEDED_BYTES_MIN = 16 * 2 ** 30;
/** A pod that exceeds its limit for ephemeral storage is evicted, and the next one would read the same entries. */
const NEEDED_SHARE_OF_SCRATCH = 0.8;

export type SiteMember = Pick<MemberClient, 'post' | 'snapshot' | 'chunk'> & Partial<Pick<MemberClient, 'follow'>>;

export class OwnShard {
  members: readonly SiteMember[];
  readonly #clock: Clock;
  #leader: SiteMember | null = null;
  #buffer: LogBuffer | null = null;
  /** The last answer, for which the buffer has all entries. */
  #seen: SiteAnswer | null = null;
  /** The last answer. Under load, the buffer may not reach its end for a long time. */
  #latest: { readonly answer: SiteAnswer; readonly atMs: number } | null = null;
  /** The buffer has all entries that were committed before this time of our monotonic clock. */
  #completeAtMs = -Infinity;
  readonly #hold: LogHold;

  constructor(members: readonly SiteMember[], clock: Clock) {
    this.members = members;
    this.#clock = clock;
    this.#hold = new LogHold('link', clock);
  }

  /** What the other site is told. Null until a leader has answered. */
  get state(): SiteAnswer['state'] | null {
    const state = this.#seen?.state;
    if (!state) return null;
    // Pages can reach beyond this state, and a standby relies on the obstacle and the level to reject those that it can't apply.
    const { obstacle, featureLevel } = this.#latest?.answer.state ?? state;
    return { ...state, obstacle: obstacle ?? state.obstacle, featureLevel };
  }

  get isBuffering(): boolean {
    return this.#buffer !== null;
  }

  /** Finds the leader if necessary. */
  async read(after: number | null = null, complete?: Completeness): Promise<SiteAnswer> {
    const ask = async (member: SiteMember): Promise<SiteAnswer> => {
      const answer = await this.#call(member, { type: 'read', after, complete }, READ_CALL_MS);
      this.#leader = member;
      return answer;
    };
    const askAll = (): Promise<SiteAnswer> =>
      Promise.any(this.members.map(ask)).catch((cause: unknown) => {
        const reasons = cause instanceof AggregateError ? cause.errors.map(errorMessage) : [];
        throw new Error(`no leader found: ${reasons.join('; ')}`, { cause });
      });
    return this.#leader ? ask(this.#leader).catch(askAll) : askAll();
  }

  /** Calls the member that has answered the last `read`. */
  change(request: SiteRequest): Promise<SiteAnswer> {
    return this.#retryingIfBusy((leader) => this.#call(leader, request, WRITE_CALL_MS));
  }

  /** Like `change`. @param onWritten may be called once the request has left this process */
  follow(request: FollowRequest, onWritten?: () => void): Promise<SiteAnswer> {
    return this.#retryingIfBusy(async (leader) => {
      if (leader.follow) return siteAnswer.parse(await leader.follow(encodeFollow(request), WRITE_CALL_MS, onWritten));
      const payloads = request.payloads.map((payload) => payload.toString('base64'));
      return this.#call(leader, { ...request, payloads }, WRITE_CALL_MS);
    });
  }

  async #retryingIfBusy(call: (leader: SiteMember) => Promise<SiteAnswer>): Promise<SiteAnswer> {
    for (let count = 1; ; count += 1) {
      try {
        return await call(this.#knownLeader());
      } catch (error) {
        if (!isBusy(error) || count === BUSY_RETRY.countMax) throw error;
        await new Promise<void>((resolve) => this.#clock.schedule(BUSY_RETRY.pauseMs, resolve));
      }
    }
  }

  async snapshot(): Promise<AsyncIterable<Buffer>> {
    return (await this.#knownLeader().snapshot()).file;
  }

  /** Reads the state, and the new entries if the other site may need them. */
  async update(keepsEntries: boolean, shards = 1, scratchBytes = Infinity): Promise<void> {
    for (let after = this.#buffer?.end.index ?? null; ; after = this.#buffer?.end.index ?? 0) {
      const atMs = this.#clock.monotonicMs();
      const answer = await this.read(after);
      const isSource = keepsEntries && (isPrimary(answer.state) || isHandedOver(answer.state));
      if (!isSource) {
        this.#buffer = null;
        this.#hold.tell(this.members, null);
      }
      if (isSource && after !== null && !answer.log) throw new Error('the leader has sent no entries');
      this.#latest = { answer, atMs };
      if (isSource && !this.#keep(answer, shards, scratchBytes)) continue;
      [this.#seen, this.#completeAtMs] = [answer, atMs];
      return;
    }
  }

  /** Null if this site isn't the source, or no longer has the entries. @throws if the position may be among those that it hasn't read yet */
  pageAfter(position: Position, limits?: PageLimits): Page | null {
    const { log, confirmed } = this.#latest?.answer ?? {};
    if (!this.#latest || !this.#buffer || !log || !confirmed) return null;
    const { index } = this.#buffer.end;
    const nowMs = confirmed.timeMs + this.#clock.monotonicMs() - this.#latest.atMs;
    const end = { index, throughMs: index >= confirmed.index ? confirmed.timeMs : null, nowMs };
    const page = this.#buffer.pageAfter(position, end, limits);
    if (page) this.#noteStandby(this.#buffer, position);
    if (!page && index < log.lastIndex) throw new Error('its link is still reading the newest entries');
    return page;
  }

  /** The buffer ends with this process, so the members keep what the standby lacks. That includes all parts of a long entry. */
  #noteStandby(buffer: LogBuffer, { stateHash }: Position): void {
    const after = this.#hold.isDue ? buffer.find({ stateHash }) : null;
    if (after === null) return;
    buffer.neededAfter = after;
    this.#hold.tell(this.members, after);
  }

  /** Null if the position isn't in the buffer. */
  indexOf(position: Position): number | null {
    return this.#buffer?.find(position) ?? null;
  }

  /** Whether a standby at this index has an event that was committed before `knownAtMs`. False also if that is unknown. */
  includes(index: number, event: ShardEvent, knownAtMs: number): boolean {
    return knownAtMs < this.#completeAtMs && this.#buffer?.hasAfter(index, event) === false;
  }

  /** True if the buffer now has all entries of the answer's state. */
  #keep({ log, dataBytesMax, state }: SiteAnswer, shards: number, scratchBytes: number): boolean {
    if (!log) return false;
    const { index, stateHash } = this.#buffer?.end ?? {};
    if (!this.#buffer || log.after !== index || log.stateHash !== stateHash)
      this.#buffer = new LogBuffer({ index: log.after, stateHash: log.stateHash }, 0);
    const limitOf = (countedBytesMin: number): number =>
      (BUFFER_PER_DATA_BYTE * Math.min(dataBytesMax, Math.max(countedBytesMin, 2 * state.dataBytes))) / shards;
    this.#buffer.bytesMax = limitOf(COUNTED_BYTES_MIN);
    this.#buffer.neededBytesMax = Math.min(limitOf(COUNTED_NEEDED_BYTES_MIN), (NEEDED_SHARE_OF_SCRATCH * scratchBytes) / shards);
    const knownAtMs = this.#clock.monotonicMs();
    this.#buffer.add(
      log.entries.map(({ payload, dependencies, ...entry }) => ({
        ...entry,
        payload: Buffer.from(payload, 'base64'),
        dependencies: dependencies && { ...dependencies, knownAtMs },
      })),
    );
    return this.#buffer.end.index >= log.lastIndex;
  }

  #knownLeader(): SiteMember {
    if (!this.#leader) throw new Error('no leader found');
    return this.#leader;
  }

  async #call(member: SiteMember, request: SiteRequest, timeoutMs: number): Promise<SiteAnswer> {
    return siteAnswer.parse(await member.post(ADMIN_PATHS.site, request, timeoutMs));
  }
}

function isBusy(error: unknown): boolean {
  return error instanceof Error && error.cause instanceof Error && 'code' in error.cause && error.cause.code === 'busy';
}
