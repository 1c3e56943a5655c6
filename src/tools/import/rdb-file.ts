/** Reads an RDB file. An append-only file (AOF) can begin with the same format, but has later writes elsewhere. */
import { createReadStream } from 'node:fs';
import { RdbParser } from '../../interfaces/redis/rdb/parser.ts';
import { countStreamed } from '../../system/garbage.ts';

/** Returns null at the end. */
export type ReadChunk = () => Promise<Buffer | null>;

export const AOF_ADVICE = 'import from the running server, or run BGSAVE there and import dump.rdb';
/** `redis-cli --rdb -` leaves the end marker of the replication protocol after the snapshot. */
const END_MARKER = /^[0-9a-f]{0,40}$/;

export function fileReader(file: string): ReadChunk {
  const chunks = createReadStream(file, { highWaterMark: 256 * 1024 })[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  return async () => {
    const next = await chunks.next();
    return next.done === true ? null : next.value;
  };
}

/** Like `fileReader`, but throws if the file is damaged or continues after the snapshot. */
export function checkingReader(file: string, warn: (text: string) => void): ReadChunk {
  const read = fileReader(file);
  const parser = new RdbParser();
  let bytesBefore = 0;
  return async () => {
    if (parser.isAtEnd) return null;
    const chunk = await read();
    if (chunk === null) throw new Error(`the data ends too early, after ${parser.position} bytes`);
    countStreamed(chunk.length);
    parser.push(chunk);
    for (let event = parser.next(); event !== null; event = parser.next()) {
      if (event.type === 'fact' && ['aof-base', 'aof-preamble'].includes(event.name) && event.value === '1')
        warn(`warning: the snapshot in ${file} belongs to an AOF and lacks the writes since its last rewrite; ${AOF_ADVICE}`);
      if (event.type === 'end' && (await hasMoreData(chunk.subarray(parser.position - bytesBefore), read)))
        throw new Error(`${file} continues after its snapshot ends at byte ${parser.position}; if it is an AOF, ${AOF_ADVICE}`);
    }
    bytesBefore += chunk.length;
    return chunk;
  };
}

async function hasMoreData(first: Buffer, read: ReadChunk): Promise<boolean> {
  let rest = '';
  for (let chunk: Buffer | null = first; chunk !== null; chunk = await read()) {
    rest += chunk.toString('latin1');
    if (!END_MARKER.test(rest)) return true;
  }
  return false;
}
