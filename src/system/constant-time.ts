import { timingSafeEqual } from 'node:crypto';

/** Compares secrets. The duration reveals whether their lengths differ, but not which byte does. */
export function equalsInConstantTime(left: string | Uint8Array, right: string | Uint8Array): boolean {
  const [first, second] = [Buffer.from(left), Buffer.from(right)];
  return first.length === second.length && timingSafeEqual(first, second);
}
