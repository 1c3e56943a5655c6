/** What the record of one shard says about its role (rule S28). */
import type { LinkReport, SiteState } from '../../api/site-calls.ts';

export type Role = NonNullable<LinkReport['role']>;

export function isPrimary({ record, cluster }: SiteState): boolean {
  return record?.cluster?.id === cluster.id;
}

/** Whether it has stopped writing in favour of a site that hasn't accepted yet. */
export function isHandedOver({ record }: SiteState): boolean {
  return record !== null && record.site !== null && record.cluster === null;
}

/** After a recovery, the record is outdated until the site's own link has renewed it. */
export function isSource(state: SiteState): boolean {
  return isHandedOver(state) || (isPrimary(state) && state.record?.cluster?.generation === state.cluster.generation);
}

export function roleOf(state: SiteState): Role {
  const { record, isEmpty } = state;
  if (record === null || isPrimary(state)) return 'Primary';
  return record.site === null && !record.isCopying && !isEmpty ? 'Fenced' : 'Standby';
}
