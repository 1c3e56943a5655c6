/**
 * Rule S16: a log entry raises the active feature level by one when every member supports it, all pods are updated, and the
 * soak time is over. Older versions are rejected afterwards.
 */
import { ACTIVE_LEVEL_MIN } from '../../../base/build.ts';
import { belongsTo } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf, memberNamed } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { isFullyScaled, outdatedMembers } from './outdated.ts';

/** Default time to notice that a new version does not work. */
export const SOAK_SECONDS = 3600;
/** Only an earlier operator can go back to these, and only while the level stays. */
const OLD_RELEASES = /(^|:v?)0\.[1-5]\./;

export function planFeatureLevel(facts: Facts, nowMs: number): Proposal {
  const { leader, identity, configurationRecorded } = facts;
  if (leader === null || identity === null || !configurationRecorded || !isFullyScaled(facts)) return NOTHING;
  // A standby gets its level from the primary's log (rule S28).
  if (leader.status.isStandby === true) return NOTHING;
  if (outdatedMembers(facts)?.length !== 0) return NOTHING;
  const level = leader.status.featureLevel + 1;
  if (level > (facts.observation.otherShards?.featureLevelMax ?? level)) return NOTHING;
  const canAll = leader.replication.committedConfiguration.members.every(({ id, name }) => {
    const member = memberNamed(facts.observation, name);
    const status = member === null || member.pod?.terminating !== false ? null : answerOf(member);
    return status !== null && status.memberId === id && belongsTo(identity, status) && status.featureLevelMax >= level;
  });
  if (!canAll) return NOTHING;
  // Shard 0 waits for the whole cluster, and the others follow it.
  const soak = facts.shard.number === 0 ? (soakGate(facts, level, nowMs) ?? otherSiteGate(facts, level)) : null;
  if (soak !== null) return proposal({ blockedBy: [soak] });
  // Until all members have been healthy with it, the template may be rolled back (canary.ts).
  const proven = facts.shard.status.lastHealthyTemplate?.revision;
  const isRolledOut = proven === undefined || proven === facts.statefulSet?.updateRevision;
  if (!isRolledOut) return NOTHING;
  const because = `every member supports feature level ${level}, and every pod is updated`;
  return proposal({
    steps: [{ type: 'raise-feature-level', leader: leader.member.name, level, because }],
    events: [
      {
        type: 'Normal',
        reason: 'FeatureLevelRaised',
        action: 'RaiseFeatureLevel',
        note: `${because}; older versions are rejected from now on.`,
      },
    ],
  });
}

/**
 * A further shard starts with the level of shard 0, so that a cluster that can still be rolled back stays so. While that level is unknown,
 * it starts with the lower one, and follows shard 0 later without a soak time. For the same reason, a standby starts with the lower level.
 */
export function initialFeatureLevel({ cluster, shard, observation }: Facts): number | undefined {
  const first = observation.otherShards?.featureLevelMax ?? 0;
  if (shard.number > 0) return first > 0 ? first : ACTIVE_LEVEL_MIN;
  const { sites } = cluster.spec;
  return sites?.primary === sites?.self ? undefined : ACTIVE_LEVEL_MIN;
}

/** A standby without the level would stop following. One that only reads the archive can't be asked. */
function otherSiteGate({ cluster, observation: { link } }: Facts, level: number): Gate | null {
  const supported = link?.ok ? link.value.peerFeatureLevelMax : undefined;
  if (cluster.spec.sites?.peer.address === undefined || level <= (supported ?? 0)) return null;
  const message = `The other site has not reported that it supports feature level ${level}.`;
  return gate('FeatureLevelSoak', null, message, 'Upgrade the other site, and check that status.sites.state is Connected.');
}

/** Null if the level may rise. */
function soakGate(facts: Facts, level: number, nowMs: number): Gate | null {
  const { cluster } = facts;
  const { soakSeconds = SOAK_SECONDS, hold = false } = cluster.spec.update.featureLevel ?? {};
  const message = `Every member supports feature level ${level}. Once it is active, versions that do not support it are rejected.${cluster.keptImage === undefined ? '' : ' The update waits for that.'}`;
  if (hold) return gate('FeatureLevelSoak', null, message, 'Set spec.update.featureLevel.hold to false to raise it.');
  if (cluster.keptImage !== undefined && OLD_RELEASES.test(cluster.spec.version ?? cluster.spec.image ?? ''))
    return gate('FeatureLevelSoak', null, message, 'To go back to a version older than 0.6.0, install the operator of 0.6.0.');
  const untilMs = updatedAtMs(facts) + soakSeconds * 1000;
  if (soakSeconds === 0 || nowMs >= untilMs) return null;
  const when = untilMs === Infinity ? `${soakSeconds} s after the update` : `at ${new Date(untilMs).toISOString()}`;
  return gate(
    'FeatureLevelSoak',
    null,
    message,
    `The feature level is raised ${when}. To keep level ${level - 1} for longer, set spec.update.featureLevel.hold to true.`,
  );
}

/** Infinity if the update has not finished. While the next one waits for the level, the condition no longer tells, but the pods do. */
function updatedAtMs({ cluster, shard, observation }: Facts): number {
  if (cluster.keptImage !== undefined) return Math.max(...observation.members.map(({ pod }) => pod?.createdAtMs ?? 0));
  const updated = shard.status.conditions?.find(({ type, status }) => type === 'Updated' && status === 'True');
  return updated === undefined ? Infinity : Date.parse(updated.lastTransitionTime);
}
