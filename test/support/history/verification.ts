/**
 * Checks the store after a load. Every acknowledged value must be there, and no rejected one. A value with an unknown outcome must be
 * complete or missing. Counters must include all acknowledged increments, and may include unknown ones. The recorded history must be
 * linearizable.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { readAll } from '../read-all.ts';
import type { ReadTarget } from '../read-all.ts';
import { checkLinearizable } from './linearizability.ts';
import type { WorkloadReport, WrittenValue } from './workload.ts';

/** Further findings are only counted. */
const FINDINGS_MAX = 20;
const KEYS_PER_READ = 200;
/** Longer than the time for which replicas of an asynchronous protocol can return old data. */
const STALE_MS = 1500;

/** Describes each problem in a sentence. Empty if there is none. */
export async function verifyWorkload(report: WorkloadReport, target: ReadTarget): Promise<readonly string[]> {
  if (report.readsMayBeStale) await sleep(STALE_MS);
  const findings: string[] = report.surprises.map((surprise) => `a client received ${surprise}`);
  for (let first = 0; first < report.written.length; first += KEYS_PER_READ) {
    const part = report.written.slice(first, first + KEYS_PER_READ);
    const values = await readAll(
      part.map(({ key }) => key),
      target,
    );
    for (const [index, written] of part.entries()) {
      const finding = checkValue(written, values[index] ?? null);
      if (finding !== null) findings.push(finding);
    }
  }
  const counts = await readAll(
    report.counters.map(({ key }) => key),
    target,
  );
  for (const [index, { key, acknowledged, unknown }] of report.counters.entries()) {
    const count = Number(counts[index] ?? '0');
    if (!(count >= acknowledged && count <= acknowledged + unknown))
      findings.push(`counter ${key} is ${count}, with ${acknowledged} INCR acknowledged and ${unknown} unknown`);
  }
  const verdict = checkLinearizable(report.operations);
  if (verdict.type !== 'linearizable') findings.push(`the history is ${verdict.type}: ${verdict.explanation}`);
  if (findings.length <= FINDINGS_MAX) return findings;
  return [...findings.slice(0, FINDINGS_MAX), `and ${findings.length - FINDINGS_MAX} more`];
}

export function checkValue({ key, value, outcome }: WrittenValue, found: string | null): string | null {
  switch (outcome) {
    case 'acknowledged':
      return found === value ? null : `LOST: ${key} was acknowledged, but is ${String(found)}`;
    case 'refused':
      return found === null ? null : `${key} was rejected, but is ${found} (S14)`;
    case 'unknown':
      return found === null || found === value ? null : `${key} had an unknown outcome, but is ${found}`;
  }
}

/** Summarizes the report on one line. */
export function summarize(report: WorkloadReport): string {
  const { name, acknowledged, refused, unknown, longestWriteGapMs, failuresInGap, durationMs, operations } = report;
  return `${name}: ${acknowledged} writes acknowledged, ${refused} refused, ${unknown} unknown in ${(durationMs / 1000).toFixed(1)} s; longest gap ${longestWriteGapMs} ms (${failuresInGap.join(', ') || 'no failures'}); ${operations.length} operations recorded`;
}
