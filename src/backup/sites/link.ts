/**
 * The link of one site. It serves the other site from the entries of its own cluster, and carries out what decide.ts says. All that it
 * must remember is in the state of the members, so it can be restarted at any time.
 */
import type { Greeting, LinkAnswer, LinkOrders, LinkReport, LinkRequest, Page, Position } from '../../api/site-calls.ts';
import type { ShardAddresses, SiteAnswer, SiteState } from '../../api/site-calls.ts';
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { Random } from '../../base/random.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import type { StructuredLog } from '../../base/structured-log.ts';
import { pause } from '../../base/timing.ts';
import { Confirmation } from './confirmation.ts';
import { ContentTransfer } from './content-transfer.ts';
import { decide, diskShortageOf, FAILING_AFTER_MS, mayReplace, misfitOf, PROMOTION_WAIT_MS, wishOf } from './decide.ts';
import type { Decision, Orders, Situation } from './decide.ts';
import { Download } from './download.ts';
import type { ShardCopy } from './download.ts';
import { CONTENT_AGE_MS_MAX, Follower } from './follower.ts';
import type { OwnSite } from './own-site.ts';
import type { Peer } from './peer.ts';
import { isHandedOver, isPrimary, roleOf } from './roles.ts';
import {
  fences,
  fencingEpoch,
  followedShards,
  mismatchIn,
  roleChanges,
  roleOfSite,
  statesIn,
  usedShards,
} from './shard-states.ts';
import type { RoleChange, ShardStates } from './shard-states.ts';

/** How often the link of a primary reads new entries. */
export const ENTRIES_POLL_MS = 100;
const IDLE_POLL_MS = 500;
/** What the other site said when it called counts for this long. */
const GREETING_MS_MAX = 2000;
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

/** What the shards of this site have answered in one step. */
interface Reading {
  /** That of shard 0. */
  readonly first: SiteAnswer;
  readonly answers: ReadonlyMap<number, SiteAnswer>;
  readonly states: ShardStates;
  readonly failures: Map<number, string>;
  readonly atMs: number;
}

/** `isLast`: no other shard needs a copy. `atMs`: when its content had arrived. */
type ReadyCopy = ShardCopy & { readonly isLast: boolean; readonly atMs: number };

const REPLACING: Activity = { state: 'Copying', message: 'replacing the data of this site' };

export class Link {
  readonly #parts: LinkParts;
  readonly #confirmation: Confirmation;
  readonly #content: ContentTransfer;
  #followers: ReadonlyMap<number, Follower> = new Map();
  #orders: LinkOrders | null = null;
  #activity: Activity = { state: 'Starting' };
  #troubleSinceMs: number | null = null;
  #heard: { readonly greeting: Greeting; readonly atMs: number } | null = null;
  /** What the other site has answered last; null if it didn't. */
  #theirs: ShardStates | null = null;
  #featureLevelMax: number | undefined;
  #peerFeatureLevelMax: number | undefined;
  #download: Download | null = null;
  #hasDownloadFailed = false;
  #copy: ReadyCopy | null = null;
  #promotingSinceMs: number | null = null;
  /** The epoch of the other site, if it has fenced further shards while shard 0 had no leader. They log it, but may not answer. */
  #fencedByEpoch = 0;

  constructor(parts: LinkParts) {
    this.#parts = parts;
    this.#confirmation = new Confirmation(parts.random);
    this.#content = new ContentTransfer(parts.own, parts.peer, parts.clock);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { own, peer, clock } = this.#parts;
    const repeat = async (act: () => Promise<number>): Promise<void> => {
      while (await pause(clock, await act(), signal));
    };
    const update = async (): Promise<number> => {
      own.update(peer.isDirect);
      return own.isBuffering ? ENTRIES_POLL_MS : IDLE_POLL_MS;
    };
    await Promise.all([
      repeat(update),
      repeat(() => this.#step().catch((error: unknown) => this.#wait({ state: 'Failing', message: errorMessage(error) }))),
    ]);
  }

  /** Answers the link of the other site. */
  answer({ greeting, after, shards = [] }: LinkRequest): LinkAnswer {
    const { own, clock } = this.#parts;
    this.#heard = { greeting, atMs: clock.monotonicMs() };
    const { states } = own;
    if (!states.has(0)) throw new Error('the members of this site have no leader');
    const positions = new Map(shards.map((each) => [each.shard, each.after]));
    const pages = own.pagesAfter(after ? new Map([[0, after], ...positions]) : positions);
    const further = [...pages].flatMap(([shard, page]) => (shard === 0 ? [] : { shard, page }));
    return { greeting: this.#greeting(states), page: pages.get(0) ?? null, ...(further.length > 0 && { shards: further }) };
  }

  /** Answers the operator. */
  report(orders: LinkOrders | null, shards?: ShardAddresses, members?: readonly string[]): LinkReport {
    this.#orders = orders ?? this.#orders;
    if (members) this.#parts.own.setMembers(0, members);
    if (shards) this.#parts.own.setFurtherShards(shards);
    const states = this.#states;
    const state = states.get(0);
    if (!state) return this.#activity;
    const facts = {
      ...this.#activity,
      role: roleOfSite(states),
      confirmation: this.#confirmation.valueFor(state),
      epoch: state.record?.epoch,
    };
    const theirs = facts.state === 'Connected' ? this.#theirs : null;
    if (facts.role === 'Primary') {
      const followed = theirs && { followedShards: followedShards(states, theirs) };
      const peer = { lagMs: this.#recentGreeting()?.lagMs ?? undefined, peerFeatureLevelMax: this.#peerFeatureLevelMax };
      return { ...facts, ...followed, ...peer, lostAfterMs: state.record?.lostAfterMs };
    }
    const mismatch = mismatchIn(states);
    if (mismatch !== null) return mismatchReport(facts, mismatch);
    if (state.record?.site === null) return facts;
    const throughMs = this.#throughMs(states);
    const lagMs = this.#lagMs(states) ?? Math.max(0, this.#parts.clock.wallMs() - throughMs);
    const behind = this.#used(states).flatMap((follower) => follower?.progress?.behindBytes ?? []);
    const lagBytes = behind.length === 0 ? undefined : behind.reduce((sum, bytes) => sum + bytes, 0);
    const used = new Set([...usedShards(states), ...usedShards(theirs ?? states)]);
    return {
      ...facts,
      throughMs,
      lagMs,
      lagBytes,
      ...(theirs && { unusedShards: [...states.keys()].filter((each) => !used.has(each)) }),
    };
  }

  /** The last ones that the shards have reported. */
  get #states(): ShardStates {
    return new Map([...this.#followers].flatMap(([shard, { state }]) => (state ? [[shard, state] as const] : [])));
  }

  #follower(shard: number): Follower {
    return present(this.#followers.get(shard), 'each shard that has answered has a follower');
  }

  /** Returns the pause before the next step. */
  async #step(): Promise<number> {
    const { site, peer, clock, random } = this.#parts;
    const reading = await this.#read();
    const { first: own, answers, states, failures, atMs } = reading;
    // Otherwise, shard 0 would give its outdated role back to the others.
    if (await this.#fence(new Map([[0, own.state]]), Math.max(this.#fencedByEpoch, fencingEpoch(states)))) return 0;
    this.#fencedByEpoch = 0;
    if (await this.#alignRoles(reading)) return 0;
    const isPromoting = wishOf(site, this.#ordersFor(own.state)) === 'promotion';
    this.#promotingSinceMs = isPromoting ? (this.#promotingSinceMs ?? atMs) : null;
    const promotingMs = atMs - (this.#promotingSinceMs ?? atMs);
    const cannotStore = [...this.#followers.values()].some((follower) => follower.cannotStore);
    // The old data is still complete: no confirmation is valid once a copy has begun to replace it.
    if (cannotStore && promotingMs >= PROMOTION_WAIT_MS && mismatchIn(states) === null) this.#copy = null;
    if (this.#copy) return this.#load(reading, this.#copy);
    const { pages, ...heard } = await this.#ask(reading);
    const decision = decide({
      ...{ site, own, page: pages.get(0) ?? null, orders: this.#ordersFor(own.state), isDirect: peer.isDirect, ...heard },
      further: [...answers].flatMap(([shard, each]) => (shard === 0 ? [] : { shard, own: each, page: pages.get(shard) ?? null })),
      failures,
      promotingMs,
      cannotStore,
      troubleMs: atMs - (this.#troubleSinceMs ?? atMs),
      throughMs: this.#throughMs(states),
      nowMs: clock.wallMs(),
      newHistory: random.hex(8),
    });
    if (decision.type !== 'copy') [this.#download, this.#hasDownloadFailed] = [null, false];
    switch (decision.type) {
      case 'wait': {
        const pauseMs = this.#wait(decision);
        return isHandedOver(own.state) ? Math.min(pauseMs, peer.pollMs) : pauseMs;
      }
      case 'record': {
        const state = await this.#changeRole(own.state, { ...decision, shard: 0 });
        this.#show({ state: isHandedOver(state) ? 'SwitchingOver' : 'Starting' });
        return 0;
      }
      case 'copy':
        await this.#applyPages(reading, decision.pages);
        return this.#continueDownload(reading, decision);
      case 'follow':
        return this.#follow(reading, decision);
    }
  }

  /** Shard 0 comes last (see `roleChanges`). @throws if it has no leader */
  async #read(): Promise<Reading> {
    const { own, clock } = this.#parts;
    const followerOf = (shard: number): Follower => {
      const known = this.#followers.get(shard);
      return known?.own === own.shard(shard) ? known : new Follower(shard, own.shard(shard), this.#content, clock);
    };
    this.#followers = new Map(own.numbers.map((shard) => [shard, followerOf(shard)]));
    const [further, failures] = [new Map<number, SiteAnswer>(), new Map<number, string>()];
    const readFurther = async ([shard, follower]: readonly [number, Follower]): Promise<void> => {
      // Waiting for members that are down would delay the other shards.
      const answer = own.failureOf(shard) ?? (await follower.read().catch(errorMessage));
      if (typeof answer === 'string') failures.set(shard, answer);
      else further.set(shard, answer);
    };
    await Promise.all([...this.#followers].filter(([shard]) => shard !== 0).map(readFurther));
    const first = await this.#follower(0)
      .read()
      .catch(async (error: unknown) => {
        await this.#fenceFurther(new Map([...further].map(([shard, { state }]) => [shard, state])));
        throw error;
      });
    const answers = new Map([[0, first], ...[...further].sort(([left], [right]) => left - right)]);
    const states = new Map([...answers].map(([shard, { state }]) => [shard, state]));
    const levels = [...answers.values()].map(({ featureLevelMax }) => featureLevelMax);
    this.#featureLevelMax = failures.size > 0 ? undefined : Math.min(...levels);
    return { first, answers, states, failures, atMs: clock.monotonicMs() };
  }

  /** While shard 0 has no leader, the other shards still take writes. They must stop if the other site was promoted. */
  async #fenceFurther(further: ShardStates): Promise<void> {
    if (!this.#parts.peer.isDirect || ![...further.values()].some(isPrimary)) return;
    const known = this.#follower(0).state;
    // A link can only call the other one with a state of shard 0.
    const peer = this.#recentGreeting() ?? (known && (await this.#ask({ states: this.#states })).peer);
    if (peer === null || typeof peer === 'string' || peer.site === this.#parts.site || !isPrimary(peer.state)) return;
    const epoch = peer.state.record?.epoch ?? 0;
    if (epoch <= (known?.record?.epoch ?? 0)) return;
    this.#fencedByEpoch = Math.max(epoch, this.#fencedByEpoch);
    await this.#fence(further, epoch);
  }

  /** Resolves with true if a shard had to be fenced. @throws if one refuses, after the others have answered */
  async #fence(states: ShardStates, epoch: number): Promise<boolean> {
    const changes = fences(states, epoch, this.#parts.random).map((each) =>
      this.#changeRole(present(states.get(each.shard), 'the shard has answered'), each),
    );
    await Promise.allSettled(changes);
    return (await Promise.all(changes)).length > 0;
  }

  /** Resolves with true if a role has changed. A shard that refuses must not keep the site from being fenced, so it only counts as failed. */
  async #alignRoles({ states, failures }: Reading): Promise<boolean> {
    const { site, random } = this.#parts;
    if (states.size === 1) return false;
    const change = (each: RoleChange): Promise<boolean> =>
      this.#changeRole(present(states.get(each.shard), 'the shard has answered'), each).then(
        () => true,
        (error: unknown) => {
          failures.set(each.shard, errorMessage(error));
          return false;
        },
      );
    return (await Promise.all(roleChanges(site, states, random.hex(8)).map(change))).includes(true);
  }

  async #changeRole(before: SiteState, { shard, record, because }: RoleChange): Promise<SiteState> {
    const state = await this.#follower(shard).changeRole(before, record);
    this.#parts.log.info({ event: 'site-role-changed', shard, role: roleOf(state), because }, 'the role has changed');
    return state;
  }

  #ordersFor(state: SiteState): Orders | null {
    return this.#confirmation.check(this.#orders, state);
  }

  async #ask({
    states,
  }: Pick<Reading, 'states'>): Promise<Pick<Situation, 'peer' | 'silentMs'> & { readonly pages: ReadonlyMap<number, Page> }> {
    const positions = [...states.keys()].flatMap((shard): { readonly shard: number; readonly after: Position }[] => {
      const after = this.#follower(shard).position;
      return after ? [{ shard, after }] : [];
    });
    const [after, shards] = [this.#follower(0).position, positions.filter(({ shard }) => shard !== 0)];
    try {
      const answer = await this.#parts.peer.read({
        greeting: this.#greeting(states),
        after,
        ...(shards.length > 0 && { shards }),
      });
      const pages = new Map(answer.shards?.map(({ shard, page }) => [shard, page]));
      if (after && answer.page) pages.set(0, answer.page);
      this.#theirs = statesIn(answer.greeting);
      this.#peerFeatureLevelMax = answer.greeting.featureLevelMax;
      return { peer: answer.greeting, pages, silentMs: answer.silentMs };
    } catch (error) {
      // A primary is also fenced if only the other site can connect.
      const heard = roleOfSite(states) === 'Primary' ? this.#recentGreeting() : null;
      this.#theirs = heard && statesIn(heard);
      this.#peerFeatureLevelMax = heard?.featureLevelMax;
      return { peer: heard ?? `cannot read the other site (spec.sites.peer): ${errorMessage(error)}`, pages: new Map() };
    }
  }

  /** Resolves with true if all shards have reached the ends of their pages. */
  async #applyPages({ answers, atMs }: Reading, pages: ReadonlyMap<number, Page>): Promise<boolean> {
    const reached = await mapConcurrently([...pages], pages.size, ([shard, page]) =>
      this.#follower(shard).follow(present(answers.get(shard), 'the shard has answered'), page, atMs),
    );
    return !reached.includes(false);
  }

  async #follow(reading: Reading, { pages, problem }: Decision & { readonly type: 'follow' }): Promise<number> {
    const { site, peer } = this.#parts;
    const hasReachedEnds = await this.#applyPages(reading, pages);
    const state = this.#follower(0).state ?? reading.first.state;
    if (problem) this.#wait(problem);
    else if (hasReachedEnds) {
      this.#expireConfirmation(state, reading.atMs);
      const isWaiting = isHandedOver(state) || this.#orders?.primary === site;
      this.#show(isWaiting ? { state: 'SwitchingOver', message: switchoverText(site, state) } : { state: 'Connected' });
    }
    const all = [...pages.values()];
    const hasMore =
      all.some(({ payloads }) => payloads.length > 0) && (all.some(({ behindBytes }) => behindBytes > 0) || isHandedOver(state));
    return hasReachedEnds && hasMore ? 0 : peer.pollMs;
  }

  /** The standby follows, so the incident that it has reported is over. A promotion that was ordered during it still happens. */
  #expireConfirmation(state: SiteState, nowMs: number): void {
    const orders = this.#ordersFor(state);
    if (wishOf(this.#parts.site, orders) === 'promotion') return;
    if (TROUBLES.includes(this.#activity.state)) this.#confirmation.endIncident();
    else this.#confirmation.expireIfUnused(orders, nowMs);
  }

  async #continueDownload({ answers }: Reading, { shard, isLast }: Decision & { readonly type: 'copy' }): Promise<number> {
    const { peer, clock } = this.#parts;
    // Another attempt must not hide the failure of the previous one.
    if (!this.#hasDownloadFailed) this.#show({ state: 'Copying', message: 'reading all data of the other site' });
    this.#hasDownloadFailed = true;
    if (this.#download?.shard !== shard) this.#download = new Download(shard, peer, this.#content, clock);
    const copy = await this.#download.advance(present(answers.get(shard), 'the shard has answered'));
    this.#hasDownloadFailed = false;
    if (copy) [this.#copy, this.#download] = [{ ...copy, isLast, atMs: clock.monotonicMs() }, null];
    return 0;
  }

  /** After a failure, the next step begins again with the same copy. */
  async #load({ first, answers, states, failures, atMs }: Reading, copy: ReadyCopy): Promise<number> {
    const { site, log } = this.#parts;
    const [{ shard, state: source, described }, own] = [copy, answers.get(copy.shard)];
    const failure = failures.get(shard);
    if (failure !== undefined) throw new Error(`shard ${shard} of this site: ${failure}`);
    // While a shard has a part of a copy, its members delete no chunks.
    const isOutdated = described.layout?.hasObjects && !own?.state.record?.isCopying && atMs - copy.atMs > CONTENT_AGE_MS_MAX;
    if (
      !own ||
      isOutdated ||
      !mayReplace(states, shard, described, this.#ordersFor(first.state)) ||
      misfitOf(own, described) !== null ||
      diskShortageOf(own, described) !== null ||
      !(await this.#follower(shard).ensureContent(own, copy))
    ) {
      this.#copy = null;
      return IDLE_POLL_MS;
    }
    // An attempt that is refused at once, as with a full disk, must not hide the failure of the previous one.
    if (this.#troubleSinceMs === null) this.#show(REPLACING);
    await this.#follower(shard).load(own, copy, () => this.#show(REPLACING));
    this.#copy = null;
    // A promotion may have been waiting for this copy, and has to stay valid.
    const orders = this.#ordersFor(this.#follower(0).state ?? first.state);
    if (copy.isLast && (orders?.mayDiscard || wishOf(site, orders) !== 'promotion')) this.#confirmation.endIncident();
    log.info(
      { event: 'site-copied', shard, keys: source.keys, dataBytes: source.dataBytes },
      'copied the data of the other site',
    );
    return 0;
  }

  #greeting(states: ShardStates): Greeting {
    const [{ site }, state] = [this.#parts, present(states.get(0), 'shard 0 has answered')];
    const isFollowing = this.#troubleSinceMs === null && !isPrimary(state) && mismatchIn(states) === null;
    const shards = [...states].flatMap(([shard, each]) => (shard === 0 ? [] : { shard, state: each }));
    const wants = wishOf(site, this.#ordersFor(state));
    const lagMs = isFollowing ? this.#lagMs(states) : null;
    return { site, state, ...(shards.length > 0 && { shards }), wants, lagMs, featureLevelMax: this.#featureLevelMax };
  }

  #recentGreeting(): Greeting | null {
    return this.#heard && this.#parts.clock.monotonicMs() - this.#heard.atMs < GREETING_MS_MAX ? this.#heard.greeting : null;
  }

  #used(states: ShardStates): readonly (Follower | undefined)[] {
    return usedShards(states).map((shard) => this.#followers.get(shard));
  }

  /** That of the shard that is furthest behind; null unless all of them follow. */
  #lagMs(states: ShardStates): number | null {
    const atMs = Math.min(...this.#used(states).map((follower) => follower?.progress?.atMs ?? -Infinity));
    return atMs === -Infinity ? null : Math.round(this.#parts.clock.monotonicMs() - atMs);
  }

  #throughMs(states: ShardStates): number {
    return Math.min(...this.#used(states).map((follower) => follower?.throughMs ?? 0));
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

/** Shards that don't fit together can't be promoted, and have no time through which they are complete. They can still be discarded. */
function mismatchReport({ role, state, message, confirmation, epoch }: LinkReport, mismatch: string): LinkReport {
  const reason = `this site cannot be promoted now, because ${mismatch}`;
  return {
    role,
    epoch,
    state: state === 'Connected' ? 'Copying' : state,
    message: message === undefined ? reason : `${message}; ${reason}`,
    confirmation: state === 'Diverged' ? confirmation : undefined,
  };
}

function switchoverText(site: string, state: SiteState): string {
  const successor = isHandedOver(state) ? (state.record?.site ?? site) : site;
  return `waiting until spec.sites.primary is ${successor} in both sites`;
}
