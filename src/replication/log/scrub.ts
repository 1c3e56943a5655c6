/**
 * Slowly reads a full segment again to check that it is unchanged. This finds damage while the other members' copies are still
 * intact, instead of only at the next start (rule S11).
 */
import { readBatch } from './batch.ts';
import { DiskError } from './disk.ts';
import type { Disk } from './disk.ts';
import { readSegmentHeader, SEGMENT_HEADER_BYTES } from './segment.ts';
import type { SegmentHeader } from './segment.ts';
import type { ColdSegment } from './types.ts';

/** Data is read in pieces of this size, each at the given pace. */
export const SCRUB_PIECE_BYTES = 64 * 1024;

/** Waits until this many bytes may be read. */
export type Throttle = (bytes: number) => Promise<void>;

/** A file that was deleted keeps its space while it is open, so its check ends at once, with a DiskError. */
export function whileNeeded(throttle: Throttle, isNeeded: () => boolean): Throttle {
  return async (bytes) => {
    if (isNeeded()) await throttle(bytes);
    if (!isNeeded()) throw new DiskError('ENOENT', 'the file was replaced during its check');
  };
}

/** Returns null if the segment is intact; otherwise what is wrong with it. @throws DiskError if it cannot be opened */
export async function scrubSegment(
  disk: Disk,
  { path, fileBytes, lastBatch }: ColdSegment,
  levels: { readonly min: number; readonly max: number },
  throttle: Throttle,
): Promise<string | null> {
  const file = await disk.open(path);
  const bytes = Buffer.allocUnsafe(fileBytes);
  let header: SegmentHeader | null = null;
  let [end, batches] = [SEGMENT_HEADER_BYTES, 0];
  try {
    for (let at = 0; at < fileBytes; at += SCRUB_PIECE_BYTES) {
      const length = Math.min(SCRUB_PIECE_BYTES, fileBytes - at);
      await throttle(length);
      const piece = await file.read(at, length);
      if (piece.length < length) return `the file is truncated to ${at + piece.length} of ${fileBytes} bytes`;
      piece.copy(bytes, at);
      const loaded = bytes.subarray(0, at + length);
      if (header === null) {
        const reading = readSegmentHeader(loaded, levels);
        if (reading.type === 'damaged') return reading.message;
        if (reading.type === 'unknown-format') return `unsupported segment format ${reading.featureLevel}`;
        header = reading.header;
      }
      // Each batch is checked as soon as it is complete. Checking a whole segment at once would block the member for 60 ms.
      for (; ; batches += 1) {
        const reading = readBatch(loaded, end, header.salt);
        if (reading.type !== 'batch' || reading.header.sequence !== header.follows + batches + 1) break;
        end = reading.end;
      }
    }
  } catch (error) {
    if (error instanceof DiskError) return `${path} cannot be read: ${error.message}`;
    throw error;
  } finally {
    await file.close();
  }
  const read = (header?.follows ?? 0) + batches;
  if (read < lastBatch) return `batch ${read + 1} of ${lastBatch} is damaged, at byte ${end}`;
  return isZeros(bytes.subarray(end)) ? null : `unexpected data after the last batch, at byte ${end}`;
}

/** Compares the bytes with themselves, shifted by one, which is much faster than a loop. */
function isZeros(bytes: Buffer): boolean {
  return bytes.length === 0 || (bytes[0] === 0 && bytes.subarray(1).equals(bytes.subarray(0, -1)));
}
