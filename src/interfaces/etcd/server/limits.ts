/** Limits and intervals of the etcd server. The limits of the store are in src/interfaces/etcd/store/limits.ts. */
import { REQUEST_BYTES_MAX, WRITE_RESPONSE_BYTES_MAX } from '../store/limits.ts';

/** A message on the wire, with room for base64 in JSON. Larger ones are rejected before they are buffered. */
export const MESSAGE_BYTES_MAX = 2 * REQUEST_BYTES_MAX;
/** List items or JSON objects in a message. A valid transaction has far fewer. */
export const MESSAGE_ITEMS_MAX = 8192;
/** The size of a message for methods that need no credentials. */
export const ANONYMOUS_MESSAGE_BYTES_MAX = 4096;
/** A connection is closed after this many calls if none of them had valid credentials. */
export const ANONYMOUS_CALLS_MAX = 64;
/** Open calls of all such connections together. Above this, the connection with the oldest call is closed. */
export const OPEN_ANONYMOUS_CALLS_MAX = 256;

/** Open calls of one HTTP/2 connection. A Kubernetes API server has one for each watched resource. */
export const STREAMS_PER_CONNECTION_MAX = 4096;
/** Lease renewals of one stream that are in progress at the same time. */
export const RENEWALS_PER_STREAM_MAX = 256;

/** While a stream has this many unread bytes, it gets no events and its requests are paused. */
export const STREAM_UNREAD_BYTES_MAX = 256 * 1024;
/** A write with a response of up to this size reserves no memory for it. */
export const SMALL_RESPONSE_BYTES = 16 * 1024;
/** Memory for the responses to all writes that are in progress on a member. */
export const WRITE_RESPONSES_BYTES_MAX = 2 * WRITE_RESPONSE_BYTES_MAX;

/** A call is closed if its client takes this long to send a request or to read a response. */
export const STALLED_MS_MAX = 30_000;

/** Reads that become ready together run for this long, and then yield to heartbeats and writes. */
export const READ_SLICE_MS = 10;

/** Snapshots that a member sends at once. Each keeps the rows in memory that have changed since it began. */
export const SNAPSHOTS_MAX = 2;
/** A snapshot sends its pages once they have this size. */
export const SNAPSHOT_MESSAGE_BYTES = 64 * 1024;

/** Each attempt waits up to HOLD_MS for a leader. Together they last about as long as etcd's timeout. */
export const ATTEMPTS_MAX = 3;

/** Streams that require a leader end after this long without one, so that their clients try another member. */
export const LEADERLESS_STREAM_MS_MAX = 3000;

/** What kubeadm configures for etcd. */
export const PROGRESS_INTERVAL_MS = 5000;

/** How often the leader looks for expired leases and unfinished compactions. */
export const UPKEEP_INTERVAL_MS = 100;

/** When the data reaches this share of its limit, the leader compacts the history that is older than HISTORY_KEPT_MS. */
export const COMPACTION_FULLNESS = 0.75;
export const HISTORY_KEPT_MS = 300_000;
