/** Rule S16 for `quorate serve`: when it raises the feature level, and beside which members it must not start. */
import { ACTIVE_LEVEL_MIN } from '../../base/build.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import { SOAK_SECONDS } from '../../operator/plan/rollout/feature-level.ts';

type Levels = Pick<NodeStatus, 'name' | 'version' | 'featureLevel' | 'featureLevelMax'>;

/** Leaves time for a rollback. A member that is down may come back with another release, so the time starts over then. */
export class FeatureLevelSoak {
  #sinceMs: number | null = null;

  /**
   * The level to raise now, if any.
   * @param members all of the cluster; null for one that doesn't answer
   */
  dueLevel(active: number, members: readonly (Levels | null)[], nowMs: number): number | null {
    const isSupported = members.every((member) => member !== null && member.featureLevelMax > active);
    this.#sinceMs = isSupported ? (this.#sinceMs ?? nowMs) : null;
    return this.#sinceMs !== null && nowMs - this.#sinceMs >= SOAK_SECONDS * 1000 ? active + 1 : null;
  }
}

/** Why a member of this release can't run beside these members on other machines; null if it can. */
export function upgradeObstacle(others: readonly Levels[]): string | null {
  const advice = 'stop `quorate serve` on all machines, and then start this release on each';
  const old = others.find(({ featureLevelMax }) => featureLevelMax < ACTIVE_LEVEL_MIN);
  if (old) return `${old.name} runs version ${old.version}; upgrade all machines to 0.6.0 first, or ${advice}`;
  // A member without open data reports 0, and one that is catching up may report less than its cluster has.
  const level = Math.max(0, ...others.map(({ featureLevel }) => featureLevel));
  if (level === 0 || level >= ACTIVE_LEVEL_MIN) return null;
  return `the cluster has feature level ${level}; start 0.6.0 here again and raise the level to ${ACTIVE_LEVEL_MIN} (docs/guides/update.md), or ${advice}`;
}
