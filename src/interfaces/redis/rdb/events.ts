/** What the parser of RDB files returns. A key comes first, then its value in parts, then its end. */
export type RdbEvent =
  /** Metadata, such as the version of the server that wrote the file. */
  | { readonly type: 'fact'; readonly name: string; readonly value: string }
  /** The following keys belong to this database. */
  | { readonly type: 'database'; readonly index: number }
  /** The source code of a library of functions. */
  | { readonly type: 'library'; readonly code: Buffer }
  /** Data that a module stores outside of keys. It is skipped. */
  | { readonly type: 'module-data'; readonly module: string }
  | { readonly type: 'key'; readonly key: Buffer; readonly deadlineMs: number | null }
  | { readonly type: 'part'; readonly part: ValuePart }
  | { readonly type: 'key-end' }
  /** The checksum was right, or the file has none. */
  | { readonly type: 'end'; readonly hasChecksum: boolean };

/** A part of a value. A collection has as many as needed; their order matters for lists and streams. */
export type ValuePart =
  | { readonly kind: 'string'; readonly value: Buffer }
  | { readonly kind: 'list'; readonly items: readonly Buffer[] }
  | { readonly kind: 'set'; readonly members: readonly Buffer[] }
  | { readonly kind: 'sorted-set'; readonly members: readonly ScoredMember[] }
  | { readonly kind: 'hash'; readonly fields: readonly HashField[] }
  | StreamPart
  /** A whole document, which may still be invalid. */
  | { readonly kind: 'json'; readonly text: Buffer }
  /** The value of another module, or of ARRAY_TYPE. It is skipped. */
  | { readonly kind: 'module'; readonly module: string };

/** What TYPE calls the arrays of Redis 8.8. */
export const ARRAY_TYPE = 'array';

export type StreamPart =
  | { readonly kind: 'messages'; readonly messages: readonly StreamMessage[] }
  | StreamState
  | StreamGroup
  | StreamConsumer;

export interface ScoredMember {
  readonly member: Buffer;
  readonly score: number;
}

export interface HashField {
  readonly field: Buffer;
  readonly value: Buffer;
  readonly deadlineMs: number | null;
}

export interface StreamMessage {
  readonly id: string;
  /** Alternating fields and values. */
  readonly fields: readonly Buffer[];
}

/** Comes after all entries. */
export interface StreamState {
  readonly kind: 'stream';
  readonly length: number;
  readonly lastId: string;
  /** Null in files of Redis 6.2 and older. */
  readonly counters: { readonly maxDeletedId: string; readonly entriesAdded: bigint } | null;
}

export interface StreamGroup {
  readonly kind: 'group';
  readonly group: Buffer;
  readonly lastId: string;
  /** Null if unknown. */
  readonly entriesRead: bigint | null;
}

export interface StreamConsumer {
  readonly kind: 'consumer';
  readonly group: Buffer;
  readonly consumer: Buffer;
  /** When it last asked for messages, if that is known. */
  readonly seenMs?: number;
  readonly pending: readonly PendingMessage[];
}

/** Higher counts are reduced to this. Redis marks a message as failed for good with the highest 64-bit number. */
export const DELIVERIES_MAX = Number.MAX_SAFE_INTEGER;

export interface PendingMessage {
  readonly id: string;
  readonly deliveredMs: number;
  readonly deliveries: number;
}
