/** Describes a state for the links: that of a leader, or one that was read from the other site. */
import { createHash } from 'node:crypto';
import type { SiteState } from '../../api/site-calls.ts';
import type { Generation } from '../../base/ids.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { keepsLimit } from '../../member/volume/capacity.ts';
import { dataSizeOf } from '../../member/volume/compressed-limit.ts';

const NEEDS_MORE = 'which need spec.sites.peer.address';

export function describeSite(
  state: StateMachine,
  origin: { readonly clusterId: string; readonly generation: Generation },
): SiteState {
  const { primarySite: record, stateHash, timeMs, dataBytes, featureLevel } = state;
  const cluster = { id: origin.clusterId, generation: `${origin.generation.number}-${origin.generation.id}` };
  const [{ link }, isEmpty] = [state.drafts.committed, dataBytes + state.scriptBytes === 0];
  return {
    cluster,
    record,
    stateHash,
    link,
    timeMs,
    isEmpty,
    ...dataSizeOf(state),
    keepsLimit: keepsLimit(state),
    featureLevel,
    obstacle: obstacleIn(state),
  };
}

export function layoutOf({ shard, spaces }: StateMachine): NonNullable<SiteState['layout']> {
  const slots = createHash('sha256')
    .update(shard?.toText() ?? '')
    .digest('hex')
    .slice(0, 16);
  return {
    listed: shard?.directory.shards.map(({ number }) => number) ?? [],
    slots,
    hasObjects: spaces.view('objects').bytes > 0,
  };
}

/** Why this link can't serve or follow the shard; null if it can. */
export function obstacleOf({ layout, obstacle }: SiteState): string | null {
  return layout ? null : obstacle;
}

function obstacleIn({ shard, spaces }: StateMachine): string | null {
  if (shard?.isSharded) return `it has several shards, ${NEEDS_MORE}`;
  return spaces.view('objects').table('buckets').size > 0 ? `it has S3 buckets, ${NEEDS_MORE}` : null;
}
