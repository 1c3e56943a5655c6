/**
 * The production code that a simulated machine runs. It is bundled once per build, with its own version and feature level, so
 * that machines with different builds can run in one simulation (rule S16). They exchange only bytes.
 */
export { StorageNode } from '../../src/node/storage-node.ts';
export { NodeService } from '../../src/node/node-service.ts';
export { describeNode } from '../../src/node/describe.ts';
export { ClientSession } from '../../src/node/clients/session.ts';
export { ClientRegistry } from '../../src/node/clients/client-state.ts';
export { openDataFolder } from '../../src/wal/data-folder.ts';
export { DiskError } from '../../src/wal/disk.ts';
export { readBatch } from '../../src/wal/batch.ts';
export { readSegmentHeader, SEGMENT_HEADER_BYTES } from '../../src/wal/segment.ts';
export {
  ChecksummedReader,
  readChunks as readSnapshotChunks,
  readHeader as readSnapshotHeader,
} from '../../src/wal/snapshot-codec.ts';
export { decodeIdentity } from '../../src/wal/identity-file.ts';
export { MemberNetwork } from '../../src/wire/peer/network.ts';
export { Backend as EtcdBackend } from '../../src/node/etcd/backend.ts';
export { keyMethods } from '../../src/node/etcd/data-methods.ts';
export { WatchService } from '../../src/node/etcd/watch-method.ts';
export { PROTOCOLS } from '../../src/protocols/protocols.ts';
export { keyspaceChunks } from '../../src/keyspace/snapshot.ts';
export { BUILD_VERSION, FEATURE_LEVEL_MAX } from '../../src/shared/build.ts';
