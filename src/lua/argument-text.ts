/**
 * A number as the argument of a command. Redis finds its digits with Grisu2 (Loitsch, "Printing Floating-Point Numbers Quickly and
 * Accurately with Integers", 2010). They always read back as the same number, but aren't always the fewest, unlike those of JavaScript.
 * Commands store this text, so it has to be the same.
 */
import { binaryParts, numberText } from './language/numbers.ts';

/** The powers of ten that it scales with are those from 10^-348 on, in steps of 8. */
const [FIRST_POWER, POWER_STEP] = [-348, 8];
/** The binary exponent of the scaled number lies in this range. */
const [EXPONENT_MIN, EXPONENT_MAX] = [-60, -32];

/** The scaled number never needs more decimals than this. */
const FINEST_PLACES = 20;
const POWERS_OF_TEN = Array.from({ length: 32 }, (_, exponent) => 10n ** BigInt(exponent));
const tenTo = (exponent: number): bigint => POWERS_OF_TEN[exponent] ?? 0n;

interface Power {
  readonly decimal: number;
  /** 10^decimal is about `mantissa * 2^exponent`, and the mantissa has 64 bits. */
  readonly mantissa: bigint;
  readonly exponent: number;
}

const powers = new Map<number, Power>();

function bitLength(value: bigint): number {
  return value.toString(2).length;
}

function powerAt(position: number): Power {
  const known = powers.get(position);
  if (known) return known;
  const decimal = FIRST_POWER + position * POWER_STEP;
  const scale = 1400;
  const exact = decimal < 0 ? (1n << BigInt(scale)) / 10n ** BigInt(-decimal) : (10n ** BigInt(decimal)) << BigInt(scale);
  const dropped = bitLength(exact) - 64;
  const power = { decimal, mantissa: ((exact >> BigInt(dropped - 1)) + 1n) >> 1n, exponent: dropped - scale };
  powers.set(position, power);
  return power;
}

/** Two neighbouring powers can both fit, so it matters where the search starts. */
function powerFor(exponent: number): Power {
  for (let position = Math.trunc((Math.trunc(-(exponent + 87) * Math.LOG10E * Math.LN2) - FIRST_POWER) / POWER_STEP); ;) {
    const power = powerAt(position);
    const scaled = exponent + power.exponent + 64;
    if (scaled >= EXPONENT_MIN && scaled <= EXPONENT_MAX) return power;
    position += scaled < EXPONENT_MIN ? 1 : -1;
  }
}

/** The number is `digits * 10^exponent`. */
function grisu(value: number): { readonly digits: bigint; readonly exponent: number } {
  const { mantissa, exponent } = binaryParts(value);
  // In quarters of the last place, the number and the midpoints to its neighbours are integers.
  const shift = mantissa >= 1n << 52n ? 9 : 62 - bitLength(mantissa);
  const power = powerFor(exponent - 2 - shift);
  const scaled = (quarters: bigint): bigint =>
    (((4n * mantissa + quarters) << BigInt(shift)) * power.mantissa + (1n << 63n)) >> 64n;
  const upper = scaled(2n) - 1n;
  const lower = scaled(mantissa === 1n << 52n ? -1n : -2n) + 1n;
  const fractionBits = BigInt(-(exponent - 2 - shift + power.exponent + 64));
  // Cut as many digits off the upper bound as still leaves it in the interval. Then move the last digit towards the number.
  const finest = tenTo(FINEST_PLACES);
  const [top, width, distance] = [upper * finest, (upper - lower) * finest, (upper - scaled(0n)) * finest];
  const coarsestPlace = (widthMax: bigint): number => {
    let found = 0;
    for (const step of [16, 8, 4, 2, 1]) if (top % (tenTo(found + step) << fractionBits) <= widthMax) found += step;
    return found;
  };
  // The lower bound itself counts only if it is an integer.
  const reaching = coarsestPlace(width);
  const place = reaching >= FINEST_PLACES ? reaching : coarsestPlace(width - 1n);
  const unit = tenTo(place) << fractionBits;
  let digits = top / unit;
  for (let rest = top % unit; rest < distance && width - rest >= unit && 2n * (distance - rest) > unit; rest += unit)
    digits -= 1n;
  return { digits, exponent: place - FINEST_PLACES - power.decimal };
}

export function argumentText(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (!Number.isFinite(value)) return numberText(value);
  if (Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63) return BigInt(value).toString();
  const found = grisu(Math.abs(value));
  const [digits, { exponent }] = [found.digits.toString(), found];
  const leading = exponent + digits.length - 1;
  let text = `${digits.charAt(0)}${digits.length > 1 ? '.' : ''}${digits.slice(1)}e${leading < 0 ? '-' : '+'}${Math.abs(leading)}`;
  if (exponent >= 0 && leading < digits.length + 7) text = digits + '0'.repeat(exponent);
  else if (exponent < 0 && (exponent > -7 || Math.abs(leading) < 4))
    text = `${digits.slice(0, exponent) || '0'}.${digits.slice(exponent).padStart(-exponent, '0')}`;
  return value < 0 ? `-${text}` : text;
}
