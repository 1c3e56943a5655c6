/** Doubles as text, exactly as Redis and Valkey write them. */
import { decimalOf } from './grisu.ts';

/** Integers up to this size have all their digits. */
const WHOLE_MAX = 2 ** 62;

/** For scores and other doubles in replies. */
export function doubleText(value: number): string {
  if (Number.isSafeInteger(value)) return Object.is(value, -0) ? '-0' : String(value);
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf';
  if (Number.isInteger(value) && Math.abs(value) <= WHOLE_MAX) return String(BigInt(value));
  return value < 0 ? `-${sizeText(-value)}` : sizeText(value);
}

function sizeText(size: number): string {
  const { digits, exponent } = decimalOf(size);
  const leading = exponent + digits.length - 1;
  if (exponent >= 0 && leading < digits.length + 7) return digits + '0'.repeat(exponent);
  if (exponent < 0 && (exponent > -7 || Math.abs(leading) < 4))
    return `${digits.slice(0, exponent) || '0'}.${digits.slice(exponent).padStart(-exponent, '0')}`;
  return `${digits.charAt(0)}${digits.length > 1 ? '.' : ''}${digits.slice(1)}e${leading < 0 ? '-' : '+'}${Math.abs(leading)}`;
}

/** For coordinates. */
export function decimalText(value: number): string {
  return value.toFixed(17).replace(/\.?0+$/, '');
}
