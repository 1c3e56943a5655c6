/**
 * Parses the commands of a client: arrays of bulk strings, and inline commands (RESP specification, "Sending commands to a Redis
 * server"). Errors are worded as in Redis 7. The input may be split anywhere. Every size is checked against a named limit before
 * memory is allocated. An incomplete argument never uses more than twice the memory of the bytes received so far, unless a
 * CommandRoom has granted all of it.
 */
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { splitInline } from '../../../base/inline.ts';
import { Words } from '../../../base/words.ts';
import { afterLength, WHOLE_BYTES_MAX, wholeArgumentAt, wholeCommandAt } from './whole-command.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';
import type { Verdict } from '../../../base/memory/claims.ts';

const MIB = 1024 * 1024;

/** Without a CommandRoom, longer arguments are discarded while they arrive, and only their command is rejected. */
export const BULK_BYTES_MAX = 8 * MIB + 64 * 1024;
/** Above this length of an argument, which is the maximum in Redis, the connection is closed. */
export const DROPPED_BULK_BYTES_MAX = 512 * MIB;
export const ARGUMENTS_MAX = MIB;
/** All arguments of one command, with ARGUMENT_OVERHEAD_BYTES for each. */
export const FRAME_BYTES_MAX = 32 * MIB;
/** Memory for an argument in addition to its bytes: a million empty arguments need about 100 MB. */
export const ARGUMENT_OVERHEAD_BYTES = 96;
/** With a CommandRoom: all arguments of one command, with ARGUMENT_ENCODING_BYTES for each. */
export const COMMAND_BYTES_MAX = 1024 * MIB;
/** More than members add to an argument when they send it to each other. */
const ARGUMENT_ENCODING_BYTES = 16;
/** What a CommandRoom is asked for each argument, in addition to its bytes. That is half of its objects, because a room leaves as much again. */
export const ARGUMENT_ROOM_BYTES = 88;
/** A command may use this much without asking. */
export const FREE_COMMAND_BYTES = 64 * 1024;
/** The same while the memory is short. */
const SCARCE_COMMAND_BYTES = 4 * 1024;
/** Asked for in addition, so that the options after a long value needn't wait again. */
export const SPARE_ROOM_BYTES = 4 * 1024;
/** With a CommandRoom, a longer argument has a buffer of its own, which is two bytes longer. Nothing changes or frees it later. */
export const SHORT_ARGUMENT_BYTES_MAX = MIB;
/** Length of an inline command, or of a line that announces a length. */
export const INLINE_BYTES_MAX = 64 * 1024;
/** Limits what an unauthenticated client can make us store and parse (rule S19). */
export const UNAUTHENTICATED_ARGUMENTS_MAX = 10;
export const UNAUTHENTICATED_BULK_BYTES_MAX = 16 * 1024;
/** Splitting a line into words takes much longer than reading a bulk string. */
export const UNAUTHENTICATED_INLINE_BYTES_MAX = 1024;

const CARRIAGE_RETURN = 0x0d;
const NEWLINE = 0x0a;
const ASTERISK = 0x2a;
const DOLLAR = 0x24;
const CARRY_BYTES_MIN = 256;
const EMPTY = Buffer.alloc(0);

/** Parsers run one at a time, so they share these. */
const found = new Words();

export type RespArguments = Buffer[];

/** The memory for long commands while they arrive. */
export interface CommandRoom {
  readonly isShort?: boolean;
  /** False if there is no room, and then nothing is reserved. After `wait`, the parser stops, and asks again in each call. */
  reserve(bytes: number): Verdict;
  /** Gives back all that was reserved. */
  release(): void;
}

/**
 * After an error, the rest of the stream can't be interpreted: send the error, then close the connection. Arguments are views of
 * the chunks passed to `push`.
 */
export class RespParser {
  /** If false, the lower limits for unauthenticated clients apply. */
  authenticated = true;
  /** If set, it replaces BULK_BYTES_MAX, ARGUMENTS_MAX and FRAME_BYTES_MAX. A change applies from the next command on. */
  room: CommandRoom | null = null;
  /** The room of the current command, and what it has granted. */
  #room: CommandRoom | null = null;
  #reservedBytes = 0;
  #freeBytes = FREE_COMMAND_BYTES;
  /** What the room hasn't granted yet. */
  #wantedBytes = 0;
  readonly #chunks: Buffer[] = [];
  #chunk: Buffer = EMPTY;
  #at = 0;
  #waitingBytes = 0;
  /** The start of a line or bulk string whose rest hasn't arrived yet. */
  #carry: Buffer = EMPTY;
  #carried = 0;
  /** Number of arguments that the current command still lacks; 0 between commands. */
  #missing = 0;
  /** The announced length of the current bulk string; -1 before its length line has arrived. */
  #bulkLength = -1;
  #arguments: RespArguments = [];
  #frameBytes = 0;
  /** Bytes of the current argument that were discarded so far. */
  #droppedBytes = 0;
  #hasDropped = false;
  #isIncomplete = false;
  #refusal: string | null = null;

  /** True if an argument of the last returned command was too long and is missing. If there was no room, all are missing. */
  get isIncomplete(): boolean {
    return this.#isIncomplete;
  }

  /** The error, once the input has been invalid. */
  get refusal(): string | null {
    return this.#refusal;
  }

  get #overheadBytes(): number {
    return (this.#arguments.length + 1) * ARGUMENT_OVERHEAD_BYTES;
  }

  /** Received bytes that are not part of a returned command yet. */
  get heldBytes(): number {
    return this.#waitingBytes + (this.#chunk.length - this.#at) + this.#carried + this.#frameBytes;
  }

  /** Whether it has any part of a further command. */
  get hasInput(): boolean {
    return this.heldBytes > 0 || this.#missing > 0;
  }

  push(chunk: Buffer): void {
    if (chunk.length === 0 || this.#refusal !== null) return;
    if (this.#at === this.#chunk.length && this.#chunks.length === 0) this.#begin(chunk);
    else {
      this.#chunks.push(chunk);
      this.#waitingBytes += chunk.length;
    }
  }

  /**
   * Returns the next complete command, which is empty for an empty line or array; null if more bytes are needed; or the error if
   * the input is invalid.
   */
  next(): Result<RespArguments | null, string> {
    const command = this.nextCommand();
    if (command !== null) return succeed(command);
    return this.#refusal === null ? NEEDS_MORE : refuse(this.#refusal);
  }

  /** Like `next`, without an object for the result. Null also stands for invalid input: see `refusal`. */
  nextCommand(): RespArguments | null {
    this.#isIncomplete = false;
    for (;;) {
      const command = this.#refusal === null ? this.#advance() : null;
      if (command !== null) {
        // The session may not ask again for a long time.
        if (this.#at === this.#chunk.length) this.#useUp();
        return command;
      }
      if (this.#wantedBytes > 0 || !this.#beginNext()) return null;
    }
  }

  /** False if no further chunk has arrived. */
  #beginNext(): boolean {
    const following = this.#chunks.length === 0 ? undefined : this.#chunks.shift();
    if (following === undefined) return false;
    this.#waitingBytes -= following.length;
    this.#begin(following);
    return true;
  }

  /** Finds the words of the next command without consuming it, and returns its end; -1 unless it is short and lies in one chunk. */
  peek(words: Words): number {
    if (this.#missing > 0 || this.#carried > 0 || !this.authenticated) return -1;
    if (this.#at === this.#chunk.length && !this.#beginNext()) return -1;
    return wholeCommandAt(this.#chunk, this.#at, words);
  }

  /** Where that command starts. */
  get offset(): number {
    return this.#at;
  }

  /** Consumes it. */
  skipTo(end: number): void {
    this.#at = end;
  }

  /** Discards all input, and releases what was reserved for it. */
  close(): void {
    if (this.#refusal === null) this.#refuse('the connection is closed');
  }

  #begin(chunk: Buffer): void {
    this.#chunk = chunk;
    this.#at = 0;
  }

  /** A short argument that the chunk contains completely needs no search, and no view of its length. Null consumes nothing. */
  #wholeArgument(): Buffer | null {
    const length = wholeArgumentAt(this.#chunk, this.#at);
    if (length < 0) return null;
    found.begin(this.#chunk);
    found.add(afterLength, afterLength + length);
    this.#at = afterLength + length + 2;
    return found.viewOf(0);
  }

  /** Returns a command from the current chunk; null at the end of the chunk or after invalid input. */
  #advance(): RespArguments | null {
    for (;;) {
      if (this.#missing === 0) {
        if (this.#carried === 0 && this.#at === this.#chunk.length) return this.#useUp();
        const end = this.peek(found);
        if (end >= 0) {
          this.#at = end;
          return found.views();
        }
        const first = this.#carried > 0 ? this.#carry[0] : this.#chunk[this.#at];
        if (first !== ASTERISK) return this.#inline();
        this.#room = this.room;
        const count = this.#arrayLength();
        if (count === null) return null;
        if (count === 0) return [];
        this.#missing = count;
        // The array from the end of the last command may be an old object by now, and would keep the words until a full collection.
        this.#arguments = [];
      }
      const argument = this.#argument();
      if (argument === null) return null;
      if (!this.#isDiscarding) this.#arguments.push(argument);
      this.#bulkLength = -1;
      this.#missing -= 1;
      if (this.#missing > 0) continue;
      const command = this.#arguments;
      this.#forgetArguments();
      this.#isIncomplete = this.#hasDropped;
      this.#hasDropped = false;
      return command;
    }
  }

  /** There was no room for the current command. */
  get #isDiscarding(): boolean {
    return this.#hasDropped && this.#room !== null;
  }

  #forgetArguments(): void {
    this.#arguments = [];
    this.#frameBytes = 0;
    const hasAsked = this.#reservedBytes + this.#wantedBytes > 0;
    this.#reservedBytes = this.#wantedBytes = 0;
    if (hasAsked) this.#room?.release();
  }

  /** Asks for room for one more argument. Without room, the command is discarded. */
  #reserve(length: number): void {
    if (this.#hasDropped) return;
    const bytes = this.#frameBytes + length;
    const count = this.#arguments.length + 1;
    const isScarce = bytes > SCARCE_COMMAND_BYTES && this.#room?.isShort === true;
    if (this.#reservedBytes === 0) this.#freeBytes = isScarce ? SCARCE_COMMAND_BYTES : FREE_COMMAND_BYTES;
    const lackingBytes = bytes + count * ARGUMENT_ROOM_BYTES - this.#freeBytes - this.#reservedBytes;
    if (lackingBytes <= 0) return;
    if (bytes + count * ARGUMENT_ENCODING_BYTES > COMMAND_BYTES_MAX)
      this.#refuse(`a command takes more than ${COMMAND_BYTES_MAX} bytes`);
    else {
      this.#wantedBytes = lackingBytes + SPARE_ROOM_BYTES;
      this.#obtain();
    }
  }

  /** False while the command has to wait for room. */
  #obtain(): boolean {
    const verdict = this.#room?.reserve(this.#wantedBytes);
    if (verdict === 'wait') return false;
    if (verdict === true) {
      this.#reservedBytes += this.#wantedBytes;
      this.#wantedBytes = 0;
    } else {
      this.#hasDropped = true;
      this.#forgetArguments();
    }
    return true;
  }

  /** Null if the argument is incomplete or invalid. */
  #argument(): Buffer | null {
    if (this.#wantedBytes > 0 && !this.#obtain()) return null;
    if (this.#bulkLength >= 0) return this.#bulk(this.#bulkLength);
    // Reading length and bytes in one step saves a view for each length. It skips the limits, so none of them may be near.
    const hasRoom = this.#room !== null || this.#frameBytes + this.#overheadBytes + WHOLE_BYTES_MAX <= FRAME_BYTES_MAX;
    const whole = hasRoom && this.#carried === 0 && this.authenticated ? this.#wholeArgument() : null;
    if (whole === null) return this.#beginBulk() && this.#wantedBytes === 0 ? this.#bulk(this.#bulkLength) : null;
    if (this.#room) this.#reserve(whole.length);
    if (this.#refusal !== null) return null;
    if (!this.#isDiscarding) this.#frameBytes += whole.length;
    return whole;
  }

  /** Null if the line is incomplete or invalid. */
  #inline(): RespArguments | null {
    const line = this.#line(NEWLINE, 'too big inline request');
    if (line === null) return null;
    const words = splitInline(stripReturn(line));
    if (words === null) return this.#refuse('unbalanced quotes in request');
    if (!this.authenticated && words.length > UNAUTHENTICATED_ARGUMENTS_MAX)
      return this.#refuse('unauthenticated multibulk length');
    return words;
  }

  /** Null if the line is incomplete or invalid. */
  #arrayLength(): number | null {
    const line = this.#line(CARRIAGE_RETURN, 'too big mbulk count string');
    if (line === null) return null;
    const count = parseLength(line);
    if (count === null || count > (this.#room ? COMMAND_BYTES_MAX / ARGUMENT_ENCODING_BYTES : ARGUMENTS_MAX))
      return this.#refuse('invalid multibulk length');
    if (!this.authenticated && count > UNAUTHENTICATED_ARGUMENTS_MAX) return this.#refuse('unauthenticated multibulk length');
    return Math.max(0, count);
  }

  #beginBulk(): boolean {
    const line = this.#line(CARRIAGE_RETURN, 'too big bulk count string');
    if (line === null) return false;
    const first = line[0];
    if (first !== DOLLAR) {
      this.#refuse(`expected '$', got '${first === undefined ? '\r' : String.fromCharCode(first)}'`);
      return false;
    }
    const length = parseLength(line);
    if (length === null || length < 0 || length > DROPPED_BULK_BYTES_MAX) this.#refuse('invalid bulk length');
    else if (!this.authenticated && length > UNAUTHENTICATED_BULK_BYTES_MAX) this.#refuse('unauthenticated bulk length');
    else if (this.#room) {
      this.#bulkLength = length;
      this.#reserve(length);
    } else if (length > BULK_BYTES_MAX) this.#bulkLength = length;
    else if (this.#frameBytes + length + this.#overheadBytes > FRAME_BYTES_MAX)
      this.#refuse(`a command takes more than ${FRAME_BYTES_MAX} bytes`);
    else this.#bulkLength = length;
    return this.#refusal === null;
  }

  /**
   * Returns the bytes before `end`. As in Redis, the byte after a carriage return is skipped without being checked. Null if the
   * line is incomplete or too long.
   */
  #line(end: number, tooLong: string): Buffer | null {
    const trailer = end === CARRIAGE_RETURN ? 2 : 1;
    // Only the last byte of a line that was carried over can be the carriage return.
    if (this.#carried > 0 && trailer === 2 && this.#carry[this.#carried - 1] === end) {
      if (this.#at === this.#chunk.length) return null;
      this.#at += 1;
      return this.#takeCarry().subarray(0, -1);
    }
    const position = this.#chunk.indexOf(end, this.#at);
    const stop = position < 0 ? this.#chunk.length : position;
    const bytesMax = this.authenticated ? INLINE_BYTES_MAX : UNAUTHENTICATED_INLINE_BYTES_MAX;
    if (this.#carried + (stop - this.#at) > bytesMax) return this.#refuse(tooLong);
    if (position >= 0 && position + trailer <= this.#chunk.length) {
      const from = this.#at;
      this.#at = position + trailer;
      if (this.#carried === 0) return this.#chunk.subarray(from, position);
      this.#carryOver(from, position, INLINE_BYTES_MAX);
      return this.#takeCarry();
    }
    this.#carryOver(this.#at, this.#chunk.length, INLINE_BYTES_MAX + 1);
    return this.#useUp();
  }

  /** Returns null until the whole argument has arrived. */
  #drop(length: number): Buffer | null {
    const passing = Math.min(this.#chunk.length - this.#at, length + 2 - this.#droppedBytes);
    this.#at += passing;
    this.#droppedBytes += passing;
    if (this.#droppedBytes < length + 2) return this.#useUp();
    this.#droppedBytes = 0;
    this.#hasDropped = true;
    return EMPTY;
  }

  #bulk(length: number): Buffer | null {
    if (this.#room ? this.#hasDropped : length > BULK_BYTES_MAX) return this.#drop(length);
    const wanted = length + 2;
    const isLong = this.#room !== null && length > SHORT_ARGUMENT_BYTES_MAX;
    const available = this.#chunk.length - this.#at;
    if (this.#reservedBytes > 0 && this.#carry.length === 0 && (isLong || available < wanted)) {
      willAllocate(wanted);
      this.#carry = Buffer.allocUnsafeSlow(wanted);
    }
    if (!isLong && this.#carried === 0 && available >= wanted) {
      const from = this.#at;
      this.#at += wanted;
      this.#frameBytes += length;
      return this.#chunk.subarray(from, from + length);
    }
    const taken = Math.min(available, wanted - this.#carried);
    this.#carryOver(this.#at, this.#at + taken, wanted);
    this.#at += taken;
    if (this.#carried < wanted) return this.#useUp();
    this.#frameBytes += length;
    return this.#takeCarry().subarray(0, length);
  }

  /** Doubles the buffer when it is full, so that copying takes linear time and at most half of the buffer is unused. */
  #carryOver(from: number, to: number, bytesMax: number): void {
    const needed = this.#carried + (to - from);
    if (needed > this.#carry.length) {
      const capacity = Math.min(
        Math.max(needed, bytesMax > needed ? needed * 2 : 0, CARRY_BYTES_MIN),
        Math.max(bytesMax, needed),
      );
      const grown = Buffer.allocUnsafeSlow(capacity);
      this.#carry.copy(grown, 0, 0, this.#carried);
      this.#carry = grown;
    }
    this.#chunk.copy(this.#carry, this.#carried, from, to);
    this.#carried = needed;
  }

  #takeCarry(): Buffer {
    const taken = this.#carry.subarray(0, this.#carried);
    this.#carry = EMPTY;
    this.#carried = 0;
    return taken;
  }

  #useUp(): null {
    this.#chunk = EMPTY;
    this.#at = 0;
    return null;
  }

  #refuse(reason: string): null {
    this.#refusal = `Protocol error: ${reason}`;
    this.#chunks.length = 0;
    this.#waitingBytes = 0;
    this.#forgetArguments();
    this.#takeCarry();
    return this.#useUp();
  }
}

const NEEDS_MORE: Result<null, string> = succeed(null);

function stripReturn(line: Buffer): Buffer {
  return line[line.length - 1] === CARRIAGE_RETURN ? line.subarray(0, -1) : line;
}

/** The decimal number after the first byte; null if it has more than ten digits or isn't in canonical form. */
function parseLength(line: Buffer): number | null {
  const negative = line[1] === 0x2d;
  const start = negative ? 2 : 1;
  const digits = line.length - start;
  if (digits < 1 || digits > 10) return null;
  let value = 0;
  for (let position = start; position < line.length; position += 1) {
    const digit = (line[position] ?? 0) - 0x30;
    if (digit < 0 || digit > 9) return null;
    value = value * 10 + digit;
  }
  const leadingZero = line[start] === 0x30;
  if (leadingZero && (digits > 1 || negative)) return null;
  return negative ? -value : value;
}
