/** The queries of the console. They read what the commands of the plugin read, with the same permissions. */
import * as z from 'zod';
import {
  backupSpecSchema,
  backupStatusSchema,
  scheduledBackupSpecSchema,
  scheduledBackupStatusSchema,
} from '../../api/backup.ts';
import { parseStatus } from '../../api/storage-cluster.ts';
import type { KubernetesObject, Resource, StoredStorageCluster } from '../../system/kubernetes/api.ts';
import { BACKUPS, SCHEDULED_BACKUPS } from '../../system/kubernetes/resources.ts';
import { DATABASES_MAX } from '../../base/databases.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { Access } from '../inspect/access.ts';
import { MissingPermissionError } from '../inspect/rights.ts';
import { currentViews } from '../inspect/current-view.ts';
import { summary } from '../inspect/view/explain-text.ts';
import { HttpError } from './http-error.ts';
import { listEtcdKeys, listObjects } from './interface-data.ts';
import { CONSOLE_LIMITS } from './limits.ts';
import { findKeys, slowCommands } from './member-data.ts';
import type { Views } from './views.ts';
import { explain } from '../inspect/explain.ts';
import { shardOfMember } from '../../operator/render/names.ts';
import { membersOf } from '../inspect/look.ts';

/** Names become parts of paths on the API server, so `..` must not pass. */
const objectName = z.string().regex(/^[a-z0-9][-a-z0-9]{0,62}$/, 'must consist of lower-case letters, digits and hyphens');

const parametersSchema = z.object({
  namespace: objectName.optional(),
  cluster: objectName.optional(),
  pattern: z.string().max(1024).default('*'),
  database: z.coerce
    .number()
    .int()
    .min(0)
    .max(DATABASES_MAX - 1)
    .default(0),
  cursor: z
    .string()
    .regex(/^\d{1,20}$/)
    .default('0'),
  bucket: z
    .string()
    .regex(/^[a-z0-9][-.a-z0-9]{2,62}$/, 'must be the name of a bucket')
    .optional(),
  prefix: z.string().max(1024).default(''),
  after: z.string().optional(),
});

type ClusterQuery = (access: Access, stored: StoredStorageCluster, parameters: z.output<typeof parametersSchema>) => unknown;

const CLUSTER_QUERIES = new Map<string, ClusterQuery>([
  ['cluster', async (access, stored) => (await currentViews(access, [stored], access.clock.wallMs()))[0]],
  ['members', members],
  ['plan', plan],
  ['slow', slowCommands],
  ['keys', findKeys],
  ['objects', listObjects],
  ['etcd', listEtcdKeys],
  ['backups', backups],
]);

export async function answerQuery(user: Access, name: string, search: URLSearchParams): Promise<unknown> {
  const parsed = parametersSchema.safeParse(Object.fromEntries(search));
  if (!parsed.success)
    throw new HttpError(400, parsed.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`).join('; '));
  const { namespace, cluster } = parsed.data;
  if (name === 'clusters') return clusters(user, namespace ?? null);
  const query = CLUSTER_QUERIES.get(name);
  if (query === undefined) throw new HttpError(404, 'not found');
  if (namespace === undefined || cluster === undefined) throw new HttpError(400, 'namespace and cluster are required');
  const access = user.inNamespace(namespace);
  return query(access, await access.cluster(cluster), parsed.data);
}

/** Users who may not list all namespaces get their default one. */
async function clusters(access: Access, namespace: string | null): Promise<Views['clusters']> {
  try {
    const found = await access.clusters(namespace);
    return { namespace, clusters: await currentViews(access, found, access.clock.wallMs()) };
  } catch (error) {
    if (namespace === null && error instanceof MissingPermissionError) return clusters(access, access.namespace);
    throw error;
  }
}

async function members(access: Access, stored: StoredStorageCluster): Promise<Views['members']> {
  return (await membersOf(access, stored, access.clock.wallMs())).map(({ row, status }) => ({
    ...row,
    dataBytesMax: status?.dataBytesMax ?? null,
    volume:
      status?.diskTotalBytes && status.diskFreeBytes !== null
        ? { usedBytes: status.diskTotalBytes - status.diskFreeBytes, bytes: status.diskTotalBytes }
        : null,
    objects: status?.objects,
    etcd: status?.etcd,
    shard: shardOfMember(row.cluster, row.name) ?? 0,
    memory: status?.memory ?? null,
    history: status?.writeGaps ? { sinceMs: Date.parse(status.startedAt), gaps: status.writeGaps } : null,
  }));
}

async function plan(access: Access, stored: StoredStorageCluster): Promise<Views['plan']> {
  const view = await explain(access, stored, access.clock.wallMs());
  return { ...view, summary: summary(view) };
}

const backupRow = z
  .object({ spec: backupSpecSchema, status: backupStatusSchema.optional() })
  .transform(({ spec, status }) => ({ ...spec, ...status }));
const scheduleRow = z
  .object({ spec: scheduledBackupSpecSchema, status: scheduledBackupStatusSchema.optional() })
  .transform(({ spec, status }) => ({ ...spec, ...status }));

async function backups(access: Access, stored: StoredStorageCluster): Promise<Views['backups']> {
  const status = parseStatus(stored.status);
  return {
    archive: status.ok ? status.value.backup : undefined,
    backups: await newestOf(access, stored, BACKUPS, backupRow),
    schedules: await newestOf(access, stored, SCHEDULED_BACKUPS, scheduleRow),
  };
}

/** The objects that belong to a cluster, or the permission that is missing. */
async function newestOf<Row extends { readonly cluster: string }>(
  access: Access,
  { metadata }: StoredStorageCluster,
  resource: Resource<KubernetesObject>,
  schema: z.ZodType<Row>,
): Promise<Result<readonly (Row & { readonly name: string })[], string>> {
  try {
    const rows = (await access.all(resource, access.namespace))
      .toSorted((left, right) => (right.metadata.creationTimestamp ?? '').localeCompare(left.metadata.creationTimestamp ?? ''))
      .map((object) => ({ ...schema.parse(object), name: object.metadata.name }));
    return succeed(rows.filter(({ cluster }) => cluster === metadata.name).slice(0, CONSOLE_LIMITS.rowsMax));
  } catch (error) {
    if (error instanceof MissingPermissionError) return refuse(error.message);
    throw error;
  }
}
