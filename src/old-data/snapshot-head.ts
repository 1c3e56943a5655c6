/** What this version would have written instead of the snapshot of an earlier release. Only the head differs. */
import { ACTIVE_LEVEL_MIN } from '../base/build.ts';
import { LENGTH_BYTES } from '../storage/keyspace/snapshot/chunks.ts';
import {
  FORMAT_WITHOUT_LINK,
  HEADER_BYTES,
  LEVEL_OFFSET,
  LINK_BYTES,
  STATE_FORMAT_VERSION,
} from '../storage/keyspace/snapshot/head.ts';

/** For comparing a stored state with one that was encoded again. A chunk is valid for as long as it was before. */
export async function* withCurrentHead(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, undefined> {
  let start: Buffer[] | null = [];
  /** How many bytes come before the missing link. */
  let untilLink = Infinity;
  for await (let chunk of chunks) {
    if (start) {
      chunk = Buffer.concat([...start, chunk]);
      start = chunk.length < HEADER_BYTES + LENGTH_BYTES ? [chunk] : null;
      if (start) continue;
      chunk.writeUInt32LE(Math.max(ACTIVE_LEVEL_MIN, chunk.readUInt32LE(LEVEL_OFFSET)), LEVEL_OFFSET);
      if (chunk[0] === FORMAT_WITHOUT_LINK) {
        chunk[0] = STATE_FORMAT_VERSION;
        untilLink = HEADER_BYTES + LENGTH_BYTES + chunk.readUInt32LE(HEADER_BYTES);
      }
    }
    const hasLink = untilLink >= 0 && untilLink < chunk.length;
    yield hasLink ? Buffer.concat([chunk.subarray(0, untilLink), Buffer.alloc(LINK_BYTES), chunk.subarray(untilLink)]) : chunk;
    untilLink -= chunk.length;
  }
}
