/**
 * Parses the files in which Redis and Valkey save their data, and which they send to new replicas. The input may be split anywhere, and
 * collections are returned in parts, so that memory is needed for only one element, or for one pack of small elements.
 */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { errorMessage } from '../../../base/error-message.ts';
import type { RdbEvent } from './events.ts';
import { MISSING_BYTES, RdbInput } from './input.ts';
import { moduleName, readModuleItem } from './modules.ts';
import { valueReader } from './values.ts';
import type { ValueReader } from './values.ts';

/** Older files end without a checksum. */
const CHECKSUM_SINCE = 5;
const CHECKSUM_BYTES = 8;
const NO_CHECKSUM = Buffer.alloc(CHECKSUM_BYTES);

/** Codes in place of a value's type. */
const SLOT_INFO = 244;
const LIBRARY = 245;
const MODULE_DATA = 247;
const IDLE_TIME = 248;
const FREQUENCY = 249;
const FACT = 250;
const SIZES = 251;
const DEADLINE_MS = 252;
const DEADLINE_S = 253;
const DATABASE = 254;
const END = 255;

type Step = () => RdbEvent | null;

export class RdbParser {
  readonly #input = new RdbInput();
  /** Reads the next piece of the file. It changes the parser only after reading, because it may run again. Null after the end. */
  #step: Step | null = () => this.#signature();
  #version = 0;
  #isValkey = false;
  #deadlineMs: number | null = null;

  /** Number of bytes read so far. */
  get position(): number {
    return this.#input.position;
  }

  get isAtEnd(): boolean {
    return this.#step === null;
  }

  push(chunk: Buffer): void {
    this.#input.push(chunk);
  }

  /** Null if more input is needed, and after the end. @throws MalformedBytesError if the file is damaged or has an unknown format */
  next(): RdbEvent | null {
    try {
      while (this.#step !== null && this.#input.refill()) {
        const event = this.#step();
        this.#input.mark();
        if (event !== null) return event;
      }
    } catch (error) {
      if (error !== MISSING_BYTES) throw this.#located(error);
      this.#input.rewind();
    }
    return null;
  }

  #located(error: unknown): unknown {
    if (!(error instanceof MalformedBytesError || isOutOfRange(error))) return error;
    const reason = errorMessage(error);
    return new MalformedBytesError(`damaged or unknown data after byte ${this.position}: ${reason}`, { cause: error });
  }

  #signature(): null {
    const text = this.#input.raw(9).toString('latin1');
    const [, server, version] = /^(REDIS|VALKEY)(\d+)$/.exec(text) ?? [];
    if (/^(\*\d|#TS:|file )/.test(text))
      throw new MalformedBytesError(
        'this is a part of an AOF; import from the running server, or run BGSAVE there and import dump.rdb',
      );
    if (server === undefined)
      throw new MalformedBytesError('this is not an RDB file: it must begin with REDIS or VALKEY; unpack it if it is compressed');
    this.#isValkey = server === 'VALKEY';
    this.#version = Number(version);
    this.#step = () => this.#entry();
    return null;
  }

  #entry(): RdbEvent | null {
    const input = this.#input;
    const type = input.byte();
    switch (type) {
      case DATABASE:
        return { type: 'database', index: input.length() };
      case FACT:
        return { type: 'fact', name: input.string().toString(), value: input.string().toString() };
      case DEADLINE_MS:
        this.#deadlineMs = input.time();
        return null;
      case DEADLINE_S:
        this.#deadlineMs = input.raw(4).readInt32LE() * 1000;
        return null;
      case LIBRARY:
        return { type: 'library', code: input.string() };
      case MODULE_DATA:
        return this.#moduleData();
      case SIZES:
        input.length();
        input.length();
        return null;
      case SLOT_INFO:
        input.length();
        input.length();
        input.length();
        return null;
      case IDLE_TIME:
        input.length();
        return null;
      case FREQUENCY:
        input.byte();
        return null;
      case END:
        this.#step = () => this.#end();
        return null;
      default:
        return this.#key(type);
    }
  }

  #moduleData(): RdbEvent {
    const module = moduleName(this.#input.number());
    // Whether the module loads the data before or after the keys.
    this.#input.length();
    this.#input.length();
    this.#step = () => {
      while (readModuleItem(this.#input) !== null) this.#input.mark();
      this.#step = () => this.#entry();
      return null;
    };
    return { type: 'module-data', module };
  }

  #key(type: number): RdbEvent {
    const read = valueReader(type, { isValkey: this.#isValkey });
    const key = this.#input.string();
    const deadlineMs = this.#deadlineMs;
    this.#deadlineMs = null;
    this.#step = () => this.#value(read);
    return { type: 'key', key, deadlineMs };
  }

  #value(read: ValueReader): RdbEvent {
    const part = read(this.#input);
    if (part !== null) return { type: 'part', part };
    this.#step = () => this.#entry();
    return { type: 'key-end' };
  }

  #end(): RdbEvent {
    if (this.#version < CHECKSUM_SINCE) {
      this.#step = null;
      return { type: 'end', hasChecksum: false };
    }
    const expected = this.#input.checksum();
    const stored = this.#input.raw(CHECKSUM_BYTES);
    const hasChecksum = !stored.equals(NO_CHECKSUM);
    if (hasChecksum && !stored.equals(expected)) throw new MalformedBytesError('the checksum does not match the data');
    this.#step = null;
    return { type: 'end', hasChecksum };
  }
}

/** Buffer methods throw this error if an offset is out of range. */
export function isOutOfRange(error: unknown): boolean {
  if (typeof error !== 'object' || error === null || !('code' in error)) return false;
  return error.code === 'ERR_OUT_OF_RANGE' || error.code === 'ERR_BUFFER_OUT_OF_BOUNDS';
}
