/**
 * The link of one site. It serves the other site from the entries of its own cluster, and carries out what decide.ts says. All that it
 * must remember is in the state of the members, so it can be restarted at any time.
 */
import type { Greeting, LinkAnswer, LinkOrders, LinkReport, LinkRequest, Page, Position } from '../../api/site-calls.ts';
import type { Completeness, SiteAnswer, SiteState } from '../../api/site-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { Random } from '../../base/random.ts';
import type { StructuredLog } from '../../base/structured-log.ts';
import { pause } from '../../base/timing.ts';
import { copyEntries } from '../../store/changes/copy.ts';
import { Confirmation } from './confirmation.ts';
import {
  decide,
  FAILING_AFTER_MS,
  isHandedOver,
  isPrimary,
  mayReplace,
  misfitOf,
  PROMOTION_WAIT_MS,
  roleOf,
  wishOf,
} from './decide.ts';
import type { Orders, Situation } from './decide.ts';
import type { OwnSite } from './own-site.ts';
import type { Peer, SiteCopy } from './peer.ts';

/** How often the link of a primary reads new entries. */
export const ENTRIES_POLL_MS = 100;
const IDLE_POLL_MS = 500;
/** What the other site said when it called counts for this long. */
const GREETING_MS_MAX = 2000;
const COPY_CALL_BYTES = 1024 * 1024;
/** If entries have no effect this many times in a row, their beginning is missing. */
const MISSES_MAX = 3;
/** If the members refuse entries this many times in a row, as with a full disk, a promotion stops waiting for them. */
const REFUSALS_MAX = 5;
const TROUBLES: readonly LinkReport['state'][] = ['Failing', 'Disconnected', 'Diverged', 'TwoPrimaries'];

export interface LinkParts {
  readonly site: string;
  readonly own: OwnSite;
  readonly peer: Peer;
  readonly clock: Clock;
  readonly random: Pick<Random, 'hex'>;
  readonly log: StructuredLog<'site-role-changed' | 'site-state-changed' | 'site-copied'>;
}

type Activity = Pick<LinkReport, 'state' | 'message'>;

const REPLACING: Activity = { state: 'Copying', message: 'replacing the data of this site' };

export class Link {
  readonly #parts: LinkParts;
  readonly #confirmation: Confirmation;
  #orders: LinkOrders | null = null;
  #state: SiteState | null = null;
  #activity: Activity = { state: 'Starting' };
  #troubleSinceMs: number | null = null;
  #heard: { readonly greeting: Greeting; readonly atMs: number } | null = null;
  #position: Position | null = null;
  #misses = 0;
  #refusals = 0;
  #hasDownloadFailed = false;
  /** The standby has all writes up to `throughMs`, which was at `atMs` on our monotonic clock. Null unless it follows. */
  #progress: { readonly throughMs: number; readonly atMs: number; readonly behindBytes: number } | null = null;
  /** It is read completely before the standby gives up its data, so that losing the primary meanwhile leaves one of the two. */
  #copy: SiteCopy | null = null;
  #promotingSinceMs: number | null = null;

  constructor(parts: LinkParts) {
    this.#parts = parts;
    this.#confirmation = new Confirmation(parts.random);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { own, peer, clock } = this.#parts;
    const repeat = async (act: () => Promise<number>): Promise<void> => {
      while (await pause(clock, await act(), signal));
    };
    // `#step` reports a missing leader.
    const update = (): Promise<void> => own.update(peer.isDirect).catch(() => undefined);
    await Promise.all([
      repeat(() => update().then(() => (own.isBuffering ? ENTRIES_POLL_MS : IDLE_POLL_MS))),
      repeat(() => this.#step().catch((error: unknown) => this.#wait({ state: 'Failing', message: errorMessage(error) }))),
    ]);
  }

  /** Answers the link of the other site. */
  answer({ greeting, after }: LinkRequest): LinkAnswer {
    const { own, clock } = this.#parts;
    this.#heard = { greeting, atMs: clock.monotonicMs() };
    if (!own.state) throw new Error('the members of this site have no leader');
    return { greeting: this.#greeting(own.state), page: after && own.pageAfter(after) };
  }

  /** Answers the operator. */
  report(orders: LinkOrders | null): LinkReport {
    this.#orders = orders ?? this.#orders;
    const state = this.#state;
    if (!state) return this.#activity;
    const facts = {
      ...this.#activity,
      role: roleOf(state),
      confirmation: this.#confirmation.valueFor(state),
      epoch: state.record?.epoch,
    };
    if (facts.role === 'Primary')
      return { ...facts, lagMs: this.#recentGreeting()?.lagMs ?? undefined, lostAfterMs: state.record?.lostAfterMs };
    if (state.record?.site === null) return facts;
    const throughMs = this.#throughMs(state);
    const lagMs = this.#lagMs() ?? Math.max(0, this.#parts.clock.wallMs() - throughMs);
    return { ...facts, throughMs, lagMs, lagBytes: this.#progress?.behindBytes };
  }

  /** Returns the pause before the next step. */
  async #step(): Promise<number> {
    const { site, peer, clock, random, log } = this.#parts;
    const own = await this.#parts.own.read(null, this.#completeness());
    const [{ state }, askedAtMs] = [own, clock.monotonicMs()];
    // A recovery of this cluster may have lost entries.
    const isSetBack = state.link.count < (this.#state?.link.count ?? 0);
    this.#state = state;
    if (isPrimary(state) || state.record?.site === null || isSetBack) this.#progress = this.#position = null;
    const isPromoting = wishOf(site, this.#ordersFor(state)) === 'promotion';
    this.#promotingSinceMs = isPromoting ? (this.#promotingSinceMs ?? askedAtMs) : null;
    const promotingMs = askedAtMs - (this.#promotingSinceMs ?? askedAtMs);
    const cannotStore = this.#refusals >= REFUSALS_MAX;
    // The old data is still complete: no confirmation is valid once a copy has begun to replace it.
    if (cannotStore && promotingMs >= PROMOTION_WAIT_MS) this.#copy = null;
    if (this.#copy) return this.#load(own, this.#copy);
    const decision = decide({
      ...{ site, own, orders: this.#ordersFor(state), isDirect: peer.isDirect, ...(await this.#ask(state)) },
      promotingMs,
      cannotStore,
      troubleMs: askedAtMs - (this.#troubleSinceMs ?? askedAtMs),
      throughMs: this.#throughMs(state),
      nowMs: clock.wallMs(),
      newHistory: random.hex(8),
    });
    if (decision.type !== 'copy') this.#hasDownloadFailed = false;
    switch (decision.type) {
      case 'wait': {
        const pauseMs = this.#wait(decision);
        return isHandedOver(state) ? Math.min(pauseMs, peer.pollMs) : pauseMs;
      }
      case 'record':
        this.#state = (await this.#parts.own.change({ type: 'record', expected: state.record, record: decision.record })).state;
        this.#refusals = 0;
        log.info({ event: 'site-role-changed', role: roleOf(this.#state), because: decision.because }, 'the role has changed');
        this.#show({ state: isHandedOver(this.#state) ? 'SwitchingOver' : 'Starting' });
        return 0;
      case 'copy':
        // Another attempt must not hide the failure of the previous one.
        if (!this.#hasDownloadFailed) this.#show({ state: 'Copying', message: 'reading all data of the other site' });
        this.#hasDownloadFailed = true;
        this.#copy = await peer.copy();
        this.#hasDownloadFailed = false;
        return 0;
      case 'follow':
        return this.#follow(state, decision.page, askedAtMs);
    }
  }

  #ordersFor(state: SiteState): Orders | null {
    return this.#confirmation.check(this.#orders, state);
  }

  #completeness(): Completeness | undefined {
    return this.#position && this.#progress
      ? { stateHash: this.#position.stateHash, throughMs: this.#progress.throughMs }
      : undefined;
  }

  async #ask(state: SiteState): Promise<Pick<Situation, 'peer' | 'page' | 'silentMs'>> {
    const canContinue = state.record !== null && state.record.site !== null && !isPrimary(state) && this.#misses < MISSES_MAX;
    const position = this.#position?.stateHash === state.stateHash ? this.#position : { stateHash: state.stateHash };
    try {
      const request = { greeting: this.#greeting(state), after: canContinue ? position : null };
      const { greeting, page, silentMs } = await this.#parts.peer.read(request);
      return { peer: greeting, page: canContinue ? page : null, silentMs };
    } catch (error) {
      // A primary is also fenced if only the other site can connect.
      const heard = roleOf(state) === 'Primary' ? this.#recentGreeting() : null;
      return { peer: heard ?? `cannot read the other site (spec.sites.peer): ${errorMessage(error)}`, page: null };
    }
  }

  async #follow(before: SiteState, page: Page, askedAtMs: number): Promise<number> {
    const { site, peer } = this.#parts;
    const { payloads, end, throughMs, behindMs, behindBytes } = page;
    this.#position = null;
    const state = payloads.length === 0 ? before : await this.#store(before, payloads);
    this.#state = state;
    if (state.stateHash !== end.stateHash) {
      this.#misses = state.stateHash === before.stateHash ? this.#misses + 1 : 0;
      return peer.pollMs;
    }
    if (state.stateHash !== before.stateHash) this.#misses = 0;
    [this.#position, this.#progress] = [end, { throughMs, atMs: askedAtMs - behindMs, behindBytes }];
    this.#expireConfirmation(state, askedAtMs);
    const isWaiting = isHandedOver(state) || this.#orders?.primary === site;
    this.#show(isWaiting ? { state: 'SwitchingOver', message: switchoverText(site, state) } : { state: 'Connected' });
    return payloads.length > 0 && (behindBytes > 0 || isHandedOver(state)) ? 0 : peer.pollMs;
  }

  async #store({ stateHash }: SiteState, payloads: readonly string[]): Promise<SiteState> {
    this.#refusals += 1;
    const { state } = await this.#parts.own.change({ type: 'follow', stateHash, payloads });
    this.#refusals = 0;
    return state;
  }

  /** The standby follows, so the incident that it has reported is over. A promotion that was ordered during it still happens. */
  #expireConfirmation(state: SiteState, nowMs: number): void {
    const orders = this.#ordersFor(state);
    if (wishOf(this.#parts.site, orders) === 'promotion') return;
    if (TROUBLES.includes(this.#activity.state)) this.#confirmation.endIncident();
    else this.#confirmation.expireIfUnused(orders, nowMs);
  }

  /** After a failure, the next step begins again with the same copy. */
  async #load(own: SiteAnswer, { state: source, described }: SiteCopy): Promise<number> {
    const { site, clock, log } = this.#parts;
    if (!mayReplace(own.state, described, this.#ordersFor(own.state)) || misfitOf(own, described) !== null) {
      this.#copy = null;
      return IDLE_POLL_MS;
    }
    // An attempt that is refused at once, as with a full disk, must not hide the failure of the previous one.
    if (this.#troubleSinceMs === null) this.#show(REPLACING);
    let { state } = own;
    const start = { link: state.link, attempt: clock.wallMs(), timeMs: own.confirmed.timeMs + 1 };
    for (const payloads of callsOf(copyEntries(source.frozenKeys(), start))) {
      this.#state = state = await this.#store(state, payloads);
      this.#show(REPLACING);
    }
    if (state.stateHash !== described.stateHash) throw new Error('the copy was interrupted');
    [this.#copy, this.#misses] = [null, 0];
    // A promotion may have been waiting for this copy, and has to stay valid.
    const orders = this.#ordersFor(state);
    if (orders?.mayDiscard || wishOf(site, orders) !== 'promotion') this.#confirmation.endIncident();
    log.info({ event: 'site-copied', keys: source.keys, dataBytes: source.dataBytes }, 'copied the data of the other site');
    return 0;
  }

  #greeting(state: SiteState): Greeting {
    const { site } = this.#parts;
    const isFollowing = this.#troubleSinceMs === null && !isPrimary(state);
    return { site, state, wants: wishOf(site, this.#ordersFor(state)), lagMs: isFollowing ? this.#lagMs() : null };
  }

  #recentGreeting(): Greeting | null {
    return this.#heard && this.#parts.clock.monotonicMs() - this.#heard.atMs < GREETING_MS_MAX ? this.#heard.greeting : null;
  }

  #lagMs(): number | null {
    return this.#progress && Math.round(this.#parts.clock.monotonicMs() - this.#progress.atMs);
  }

  /** Further writes may have the time of the last entry. */
  #throughMs({ timeMs, record }: SiteState): number {
    return record?.site === null ? 0 : Math.max(this.#progress?.throughMs ?? 0, timeMs - 1, 0);
  }

  #wait(activity: Activity): number {
    const nowMs = this.#parts.clock.monotonicMs();
    const sinceMs = TROUBLES.includes(activity.state) ? (this.#troubleSinceMs ?? nowMs) : null;
    if (sinceMs === null || nowMs - sinceMs >= FAILING_AFTER_MS) this.#show(activity);
    this.#troubleSinceMs = sinceMs;
    return Math.max(IDLE_POLL_MS, this.#parts.peer.pollMs);
  }

  #show({ state, message }: Activity): void {
    if (state !== this.#activity.state)
      this.#parts.log.info({ event: 'site-state-changed', state, reason: message }, 'the state of the link has changed');
    [this.#activity, this.#troubleSinceMs] = [{ state, message }, null];
  }
}

function switchoverText(site: string, state: SiteState): string {
  const successor = isHandedOver(state) ? (state.record?.site ?? site) : site;
  return `waiting until spec.sites.primary is ${successor} in both sites`;
}

/** In base64. */
function* callsOf(payloads: Iterable<Buffer>): Generator<readonly string[], void, undefined> {
  let [call, bytes] = [[] as string[], 0];
  for (const payload of payloads) {
    call.push(payload.toString('base64'));
    bytes += payload.length;
    if (bytes < COPY_CALL_BYTES) continue;
    yield call;
    [call, bytes] = [[], 0];
  }
  if (call.length > 0) yield call;
}
