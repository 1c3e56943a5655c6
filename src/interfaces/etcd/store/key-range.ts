/** The keys from `from` up to but not including `to`. If `to` is null, there is no upper limit. */
export interface KeyRange {
  readonly from: Buffer;
  readonly to: Buffer | null;
  readonly isSingle: boolean;
}

const ZERO = Buffer.from([0]);

export const ALL_KEYS: KeyRange = { from: ZERO, to: null, isSingle: false };

/** In requests, an empty `rangeEnd` selects a single key, and a zero byte selects all keys from `key` on. */
export function rangeOf({ key, rangeEnd }: { readonly key: Buffer; readonly rangeEnd?: Buffer }): KeyRange {
  if (!rangeEnd?.length) return { from: key, to: Buffer.concat([key, ZERO]), isSingle: true };
  return { from: key, to: rangeEnd.equals(ZERO) ? null : rangeEnd, isSingle: false };
}

export function prefixRange(prefix: Buffer): KeyRange {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  if (last === -1) return { from: prefix, to: null, isSingle: false };
  const to = Buffer.from(prefix.subarray(0, last + 1));
  to[last] = to.readUInt8(last) + 1;
  return { from: prefix, to, isSingle: false };
}

export function contains({ from, to }: KeyRange, key: Buffer): boolean {
  return key.compare(from) >= 0 && (to === null || key.compare(to) < 0);
}

export function covers(outer: KeyRange, inner: KeyRange): boolean {
  return inner.from.compare(outer.from) >= 0 && (outer.to === null || (inner.to !== null && inner.to.compare(outer.to) <= 0));
}

export function overlap(left: KeyRange, right: KeyRange): boolean {
  return contains(left, right.from) || contains(right, left.from);
}
