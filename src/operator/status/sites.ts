/** `status.sites`, from the report of the cluster's link. Without a report, a standby never counts as following (S20). */
import { CONFIRMATION_CHARACTERS_MAX } from '../../api/confirmation-fields.ts';
import type { ConfirmationStatus } from '../../api/confirmation-fields.ts';
import type { LinkReport } from '../../api/site-calls.ts';
import type { SitesStatus } from '../../api/site-fields.ts';
import { ANNOTATIONS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { timestampOf } from '../../system/kubernetes/time.ts';
import { mayHibernate } from '../plan/volumes/claim-deletion.ts';
import { inState, recordedConfirmations } from '../plan/confirmations.ts';
import type { Facts } from '../plan/facts.ts';
import { awaitsLastWrites } from '../plan/backups/last-writes.ts';
import { hashOf } from '../render/applied.ts';
import { truncate } from './text.ts';
import type { Shard } from '../shard.ts';

/** How long the link may be without an answer, as during a restart. */
export const LINK_SILENT_MS_MAX = 120_000;
const MESSAGE_CHARACTERS_MAX = 1024;

const exactTime = (timeMs: number | undefined): string | undefined => (timeMs ? new Date(timeMs).toISOString() : undefined);

export function sitesStatusOf(facts: Facts, nowMs: number): { readonly sites?: SitesStatus } {
  const { cluster, observation, configuration, leader } = facts;
  const previous = cluster.status?.sites;
  const is = (state: SitesStatus['state'], message: string | undefined, rest: Partial<SitesStatus> = {}) => {
    const since = previous?.state === state ? previous.since : timestampOf(nowMs);
    const fields = { state, since, message: message && truncate(message, MESSAGE_CHARACTERS_MAX), ...rest };
    return { sites: { state, ...Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) } };
  };
  if (facts.shard.number > 0) return {};
  if (cluster.spec.sites === undefined) {
    const message = 'this cluster is a standby and takes no writes; set spec.sites again, and promote it before you remove that';
    return leader?.status.isStandby === true ? is('Failing', message, { role: 'Standby' }) : {};
  }
  if ((mayHibernate(facts) && !awaitsLastWrites(observation)) || configuration === null)
    return is('Stopped', 'the cluster is not running');
  const { link } = observation;
  if (link?.ok !== true) {
    const silentMs = previous?.state === 'Starting' ? nowMs - Date.parse(previous.since ?? '') : 0;
    const isOverdue = previous?.state === 'Failing' || silentMs >= LINK_SILENT_MS_MAX;
    return is(isOverdue ? 'Failing' : 'Starting', link?.reason ?? 'the link has not started yet');
  }
  const { role, state, lagMs, lagBytes, throughMs, lostAfterMs, confirmation } = link.value;
  return is(
    state,
    [link.value.message, adviceFor(cluster, link.value)].filter((text) => text !== undefined).join('; ') || undefined,
    {
      role,
      lagSeconds: lagMs === undefined ? undefined : Math.max(1, Math.ceil(lagMs / 1000)),
      lagBytes,
      completeThrough: state === 'Connected' ? undefined : exactTime(throughMs),
      lostAfter: exactTime(lostAfterMs),
      confirmation,
    },
  );
}

function adviceFor({ metadata, spec }: StorageCluster, { role, state, confirmation, throughMs }: LinkReport): string | undefined {
  if (role === undefined || role === 'Primary' || confirmation === undefined) return undefined;
  const { namespace, name } = metadata;
  const confirm = (annotation: string): string =>
    `kubectl -n ${namespace} annotate stc ${name} --overwrite ${annotation}=${confirmation}`;
  const discard = `to replace the data of this site with that of the primary, run ${confirm(ANNOTATIONS.discardSiteData)}`;
  if (spec.sites?.primary !== spec.sites?.self) return state === 'Diverged' ? discard : undefined;
  if (state === 'Diverged') return `set spec.sites.primary to the other site, and ${discard}`;
  if (state !== 'Disconnected' && state !== 'Failing') return undefined;
  const through = exactTime(throughMs);
  const loss = through === undefined ? 'all writes of the other site' : `the writes after ${through}`;
  return `if the primary is lost for good, accept that ${loss} may be lost, and run ${confirm(ANNOTATIONS.promoteSite)}`;
}

/** The link decides when they expire. While it doesn't tell, they count as armed, unless they had expired before. */
export function siteConfirmationsOf(shard: Shard, sites: SitesStatus | undefined, nowMs: number): readonly ConfirmationStatus[] {
  return [ANNOTATIONS.promoteSite, ANNOTATIONS.discardSiteData].flatMap((annotation) => {
    const value = shard.cluster.metadata.annotations?.[annotation]?.slice(0, CONFIRMATION_CHARACTERS_MAX);
    if (sites === undefined || !value) return [];
    const before = recordedConfirmations(shard, annotation).find((each) => each.value === value);
    const isArmed = sites.confirmation === undefined ? before?.state !== 'Expired' : sites.confirmation === value;
    return inState({ annotation, value, shard: 0 }, isArmed ? 'Armed' : 'Expired', before, nowMs);
  });
}

/** For the conditions Ready and Degraded. A primary works without its standby, so only the standby reports a broken connection. */
export function siteFailure(sites: SitesStatus | undefined): string | null {
  if (sites === undefined) return null;
  const { role, state, message = '' } = sites;
  const isCutOff = state === 'Disconnected' && role !== 'Primary';
  return isCutOff || ['Failing', 'Diverged', 'TwoPrimaries'].includes(state) ? `This site is ${state}: ${message}` : null;
}

/** What is missing until the cluster has the role that its spec names; null if nothing is. */
export function unfinishedRole({ spec }: StorageCluster, sites: SitesStatus | undefined): string | null {
  if (spec.sites === undefined || sites === undefined) return null;
  const wanted = spec.sites.primary === spec.sites.self ? 'Primary' : 'Standby';
  const isSettled = sites.role === wanted && (wanted === 'Primary' || sites.state === 'Connected');
  return isSettled ? null : `Waiting for this site to be the ${wanted.toLowerCase()}: ${sites.message ?? sites.state}.`;
}

/** Kubernetes has no event for the moment when the link has carried out its orders. */
export function isChangingRole(
  { metadata: { annotations = {} }, spec }: StorageCluster,
  sites: SitesStatus | undefined,
): boolean {
  if (spec.sites === undefined || sites === undefined) return false;
  const values = [annotations[ANNOTATIONS.promoteSite], annotations[ANNOTATIONS.discardSiteData]];
  const isConfirmed = sites.confirmation !== undefined && values.includes(sites.confirmation);
  const isOrdered =
    (sites.role === 'Primary') !== (spec.sites.primary === spec.sites.self) && ['Connected', 'ArchiveOnly'].includes(sites.state);
  return isConfirmed || isOrdered || ['Starting', 'Copying', 'SwitchingOver'].includes(sites.state);
}

export function differsOnlyInLag(before: SitesStatus, next: SitesStatus | undefined): boolean {
  const withoutLag = (sites: SitesStatus): string => hashOf({ ...sites, lagSeconds: 0, lagBytes: 0, completeThrough: '' });
  return next !== undefined && withoutLag(before) === withoutLag(next);
}
