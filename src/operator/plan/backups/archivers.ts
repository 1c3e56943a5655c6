/** Each shard has its own archiver. That of shard 0 reports what can be restored of the whole cluster. */
import { SHARD_BEHIND_CODE } from '../../../api/archiver-calls.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Observation } from '../observation.ts';

type Report = Observation['archiver'];

/** The report of shard 0, with the earliest open gap, and the first problem and warning of another shard. @param shards starting with shard 0 */
export function combinedReport(shards: readonly Observation[]): Report {
  const reports = shards.flatMap(({ archiver }) =>
    archiver?.ok === true && archiver.value.task === 'archive' ? archiver.value : [],
  );
  const combined = withFirstProblem(shards);
  if (combined?.ok !== true || combined.value.task !== 'archive') return combined;
  const [gapSince] = reports.flatMap((report) => report.gapSince ?? []).sort();
  return succeed({ ...combined.value, gapSince, warning: reports.find(({ warning }) => warning !== undefined)?.warning });
}

function withFirstProblem([first, ...others]: readonly Observation[]): Report {
  const report = first?.archiver;
  if (report?.ok !== true || report.value.task !== 'archive') return report;
  // A shard may verify no log while it restores a backup. If one is behind for another reason, its own archiver says so.
  const isCopying = others.some(({ archiver }) => archiver?.ok === true && archiver.value.isCopying === true);
  let combined = isCopying && report.value.problemCode === SHARD_BEHIND_CODE ? { ...report.value, problem: null } : report.value;
  if (combined.problem !== null) return report;
  for (const { shard, archiver } of others) {
    if (shard.status.configuration === undefined || archiver === undefined) continue;
    const named = (text: string): string => `shard ${shard.number}: ${text}`;
    if (!archiver.ok) return refuse(named(archiver.reason));
    const { task, problem, recoverable } = archiver.value;
    // It may still be loading the backup before its gap.
    if (archiver.value.gapSince !== undefined) return succeed({ ...report.value, problem: named(problem ?? '') });
    const isLoading = task === 'archive' && recoverable === undefined && problem === null && archiver.value.isCopying === true;
    if (isLoading) combined = { ...combined, recoverable: undefined, isCopying };
    // A new archiver may have started before its shard had a leader.
    else if (task !== 'archive' || recoverable === undefined)
      return refuse(named(problem ?? 'the archiver has not verified a backup yet'));
    if (problem !== null) return succeed({ ...report.value, problem: named(problem) });
  }
  return succeed(combined);
}
