/** `kubectl quorate advise`: the ranked choices, the reason for the first one, and the YAML to apply. */
import { dump } from 'js-yaml';
import { assertNever } from '../../../base/assert.ts';
import { LEASE_ASSUMPTION } from '../../../base/lease-assumption.ts';
import type { Choice, Exceeded, Improvement, Needs, Setting } from '../../advisor/advice.ts';
import type { Loss } from '../../advisor/forecast.ts';
import type { Sizes } from '../../advisor/sizes.ts';
import { bytesText } from './bytes.ts';
import { latencyText, minutesText } from './charts.ts';
import type { Cell } from './layout.ts';
import type { Paint } from './paint.ts';
import { counted, countText, shortTime } from './time.ts';
import { table } from './layout.ts';

/** A predicted value, and the value measured on the running cluster. */
export interface Comparison {
  readonly name: string;
  readonly predicted: number;
  readonly measured: number;
  readonly unit: 'ms' | 'writes';
}

/** What `-o json` and `-o yaml` print: fields are added, never renamed. */
export interface Advice {
  readonly needs: Needs;
  /** Best first. */
  readonly choices: readonly Choice[];
  readonly reason: string;
  /** The most helpful change; null if no change helps or none is needed. */
  readonly improvement: string | null;
  /** Only for a running cluster. */
  readonly live: {
    readonly name: string;
    readonly measuredSeconds: number;
    readonly comparisons: readonly Comparison[];
  } | null;
  /** Only with `--data-size`. */
  readonly sizes: Sizes | null;
  readonly manifest: object;
}

export function adviceText({ needs, choices, reason, improvement, live, sizes, manifest }: Advice, paint: Paint): string {
  const { workload, site } = needs;
  const distance = `${latencyText(site.roundTripMs)} apart, with disks that sync in ${latencyText(site.syncMs)}`;
  const lines = [
    `${countText(workload.writesPerSecond)} writes and ${countText(workload.readsPerSecond)} reads per second. Members in ${counted(site.zones, 'zone')}, ${distance}.`,
    '',
    ...choiceTable(shortList(choices), paint),
    '',
    paint('strong', reason),
    ...leaseLines(choices[0]),
    ...(sizes === null ? [] : ['', ...sizeLines(sizes, paint)]),
    ...(live === null ? [] : ['', ...liveLines(live, paint)]),
    ...(improvement === null ? [] : ['', improvement]),
    '',
    dump(manifest, { lineWidth: -1, noRefs: true }).trimEnd(),
  ];
  return `${lines.join('\n')}\n`;
}

/** The manifest doesn't turn leases on, because only the user can judge the clocks. */
function leaseLines(best: Choice | undefined): readonly string[] {
  const leaseReadMs = best?.leaseReadMs ?? Infinity;
  if (best === undefined || !Number.isFinite(leaseReadMs)) return [];
  return [
    '',
    `With spec.replication.reads: Lease, each member answers reads itself, in ${latencyText(leaseReadMs)} instead of ${latencyText(best.readMs)}.`,
    'Writes then also wait until every lease holder has received them. One that freezes pauses them once, for up to 400 ms.',
    `Reads are then up to date only if ${LEASE_ASSUMPTION}.`,
  ];
}

function sizeLines(sizes: Sizes, paint: Paint): readonly string[] {
  const { memoryBytes, volumeBytes, dataBytes, pageBytes, hotPageBytes, missesPerRequest, iops, copyMs } = sizes;
  return [
    paint('strong', `Give each member ${bytesText(memoryBytes)} of memory and a volume of ${bytesText(volumeBytes)}.`),
    `The data counts as ${bytesText(dataBytes)}. It takes ${bytesText(pageBytes)} on disk, or less if it compresses. Hot keys take ${bytesText(hotPageBytes)} of the cache.`,
    `A request needs ${missesPerRequest.toFixed(2)} reads from the disk, which takes ${countText(iops)} IOPS and adds to the latencies above.`,
    `A member that loses its volume copies the data in about ${shortTime(copyMs)}. A restart needs no copy.`,
    ...(sizes.isDiskTooSlow
      ? [paint('warning', 'Misses take more than a quarter of --disk-iops: use faster disks, or add shards.')]
      : []),
  ];
}

/** The best choice for each protocol, and for each number of members. */
function shortList(choices: readonly Choice[]): readonly Choice[] {
  const kinds = choices.map(({ protocol, minReplicasToAck }) => `${protocol} ${minReplicasToAck > 0}`);
  return choices.filter((_, at) => kinds[at] === kinds[0] || kinds.indexOf(kinds[at] ?? '') === at);
}

function choiceTable(choices: readonly Choice[], paint: Paint): readonly string[] {
  const hasExceeded = choices.some(({ exceeds }) => exceeds.length > 0);
  const header = ['PROTOCOL', 'MEMBERS', 'WRITE', 'READ', 'UNAVAILABLE', 'CAN LOSE', ...(hasExceeded ? ['EXCEEDS'] : [])];
  const rows = choices.map((choice): readonly Cell[] => [
    { text: choice.protocol + (choice.minReplicasToAck > 0 ? `, ${counted(choice.minReplicasToAck, 'ack')}` : '') },
    { text: String(choice.members) },
    { text: timeCell(choice.writeMs) },
    { text: timeCell(choice.readMs) },
    { text: `${minutesText(choice.blockedMsPerYear / 60_000)} a year` },
    { text: lossText(choice.loss) },
    { text: choice.exceeds.map((limit) => OPTION_OF[limit]).join(' '), meaning: 'warning' },
  ]);
  return table(header, rows, paint);
}

const OPTION_OF: Readonly<Record<Exceeded, string>> = {
  load: 'capacity',
  loss: '--max-loss',
  staleness: '--max-staleness',
  downtime: '--max-downtime',
};

function timeCell(ms: number): string {
  return Number.isFinite(ms) ? latencyText(ms) : '-';
}

function lossText(loss: Loss): string {
  switch (loss.type) {
    case 'nothing':
      return 'nothing';
    case 'everything':
      return 'everything, with its volume';
    case 'recent-writes':
      return `up to ${countText(Math.ceil(loss.inPartitionMax))} writes per failover`;
    default:
      return assertNever(loss);
  }
}

/** Explains in one sentence why the first choice is ranked first. */
export function reasonFor({ protocol, members, loss, exceeds, meanMs, stalenessMsMax }: Choice, { limits }: Needs): string {
  const named = `${protocol} with ${counted(members, 'member')}`;
  if (exceeds.includes('load')) return 'A single cluster is too slow for this workload: spread the keys over several clusters.';
  if (exceeds.length > 0)
    return `${named} comes closest, but nothing stays below ${exceeds.map((limit) => OPTION_OF[limit]).join(' and ')}.`;
  const parts = [
    loss.type === 'nothing' ? 'keeps acknowledged writes while most of its volumes survive' : 'loses no more than you accept',
    ...(stalenessMsMax > 0 ? [`returns data that is at most ${shortTime(stalenessMsMax)} old`] : []),
    `is unavailable for less than ${minutesText(limits.blockedMsPerYear / 60_000)} a year`,
  ];
  return `${named} ${parts.join(', ')}, and answers in ${latencyText(meanMs)} on average.`;
}

/** What else the owner of a cache should know. @param choices best first */
export function cacheNotes(choices: readonly Choice[]): readonly string[] {
  const [best, single] = [choices[0], choices.find(({ members }) => members === 1)];
  const isSingleEnough = single !== best && single?.exceeds.join() === 'downtime';
  return [
    ...(best?.loss.type === 'recent-writes' ? ['A failover can undo a delete, so give all keys a time to live.'] : []),
    ...(isSingleEnough
      ? [`One member is enough if you can do without the cache for ${minutesText(single.blockedMsPerYear / 60_000)} a year.`]
      : []),
  ];
}

function liveLines({ name, measuredSeconds, comparisons }: NonNullable<Advice['live']>, paint: Paint): readonly string[] {
  const text = (value: number, unit: Comparison['unit']): string => (unit === 'ms' ? latencyText(value) : value.toFixed(1));
  const header = [`${name}, over ${shortTime(measuredSeconds * 1_000)}`, 'PREDICTED', 'MEASURED'];
  const rows = comparisons.map(({ name: what, predicted, measured, unit }) =>
    [what, text(predicted, unit), text(measured, unit)].map((cell) => ({ text: cell })),
  );
  return rows.length > 0
    ? table(header, rows, paint)
    : [`Nothing was written to ${name} since its members started, so there is nothing to compare.`];
}

const ADVICE_OF: Readonly<Record<Setting, (after: Improvement['after']) => string>> = {
  protocol: ({ protocol, minReplicasToAck }) =>
    `set spec.replication.protocol to ${protocol}${minReplicasToAck > 0 ? ` and minReplicasToAck to ${minReplicasToAck}` : ''}`,
  members: ({ members }) => `set spec.replicas to ${members}`,
  zones: () => 'use nodes in three zones, and the operator spreads the members over them',
  disks: () => 'use disks that sync twice as fast (spec.storage.storageClassName)',
  distance: () => 'halve the distance between the members (spec.podTemplate.spec.affinity)',
};

export function improvementText({ setting, goal, before, after }: Improvement): string {
  const [from, to] =
    goal === 'latency'
      ? [latencyText(before.meanMs), latencyText(after.meanMs)]
      : [before, after].map(({ blockedMsPerYear }) => minutesText(blockedMsPerYear / 60_000));
  const what = goal === 'latency' ? 'Mean latency' : 'Downtime per year';
  return `What would help most: ${ADVICE_OF[setting](after)}. ${what}: ${from} → ${to}.`;
}
