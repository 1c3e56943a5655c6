/** Recognizes encrypted or already compressed data. Deflate takes many times longer to find out that it gains nothing. */

const SAMPLE_STEP = 7;
/** How much more often two bytes may be equal than in random data. Below this, Huffman coding saves less than 1/16. */
const PAIRS_FACTOR_MAX = 1.4;
/** Repeated values are found by comparing what follows these bytes. Any others would do as well. */
const ANCHORS = [0xa7, 0xd3];
const REPEATED_SHARE_MAX = 1 / 32;

const counts = new Uint32Array(256);

export function isNoise(bytes: Buffer): boolean {
  return hasEvenBytes(bytes) && !hasRepeats(bytes);
}

function hasEvenBytes(bytes: Buffer): boolean {
  let pairs = 0;
  counts.fill(0);
  for (let at = 0; at < bytes.length; at += SAMPLE_STEP) {
    const byte = bytes[at] ?? 0;
    const count = counts[byte] ?? 0;
    pairs += count;
    counts[byte] = count + 1;
  }
  return pairs < (PAIRS_FACTOR_MAX * (bytes.length / SAMPLE_STEP) ** 2) / 2 / counts.length;
}

/** Also true if there are no anchors to judge by. */
function hasRepeats(bytes: Buffer): boolean {
  const found: number[] = [];
  for (const anchor of ANCHORS)
    for (let at = bytes.indexOf(anchor); at >= 0 && at + 4 <= bytes.length; at = bytes.indexOf(anchor, at + 1))
      found.push(bytes.readInt32LE(at));
  return new Set(found).size <= (1 - REPEATED_SHARE_MAX) * found.length;
}
