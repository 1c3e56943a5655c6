/** Decompresses LibLZF, with which Redis compresses strings in RDB files. */
import { MalformedBytesError } from '../../../base/bytes.ts';

/** The best compression ratio: 3 bytes can encode 264. */
const RATIO_MAX = 88;
const LITERALS_MAX = 32;
const LONG_COPY = 7;

/** @throws MalformedBytesError unless the result has exactly `length` bytes */
export function decompressLzf(compressed: Uint8Array, length: number): Buffer {
  if (length > compressed.length * RATIO_MAX) throw new MalformedBytesError('a compressed string has an impossible length');
  const output = Buffer.allocUnsafe(length);
  let from = 0;
  let to = 0;
  while (from < compressed.length) {
    const control = compressed[from] ?? 0;
    from += 1;
    if (control < LITERALS_MAX) {
      const count = control + 1;
      if (from + count > compressed.length || to + count > length) throw damaged();
      output.set(compressed.subarray(from, from + count), to);
      from += count;
      to += count;
      continue;
    }
    let count = control >> 5;
    if (count === LONG_COPY) {
      count += compressed[from] ?? 0;
      from += 1;
    }
    count += 2;
    let source = to - (((control & 0x1f) << 8) | (compressed[from] ?? 0)) - 1;
    from += 1;
    if (from > compressed.length || source < 0 || to + count > length) throw damaged();
    // The two ranges can overlap, which is how a run of equal bytes is encoded.
    for (const end = to + count; to < end; to += 1, source += 1) output[to] = output[source] ?? 0;
  }
  if (to !== length) throw damaged();
  return output;
}

function damaged(): MalformedBytesError {
  return new MalformedBytesError('a compressed string is damaged');
}
