import { expect, test } from '@jest/globals';
import { Crc64 } from '../../../../../src/interfaces/redis/rdb/crc64.ts';

function checksumOf(bytes: Buffer, pieceBytes: number): string {
  const crc = new Crc64();
  for (let at = 0; at < bytes.length; at += pieceBytes) crc.update(bytes.subarray(at, at + pieceBytes));
  return crc.digest().readBigUInt64LE().toString(16);
}

test('the checksum of "123456789" is the check value of CRC-64/Jones as Redis uses it', () => {
  expect(checksumOf(Buffer.from('123456789'), 9)).toBe('e9c6d914c4b8d9ca');
});

test.each([7, 8, 9, 1000, 20_000])('pieces of %i bytes have the same checksum as single bytes', (pieceBytes) => {
  const bytes = Buffer.from(Array.from({ length: 20_000 }, (_, at) => Math.imul(at, 0x9e3779b1) >>> 24));
  expect(checksumOf(bytes, pieceBytes)).toBe(checksumOf(bytes, 1));
});
