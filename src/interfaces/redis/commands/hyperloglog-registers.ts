/**
 * HyperLogLog estimates how many different elements were added, in at most 12 KiB. The bytes are those of Redis: a header of 16 bytes,
 * then 16,384 registers of 6 bits (dense), or runs of equal registers (sparse).
 */
import { assert } from '../../../base/assert.ts';

const REGISTERS = 16_384;
const REGISTER_BITS = 6;
const HEADER_BYTES = 16;
export const DENSE_BYTES = HEADER_BYTES + (REGISTERS * REGISTER_BITS) / 8;
/** The default of `hll-sparse-max-bytes`. */
const SPARSE_BYTES_MAX = 3000;
const SPARSE_VALUE_MAX = 32;
const DENSE = 0;
const SPARSE = 1;
const ENCODING_AT = 4;
/** The header can contain a cached result. The highest bit of its last byte marks the result as outdated. */
const OUTDATED_AT = 15;
const OUTDATED = 0x80;

export type Registers = Uint8Array;

export function noRegisters(): Registers {
  return new Uint8Array(REGISTERS);
}

/** Returns whether the value has the header of a HyperLogLog. */
export function isHyperLogLog(bytes: Buffer): boolean {
  if (bytes.length < HEADER_BYTES || bytes.toString('latin1', 0, 4) !== 'HYLL') return false;
  const encoding = bytes[ENCODING_AT];
  return encoding === SPARSE || (encoding === DENSE && bytes.length === DENSE_BYTES);
}

export function isDense(bytes: Buffer): boolean {
  return bytes[ENCODING_AT] === DENSE;
}

/** Null if the runs don't add up to the number of registers. */
export function readRegisters(bytes: Buffer): Registers | null {
  return isDense(bytes) ? readDense(bytes) : readSparse(bytes);
}

/** Three bytes of the dense form hold four registers. */
function fourAt(bytes: Buffer, at: number): number {
  return (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16);
}

function readDense(bytes: Buffer): Registers {
  const registers = noRegisters();
  for (let at = 0, from = HEADER_BYTES; at < REGISTERS; at += 4, from += 3) {
    const four = fourAt(bytes, from);
    for (let part = 0; part < 4; part += 1) registers[at + part] = (four >>> (part * REGISTER_BITS)) & 63;
  }
  return registers;
}

function readSparse(bytes: Buffer): Registers | null {
  const registers = noRegisters();
  const isValid = forEachRun(bytes, (value, start, end) => {
    for (let at = start; at < end; at += 1) registers[at] = value;
  });
  return isValid ? registers : null;
}

/** Visits the runs of the sparse form whose value isn't 0. Returns whether all runs add up to the number of registers. */
function forEachRun(bytes: Buffer, visit: (value: number, start: number, end: number) => void): boolean {
  let next = 0;
  for (let at = HEADER_BYTES; at < bytes.length; at += 1) {
    const byte = bytes[at] ?? 0;
    if (byte < 0x40) next += byte + 1;
    else if (byte < 0x80) {
      at += 1;
      next += (((byte & 0x3f) << 8) | (bytes[at] ?? 0)) + 1;
    } else {
      const end = next + (byte & 3) + 1;
      if (end > REGISTERS) return false;
      visit(((byte >>> 2) & 31) + 1, next, end);
      next = end;
    }
  }
  return next === REGISTERS;
}

/** @param before the value whose header is kept, if there is one */
export function writeRegisters(registers: Registers, before: Buffer | null, mustBeDense = false): Buffer {
  const body = (mustBeDense ? null : sparseBody(registers)) ?? denseBody(registers);
  const header = Buffer.alloc(HEADER_BYTES);
  header.write('HYLL', 'latin1');
  before?.copy(header, 0, 0, HEADER_BYTES);
  header[ENCODING_AT] = body.length === DENSE_BYTES - HEADER_BYTES ? DENSE : SPARSE;
  header[OUTDATED_AT] = (header[OUTDATED_AT] ?? 0) | OUTDATED;
  return Buffer.concat([header, body]);
}

/** Null if the sparse form would be too long, or can't hold a register. */
function sparseBody(registers: Registers): Buffer | null {
  const body: number[] = [];
  for (let at = 0; at < REGISTERS;) {
    const value = registers[at] ?? 0;
    let end = at + 1;
    while (end < REGISTERS && registers[end] === value) end += 1;
    const length = end - at;
    at = end;
    if (value > SPARSE_VALUE_MAX) return null;
    if (value > 0) {
      for (let left = length; left > 0; left -= 4) body.push(0x80 | ((value - 1) << 2) | (Math.min(left, 4) - 1));
    } else if (length > 64) body.push(0x40 | ((length - 1) >>> 8), (length - 1) & 0xff);
    else body.push(length - 1);
    if (body.length + HEADER_BYTES > SPARSE_BYTES_MAX) return null;
  }
  return Buffer.from(body);
}

function denseBody(registers: Registers): Buffer {
  const body = Buffer.alloc(DENSE_BYTES - HEADER_BYTES);
  for (let at = 0, to = 0; at < REGISTERS; at += 4, to += 3) {
    let four = 0;
    for (let part = 0; part < 4; part += 1) four |= (registers[at + part] ?? 0) << (part * REGISTER_BITS);
    body.writeUIntLE(four, to, 3);
  }
  return body;
}

/** The register that an element belongs to, and the value that it raises that register to. */
function observe(element: Buffer): { readonly register: number; readonly value: number } {
  const { low, high } = murmur64(element);
  const register = low & (REGISTERS - 1);
  // The number of zeros after the bits that choose the register, plus one.
  const rest = (low >>> 14) | (high << 18);
  const zeros = rest === 0 ? 32 + trailingZeros((high >>> 14) | (1 << 18)) : trailingZeros(rest);
  return { register, value: zeros + 1 };
}

/** Returns whether a register has changed, and so has the estimate. */
export function addElement(registers: Registers, element: Buffer): boolean {
  const { register, value } = observe(element);
  if ((registers[register] ?? 0) >= value) return false;
  registers[register] = value;
  return true;
}

/** Adds elements to a copy of the dense form, without decoding the other registers. Returns the same buffer if nothing changes. */
export function denseWith(before: Buffer, elements: readonly Buffer[]): Buffer {
  let bytes = before;
  for (const element of elements) {
    const { register, value } = observe(element);
    const [at, shift] = [HEADER_BYTES + 3 * (register >>> 2), (register & 3) * REGISTER_BITS];
    const four = fourAt(bytes, at);
    if (((four >>> shift) & 63) >= value) continue;
    if (bytes === before) bytes = Buffer.from(before);
    bytes.writeUIntLE((four & ~(63 << shift)) | (value << shift), at, 3);
    bytes[OUTDATED_AT] = (bytes[OUTDATED_AT] ?? 0) | OUTDATED;
  }
  return bytes;
}

function trailingZeros(bits: number): number {
  assert(bits !== 0, 'a bit is set');
  return 31 - Math.clz32(bits & -bits);
}

export function mergeRegisters(into: Registers, from: Registers): void {
  for (let at = 0; at < REGISTERS; at += 1) into[at] = Math.max(into[at] ?? 0, from[at] ?? 0);
}

const LARGEST = 50;
const ALPHA = 0.7213475204444817;

/** How many registers have each value. All estimates share it, because allocating it takes longer than counting a small sketch. */
const counts = new Int32Array(64);

function count(value: number, registers: number): void {
  counts[value] = (counts[value] ?? 0) + registers;
}

function countRun(value: number, start: number, end: number): void {
  count(value, end - start);
  count(0, start - end);
}

export function estimate(registers: Registers): number {
  counts.fill(0);
  for (let at = 0; at < REGISTERS; at += 1) count(registers[at] ?? 0, 1);
  return estimateOfCounts();
}

/** Like `estimate`, straight from the stored bytes. Returns null if they are corrupted. */
export function estimateStored(bytes: Buffer): number | null {
  counts.fill(0);
  if (!isDense(bytes)) {
    count(0, REGISTERS);
    return forEachRun(bytes, countRun) ? estimateOfCounts() : null;
  }
  for (let at = HEADER_BYTES; at < DENSE_BYTES; at += 3) {
    const four = fourAt(bytes, at);
    for (let part = 0; part < 4; part += 1) count((four >>> (part * REGISTER_BITS)) & 63, 1);
  }
  return estimateOfCounts();
}

/** As in "New cardinality estimation algorithms for HyperLogLog sketches" by Otmar Ertl. */
function estimateOfCounts(): number {
  let z = REGISTERS * tau((REGISTERS - (counts[LARGEST + 1] ?? 0)) / REGISTERS);
  for (let value = LARGEST; value >= 1; value -= 1) z = (z + (counts[value] ?? 0)) / 2;
  z += REGISTERS * sigma((counts[0] ?? 0) / REGISTERS);
  return Math.round((ALPHA * REGISTERS * REGISTERS) / z);
}

function tau(share: number): number {
  if (share === 0 || share === 1) return 0;
  let [x, y, z, before] = [share, 1, 1 - share, NaN];
  while (z !== before) {
    x = Math.sqrt(x);
    before = z;
    y /= 2;
    z -= (1 - x) * (1 - x) * y;
  }
  return z / 3;
}

function sigma(share: number): number {
  if (share === 1) return Infinity;
  let [x, y, z, before] = [share, 1, share, NaN];
  while (z !== before) {
    x *= x;
    before = z;
    z += x * y;
    y *= 2;
  }
  return z;
}

interface Long {
  readonly high: number;
  readonly low: number;
}

const FACTOR_HIGH = 0xc6a4a793;
const FACTOR_LOW = 0x5bd1e995;
const SEED_LOW = 0xadc83b19;
const WORD = 2 ** 32;

/** Multiplies by the factor of MurmurHash, modulo 2^64. */
function times({ high, low }: Long): Long {
  const first = low * (FACTOR_LOW & 0xffff);
  const second = low * (FACTOR_LOW >>> 16);
  const sum = (first % WORD) + (second % 65_536) * 65_536;
  const carried = Math.floor(first / WORD) + Math.floor(second / 65_536) + Math.floor(sum / WORD);
  return {
    high: ((carried % WORD) + Math.imul(low, FACTOR_HIGH) + Math.imul(high, FACTOR_LOW)) >>> 0,
    low: sum % WORD,
  };
}

/** x ^ (x >>> 47) */
function mixed({ high, low }: Long): Long {
  return { high, low: (low ^ (high >>> 15)) >>> 0 };
}

function xor(left: Long, right: Long): Long {
  return { high: (left.high ^ right.high) >>> 0, low: (left.low ^ right.low) >>> 0 };
}

/** MurmurHash64A. */
function murmur64(bytes: Buffer): Long {
  const whole = bytes.length - (bytes.length % 8);
  let hash = xor({ high: 0, low: SEED_LOW }, times({ high: 0, low: bytes.length }));
  for (let at = 0; at < whole; at += 8) {
    const word = { high: bytes.readUInt32LE(at + 4), low: bytes.readUInt32LE(at) };
    hash = times(xor(hash, times(mixed(times(word)))));
  }
  if (whole < bytes.length) {
    const rest = Buffer.alloc(8);
    bytes.copy(rest, 0, whole);
    hash = times(xor(hash, { high: rest.readUInt32LE(4), low: rest.readUInt32LE(0) }));
  }
  return mixed(times(mixed(hash)));
}
