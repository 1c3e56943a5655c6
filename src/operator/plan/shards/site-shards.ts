/** What changes for the shards of one of two sites (S28). Only the primary moves slots, and its standby gets the moves with the log. */
import type { LinkReport } from '../../../api/site-calls.ts';
import { reportOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { gate } from '../proposal.ts';
import type { Gate } from '../proposal.ts';
import type { ShardPlan } from './slot-moves.ts';

/** @param first the facts of shard 0 */
function linkOf(first: Facts | undefined): LinkReport | null {
  return first?.observation.link?.ok === true ? first.observation.link.value : null;
}

/** Also true while it is about to become a standby. */
export function followsOtherSite([first]: readonly Facts[]): boolean {
  const sites = first?.cluster.spec.sites;
  return first?.leader?.status.isStandby === true || (sites !== undefined && sites.primary !== sites.self);
}

/** A standby only removes the shards that its spec doesn't want, and that neither site uses. */
export function asStandby(plan: ShardPlan, shards: readonly Facts[], wanted: number): ShardPlan {
  const removable = linkOf(shards[0])?.unusedShards?.filter(
    (number) => number >= wanted && shards.some(({ shard }) => shard.number === number),
  );
  const isDone = shards.length === wanted && shards.every(({ leader }) => leader !== null);
  return {
    ...plan,
    calls: [],
    removable: removable ?? [],
    slotsLeft: null,
    withoutRoom: [],
    belowLevel: [],
    withObjects: [],
    isDone,
  };
}

/** New shards get no slots before a connected standby follows them. Otherwise, it would have to stop until it has them. */
export function awaitingStandby(shards: readonly Facts[]): readonly number[] {
  const followed = linkOf(shards[0])?.followedShards;
  const isNew = (facts: Facts): boolean => facts.shard.number < facts.cluster.spec.shards && reportOf(facts)?.directory === null;
  return shards.flatMap((facts) => {
    const { number } = facts.shard;
    return number > 0 && isNew(facts) && followed?.includes(number) === false ? number : [];
  });
}

export function siteGates(shards: readonly Facts[], { removable }: Pick<ShardPlan, 'removable'>): readonly Gate[] {
  const wanted = shards[0]?.cluster.spec.shards ?? 1;
  if (followsOtherSite(shards)) {
    const kept = shards.find(({ shard }) => shard.number >= wanted && !removable.includes(shard.number));
    const unblock =
      'Set the same spec.shards in both sites. The shard is removed once the standby is Connected, and the primary has emptied it.';
    return kept ? [gate('SlotMove', null, `The primary may still use shard ${kept.shard.number}.`, unblock)] : [];
  }
  const [awaited] = awaitingStandby(shards);
  if (awaited === undefined) return [];
  return [
    gate(
      'SlotMove',
      null,
      `The standby does not follow shard ${awaited} yet.`,
      `Set spec.shards to ${wanted} in the other site, too.`,
    ),
  ];
}
