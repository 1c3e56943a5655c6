/** The binary format of Protocol Buffers (protobuf.dev/programming-guides/encoding), for the field types that etcd uses. */
import { willAllocate } from '../../../base/memory/allocations.ts';
import { MalformedBytesError } from '../../../base/bytes.ts';
import { DEPTH_MAX, safeInteger } from './schema.ts';
import type { Draft, Kind, MessageType, NamedField } from './schema.ts';

const VARINT = 0;
const FIXED_64 = 1;
const WITH_LENGTH = 2;
const FIXED_32 = 5;
const VARINT_BYTES_MAX = 10;

function wireTypeOf({ type }: Kind): number {
  return type === 'bytes' || type === 'string' || type === 'message' ? WITH_LENGTH : VARINT;
}

/**
 * Fields of type `bytes` are views of the input, not copies.
 *
 * @param itemsMax the limit for all repeated fields together, because a two-byte item takes hundreds of bytes once decoded
 * @throws MalformedBytesError
 */
export function decode<Message extends object>(type: MessageType<Message>, bytes: Buffer, itemsMax = Infinity): Message {
  return new Decoder(bytes, itemsMax).message(type, bytes.length, 0) as Message;
}

class Decoder {
  readonly #bytes: Buffer;
  #at = 0;
  #itemsLeft: number;

  constructor(bytes: Buffer, itemsMax: number) {
    this.#bytes = bytes;
    this.#itemsLeft = itemsMax;
  }

  message(type: MessageType<object>, end: number, depth: number): object {
    if (depth > DEPTH_MAX) throw new MalformedBytesError(`messages are nested more than ${DEPTH_MAX} levels deep`);
    const message: Record<string, unknown> = { ...type.empty };
    while (this.#at < end) {
      const tag = this.#integer();
      const [field, wireType] = [type.byNumber[Math.floor(tag / 8)], tag & 7];
      if (!field) this.#skip(wireType, end);
      else if (field.isRepeated) this.#readItems(message, field, wireType, end, depth);
      else message[field.name] = this.#value(field, wireType, end, depth);
    }
    if (this.#at !== end) throw new MalformedBytesError('a field ends after its message');
    return message;
  }

  #readItems(message: Record<string, unknown>, field: NamedField, wireType: number, end: number, depth: number): void {
    if (message[field.name] === field.empty) message[field.name] = [];
    const items = message[field.name] as unknown[];
    const add = (type: number, itemEnd: number): void => {
      if ((this.#itemsLeft -= 1) < 0) throw new MalformedBytesError(`field ${field.protoName} has too many items`);
      items.push(this.#value(field, type, itemEnd, depth));
    };
    if (wireType === WITH_LENGTH && wireTypeOf(field.kind) === VARINT) {
      for (const packedEnd = this.#endOfField(end); this.#at < packedEnd;) add(VARINT, packedEnd);
    } else add(wireType, end);
  }

  #value({ kind, protoName }: NamedField, wireType: number, end: number, depth: number): unknown {
    if (wireType !== wireTypeOf(kind)) throw new MalformedBytesError(`field ${protoName} has the wrong wire type ${wireType}`);
    switch (kind.type) {
      case 'bool':
        return this.#integer() !== 0;
      case 'integer':
      case 'enum':
        return this.#integer();
      case 'id':
        return kind.isSigned ? BigInt.asIntN(64, this.#long()) : BigInt.asUintN(64, this.#long());
      case 'message':
        return this.message(kind.of(), this.#endOfField(end), depth + 1);
      case 'bytes':
      case 'string': {
        const fieldEnd = this.#endOfField(end);
        const bytes = this.#bytes.subarray(this.#at, fieldEnd);
        this.#at = fieldEnd;
        return kind.type === 'bytes' ? bytes : bytes.toString();
      }
    }
  }

  #endOfField(end: number): number {
    const length = this.#integer();
    if (length < 0 || this.#at + length > end) throw new MalformedBytesError('a field ends after its message');
    return this.#at + length;
  }

  #skip(wireType: number, end: number): void {
    if (wireType === VARINT) this.#integer();
    else if (wireType === WITH_LENGTH) this.#at = this.#endOfField(end);
    else if (wireType === FIXED_64) this.#at += 8;
    else if (wireType === FIXED_32) this.#at += 4;
    else throw new MalformedBytesError(`unsupported wire type ${wireType}`);
  }

  #byte(): number {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw new MalformedBytesError('a number ends after its message');
    this.#at += 1;
    return byte;
  }

  /** A varint of up to seven bytes fits into a number. Longer ones take the slow path. */
  #integer(): number {
    const start = this.#at;
    for (let value = 0, scale = 1; this.#at < start + 7; scale *= 128) {
      const byte = this.#byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    this.#at = start;
    return safeInteger(BigInt.asIntN(64, this.#long()));
  }

  #long(): bigint {
    let value = 0n;
    for (let count = 0; count < VARINT_BYTES_MAX; count += 1) {
      const byte = this.#byte();
      value |= BigInt(byte & 0x7f) << BigInt(7 * count);
      if (byte < 0x80) return value;
    }
    throw new MalformedBytesError('a number has more than 64 bits');
  }
}

const scratch = Buffer.allocUnsafeSlow(64 * 1024);

/** @param headBytes free space in front of the message, for the caller to fill */
export function encode<Message extends object>(type: MessageType<Message>, message: Draft<Message>, headBytes = 0): Buffer {
  const encoder = new Encoder();
  encoder.message(type, message as Readonly<Record<string, unknown>>);
  return encoder.finish(headBytes);
}

/** Writes backwards, so that the length of a nested message is known before its prefix is written. */
class Encoder {
  #bytes = scratch;
  #at = scratch.length;

  get #length(): number {
    return this.#bytes.length - this.#at;
  }

  finish(headBytes: number): Buffer {
    const bytes = this.#reserve(headBytes).subarray(this.#at);
    return this.#bytes === scratch ? Buffer.from(bytes) : bytes;
  }

  message({ fields }: MessageType<object>, message: Readonly<Record<string, unknown>>): void {
    for (let at = fields.length - 1; at >= 0; at -= 1) {
      const field = fields[at];
      const value = field && message[field.name];
      if (!field || !value) continue;
      if (Array.isArray(value)) for (let item = value.length - 1; item >= 0; item -= 1) this.#field(field, value[item]);
      else if (field.kind.type !== 'bytes' || (value as Buffer).length > 0) this.#field(field, value);
    }
  }

  #field({ kind, number }: NamedField, value: unknown): void {
    const before = this.#length;
    if (kind.type === 'message') this.message(kind.of(), value as Readonly<Record<string, unknown>>);
    else if (kind.type === 'bytes') this.#raw(value as Buffer);
    else if (kind.type === 'string') this.#raw(Buffer.from(value as string));
    else if (kind.type === 'id') this.#long(value as bigint);
    else this.#integer(Number(value));
    const wireType = wireTypeOf(kind);
    if (wireType === WITH_LENGTH) this.#integer(this.#length - before);
    this.#integer(number * 8 + wireType);
  }

  #reserve(count: number): Buffer {
    if (count > this.#at) {
      const length = this.#length;
      willAllocate(length + count);
      const grown = Buffer.allocUnsafeSlow(Math.max(2 * this.#bytes.length, length + count + scratch.length));
      this.#bytes.copy(grown, grown.length - length, this.#at);
      this.#bytes = grown;
      this.#at = grown.length - length;
    }
    this.#at -= count;
    return this.#bytes;
  }

  #raw(bytes: Buffer): void {
    this.#reserve(bytes.length).set(bytes, this.#at);
  }

  #integer(value: number): void {
    if (value < 0) {
      this.#long(BigInt(value));
      return;
    }
    let count = 1;
    for (let limit = 128; value >= limit; limit *= 128) count += 1;
    const bytes = this.#reserve(count);
    for (let at = 0, rest = value; at < count; at += 1, rest = Math.floor(rest / 128))
      bytes[this.#at + at] = (rest & 0x7f) | (at < count - 1 ? 0x80 : 0);
  }

  /** Splits the value into two numbers, because bigint arithmetic is slow and every response has two IDs. */
  #long(value: bigint): void {
    const unsigned = BigInt.asUintN(64, value);
    const [high, low] = [Number(unsigned >> 28n), Number(unsigned & 0xfff_ffffn)];
    if (high === 0) {
      this.#integer(low);
      return;
    }
    this.#integer(high);
    const bytes = this.#reserve(4);
    for (let at = 0; at < 4; at += 1) bytes[this.#at + at] = (low >>> (7 * at)) | 0x80;
  }
}
