/** Reads the entries of a segment in small pieces, so that neither the memory nor the event loop has to take a whole one. */
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import { freeMemory } from '../../base/free-memory.ts';
import type { Entry } from '../consensus/core.ts';
import { readBatch } from './batch.ts';
import type { LogRecord } from './batch.ts';
import { DiskError } from './disk.ts';
import type { Disk } from './disk.ts';
import { readSegmentHeader, SEGMENT_HEADER_BYTES } from './segment.ts';

/** Batches are read in spans of about this size. */
export const SPAN_BYTES = 512 * 1024;

/** Consecutive batches. */
export interface Span {
  readonly start: number;
  end: number;
  lowestIndex: number;
  highestIndex: number;
}

export interface SpannedSegment {
  readonly salt: Buffer;
  readonly spans: Span[];
}

const entriesOf = (records: readonly LogRecord[]): readonly Entry[] =>
  records.flatMap((record) => (record.type === 'entries' ? record.entries : []));

async function readPiece(disk: Disk, path: string, start: number, length: number): Promise<Buffer> {
  const file = await disk.open(path);
  try {
    return await file.read(start, length);
  } finally {
    await file.close();
  }
}

/** For each index, the last entry that was written. @throws DiskError, also for damage */
export async function entriesIn(disk: Disk, path: string, salt: Buffer, { start, end }: Span): Promise<Map<number, Entry>> {
  const bytes = await readPiece(disk, path, start, end - start);
  const entries = new Map<number, Entry>();
  for (let offset = 0; offset < end - start;) {
    const batch = readBatch(bytes, offset, salt);
    if (batch.type !== 'batch') throw new DiskError('EIO', `${path} is damaged at byte ${start + offset}`);
    for (const entry of entriesOf(batch.records)) entries.set(entry.index, entry);
    offset = batch.end;
  }
  freeMemory(bytes);
  return entries;
}

/** Finds the spans of a segment that an earlier process has written, up to the first damage. @throws DiskError */
export async function scanSpans(disk: Disk, path: string, endMax: number): Promise<SpannedSegment> {
  const levels = { min: FEATURE_LEVEL_MIN, max: FEATURE_LEVEL_MAX };
  const reading = readSegmentHeader(await readPiece(disk, path, 0, SEGMENT_HEADER_BYTES), levels);
  if (reading.type !== 'header') throw new DiskError('EIO', `the header of ${path} is damaged`);
  const [{ salt }, spans] = [reading.header, new Array<Span>()];
  for (let [start, length] = [SEGMENT_HEADER_BYTES, SPAN_BYTES]; start < endMax;) {
    const bytes = await readPiece(disk, path, start, Math.min(length, endMax - start));
    const span = { start, end: start, lowestIndex: Number.POSITIVE_INFINITY, highestIndex: 0 };
    let batch = readBatch(bytes, 0, salt);
    for (; batch.type === 'batch'; batch = readBatch(bytes, batch.end, salt)) {
      span.end = start + batch.end;
      for (const { index } of entriesOf(batch.records)) {
        span.lowestIndex = Math.min(span.lowestIndex, index);
        span.highestIndex = Math.max(span.highestIndex, index);
      }
    }
    freeMemory(bytes);
    if (span.highestIndex > 0) spans.push(span);
    if (span.end > start) [start, length] = [span.end, SPAN_BYTES];
    // The batch may be longer than what was read.
    else if (batch.type === 'torn-body' && start + length < endMax) length *= 2;
    else break;
  }
  return { salt, spans };
}
