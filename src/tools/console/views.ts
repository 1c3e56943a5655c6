/** What the console's server sends to its page. */
import type { BackupStatus, ScheduledBackupSpec, ScheduledBackupStatus } from '../../api/backup.ts';
import type { WriteGap } from '../../api/node-status.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import type { Result } from '../../base/result.ts';
import type { ClusterView } from '../inspect/view/cluster-view.ts';
import type { ExplainView } from '../inspect/view/explain-text.ts';
import type { MemberRow } from '../inspect/view/members-table.ts';
import type { NodeStatus } from '../../api/node-status.ts';

/** `local`: the page signs in with the key in its link. `shared`: with a Kubernetes token. */
export type ConsoleMode = 'local' | 'shared';

export interface KeyRow {
  readonly name: string;
  readonly type: string;
  /** Null: it never expires. */
  readonly ttlMs: number | null;
  readonly bytes: number;
}

/** A bucket, a folder or an object. */
export interface ObjectRow {
  readonly name: string;
  readonly bytes?: number;
  /** RFC 3339. */
  readonly modifiedAt?: string | undefined;
  /** The search that lists its content. */
  readonly opens?: Readonly<Record<'bucket' | 'prefix', string>>;
}

export interface EtcdKeyRow {
  readonly name: string;
  readonly version: number;
  /** Of its last change. */
  readonly revision: number;
  readonly lease: string | null;
}

export interface SlowRow {
  readonly member: string;
  readonly atMs: number;
  readonly durationMs: number;
  readonly command: string;
  readonly client: string;
}

export interface LiveMember extends MemberRow, Pick<NodeStatus, 'objects' | 'etcd'> {
  readonly shard: number;
  readonly volume: { readonly usedBytes: number; readonly bytes: number } | null;
  readonly dataBytesMax: number | null;
  /** What uses the memory besides the data. Null if the member did not report that. */
  readonly memory: NonNullable<NodeStatus['memory']> | null;
  /** Null if the member did not report its gaps. */
  readonly history: { readonly sinceMs: number; readonly gaps: readonly WriteGap[] } | null;
}

export type BackupRow = BackupStatus & { readonly name: string };
export type ScheduleRow = ScheduledBackupSpec & ScheduledBackupStatus & { readonly name: string };

/** The response to `GET /api/<name>`, by name. */
export interface Views {
  /** `key` replaces the single-use key with which the browser was opened. */
  readonly session: { readonly user: string; readonly key?: string };
  /** `namespace` is null if the list covers all namespaces. */
  readonly clusters: { readonly namespace: string | null; readonly clusters: readonly ClusterView[] };
  readonly cluster: ClusterView;
  readonly members: readonly LiveMember[];
  readonly plan: ExplainView & { readonly summary: string };
  readonly slow: { readonly commands: readonly SlowRow[]; readonly problems: readonly string[] };
  /** `cursor` is null at the end of the search. */
  readonly keys: { readonly keys: readonly KeyRow[]; readonly cursor: string | null };
  readonly objects: { readonly rows: readonly ObjectRow[]; readonly cursor: string | null };
  readonly etcd: { readonly rows: readonly EtcdKeyRow[]; readonly cursor: string | null };
  readonly backups: {
    readonly archive: StorageClusterStatus['backup'];
    readonly backups: Result<readonly BackupRow[], string>;
    readonly schedules: Result<readonly ScheduleRow[], string>;
  };
}
