/** Converts the CBOR (RFC 8949) that Redis 8.8 stores for a JSON document to text. Arrays of numbers may be typed arrays (RFC 8746). */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { arrayText, floatText, objectText } from '../../../storage/keyspace/json/text.ts';
import { JSON_DEPTH_MAX } from '../../../storage/keyspace/limits.ts';

const [UNSIGNED, NEGATIVE, BYTES, TEXT, ARRAY, MAP, TAG] = [0, 1, 2, 3, 4, 5, 6];
const CONSTANTS: Readonly<Record<number, string>> = { 0xf4: 'false', 0xf5: 'true', 0xf6: 'null' };

type NumberFormat = readonly [size: number, read: (bytes: Buffer, at: number) => string];

const FLOATS: Readonly<Record<number, NumberFormat>> = {
  0xf9: [2, (bytes, at) => finiteText(halfOf(bytes.readUInt16BE(at)))],
  0xfa: [4, (bytes, at) => finiteText(bytes.readFloatBE(at))],
  0xfb: [8, (bytes, at) => finiteText(bytes.readDoubleBE(at))],
};

/** By tag. The last one is RedisJSON's own, for the upper half of 32-bit floats. */
const TYPED_ARRAYS: Readonly<Record<number, NumberFormat>> = {
  64: [1, (bytes, at) => String(bytes.readUInt8(at))],
  69: [2, (bytes, at) => String(bytes.readUInt16LE(at))],
  70: [4, (bytes, at) => String(bytes.readUInt32LE(at))],
  71: [8, (bytes, at) => String(bytes.readBigUInt64LE(at))],
  72: [1, (bytes, at) => String(bytes.readInt8(at))],
  77: [2, (bytes, at) => String(bytes.readInt16LE(at))],
  78: [4, (bytes, at) => String(bytes.readInt32LE(at))],
  79: [8, (bytes, at) => String(bytes.readBigInt64LE(at))],
  84: [2, (bytes, at) => finiteText(halfOf(bytes.readUInt16LE(at)))],
  85: [4, (bytes, at) => finiteText(bytes.readFloatLE(at))],
  86: [8, (bytes, at) => finiteText(bytes.readDoubleLE(at))],
  0x10000: [2, (bytes, at) => finiteText(Buffer.concat([Buffer.alloc(2), bytes.subarray(at, at + 2)]).readFloatLE())],
};

export function finiteText(value: number): string {
  return Number.isFinite(value) ? floatText(value) : 'null';
}

function halfOf(bits: number): number {
  const [sign, exponent, fraction] = [bits >> 15 === 0 ? 1 : -1, (bits >> 10) & 31, bits & 1023];
  if (exponent === 31) return NaN;
  return sign * (exponent === 0 ? fraction * 2 ** -24 : (1024 + fraction) * 2 ** (exponent - 25));
}

function check(isValid: boolean): asserts isValid {
  if (!isValid) throw new MalformedBytesError('a JSON document has invalid CBOR');
}

/** One character for each byte. @throws MalformedBytesError */
export function textOfCbor(bytes: Buffer): string {
  let at = 0;
  const take = (length: number | bigint): Buffer => {
    check(length <= bytes.length - at);
    return bytes.subarray(at, (at += Number(length)));
  };
  const argumentOf = (first: number): bigint => {
    const short = first & 31;
    check(short < 28);
    return short < 24 ? BigInt(short) : take(2 ** (short - 24)).reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  };
  const stringOf = (major: number): Buffer => {
    const first = take(1).readUInt8();
    check(first >> 5 === major);
    return take(argumentOf(first));
  };
  const item = (depth: number): string => {
    const first = take(1).readUInt8();
    const [major, constant, float] = [first >> 5, CONSTANTS[first], FLOATS[first]];
    if (constant !== undefined) return constant;
    if (float) return float[1](take(float[0]), 0);
    const argument = argumentOf(first);
    if (major === UNSIGNED || major === NEGATIVE) return String(major === UNSIGNED ? argument : -1n - argument);
    if (major === TEXT) return JSON.stringify(take(argument).toString('latin1'));
    if (major === TAG) return typedArray(TYPED_ARRAYS[Number(argument)], stringOf(BYTES));
    check((major === ARRAY || major === MAP) && argument <= bytes.length - at && depth < JSON_DEPTH_MAX);
    const count = { length: Number(argument) };
    if (major === ARRAY) return arrayText(Array.from(count, () => item(depth + 1)));
    return objectText(Array.from(count, () => [JSON.stringify(stringOf(TEXT).toString('latin1')), item(depth + 1)] as const));
  };
  const text = item(0);
  check(at === bytes.length);
  return text;
}

function typedArray(format: NumberFormat | undefined, bytes: Buffer): string {
  check(format !== undefined && bytes.length % format[0] === 0);
  const [size, read] = format;
  return arrayText(Array.from({ length: bytes.length / size }, (_, index) => read(bytes, index * size)));
}
