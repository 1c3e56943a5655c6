/** ZAB messages as bytes: a format version, a type, the epoch, then the fields of the type (rule S16). */
import { ByteReader, MalformedBytesError } from '../../../base/bytes.ts';
import type { ByteWriter } from '../../../base/bytes.ts';
import { parseMemberId } from '../../../base/ids.ts';
import { readEntriesAfter, readPosition, writeEntries, writePosition } from '../common/entry-codec.ts';
import type { MessageCodec } from '../core.ts';
import { endOf } from './history.ts';
import type { History, Notification, Proposal, Synchronize, ZabMessage } from './messages.ts';

/** Different from the versions of the other protocols, so that members with different protocols reject each other's messages. */
export const ZAB_FORMAT_VERSION = 129;

const typeCodes = {
  notification: 1,
  'new-epoch': 2,
  'epoch-accepted': 3,
  join: 4,
  synchronize: 5,
  proposal: 6,
  acknowledgement: 7,
  commit: 8,
  ping: 9,
  pong: 10,
  'hand-over': 11,
  'newer-epoch': 12,
} as const satisfies Record<ZabMessage['type'], number>;

const POSITION_BYTES = 16;

export const zabCodec: MessageCodec<ZabMessage> = {
  write(writer, message) {
    writer.uint8(ZAB_FORMAT_VERSION).uint8(typeCodes[message.type]).uint53(message.term);
    writeFields(writer, message);
  },

  decode(bytes) {
    const reader = new ByteReader(bytes);
    const version = reader.uint8();
    if (version !== ZAB_FORMAT_VERSION) {
      throw new MalformedBytesError(
        `unsupported three-phase commit message version ${version}; this version supports ${ZAB_FORMAT_VERSION}`,
      );
    }
    const code = reader.uint8();
    const message = readFields(reader, code, reader.uint53());
    reader.end();
    return message;
  },

  lane: (message) => ('entries' in message && message.entries.length > 0 ? 'bulk' : 'control'),
};

function writeFields(writer: ByteWriter, message: ZabMessage): void {
  switch (message.type) {
    case 'notification':
      writer.text(message.candidate);
      writePosition(writer, message.position);
      return;
    case 'new-epoch':
      writer.boolean(message.transfer);
      return;
    case 'epoch-accepted':
    case 'join':
      writer.uint32(message.history.length);
      for (const position of message.history) writePosition(writer, position);
      return;
    case 'synchronize':
      writePosition(writer, message.end);
      writePosition(writer, message.keep);
      writer.uint53(message.commit);
      writeEntries(writer, message.entries);
      return;
    case 'proposal':
      writer.uint53(message.commit).uint53(message.entries[0]?.index ?? 0);
      writeEntries(writer, message.entries);
      return;
    case 'acknowledgement':
    case 'commit':
      writer.uint53(message.index);
      return;
    case 'ping':
      writer.uint53(message.commit).uint53(message.round);
      return;
    case 'pong':
      writer.uint53(message.round).uint53(message.index);
      return;
    case 'hand-over':
    case 'newer-epoch':
      return;
  }
}

function readFields(reader: ByteReader, code: number, term: number): ZabMessage {
  switch (code) {
    case typeCodes.notification:
      return readNotification(reader, term);
    case typeCodes['new-epoch']:
      return { type: 'new-epoch', term, transfer: reader.boolean() };
    case typeCodes['epoch-accepted']:
      return { type: 'epoch-accepted', term, history: readHistory(reader, term) };
    case typeCodes.join:
      return { type: 'join', term, history: readHistory(reader, term) };
    case typeCodes.synchronize:
      return readSynchronize(reader, term);
    case typeCodes.proposal:
      return readProposal(reader, term);
    case typeCodes.acknowledgement:
      return { type: 'acknowledgement', term, index: reader.uint53() };
    case typeCodes.commit:
      return { type: 'commit', term, index: reader.uint53() };
    case typeCodes.ping:
      return { type: 'ping', term, commit: reader.uint53(), round: reader.uint53() };
    case typeCodes.pong:
      return { type: 'pong', term, round: reader.uint53(), index: reader.uint53() };
    case typeCodes['hand-over']:
      return { type: 'hand-over', term };
    case typeCodes['newer-epoch']:
      return { type: 'newer-epoch', term };
    default:
      throw new MalformedBytesError(`unsupported three-phase commit message type ${code}`);
  }
}

function readNotification(reader: ByteReader, term: number): Notification {
  const candidate = parseMemberId(reader.text());
  if (!candidate) throw new MalformedBytesError('a notification names no candidate');
  return { type: 'notification', term, candidate, position: readPosition(reader) };
}

function readHistory(reader: ByteReader, term: number): History {
  const count = reader.uint32();
  // Check the count before allocating memory: it may be wrong or hostile.
  if (count === 0 || count * POSITION_BYTES > reader.remaining)
    throw new MalformedBytesError(`a history of ${count} epochs does not fit into the message`);
  const history = Array.from({ length: count }, () => readPosition(reader));
  const isOrdered = history.every(({ term: epoch, index }, at) => {
    const before = history[at - 1];
    return !before || (epoch >= before.term && index > before.index);
  });
  if (!isOrdered || endOf(history).term > term) throw new MalformedBytesError('the epochs of a history are out of order');
  return history;
}

function readSynchronize(reader: ByteReader, term: number): Synchronize {
  const [end, keep, commit] = [readPosition(reader), readPosition(reader), reader.uint53()];
  if (keep.index > end.index) throw new MalformedBytesError('a synchronization keeps entries that do not exist');
  return { type: 'synchronize', term, end, keep, commit, entries: readEntriesAfter(reader, keep, term) };
}

function readProposal(reader: ByteReader, term: number): Proposal {
  const [commit, first] = [reader.uint53(), reader.uint53()];
  const entries = readEntriesAfter(reader, { term: 0, index: first - 1 }, term);
  if (first === 0 || entries.length === 0) throw new MalformedBytesError('a proposal contains no entries');
  return { type: 'proposal', term, commit, entries };
}
