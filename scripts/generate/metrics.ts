/** The reference of metrics. */
import type { MetricTable } from '../../src/system/metrics.ts';
import { table } from './markdown.ts';

/** Metrics whose help only repeats their name. */
const SELF_EXPLANATORY: readonly RegExp[] = [
  /^quorate_(keys|evicted_keys_total|feature_level|buckets|objects|chunks|chunks_deleted_total|wal_disk_bytes)$/,
  /^quorate_(raft_(has_leader|last_index|commit_index)|(blocked|subscribed|tracking)_clients|etcd_(revision|keys|leases|watches))$/,
  /^quorate_(cache_(bytes|hits_total)|key_hits_total|s3_(received|sent)_bytes_total|chunk_scrub_passes_total|scrub_passes)$/,
  /^quorate_(wal_sync|commit)_seconds_count$/,
  /^quorate_operator_(cached_objects|watch_opens_total|(reconcile|kubernetes_request)_duration_seconds)$/,
];

/** First the metrics that can show a problem, then the others. */
export function metricList(metrics: MetricTable): string {
  const all = Object.entries(metrics).map(([name, { kind, labels, help, check }]) => ({
    title: `\`${name}${labels ? `{${labels.join(',')}}` : ''}\`${kind === impliedKindOf(name) ? '' : ` (${kind})`}`,
    isPlain: SELF_EXPLANATORY.some((pattern) => pattern.test(name)),
    help: help.replace(/, else 0\.$/, '.'),
    check,
  }));
  const others = all.filter(({ check }) => check === undefined);
  const watched = all.flatMap(({ title, help, check }) => (check === undefined ? [] : [[title, help, check]]));
  const explained = others.filter(({ isPlain }) => !isPlain).map(({ title, help }) => [title, help]);
  const plain = others.filter(({ isPlain }) => isPlain).map(({ title }) => title);
  return [
    table(['Metric', 'Meaning', 'Check when'], watched),
    table(['Other metrics', 'Meaning'], explained),
    `These measure what their names say: ${plain.join(', ')}.\n`,
  ].join('\n');
}

function impliedKindOf(metric: string): string {
  return /_(total|sum|count)$/.test(metric) ? 'counter' : 'gauge';
}
