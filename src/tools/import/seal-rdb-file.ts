/** An export only knows its RDB version at the end, and the checksum covers that version. */
import type { FileHandle } from 'node:fs/promises';
import { Crc64 } from '../../interfaces/redis/rdb/crc64.ts';
import { PIECE_BYTES } from '../../interfaces/redis/rdb/output.ts';

export const SIGNATURE_BYTES = 9;
export const CHECKSUM_BYTES = 8;

/** Replaces the signature of a file that has no checksum yet, and appends the checksum. */
export async function sealRdbFile(file: FileHandle, signature: Buffer): Promise<void> {
  const [checksum, buffer] = [new Crc64(), Buffer.alloc(PIECE_BYTES)];
  await writeAt(file, signature, 0);
  let position = 0;
  for (let bytesRead = 1; bytesRead > 0; position += bytesRead) {
    ({ bytesRead } = await file.read({ buffer, position }));
    checksum.update(buffer.subarray(0, bytesRead));
  }
  await writeAt(file, checksum.digest(), position);
}

async function writeAt(file: FileHandle, bytes: Buffer, position: number): Promise<void> {
  for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at, bytes.length - at, position + at)).bytesWritten;
}
