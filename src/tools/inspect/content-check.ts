/** Follows a pass in which the members of a StorageCluster check and compare their content (rule S33). */
import type { NodeStatus } from '../../api/node-status.ts';

/** What the members of one shard say; null for one that doesn't answer. */
export type MemberStatuses = ReadonlyMap<string, NodeStatus | null>;

export interface PassState {
  readonly result: 'running' | 'equal' | 'intact' | 'incomplete' | 'damaged';
  readonly message: string;
}

/** Members that differ first find out in which keys. */
const VERDICT_MS_MAX = 10_000;

/** One shard's pass, as seen from outside. */
export class PassWatch {
  readonly #before: MemberStatuses;
  #endedAtMs: number | null = null;

  constructor(before: MemberStatuses) {
    this.#before = before;
  }

  /** Those that have to start a pass: the leader, or all if they don't compare. A new leader may not know of the request. */
  membersToAsk(now: MemberStatuses): readonly string[] {
    const isFirst = now === this.#before;
    return [...now].flatMap(([name, status]) => {
      return isInCharge(status) && (isFirst || !status?.check?.running) && !this.#hasEnded(name, status) ? [name] : [];
    });
  }

  stateAt(now: MemberStatuses, nowMs: number): PassState {
    const problems = [...now].flatMap(([name, status]) => {
      const problem = status && this.#problemOf(name, status);
      return problem ? [`${name}: ${problem}`] : [];
    });
    if (problems.length > 0) return { result: 'damaged', message: problems.join('; ') };
    const absent = [...now].flatMap(([name, status]) => (status?.check ? [] : [name]));
    if (absent.length > 0 || now.size === 0)
      return { result: 'incomplete', message: `not serving: ${absent.join(', ') || 'all members'}` };
    const inCharge = [...now].filter(([, status]) => isInCharge(status));
    const checks = inCharge.flatMap(([, status]) => status?.check ?? []);
    if (checks.length === 0 || inCharge.some(([name, status]) => !this.#hasEnded(name, status))) {
      const shares = checks.flatMap(({ running }) => (running ? [running.doneBytes / Math.max(1, running.totalBytes)] : []));
      return { result: 'running', message: `checked ${shares.length === 0 ? 0 : Math.floor(100 * Math.min(...shares))}%` };
    }
    if (checks.some(({ compares }) => !compares))
      return {
        result: 'intact',
        message: 'all pages are intact; only a primary also compares its members on request',
      };
    if (checks.every(({ comparedAt, endedAt }) => comparedAt === endedAt))
      return { result: 'equal', message: 'all pages are intact, and all members have the same content' };
    return nowMs - (this.#endedAtMs ??= nowMs) < VERDICT_MS_MAX
      ? { result: 'running', message: 'waiting for the members to name a difference' }
      : { result: 'incomplete', message: 'a member has missed a part of the pass; run the command again' };
  }

  #hasEnded(name: string, status: NodeStatus | null): boolean {
    // A member that lags behind may still learn of the end of an earlier pass.
    const earlier = status?.check?.compares === true ? [...this.#before.values()] : [this.#before.get(name)];
    return earlier.every((each) => (status?.check?.endedAt ?? '') > (each?.check?.endedAt ?? ''));
  }

  #problemOf(name: string, { halt, divergence, damage, scrub }: NodeStatus): string | null {
    const hasFound = (scrub?.damagesFound ?? 0) > (this.#before.get(name)?.scrub?.damagesFound ?? Infinity);
    return (
      halt?.message ?? divergence ?? damage?.message ?? scrub?.damaged ?? (hasFound ? 'it has found and repaired damage' : null)
    );
  }
}

function isInCharge(status: NodeStatus | null): boolean {
  return status?.check !== undefined && (!status.check.compares || status.replication?.role === 'leader');
}
