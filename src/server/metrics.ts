/** The Prometheus metrics of a node. Their values are read on each scrape. */
import { collectDefaultMetrics, Registry } from 'prom-client';
import type { Durations } from '../base/durations.ts';
import { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../base/build.ts';
import { countSlots, SLOTS } from '../base/slots.ts';
import type { RunningMember } from '../member/running-member.ts';
import type { StorageNode } from '../member/storage-node.ts';
import type { NodeTls } from '../api/tls.ts';
import type { Measurements, Metrics } from '../member/status/metric.ts';
import { registerScraped } from '../system/metrics.ts';
import type { MetricTable, ScrapedMetric } from '../system/metrics.ts';
import { REDIS_METRICS } from '../interfaces/redis/interface.ts';
import { S3_METRICS, S3_REQUEST_METRICS, VOLUME_METRICS } from '../interfaces/s3/content/object-metrics.ts';
import { ETCD_METRICS, ETCD_REQUEST_METRICS } from '../interfaces/etcd/interface.ts';
import type { Interface } from '../member/interface.ts';
import { measure } from '../member/status/metric.ts';
import type { MemoryBudget } from '../base/memory/budget.ts';
import { unlessDamaged } from '../storage/pages/page-file.ts';

// prettier-ignore
const MEMBER_METRICS: Metrics<RunningMember> = {
  quorate_raft_term: { kind: 'gauge', help: 'Current term.', check: 'it rises without a restart or failure',
    read: ({ replica }) => replica.status.term },
  quorate_raft_is_leader: { kind: 'gauge', help: '1 on the leader, else 0.', check: "a cluster doesn't have exactly one leader",
    read: ({ replica }) => (replica.status.role === 'leader' ? 1 : 0) },
  quorate_raft_has_leader: { kind: 'gauge', help: '1 while this member knows a leader, else 0.',
    read: ({ replica }) => (replica.status.leader ? 1 : 0) },
  quorate_raft_last_index: { kind: 'gauge', help: 'Index of the last entry of the log.',
    read: ({ replica }) => replica.status.lastIndex },
  quorate_raft_durable_index: { kind: 'gauge', help: 'Highest index on the disk of this member.',
    check: 'it falls behind the last index: the disk is slow', read: ({ replica }) => replica.status.durableIndex },
  quorate_raft_commit_index: { kind: 'gauge', help: 'Highest committed index known to this member.',
    read: ({ replica }) => replica.status.commitIndex },
  quorate_raft_applied_index: { kind: 'gauge', help: 'Highest applied index.', check: "one member doesn't advance",
    read: ({ replica }) => replica.appliedIndex },
  quorate_raft_uncommitted_bytes: { kind: 'gauge', help: 'Bytes proposed and not yet committed.',
    check: 'near `limits.uncommittedBytesMax`: writes wait', read: ({ replica }) => replica.status.uncommittedBytes },
  quorate_raft_write_limit_bytes: { kind: 'gauge',
    help: 'Limit for client writes in bytes per second while a member catches up, cools data or is short of memory; 0 if there is no limit.',
    check: 'above 0 repeatedly: a member is too slow for what clients write. `replication.writeLimit` in `/status` says why',
    read: ({ writeRate }) => writeRate.shown?.bytesPerSecond ?? 0 },
  quorate_raft_elections_started: { kind: 'counter', help: 'Elections started by this member since its last restart.',
    check: 'it rises', read: (serving) => serving.electionsStarted },
  quorate_raft_leaderships_won: { kind: 'counter', help: 'Elections won by this member since its last restart.',
    check: 'it rises', read: (serving) => serving.leadershipsWon },
  quorate_holds_lease: { kind: 'gauge', help: '1 while this member holds a lease for reads, else 0.',
    check: 'often 0 on a member with reads: it is slow, or the network is', read: ({ holdsLease }) => (holdsLease ? 1 : 0) },
  quorate_local_reads_total: { kind: 'counter', help: 'Reads of all interfaces that this member answered without a round trip.',
    read: ({ readCounts }) => readCounts.local },
  quorate_round_trip_reads_total: { kind: 'counter', help: 'Reads of all interfaces for which it asked another member, or that followed a pending write of their connection.',
    read: ({ readCounts }) => readCounts.all - readCounts.local },
  quorate_discarded_commands: { kind: 'counter',
    help: 'With PrimaryReplica: log entries with commands that this member discarded because a new primary lacked them, since it last opened its data.',
    check: 'it rises: [acknowledged writes may be lost](../how-it-works/protocols.md#primary-replica)',
    read: ({ replica }) => replica.status.discardedCommands },
  quorate_peer_refusals: { kind: 'counter',
    help: 'Connections to or from other members that were rejected since the last restart.',
    check: 'it rises: the log has the reason', read: (serving) => serving.peerRefusals },
  quorate_raft_voters: { kind: 'gauge', help: 'Voters of the latest configuration.',
    check: 'not equal to `spec.replicas` for long',
    read: ({ replica }) => replica.status.configuration.members.filter((member) => member.role === 'voter').length },
  quorate_time_ahead_seconds: { kind: 'gauge',
    help: "How far the cluster's time is ahead of most clocks, after they have jumped; 0 if it is within 5 seconds.", check: 'above 0',
    read: ({ replica }) => Math.round((replica.timeAhead()?.aheadMs ?? 0) / 1000) },
  quorate_keys: { kind: 'gauge', help: 'Keys in the keyspace.', read: ({ replica }) => replica.state.keys },
  quorate_data_bytes: { kind: 'gauge', help: 'Size of all keys and values in bytes.',
    check: 'near its limit, without the evictable part: writes will fail with `OOM`', read: ({ replica }) => replica.state.dataBytes },
  quorate_evictable_bytes: { kind: 'gauge', help: 'Part of quorate_data_bytes that may be evicted to make room.',
    read: ({ replica }) => replica.state.evictableBytes },
  quorate_evicted_keys_total: { kind: 'counter', help: 'Keys that were evicted.',
    read: ({ replica }) => replica.state.counts.evictedKeys },
  quorate_key_hits_total: { kind: 'counter', help: 'Keys that reads on this member found.',
    read: ({ replica }) => replica.state.counts.hits },
  quorate_key_misses_total: { kind: 'counter', help: 'Keys that reads on this member did not find.',
    check: 'rising together with evictions: the cache is too small', read: ({ replica }) => replica.state.counts.misses },
  quorate_data_bytes_max: { kind: 'gauge', help: 'Size of the data from which writes that add data are rejected.',
    read: ({ space }) => space.dataBytesMax },
  quorate_cache_bytes: { kind: 'gauge', help: 'Memory that holds pages of the data.', read: ({ pageKeeper }) => pageKeeper.report.bytes },
  quorate_cache_bytes_max: { kind: 'gauge', help: 'Size that the cache of pages may have now.',
    read: ({ pageKeeper }) => pageKeeper.report.bytesMax },
  quorate_cache_hits_total: { kind: 'counter', help: 'Uses of pages that were in the cache.',
    read: ({ pageKeeper }) => pageKeeper.report.hits },
  quorate_cache_misses_total: { kind: 'counter', help: 'Pages that were read from the disk for a command or an entry.',
    check: "it nears the disk's IOPS: add memory", read: ({ pageKeeper }) => pageKeeper.report.misses },
  quorate_cache_miss_wait_seconds_total: { kind: 'counter', help: 'Time in which at least one command or entry waited for a page from the disk.',
    check: 'it rises by more than 0.5 per second: add memory, or use a faster disk',
    read: ({ pageKeeper }) => Math.floor(pageKeeper.usage.waitedMs) / 1000 },
  quorate_page_wait_seconds_total: { kind: 'counter', help: 'Time in which all commands waited, because a page was read or written.',
    check: 'it rises by more than 0.2 per second: add memory, or use a faster disk',
    read: ({ pageKeeper }) => pageKeeper.report.waitedMs / 1000 },
  quorate_pages_used_bytes: { kind: 'gauge', help: 'Pages in use, including replaced ones that a checkpoint or reader still needs.',
    read: ({ pageKeeper }) => pageKeeper.report.usedBytes },
  quorate_pages_file_bytes: { kind: 'gauge', help: 'Size of the file of pages. New data reuses its free part.',
    read: ({ pageKeeper }) => pageKeeper.report.fileBytes },
  quorate_script_bytes: { kind: 'gauge', help: 'Size of stored scripts and functions in bytes.',
    check: 'near 16 MiB: `SCRIPT LOAD` and `FUNCTION LOAD` will fail', read: ({ replica }) => replica.state.scriptBytes },
  quorate_owned_slots: { kind: 'gauge', help: 'Hash slots that the shard of this member owns.',
    check: 'the sum over all leaders stays below 16384',
    read: ({ shards }) => (shards.committed ? countSlots(shards.committed.owned) : shards.isSharded ? 0 : SLOTS) },
  quorate_forwarded_commands_total: { kind: 'counter',
    help: 'Commands and transactions of clients that this member forwarded to another shard.',
    read: ({ shards }) => shards.forwarded },
  quorate_redirections_total: { kind: 'counter', help: 'MOVED replies to cluster clients.',
    check: "it keeps rising while no slots move: a client doesn't refresh its topology",
    read: ({ shards }) => shards.redirections },
  quorate_feature_level: { kind: 'gauge', help: 'Active feature level.', read: ({ replica }) => replica.state.featureLevel },
  quorate_wal_disk_bytes: { kind: 'gauge', help: 'Size of the log on disk in bytes.', read: (serving) => serving.logDiskBytes },
  quorate_wal_batches: { kind: 'counter',
    help: 'Batches of log entries written to disk since the member was created. Each takes one sync, and many writes share a batch.',
    read: (serving) => serving.logBatches },
  quorate_wal_sync_seconds_sum: { kind: 'counter', help: 'Time spent writing and syncing the log since the last restart.',
    check: 'the mean rises: the disk is slow', read: ({ logSyncs }) => logSyncs.totalMs / 1000 },
  quorate_wal_sync_seconds_count: { kind: 'counter', help: 'Syncs of the log since the last restart.',
    read: ({ logSyncs }) => logSyncs.count },
  quorate_commit_seconds_sum: { kind: 'counter',
    help: 'Time from proposing entries until they were committed and applied, while this member led.', check: 'the mean rises',
    read: ({ commitTimes }) => commitTimes.durations.totalMs / 1000 },
  quorate_commit_seconds_count: { kind: 'counter', help: 'Entries committed while this member led.',
    read: ({ commitTimes }) => commitTimes.durations.count },
  quorate_disk_free_bytes: { kind: 'gauge', help: 'Free bytes of the volume; NaN while unknown.', check: 'it is low',
    read: ({ volume }) => volume.freeBytes ?? NaN },
  quorate_disk_total_bytes: { kind: 'gauge', help: 'Size of the volume in bytes; NaN while unknown.',
    read: ({ volume }) => volume.totalBytes ?? NaN },
  quorate_scrub_passes: { kind: 'counter', help: 'Completed checks of the files on disk since the last restart.',
    read: ({ scrubber }) => scrubber.passes },
  quorate_scrub_damages: { kind: 'counter', help: 'Damaged files and pages found since the last restart.',
    check: 'it rises: check the disk', read: ({ scrubber }) => scrubber.damagesFound },
  quorate_pages_damaged: { kind: 'gauge', help: '1 while the member has damaged pages, else 0.', check: '1',
    read: ({ damageKeeper }) => (damageKeeper.isDamaged ? 1 : 0) },
  quorate_content_compared_timestamp_seconds: { kind: 'gauge', help: 'When the last pass ended in which all members had the same content; NaN if none has.',
    read: ({ check }) => Date.parse(check.report.comparedAt ?? '') / 1000 },
  quorate_healing: { kind: 'gauge', help: '1 while the member copies entries that a damaged disk lost, else 0.',
    check: '1: check the disk', read: ({ replica }) => (replica.status.healing ? 1 : 0) },
  quorate_full: { kind: 'gauge', help: '1 while writes that add data are rejected, else 0.', check: '1',
    read: ({ space }) => (space.fullness === 'no' ? 0 : 1) },
  quorate_writes_stopped: { kind: 'gauge', help: '1 while the member cannot write to its volume at all, else 0.', check: '1',
    read: ({ space }) => (space.stopReason === null ? 0 : 1) },
};

// prettier-ignore
const TLS_METRICS: Metrics<NodeTls> = {
  quorate_certificate_start_timestamp_seconds: { kind: 'gauge',
    help: 'When the certificate in use became valid; NaN without TLS.', read: ({ validFromMs }) => validFromMs / 1000 },
  quorate_certificate_expiry_timestamp_seconds: { kind: 'gauge', help: 'When the certificate in use expires; NaN without TLS.',
    check: 'less than a tenth of its life is left', read: ({ expiresAtMs }) => expiresAtMs / 1000 },
  quorate_plain_text_clients: { kind: 'gauge',
    help: 'Connected clients that do not use TLS; NaN if the member has no certificate.',
    read: ({ plainTextClients }) => plainTextClients },
};

/** They also have values while the member has no open data. */
// prettier-ignore
const NODE_METRICS: Metrics<StorageNode> = {
  quorate_ready: { kind: 'gauge', help: '1 while the member is ready, else 0.', check: '0 for minutes',
    read: (node) => (node.readiness().ready ? 1 : 0) },
  quorate_write_gap_seconds_total: { kind: 'counter',
    help: 'Time in which clients of this member waited for writes and none was acknowledged, counting gaps of 100 ms or more.',
    check: 'it rises without a failover: a disk or a CPU stalls', read: ({ writeGaps }) => writeGaps.totalMs / 1000 },
};

// prettier-ignore
const MEMORY_METRICS: Metrics<MemoryBudget> = {
  quorate_memory_pool_bytes: { kind: 'gauge', help: 'Memory for everything but data, when the data is at its limit.',
    read: ({ poolBytes }) => poolBytes },
  quorate_memory_log_bytes: { kind: 'gauge', help: 'Part of the pool that holds log entries.', read: (budget) => budget.bytesOf('log') },
  quorate_memory_requests_bytes: { kind: 'gauge', help: 'Part of the pool that holds requests without an outcome.',
    read: (budget) => budget.bytesOf('requests') },
  quorate_memory_reserved_bytes: { kind: 'gauge', help: 'Part of the pool that is reserved for running those requests.',
    read: (budget) => budget.bytesOf('reserved') },
  quorate_memory_replies_bytes: { kind: 'gauge', help: 'Part of the pool that holds unread replies.',
    read: (budget) => budget.bytesOf('replies') },
  quorate_memory_connections_bytes: { kind: 'gauge', help: 'Part of the pool that connections and their subscriptions take.',
    read: (budget) => budget.bytesOf('connections') },
  quorate_memory_copies_bytes: { kind: 'gauge', help: 'Always 0: old data for snapshots and readers stays on disk.',
    read: () => 0 },
  quorate_memory_free_bytes: { kind: 'gauge', help: 'Memory that can still be taken, including what the data does not use.',
    check: '0 for minutes: raise the memory limit', read: (budget) => budget.report().free },
  quorate_memory_socket_bytes: { kind: 'gauge', help: 'Socket buffers that the kernel charges to the pod; 0 without cgroup v2.',
    read: ({ measured }) => measured.socketBytes },
  quorate_memory_waiting_requests: { kind: 'gauge', help: 'Long requests that wait for memory.', read: ({ claims }) => claims.waiting },
  quorate_memory_refused_requests_total: { kind: 'counter', help: 'Requests that were rejected because there was no memory for them.',
    check: 'it rises: raise the memory limit', read: ({ claims }) => claims.refused },
  quorate_memory_ended_holders_total: { kind: 'counter', help: 'Connections and transfers that were ended to free their memory.',
    check: 'it rises: raise the memory limit', read: ({ holders }) => holders.ended },
};

// prettier-ignore
const CONFIRMATION_METRICS: Metrics<Durations> = {
  quorate_confirm_seconds_sum: { kind: 'counter',
    help: 'Time until a majority confirmed this leader, a round trip without a disk.',
    check: 'the mean rises: the network or the CPU is slow', read: ({ totalMs }) => totalMs / 1000 },
  quorate_confirm_seconds_count: { kind: 'counter',
    help: 'Confirmations of this leader that `GET /status?confirm=true` requested.', read: ({ count }) => count },
};

// prettier-ignore
const BUILD_METRICS: MetricTable<ScrapedMetric<null>> = {
  quorate_build_info: { kind: 'gauge', labels: ['version', 'feature_level_max'],
    help: 'Always 1; the labels describe this build.', check: 'members differ long after an update',
    read: () => [[1, BUILD_VERSION, String(FEATURE_LEVEL_MAX)]] },
};

const measured = {
  ...NODE_METRICS,
  ...MEMBER_METRICS,
  ...MEMORY_METRICS,
  ...CONFIRMATION_METRICS,
  ...TLS_METRICS,
  ...REDIS_METRICS,
  ...S3_METRICS,
  ...VOLUME_METRICS,
  ...ETCD_METRICS,
};

export const ALL_NODE_METRICS: MetricTable = { ...BUILD_METRICS, ...measured, ...S3_REQUEST_METRICS, ...ETCD_REQUEST_METRICS };

export class NodeMetrics {
  readonly registry = new Registry();
  #values: Measurements = {};

  constructor() {
    collectDefaultMetrics({ register: this.registry });
    registerScraped(this.registry, BUILD_METRICS, null);
    for (const [name, metric] of Object.entries(measured))
      registerScraped(this.registry, { [name]: { ...metric, read: () => this.#values[name] ?? NaN } }, null);
  }

  async render(
    node: StorageNode,
    interfaces: readonly Pick<Interface, 'measure'>[],
    confirmations: Durations,
    tls?: NodeTls,
  ): Promise<{ readonly contentType: string; readonly text: string }> {
    const parts = [
      measure(MEMBER_METRICS, node.serving),
      measure(NODE_METRICS, node),
      measure(MEMORY_METRICS, node.memory),
      measure(CONFIRMATION_METRICS, confirmations),
      measure(TLS_METRICS, tls),
      ...interfaces.map((each) => unlessDamaged({}, () => each.measure())),
    ];
    this.#values = Object.fromEntries(parts.flatMap((each) => Object.entries(each)));
    return { contentType: this.registry.contentType, text: await this.registry.metrics() };
  }
}
