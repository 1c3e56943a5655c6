/**
 * What a leader and the holders of its leases tell each other, with every synchronous protocol (rule S38). A holder draws a new `session`
 * after each start, term and return, so a late message can't be taken for one of its current lease.
 */
import { MalformedBytesError } from '../../base/bytes.ts';
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';

export type LeaseMessage = { readonly term: number; readonly session: number } & (
  | { readonly type: 'request'; readonly askedAt: number; readonly receivedIndex: number }
  /** The holder has the leader's log up to here, but perhaps not on disk. */
  | { readonly type: 'receipt'; readonly receivedIndex: number }
  /** The lease lasts this many ticks from `askedAt`, on the holder's clock. */
  | { readonly type: 'grant'; readonly askedAt: number; readonly ticks: number }
  | { readonly type: 'recall' }
  | { readonly type: 'return' }
);

/** The order defines their codes. */
const TYPES = ['request', 'receipt', 'grant', 'recall', 'return'] as const;

export function writeLeaseMessage(writer: ByteWriter, message: LeaseMessage): void {
  writer.uint8(TYPES.indexOf(message.type)).uint53(message.term).uint53(message.session);
  if ('askedAt' in message) writer.uint53(message.askedAt);
  if ('receivedIndex' in message) writer.uint53(message.receivedIndex);
  if ('ticks' in message) writer.uint8(message.ticks);
}

/** @throws MalformedBytesError */
export function readLeaseMessage(reader: ByteReader): LeaseMessage {
  const type: LeaseMessage['type'] | undefined = TYPES[reader.uint8()];
  const [term, session] = [reader.uint53(), reader.uint53()];
  switch (type) {
    case 'request':
      return { type, term, session, askedAt: reader.uint53(), receivedIndex: reader.uint53() };
    case 'receipt':
      return { type, term, session, receivedIndex: reader.uint53() };
    case 'grant':
      return { type, term, session, askedAt: reader.uint53(), ticks: reader.uint8() };
    case 'recall':
    case 'return':
      return { type, term, session };
    default:
      throw new MalformedBytesError('unsupported message about a lease');
  }
}
