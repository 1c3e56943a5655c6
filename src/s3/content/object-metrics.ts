/** The Prometheus metrics of objects; docs/reference/metrics.md lists them. */
import type { NodeObjects } from '../../api/node-status.ts';
import type { Metrics } from '../../member/metric.ts';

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
}

export const S3_METRICS: Metrics<NodeObjects & { readonly activity: ObjectActivity }> = {
  quorate_buckets: { help: 'Buckets of the S3 API.', read: ({ buckets }) => buckets },
  quorate_multipart_uploads: { help: 'Multipart uploads in progress.', read: ({ uploads }) => uploads },
  quorate_object_memory_bytes: {
    help: 'Part of quorate_data_bytes that belongs to the S3 API.',
    read: ({ memoryBytes = NaN }) => memoryBytes,
  },
  quorate_objects: { help: 'Objects in all buckets.', read: ({ objects }) => objects },
  quorate_chunks: { help: 'Chunks of objects and multipart uploads.', read: ({ chunks }) => chunks },
  quorate_chunk_bytes: { help: 'Size of one copy of all chunks.', read: ({ chunkBytes }) => chunkBytes },
  quorate_chunks_missing: { help: 'Chunks that this member still has to copy.', read: ({ missingChunks }) => missingChunks },
  quorate_chunks_lacking_copies: {
    help: 'Chunks that no majority of the voters holds (S26).',
    read: ({ chunksLackingCopies }) => chunksLackingCopies,
  },
  quorate_chunks_lost: { help: 'Chunks without an intact copy.', read: ({ chunksWithoutCopies }) => chunksWithoutCopies },
  quorate_chunks_full: { help: '1 while the disk has no room for chunks, else 0.', read: ({ isFull }) => Number(isFull) },
  quorate_garbage_blobs: { help: 'Blobs that not all members have deleted yet.', read: ({ garbageBlobs }) => garbageBlobs },
  quorate_chunks_copied_total: {
    help: 'Chunks copied from other members in the background.',
    read: ({ activity }) => activity.copiedChunks,
  },
  quorate_chunks_deleted_total: { help: 'Chunks deleted as garbage.', read: ({ activity }) => activity.deletedChunks },
  quorate_chunk_damages_total: {
    help: 'Blobs with a damaged or lost file on this member.',
    read: ({ activity }) => activity.damagedBlobs,
  },
  quorate_chunk_scrub_passes_total: {
    help: 'Completed checks of all chunks of this member.',
    read: ({ activity }) => activity.scrubPasses,
  },
  quorate_s3_received_bytes_total: { help: 'Bytes of the bodies of requests.', read: ({ activity }) => activity.receivedBytes },
  quorate_s3_sent_bytes_total: { help: 'Bytes of objects sent to clients.', read: ({ activity }) => activity.sentBytes },
};
