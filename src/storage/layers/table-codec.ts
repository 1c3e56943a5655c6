/** What a checkpoint stores of a table beside the root of its top. */
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { TableRoot } from './table.ts';
import { BUCKETS } from './table.ts';
import { NO_TOTALS, TOTAL_NAMES } from './directory.ts';
import type { TreeRoot } from '../pages/tree.ts';

/** For each bucket with cold keys. */
export const BUCKET_BYTES = 6;

export function writeLayers(writer: ByteWriter, { directory, totals, surplus, warm }: TableRoot): void {
  writer.uint32(directory.number).uint53(directory.stamp).uint53(directory.size).uint53(warm.end).float64(warm.bytes);
  for (const name of TOTAL_NAMES) writer.uint53(totals[name]);
  writer.uint32(surplus?.reduce((count, keys) => count + Number(keys !== 0), 0) ?? 0);
  surplus?.forEach((keys, bucket) => {
    if (keys !== 0) writer.uint16(bucket).uint32(keys >>> 0);
  });
}

/** @throws MalformedBytesError */
export function readLayers(reader: ByteReader, top: TreeRoot): TableRoot {
  const directory = { number: reader.uint32(), stamp: reader.uint53(), size: reader.uint53(), weight: 0 };
  const [warm, totals] = [{ end: reader.uint53(), bytes: reader.float64() }, { ...NO_TOTALS }];
  for (const name of TOTAL_NAMES) totals[name] = reader.uint53();
  let surplus: Int32Array | null = null;
  for (let left = reader.uint32(); left > 0; left -= 1) (surplus ??= new Int32Array(BUCKETS))[reader.uint16()] = reader.uint32();
  return { top, directory, totals, surplus, warm, size: surplus?.reduce((sum, keys) => sum + keys, top.size) ?? top.size };
}
