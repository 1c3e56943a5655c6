/** Ranks all combinations of protocol and number of members, and finds the setting whose change would help most. */
import { PROTOCOL_NAMES } from '../../base/protocol-name.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import { quorumSize } from '../../replication/consensus/quorum.ts';
import { forecast, isAsynchronous, ISOLATED } from './forecast.ts';
import type { Forecast, Setup, Site, Workload } from './forecast.ts';

/** What the user accepts. */
export interface Limits {
  /** How much data a failover may lose, as a duration: writes acknowledged up to this long before the failover can be lost. */
  readonly lossMs: number;
  readonly stalenessMs: number;
  readonly blockedMsPerYear: number;
  /** All data can be computed again, so any loss is acceptable. */
  readonly isCache?: boolean;
}

export type Exceeded = 'load' | 'loss' | 'staleness' | 'downtime';

export interface Choice extends Forecast {
  /** Mean latency of all reads and writes. */
  readonly meanMs: number;
  /** The limits that it exceeds; empty if it meets all of them. */
  readonly exceeds: readonly Exceeded[];
}

export interface Needs {
  readonly workload: Workload;
  readonly site: Site;
  readonly limits: Limits;
}

export function choiceOf(setup: Setup, { workload, site, limits }: Needs): Choice {
  const expected = forecast(setup, workload, site);
  const { loss, readMs, writeMs } = expected;
  const { readsPerSecond: reads, writesPerSecond: writes } = workload;
  const meanMs = reads + writes === 0 ? writeMs : (reads * readMs + writes * writeMs) / (reads + writes);
  const lossMs = { nothing: 0, 'recent-writes': ISOLATED.writesMs, everything: Number.POSITIVE_INFINITY };
  const exceeded: Readonly<Record<Exceeded, boolean>> = {
    load: writeMs === Number.POSITIVE_INFINITY,
    loss: !limits.isCache && lossMs[loss.type] > limits.lossMs,
    staleness: expected.stalenessMsMax > limits.stalenessMs,
    downtime: expected.blockedMsPerYear > limits.blockedMsPerYear,
  };
  return { ...expected, meanMs, exceeds: (Object.keys(exceeded) as Exceeded[]).filter((limit) => exceeded[limit]) };
}

/**
 * Returns the best choice first: the fastest of those that meet all limits with the fewest members. If none does, the first choice is the
 * one that exceeds the fewest limits, then the one with the least downtime.
 *
 * @param counts numbers of members to consider
 * @param preferred wins over equally good protocols
 */
export function rank(needs: Needs, counts: readonly number[], preferred: ProtocolName = 'Raft'): readonly Choice[] {
  /** Compare only one significant digit: saving a few seconds of downtime a year doesn't justify two more members. */
  const excess = ({ blockedMsPerYear }: Forecast): number =>
    Number(Math.max(blockedMsPerYear, needs.limits.blockedMsPerYear).toPrecision(1));
  const protocols = [preferred, ...PROTOCOL_NAMES.filter((name) => name !== preferred)];
  return counts
    .flatMap((members) => {
      // A single member has nobody to replicate to, so all protocols are the same.
      const different = members === 1 ? protocols.slice(0, 1) : protocols;
      return different.flatMap((protocol) => setupsOf(protocol, members)).map((setup) => choiceOf(setup, needs));
    })
    .sort((left, right) => {
      const byLimits = left.exceeds.length - right.exceeds.length;
      if (byLimits !== 0) return byLimits;
      return excess(left) - excess(right) || left.members - right.members || left.meanMs - right.meanMs;
    });
}

/** PrimaryReplica can wait for enough replicas that a failover loses nothing. */
function setupsOf(protocol: ProtocolName, members: number): readonly Setup[] {
  const setup = { protocol, members, minReplicasToAck: 0 };
  return isAsynchronous(setup) ? [setup, { ...setup, minReplicasToAck: quorumSize(members) - 1 }] : [setup];
}

export type Setting = 'protocol' | 'members' | 'zones' | 'disks' | 'distance';

export interface Improvement {
  readonly setting: Setting;
  readonly goal: 'downtime' | 'latency';
  readonly before: Choice;
  readonly after: Choice;
}

const MEMBERS_MAX = 7;
const ZONES_WANTED = 3;

/**
 * The most helpful change: the one that reduces downtime the most if there is more than the user accepts, otherwise the one that reduces
 * mean latency the most. It must not break another limit. Null if none of the changes helps noticeably.
 */
export function bestImprovement(before: Choice, needs: Needs): Improvement | null {
  const { members, protocol, minReplicasToAck } = before;
  const setup = { members, protocol, minReplicasToAck };
  const { site } = needs;
  const goal = before.exceeds.includes('downtime') ? 'downtime' : 'latency';
  const changeSetup = (setting: Setting, changed: Partial<Setup>) => ({
    setting,
    after: choiceOf({ ...setup, ...changed }, needs),
  });
  const changeSite = (setting: Setting, changed: Partial<Site>) => ({
    setting,
    after: choiceOf(setup, { ...needs, site: { ...site, ...changed } }),
  });
  const changes = [
    ...PROTOCOL_NAMES.flatMap((name) => setupsOf(name, members)).map((other) => changeSetup('protocol', other)),
    ...(members < MEMBERS_MAX ? [changeSetup('members', { members: members === 1 ? 3 : members + 2 })] : []),
    ...(site.zones < ZONES_WANTED ? [changeSite('zones', { zones: ZONES_WANTED })] : []),
    changeSite('disks', { syncMs: site.syncMs / 2 }),
    changeSite('distance', { roundTripMs: site.roundTripMs / 2 }),
  ];
  const costOf = ({ blockedMsPerYear, meanMs }: Choice): number => (goal === 'downtime' ? blockedMsPerYear : meanMs);
  const helpful = changes
    .filter(({ after }) => after.exceeds.every((limit) => before.exceeds.includes(limit)))
    .filter(({ after }) => costOf(after) < NOTICEABLE * costOf(before))
    .sort((left, right) => costOf(left.after) - costOf(right.after));
  return helpful[0] === undefined ? null : { ...helpful[0], goal, before };
}

const NOTICEABLE = 0.95;
