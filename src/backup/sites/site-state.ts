/** Describes a state for the links: that of a leader, or one that was read from the other site. */
import type { SiteState } from '../../api/site-calls.ts';
import type { Generation } from '../../base/ids.ts';
import type { StateMachine } from '../../store/state-machine.ts';

export function describeSite(
  state: StateMachine,
  origin: { readonly clusterId: string; readonly generation: Generation },
): SiteState {
  const { primarySite: record, stateHash, timeMs, dataBytes, featureLevel } = state;
  const cluster = { id: origin.clusterId, generation: `${origin.generation.number}-${origin.generation.id}` };
  const [{ link }, isEmpty] = [state.drafts.committed, dataBytes + state.scriptBytes === 0];
  return { cluster, record, stateHash, link, timeMs, isEmpty, dataBytes, featureLevel, obstacle: obstacleIn(state) };
}

function obstacleIn({ featureLevel, shard, spaces }: StateMachine): string | null {
  if (featureLevel < 2) return 'it has feature level 1; finish its upgrade first (spec.update.featureLevel)';
  if (shard?.isSharded) return 'it has several shards (spec.shards)';
  return spaces.view('objects').table('buckets').size > 0 ? 'it has S3 buckets, which a standby cannot hold' : null;
}
