/** Compares our replies with those of Redis. */
import type { Comparison } from './command-table.ts';
import type { RawReply, Value } from './resp-connection.ts';

/** Allowed difference between integers that depend on the time, in milliseconds or seconds. */
const MOMENT_TOLERANCE = 5000n;

/** Returns null if the replies match as closely as required; otherwise describes both. */
export function difference(comparison: Comparison, ours: RawReply, theirs: RawReply): string | null {
  const isSame =
    comparison === 'same bytes'
      ? ours.raw.equals(theirs.raw)
      : comparison === 'same set'
        ? canonical(ours.value) === canonical(theirs.value)
        : isSameShape(ours.value, theirs.value);
  return isSame ? null : `ours ${show(ours)}, Redis ${show(theirs)}`;
}

function show({ raw, value }: RawReply): string {
  return raw.length > 0 ? JSON.stringify(raw.toString('latin1').slice(0, 300)) : canonical(value);
}

/** Formats a value as text, with sorted arrays. */
export function canonical(value: Value): string {
  switch (value.type) {
    case 'array':
    case 'set':
      return `[${value.items.map(canonical).sort().join(', ')}]`;
    case 'map':
      return `{${value.entries
        .map(([key, item]) => `${canonical(key)}: ${canonical(item)}`)
        .sort()
        .join(', ')}}`;
    case 'integer':
      return `integer ${value.value}`;
    case 'null':
      return 'null';
    default:
      return `${value.type} ${JSON.stringify(value.text)}`;
  }
}

function isSameShape(ours: Value, theirs: Value): boolean {
  if (ours.type !== theirs.type) return false;
  // Errors and simple strings such as OK must be identical.
  if (ours.type === 'error' || ours.type === 'simple') return canonical(ours) === canonical(theirs);
  if (ours.type === 'integer' && theirs.type === 'integer') return isNear(ours.value, theirs.value);
  // Clients distinguish empty strings from non-empty ones.
  if (ours.type === 'bulk' && theirs.type === 'bulk') return (ours.text === '') === (theirs.text === '');
  if (ours.type === 'map' && theirs.type === 'map') {
    const keys = new Set(theirs.entries.map(([key]) => canonical(key)));
    // MEMORY STATS also has the parts of our memory budget.
    return ours.entries.every(([key]) => keys.has(canonical(key)) || (key.type === 'bulk' && key.text.startsWith('budget.')));
  }
  return true;
}

/** Negative integers are codes such as -1 and -2 and must match exactly. */
function isNear(ours: bigint, theirs: bigint): boolean {
  if (ours < 0n || theirs < 0n) return ours === theirs;
  const apart = ours > theirs ? ours - theirs : theirs - ours;
  return apart <= MOMENT_TOLERANCE;
}
