/**
 * The settings of a storage node: a YAML file for a node run by hand, environment variables in a pod. The StorageCluster uses the same
 * keys for the same limits.
 */
import * as z from 'zod';
import { PROTOCOL_NAMES } from '../base/protocol-name.ts';
import { MASTER_NAME_LIST, PORTS, READ_MODES, REPLICAS_TO_ACK_MAX, SHARDS_MAX } from './constants.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../base/databases.ts';
import { evictionSettings } from './eviction-field.ts';
import type { DeepReadonly } from './schema.ts';
import { logLevel, descriptionsOf, port, wholeNumber } from './settings.ts';
import { zoneName } from './zones.ts';

/** A lower size, or rate per second, was probably meant in another unit. */
const BYTES_MIN = 64 * 1024;
/** Node.js alone needs about this much. */
const MEMORY_BYTES_MIN = 64 * 1024 * 1024;

/** docs/reference/limits.md describes what happens at each limit. Defaults are derived from the memory limit. */
const limits = z.strictObject({
  clientsMax: wholeNumber(1).describe('client connections'),
  clientUnreadBytesMax: wholeNumber(BYTES_MIN).describe('bytes of replies that one client has not read'),
  unreadBytesMax: wholeNumber(BYTES_MIN).describe('bytes of replies that all clients together have not read'),
  uncommittedBytesMax: wholeNumber(BYTES_MIN).describe('bytes of writes that are not committed yet'),
  entryBytesMax: wholeNumber(1).describe('bytes above which a log entry is split into parts'),
  requestsMax: wholeNumber(1).describe('commands that have no reply yet'),
  requestBytesMax: wholeNumber(BYTES_MIN).describe('bytes of the commands that have no reply yet'),
  dataBytesMax: wholeNumber(0)
    .refine((bytes) => bytes === 0 || bytes >= BYTES_MIN)
    .describe(`bytes of keys and values: at least ${BYTES_MIN}, or 0 for what the volume holds, even with eviction`),
  cacheBytesMax: wholeNumber(BYTES_MIN).describe('bytes of pages in memory'),
  segmentBytes: wholeNumber(BYTES_MIN).describe('bytes of one segment of the log'),
  snapshotLogBytes: wholeNumber(1).describe('bytes of log after which a checkpoint is written'),
  logMemoryBytesMax: wholeNumber(BYTES_MIN).describe('bytes of the log that stay in memory'),
  keptLogBytesMax: wholeNumber(0).describe('bytes of the log that stay on disk for members, archivers and links that are behind'),
  writeBytesPerSecondMin: wholeNumber(1).describe(
    'bytes of writes per second that a leader with enough disk space accepts while a member catches up',
  ),
  trailingEntries: wholeNumber(0).describe('log entries kept after a checkpoint'),
  trailingBytesMax: wholeNumber(0).describe('bytes of the log entries kept after a checkpoint'),
  snapshotBytesPerSecond: wholeNumber(BYTES_MIN).describe(
    'bytes of pages or snapshots that a member sends per second, to all members together',
  ),
  scriptMsMax: wholeNumber(100).describe('milliseconds after which a script is stopped and undone'),
  scrubBytesPerSecond: wholeNumber(BYTES_MIN).describe('bytes of the disk that are checked for damage per second'),
  chunkScrubBytesPerSecond: wholeNumber(BYTES_MIN).describe('bytes of objects that are checked for damage per second'),
  garbageGraceMs: wholeNumber(1000).describe('milliseconds for which the content of a deleted object stays on disk'),
  slowClientGraceMs: wholeNumber(100).describe('milliseconds for which an S3 client may transfer less than 4 KiB per second'),
});
/** With their defaults, except for `dataBytesMax`, whose default changes while the member runs (member/volume/capacity.ts). */
export type NodeLimits = Readonly<Omit<z.output<typeof limits>, 'dataBytesMax'> & { dataBytesMax?: number | undefined }>;

const file = () => z.string().min(1);

const peer = z.strictObject({
  name: z.string().min(1),
  host: z.string().min(1),
  port: wholeNumber(0, 65_535),
  zone: zoneName.optional(),
  /** If it differs from this member's. */
  clusterPort: wholeNumber(1, 65_535).optional(),
  chunkPort: wholeNumber(1, 65_535).optional(),
  etcdPort: wholeNumber(1, 65_535).optional(),
  clientPort: wholeNumber(1, 65_535).optional(),
  sentinelPort: wholeNumber(1, 65_535).optional(),
  replicaPort: wholeNumber(1, 65_535).optional(),
});

export const nodeSettings = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/)
    .describe('name of the member, which must not change: at most 63 lower-case letters, digits and `-`'),
  dataFolder: file().describe('data folder, for this member only, such as /var/lib/quorate'),
  shard: wholeNumber(0, SHARDS_MAX - 1)
    .default(0)
    .describe('number of the shard that the member belongs to, which must not change'),
  host: z.string().min(1).default('127.0.0.1').describe('address to listen on'),
  clientPort: port(PORTS.client, 'Redis clients'),
  clusterPort: wholeNumber(1, 65_535)
    .optional()
    .describe('port for clients of Redis Cluster, 1 to 65535; omit it to accept only plain clients'),
  sentinelPort: wholeNumber(1, 65_535)
    .optional()
    .describe('port for Sentinel clients, 1 to 65535; omit it to run without this protocol'),
  replicaPort: wholeNumber(1, 65_535)
    .optional()
    .describe(`port on which Sentinel clients read from this member as a replica; ${PORTS.replica} by default with sentinelPort`),
  sentinelMasterNames: z
    .string()
    .regex(MASTER_NAME_LIST)
    .optional()
    .describe('names of the master for Sentinel clients, separated by commas; mymaster by default'),
  peerPort: port(PORTS.peer, 'the other members'),
  httpPort: port(PORTS.http, 'status, metrics and admin calls'),
  s3Port: wholeNumber(1, 65_535).optional().describe('port for the S3 API, 1 to 65535; omit it to run without this API'),
  chunkPort: wholeNumber(1, 65_535)
    .optional()
    .describe(
      `port for the content of objects; ${PORTS.chunk} by default with s3Port; shards other than 0 store content only if it is set`,
    ),
  etcdPort: wholeNumber(1, 65_535).optional().describe('port for the etcd API, 1 to 65535; omit it to run without this API'),
  etcdClientCaFile: file()
    .optional()
    .describe('file with the CAs whose client certificates log in to the etcd API; requires tlsFolder and a client password'),
  peers: z
    .union([
      z
        .array(peer)
        .min(1)
        .max(16 * SHARDS_MAX),
      z.string().includes('{name}'),
    ])
    .describe('addresses of all members: a list of {name, host, port} with an optional zone, or one host name with {name} in it'),
  peerSecretFile: file().describe('file with the secret that members share'),
  adminTokenFile: file().describe('file with the token for admin calls'),
  clientPasswordFile: file().optional().describe('file with the client password; omit it to accept clients without a password'),
  tlsFolder: file()
    .optional()
    .describe('folder with tls.crt, tls.key, ca.crt and optionally modes.yaml; omit it to run without TLS'),
  memberTlsFolder: file()
    .optional()
    .describe('like tlsFolder, but only between members, with a certificate for the name of the member instead of its host'),
  clientCaFile: file().optional().describe('file with the CAs of the certificates of Redis clients; requires tlsFolder'),
  clientCertificates: z
    .enum(['Optional', 'Required', 'RequiredExceptLocal'])
    .optional()
    .describe(
      'with clientCaFile: Optional (the default), Required, or RequiredExceptLocal, which exempts clients that connect from and to the same loopback address',
    ),
  usersFile: file().optional().describe('file with further users, in the format of a Redis ACL file; requires a client password'),
  logLevel,
  protocol: z
    .enum(PROTOCOL_NAMES)
    .default('Raft')
    .describe(`protocol with which the cluster is created: ${PROTOCOL_NAMES.join(', ')}; afterwards, the data folder decides`),
  minReplicasToAck: wholeNumber(0, REPLICAS_TO_ACK_MAX)
    .default(0)
    .describe('with PrimaryReplica: replicas that must have a write on disk before it is acknowledged'),
  reads: z
    .enum(READ_MODES)
    .optional()
    .describe('how this member confirms reads: Quorum (the default), or Lease, which is faster but relies on clocks'),
  stopDelayMs: wholeNumber(0)
    .default(0)
    .describe('how long a stopping member still accepts connections, until Kubernetes sends them to other members'),
  memoryLimitBytes: wholeNumber(MEMORY_BYTES_MIN)
    .optional()
    .describe(
      `memory that the process may use, in bytes, at least ${MEMORY_BYTES_MIN}; the default limits are derived from it; 512 MiB by default, or enough to cache limits.dataBytesMax, within half of the memory of the machine or all of the container's`,
    ),
  databases: wholeNumber(DATABASES_MIN, DATABASES_MAX)
    .optional()
    .describe(
      `how many databases clients can select, from ${DATABASES_MIN} (the default) to ${DATABASES_MAX}; those with keys always stay available`,
    ),
  eviction: evictionSettings.optional(),
  // YAML reads `limits:` without entries as null.
  limits: z.preprocess((given) => given ?? {}, limits.partial()).default({}),
});
export type NodeSettings = DeepReadonly<z.output<typeof nodeSettings>>;

/** The description of each setting, by key. */
export const NODE_SETTINGS = {
  ...descriptionsOf(nodeSettings.omit({ limits: true, eviction: true }).shape),
  ...descriptionsOf(evictionSettings.shape, 'eviction.'),
  ...descriptionsOf(limits.shape, 'limits.'),
};
export type NodeSettingKey = keyof typeof NODE_SETTINGS;

/** The variables that release 0.1.0 had for these settings. They are rejected, because a member would otherwise start without its limits. */
export const FORMER_VARIABLES: Readonly<Record<string, NodeSettingKey>> = {
  QUORATE_DATA: 'dataFolder',
  QUORATE_PEER_HOST_TEMPLATE: 'peers',
  QUORATE_DATA_BYTES_MAX: 'limits.dataBytesMax',
  QUORATE_CLIENTS_MAX: 'limits.clientsMax',
};
