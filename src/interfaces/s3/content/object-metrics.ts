/** The Prometheus metrics of objects. */
import type { NodeObjects } from '../../../api/node-status.ts';
import type { Metrics } from '../../../member/status/metric.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import type { MetricTable } from '../../../system/metrics.ts';

/** Counters since the start of this process. */
export class ObjectActivity {
  receivedBytes = 0;
  sentBytes = 0;
  damagedBlobs = 0;
  copiedChunks = 0;
  deletedChunks = 0;
  scrubPasses = 0;
  /** Whether the disk has no room for another chunk. */
  isFull = false;
  /**
   * The ID with which this member has tried once to get every blob that it lacks. After a recovery or a restore, it has a new ID and files
   * that no member is known to hold, so nothing may be reported as lost before that.
   */
  searchedAs: string | null = null;
  /** On a standby: the chunks that this member could not get in its last pass over all blobs, and the configuration in which that began. */
  standbyPass: { readonly memberId: string; readonly configurationIndex: number; readonly missingChunks: number } | null = null;

  /** Null before the first pass with this ID. */
  missingOnStandby(memberId: string): number | null {
    return this.standbyPass?.memberId === memberId ? this.standbyPass.missingChunks : null;
  }
}

// prettier-ignore
export const S3_METRICS: Metrics<NodeObjects & { readonly activity: ObjectActivity }> = {
  quorate_buckets: { kind: 'gauge', help: 'Buckets of the S3 API.', read: ({ buckets }) => buckets },
  quorate_multipart_uploads: { kind: 'gauge', help: 'Multipart uploads in progress.',
    check: "it keeps rising: a client doesn't complete them", read: ({ uploads }) => uploads },
  quorate_object_memory_bytes: { kind: 'gauge',
    help: 'Part of quorate_data_bytes for the names of objects, and for small objects.',
    read: ({ memoryBytes = NaN }) => memoryBytes },
  quorate_objects: { kind: 'gauge', help: 'Objects in all buckets.', read: ({ objects }) => objects },
  quorate_chunks: { kind: 'gauge', help: 'Chunks of objects and multipart uploads.', read: ({ chunks }) => chunks },
  quorate_chunk_bytes: { kind: 'gauge', help: 'Size of one copy of all chunks.', read: ({ chunkBytes }) => chunkBytes },
  quorate_chunks_missing: { kind: 'gauge', help: 'Chunks that this member still has to copy.', check: "it doesn't fall",
    read: ({ missingChunks }) => missingChunks },
  quorate_chunks_lacking_copies: { kind: 'gauge', help: 'Chunks that no majority of the voters holds.',
    check: 'not 0 for minutes', read: ({ chunksLackingCopies }) => chunksLackingCopies },
  quorate_chunks_lost: { kind: 'gauge', help: 'Chunks without an intact copy; they also count as lacking copies.',
    check: "not 0: some objects can't be read", read: ({ chunksWithoutCopies }) => chunksWithoutCopies },
  quorate_chunks_full: { kind: 'gauge', help: '1 while the disk has no room for chunks, else 0.', check: '1',
    read: ({ isFull }) => Number(isFull) },
  quorate_garbage_blobs: { kind: 'gauge', help: 'Deleted content whose files some member may still have.',
    check: 'it keeps rising: a member is down', read: ({ garbageBlobs }) => garbageBlobs },
  quorate_chunks_copied_total: { kind: 'counter', help: 'Chunks copied from other members in the background.',
    read: ({ activity }) => activity.copiedChunks },
  quorate_chunks_deleted_total: { kind: 'counter', help: 'Chunks deleted as garbage.',
    read: ({ activity }) => activity.deletedChunks },
  quorate_chunk_damages_total: { kind: 'counter', help: 'Blobs with a damaged or lost file on this member.',
    check: 'it rises: check the disk', read: ({ activity }) => activity.damagedBlobs },
  quorate_chunk_scrub_passes_total: { kind: 'counter', help: 'Completed checks of all chunks of this member.',
    read: ({ activity }) => activity.scrubPasses },
  quorate_s3_received_bytes_total: { kind: 'counter', help: 'Bytes of the bodies of S3 requests.',
    read: ({ activity }) => activity.receivedBytes },
  quorate_s3_sent_bytes_total: { kind: 'counter', help: 'Bytes of objects sent to clients.',
    read: ({ activity }) => activity.sentBytes },
};

// prettier-ignore
export const VOLUME_METRICS: Metrics<StorageNode> = {
  quorate_chunk_free_bytes: { kind: 'gauge',
    help: 'Free bytes of the volume that objects may use, after the reserve for the log; NaN while unknown.',
    check: 'near 0: uploads will fail with status 507',
    read: ({ serving, objectReserveBytes }) => {
      const freeBytes = serving?.volume.freeBytes ?? null;
      return freeBytes === null ? NaN : Math.max(0, freeBytes - objectReserveBytes);
    } },
};

// prettier-ignore
export const S3_REQUEST_METRICS: MetricTable = {
  quorate_s3_requests_total: { kind: 'counter', labels: ['operation', 'code'],
    help: 'Finished S3 requests, by operation and HTTP status.', check: '500, 503 or 507 rises' },
  quorate_s3_request_seconds: { kind: 'histogram', labels: ['operation'],
    help: 'Duration of S3 requests, including the transfer of the content.', check: 'it rises for small objects' },
};
