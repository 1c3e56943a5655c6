/**
 * XXH3 with 64 bits, no seed and the default secret, from the specification of xxHash. Commands can't wait, and the library that the S3
 * interface uses only starts asynchronously.
 */
import { LargeValue, valueBytes } from '../../../storage/keyspace/values/value.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';

const SECRET = Buffer.from(
  'b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671fcb79e64eccc0e578825ad07dccff7221' +
    'b8084674f743248ee03590e6813a264c3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8' +
    'a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364eac5ac8334d3ebc3c581a0fffa1363eb' +
    '170ddd51b7f0da49d316552629d4689e2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e',
  'hex',
);
const [PRIME32_1, PRIME32_2, PRIME32_3] = [0x9e3779b1n, 0x85ebca77n, 0xc2b2ae3dn];
const [PRIME64_1, PRIME64_2, PRIME64_3] = [0x9e3779b185ebca87n, 0xc2b2ae3d27d4eb4fn, 0x165667b19e3779f9n];
const [PRIME64_4, PRIME64_5] = [0x85ebca77c2b2ae63n, 0x27d4eb2f165667c5n];
const [MIX_1, MIX_2] = [0x165667919e3779f9n, 0x9fb21c651e98df25n];
const STRIPE_BYTES = 64;
const BLOCK_STRIPES = 16;
/** A long value is read in parts of this length, which hold whole stripes. */
const PART_BYTES = 64 * 1024;

const secretView = new DataView(SECRET.buffer, SECRET.byteOffset, SECRET.length);
const secret = (at: number): bigint => secretView.getBigUint64(at, true);
const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);
const shifted = (value: bigint, bits: bigint): bigint => value ^ (value >> bits);
const rotated = (value: bigint, bits: bigint): bigint => wrap(value << bits) | (value >> (64n - bits));
const folded = (product: bigint): bigint => wrap(product) ^ (product >> 64n);
const avalanche = (value: bigint): bigint => shifted(wrap(shifted(wrap(value), 37n) * MIX_1), 32n);
const avalanche64 = (value: bigint): bigint =>
  shifted(wrap(shifted(wrap(shifted(value, 33n) * PRIME64_2), 29n) * PRIME64_3), 32n);

/** 16 lower-case hex digits. */
export function xxh3(value: StringValue): string {
  const hash = value.length > 240 ? longHash(value) : (value.length > 16 ? mediumHash : shortHash)(valueBytes(value));
  return hash.toString(16).padStart(16, '0');
}

function shortHash(bytes: Buffer): bigint {
  const { length } = bytes;
  if (length === 0) return avalanche64(secret(56) ^ secret(64));
  if (length <= 3) {
    const combined =
      (bytes.readUInt8(0) << 16) | (bytes.readUInt8(length >> 1) << 24) | bytes.readUInt8(length - 1) | (length << 8);
    return avalanche64(BigInt((combined ^ SECRET.readUInt32LE(0) ^ SECRET.readUInt32LE(4)) >>> 0));
  }
  if (length <= 8) {
    const keyed = ((BigInt(bytes.readUInt32LE(0)) << 32n) + BigInt(bytes.readUInt32LE(length - 4))) ^ secret(8) ^ secret(16);
    const mixed = wrap((keyed ^ rotated(keyed, 49n) ^ rotated(keyed, 24n)) * MIX_2);
    return shifted(wrap((mixed ^ ((mixed >> 35n) + BigInt(length))) * MIX_2), 28n);
  }
  const low = bytes.readBigUInt64LE(0) ^ secret(24) ^ secret(32);
  const high = bytes.readBigUInt64LE(length - 8) ^ secret(40) ^ secret(48);
  const swapped = Buffer.allocUnsafe(8);
  swapped.writeBigUInt64LE(low);
  return avalanche(BigInt(length) + swapped.readBigUInt64BE() + high + folded(low * high));
}

function mediumHash(bytes: Buffer): bigint {
  const { length } = bytes;
  const mix = (at: number, secretAt: number): bigint =>
    folded((bytes.readBigUInt64LE(at) ^ secret(secretAt)) * (bytes.readBigUInt64LE(at + 8) ^ secret(secretAt + 8)));
  let sum = BigInt(length) * PRIME64_1;
  if (length <= 128) {
    for (let at = 0; 2 * at < length; at += 16) sum += mix(at, 2 * at) + mix(length - 16 - at, 2 * at + 16);
    return avalanche(sum);
  }
  for (let at = 0; at < 128; at += 16) sum += mix(at, at);
  sum = avalanche(sum);
  for (let at = 128; at + 16 <= length; at += 16) sum += mix(at, at - 128 + 3);
  return avalanche(sum + mix(length - 16, 119));
}

function partAt(value: StringValue, start: number): DataView {
  const end = Math.min(start + PART_BYTES, value.length);
  const part = value instanceof LargeValue ? value.peek(start, end) : value.subarray(start, end);
  return new DataView(part.buffer, part.byteOffset, part.length);
}

function longHash(bytes: StringValue): bigint {
  let input = partAt(bytes, 0);
  const lanes = BigUint64Array.of(PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1);
  const lane = (at: number): bigint => lanes[at] ?? 0n;
  const addStripe = (start: number, secretAt: number): void => {
    for (let at = 0; at < 8; at += 1) {
      const value = input.getBigUint64(start + 8 * at, true);
      const keyed = value ^ secret(secretAt + 8 * at);
      lanes[at ^ 1] = wrap(lane(at ^ 1) + value);
      lanes[at] = wrap(lane(at) + (keyed & 0xffffffffn) * (keyed >> 32n));
    }
  };
  for (let stripe = 0; (stripe + 1) * STRIPE_BYTES < bytes.length; stripe += 1) {
    const start = stripe * STRIPE_BYTES;
    if (start > 0 && start % PART_BYTES === 0) input = partAt(bytes, start);
    addStripe(start % PART_BYTES, 8 * (stripe % BLOCK_STRIPES));
    if ((stripe + 1) % BLOCK_STRIPES !== 0) continue;
    for (let at = 0; at < 8; at += 1) lanes[at] = wrap((shifted(lane(at), 47n) ^ secret(128 + 8 * at)) * PRIME32_1);
  }
  input = partAt(bytes, bytes.length - STRIPE_BYTES);
  addStripe(0, 121);
  let sum = BigInt(bytes.length) * PRIME64_1;
  for (let at = 0; at < 8; at += 2) sum += folded((lane(at) ^ secret(11 + 8 * at)) * (lane(at + 1) ^ secret(19 + 8 * at)));
  return avalanche(sum);
}
