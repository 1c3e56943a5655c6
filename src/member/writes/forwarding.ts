/**
 * Writes that a follower forwards to the leader (rule S14: only once). Requests contain the term of the leader that they are
 * meant for, and a leader of another term rejects them. So a frame that was delayed in a buffer during an election can't take
 * effect after later writes.
 */
import { batchDecoder, writeSingleBatch } from '../../storage/keyspace/commands/batch-codec.ts';
import { present } from '../../base/assert.ts';
import { asBuffer, ByteReader, joinParts, MalformedBytesError, partsLength, PartsWriter } from '../../base/bytes.ts';
import type { BytePart, ByteWriter } from '../../base/bytes.ts';
import { LONG_FRAME_BYTES_MAX } from '../../replication/peers/frame.ts';
import type { ForwardAnswerFrame } from '../../replication/peers/frame.ts';
import { readReply, writeReply } from '../../base/reply-codec.ts';
import { keepReceived } from '../../replication/peers/length-prefix.ts';
import type { OutgoingFrame } from '../../replication/peers/peer-network.ts';
import type { OrderedOperation } from './operations.ts';
import { NO_ROOM } from '../calls/command-service.ts';
import type { Outcome, Ticket } from '../calls/command-service.ts';
import { encodedBytes } from '../../base/reply-size.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { releaseReply } from '../../base/reply.ts';
import { readRun, WHOLE, writeRun } from '../runs/sent-run.ts';

export interface ForwardedRequest {
  /** Unique since the sender started. */
  readonly request: number;
  readonly operation: OrderedOperation;
  readonly ticket?: Ticket | undefined;
}

export interface ForwardedAnswer {
  readonly request: number;
  readonly outcome: Outcome;
  /** For a part of a run: see `spanOf`. */
  readonly span?: number;
}

/** The kind of a request that is a run, and that of an outcome that begins with a span. */
const RUN = 2;
const PART = 3;
/** The kind of a request that begins with a ticket, and that of its rejection for the length of its reply. */
const TICKET = 4;

/** The order defines their codes in frames. */
const refusalCodes = ['LOADING', 'OOM', 'CROWDED'] as const;

export function encodeForwardRequests(term: number, requests: readonly ForwardedRequest[]): Buffer {
  return joinParts(requestParts(term, requests));
}

/** The frame refers to long arguments. It can be sent once. */
export function forwardRequestFrame(term: number, requests: readonly ForwardedRequest[]): OutgoingFrame {
  const [first, ...rest] = requestParts(term, requests);
  return { type: 'forward-request', bytes: present(first, 'requests begin with their term').bytes, rest };
}

const USUAL_REQUEST_BYTES = 512;
const FIRST_PART_BYTES_MAX = 128 * 1024;

function requestParts(term: number, requests: readonly ForwardedRequest[]): BytePart[] {
  let bytes = 0;
  for (const { operation } of requests) bytes += operation.type === 'run' ? 48 + operation.run.bytes : USUAL_REQUEST_BYTES;
  const writer = new PartsWriter(Math.min(FIRST_PART_BYTES_MAX, bytes)).uint53(term).uint32(requests.length);
  for (const { request, operation, ticket } of requests) {
    writer.uint53(request);
    if (ticket) writer.uint8(TICKET).uint32(ticket.connection).uint32(ticket.grantedBytes);
    if (operation.type === 'run') writeRun(writer.uint8(RUN), operation.run);
    else if (operation.type === 'read-after-write') writeSingleBatch(writer.uint8(1), operation.command);
    else writeSingleBatch(writer.uint8(0), operation);
  }
  return writer.finish();
}

/** Decodes the bytes of a frame that has just arrived. The requests stay valid. @throws MalformedBytesError */
export function receiveForwardRequests(bytes: Uint8Array, catalog: Catalog): ReturnType<typeof decodeForwardRequests> {
  return decodeForwardRequests(keepReceived(bytes), catalog);
}

/** @throws MalformedBytesError */
export function decodeForwardRequests(
  bytes: Uint8Array,
  catalog: Catalog,
): {
  readonly term: number;
  readonly requests: readonly ForwardedRequest[];
} {
  const reader = new ByteReader(bytes);
  const decodeBatch = batchDecoder(bytes, catalog);
  const term = reader.uint53();
  const count = reader.uint32();
  const requests: ForwardedRequest[] = [];
  for (let position = 0; position < count; position += 1) {
    const request = reader.uint53();
    const first = reader.uint8();
    const ticket = first === TICKET ? { connection: reader.uint32(), grantedBytes: reader.uint32() } : undefined;
    const kind = ticket ? reader.uint8() : first;
    if (kind === RUN) {
      requests.push({ request, operation: { type: 'run', run: readRun(reader, asBuffer(bytes), catalog.runs) }, ticket });
      continue;
    }
    const isRead = kind === 1;
    const length = reader.uint32();
    reader.skip(length);
    const operation = decodeBatch(reader.offset - length, reader.offset).operations[0];
    if (operation && !isRead) requests.push({ request, operation, ticket });
    else if (operation?.type === 'command') {
      requests.push({ request, operation: { type: 'read-after-write', command: operation }, ticket });
    } else throw new MalformedBytesError('a forwarded request carries no operation');
  }
  reader.end();
  return { term, requests };
}

export function encodeForwardAnswers(answers: readonly ForwardedAnswer[]): Buffer {
  return joinParts(answerParts(answers));
}

function answerParts(answers: readonly ForwardedAnswer[]): BytePart[] {
  const writer = new PartsWriter(1024).uint32(answers.length);
  for (const { request, outcome, span = WHOLE } of answers) {
    writer.uint53(request);
    writeOutcome(span === WHOLE ? writer : writer.uint8(PART).uint32(span), outcome);
  }
  return writer.finish();
}

export function writeOutcome(writer: ByteWriter, outcome: Outcome): void {
  if (outcome.type === 'replied') {
    writeReply(writer.uint8(0), outcome.reply);
    releaseReply(outcome.reply);
  } else if ('replyBytes' in outcome) writer.uint8(TICKET).uint53(outcome.replyBytes);
  else if (outcome.type === 'refused') writer.uint8(1).uint8(refusalCodes.indexOf(outcome.code)).text(outcome.message);
  else writer.uint8(2).text(outcome.message);
}

/** Approximate size of answers that are encoded together. A single answer may be longer. */
const GROUP_BYTES = 1024 * 1024;
/** The most that one frame contains: a longer group is sent in several frames. */
const PIECE_BYTES_MAX = 4 * 1024 * 1024;

/** The frames that contain these answers, in the order in which they must be sent. */
export function* answerFrames(answers: readonly ForwardedAnswer[]): Generator<ForwardAnswerFrame, void, undefined> {
  for (const group of groupAnswers(answers)) {
    const parts = answerParts(group);
    const totalBytes = partsLength(parts);
    let offset = 0;
    for (const bytes of piecesOf(parts)) {
      yield { type: 'forward-answer', offset, totalBytes, bytes };
      offset += bytes.length;
    }
  }
}

/** Only a piece that spans several parts is a copy. */
function* piecesOf(parts: readonly BytePart[]): Generator<Buffer, void, undefined> {
  let piece: BytePart[] = [];
  let roomBytes = PIECE_BYTES_MAX;
  for (const { bytes, isShared } of parts) {
    for (let at = 0; at < bytes.length;) {
      const taken = bytes.subarray(at, at + roomBytes);
      piece.push({ bytes: taken, isShared });
      at += taken.length;
      roomBytes -= taken.length;
      if (roomBytes > 0) continue;
      yield joinParts(piece);
      piece = [];
      roomBytes = PIECE_BYTES_MAX;
    }
  }
  if (piece.length > 0) yield joinParts(piece);
}

/** Divides the answers into groups that are encoded together. */
export function groupAnswers(answers: readonly ForwardedAnswer[]): ForwardedAnswer[][] {
  const groups: ForwardedAnswer[][] = [];
  let group: ForwardedAnswer[] = [];
  let bytes = 0;
  for (const answer of answers) {
    const size = outcomeBytes(answer.outcome);
    if (group.length > 0 && bytes + size > GROUP_BYTES) {
      groups.push(group);
      group = [];
      bytes = 0;
    }
    group.push(answer);
    bytes += size;
  }
  if (group.length > 0) groups.push(group);
  return groups;
}

/**
 * Reassembles the answers of one leader. If a frame of a group is lost, the whole group is dropped: its requests time out with an
 * unknown outcome.
 */
export class AnswerAssembler {
  #group: Buffer | null = null;
  #receivedBytes = 0;

  /** Returns the answers of the group that this frame completes; none if more frames follow. @throws MalformedBytesError */
  push({ offset, totalBytes, bytes }: Omit<ForwardAnswerFrame, 'type'>): readonly ForwardedAnswer[] {
    if (totalBytes > LONG_FRAME_BYTES_MAX || offset + bytes.length > totalBytes)
      throw new MalformedBytesError(
        `${bytes.length} bytes at ${offset} do not fit into forwarded answers of ${totalBytes} bytes`,
      );
    if (offset === 0) {
      this.#group = Buffer.allocUnsafe(totalBytes);
      this.#receivedBytes = 0;
    }
    const group = this.#group;
    if (offset !== this.#receivedBytes || totalBytes !== group?.length) return [];
    group.set(bytes, offset);
    this.#receivedBytes += bytes.length;
    if (this.#receivedBytes < totalBytes) return [];
    this.#group = null;
    return decodeForwardAnswers(group);
  }
}

/** Approximate encoded size. */
export function outcomeBytes(outcome: Outcome): number {
  return outcome.type === 'replied' ? encodedBytes(outcome.reply) : outcome.message.length + 16;
}

/** @throws MalformedBytesError */
export function decodeForwardAnswers(bytes: Uint8Array): ForwardedAnswer[] {
  const reader = new ByteReader(bytes);
  const count = reader.uint32();
  const answers: ForwardedAnswer[] = [];
  for (let position = 0; position < count; position += 1) {
    const request = reader.uint53();
    const type = reader.uint8();
    if (type === PART) answers.push({ request, span: reader.uint32(), outcome: readOutcome(reader) });
    else answers.push({ request, outcome: readOutcome(reader, type) });
  }
  reader.end();
  return answers;
}

/** @throws MalformedBytesError */
export function readOutcome(reader: ByteReader, type = reader.uint8()): Outcome {
  if (type === 0) return { type: 'replied', reply: readReply(reader) };
  if (type === 2) return { type: 'unknown', message: reader.text() };
  if (type === TICKET) return { ...NO_ROOM, replyBytes: reader.uint53() };
  const code = refusalCodes[reader.uint8()];
  if (type !== 1 || !code) throw new MalformedBytesError('a forwarded outcome is of an unknown kind');
  return { type: 'refused', code, message: reader.text() };
}
