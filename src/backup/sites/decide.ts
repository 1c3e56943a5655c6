/** Decides the next step of a link from what it has just read (rule S28). No I/O, no clock. */
import type { Greeting, LinkReport, Page, SiteAnswer, SiteState } from '../../api/site-calls.ts';
import type { PrimarySite } from '../../base/primary-site.ts';
import { continues, historyName } from '../../storage/keyspace/changes/site-history.ts';
import { isHandedOver, isPrimary, isSource, roleOf } from './roles.ts';
import { fencingEpoch, followedShards, isDispensable, isSiteEmpty, mismatchIn, statesIn, usedShards } from './shard-states.ts';
import type { ShardStates } from './shard-states.ts';
import { obstacleOf } from './site-state.ts';
import { PAGE_BYTES_PER_DATA_BYTE } from '../../api/sizing.ts';

/** A primary only stops its writes for a standby that is this close, so that the pause is short. */
export const SWITCHOVER_LAG_MS_MAX = 2000;
/** If the primary still answers, a promotion waits this long for a switchover, which loses nothing. */
export const PROMOTION_WAIT_MS = 30_000;
/** Shorter failures, such as an election, are not reported, and a promotion waits for their end. */
export const FAILING_AFTER_MS = 5000;
/** Even without writes, a primary confirms its state more often than this. */
const SILENCE_MS_MAX = { direct: 10_000, archive: 600_000 } as const;
/** Scripts may take the primary a little beyond its limit. */
const DATA_SLACK = 1.125;

/** `spec.sites.primary`, and what a person has confirmed for the current incident. */
export interface Orders {
  readonly primary: string;
  readonly mayPromote: boolean;
  readonly mayDiscard: boolean;
  /** Set if the cluster was the primary before a restore in place. */
  readonly restoredEpoch?: number | undefined;
}

export interface ShardSituation {
  readonly shard: number;
  readonly own: SiteAnswer;
  /** The entries of the other site after our state; null if it doesn't have them. */
  readonly page: Page | null;
}

/** `own` and `page` are those of shard 0, whose record decides the role of the site. */
export interface Situation {
  readonly site: string;
  /** Null until the operator has called. */
  readonly orders: Orders | null;
  readonly own: SiteAnswer;
  /** The other site, or why it can't be reached. */
  readonly peer: Greeting | string;
  /** Its entries after our state; null if it doesn't have them. */
  readonly page: Page | null;
  readonly further?: readonly ShardSituation[];
  /** The further shards of this site that don't answer, with the reason. */
  readonly failures?: ReadonlyMap<number, string>;
  /** False if the other site is only seen through its archive. */
  readonly isDirect: boolean;
  /** How long ago its archive ends. */
  readonly silentMs?: number | undefined;
  /** How long ago a person confirmed a promotion. */
  readonly promotingMs: number;
  /** Its own members keep refusing entries, as with a full disk. */
  readonly cannotStore?: boolean;
  /** How long the link has been failing; 0 if its last step worked. */
  readonly troubleMs: number;
  /** This site has every write that was acknowledged by then. */
  readonly throughMs: number;
  readonly nowMs: number;
  /** Random. */
  readonly newHistory: string;
}

export type Wait = { readonly type: 'wait' } & Pick<LinkReport, 'state' | 'message'>;

/** By shard. These follow, even while another one is copied or has a problem. */
type Pages = ReadonlyMap<number, Page>;

export type Decision =
  | { readonly type: 'record'; readonly record: PrimarySite; readonly because: string }
  | { readonly type: 'follow'; readonly pages: Pages; readonly problem: Wait | null }
  /** `isLast`: no other shard needs a copy. */
  | { readonly type: 'copy'; readonly shard: number; readonly isLast: boolean; readonly pages: Pages }
  | Wait;

export function wishOf(site: string, orders: Orders | null): Greeting['wants'] {
  if (orders?.primary !== site) return 'nothing';
  return orders.mayPromote ? 'promotion' : 'switchover';
}

/** Whether a copy of the source may replace our data: it provably loses nothing, or a person has accepted the loss. */
export function mayReplace(states: ShardStates, shard: number, source: SiteState, orders: Orders | null): boolean {
  const own = states.get(shard);
  if (!own?.record || isPrimary(own) || !isSource(source)) return false;
  return own.record.isCopying === true || isDispensable(states, shard) || continues(source, own) || orders?.mayDiscard === true;
}

/** Why this site can't hold the data of the source; null if it can. */
export function misfitOf(
  { state, dataBytesMax, storedBytesMax = 0, cacheBytesMax = Infinity, chosenBytesMax = Infinity, featureLevelMax }: SiteAnswer,
  source: SiteState,
): string | null {
  const obstacle = state.layout ? obstacleOf(source) : source.obstacle;
  if (obstacle !== null) return `cannot follow the other site, because ${obstacle}`;
  if (source.featureLevel > featureLevelMax)
    return `the other site has feature level ${source.featureLevel}, but this version supports only ${featureLevelMax}; raise spec.version`;
  if (source.keepsLimit !== true && source.dataBytes > DATA_SLACK * cacheBytesMax)
    return `the other site has ${source.dataBytes} bytes of data, but the limit here is ${cacheBytesMax}; raise the memory limit or spec.limits.dataBytesMax`;
  if (source.dataBytes > DATA_SLACK * chosenBytesMax)
    return `the other site has ${source.dataBytes} bytes of data, but the limit here is ${chosenBytesMax}; raise spec.limits.dataBytesMax`;
  if (source.dataBytes > DATA_SLACK * dataBytesMax && (source.storedBytes ?? Infinity) >= storedBytesMax)
    return `the other site has ${source.dataBytes} bytes of data, but the limit here is ${dataBytesMax}; raise spec.storage.size or spec.limits.dataBytesMax`;
  return null;
}

/**
 * Why a copy must not begin to replace the data of this shard; null if it may. Its pages have to fit on the disk (rule S17).
 * A copy that stops halfway leaves a standby that can neither serve reads nor be promoted.
 */
export function diskShortageOf({ state, diskSpareBytes = Infinity }: SiteAnswer, source: SiteState): string | null {
  if (state.isEmpty || state.record?.isCopying) return null;
  const plainBytes = PAGE_BYTES_PER_DATA_BYTE * source.dataBytes;
  const lackingBytes =
    Math.min(plainBytes, source.storedBytes ?? Infinity) - (state.storedBytes ?? state.dataBytes) - diskSpareBytes;
  if (lackingBytes <= 0) return null;
  return `a full copy of the other site needs ${lackingBytes} more bytes of disk space, so this site keeps its old data; raise spec.storage.size`;
}

export function decide(situation: Situation): Decision {
  const { site, own, peer, isDirect } = situation;
  const [{ record }, obstacle] = [own.state, isDirect ? obstacleOf(own.state) : own.state.obstacle];
  if (obstacle !== null) return wait('Failing', `this cluster cannot be one of two sites, because ${obstacle}`);
  if (typeof peer !== 'string' && peer.site === site)
    return wait('Failing', `the other site is also named ${site}; check spec.sites.self and spec.sites.peer`);
  // With the record of the primary, this cluster would take writes, too.
  if (typeof peer !== 'string' && peer.state.cluster.id === own.state.cluster.id)
    return wait('Failing', 'the other site has the same cluster ID; check spec.sites.peer and spec.adoptClusterId');
  if (record === null) return firstRole(situation);
  return isPrimary(own.state) ? asPrimary(situation, record) : asStandby(situation, record);
}

function shardsOf({ own, page, further = [] }: Situation): readonly ShardSituation[] {
  return [{ shard: 0, own, page }, ...further];
}

function statesOf(situation: Situation): ShardStates {
  return new Map(shardsOf(situation).map(({ shard, own }) => [shard, own.state]));
}

/** About the first of these shards that this site lacks, or that doesn't answer. */
function missingShard(situation: Situation, numbers: readonly number[]): Wait | null {
  const [{ orders, failures }, states] = [situation, statesOf(situation)];
  const missing = numbers.find((number) => !states.has(number) || failures?.has(number));
  if (missing === undefined) return null;
  const failure = failures?.get(missing);
  if (failure !== undefined) return wait('Failing', `shard ${missing} of this site: ${failure}`);
  if (orders === null) return wait('Starting', 'waiting for the operator');
  return wait('Failing', `this site has no shard ${missing} yet; spec.shards must be at least ${Math.max(...numbers) + 1}`);
}

function firstRole(situation: Situation): Decision {
  const { site, orders, peer, newHistory } = situation;
  if (orders === null) return wait('Starting', 'waiting for the operator');
  if (orders.primary !== site) return stepDown(situation, 'spec.sites.primary names the other site');
  // A person chose this data, even if it is empty. With its old epoch, it still fences an earlier primary, and yields to a later one.
  if (orders.restoredEpoch !== undefined)
    return accept(situation, { history: newHistory, epoch: orders.restoredEpoch }, 'this primary was restored in place');
  // A primary that was lost and created again must not hide the data that its standby has.
  if (typeof peer !== 'string' && peer.state.record !== null && !isSiteEmpty(statesIn(peer))) {
    const states = statesOf(situation);
    if (isSiteEmpty(states)) return stepDown(situation, 'this cluster is empty, and the other site has data');
    const missing = missingShard(situation, usedShards(states));
    if (missing) return missing;
  }
  return accept(situation, { history: newHistory, epoch: 0 }, 'spec.sites.primary names this site');
}

function asPrimary(situation: Situation, record: PrimarySite): Decision {
  const { site, orders, own, peer, isDirect, silentMs = 0, newHistory } = situation;
  const other = typeof peer === 'string' ? null : peer;
  const theirs = other && (isPrimary(other.state) || isHandedOver(other.state)) ? other.state.record : null;
  const successor = orders !== null && orders.primary !== site ? orders.primary : null;
  if (theirs && theirs.epoch > record.epoch) return stepDown(situation, 'the other site was promoted');
  if (record.cluster?.generation !== own.state.cluster.generation)
    return accept(situation, { ...record, history: newHistory }, 'this cluster was recovered, and may have lost writes');
  const isRival = other && theirs && isPrimary(other.state) && historyName(theirs) !== historyName(record);
  // The archive of a lost primary shows it as the primary for ever, but without later writes.
  if (isRival && (theirs.epoch === record.epoch || other.state.timeMs > record.epoch)) {
    if (successor !== null) return stepDown(situation, 'the other site is already a primary');
    if (silentMs > SILENCE_MS_MAX.archive) return wait('ArchiveOnly', silentRivalText(other.state));
    return wait('TwoPrimaries', 'both sites take writes; set spec.sites.primary to the same name in both');
  }
  if (!isDirect) return successor === null ? wait('ArchiveOnly') : handOver(record, successor);
  const states = statesOf(situation);
  const missing = missingShard(situation, usedShards(states));
  if (missing) return missing;
  if (typeof peer === 'string') return wait('Disconnected', peer);
  const followed = followedShards(states, statesIn(peer));
  if (peer.lagMs === null || !usedShards(states).every((number) => followed.includes(number)))
    return wait('Disconnected', `site ${peer.site} does not follow this one; see its status`);
  const isAgreed = peer.wants === 'promotion' || (peer.wants === 'switchover' && successor === peer.site);
  if (isAgreed && peer.lagMs <= SWITCHOVER_LAG_MS_MAX) return handOver(record, peer.site);
  if (isAgreed) return wait('SwitchingOver', `waiting for site ${peer.site} to catch up`);
  if (successor === null) return wait('Connected');
  if (successor !== peer.site) return wait('Failing', `spec.sites.primary is ${successor}, but the other site is ${peer.site}`);
  return wait('SwitchingOver', `set spec.sites.primary to ${successor} in that site, too`);
}

function asStandby(situation: Situation, record: PrimarySite): Decision {
  const { site, orders, peer } = situation;
  const wants = wishOf(site, orders);
  // If the switchover was cancelled too late, this site has to accept, so that it can hand back.
  const isWanted = wants !== 'nothing' || (typeof peer !== 'string' && peer.wants !== 'nothing');
  const states = statesOf(situation);
  const isHandedHere = (state: SiteState | undefined): boolean => state?.record?.site === site && isHandedOver(state);
  if (isWanted && usedShards(states).every((number) => isHandedHere(states.get(number))))
    return accept(situation, { history: record.history, epoch: record.epoch + 1 }, 'the other site has handed over');
  const next = following(situation);
  if (wants !== 'promotion' || getsCloser(situation, next) || mismatchIn(states) !== null) return next;
  // Even an unused shard may have a copy that is ahead of the others.
  const silent = missingShard(situation, [...(situation.failures?.keys() ?? [])]);
  if (silent) return silent;
  const { newHistory, nowMs, throughMs } = situation;
  const theirEpoch = typeof peer === 'string' ? 0 : (peer.state.record?.epoch ?? 0);
  const epoch = Math.max(nowMs, record.epoch + 1, theirEpoch + 1, fencingEpoch(states) + 1);
  return accept(situation, { history: newHistory, epoch, lostAfterMs: throughMs }, 'a person has confirmed the promotion');
}

function following(situation: Situation): Decision {
  const { peer } = situation;
  if (typeof peer === 'string') return wait('Disconnected', peer);
  const theirs = statesIn(peer);
  const used = usedShards(theirs);
  const steps = new Map(shardsOf(situation).map((each) => [each.shard, stepOf(situation, each, theirs)]));
  const [pages, copies, waits] = [new Map<number, Page>(), [] as number[], [] as Wait[]];
  for (const [shard, step] of steps) {
    if (step === 'copy') copies.push(shard);
    else if ('payloads' in step) pages.set(shard, step);
    else if (used.includes(shard) || step.state === 'Diverged')
      waits.push(shard === 0 ? step : { ...step, message: `shard ${shard}: ${step.message ?? ''}` });
  }
  // Until a person has decided, all shards keep their data.
  const conflict = waits.find(({ state }) => state === 'Diverged' || state === 'Failing');
  if (conflict) return conflict;
  const problem = missingShard(situation, used) ?? waits[0] ?? null;
  // Shard 0 comes last, because its record is part of a confirmation.
  const shard = copies.at(-1);
  // While a shard can't follow, a copy of another one would leave a standby that can't be promoted.
  if (shard !== undefined && problem === null) return { type: 'copy', shard, isLast: copies.length === 1, pages };
  return problem && pages.size === 0 ? problem : { type: 'follow', pages, problem };
}

function stepOf(situation: Situation, { shard, own, page }: ShardSituation, theirs: ShardStates): Page | 'copy' | Wait {
  const [{ orders, isDirect }, ours, source] = [situation, statesOf(situation), theirs.get(shard)];
  if (!source) return wait('Disconnected', 'the members of the other site have no leader');
  if (roleOf(own.state) === 'Primary') return wait('SwitchingOver', 'it still takes writes');
  const misfit = misfitOf(own, source);
  if (misfit !== null) return wait('Failing', misfit);
  if (
    page?.payloads.length === 0 &&
    page.heldFor === undefined &&
    page.behindMs > SILENCE_MS_MAX[isDirect ? 'direct' : 'archive']
  )
    return wait(
      'Disconnected',
      isDirect ? 'the members of the other site have no leader' : 'the other site has stopped archiving',
    );
  if (page) return page;
  if (source.stateHash === own.state.stateHash || !isSource(source))
    return wait(isHandedOver(own.state) ? 'SwitchingOver' : 'Disconnected', noPrimaryText(ours, theirs, source));
  if (mayReplace(ours, shard, source, orders)) {
    const shortage = diskShortageOf(own, source);
    return shortage === null ? 'copy' : wait('Failing', shortage);
  }
  if (historyName(own.state.record) === historyName(source.record))
    return wait('Diverged', 'the other site may lack writes that it had sent here');
  const { lostAfterMs } = source.record ?? {};
  const which = lostAfterMs === undefined ? 'the data' : `the writes after ${new Date(lostAfterMs).toISOString()}`;
  return wait('Diverged', `the primary may lack ${which} of this site`);
}

function silentRivalText({ timeMs }: SiteState): string {
  return `the other site also took writes, the last one at ${new Date(timeMs).toISOString()}, and has stopped archiving; keep clients away from it`;
}

/** After a primary was created again, its spec names the site that must not be promoted. */
function noPrimaryText(ours: ShardStates, theirs: ShardStates, other: SiteState): string {
  if (roleOf(other) === 'Primary' || isHandedOver(other) || isSiteEmpty(ours) === isSiteEmpty(theirs))
    return 'the other site is not a primary';
  return isSiteEmpty(ours)
    ? 'this site is empty, and the other one has data but takes no writes; promote that one'
    : 'the other site is empty and takes no writes; promote this one';
}

/** A promotion first takes all that the other site can still give. */
function getsCloser({ isDirect, promotingMs, troubleMs, cannotStore }: Situation, next: Decision): boolean {
  const isInTime = promotingMs < PROMOTION_WAIT_MS;
  const mayReconnect = (problem: Wait): boolean => problem.state === 'Disconnected' && troubleMs < FAILING_AFTER_MS;
  if (next.type !== 'follow') return isInTime && (next.type === 'copy' || (next.type === 'wait' && mayReconnect(next)));
  const pages = [...next.pages.values()];
  const hasEntries = pages.some(({ payloads }) => payloads.length > 0);
  if (!isDirect) return hasEntries && (!cannotStore || isInTime);
  const mayHandOver = next.problem
    ? mayReconnect(next.problem)
    : pages.every(({ behindMs }) => behindMs <= SWITCHOVER_LAG_MS_MAX);
  return isInTime && (hasEntries || mayHandOver);
}

function accept({ site, own }: Situation, rest: Omit<PrimarySite, 'site' | 'cluster'>, because: string): Decision {
  return { type: 'record', record: { ...rest, site, cluster: own.state.cluster }, because };
}

function handOver({ history, epoch }: PrimarySite, site: string): Decision {
  return { type: 'record', record: { history, epoch: epoch + 1, site, cluster: null }, because: `site ${site} takes over` };
}

function stepDown({ own, newHistory }: Situation, because: string): Decision {
  const record = { history: newHistory, epoch: own.state.record?.epoch ?? 0, site: null, cluster: null };
  return { type: 'record', record, because };
}

function wait(state: LinkReport['state'], message?: string): Wait {
  return { type: 'wait', state, message };
}
