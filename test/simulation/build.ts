/**
 * The production code that a simulated machine runs. It is bundled once per build, with its own version and feature level, so
 * that machines with different builds can run in one simulation (rule S16). They exchange only bytes.
 */
export { CATALOG } from '../../src/catalog.ts';
export { RoutedCalls } from '../../src/redis/shards/routed-calls.ts';
export { StorageNode } from '../../src/member/storage-node.ts';
export { NodeService } from '../../src/member/calls/node-service.ts';
export { describeNode } from '../../src/member/describe.ts';
export { ClientSession } from '../../src/redis/sessions/session.ts';
export { ClientRegistry } from '../../src/redis/sessions/client-state.ts';
export { openDataFolder } from '../../src/disk/data-folder.ts';
export { DiskError } from '../../src/disk/disk.ts';
export { readBatch } from '../../src/disk/batch.ts';
export { readSegmentHeader, SEGMENT_HEADER_BYTES } from '../../src/disk/segment.ts';
export {
  ChecksummedReader,
  readChunks as readSnapshotChunks,
  readHeader as readSnapshotHeader,
} from '../../src/disk/snapshot-codec.ts';
export { decodeIdentity } from '../../src/disk/identity-file.ts';
export { MemberNetwork } from '../../src/net/peer/network.ts';
export { Backend as EtcdBackend } from '../../src/etcd/server/backend.ts';
export { keyMethods } from '../../src/etcd/server/data-methods.ts';
export { WatchService } from '../../src/etcd/server/watch-method.ts';
export { PROTOCOLS } from '../../src/consensus/protocols.ts';
export { keyspaceChunks } from '../../src/store/snapshot/writer.ts';
export { openCheckpoint } from '../../src/store/checkpoint.ts';
export { readOwned } from '../../src/pages/ownership.ts';
export { walkContent } from '../../src/store/content/walk.ts';
export { PageStore } from '../../src/pages/page-store.ts';
export { isPageError } from '../../src/pages/page-file.ts';
export { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../../src/base/build.ts';
