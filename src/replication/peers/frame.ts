/**
 * The messages between members on an authenticated connection, and how they are encoded as frames.
 *
 * A frame consists of its length (4 bytes, not counting themselves), the format version (1), the type (1), the sender's wall
 * clock in ms (8, rule S13), payload. The format version is the active feature level at the sender (rule S16); unknown versions
 * are rejected with an error that names them.
 */
import type { LogPosition } from '../consensus/core.ts';
import { readLeaseMessage, writeLeaseMessage } from '../consensus/lease-message.ts';
import type { LeaseMessage } from '../consensus/lease-message.ts';
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import { parseMemberId } from '../../base/ids.ts';
import type { MemberId } from '../../base/ids.ts';
import { WRITE_LIMIT_REASONS } from '../../api/node-status.ts';
import type { CatchUpProgress, WriteLimit } from '../../api/node-status.ts';

/** The largest frame on the control lane. */
export const FRAME_BYTES_MAX = 32 * 1024 * 1024;

/** The largest frame on the bulk lane: a command or reply of 1 GiB and its envelope. A longer frame ends the connection. */
export const LONG_FRAME_BYTES_MAX = (1024 + 64) * 1024 * 1024;

/** Heartbeats and votes use a separate connection, so that large values never delay them (rule S18). */
export type Lane = 'control' | 'bulk';

/**
 * Announces a snapshot. The receiver answers with the first byte that it needs, so an interrupted transfer of the same stream resumes.
 */
export interface SnapshotOffer {
  readonly type: 'snapshot-offer';
  /** Chosen by the sender, unique since its start. */
  readonly transfer: number;
  /** The term under which it is sent. */
  readonly term: number;
  readonly position: LogPosition;
  /** A random number that names the stream. */
  readonly checksum: number;
  /** About how much its pages will take. */
  readonly pageBytes: number;
  /** Set if the stream has the sender's pages instead of a snapshot. From feature level 6. */
  readonly pages?: OfferedPages;
}

export interface OfferedPages {
  /** The length of the checkpoint that the stream begins with. */
  readonly notesBytes: number;
  /** Up to the highest page. */
  readonly fileBytes: number;
}

/** The leader of `term` asks a follower to send its pages: see src/member/snapshots/sources.ts. From feature level 6. */
export interface CopyOrder {
  readonly type: 'copy-order';
  readonly to: { readonly id: MemberId; readonly name: string };
  readonly term: number;
  readonly indexMin: number;
}

/** `paused`: it can continue. `failed`: the sender has given up. `unusable`: its pages can't be read or used. The order defines their codes. */
const copyStates = ['sending', 'paused', 'delivered', 'refused', 'failed', 'unusable'] as const;

/** How far a member is with sending its state after the entry `index`. From feature level 6. */
export interface CopyReport {
  readonly type: 'copy-report';
  readonly to: MemberId;
  readonly state: (typeof copyStates)[number];
  readonly index: number;
  readonly doneBytes: number;
  readonly totalBytes: number;
}

/** How far the receiver has caught up. Its sender repeats this every second, and ends with null. */
export interface CatchUpFrame {
  readonly type: 'catch-up';
  readonly progress: CatchUpProgress | null;
}

export interface SnapshotChunk {
  readonly type: 'snapshot-chunk';
  readonly transfer: number;
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/**
 * `receiving`: everything before `receivedBytes` is written, continue. `missing`: chunks were lost, go back to `receivedBytes`.
 * `refused` ends the transfer, and so does `unusable` for pages that are flawed or don't fit. `installed` is true once the snapshot is durable at the receiver.
 */
export interface SnapshotReceipt {
  readonly type: 'snapshot-receipt';
  readonly transfer: number;
  readonly receivedBytes: number;
  readonly state: 'receiving' | 'missing' | 'installed' | 'refused' | 'unusable';
}

/**
 * A follower asks the leader of `term` which index its reads must wait for (Raft thesis §6.4). Request numbers are never reused.
 */
export interface ReadIndexRequest {
  readonly type: 'read-index-request';
  /** The sender's current term. */
  readonly term: number;
  readonly request: number;
  /** One of the reads may go on to wait for new entries of a stream. */
  readonly mayWaitForStream: boolean;
}

/**
 * `index` null: not confirmed, ask again. `timeMs` is the leader's log time, which the reads use to check deadlines (rule S13).
 */
export interface ReadIndexAnswer {
  readonly type: 'read-index-answer';
  readonly term: number;
  readonly request: number;
  readonly index: number | null;
  readonly timeMs: number;
}

/** WAIT on a follower asks the leader of `term` how much of the log each member has on disk. */
export interface ReplicasRequest {
  readonly type: 'replicas-request';
  readonly term: number;
  readonly request: number;
}

/** `matchIndexes`: for each other member, the last index that the leader knows to be on its disk. */
export interface ReplicasAnswer {
  readonly type: 'replicas-answer';
  readonly term: number;
  readonly request: number;
  readonly commitIndex: number;
  readonly matchIndexes: readonly number[];
}

/** Rule S15: the hash of this member's state after applying everything through `index`, as 16 hex digits. */
export interface StateHashReport {
  readonly type: 'state-hash';
  readonly index: number;
  readonly featureLevel: number;
  readonly hash: string;
}

/**
 * Rule S3: a member without a leader asks whether it still belongs to the cluster. Only a leader that confirmed its term answers.
 */
export interface MembershipQuery {
  readonly type: 'membership-query';
}

export interface MembershipAnswer {
  readonly type: 'membership-answer';
  readonly about: MemberId;
  readonly standing: 'member' | 'removed';
  /** Index of the entry that removed it; 0 for a member. */
  readonly removedAt: number;
}

/** A part of encoded answers, which together may be longer than a frame. */
export interface ForwardAnswerFrame {
  readonly type: 'forward-answer';
  /** Position of this part. */
  readonly offset: number;
  readonly totalBytes: number;
  readonly bytes: Uint8Array;
}

/** Calls about channels and their subscribers: see src/member/channels/channel-call.ts. */
export interface ChannelCallsFrame {
  readonly type: 'channel-calls';
  readonly request: number;
  /** The messages of entries up to this one come first. A frame without calls only says that, and gets no answer. */
  readonly afterIndex: number;
  readonly bytes: Uint8Array;
}

/** The numbers of subscribers that have changed: see src/member/channels/subscriber-counts.ts. */
export interface SubscribersFrame {
  readonly type: 'subscribers';
  readonly request: number;
  /** All earlier counts are void. */
  readonly isFirst: boolean;
  readonly bytes: Uint8Array;
}

export interface SubscribersAnswer {
  readonly type: 'subscribers-answer';
  readonly request: number;
  /** False if the member lacks the earlier counts. */
  readonly isKnown: boolean;
}

export interface ChannelAnswerFrame {
  readonly type: 'channel-answer';
  readonly request: number;
  readonly bytes: Uint8Array;
}

/** The source of a script: see src/member/calls/standby-scripts.ts. */
export interface StandbyScriptFrame {
  readonly type: 'standby-script';
  /** The sender has applied this entry, and is a standby. */
  readonly index: number;
  readonly bytes: Uint8Array;
}

/** The leader asks whether these blocked commands can get elements: see src/member/writes/waiter-probes.ts. Since release 0.7.0. */
export interface WaiterProbe {
  readonly type: 'waiter-probe';
  readonly request: number;
  /** A member that hasn't applied this entry is too far behind. */
  readonly appliedIndexMin: number;
  readonly waiters: readonly { readonly process: number; readonly request: number }[];
}

export type PeerFrame =
  /**
   * A message of the replication protocol that the cluster has used since the entry `since` (rule S23). Empty `bytes` ask for a
   * snapshot: the sender missed the switch to the receiver's protocol.
   */
  | { readonly type: 'protocol'; readonly since: number; readonly bytes: Uint8Array }
  /** Client commands forwarded to the leader of `term`, and the outcomes that come back: see src/member/writes/forwarding.ts. */
  | { readonly type: 'forward-request'; readonly bytes: Uint8Array }
  | ForwardAnswerFrame
  | SnapshotOffer
  | SnapshotChunk
  | SnapshotReceipt
  | CopyOrder
  | CopyReport
  | CatchUpFrame
  /** The sender has damaged pages, and needs a snapshot with at least this index (rule S32). */
  | { readonly type: 'snapshot-request'; readonly indexMin: number }
  | ReadIndexRequest
  | ReadIndexAnswer
  | ReplicasRequest
  | ReplicasAnswer
  | StateHashReport
  | MembershipQuery
  | MembershipAnswer
  | ChannelCallsFrame
  | ChannelAnswerFrame
  | SubscribersFrame
  | SubscribersAnswer
  | MemoryFrame
  | VolumeFrame
  | HealthFrame
  | DigestFrame
  | ExcerptRequest
  | ExcerptAnswer
  | WaiterProbe
  /** From feature level 6. */
  | { readonly type: 'lease'; readonly message: LeaseMessage }
  | { readonly type: 'waiter-answer'; readonly request: number; readonly isAlive: boolean }
  /** The keys that clients have used: see src/member/reads/shared-uses.ts. */
  | { readonly type: 'key-uses'; readonly bytes: Uint8Array }
  | StandbyScriptFrame
  /** The sender runs a slow command, and may be silent for this long; 0 when it is done (rule S18). */
  | { readonly type: 'busy'; readonly forMs: number };

/** What a member can take (src/member/memory/memory-keeper.ts). It is encoded as the answer to a channel call that was never made. */
export interface MemoryFrame {
  readonly type: 'memory';
  readonly spareBytes: number;
  /** Infinity unless the member needs writes to be slowed. */
  readonly writeBytesPerSecondMax: number;
  /** Why it needs that. Only for members that support feature level 6. */
  readonly cause?: { readonly member: MemberId; readonly reason: NonNullable<WriteLimit['reason']> } | undefined;
  /** Its clients have too many unread replies to be woken. */
  readonly isCongested?: boolean;
}

/** The disk space of a member (src/member/volume/peer-volumes.ts). */
export interface VolumeFrame {
  readonly type: 'volume';
  readonly spareBytes: number;
  readonly isFull: boolean;
  /** Its own pages fill most of the volume. A new member would be no better off, so the leader doesn't leave it behind. */
  readonly isBinding: boolean;
  /** Why it refuses writes as the leader. Only for members that support feature level 6. */
  readonly refuses?: 'memory' | 'disk' | undefined;
}

/** `stopped`: it applies no entries. `congested`: it soon takes none either. The order defines their codes. */
const healths = ['intact', 'damaged', 'stopped', 'congested', 'repairing'] as const;

/** See src/member/integrity/damage-keeper.ts. */
export interface HealthFrame {
  readonly type: 'health';
  readonly health: (typeof healths)[number];
  readonly wantsRepair: boolean;
}

/** See src/member/integrity/digest-votes.ts. */
export interface DigestFrame {
  readonly type: 'digest';
  readonly stateHash: string;
  /** Empty if the sender has met damage. */
  readonly digest: string;
  /** Only for a member with another digest: four bytes for each record, and some keys that differ. */
  readonly checksums: Buffer;
  readonly keys: readonly string[];
}

/** See src/member/integrity/excerpt-source.ts. Only for members that support feature level 6. */
export interface ExcerptRequest {
  readonly type: 'excerpt-request';
  readonly request: number;
  readonly piece: number;
  /** For piece 0: what is wanted, as JSON. */
  readonly text: string;
}

/** The order defines their codes. */
const excerptStates = ['preparing', 'more', 'last', 'failed'] as const;

export interface ExcerptAnswer {
  readonly type: 'excerpt-answer';
  readonly request: number;
  readonly piece: number;
  readonly state: (typeof excerptStates)[number];
  readonly checksum: number;
  readonly bytes: Uint8Array;
}

const NO_REQUEST = 0;
/** A stream ends with its trailer. Any other length announces a file, as below feature level 4. */
const STREAM_LENGTH = 0;

const typeCodes = {
  protocol: 1,
  'forward-request': 2,
  'forward-answer': 3,
  'snapshot-chunk': 4,
  'snapshot-receipt': 5,
  'membership-query': 6,
  'membership-answer': 7,
  'read-index-request': 8,
  'read-index-answer': 9,
  'state-hash': 10,
  'snapshot-offer': 11,
  'replicas-request': 12,
  'replicas-answer': 13,
  'channel-calls': 14,
  'channel-answer': 15,
  busy: 16,
  subscribers: 17,
  'subscribers-answer': 18,
  'key-uses': 19,
  'snapshot-request': 20,
  'standby-script': 21,
  'catch-up': 24,
  volume: 25,
  health: 26,
  digest: 27,
  'waiter-probe': 30,
  'waiter-answer': 31,
  lease: 34,
  'excerpt-request': 40,
  'excerpt-answer': 41,
  'copy-order': 35,
  'copy-report': 36,
  memory: 15,
} as const satisfies Record<PeerFrame['type'], number>;

const receiptStates = ['receiving', 'missing', 'installed', 'refused', 'unusable'] as const;

const STATE_HASH_BYTES = 8;

export const FRAME_HEADER_BYTES = 4 + 1 + 1 + 8;

export function encodeFrame(frame: PeerFrame, featureLevel: number, sentAtMs: number): Buffer {
  const writer = new ByteWriter(FRAME_HEADER_BYTES + payloadEstimate(frame));
  writer
    .uint32(0)
    .uint8(featureLevel)
    .uint8(typeCodes[frame.type])
    .uint53(Math.max(0, Math.floor(sentAtMs)));
  writePayload(writer, frame);
  writer.patchUint32(0, writer.length - 4);
  return writer.view();
}

/**
 * What `encodeFrame` would put before the bytes of this frame, so that a long message can be sent without a copy.
 *
 * @param restBytes how many bytes of the frame follow those
 */
export function encodeFrameStart(
  frame: Extract<PeerFrame, { readonly type: 'protocol' | 'forward-request' | 'forward-answer' }>,
  featureLevel: number,
  sentAtMs: number,
  restBytes = 0,
): Buffer {
  const start = encodeFrame({ ...frame, bytes: frame.bytes.subarray(0, 0) }, featureLevel, sentAtMs);
  start.writeUInt32LE(start.length - 4 + frame.bytes.length + restBytes, 0);
  return start;
}

function payloadEstimate(frame: PeerFrame): number {
  return 'bytes' in frame ? frame.bytes.length + 40 : 64;
}

function writePayload(writer: ByteWriter, frame: PeerFrame): void {
  switch (frame.type) {
    case 'protocol':
      writer.uint53(frame.since).raw(frame.bytes);
      return;
    case 'forward-request':
    case 'key-uses':
      writer.raw(frame.bytes);
      return;
    case 'standby-script':
      writer.uint53(frame.index).raw(frame.bytes);
      return;
    case 'forward-answer':
      writer.uint53(frame.offset).uint53(frame.totalBytes).raw(frame.bytes);
      return;
    case 'channel-calls':
      writer.uint53(frame.request).uint53(frame.afterIndex).raw(frame.bytes);
      return;
    case 'channel-answer':
      writer.uint53(frame.request).raw(frame.bytes);
      return;
    case 'memory':
      writer.uint53(NO_REQUEST).float64(frame.spareBytes).float64(frame.writeBytesPerSecondMax);
      if (frame.isCongested === true || frame.cause) writer.boolean(frame.isCongested === true);
      if (frame.cause) writer.uint8(WRITE_LIMIT_REASONS.indexOf(frame.cause.reason)).text(frame.cause.member);
      return;
    case 'snapshot-chunk':
      writer.uint53(frame.transfer).uint53(frame.offset).raw(frame.bytes);
      return;
    case 'snapshot-offer':
      writer.uint53(frame.transfer).uint53(frame.term).uint53(frame.position.term).uint53(frame.position.index);
      writer.uint53(STREAM_LENGTH).uint32(frame.checksum).uint53(frame.pageBytes);
      if (frame.pages) writer.uint53(frame.pages.notesBytes).uint53(frame.pages.fileBytes);
      return;
    case 'copy-order':
      writer.text(frame.to.id).text(frame.to.name).uint53(frame.term).uint53(frame.indexMin);
      return;
    case 'copy-report':
      writer.text(frame.to).uint8(copyStates.indexOf(frame.state));
      writer.uint53(frame.index).uint53(frame.doneBytes).uint53(frame.totalBytes);
      return;
    case 'catch-up':
      writeProgress(writer, frame.progress);
      return;
    case 'snapshot-receipt':
      writer.uint53(frame.transfer).uint53(frame.receivedBytes).uint8(receiptStates.indexOf(frame.state));
      return;
    case 'snapshot-request':
      writer.uint53(frame.indexMin);
      return;
    case 'membership-query':
      return;
    case 'subscribers':
      writer.uint53(frame.request).boolean(frame.isFirst).bytes(frame.bytes);
      return;
    case 'subscribers-answer':
      writer.uint53(frame.request).boolean(frame.isKnown);
      return;
    case 'health':
      writer.uint8(healths.indexOf(frame.health)).boolean(frame.wantsRepair);
      return;
    case 'digest':
      writer.text(frame.stateHash).text(frame.digest).bytes(frame.checksums).uint8(frame.keys.length);
      for (const key of frame.keys) writer.text(key);
      return;
    case 'excerpt-request':
      writer.uint53(frame.request).uint32(frame.piece).bytes(Buffer.from(frame.text));
      return;
    case 'excerpt-answer':
      writer.uint53(frame.request).uint32(frame.piece).uint8(excerptStates.indexOf(frame.state));
      writer.uint32(frame.checksum).raw(frame.bytes);
      return;
    case 'volume':
      writer.float64(frame.spareBytes).boolean(frame.isFull).boolean(frame.isBinding);
      if (frame.refuses) writer.boolean(frame.refuses === 'disk');
      return;
    case 'waiter-probe':
      writer.uint53(frame.request).uint53(frame.appliedIndexMin);
      for (const { process, request } of frame.waiters) writer.uint53(process).uint53(request);
      return;
    case 'waiter-answer':
      writer.uint53(frame.request).boolean(frame.isAlive);
      return;
    case 'lease':
      writeLeaseMessage(writer, frame.message);
      return;
    case 'busy':
      writer.uint32(frame.forMs);
      return;
    case 'membership-answer':
      writer
        .text(frame.about)
        .boolean(frame.standing === 'removed')
        .uint53(frame.removedAt);
      return;
    case 'state-hash':
      writer.uint53(frame.index).uint16(frame.featureLevel).raw(Buffer.from(frame.hash, 'hex'));
      return;
    case 'replicas-answer':
      writer.uint53(frame.term).uint53(frame.request).uint53(frame.commitIndex).uint16(frame.matchIndexes.length);
      for (const index of frame.matchIndexes) writer.uint53(index);
      return;
    case 'replicas-request':
      writer.uint53(frame.term).uint53(frame.request);
      return;
    case 'read-index-request':
      writer.uint53(frame.term).uint53(frame.request).boolean(frame.mayWaitForStream);
      return;
    case 'read-index-answer':
      writer.uint53(frame.term).uint53(frame.request);
      writer
        .boolean(frame.index !== null)
        .uint53(frame.index ?? 0)
        .uint53(Math.max(0, Math.floor(frame.timeMs)));
      return;
  }
}

export interface ReceivedFrame {
  readonly frame: PeerFrame;
  readonly sentAtMs: number;
}

/** `bytes` is what follows the length. @throws MalformedBytesError */
export function decodeFrame(bytes: Uint8Array): ReceivedFrame {
  const reader = new ByteReader(bytes);
  const version = reader.uint8();
  if (version < FEATURE_LEVEL_MIN || version > FEATURE_LEVEL_MAX) {
    throw new MalformedBytesError(
      `unsupported peer protocol version ${version}; this version supports ${FEATURE_LEVEL_MIN} to ${FEATURE_LEVEL_MAX}`,
    );
  }
  const code = reader.uint8();
  const sentAtMs = reader.uint53();
  const frame = readPayload(reader, code);
  reader.end();
  return { frame, sentAtMs };
}

function readPayload(reader: ByteReader, code: number): PeerFrame {
  switch (code) {
    case typeCodes.protocol:
      return { type: 'protocol', since: reader.uint53(), bytes: reader.raw(reader.remaining) };
    case typeCodes['forward-request']:
      return { type: 'forward-request', bytes: reader.raw(reader.remaining) };
    case typeCodes['forward-answer']:
      return {
        type: 'forward-answer',
        offset: reader.uint53(),
        totalBytes: reader.uint53(),
        bytes: reader.raw(reader.remaining),
      };
    case typeCodes['channel-calls']:
      return {
        type: 'channel-calls',
        request: reader.uint53(),
        afterIndex: reader.uint53(),
        bytes: reader.raw(reader.remaining),
      };
    case typeCodes['channel-answer']: {
      const request = reader.uint53();
      if (request === NO_REQUEST) return readMemory(reader);
      return { type: 'channel-answer', request, bytes: reader.raw(reader.remaining) };
    }
    case typeCodes['snapshot-chunk']: {
      const transfer = reader.uint53();
      const offset = reader.uint53();
      return { type: 'snapshot-chunk', transfer, offset, bytes: reader.raw(reader.remaining) };
    }
    case typeCodes['catch-up']:
      return { type: 'catch-up', progress: readProgress(reader) };
    case typeCodes['snapshot-offer']:
      return readSnapshotOffer(reader);
    case typeCodes['copy-order']: {
      const to = { id: readReceiver(reader), name: reader.text() };
      return { type: 'copy-order', to, term: reader.uint53(), indexMin: reader.uint53() };
    }
    case typeCodes['copy-report']:
      return readCopyReport(reader);
    case typeCodes['snapshot-receipt']: {
      const transfer = reader.uint53();
      const receivedBytes = reader.uint53();
      const state = receiptStates[reader.uint8()];
      if (!state) throw new MalformedBytesError('unknown state of a snapshot receipt');
      return { type: 'snapshot-receipt', transfer, receivedBytes, state };
    }
    case typeCodes.subscribers:
      return { type: 'subscribers', request: reader.uint53(), isFirst: reader.boolean(), bytes: reader.bytes() };
    case typeCodes['subscribers-answer']:
      return { type: 'subscribers-answer', request: reader.uint53(), isKnown: reader.boolean() };
    case typeCodes['key-uses']:
      return { type: 'key-uses', bytes: reader.raw(reader.remaining) };
    case typeCodes['standby-script']:
      return { type: 'standby-script', index: reader.uint53(), bytes: reader.raw(reader.remaining) };
    case typeCodes.health:
      return readHealth(reader);
    case typeCodes.digest:
      return readDigest(reader);
    case typeCodes['excerpt-request']:
      return { type: 'excerpt-request', request: reader.uint53(), piece: reader.uint32(), text: reader.bytes().toString() };
    case typeCodes['excerpt-answer']:
      return readExcerptAnswer(reader);
    case typeCodes.volume:
      return readVolume(reader);
    case typeCodes['waiter-probe']:
      return readWaiterProbe(reader);
    case typeCodes['waiter-answer']:
      return { type: 'waiter-answer', request: reader.uint53(), isAlive: reader.boolean() };
    case typeCodes.lease:
      return { type: 'lease', message: readLeaseMessage(reader) };
    case typeCodes.busy:
      return { type: 'busy', forMs: reader.uint32() };
    case typeCodes['snapshot-request']:
      return { type: 'snapshot-request', indexMin: reader.uint53() };
    case typeCodes['membership-query']:
      return { type: 'membership-query' };
    case typeCodes['membership-answer']: {
      const about = parseMemberId(reader.text());
      if (!about) throw new MalformedBytesError('a membership answer is about no member id');
      const status = reader.boolean() ? 'removed' : 'member';
      return { type: 'membership-answer', about, standing: status, removedAt: reader.uint53() };
    }
    case typeCodes['state-hash']: {
      const [index, featureLevel] = [reader.uint53(), reader.uint16()];
      return { type: 'state-hash', index, featureLevel, hash: reader.raw(STATE_HASH_BYTES).toString('hex') };
    }
    case typeCodes['read-index-request']:
      return { type: 'read-index-request', term: reader.uint53(), request: reader.uint53(), mayWaitForStream: reader.boolean() };
    case typeCodes['replicas-request']:
      return { type: 'replicas-request', term: reader.uint53(), request: reader.uint53() };
    case typeCodes['replicas-answer']: {
      const [term, request, commitIndex] = [reader.uint53(), reader.uint53(), reader.uint53()];
      const matchIndexes: number[] = [];
      for (let left = reader.uint16(); left > 0; left -= 1) matchIndexes.push(reader.uint53());
      return { type: 'replicas-answer', term, request, commitIndex, matchIndexes };
    }
    case typeCodes['read-index-answer']: {
      const [term, request, confirmed] = [reader.uint53(), reader.uint53(), reader.boolean()];
      const index = reader.uint53();
      return { type: 'read-index-answer', term, request, index: confirmed ? index : null, timeMs: reader.uint53() };
    }
    default:
      throw new MalformedBytesError(`peer frame type ${code} is unknown`);
  }
}

function readWaiterProbe(reader: ByteReader): WaiterProbe {
  const [request, appliedIndexMin] = [reader.uint53(), reader.uint53()];
  const waiters: WaiterProbe['waiters'][number][] = [];
  while (reader.remaining > 0) waiters.push({ process: reader.uint53(), request: reader.uint53() });
  return { type: 'waiter-probe', request, appliedIndexMin, waiters };
}

function readVolume(reader: ByteReader): VolumeFrame {
  const frame = {
    type: 'volume',
    spareBytes: readAmount(reader),
    isFull: reader.boolean(),
    isBinding: reader.boolean(),
  } as const;
  return reader.remaining > 0 ? { ...frame, refuses: reader.boolean() ? 'disk' : 'memory' } : frame;
}

function readHealth(reader: ByteReader): HealthFrame {
  const health = healths[reader.uint8()];
  if (!health) throw new MalformedBytesError('unknown health of a member');
  return { type: 'health', health, wantsRepair: reader.boolean() };
}

function readExcerptAnswer(reader: ByteReader): ExcerptAnswer {
  const [request, piece, state] = [reader.uint53(), reader.uint32(), excerptStates[reader.uint8()]];
  if (!state) throw new MalformedBytesError('unknown state of an excerpt');
  return { type: 'excerpt-answer', request, piece, state, checksum: reader.uint32(), bytes: reader.raw(reader.remaining) };
}

function readDigest(reader: ByteReader): DigestFrame {
  const [stateHash, digest, checksums] = [reader.text(), reader.text(), Buffer.from(reader.bytes())];
  return { type: 'digest', stateHash, digest, checksums, keys: Array.from({ length: reader.uint8() }, () => reader.text()) };
}

function readMemory(reader: ByteReader): MemoryFrame {
  const frame = { type: 'memory', spareBytes: readAmount(reader), writeBytesPerSecondMax: readAmount(reader) } as const;
  const congestion = reader.remaining > 0 && reader.boolean() && { isCongested: true };
  if (reader.remaining === 0) return { ...frame, ...congestion };
  const [reason, member] = [WRITE_LIMIT_REASONS[reader.uint8()], parseMemberId(reader.text())];
  if (!reason || !member) throw new MalformedBytesError('a limit for writes has an unknown cause');
  return { ...frame, ...congestion, cause: { member, reason } };
}

function readSnapshotOffer(reader: ByteReader): SnapshotOffer {
  const [transfer, term] = [reader.uint53(), reader.uint53()];
  const position = { term: reader.uint53(), index: reader.uint53() };
  if (reader.uint53() !== STREAM_LENGTH) throw new MalformedBytesError('a snapshot is offered as a file, not as a stream');
  const offer = {
    type: 'snapshot-offer',
    transfer,
    term,
    position,
    checksum: reader.uint32(),
    pageBytes: reader.uint53(),
  } as const;
  return reader.remaining > 0 ? { ...offer, pages: { notesBytes: reader.uint53(), fileBytes: reader.uint53() } } : offer;
}

function readCopyReport(reader: ByteReader): CopyReport {
  const [to, state] = [readReceiver(reader), copyStates[reader.uint8()]];
  if (!state) throw new MalformedBytesError('unknown state of a copy');
  return { type: 'copy-report', to, state, index: reader.uint53(), doneBytes: reader.uint53(), totalBytes: reader.uint53() };
}

function readReceiver(reader: ByteReader): MemberId {
  const id = parseMemberId(reader.text());
  if (!id) throw new MalformedBytesError('the receiver of a copy has no member id');
  return id;
}

function writeProgress(writer: ByteWriter, progress: CatchUpProgress | null): void {
  writer.boolean(progress !== null);
  if (!progress) return;
  const { source, doneBytes, totalBytes, secondsLeft = -1 } = progress;
  writer
    .boolean(source === 'snapshot')
    .uint53(doneBytes)
    .uint53(totalBytes)
    .uint53(secondsLeft + 1);
}

function readProgress(reader: ByteReader): CatchUpProgress | null {
  if (!reader.boolean()) return null;
  const source = reader.boolean() ? 'snapshot' : 'log';
  const [doneBytes, totalBytes, secondsLeft] = [reader.uint53(), reader.uint53(), reader.uint53() - 1];
  return { source, doneBytes, totalBytes, ...(secondsLeft >= 0 && { secondsLeft }) };
}

function readAmount(reader: ByteReader): number {
  const amount = reader.float64();
  if (!(amount >= 0)) throw new MalformedBytesError(`${amount} is no amount of memory`);
  return amount;
}
