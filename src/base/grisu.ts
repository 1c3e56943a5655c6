/**
 * The digits of a double, as Redis finds them with Grisu2 (Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with
 * Integers", 2010). They always read back as the same number, but aren't always the fewest, unlike those of JavaScript.
 */

/** The number is `digits * 10^exponent`. */
export interface Decimal {
  readonly digits: string;
  readonly exponent: number;
}

const scratch = new DataView(new ArrayBuffer(8));

/** The size of a finite number is `mantissa * 2^exponent`. The mantissa has 53 bits unless the number is subnormal. */
export function binaryParts(value: number): { readonly mantissa: bigint; readonly exponent: number } {
  scratch.setFloat64(0, value);
  const biased = (scratch.getUint16(0) >> 4) & 0x7ff;
  const fraction = scratch.getBigUint64(0) & 0xf_ffff_ffff_ffffn;
  return { mantissa: biased === 0 ? fraction : fraction | (1n << 52n), exponent: Math.max(biased, 1) - 1075 };
}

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

/** The algorithm itself, which takes microseconds. @param value finite and above 0 */
export function grisu(value: number): Decimal {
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
  return { digits: String(digits), exponent: place - FINEST_PLACES - power.decimal };
}

/** The powers of ten that a double holds exactly. */
const EXACT_POWERS = POWERS_OF_TEN.slice(0, 23).map(Number);

/** The upper 26 bits of a number (Dekker, "A Floating-Point Technique for Extending the Available Precision", 1971). */
function upperHalf(value: number): number {
  const spread = value * (2 ** 27 + 1);
  return spread - (spread - value);
}

/** The distance of the exact product from the nearest integer. */
function distanceFromInteger(left: number, right: number): number {
  const product = left * right;
  const leftUpper = upperHalf(left);
  const rightUpper = upperHalf(right);
  const leftLower = left - leftUpper;
  const rightLower = right - rightUpper;
  const lost = leftUpper * rightUpper - product + leftUpper * rightLower + leftLower * rightUpper + leftLower * rightLower;
  const rest = product - Math.round(product) + lost;
  return Math.abs(rest - Math.round(rest));
}

/** Half of the distance to the next smaller double. */
function halfGap(value: number): number {
  scratch.setFloat64(0, value * (1 - 2 ** -53));
  scratch.setUint32(0, scratch.getUint32(0) & 0x7ff0_0000);
  scratch.setUint32(4, 0);
  return scratch.getFloat64(0) * 2 ** -53;
}

/**
 * Gives the result of `grisu`, usually much faster. Grisu2 is off by about a thousandth of the gap between two doubles. So it finds the
 * digits of JavaScript unless those are close to the midpoint between two doubles, or the value is close to that between two decimals.
 */
export function decimalOf(value: number): Decimal {
  const text = value.toExponential();
  const end = text.indexOf('e');
  const digits = text.charAt(0) + text.slice(2, end);
  const exponent = Number(text.slice(end + 1)) - digits.length + 1;
  const scale = EXACT_POWERS[-exponent];
  if (scale === undefined) return grisu(value);
  const reach = halfGap(value) * scale;
  return distanceFromInteger(value, scale) < Math.min(reach, 0.5) - reach / 64 ? { digits, exponent } : grisu(value);
}
