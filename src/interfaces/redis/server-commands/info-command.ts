/**
 * INFO: facts about this member, under Redis' field names where the meaning is the same, and about the cluster in a section
 * `quorate`.
 */
import { createHash } from 'node:crypto';
import { totalmem } from 'node:os';
import { awaitedKeys } from '../../../storage/keyspace/commands/command.ts';
import type { Command, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { keyId } from '../../../storage/keyspace/listeners/waiting-by-key.ts';
import type { Reply } from '../../../base/reply.ts';
import type { SubscriptionKind } from '../../../member/channels/subscriptions.ts';
import type { ClientRegistry } from '../sessions/client-state.ts';
import type { NodeFacts } from '../../../member/calls/command-service.ts';
import { COMPATIBLE_REDIS_VERSION } from '../version.ts';
import type { SessionEnvironment } from './local-command.ts';
import type { Handler } from './local-command.ts';
import { localCommand } from './local-command.ts';
import { saveFields } from './save-commands.ts';
import { replicationOffsetOf, roleFields } from './role-command.ts';
import { budgetFields } from './memory-command.ts';

type Field = readonly [name: string, value: string | number];
type Section = (environment: SessionEnvironment, facts: NodeFacts | null) => readonly Field[];

function serverFields({ registry, service }: SessionEnvironment, facts: NodeFacts | null): readonly Field[] {
  const uptimeSeconds = facts?.uptimeSeconds ?? Math.floor(registry.uptimeMs / 1000);
  return [
    ['redis_version', COMPATIBLE_REDIS_VERSION],
    ['redis_mode', service.cluster ? 'cluster' : 'standalone'],
    ['quorate_version', facts?.version ?? ''],
    ['os', `${process.platform} ${process.arch}`],
    ['arch_bits', 64],
    ['process_id', facts?.processId ?? process.pid],
    ['run_id', facts?.memberId ?? ''],
    ['tcp_port', facts?.tcpPort ?? 0],
    ['server_time_usec', (facts?.timeMs ?? 0) * 1000],
    ['uptime_in_seconds', uptimeSeconds],
    ['uptime_in_days', Math.floor(uptimeSeconds / 86_400)],
    ['availability_zone', service.zone() ?? ''],
  ];
}

function countKeys(commands: readonly Command[]): number {
  return new Set(commands.flatMap((command) => awaitedKeys(command).map(keyId))).size;
}

function clientsFields({ registry, limits }: SessionEnvironment): readonly Field[] {
  const blocked = registry.all().flatMap(({ blockedCommand }) => blockedCommand ?? []);
  return [
    ['connected_clients', registry.count],
    ['cluster_connections', 0],
    ['maxclients', limits.clientsMax],
    ['blocked_clients', registry.all().filter(({ isBlocked }) => isBlocked).length],
    ['tracking_clients', registry.tracking?.clients ?? 0],
    [
      'pubsub_clients',
      registry.all().filter(({ subscriptions }) => Object.values(subscriptions).some(({ size }) => size > 0)).length,
    ],
    ['watching_clients', registry.all().filter(({ watchedKeys }) => watchedKeys > 0).length],
    ['paused_actions', registry.pause.mode ?? 'none'],
    ['paused_timeout_milliseconds', registry.pause.leftMs],
    ['total_blocking_keys', countKeys(blocked)],
    // XREADGROUP also stops waiting if its key is deleted.
    ['total_blocking_keys_on_nokey', countKeys(blocked.filter(({ definition }) => definition.name === 'xreadgroup'))],
  ];
}

const UNITS = ['B', 'K', 'M', 'G', 'T'];

/** Formats a size as Redis does: `1.50M`. */
function humanBytes(bytes: number): string {
  const unit = Math.min(UNITS.length - 1, bytes < 1024 ? 0 : Math.floor(Math.log2(bytes) / 10));
  return `${unit === 0 ? bytes : (bytes / 1024 ** unit).toFixed(2)}${UNITS[unit] ?? ''}`;
}

function withHuman(name: string, bytes: number): readonly Field[] {
  return [
    [name, bytes],
    [`${name}_human`, humanBytes(bytes)],
  ];
}

/** Alerts divide `used_memory` by `maxmemory`, so both count only the data. The peak and the fragmentation describe the process. */
function memoryFields({ registry: { memory } }: SessionEnvironment, facts: NodeFacts | null): readonly Field[] {
  const { heapUsed, external, rss } = process.memoryUsage();
  const allocated = heapUsed + external;
  const dataBytes = facts?.dataBytes ?? 0;
  const peakBytes = Math.max(rss, process.resourceUsage().maxRSS * 1024);
  return [
    ...withHuman('used_memory', dataBytes),
    ...withHuman('used_memory_rss', rss),
    ...withHuman('used_memory_peak', peakBytes),
    ['used_memory_peak_perc', `${((100 * rss) / peakBytes).toFixed(2)}%`],
    ['used_memory_overhead', 0],
    ['used_memory_dataset', dataBytes],
    ['used_memory_dataset_perc', '100.00%'],
    ...withHuman('total_system_memory', totalmem()),
    ...withHuman('maxmemory', facts?.dataBytesMax ?? 0),
    ['maxmemory_policy', facts?.evictionPolicy ?? 'noeviction'],
    ['mem_fragmentation_ratio', (rss / allocated).toFixed(2)],
    ['mem_fragmentation_bytes', rss - allocated],
    ...budgetFields(memory).map(([name, bytes]): Field => [`mem_budget_${name}`, bytes]),
  ];
}

/**
 * Clients delay their first command while `loading` is 1. For a halted member that would be forever, so it reports 0 and the
 * client gets an error. The fields of the append-only file describe the log: its last write status is always `ok`, because a
 * member that cannot write its log exits.
 */
function persistenceFields(environment: SessionEnvironment, facts: NodeFacts | null): readonly Field[] {
  return [
    ['loading', (facts?.isLoading ?? environment.service.halt() === null) ? 1 : 0],
    ['async_loading', 0],
    ...saveFields(environment, facts),
    ['aof_enabled', 1],
    ['aof_rewrite_in_progress', 0],
    ['aof_rewrite_scheduled', 0],
    ['aof_last_write_status', 'ok'],
  ];
}

/** The number of different channels or patterns that clients of this member have subscribed to. */
function countSubscribed(registry: ClientRegistry, kind: SubscriptionKind): number {
  return new Set(registry.all().flatMap(({ subscriptions }) => [...subscriptions[kind]])).size;
}

function statsFields({ registry }: SessionEnvironment, facts: NodeFacts | null): readonly Field[] {
  const { rates, commands, bytesReceived, bytesSent, commandsBegun } = registry;
  const nowMs = registry.nowMs();
  let errors = 0;
  for (const count of commands.errors.values()) errors += count;
  return [
    ['total_connections_received', registry.connectionsOpened],
    ['total_commands_processed', commandsBegun],
    ['instantaneous_ops_per_sec', Math.round(rates.commands.perSecond(commandsBegun, nowMs))],
    ['total_net_input_bytes', bytesReceived],
    ['total_net_output_bytes', bytesSent],
    ['instantaneous_input_kbps', (rates.received.perSecond(bytesReceived, nowMs) / 1024).toFixed(2)],
    ['instantaneous_output_kbps', (rates.sent.perSecond(bytesSent, nowMs) / 1024).toFixed(2)],
    ['rejected_connections', registry.connectionsRefused],
    ['expired_keys', facts?.expiredKeys ?? 0],
    ['evicted_keys', facts?.evictedKeys ?? 0],
    ['keyspace_hits', facts?.hits ?? 0],
    ['keyspace_misses', facts?.misses ?? 0],
    ['pubsub_channels', countSubscribed(registry, 'channel')],
    ['pubsub_patterns', countSubscribed(registry, 'pattern')],
    ['pubsubshard_channels', countSubscribed(registry, 'shard')],
    ['tracking_total_keys', registry.tracking?.keys ?? 0],
    ['tracking_total_items', registry.tracking?.items ?? 0],
    ['tracking_total_prefixes', registry.tracking?.prefixes ?? 0],
    ['total_error_replies', errors],
    ['client_output_buffer_limit_disconnections', registry.slowReadersDisconnected],
  ];
}

/** The section `quorate` shows the real leader. */
function replicationFields(environment: SessionEnvironment, facts: NodeFacts | null): readonly Field[] {
  const others = facts === null ? 0 : facts.voters + facts.learners - 1;
  return [
    ...roleFields(environment, facts),
    ['connected_slaves', Math.max(0, others)],
    ['master_failover_state', 'no-failover'],
    ['master_replid', facts === null ? '' : createHash('sha1').update(facts.history).digest('hex')],
    ['master_repl_offset', replicationOffsetOf(facts)],
  ];
}

function processorFields(): readonly Field[] {
  const { system, user } = process.cpuUsage();
  return [
    ['used_cpu_sys', (system / 1_000_000).toFixed(6)],
    ['used_cpu_user', (user / 1_000_000).toFixed(6)],
  ];
}

function commandFields({ registry }: SessionEnvironment): readonly Field[] {
  return [...registry.commands.commands].map(([name, { calls, milliseconds, rejected, failed }]) => {
    const microseconds = Math.round(milliseconds * 1000);
    const each = calls === 0 ? 0 : microseconds / calls;
    const times = `usec=${microseconds},usec_per_call=${each.toFixed(2)}`;
    return [`cmdstat_${name}`, `calls=${calls},${times},rejected_calls=${rejected},failed_calls=${failed}`];
  });
}

function latencyFields({ registry }: SessionEnvironment): readonly Field[] {
  return [...registry.commands.commands]
    .filter(([, { calls }]) => calls > 0)
    .map(([name, { latencies }]) => [
      `latency_percentiles_usec_${name}`,
      [50, 99, 99.9].map((percent) => `p${percent}=${latencies.percentile(percent / 100).toFixed(3)}`).join(','),
    ]);
}

function errorFields({ registry }: SessionEnvironment): readonly Field[] {
  return [...registry.commands.errors].map(([code, count]) => [`errorstat_${code}`, `count=${count}`]);
}

function keyspaceFields(_environment: SessionEnvironment, facts: NodeFacts | null): readonly Field[] {
  return (facts?.databases ?? []).map(({ number, keys, keysWithDeadline }) => [
    `db${number}`,
    `keys=${keys},expires=${keysWithDeadline},avg_ttl=0`,
  ]);
}

function storageFields({ volume, cache }: NodeFacts): readonly Field[] {
  if (!volume || !cache) return [];
  const [totalBytes, freeBytes] = [volume.totalBytes ?? 0, volume.freeBytes ?? 0];
  const { report, usage } = cache;
  return [
    ['volume_bytes', totalBytes],
    ['volume_used_bytes', totalBytes - freeBytes],
    ['page_cache_bytes', report.bytes],
    ['page_cache_bytes_max', report.bytesMax],
    ['page_cache_hits', report.hits],
    ['page_cache_misses', report.misses],
    ['page_cache_hit_ratio', usage.recent.hitRatio.toFixed(4)],
    ['page_wait_ms', Math.floor(usage.waitedMs)],
    ['page_wait_ratio', usage.recent.waitShare.toFixed(4)],
  ];
}

function quorateFields({ service, registry }: SessionEnvironment, facts: NodeFacts | null): readonly Field[] {
  const halt = service.halt();
  if (halt !== null)
    return [
      ['state', 'halted'],
      ['halt_reason', halt.reason],
    ];
  if (facts === null) return [['state', 'not open']];
  return [
    ['state', 'open'],
    ['cluster_id', facts.clusterId],
    ['member_id', facts.memberId],
    ['member_name', facts.memberName],
    ['member_role', facts.role],
    ['leader', facts.leaderName ?? ''],
    ['term', facts.term],
    ['commit_index', facts.commitIndex],
    ['applied_index', facts.appliedIndex],
    ['voters', facts.voters],
    ['learners', facts.learners],
    ['shards', facts.shards],
    ['feature_level', facts.featureLevel],
    ['cross_slot_commands', registry.commands.crossSlot],
    ['last_cross_slot_command', registry.commands.lastCrossSlot.name],
    ['last_cross_slot_client', registry.commands.lastCrossSlot.address],
    ['data_bytes', facts.dataBytes],
    ['data_bytes_max', facts.dataBytesMax],
    ...storageFields(facts),
  ];
}

interface SectionDefinition {
  readonly title: string;
  readonly fields: Section;
  /** Included in INFO without arguments. */
  readonly isDefault: boolean;
}

function section(title: string, fields: Section, isDefault = true): readonly [string, SectionDefinition] {
  return [title.toLowerCase(), { title, fields, isDefault }];
}

const sections = new Map([
  section('Server', serverFields),
  section('Clients', clientsFields),
  section('Memory', memoryFields),
  section('Persistence', persistenceFields),
  section('Stats', statsFields),
  section('Replication', (environment, facts) => [
    ...replicationFields(environment, facts),
    ...(environment.copies?.replicas.fields() ?? []),
  ]),
  section('CPU', processorFields),
  section('Commandstats', commandFields, false),
  section('Errorstats', errorFields),
  section('Latencystats', latencyFields, false),
  section('Cluster', ({ service }) => [['cluster_enabled', service.cluster ? 1 : 0]]),
  section('Keyspace', keyspaceFields),
  section('Quorate', quorateFields),
]);

/** INFO [section ...]. As in Redis, unknown sections are ignored. */
export function infoOf(environment: SessionEnvironment, facts: NodeFacts | null, words: CommandArguments): Reply {
  const wanted = new Set(words.slice(1).map((word) => word.toString('latin1', 0, 32).toLowerCase()));
  const isAll = wanted.has('all') || wanted.has('everything');
  const hasDefault = wanted.size === 0 || wanted.has('default');
  const texts: string[] = [];
  for (const [name, { title, fields, isDefault }] of sections) {
    if (!isAll && !wanted.has(name) && !(hasDefault && isDefault)) continue;
    const lines = fields(environment, facts).map(([field, value]) => `${field}:${value}\r\n`);
    texts.push(`# ${title}\r\n${lines.join('')}`);
  }
  return { type: 'verbatim', text: texts.join('\r\n') };
}

const info: Handler = ({ environment }, words) => infoOf(environment, environment.service.facts(), words);

// prettier-ignore
export const infoCommand = localCommand('server', {
  name: 'info', syntax: '[section]...', since: '1.0.0', summary: 'Reports the state and the statistics of the member',
  arity: -1, flags: ['loading', 'stale'], categories: ['dangerous'], waits: true, run: info,
});
