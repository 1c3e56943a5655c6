/** Measures the workload, the network and the disks of a running cluster, from the metrics of its members. */
import { parseSpec } from '../../api/storage-cluster.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { groupCommit } from '../advisor/commit.ts';
import { acknowledgedMs } from '../advisor/forecast.ts';
import type { Setup, Site, Workload } from '../advisor/forecast.ts';
import { interfacesOf } from '../../api/interfaces.ts';
import { isOnlyCache } from '../../base/eviction-policy.ts';
import { pause } from '../../base/timing.ts';
import { systemClock } from '../../system/clock.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import type { Access } from './access.ts';
import { queryMembers } from './look.ts';
import type { Comparison } from './view/advice-text.ts';

/** The leader is asked this often to measure how long a majority takes to confirm it. */
const CONFIRMATIONS = 20;
const CONFIRMATION_INTERVAL_MS = 250;

export interface LiveCluster {
  readonly name: string;
  readonly namespace: string;
  /** As stored, without defaults. */
  readonly spec: object;
  readonly setup: Setup;
  /** Any of its data may be evicted. */
  readonly isCache: boolean;
  readonly measuredSeconds: number;
  readonly workload: Workload;
  /** The measured values; those that could not be measured are as given. */
  readonly site: Site;
  readonly comparisons: readonly Comparison[];
}

/** The sums of all members, by name. */
type Totals = (name: string) => number;

export async function measureCluster(
  access: Access,
  name: string,
  given: Site,
  { clock = systemClock, signal = new AbortController().signal }: CommandContext,
): Promise<LiveCluster> {
  const stored = await access.resolveCluster(name);
  const spec = parseSpec(stored.spec);
  if (!spec.ok) throw new CommandError(EXIT_FAILED, `${stored.metadata.name} is invalid: ${spec.reason}`);
  // The models describe one group of members, and all shards have about the same load.
  const pods = await access.pods(stored.metadata.name, 0);
  const { leader } = await queryMembers(access.proxy, pods, signal);
  const before = await totalsOf(access, pods);
  const beganMs = clock.monotonicMs();
  for (let asked = 0; asked < CONFIRMATIONS; asked += 1) {
    if (leader) await access.proxy.status(leader.member.name, true);
    await pause(clock, CONFIRMATION_INTERVAL_MS, signal);
  }
  const after = await totalsOf(access, pods);
  const seconds = (clock.monotonicMs() - beganMs) / 1_000;
  const recent: Totals = (metric) => Math.max(0, after(metric) - before(metric));
  const answerMs = meanMs(recent, 'quorate_confirm_seconds') ?? given.roundTripMs;
  const { replicas: members, replication } = spec.value;
  const setup = { protocol: replication.protocol, members, minReplicasToAck: replication.minReplicasToAck ?? 0 };
  // If nothing was written meanwhile, use everything since the members started.
  const isQuiet = recent('quorate_writes_total') === 0;
  const uptimeSeconds = clock.wallMs() / 1_000 - after('process_start_time_seconds') / pods.length;
  const span = isQuiet ? { totals: after, seconds: uptimeSeconds } : { totals: recent, seconds };
  const valueBytes = Math.round(after('quorate_data_bytes') / Math.max(1, after('quorate_keys')));
  return {
    name: stored.metadata.name,
    namespace: access.namespace,
    spec: stored.spec as object,
    setup,
    isCache: isOnlyCache(spec.value.eviction) && interfacesOf(spec.value).length === 0,
    measuredSeconds: span.seconds,
    ...assess(span, { setup, answerMs, valueBytes, given }),
  };
}

function meanMs(totals: Totals, metric: string): number | null {
  const events = totals(`${metric}_count`);
  return events > 0 ? (totals(`${metric}_sum`) / events) * 1_000 : null;
}

interface Known {
  readonly setup: Setup;
  /** Time until a majority of the members answered. */
  readonly answerMs: number;
  readonly valueBytes: number;
  readonly given: Site;
}

function assess(
  { totals, seconds }: { readonly totals: Totals; readonly seconds: number },
  { setup, answerMs, valueBytes, given }: Known,
): Pick<LiveCluster, 'workload' | 'site' | 'comparisons'> {
  const [reads, writes] = [totals('quorate_reads_total'), totals('quorate_writes_total')];
  const workload = {
    readsPerSecond: Math.round(reads / seconds),
    writesPerSecond: Math.round(writes / seconds),
    valueBytes,
  };
  const syncMs = meanMs(totals, 'quorate_wal_sync_seconds') ?? given.syncMs;
  const site = { ...given, syncMs, roundTripMs: answerMs };
  const measuredMs = meanMs(totals, 'quorate_commit_seconds');
  const syncs = groupCommit(writes / seconds / 1_000, syncMs);
  const comparisons: readonly Comparison[] =
    measuredMs === null || writes === 0
      ? []
      : [
          {
            name: 'Time to commit',
            predicted: acknowledgedMs(setup, answerMs, syncs),
            measured: measuredMs,
            unit: 'ms',
          },
          {
            name: 'Writes per log entry',
            predicted: syncs.writesPerSync,
            measured: Math.max(1, writes / totals('quorate_commit_seconds_count')),
            unit: 'writes',
          },
        ];
  return { workload, site, comparisons };
}

async function totalsOf(access: Access, pods: readonly Pod[]): Promise<Totals> {
  const answers = await Promise.all(pods.map(({ metadata }) => access.proxy.metrics(metadata.name)));
  const totals = new Map<string, number>();
  for (const answer of answers) {
    if (!answer.ok) continue;
    for (const [, name = '', value] of answer.value.matchAll(/^(\w+) (\S+)$/gm))
      if (Number.isFinite(Number(value))) totals.set(name, (totals.get(name) ?? 0) + Number(value));
  }
  if (totals.size === 0) throw new CommandError(EXIT_FAILED, 'no member returned its metrics; see `kubectl quorate members`');
  return (name) => totals.get(name) ?? 0;
}
