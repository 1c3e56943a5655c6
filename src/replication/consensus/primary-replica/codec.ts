/** The messages as bytes: a format version, a type, the epoch, then the fields of the type (rule S16). */
import { ByteReader, MalformedBytesError } from '../../../base/bytes.ts';
import type { ByteWriter } from '../../../base/bytes.ts';
import { readEntriesAfter, readPosition, writeEntries, writePosition } from '../common/entry-codec.ts';
import type { LogPosition, MessageCodec } from '../core.ts';
import { EPOCHS_MAX } from './epochs.ts';
import type { ReplicationMessage } from './messages.ts';

/** Different from those of other protocols, so that members with different protocols reject each other's messages. */
export const REPLICATION_FORMAT_VERSION = 97;

const typeCodes = {
  'failover-inquiry': 1,
  'failover-report': 2,
  'failover-order': 3,
  'failover-claim': 4,
  'failover-support': 5,
  'primary-ping': 6,
  'replica-pong': 7,
  stream: 8,
  received: 9,
  resync: 10,
  'old-epoch': 11,
} as const satisfies Record<ReplicationMessage['type'], number>;

export const replicationCodec: MessageCodec<ReplicationMessage> = {
  write(writer, message) {
    writer.uint8(REPLICATION_FORMAT_VERSION).uint8(typeCodes[message.type]).uint53(message.term);
    writeFields(writer, message);
  },

  decode(bytes) {
    const reader = new ByteReader(bytes);
    const version = reader.uint8();
    if (version !== REPLICATION_FORMAT_VERSION) {
      throw new MalformedBytesError(
        `unsupported primary-replica message version ${version}; this version supports ${REPLICATION_FORMAT_VERSION}`,
      );
    }
    const code = reader.uint8();
    const message = readFields(reader, code, reader.uint53());
    reader.end();
    return message;
  },

  lane: (message) => (message.type === 'stream' ? 'bulk' : 'control'),
};

function writeFields(writer: ByteWriter, message: ReplicationMessage): void {
  switch (message.type) {
    case 'failover-report':
      writer.boolean(message.isWilling);
      writePosition(writer, message.position);
      return;
    case 'failover-order':
      writer.boolean(message.isPlanned);
      return;
    case 'failover-claim':
      writePosition(writer, message.position);
      writer.boolean(message.isPlanned);
      return;
    case 'failover-support':
      writer.boolean(message.isGranted);
      return;
    case 'primary-ping':
      writer.uint53(message.commit).uint53(message.acknowledged);
      writer.uint53(message.round).uint53(message.sentAt).uint53(message.echo).uint8(message.epochs.length);
      for (const end of message.epochs) writePosition(writer, end);
      return;
    case 'replica-pong':
      writer.uint53(message.round).uint53(message.sentAt).uint53(message.echo);
      return;
    case 'stream':
      writePosition(writer, message.previous);
      writer.uint53(message.commit).uint53(message.acknowledged);
      writeEntries(writer, message.entries);
      return;
    case 'received':
      writer.uint53(message.through);
      return;
    case 'failover-inquiry':
    case 'resync':
    case 'old-epoch':
      return;
  }
}

function readFields(reader: ByteReader, code: number, term: number): ReplicationMessage {
  switch (code) {
    case typeCodes['failover-inquiry']:
      return { type: 'failover-inquiry', term };
    case typeCodes['failover-report']:
      return { type: 'failover-report', term, isWilling: reader.boolean(), position: readPosition(reader) };
    case typeCodes['failover-order']:
      return { type: 'failover-order', term, isPlanned: reader.boolean() };
    case typeCodes['failover-claim']:
      return { type: 'failover-claim', term, position: readPosition(reader), isPlanned: reader.boolean() };
    case typeCodes['failover-support']:
      return { type: 'failover-support', term, isGranted: reader.boolean() };
    case typeCodes['primary-ping']: {
      const [commit, acknowledged, round] = [reader.uint53(), reader.uint53(), reader.uint53()];
      const [sentAt, echo] = [reader.uint53(), reader.uint53()];
      return { type: 'primary-ping', term, commit, acknowledged, round, sentAt, echo, epochs: readEpochs(reader, term) };
    }
    case typeCodes['replica-pong']:
      return { type: 'replica-pong', term, round: reader.uint53(), sentAt: reader.uint53(), echo: reader.uint53() };
    case typeCodes.stream: {
      const [previous, commit, acknowledged] = [readPosition(reader), reader.uint53(), reader.uint53()];
      const entries = readEntriesAfter(reader, previous, term);
      return { type: 'stream', term, previous, commit, acknowledged, entries };
    }
    case typeCodes.received:
      return { type: 'received', term, through: reader.uint53() };
    case typeCodes.resync:
      return { type: 'resync', term };
    case typeCodes['old-epoch']:
      return { type: 'old-epoch', term };
    default:
      throw new MalformedBytesError(`unsupported primary-replica message type ${code}`);
  }
}

function readEpochs(reader: ByteReader, term: number): LogPosition[] {
  const count = reader.uint8();
  if (count > EPOCHS_MAX) throw new MalformedBytesError(`a ping contains ${count} epochs; the maximum is ${EPOCHS_MAX}`);
  let before: LogPosition = { term: -1, index: -1 };
  return Array.from({ length: count }, () => {
    const end = readPosition(reader);
    if (end.term <= before.term || end.index <= before.index || end.term > term)
      throw new MalformedBytesError('the epochs of a ping are out of order');
    before = end;
    return end;
  });
}
