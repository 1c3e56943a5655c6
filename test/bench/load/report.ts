/** The figures and tables of `make bench NAME=speed`. */
import { sum, table } from '../../support/report.ts';
import type { Case } from './cases.ts';

/** What test/bench/load prints. */
export interface Measurement {
  readonly operations: number;
  readonly rejected: number;
  /** The server's reason for one of them. */
  readonly rejection: string;
  readonly seconds: number;
  readonly pauseSeconds: number;
  /** Of each server. */
  readonly cpuSeconds: readonly number[];
  /** Disk syncs of each member's log, the leader first; empty if the system doesn't count them. */
  readonly syncs: readonly number[];
  /** On the heaps of all members, for each command; undefined if the system doesn't count them. */
  readonly allocatedBytes?: number | undefined;
  /** Another member led at the end, so the clients were no longer connected to the leader. */
  readonly hasNewLeader?: boolean;
  /** Bucket i counts operations that took between 1.02^i and 1.02^(i+1) µs. */
  readonly latencies: readonly number[];
}

/** What a system promises in the measured setup. Its numbers can only be compared with this in mind. */
export interface Guarantee {
  readonly keepsWritesInFailover: boolean;
  readonly hasLinearizableReads: boolean;
}

/** The measurements of one system, one for each round that it completed. */
export interface Outcome {
  readonly system: string;
  readonly guarantee: Guarantee;
  readonly rounds: readonly Measurement[];
}

export interface CaseResult {
  readonly case: Pick<Case, 'name' | 'command'>;
  readonly outcomes: readonly Outcome[];
}

/** In milliseconds, at most 2% too high; NaN if nothing was measured. */
export function percentile(measurements: readonly Measurement[], fraction: number): number {
  const buckets = Math.max(0, ...measurements.map(({ latencies }) => latencies.length));
  const rank = Math.max(1, Math.ceil(sum(measurements.flatMap(({ latencies }) => latencies)) * fraction));
  let counted = 0;
  for (let bucket = 0; bucket < buckets; bucket += 1) {
    counted += sum(measurements.map(({ latencies }) => latencies[bucket] ?? 0));
    if (counted >= rank) return 1.02 ** (bucket + 1) / 1_000;
  }
  return Number.NaN;
}

/** Operations per second: the median of the rounds, and the largest deviation from it as a fraction. */
export function rate(measurements: readonly Measurement[]): { readonly median: number; readonly spread: number } {
  const rates = measurements.map(({ operations, seconds }) => operations / seconds).toSorted((a, b) => a - b);
  const middle = Math.floor(rates.length / 2);
  const median = rates.length % 2 === 1 ? (rates[middle] ?? 0) : ((rates[middle - 1] ?? 0) + (rates[middle] ?? 0)) / 2;
  return { median, spread: median === 0 ? 0 : Math.max(...rates.map((each) => Math.abs(each - median))) / median };
}

/** Benchmarks are not precise enough for more than three digits. */
export function digits(value: number): string {
  return Number.isFinite(value) ? Number(value.toPrecision(value < 1 ? 2 : 3)).toLocaleString('en') : '–';
}

const yesOrNo = (holds: boolean): string => (holds ? 'yes' : '**no**');

/** The system's name, with a warning if it can lose acknowledged writes. */
function labelOf({ system, guarantee }: Outcome): string {
  return guarantee.keepsWritesInFailover ? system : `${system} (can lose writes)`;
}

export function throughputTable(results: readonly CaseResult[]): string {
  const systems = results[0]?.outcomes ?? [];
  const [first = '', ...others] = systems.map(({ system }) => system);
  const guaranteeRow = (name: string, promise: keyof Guarantee): string[] => [
    `*${name}*`,
    ...systems.map(({ guarantee }) => yesOrNo(guarantee[promise])),
    ...others.map(() => ''),
  ];
  return table(
    ['Operations per second', first, ...others, ...others.map((other) => `${first} / ${other}`)],
    [
      guaranteeRow('Acknowledged writes survive a failover', 'keepsWritesInFailover'),
      guaranteeRow('Reads are always up to date', 'hasLinearizableReads'),
      ...results.map(throughputRow),
    ],
  );
}

function throughputRow({ case: { name, command }, outcomes }: CaseResult): string[] {
  const rates = outcomes.map(({ rounds }) => rate(rounds));
  const roundsMax = Math.max(...outcomes.map(({ rounds }) => rounds.length));
  const cells = outcomes.map(({ system, rounds }, index) => {
    const { median = 0, spread = 0 } = rates[index] ?? {};
    const rejected = sum(rounds.map((round) => round.rejected));
    if (rounds.length === 0) return command !== undefined && system === 'etcd' ? '–' : 'failed';
    const deviation = rounds.length === 1 ? '' : ` ±${(spread * 100).toFixed(0)}%`;
    const election = rounds.some(({ hasNewLeader }) => hasNewLeader) ? ', new leader' : '';
    const failures = rounds.length < roundsMax ? `, ${roundsMax - rounds.length} of ${roundsMax} rounds failed` : '';
    return `${digits(median)}${deviation}${failures}${election}${rejected > 0 ? `, ${digits(rejected)} rejected` : ''}`;
  });
  const ratios = outcomes.slice(1).map(({ rounds }) => ratioText(outcomes[0]?.rounds ?? [], rounds));
  return [name, ...cells, ...ratios];
}

/** The ratio of the medians. With several rounds, also the lowest and the highest ratio within a round, in which the systems took turns. */
function ratioText(ours: readonly Measurement[], theirs: readonly Measurement[]): string {
  const text = (ratio: number): string => digits(Number(ratio.toPrecision(2)));
  const median = text(rate(ours).median / rate(theirs).median);
  if (ours.length < 2 || ours.length !== theirs.length) return median;
  const each = ours.map((round, at) => rate([round]).median / rate(theirs.slice(at, at + 1)).median);
  return `${median} (${text(Math.min(...each))}–${text(Math.max(...each))})`;
}

/** What makes a figure unfit for a comparison. */
export function flawsOf(results: readonly CaseResult[], roundsWanted: number): readonly string[] {
  return results.flatMap(({ case: { name, command }, outcomes }) =>
    outcomes.flatMap(({ system, rounds }) => {
      if (command !== undefined && system === 'etcd') return [];
      if (rounds.length < roundsWanted) return [`${system} completed ${rounds.length} of ${roundsWanted} rounds of ${name}`];
      return rounds.some(({ rejected }) => rejected > 0) ? [`${system} rejected commands in ${name}`] : [];
    }),
  );
}

export function latencyTable(results: readonly CaseResult[]): string {
  return table(
    [
      'Case',
      'System',
      'p50',
      'p99',
      'p99.9',
      'Longest pause',
      'CPU per operation',
      'CPU of the busiest',
      'Allocated per operation',
      'Disk syncs',
    ],
    results.flatMap(({ case: { name }, outcomes }) =>
      outcomes
        .filter(({ rounds }) => rounds.length > 0)
        .map((outcome) => ({ label: labelOf(outcome), rounds: outcome.rounds }))
        .map(({ label, rounds }, index) => [
          index === 0 ? name : '',
          label,
          ...[0.5, 0.99, 0.999].map((fraction) => `${digits(percentile(rounds, fraction))} ms`),
          `${digits(Math.max(...rounds.map(({ pauseSeconds }) => pauseSeconds)) * 1_000)} ms`,
          cpuCell(rounds, sum),
          cpuCell(rounds, (seconds) => Math.max(...seconds)),
          allocatedCell(rounds),
          (rounds[0]?.syncs ?? []).map((_, member) => digits(sum(rounds.map(({ syncs }) => syncs[member] ?? 0)))).join(' / '),
        ]),
    ),
  );
}

/** For each operation. @param combine makes one figure of the servers' times in a round */
function cpuCell(rounds: readonly Measurement[], combine: (seconds: readonly number[]) => number): string {
  const seconds = sum(rounds.map(({ cpuSeconds }) => combine(cpuSeconds)));
  return `${digits((seconds / sum(rounds.map(({ operations }) => operations))) * 1e6)} µs`;
}

function allocatedCell(rounds: readonly Measurement[]): string {
  const bytes = rounds.flatMap(({ allocatedBytes }) => allocatedBytes ?? []).toSorted((a, b) => a - b);
  return bytes.length === 0 ? '–' : `${digits(bytes[bytes.length >>> 1] ?? NaN)} B`;
}

export function describeMethod(rounds: number, seconds: number): string {
  return `| System | Setup | An acknowledged write | A read |
|---|---|---|---|
| Quorate | Three members with the defaults of a StorageCluster: 512Mi of memory, and TLS between them. No other system, and no client, uses TLS. | Is on the disks of two members, and survives the loss of one | Is up to date, from every member |
| Quorate without TLS | The same in plain text | The same | The same |
| Quorate with a lease, MultiPaxos, ThreePhaseCommit, PrimaryReplica | Quorate with this setting or protocol | As the protocol promises | As the protocol promises |
| Valkey | A primary and two replicas, all with \`appendfsync always\` | Is on the primary's disk. A failover can lose it, because the replicas receive it later. | Is up to date from the primary. A replica can return old values. |
| Valkey with WAITAOF | The same, and clients send \`WAITAOF 1 1 0\` with each write or pipeline | Is on the disks of the primary and a replica, and survives if that replica is promoted | The same, but it can return a write that a failover then loses |
| etcd | Three members | Is on the disks of two members, and survives the loss of one | Is up to date, from every member |

- ${rounds === 1 ? 'One round' : `The median of ${rounds} rounds`} of ${seconds} s; ± is the largest deviation from it. The systems take turns. Values have 256 random bytes unless the case
  says otherwise. The range after a ratio is that of the single rounds.
- The longest pause is the longest time without any reply. CPU time is that of all members together, and of the busiest one. Disk syncs are those of each of
  Quorate's members during all rounds and their warm-up, the leader first. Allocated bytes are those on the JavaScript heaps of all its
  members, in the median round.
- At a fixed rate, the latency includes the time that a command waits because earlier replies are late. In the other cases, each
  connection sends as soon as it has its reply.
- One Go program (\`test/bench/load\`) creates the load for all systems. It uses the Redis protocol for Quorate and Valkey,
  and etcd's client for etcd. It runs on the same CPUs as the members.
- "50 × 16 pipelined" means 50 connections with 16 commands in flight each. For etcd, these are concurrent calls on one
  connection, because its protocol has no pipelines.
- Connections are spread over all members, as by a Service. Those of Valkey go to its primary.
- Keys are random among 10,000, or fewer if their values take more than 32 MiB.
- \`LPUSH\`, \`SADD\` and \`XADD\` add a random number to one of the keys. \`ZADD\` changes a score in one sorted set of 10,000 members.
  \`LRANGE\` and \`ZRANGE\` return ten elements, \`HGETALL\` one field and \`XRANGE\` one entry. \`XADD\` doesn't trim and \`BLMOVE\`
  doesn't wait. The name of a case says if it differs. \`PUBLISH\` has no subscriber, and no system stores its messages.
- Without other clients' writes, \`WAITAOF\` waits until a replica reports its sync, which it does once a second.
- The rounds at a fixed rate are four times as long as the others.
- Each system gets ${3 * seconds} s of load before the first case, and half a second before each measurement.
- The other systems are idle while one is measured: after each measurement, all members catch up and finish their work.
- The member that catches up is stopped until the middle of the run. The round fails if it doesn't catch up afterwards.
- A read that finds no data fails the round.
- A proxy delays the traffic between members by half of the round-trip time in each direction.`;
}
