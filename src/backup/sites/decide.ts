/** Decides the next step of a link from what it has just read (rule S28). No I/O, no clock. */
import type { Greeting, LinkReport, Page, SiteAnswer, SiteState } from '../../api/site-calls.ts';
import type { PrimarySite } from '../../base/primary-site.ts';
import { continues, historyName } from '../../store/site-history.ts';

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

export interface Situation {
  readonly site: string;
  /** Null until the operator has called. */
  readonly orders: Orders | null;
  readonly own: SiteAnswer;
  /** The other site, or why it can't be reached. */
  readonly peer: Greeting | string;
  /** Its entries after our state; null if it doesn't have them. */
  readonly page: Page | null;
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

export type Decision =
  | { readonly type: 'record'; readonly record: PrimarySite; readonly because: string }
  | { readonly type: 'follow'; readonly page: Page }
  | { readonly type: 'copy' }
  | ({ readonly type: 'wait' } & Pick<LinkReport, 'state' | 'message'>);

export function isPrimary({ record, cluster }: SiteState): boolean {
  return record?.cluster?.id === cluster.id;
}

/** Whether it has stopped writing in favour of a site that hasn't accepted yet. */
export function isHandedOver({ record }: SiteState): boolean {
  return record !== null && record.site !== null && record.cluster === null;
}

export function roleOf(state: SiteState): NonNullable<LinkReport['role']> {
  const { record, isEmpty } = state;
  if (record === null || isPrimary(state)) return 'Primary';
  return record.site === null && !record.isCopying && !isEmpty ? 'Fenced' : 'Standby';
}

export function wishOf(site: string, orders: Orders | null): Greeting['wants'] {
  if (orders?.primary !== site) return 'nothing';
  return orders.mayPromote ? 'promotion' : 'switchover';
}

/** Whether a copy of the source may replace our data: it provably loses nothing, or a person has accepted the loss. */
export function mayReplace(own: SiteState, source: SiteState, orders: Orders | null): boolean {
  if (own.record === null || isPrimary(own) || !isSource(source)) return false;
  return own.record.isCopying === true || own.isEmpty || continues(source, own) || orders?.mayDiscard === true;
}

/** After a recovery, the record is outdated until the site's own link has renewed it. */
function isSource(state: SiteState): boolean {
  return isHandedOver(state) || (isPrimary(state) && state.record?.cluster?.generation === state.cluster.generation);
}

/** Why this site can't hold the data of the source; null if it can. */
export function misfitOf({ dataBytesMax, featureLevelMax }: SiteAnswer, source: SiteState): string | null {
  if (source.obstacle !== null) return `cannot follow the other site, because ${source.obstacle}`;
  if (source.featureLevel > featureLevelMax)
    return `the other site has feature level ${source.featureLevel}, but this version supports only ${featureLevelMax}; raise spec.version`;
  if (source.dataBytes > DATA_SLACK * dataBytesMax)
    return `the other site has ${source.dataBytes} bytes of data, but the limit here is ${dataBytesMax}; raise the memory limit or spec.limits.dataBytesMax`;
  return null;
}

export function decide(situation: Situation): Decision {
  const { site, own, peer } = situation;
  const { record, obstacle } = own.state;
  if (obstacle !== null) return wait('Failing', `this cluster cannot be one of two sites, because ${obstacle}`);
  if (typeof peer !== 'string' && peer.site === site)
    return wait('Failing', `the other site is also named ${site}; check spec.sites.self and spec.sites.peer`);
  // With the record of the primary, this cluster would take writes, too.
  if (typeof peer !== 'string' && peer.state.cluster.id === own.state.cluster.id)
    return wait('Failing', 'the other site has the same cluster ID; check spec.sites.peer and spec.adoptClusterId');
  if (record === null) return firstRole(situation);
  return isPrimary(own.state) ? asPrimary(situation, record) : asStandby(situation, record);
}

function firstRole(situation: Situation): Decision {
  const { site, orders, own, peer, newHistory } = situation;
  if (orders === null) return wait('Starting', 'waiting for the operator');
  if (orders.primary !== site) return stepDown(situation, 'spec.sites.primary names the other site');
  // A person chose this data, even if it is empty. With its old epoch, it still fences an earlier primary, and yields to a later one.
  if (orders.restoredEpoch !== undefined)
    return accept(situation, { history: newHistory, epoch: orders.restoredEpoch }, 'this primary was restored in place');
  // A primary that was lost and created again must not hide the data that its standby has.
  if (own.state.isEmpty && typeof peer !== 'string' && peer.state.record !== null && !peer.state.isEmpty)
    return stepDown(situation, 'this cluster is empty, and the other site has data');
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
  if (typeof peer === 'string') return wait('Disconnected', peer);
  if (peer.lagMs === null || historyName(peer.state.record) !== historyName(record))
    return wait('Disconnected', `site ${peer.site} does not follow this one; see its status`);
  const isAgreed = peer.wants === 'promotion' || (peer.wants === 'switchover' && successor === peer.site);
  if (isAgreed && peer.lagMs <= SWITCHOVER_LAG_MS_MAX) return handOver(record, peer.site);
  if (isAgreed) return wait('SwitchingOver', `waiting for site ${peer.site} to catch up`);
  if (successor === null) return wait('Connected');
  if (successor !== peer.site) return wait('Failing', `spec.sites.primary is ${successor}, but the other site is ${peer.site}`);
  return wait('SwitchingOver', `set spec.sites.primary to ${successor} in that site, too`);
}

function asStandby(situation: Situation, record: PrimarySite): Decision {
  const { site, orders, own, peer } = situation;
  const wants = wishOf(site, orders);
  // If the switchover was cancelled too late, this site has to accept, so that it can hand back.
  const isWanted = wants !== 'nothing' || (typeof peer !== 'string' && peer.wants !== 'nothing');
  if (isHandedOver(own.state) && record.site === site && isWanted)
    return accept(situation, { history: record.history, epoch: record.epoch + 1 }, 'the other site has handed over');
  const next = following(situation);
  if (wants !== 'promotion' || getsCloser(situation, next)) return next;
  const { newHistory, nowMs, throughMs } = situation;
  const epoch = Math.max(nowMs, record.epoch + 1, typeof peer === 'string' ? 0 : (peer.state.record?.epoch ?? 0) + 1);
  return accept(situation, { history: newHistory, epoch, lostAfterMs: throughMs }, 'a person has confirmed the promotion');
}

function following({ own, orders, peer, page, isDirect }: Situation): Decision {
  if (typeof peer === 'string') return wait('Disconnected', peer);
  const misfit = misfitOf(own, peer.state);
  if (misfit !== null) return wait('Failing', misfit);
  if (page && page.payloads.length === 0 && page.behindMs > SILENCE_MS_MAX[isDirect ? 'direct' : 'archive'])
    return wait(
      'Disconnected',
      isDirect ? 'the members of the other site have no leader' : 'the other site has stopped archiving',
    );
  if (page) return { type: 'follow', page };
  if (peer.state.stateHash === own.state.stateHash || !isSource(peer.state))
    return wait(isHandedOver(own.state) ? 'SwitchingOver' : 'Disconnected', noPrimaryText(own.state, peer.state));
  if (mayReplace(own.state, peer.state, orders)) return { type: 'copy' };
  if (historyName(own.state.record) === historyName(peer.state.record))
    return wait('Diverged', 'the other site may lack writes that it had sent here');
  const { lostAfterMs } = peer.state.record ?? {};
  const which = lostAfterMs === undefined ? 'the data' : `the writes after ${new Date(lostAfterMs).toISOString()}`;
  return wait('Diverged', `the primary may lack ${which} of this site`);
}

function silentRivalText({ timeMs }: SiteState): string {
  return `the other site also took writes, the last one at ${new Date(timeMs).toISOString()}, and has stopped archiving; keep clients away from it`;
}

/** After a primary was created again, its spec names the site that must not be promoted. */
function noPrimaryText(own: SiteState, other: SiteState): string {
  if (roleOf(other) === 'Primary' || isHandedOver(other) || own.isEmpty === other.isEmpty)
    return 'the other site is not a primary';
  return own.isEmpty
    ? 'this site is empty, and the other one has data but takes no writes; promote that one'
    : 'the other site is empty and takes no writes; promote this one';
}

/** A promotion first takes all that the other site can still give. */
function getsCloser({ isDirect, promotingMs, troubleMs, cannotStore }: Situation, next: Decision): boolean {
  const mayReconnect = next.type === 'wait' && next.state === 'Disconnected' && troubleMs < FAILING_AFTER_MS;
  if (next.type !== 'follow') return (next.type === 'copy' || mayReconnect) && promotingMs < PROMOTION_WAIT_MS;
  const { payloads, behindMs } = next.page;
  if (!isDirect) return payloads.length > 0 && (!cannotStore || promotingMs < PROMOTION_WAIT_MS);
  return promotingMs < PROMOTION_WAIT_MS && (payloads.length > 0 || behindMs <= SWITCHOVER_LAG_MS_MAX);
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

function wait(state: LinkReport['state'], message?: string): Decision {
  return { type: 'wait', state, message };
}
