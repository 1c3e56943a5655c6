/**
 * Encodes batches for the log and for messages between members: format version, log time, memory limit, operations. An opcode replaces the
 * command's name, and each key comes with its position, so that members neither look up names nor compute hashes again.
 *
 * Hand-written, because every client command is encoded and decoded here. Decoded buffers are views of the input: copy a part to
 * keep it longer, so that a small value doesn't keep a large buffer in memory.
 */
import { assert } from '../../../base/assert.ts';
import { asBuffer, BufferView, MalformedBytesError, parseJson, SHARED_BYTES_MIN } from '../../../base/bytes.ts';
import type { ByteWriter } from '../../../base/bytes.ts';
import { SPACE_NAMES } from '../../../base/space.ts';
import type { WaiterId } from '../listeners/announcement.ts';
import { Command, fitsArity, isKeyAt, withKey } from './command.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../../../base/databases.ts';
import { Key } from '../keys/key.ts';
import type { Batch, Operation, Origin, WatchedKey } from './operation.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import { copyBytes } from '../../../base/bytes.ts';
import { INTEGER_BYTES, readInteger, writeInteger } from '../../pages/record.ts';
import type { ShardStep } from '../shard/steps.ts';
import type { Catalog } from '../catalog.ts';
import { COMMAND_OBJECTS_MAX, PackedCommands } from './queued-commands.ts';
import type { QueuedCommands } from './queued-commands.ts';

export const BATCH_FORMAT_VERSION = 3;
/** The same format, but with the origins of forwarded operations after the header. Only the entries of earlier releases have it. */
const FORMAT_WITH_ORIGINS = 4;

/** Opcodes of commands start above these. */
const TRANSACTION = 1;
const TICK = 2;
const RAISE_FEATURE_LEVEL = 3;
const BLOCKING = 4;
const STOP_WAITING = 5;
const FORGET_WAITERS = 6;
const NOTIFY_EVENTS = 7;
const SHARD = 8;
const SPACE = 9;
const FORGET_HISTORY = 10;
const PRIMARY_SITE = 13;
const EVICTION = 14;
/** Followed by the number of a database that doesn't fit into an opcode, and by the command. */
const IN_DATABASE = 15;

/** The upper four bits of a command's opcode are the number of its database. */
const OPCODE_BYTES = 2;
const DATABASE_SHIFT = 12;
const HEADER_BYTES = 1 + INTEGER_BYTES + INTEGER_BYTES + 4;
const MEMBER_BYTES = 8;
const WAITER_BYTES = MEMBER_BYTES + INTEGER_BYTES + INTEGER_BYTES;
const ORIGIN_BYTES = 4 + INTEGER_BYTES + MEMBER_BYTES;
const WATCH_BYTES = 1 + INTEGER_BYTES + INTEGER_BYTES + 4;

/** The order defines their codes. */
const STOP_REPLIES = ['none', 'timeout', 'error'] as const;
const NO_BYTES = Buffer.alloc(0);
const HAS_LENGTH = 'the encoded batch has the computed length';

interface LoggedOrigin extends Origin {
  /** Index of the operation in the batch. */
  readonly position: number;
}

export function encodeBatch(batch: Batch): Buffer {
  // Not from the shared pool: entries stay in memory for long, and would keep all the replies and messages around them.
  const buffer = Buffer.allocUnsafeSlow(encodedBatchBytes(batch));
  assert(writeBatch(buffer, batch, null) === buffer.length, HAS_LENGTH);
  return buffer;
}

/** Long bytes that belong at this offset of a buffer, and were left out of it. */
interface Gap {
  readonly at: number;
  readonly bytes: Buffer;
}

const scratch = Buffer.allocUnsafeSlow(4096);

/** Like `writer.bytes(encodeBatch(…))` for a batch with only this operation, but passes long arguments to the writer as they are. */
export function writeSingleBatch(writer: ByteWriter, operation: Operation): void {
  const batch = { timeMs: 0, operations: [operation] };
  const length = encodedBatchBytes(batch);
  if (length <= scratch.length) {
    writer.uint32(length).copy(scratch, writeBatch(scratch, batch, null));
    return;
  }
  const buffer = Buffer.allocUnsafe(length < SHARED_BYTES_MIN ? length : length - gapBytes(operation));
  const gaps: Gap[] = [];
  assert(writeBatch(buffer, batch, gaps) === buffer.length, HAS_LENGTH);
  writer.uint32(length);
  let from = 0;
  for (const { at, bytes } of gaps) {
    writer.raw(buffer.subarray(from, at)).raw(bytes);
    from = at;
  }
  writer.raw(from === 0 ? buffer : buffer.subarray(from));
}

function gapBytes(operation: Operation): number {
  const add = (sum: number, { length }: Buffer): number => (length >= SHARED_BYTES_MIN ? sum + length : sum);
  switch (operation.type) {
    case 'command':
      return operation.arguments.reduce(add, 0);
    case 'transaction': {
      const watched = operation.watches.reduce((sum, { key }) => add(sum, key.bytes), 0);
      return operation.commands.reduce((sum, command) => sum + gapBytes(command), watched);
    }
    case 'blocking':
      return gapBytes(operation.command);
    case 'shard':
    case 'space':
      return add(0, operation.payload);
    default:
      return 0;
  }
}

function writeBatch(buffer: Buffer, batch: Batch, gaps: Gap[] | null): number {
  buffer[0] = BATCH_FORMAT_VERSION;
  let offset = writeInteger(buffer, 1, batch.timeMs);
  offset = writeInteger(buffer, offset, Math.min(batch.dataBytesMax ?? Infinity, Number.MAX_SAFE_INTEGER));
  offset = buffer.writeUInt32LE(batch.operations.length, offset);
  for (const operation of batch.operations) offset = writeOperation(buffer, operation, offset, gaps);
  return offset;
}

/** The length of what `encodeBatch` returns. */
export function encodedBatchBytes(batch: Batch): number {
  let bytes = HEADER_BYTES;
  for (const operation of batch.operations) bytes += operationBytes(operation);
  return bytes;
}

function operationBytes(operation: Operation): number {
  switch (operation.type) {
    case 'command':
      return encodedCommandBytes(operation);
    case 'transaction': {
      let bytes = OPCODE_BYTES + 4 + 4;
      for (const { key } of operation.watches) bytes += WATCH_BYTES + key.bytes.length;
      for (const command of operation.commands) bytes += encodedCommandBytes(command);
      return bytes;
    }
    case 'tick':
    case 'forget-history':
      return OPCODE_BYTES;
    case 'raise-feature-level':
      return OPCODE_BYTES + 4;
    case 'blocking':
      return OPCODE_BYTES + WAITER_BYTES + encodedCommandBytes(operation.command);
    case 'stop-waiting':
      return OPCODE_BYTES + WAITER_BYTES + 1;
    case 'forget-waiters':
      return OPCODE_BYTES + MEMBER_BYTES + INTEGER_BYTES;
    case 'notify-events':
      return OPCODE_BYTES + 4 + operation.flags.length;
    case 'eviction':
      return OPCODE_BYTES + 4 + Buffer.byteLength(operation.text);
    case 'primary-site':
      return OPCODE_BYTES + 4 + Buffer.byteLength(operation.text) + 4 + operation.payload.length;
    case 'shard':
      return OPCODE_BYTES + 4 + Buffer.byteLength(JSON.stringify(operation.step)) + 4 + operation.payload.length;
    case 'space':
      return OPCODE_BYTES + 1 + 4 + operation.payload.length;
  }
}

function encodedCommandBytes({ arguments: parts, keys, database }: Command): number {
  let bytes = OPCODE_BYTES + 4 + keys.length * INTEGER_BYTES + (database < DATABASES_MIN ? 0 : OPCODE_BYTES + 1);
  for (let at = 1; at < parts.length; at += 1) bytes += 4 + (parts[at]?.length ?? 0);
  return bytes;
}

function writeBytes(buffer: Buffer, bytes: Buffer, offset: number, gaps: Gap[] | null = null): number {
  const start = buffer.writeUInt32LE(bytes.length, offset);
  if (gaps && bytes.length >= SHARED_BYTES_MIN) {
    gaps.push({ at: start, bytes });
    return start;
  }
  copyBytes(bytes, 0, buffer, start, bytes.length);
  return start + bytes.length;
}

function writeCommand(
  buffer: Buffer,
  { definition, arguments: parts, keys, database }: Command,
  offset: number,
  gaps: Gap[] | null,
): number {
  let next =
    database < DATABASES_MIN
      ? buffer.writeUInt16LE(definition.opcode | (database << DATABASE_SHIFT), offset)
      : buffer.writeUInt16LE(definition.opcode, buffer.writeUInt8(database, buffer.writeUInt16LE(IN_DATABASE, offset)));
  next = buffer.writeUInt32LE(parts.length - 1, next);
  let keysWritten = 0;
  for (let at = 1; at < parts.length; at += 1) {
    if (isKeyAt(definition, at, parts.length, parts)) {
      next = writeInteger(buffer, next, keys[keysWritten]?.position ?? 0);
      keysWritten += 1;
    }
    next = writeBytes(buffer, parts[at] ?? NO_BYTES, next, gaps);
  }
  return next;
}

function writeOperation(buffer: Buffer, operation: Operation, offset: number, gaps: Gap[] | null): number {
  switch (operation.type) {
    case 'command':
      return writeCommand(buffer, operation, offset, gaps);
    case 'transaction': {
      let next = buffer.writeUInt16LE(TRANSACTION, offset);
      next = buffer.writeUInt32LE(operation.watches.length, next);
      for (const { key, modRevision } of operation.watches) {
        next = buffer.writeUInt8(key.database, next);
        next = writeInteger(buffer, writeInteger(buffer, next, modRevision), key.position);
        next = writeBytes(buffer, key.bytes, next, gaps);
      }
      next = buffer.writeUInt32LE(operation.commands.length, next);
      for (const command of operation.commands) next = writeCommand(buffer, command, next, gaps);
      return next;
    }
    case 'tick':
      return buffer.writeUInt16LE(TICK, offset);
    case 'forget-history':
      return buffer.writeUInt16LE(FORGET_HISTORY, offset);
    case 'raise-feature-level':
      return buffer.writeUInt32LE(operation.level, buffer.writeUInt16LE(RAISE_FEATURE_LEVEL, offset));
    case 'blocking':
      return writeCommand(buffer, operation.command, writeWaiter(buffer, operation.waiter, BLOCKING, offset), gaps);
    case 'stop-waiting':
      return buffer.writeUInt8(
        STOP_REPLIES.indexOf(operation.reply),
        writeWaiter(buffer, operation.waiter, STOP_WAITING, offset),
      );
    case 'forget-waiters': {
      const next = buffer.writeUInt16LE(FORGET_WAITERS, offset);
      return writeInteger(buffer, next + buffer.write(operation.member, next, 'hex'), operation.currentProcess);
    }
    case 'notify-events':
      return writeBytes(buffer, Buffer.from(operation.flags, 'latin1'), buffer.writeUInt16LE(NOTIFY_EVENTS, offset));
    case 'eviction':
      return writeBytes(buffer, Buffer.from(operation.text), buffer.writeUInt16LE(EVICTION, offset));
    case 'primary-site': {
      const next = writeBytes(buffer, Buffer.from(operation.text), buffer.writeUInt16LE(PRIMARY_SITE, offset));
      return writeBytes(buffer, operation.payload, next);
    }
    case 'shard': {
      const next = writeBytes(buffer, Buffer.from(JSON.stringify(operation.step)), buffer.writeUInt16LE(SHARD, offset));
      return writeBytes(buffer, operation.payload, next, gaps);
    }
    case 'space': {
      const next = buffer.writeUInt8(SPACE_NAMES.indexOf(operation.space), buffer.writeUInt16LE(SPACE, offset));
      return writeBytes(buffer, operation.payload, next, gaps);
    }
  }
}

function writeWaiter(buffer: Buffer, { member, process, request }: WaiterId, opcode: number, offset: number): number {
  const next = buffer.writeUInt16LE(opcode, offset);
  return writeInteger(buffer, writeInteger(buffer, next + buffer.write(member, next, 'hex'), process), request);
}

export function originsIn(batch: Uint8Array): LoggedOrigin[] {
  if (batch[0] !== FORMAT_WITH_ORIGINS) return [];
  const buffer = asBuffer(batch);
  const origins: LoggedOrigin[] = [];
  const start = HEADER_BYTES + 4;
  const end = start + buffer.readUInt32LE(HEADER_BYTES) * ORIGIN_BYTES;
  for (let at = start; at < end; at += ORIGIN_BYTES) {
    const request = readInteger(buffer, at + 4);
    const member = buffer.toString('hex', at + ORIGIN_BYTES - MEMBER_BYTES, at + ORIGIN_BYTES);
    origins.push({ member, request, position: buffer.readUInt32LE(at) });
  }
  return origins;
}

/** @throws MalformedBytesError if the bytes are not a batch, or have an unknown format version */
export function decodeBatch(bytes: Uint8Array, catalog: Catalog): Required<Batch> {
  return readBatch(new Cursor(asBuffer(bytes)), catalog);
}

/** Returns a function like `decodeBatch` for any number of batches within these bytes. */
export function batchDecoder(bytes: Uint8Array, catalog: Catalog): (start: number, end: number) => Required<Batch> {
  const cursor = new Cursor(asBuffer(bytes));
  return (start, end) => readBatch(cursor.select(start, end), catalog);
}

function readBatch(cursor: Cursor, catalog: Catalog): Required<Batch> {
  const version = cursor.uint8();
  if (version !== BATCH_FORMAT_VERSION && version !== FORMAT_WITH_ORIGINS)
    throw new MalformedBytesError(`unsupported batch format ${version}`);
  const timeMs = cursor.integer();
  const dataBytesMax = cursor.integer();
  const count = cursor.count(OPCODE_BYTES);
  if (version === FORMAT_WITH_ORIGINS) cursor.skip(cursor.count(ORIGIN_BYTES) * ORIGIN_BYTES);
  const operations: Operation[] = [];
  for (let position = 0; position < count; position += 1) operations.push(readOperation(cursor, catalog));
  cursor.end();
  return { timeMs, dataBytesMax, operations };
}

function readOperation(cursor: Cursor, catalog: Catalog): Operation {
  const opcode = cursor.uint16();
  switch (opcode) {
    case TRANSACTION:
      return { type: 'transaction', watches: readWatches(cursor), commands: readCommands(cursor, catalog) };
    case TICK:
      return { type: 'tick' };
    case FORGET_HISTORY:
      return { type: 'forget-history' };
    case RAISE_FEATURE_LEVEL:
      return { type: 'raise-feature-level', level: cursor.uint32() };
    case BLOCKING:
      return { type: 'blocking', waiter: readWaiter(cursor), command: readCommand(cursor, catalog, cursor.uint16()) };
    case STOP_WAITING:
      return { type: 'stop-waiting', waiter: readWaiter(cursor), reply: STOP_REPLIES[cursor.uint8()] ?? 'none' };
    case FORGET_WAITERS:
      return { type: 'forget-waiters', member: cursor.member(), currentProcess: cursor.integer() };
    case NOTIFY_EVENTS:
      return { type: 'notify-events', flags: cursor.bytes().toString('latin1') };
    case EVICTION:
      return { type: 'eviction', text: cursor.bytes().toString() };
    case PRIMARY_SITE:
      return { type: 'primary-site', text: cursor.bytes().toString(), payload: cursor.bytes() };
    case SHARD:
      return { type: 'shard', step: parseJson(cursor.bytes()) as ShardStep, payload: cursor.bytes() };
    case SPACE: {
      const space = SPACE_NAMES[cursor.uint8()];
      if (!space) throw new MalformedBytesError('a batch names an unsupported space');
      return { type: 'space', space, payload: cursor.bytes() };
    }
    default:
      return readCommand(cursor, catalog, opcode);
  }
}

function readWaiter(cursor: Cursor): WaiterId {
  return { member: cursor.member(), process: cursor.integer(), request: cursor.integer() };
}

function readCommand(cursor: Cursor, catalog: Catalog, code: number): Command {
  const database = code === IN_DATABASE ? cursor.database() : code >>> DATABASE_SHIFT;
  const opcode = code === IN_DATABASE ? cursor.uint16() : code & ((1 << DATABASE_SHIFT) - 1);
  const definition = catalog.commandByOpcode(opcode);
  if (!definition) throw new MalformedBytesError(`unsupported opcode ${opcode}`);
  const length = cursor.count(4) + 1;
  if (!fitsArity(definition.arity, length))
    throw new MalformedBytesError(`'${definition.name}' does not have ${length - 1} arguments`);
  const parts = new Array<Buffer>(length);
  parts[0] = definition.nameBytes;
  let keys: Key[] | null = null;
  for (let at = 1; at < length; at += 1) {
    const position = isKeyAt(definition, at, length, parts) ? cursor.position() : null;
    const part = cursor.bytes();
    parts[at] = part;
    if (position !== null) keys = withKey(keys, new Key(part, database, position));
  }
  return new Command(definition, parts, keys ?? [], database);
}

function readWatches(cursor: Cursor): WatchedKey[] {
  const count = cursor.count(WATCH_BYTES);
  const watches: WatchedKey[] = [];
  for (let at = 0; at < count; at += 1) {
    const database = cursor.database();
    const modRevision = cursor.integer();
    const position = cursor.position();
    watches.push({ key: new Key(cursor.bytes(), database, position), modRevision });
  }
  return watches;
}

function readCommands(cursor: Cursor, catalog: Catalog): QueuedCommands {
  const count = cursor.count(OPCODE_BYTES + 4);
  const next = (from: Cursor): Command => readCommand(from, catalog, from.uint16());
  if (count <= COMMAND_OBJECTS_MAX) return Array.from({ length: count }, () => next(cursor));
  // Malformed bytes are found now, and never while the transaction runs.
  const starts = new Uint32Array(count + 1).fill(cursor.offset);
  for (let at = 1; at <= count; at += 1) {
    next(cursor);
    starts[at] = cursor.offset;
  }
  const own = cursor.copy();
  return new PackedCommands(count, (at) => next(own.select(starts[at] ?? 0, starts[at + 1] ?? 0)));
}

class Cursor {
  readonly #buffer: Buffer;
  readonly #memory: ArrayBufferLike;
  readonly #memoryAt: number;
  #offset = 0;
  #end: number;

  constructor(buffer: Buffer) {
    this.#end = buffer.length;
    this.#buffer = buffer;
    this.#memory = buffer.buffer;
    this.#memoryAt = buffer.byteOffset;
  }

  get offset(): number {
    return this.#offset;
  }

  copy(): Cursor {
    return new Cursor(this.#buffer);
  }

  select(start: number, end: number): this {
    this.#offset = start;
    this.#end = end;
    return this;
  }

  #take(count: number): number {
    const start = this.#offset;
    if (count > this.#end - start) throw new MalformedBytesError(`a batch ends early, at byte ${this.#end}`);
    this.#offset = start + count;
    return start;
  }

  skip(count: number): void {
    this.#take(count);
  }

  uint8(): number {
    return this.#buffer.readUInt8(this.#take(1));
  }

  uint16(): number {
    return this.#buffer.readUInt16LE(this.#take(2));
  }

  uint32(): number {
    return this.#buffer.readUInt32LE(this.#take(4));
  }

  integer(): number {
    const value = readInteger(this.#buffer, this.#take(INTEGER_BYTES));
    if (value > Number.MAX_SAFE_INTEGER) throw new MalformedBytesError('a number in a batch is larger than 2^53-1');
    return value;
  }

  database(): number {
    const database = this.uint8();
    if (database >= DATABASES_MAX) throw new MalformedBytesError(`there is no database ${database}`);
    return database;
  }

  /** A member's id. */
  member(): string {
    const start = this.#take(MEMBER_BYTES);
    return this.#buffer.toString('hex', start, start + MEMBER_BYTES);
  }

  /** The position of a key. */
  position(): number {
    const position = this.integer();
    if (position >= SORT_KEYS) throw new MalformedBytesError(`a batch has a key at ${position}, which is out of range`);
    return position;
  }

  /** Reads a number of items. Throws before memory is allocated for them if the remaining bytes can't hold that many. */
  count(itemBytesMin: number): number {
    const count = this.uint32();
    if (count * itemBytesMin > this.#end - this.#offset) throw new MalformedBytesError(`a batch is too short for ${count} items`);
    return count;
  }

  bytes(): Buffer {
    const length = this.uint32();
    const start = this.#take(length);
    return new BufferView(this.#memory, this.#memoryAt + start, length);
  }

  end(): void {
    const left = this.#end - this.#offset;
    if (left !== 0) throw new MalformedBytesError(`${left} bytes follow a batch`);
  }
}
