/** `kubectl quorate events`: the events of a cluster and its child objects, newest last. */
import type { KubernetesObject, ObjectReference } from '../../../system/kubernetes/objects.ts';
import { memberOfClaim, shardOfMember } from '../../../operator/render/names.ts';
import type { Paint } from './paint.ts';
import { since } from './time.ts';
import { table } from './layout.ts';

/** An event of events.k8s.io/v1. Those written through the older core/v1 API have times and counts in the `deprecated` fields. */
export type SeenEvent = KubernetesObject & {
  readonly eventTime?: string | null | undefined;
  readonly reason?: string | undefined;
  readonly note?: string | undefined;
  readonly type?: string | undefined;
  readonly regarding?: ObjectReference | undefined;
  readonly reportingController?: string | undefined;
  readonly series?: { readonly count: number; readonly lastObservedTime: string } | null | undefined;
  readonly deprecatedCount?: number | undefined;
  readonly deprecatedLastTimestamp?: string | null | undefined;
};

/** What `-o json` and `-o yaml` print: fields are added, never renamed. */
export interface EventRow {
  /** RFC 3339; null if the event has no time. */
  readonly lastSeen: string | null;
  readonly type: string;
  readonly reason: string;
  readonly object: string;
  readonly count: number;
  readonly note: string;
}

/** Events of the StorageCluster `name`, its pods, claims and other children, sorted by the time they were last seen. */
export function eventRows(events: readonly SeenEvent[], name: string): readonly EventRow[] {
  return events
    .filter(({ regarding }) => regarding !== undefined && isAbout(regarding, name))
    .map(rowOf)
    .sort((left, right) => timeOf(left) - timeOf(right));
}

/** Matches by name, because events have no labels. `orders-shard-0-1` belongs to `orders`, `orders-shard-0-1-backup` does not. */
function isAbout({ kind, name = '' }: ObjectReference, cluster: string): boolean {
  switch (kind) {
    case 'Pod':
      return shardOfMember(cluster, name) !== null;
    case 'PersistentVolumeClaim':
      return shardOfMember(cluster, memberOfClaim(name)) !== null;
    case 'StorageCluster':
    case 'Service':
    case 'PodDisruptionBudget':
      return name === cluster || (kind !== 'StorageCluster' && isChild(cluster, name));
    case 'StatefulSet':
      return isChild(cluster, name);
    case undefined:
    default:
      return false;
  }
}

function isChild(cluster: string, name: string): boolean {
  return name.startsWith(cluster) && /^-(shard-\d+|leader|members)$/.test(name.slice(cluster.length));
}

function rowOf(event: SeenEvent): EventRow {
  const { regarding, series } = event;
  return {
    lastSeen:
      series?.lastObservedTime ?? event.deprecatedLastTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp ?? null,
    type: event.type ?? 'Normal',
    reason: event.reason ?? '',
    object: `${regarding?.kind ?? ''}/${regarding?.name ?? ''}`,
    count: series?.count ?? event.deprecatedCount ?? 1,
    note: event.note ?? '',
  };
}

function timeOf({ lastSeen }: EventRow): number {
  const atMs = Date.parse(lastSeen ?? '');
  return Number.isNaN(atMs) ? 0 : atMs;
}

export function eventsTable(rows: readonly EventRow[], paint: Paint, nowMs: number): string {
  if (rows.length === 0) return 'No events. By default, Kubernetes keeps events for one hour.\n';
  const header = ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'COUNT', 'MESSAGE'];
  const cells = rows.map((row) => [
    { text: since(row.lastSeen, nowMs) },
    { text: row.type, meaning: row.type === 'Warning' ? ('warning' as const) : undefined },
    { text: row.reason, meaning: 'strong' as const },
    { text: row.object },
    { text: String(row.count) },
    { text: row.note.replaceAll(/\s*\n\s*/g, ' ') },
  ]);
  return `${table(header, cells, paint).join('\n')}\n`;
}
