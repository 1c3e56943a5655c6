/**
 * Encodes Raft messages: format version, type, term, then the fields of the type. The error for an unknown version names it (rule
 * S16). Decoded messages are well-formed: entries have no gaps, and terms never decrease.
 */
import { ByteReader, MalformedBytesError } from '../../../base/bytes.ts';
import type { ByteWriter } from '../../../base/bytes.ts';
import { readEntriesAfter, readPosition, writeEntries, writePosition } from '../common/entry-codec.ts';
import type { AppendRequest, AppendResponse, RaftMessage } from './messages.ts';

export const RAFT_FORMAT_VERSION = 1;

const typeCodes = {
  'pre-vote-request': 1,
  'pre-vote-response': 2,
  'vote-request': 3,
  'vote-response': 4,
  'append-request': 5,
  'append-response': 6,
  'heartbeat-request': 7,
  'heartbeat-response': 8,
  'timeout-now': 9,
} as const satisfies Record<RaftMessage['type'], number>;

/** Heartbeats, votes and answers never wait for entries (rule S18). */
export function raftMessageLane(message: RaftMessage): 'control' | 'bulk' {
  return message.type === 'append-request' && message.entries.length > 0 ? 'bulk' : 'control';
}

export function writeRaftMessage(writer: ByteWriter, message: RaftMessage): void {
  writer.uint8(RAFT_FORMAT_VERSION).uint8(typeCodes[message.type]).uint53(message.term);
  writeFields(writer, message);
}

function writeFields(writer: ByteWriter, message: RaftMessage): void {
  switch (message.type) {
    case 'pre-vote-request':
      writePosition(writer, message.position);
      return;
    case 'vote-request':
      writePosition(writer, message.position);
      writer.boolean(message.transfer);
      return;
    case 'pre-vote-response':
    case 'vote-response':
      writer.boolean(message.granted);
      return;
    case 'append-request':
      writePosition(writer, message.previous);
      writer.uint53(message.commit);
      writeEntries(writer, message.entries);
      return;
    case 'append-response':
      writer.boolean(message.accepted);
      if (message.accepted) writer.uint53(message.matchIndex);
      else writer.uint53(message.rejectedIndex).uint53(message.hintIndex).uint53(message.hintTerm);
      return;
    case 'heartbeat-request':
      writer.uint53(message.commit).uint53(message.context);
      return;
    case 'heartbeat-response':
      writer.uint53(message.context);
      return;
    case 'timeout-now':
      return;
  }
}

/** The message has its own copy of the bytes, so `bytes` may be reused. @throws MalformedBytesError */
export function decodeRaftMessage(bytes: Uint8Array): RaftMessage {
  const reader = new ByteReader(bytes);
  const version = reader.uint8();
  if (version !== RAFT_FORMAT_VERSION) {
    throw new MalformedBytesError(`unsupported raft message version ${version}; this version supports ${RAFT_FORMAT_VERSION}`);
  }
  const code = reader.uint8();
  const message = readFields(reader, code, reader.uint53());
  reader.end();
  return message;
}

function readFields(reader: ByteReader, code: number, term: number): RaftMessage {
  switch (code) {
    case typeCodes['pre-vote-request']:
      return { type: 'pre-vote-request', term, position: readPosition(reader) };
    case typeCodes['pre-vote-response']:
      return { type: 'pre-vote-response', term, granted: reader.boolean() };
    case typeCodes['vote-request']:
      return { type: 'vote-request', term, position: readPosition(reader), transfer: reader.boolean() };
    case typeCodes['vote-response']:
      return { type: 'vote-response', term, granted: reader.boolean() };
    case typeCodes['append-request']:
      return readAppendRequest(reader, term);
    case typeCodes['append-response']:
      return readAppendResponse(reader, term);
    case typeCodes['heartbeat-request']:
      return { type: 'heartbeat-request', term, commit: reader.uint53(), context: reader.uint53() };
    case typeCodes['heartbeat-response']:
      return { type: 'heartbeat-response', term, context: reader.uint53() };
    case typeCodes['timeout-now']:
      return { type: 'timeout-now', term };
    default:
      throw new MalformedBytesError(`unsupported raft message type ${code}`);
  }
}

/** Indexes are not written, because they follow from the previous position. */
function readAppendRequest(reader: ByteReader, term: number): AppendRequest {
  const previous = readPosition(reader);
  const commit = reader.uint53();
  return { type: 'append-request', term, previous, commit, entries: readEntriesAfter(reader, previous, term) };
}

function readAppendResponse(reader: ByteReader, term: number): AppendResponse {
  if (reader.boolean()) return { type: 'append-response', term, accepted: true, matchIndex: reader.uint53() };
  const rejectedIndex = reader.uint53();
  const hintIndex = reader.uint53();
  const hintTerm = reader.uint53();
  return { type: 'append-response', term, accepted: false, rejectedIndex, hintIndex, hintTerm };
}
