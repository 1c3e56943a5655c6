/** The Prometheus metrics of a node; docs/reference/metrics.md lists them. Their values are read on each scrape. */
import { collectDefaultMetrics, Counter, Gauge, Registry } from 'prom-client';
import { objectFreeBytes } from '../api/sizing.ts';
import type { Durations } from '../base/durations.ts';
import { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../base/build.ts';
import { countSlots, SLOTS } from '../base/slots.ts';
import { storesContent } from '../member/node-config.ts';
import { REQUEST_METRIC_NAMES, RequestMetrics } from '../member/request-metrics.ts';
import type { RunningMember } from '../member/running-member.ts';
import type { StorageNode } from '../member/storage-node.ts';
import { writeLimit } from '../member/writes/write-pace.ts';
import type { NodeTls } from '../api/tls.ts';
import type { Metrics } from '../member/metric.ts';
import { REDIS_METRICS } from '../redis/interface.ts';
import { S3_METRICS } from '../s3/content/object-metrics.ts';
import { ETCD_METRICS } from '../etcd/interface.ts';
import type { Interface } from '../member/interface.ts';
import { measure } from '../member/metric.ts';

const MEMBER_METRICS: Metrics<RunningMember> = {
  quorate_raft_term: { help: 'Current term.', read: ({ replica }) => replica.status.term },
  quorate_raft_is_leader: { help: '1 on the leader, else 0.', read: ({ replica }) => (replica.status.role === 'leader' ? 1 : 0) },
  quorate_raft_has_leader: {
    help: '1 while this member knows a leader, else 0.',
    read: ({ replica }) => (replica.status.leader ? 1 : 0),
  },
  quorate_raft_last_index: { help: 'Index of the last entry of the log.', read: ({ replica }) => replica.status.lastIndex },
  quorate_raft_durable_index: {
    help: 'Highest index on the disk of this member.',
    read: ({ replica }) => replica.status.durableIndex,
  },
  quorate_raft_commit_index: {
    help: 'Highest committed index known to this member.',
    read: ({ replica }) => replica.status.commitIndex,
  },
  quorate_raft_applied_index: { help: 'Highest applied index.', read: ({ replica }) => replica.appliedIndex },
  quorate_raft_uncommitted_bytes: {
    help: 'Bytes proposed and not yet committed.',
    read: ({ replica }) => replica.status.uncommittedBytes,
  },
  quorate_raft_write_limit_bytes: {
    help: 'Limit for client writes in bytes per second while a slower member catches up; 0 if there is no limit.',
    read: ({ replica }) => writeLimit(replica.status)?.bytesPerSecond ?? 0,
  },
  quorate_raft_elections_started: {
    help: 'Elections started by this member since its last restart.',
    read: (serving) => serving.electionsStarted,
  },
  quorate_raft_leaderships_won: {
    help: 'Elections won by this member since its last restart.',
    read: (serving) => serving.leadershipsWon,
  },
  quorate_discarded_commands: {
    help: 'With PrimaryReplica: log entries with commands that this member discarded because a new primary lacked them, since it last opened its data.',
    read: ({ replica }) => replica.status.discardedCommands,
  },
  quorate_peer_refusals: {
    help: 'Connections to or from other members that were rejected since the last restart.',
    read: (serving) => serving.peerRefusals,
  },
  quorate_raft_voters: {
    help: 'Voters of the latest configuration.',
    read: ({ replica }) => replica.status.configuration.members.filter((member) => member.role === 'voter').length,
  },
  quorate_keys: { help: 'Keys in the keyspace.', read: ({ replica }) => replica.state.keys },
  quorate_data_bytes: { help: 'Size of all keys and values in bytes.', read: ({ replica }) => replica.state.dataBytes },
  quorate_data_bytes_max: {
    help: 'Size of the data from which writes that add data are rejected.',
    read: ({ commands }) => commands.dataBytesMax,
  },
  quorate_script_bytes: {
    help: 'Size of stored scripts and functions in bytes.',
    read: ({ replica }) => replica.state.scriptBytes,
  },
  quorate_owned_slots: {
    help: 'Hash slots that the shard of this member owns.',
    read: ({ shards }) => (shards.committed ? countSlots(shards.committed.owned) : shards.isSharded ? 0 : SLOTS),
  },
  quorate_forwarded_commands_total: {
    help: 'Commands and transactions of clients that this member forwarded to another shard.',
    read: ({ shards }) => shards.forwarded,
  },
  quorate_redirections_total: { help: 'MOVED replies to cluster clients.', read: ({ shards }) => shards.redirections },
  quorate_feature_level: { help: 'Active feature level.', read: ({ replica }) => replica.state.featureLevel },
  quorate_wal_disk_bytes: { help: 'Size of the log on disk in bytes.', read: (serving) => serving.logDiskBytes },
  quorate_wal_batches: {
    help: 'Batches of log entries written to disk since the member was created. Each takes one sync.',
    read: (serving) => serving.logBatches,
  },
  quorate_wal_sync_seconds_sum: {
    help: 'Time spent writing and syncing the log since the last restart.',
    read: ({ logSyncs }) => logSyncs.totalMs / 1000,
  },
  quorate_wal_sync_seconds_count: { help: 'Syncs of the log since the last restart.', read: ({ logSyncs }) => logSyncs.count },
  quorate_commit_seconds_sum: {
    help: 'Time from proposing entries until they were committed and applied, while this member led.',
    read: ({ commitTimes }) => commitTimes.durations.totalMs / 1000,
  },
  quorate_commit_seconds_count: {
    help: 'Entries committed while this member led.',
    read: ({ commitTimes }) => commitTimes.durations.count,
  },
  quorate_disk_free_bytes: {
    help: 'Free bytes of the volume; NaN while unknown.',
    read: ({ diskWatch }) => diskWatch.freeBytes ?? NaN,
  },
  quorate_disk_total_bytes: {
    help: 'Size of the volume in bytes; NaN while unknown.',
    read: ({ diskWatch }) => diskWatch.totalBytes ?? NaN,
  },
  quorate_scrub_passes: {
    help: 'Completed scrubs of the disk since the last restart.',
    read: ({ scrubber }) => scrubber.passes,
  },
  quorate_scrub_damages: {
    help: 'Damaged files found since the last restart (S11).',
    read: ({ scrubber }) => scrubber.damagesFound,
  },
  quorate_healing: {
    help: '1 while entries lost by a damaged disk are restored from other members (S11), else 0.',
    read: ({ replica }) => (replica.status.healing ? 1 : 0),
  },
  quorate_full: {
    help: '1 while writes that need more space are rejected (S17), else 0.',
    read: ({ commands }) => (commands.fullness === 'no' ? 0 : 1),
  },
};

const TLS_METRICS: Metrics<NodeTls> = {
  quorate_certificate_start_timestamp_seconds: {
    help: 'When the certificate in use became valid; NaN without TLS.',
    read: ({ validFromMs }) => validFromMs / 1000,
  },
  quorate_certificate_expiry_timestamp_seconds: {
    help: 'When the certificate in use expires; NaN without TLS.',
    read: ({ expiresAtMs }) => expiresAtMs / 1000,
  },
  quorate_plain_text_clients: {
    help: 'Connected clients that do not use TLS; NaN if the member has no certificate.',
    read: ({ plainTextClients }) => plainTextClients,
  },
};

/** They also have values while the member has no open data. */
const NODE_METRICS: Metrics<StorageNode> = {
  quorate_ready: { help: '1 while ready (S21), else 0.', read: (node) => (node.readiness().ready ? 1 : 0) },
  quorate_write_gap_seconds_total: {
    help: 'Time in which clients of this member waited for writes, and none was acknowledged.',
    read: ({ writeGaps }) => writeGaps.totalMs / 1000,
  },
  quorate_chunk_free_bytes: {
    help: 'Free bytes of the volume that objects may use; NaN while unknown, and without the S3 API.',
    read: ({ serving, config }) => {
      const freeBytes = serving?.diskWatch.freeBytes ?? null;
      return freeBytes === null || !storesContent(config) ? NaN : objectFreeBytes(freeBytes, config.limits.dataBytesMax);
    },
  },
};

const CONFIRMATION_METRICS: Metrics<Durations> = {
  quorate_confirm_seconds_sum: {
    help: 'Time until a majority confirmed this leader, a round trip without a disk.',
    read: ({ totalMs }) => totalMs / 1000,
  },
  quorate_confirm_seconds_count: {
    help: 'Confirmations of this leader that `GET /status?confirm=true` requested.',
    read: ({ count }) => count,
  },
};

const scraped = {
  ...MEMBER_METRICS,
  ...NODE_METRICS,
  ...CONFIRMATION_METRICS,
  ...TLS_METRICS,
  ...REDIS_METRICS,
  ...S3_METRICS,
  ...ETCD_METRICS,
};

/** All Quorate metrics of a node; docs/reference/metrics.md describes them. */
export const METRIC_NAMES: readonly string[] = [...Object.keys(scraped), ...REQUEST_METRIC_NAMES, 'quorate_build_info'];

/** The names of other counters end in `_total`, `_sum` or `_count`. */
const COUNTERS_WITHOUT_SUFFIX = new Set([
  'quorate_raft_elections_started',
  'quorate_raft_leaderships_won',
  'quorate_discarded_commands',
  'quorate_peer_refusals',
  'quorate_wal_batches',
  'quorate_scrub_passes',
  'quorate_scrub_damages',
]);

export class NodeMetrics {
  readonly #registry = new Registry();
  readonly requests = { s3: new RequestMetrics('s3', this.#registry), etcd: new RequestMetrics('etcd', this.#registry) };
  readonly #metrics = new Map<string, Counter | Gauge>();

  constructor() {
    collectDefaultMetrics({ register: this.#registry });
    const registers = [this.#registry];
    for (const [name, { help }] of Object.entries(scraped)) {
      const isCounter = /_(total|sum|count)$/.test(name) || COUNTERS_WITHOUT_SUFFIX.has(name);
      this.#metrics.set(name, isCounter ? new Counter({ name, help, registers }) : new Gauge({ name, help, registers }));
    }
    const build = new Gauge({
      name: 'quorate_build_info',
      help: 'This build.',
      labelNames: ['version', 'feature_level_max'],
      registers,
    });
    build.set({ version: BUILD_VERSION, feature_level_max: String(FEATURE_LEVEL_MAX) }, 1);
  }

  async render(
    node: StorageNode,
    interfaces: readonly Pick<Interface, 'measure'>[],
    confirmations: Durations,
    tls?: NodeTls,
  ): Promise<{ readonly contentType: string; readonly text: string }> {
    const own = [
      measure(MEMBER_METRICS, node.serving),
      measure(NODE_METRICS, node),
      measure(CONFIRMATION_METRICS, confirmations),
    ];
    const values = new Map(
      [...own, measure(TLS_METRICS, tls), ...interfaces.map((each) => each.measure())].flatMap((each) => Object.entries(each)),
    );
    for (const [name, metric] of this.#metrics) {
      const value = values.get(name) ?? NaN;
      if (metric instanceof Counter) {
        metric.reset();
        metric.inc(value);
      } else metric.set(value);
    }
    return { contentType: this.#registry.contentType, text: await this.#registry.metrics() };
  }
}
