/** What all pages have in common (docs/how-it-works/pages.md). The file stores them as they are in memory, in little-endian order. */
import { crc32 } from 'node:zlib';

export const PAGE_BYTES = 4096;

/** No page has this number, so a reference with it refers to nothing. */
export const NO_PAGE = 0;

/** Every page begins with its checksum, its number and its stamp. They are filled in when it is written. */
export const SEAL_BYTES = 16;
const NUMBER_AT = 4;
const STAMP_AT = 8;

/** A page that refers to others continues with its kind. */
export const KIND_AT = SEAL_BYTES;
export const KIND = { leaf: 1, branch: 2, index: 3 } as const;

/** A page, and the one content of it that is meant. */
export interface Reference {
  readonly number: number;
  readonly stamp: number;
}

export const NO_REFERENCE: Reference = { number: NO_PAGE, stamp: 0 };

/** The number in four bytes, and the stamp in seven. */
export const REFERENCE_BYTES = 11;

const TWO_TO_32 = 2 ** 32;

export function numberAt(bytes: Buffer, at: number): number {
  return ((bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8) | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)) >>> 0;
}

export function stampAt(bytes: Buffer, at: number): number {
  const high = (bytes[at + 8] ?? 0) | ((bytes[at + 9] ?? 0) << 8) | ((bytes[at + 10] ?? 0) << 16);
  return high * TWO_TO_32 + numberAt(bytes, at + 4);
}

export function referenceAt(bytes: Buffer, at: number): Reference {
  return { number: numberAt(bytes, at), stamp: stampAt(bytes, at) };
}

export function writeNumber(bytes: Buffer, at: number, value: number): number {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
  return at + 4;
}

/** Returns where the reference ends. */
export function writeReference(bytes: Buffer, at: number, number: number, stamp: number): number {
  const high = Math.floor(stamp / TWO_TO_32);
  writeNumber(bytes, writeNumber(bytes, at, number), stamp >>> 0);
  bytes[at + 8] = high;
  bytes[at + 9] = high >>> 8;
  bytes[at + 10] = high >>> 16;
  return at + REFERENCE_BYTES;
}

/** A page with an odd stamp refers to no others, so it can be freed without being read. */
export function isBare(stamp: number): boolean {
  return (stamp & 1) === 1;
}

/** @param page exactly one page */
export function seal(page: Buffer, number: number, stamp: number): void {
  page.writeUInt32LE(number, NUMBER_AT);
  page.writeDoubleLE(stamp, STAMP_AT);
  page.writeUInt32LE(crc32(page.subarray(NUMBER_AT)), 0);
}

/** Null if these bytes are the page that is meant (rule S32). */
export function damageOf(page: Buffer, number: number, stamp: number): string | null {
  return ownDamageOf(page, number) ?? (page.readDoubleLE(STAMP_AT) === stamp ? null : 'it holds another version');
}

export function stampOf(page: Buffer): number {
  return page.readDoubleLE(STAMP_AT);
}

/** Whether the number has been given to a later page. */
export function holdsLaterVersion(page: Buffer, number: number, stamp: number): boolean {
  return ownDamageOf(page, number) === null && page.readDoubleLE(STAMP_AT) > stamp;
}

function ownDamageOf(page: Buffer, number: number): string | null {
  if (page.readUInt32LE(0) !== crc32(page.subarray(NUMBER_AT))) return 'its checksum does not match';
  return page.readUInt32LE(NUMBER_AT) === number ? null : `it holds page ${page.readUInt32LE(NUMBER_AT)}`;
}

/** The number of a page has 32 bits. */
export const FILE_BYTES_MAX = 2 ** 32 * PAGE_BYTES;
