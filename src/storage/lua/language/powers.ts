/**
 * Powers and logarithms with the same result everywhere. Those of JavaScript differ in the last bit between releases of Node.js, and
 * members must agree. These compute with pairs of doubles, which hold about 100 bits (Dekker 1971), and round once at the end.
 */
import { binaryParts } from '../../../base/grisu.ts';
import { scaleByPowerOfTwo } from './numbers.ts';
import { chargeIfOnce } from './run-state.ts';

/** The value is `high + low`, and `high` is the nearest double. */
interface Wide {
  readonly high: number;
  readonly low: number;
}

const ONE = wide(1);
const LN2: Wide = { high: Math.LN2, low: 2.3190468138462996e-17 };
const LN10: Wide = { high: Math.LN10, low: -2.1707562233822494e-16 };
const SPLITTER = 2 ** 27 + 1;
/** The series gets an argument that is this many times smaller, and its result is squared as often as needed. */
const HALVINGS = 6;
const TERMS = 9;
/** Powers beyond e to this are infinite or zero. */
const EXPONENT_MAX = 750;
/** Small whole exponents are multiplied out, which is faster. The result then stays far from the limits of a double. */
const MULTIPLIED = { exponentMax: 64, baseMin: 1e-4, baseMax: 1e4 };

function wide(high: number): Wide {
  return { high, low: 0 };
}

function normalized(large: number, small: number): Wide {
  const high = large + small;
  return { high, low: small - (high - large) };
}

function add(left: Wide, right: Wide): Wide {
  const sum = left.high + right.high;
  const part = sum - left.high;
  return normalized(sum, left.high - (sum - part) + (right.high - part) + left.low + right.low);
}

function upperHalf(value: number): number {
  return SPLITTER * value - (SPLITTER * value - value);
}

function multiply(left: Wide, right: Wide): Wide {
  const product = left.high * right.high;
  const leftUpper = upperHalf(left.high);
  const rightUpper = upperHalf(right.high);
  const leftLower = left.high - leftUpper;
  const rightLower = right.high - rightUpper;
  const error = leftUpper * rightUpper - product + leftUpper * rightLower + leftLower * rightUpper + leftLower * rightLower;
  return normalized(product, error + left.high * right.low + left.low * right.high);
}

function divide(left: Wide, right: Wide): Wide {
  const quotient = left.high / right.high;
  return normalized(quotient, add(left, multiply(right, wide(-quotient))).high / right.high);
}

const RECIPROCALS = Array.from({ length: TERMS }, (_, at) => divide(ONE, wide(TERMS - at)));

/** e^x - 1, for an x between -1 and 1. */
function expMinusOne(x: Wide): Wide {
  chargeIfOnce(8);
  const small = multiply(x, wide(1 / (1 << HALVINGS)));
  let sum = wide(0);
  for (const reciprocal of RECIPROCALS) sum = multiply(multiply(small, reciprocal), add(ONE, sum));
  for (let halving = 0; halving < HALVINGS; halving += 1) sum = multiply(sum, add(sum, wide(2)));
  return sum;
}

function wideExp(x: Wide): number {
  const doublings = Math.round(x.high / Math.LN2);
  return scaleByPowerOfTwo(add(ONE, expMinusOne(add(x, multiply(LN2, wide(-doublings))))).high, doublings);
}

/** For a positive, finite x. One step of Newton's method corrects the logarithm of JavaScript. */
function wideLog(x: number): Wide {
  const doublings = x > 0.7 && x < 1.4 ? 0 : Math.round(Math.log2(x));
  const rest = scaleByPowerOfTwo(x, -doublings);
  const guess = Math.log(rest);
  const correction = add(wide(rest - 1), multiply(wide(rest), expMinusOne(wide(-guess))));
  return add(multiply(LN2, wide(doublings)), add(wide(guess), correction));
}

export function exp(x: number): number {
  return Math.abs(x) < EXPONENT_MAX ? wideExp(wide(x)) : Math.exp(x);
}

export function log(x: number): number {
  return x > 0 && x < Infinity ? wideLog(x).high : Math.log(x);
}

export function log10(x: number): number {
  return x > 0 && x < Infinity ? divide(wideLog(x), LN10).high : Math.log10(x);
}

export function power(base: number, exponent: number): number {
  if (exponent === 2) return base * base;
  if (base === 1 || (base === -1 && Math.abs(exponent) === Infinity)) return 1;
  if (base === 0 || !Number.isFinite(base) || !Number.isFinite(exponent)) return base ** exponent;
  const isWhole = Number.isInteger(exponent);
  if (base < 0) return isWhole ? power(-base, exponent) * (exponent % 2 === 0 ? 1 : -1) : NaN;
  if (base === 2 && isWhole) return scaleByPowerOfTwo(1, exponent);
  if (isWhole && Math.abs(exponent) <= MULTIPLIED.exponentMax && base > MULTIPLIED.baseMin && base < MULTIPLIED.baseMax) {
    let product = ONE;
    for (let factor = wide(base), left = Math.abs(exponent); left > 0; left >>= 1, factor = multiply(factor, factor))
      if (left % 2 === 1) product = multiply(product, factor);
    return exponent < 0 ? divide(ONE, product).high : product.high;
  }
  const logarithm = wideLog(base);
  const estimate = logarithm.high * exponent;
  return Math.abs(estimate) < EXPONENT_MAX ? wideExp(multiply(logarithm, wide(exponent))) : Math.exp(estimate);
}

/** A fraction from 0.5 to below 1, and the power of two that it is multiplied by. */
export function fractionAndExponent(x: number): [number, number] {
  if (x === 0 || !Number.isFinite(x)) return [x, 0];
  const { mantissa, exponent } = binaryParts(x);
  const doublings = exponent + mantissa.toString(2).length;
  return [scaleByPowerOfTwo(x, -doublings), doublings];
}
