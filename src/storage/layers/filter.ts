/** A Bloom filter of orders. All bits of one order lie in one short line, so a probe reads one page (Putze, Sanders and Singler 2007). */

/** A page of a blob holds a whole number of lines. */
const LINE_BYTES = 60;
/**
 * With 12 bits for each order, about one probe in 200 is a false hit. A new key is tested against all layers, but the oldest has most of
 * the records. So the others get 20 bits, which makes their false hits rare at little cost (Dayan, Athanassoulis and Idreos 2017).
 */
const ORDERS_PER_LINE = { oldest: 40, newer: 24 } as const;
const PROBES = 7;

export function buildFilter(orders: readonly number[], isOldest: boolean): Buffer {
  const filter = Buffer.alloc(Math.ceil(orders.length / ORDERS_PER_LINE[isOldest ? 'oldest' : 'newer']) * LINE_BYTES);
  for (const order of orders) {
    const start = lineStartOf(order, filter.length);
    for (let probe = 1; probe <= PROBES; probe += 1) {
      const bit = bitOf(order, probe);
      filter[start + (bit >>> 3)] = (filter[start + (bit >>> 3)] ?? 0) | (1 << (bit & 7));
    }
  }
  return filter;
}

export function lineStartOf(order: number, filterBytes: number): number {
  return (mix(order, 0) % (filterBytes / LINE_BYTES)) * LINE_BYTES;
}

export function lineMayHold(bytes: Buffer, start: number, order: number): boolean {
  for (let probe = 1; probe <= PROBES; probe += 1) {
    const bit = bitOf(order, probe);
    if (((bytes[start + (bit >>> 3)] ?? 0) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

function bitOf(order: number, probe: number): number {
  return mix(order, probe) % (8 * LINE_BYTES);
}

/** A hash of 30 bits. Stored filters depend on it, so it never changes. */
export function mix(order: number, seed: number): number {
  let hash = order ^ Math.imul(((order / 2 ** 32) << 8) + seed, 0x9e3779b1);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 2;
}
