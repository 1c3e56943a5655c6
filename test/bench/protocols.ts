/** The tables of docs/how-it-works/protocols.md. */
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import type { Gaps } from '../endurance/failover.ts';
import { digits, percentile, rate, table } from './report.ts';
import type { CaseResult } from './report.ts';

export function protocolTables(
  results: readonly CaseResult[],
  gaps: readonly (Gaps & { readonly protocol: ProtocolName })[],
  rounds: number,
): string {
  const protocols = gaps.map(({ protocol }) => protocol);
  const cells = (text: (result: CaseResult, protocol: number) => string): string[][] =>
    results.map((result) => [result.case.name, ...protocols.map((_, index) => text(result, index))]);
  const roundsOf = (result: CaseResult, protocol: number) => result.outcomes[protocol]?.rounds ?? [];
  const throughput = cells((result, protocol) => digits(rate(roundsOf(result, protocol)).median));
  const latency = cells((result, protocol) => `${digits(percentile(roundsOf(result, protocol), 0.5))} ms`);
  const failover = gaps.map(({ protocol, anyClientMs }) => {
    const sorted = anyClientMs.toSorted((one, other) => one - other);
    const at = (share: number): string =>
      `${digits(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? NaN)} ms`;
    return [protocol, at(0.5), at(1)];
  });
  return [
    `Operations per second with 50 connections, or with one (${rounds === 1 ? 'one round' : `median of ${rounds} rounds`}):`,
    table(1, ['', ...protocols], throughput),
    'Median latency of the same operations:',
    table(1, ['', ...protocols], latency),
    `Time without writes after the leader was killed (${gaps[0]?.anyClientMs.length ?? 0} times):`,
    table(1, ['', 'median', 'longest'], failover),
  ].join('\n\n');
}
