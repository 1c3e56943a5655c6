/**
 * The production code that a simulated machine runs. It is bundled once per build, with its own version and feature level, so
 * that machines with different builds can run in one simulation (rule S16). They exchange only bytes.
 */
export { CATALOG } from '../../src/catalog.ts';
export { RoutedCalls } from '../../src/interfaces/redis/shards/routed-calls.ts';
export { StorageNode } from '../../src/member/storage-node.ts';
export { NodeService } from '../../src/member/calls/node-service.ts';
export { describeNode } from '../../src/member/status/describe.ts';
export { ClientSession } from '../../src/interfaces/redis/sessions/session.ts';
export { ClientRegistry } from '../../src/interfaces/redis/sessions/client-state.ts';
export { openDataFolder } from '../../src/replication/log/data-folder.ts';
export { DiskError } from '../../src/replication/log/disk.ts';
export { readBatch } from '../../src/replication/log/batch.ts';
export { readSegmentHeader, SEGMENT_HEADER_BYTES } from '../../src/replication/log/segment.ts';
export {
  ChecksummedReader,
  readChunks as readSnapshotChunks,
  readHeader as readSnapshotHeader,
} from '../../src/replication/log/snapshot-codec.ts';
export { decodeIdentity } from '../../src/replication/log/identity-file.ts';
export { MemberNetwork } from '../../src/replication/peers/network.ts';
export { Backend as EtcdBackend } from '../../src/interfaces/etcd/server/backend.ts';
export { keyMethods } from '../../src/interfaces/etcd/server/data-methods.ts';
export { WatchService } from '../../src/interfaces/etcd/server/watch-method.ts';
export { PROTOCOLS } from '../../src/replication/consensus/protocols.ts';
export { keyspaceChunks } from '../../src/storage/keyspace/snapshot/writer.ts';
export { openCheckpoint } from '../../src/storage/keyspace/checkpoint.ts';
export { readOwned } from '../../src/storage/pages/ownership.ts';
export { walkContent } from '../../src/storage/keyspace/content/walk.ts';
export { PageStore } from '../../src/storage/pages/page-store.ts';
export { isPageError } from '../../src/storage/pages/page-file.ts';
export { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../../src/base/build.ts';
