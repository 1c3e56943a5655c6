/** Multi-Paxos messages as bytes: a format version, a type, the round, then the fields of the type (rule S16). */
import { ByteReader, MalformedBytesError } from '../../../base/bytes.ts';
import type { ByteWriter } from '../../../base/bytes.ts';
import { readEntry, readMany, writeEntry } from '../common/entry-codec.ts';
import type { Entry, MessageCodec } from '../core.ts';
import type { PaxosMessage } from './messages.ts';

/** Different from Raft's versions, so that members with different protocols reject each other's messages. */
export const PAXOS_FORMAT_VERSION = 66;

const typeCodes = {
  poll: 1,
  'poll-answer': 2,
  prepare: 3,
  promise: 4,
  accept: 5,
  accepted: 6,
  heartbeat: 7,
  'heartbeat-answer': 8,
  chosen: 9,
  'take-over': 10,
  outdated: 11,
} as const satisfies Record<PaxosMessage['type'], number>;

export const paxosCodec: MessageCodec<PaxosMessage> = {
  write(writer, message) {
    writer.uint8(PAXOS_FORMAT_VERSION).uint8(typeCodes[message.type]).uint53(message.term);
    writeFields(writer, message);
  },

  decode(bytes) {
    const reader = new ByteReader(bytes);
    const version = reader.uint8();
    if (version !== PAXOS_FORMAT_VERSION) {
      throw new MalformedBytesError(
        `unsupported multi-paxos message version ${version}; this version supports ${PAXOS_FORMAT_VERSION}`,
      );
    }
    const code = reader.uint8();
    const message = readFields(reader, code, reader.uint53());
    reader.end();
    return message;
  },

  lane: (message) => (message.type === 'accept' || message.type === 'promise' ? 'bulk' : 'control'),
};

function writeFields(writer: ByteWriter, message: PaxosMessage): void {
  switch (message.type) {
    case 'poll':
      writer.uint53(message.commit).boolean(message.wantsSnapshot);
      return;
    case 'chosen':
      writer.uint53(message.commit);
      return;
    case 'poll-answer':
      writer.boolean(message.granted).boolean(message.offersSnapshot);
      return;
    case 'prepare':
      writer.uint53(message.from).boolean(message.transfer);
      return;
    case 'promise':
      writer.uint53(message.commit).uint53(message.from).uint53(message.through).boolean(message.isLast);
      writer.uint32(message.values.length);
      for (const value of message.values) {
        writer.uint53(value.index).uint53(value.ballot ?? value.term);
        writeEntry(writer, value);
      }
      return;
    case 'accept':
      writer
        .uint53(message.commit)
        .uint53(message.entries[0]?.index ?? 0)
        .uint32(message.entries.length);
      for (const entry of message.entries) writeEntry(writer, entry);
      return;
    case 'accepted':
      writer.uint53(message.from).uint53(message.through).uint53(message.confirmed);
      return;
    case 'heartbeat':
      writer.uint53(message.commit).uint53(message.round);
      return;
    case 'heartbeat-answer':
      writer.uint53(message.round).uint53(message.confirmed);
      return;
    case 'take-over':
    case 'outdated':
      return;
  }
}

function readFields(reader: ByteReader, code: number, term: number): PaxosMessage {
  switch (code) {
    case typeCodes.poll:
      return { type: 'poll', term, commit: reader.uint53(), wantsSnapshot: reader.boolean() };
    case typeCodes['poll-answer']:
      return { type: 'poll-answer', term, granted: reader.boolean(), offersSnapshot: reader.boolean() };
    case typeCodes.prepare:
      return { type: 'prepare', term, from: reader.uint53(), transfer: reader.boolean() };
    case typeCodes.promise:
      return readPromise(reader, term);
    case typeCodes.accept: {
      const [commit, first] = [reader.uint53(), reader.uint53()];
      const entries = readMany(reader, (position) => readValue(reader, first + position, term));
      if (first === 0 || entries.length === 0) throw new MalformedBytesError('an accept request contains no entries');
      return { type: 'accept', term, commit, entries };
    }
    case typeCodes.accepted:
      return { type: 'accepted', term, from: reader.uint53(), through: reader.uint53(), confirmed: reader.uint53() };
    case typeCodes.heartbeat:
      return { type: 'heartbeat', term, commit: reader.uint53(), round: reader.uint53() };
    case typeCodes['heartbeat-answer']:
      return { type: 'heartbeat-answer', term, round: reader.uint53(), confirmed: reader.uint53() };
    case typeCodes.chosen:
      return { type: 'chosen', term, commit: reader.uint53() };
    case typeCodes['take-over']:
      return { type: 'take-over', term };
    case typeCodes.outdated:
      return { type: 'outdated', term };
    default:
      throw new MalformedBytesError(`unsupported multi-paxos message type ${code}`);
  }
}

function readPromise(reader: ByteReader, term: number): PaxosMessage {
  const [commit, from, through, isLast] = [reader.uint53(), reader.uint53(), reader.uint53(), reader.boolean()];
  let before = from - 1;
  const values = readMany(reader, () => {
    const [index, ballot] = [reader.uint53(), reader.uint53()];
    if (index <= before || index > through || ballot > term)
      throw new MalformedBytesError('a promise contains an invalid ballot');
    before = index;
    return readValue(reader, index, ballot);
  });
  return { type: 'promise', term, commit, from, through, isLast, values };
}

function readValue(reader: ByteReader, index: number, ballot: number): Entry {
  const value = readEntry(reader, index);
  if (value.term > ballot) throw new MalformedBytesError('a value has a newer term than its ballot');
  return value.term === ballot ? value : { ...value, ballot };
}
