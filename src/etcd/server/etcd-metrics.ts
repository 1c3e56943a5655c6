/** What a member reports about the etcd API. The metrics are NaN on members that don't serve it. */
import type { NodeStatus } from '../../api/node-status.ts';
import { leaseCount } from '../store/leases.ts';
import { StoreView } from '../store/store.ts';
import type { RunningMember } from '../../member/running-member.ts';
import type { StorageNode } from '../../member/storage-node.ts';

export interface EtcdActivity {
  readonly watches: number;
  readonly slowWatches: number;
}

/** Also describes keys that no client can reach, as after a restore without the API. */
export function describeEtcd({ serving, etcdActivity }: StorageNode): NodeStatus['etcd'] {
  if (!serving) return undefined;
  const store = new StoreView(serving.replica.state.spaces.view('etcd'));
  if (!etcdActivity && store.keyCount === 0) return undefined;
  return {
    keys: store.keyCount,
    revision: store.revision,
    compactedRevision: store.compactRevision,
    leases: leaseCount(store),
    memoryBytes: store.space.bytes,
    watches: etcdActivity?.().watches ?? 0,
  };
}

function reading(help: string, read: (store: StoreView, activity: EtcdActivity) => number) {
  return {
    help,
    read: ({ replica }: RunningMember, { etcdActivity }: StorageNode): number =>
      etcdActivity ? read(new StoreView(replica.state.spaces.view('etcd')), etcdActivity()) : NaN,
  };
}

export const etcdReadings = {
  quorate_etcd_revision: reading('Current revision of the etcd API.', (store) => store.revision),
  quorate_etcd_compact_revision: reading('Oldest revision that can be read or watched.', (store) => store.compactRevision),
  quorate_etcd_keys: reading('Keys of the etcd API.', (store) => store.keyCount),
  quorate_etcd_history_changes: reading('Changes in the history of the etcd API.', (store) => store.changeCount),
  quorate_etcd_leases: reading('Leases of the etcd API.', leaseCount),
  quorate_etcd_bytes: reading('Part of quorate_data_bytes that belongs to the etcd API.', (store) => store.space.bytes),
  quorate_etcd_watches: reading('Watches on this member.', (_store, { watches }) => watches),
  quorate_etcd_slow_watches: reading('Watches that are catching up.', (_store, { slowWatches }) => slowWatches),
};
