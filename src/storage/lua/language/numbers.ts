/** Numbers as text, as the C library reads and writes them (ISO C, strtod and printf). */
import { binaryParts } from '../../../base/grisu.ts';
import { chargeIfOnce } from './run-state.ts';

const DECIMAL = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?/i;
const HEXADECIMAL = /^([-+]?)0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([-+]?\d+))?/i;
const NOT_FINITE = /^([-+]?)(?:(inf(?:inity)?)|nan(?:\(\w*\))?)/i;
const SPACE = /^[ \t-\r]*/;
/** Further digits can't change a double, except in a tie. */
const HEX_DIGITS_MAX = 32;

/** The number at the start of the text, and how many characters it has. */
export function leadingNumber(text: string): { readonly value: number; readonly length: number } | undefined {
  const hex = HEXADECIMAL.exec(text);
  if (hex) {
    const [all, sign, whole = '', fraction = '', exponent = '0'] = hex;
    const digits = (whole + fraction).replace(/^0+/, '');
    const shift = Number(exponent) + 4 * (Math.max(0, digits.length - HEX_DIGITS_MAX) - fraction.length);
    const value = scaleByPowerOfTwo(Number(BigInt(`0x0${digits.slice(0, HEX_DIGITS_MAX)}`)), shift);
    return { value: sign === '-' ? -value : value, length: all.length };
  }
  const [decimal] = DECIMAL.exec(text) ?? [];
  if (decimal !== undefined) return { value: Number(decimal), length: decimal.length };
  const [word, sign, infinity] = NOT_FINITE.exec(text) ?? [];
  if (word === undefined) return undefined;
  return { value: infinity === undefined ? NaN : sign === '-' ? -Infinity : Infinity, length: word.length };
}

/** Undefined unless the text, up to a zero byte, is one number with optional white space around it. */
export function parseNumber(text: string): number | undefined {
  const whole = shortInteger(text);
  if (whole >= 0) return whole;
  chargeIfOnce(4);
  const trimmed = beforeZeroByte(text).replace(SPACE, '');
  const found = leadingNumber(trimmed);
  return found && trimmed.slice(found.length).replace(SPACE, '') === '' ? found.value : undefined;
}

/** -1 unless the text consists of 1 to 15 digits. */
function shortInteger(text: string): number {
  if (text.length === 0 || text.length > 15) return -1;
  let value = 0;
  for (let at = 0; at < text.length; at += 1) {
    const digit = text.charCodeAt(at) - 48;
    if (digit < 0 || digit > 9) return -1;
    value = value * 10 + digit;
  }
  return value;
}

/** What a function of C sees of a string. */
export function beforeZeroByte(text: string): string {
  const end = text.indexOf('\0');
  return end === -1 ? text : text.slice(0, end);
}

const scratch = new DataView(new ArrayBuffer(8));

export function scaleByPowerOfTwo(value: number, exponent: number): number {
  let result = value;
  for (let left = Math.max(-2200, Math.min(2200, exponent)); left !== 0;) {
    // The large step comes last, so that a tiny result is rounded only once.
    const step = left % 1000 || Math.sign(left) * 1000;
    scratch.setUint32(0, (step + 1023) << 20);
    scratch.setUint32(4, 0);
    result *= scratch.getFloat64(0);
    left -= step;
  }
  return result;
}

/** `value * 10^power`, rounded to an integer. A tie goes to the even one, where JavaScript's conversions round up. */
function scaledDigits(value: number, power: number): string {
  const { mantissa, exponent } = binaryParts(value);
  const numerator = (mantissa << BigInt(Math.max(exponent, 0))) * 10n ** BigInt(Math.max(power, 0));
  const denominator = (1n << BigInt(Math.max(-exponent, 0))) * 10n ** BigInt(Math.max(-power, 0));
  const [quotient, twiceRest] = [numerator / denominator, (numerator % denominator) * 2n];
  return String(quotient + (twiceRest > denominator || (twiceRest === denominator && quotient % 2n === 1n) ? 1n : 0n));
}

/** `%.Nf` of a finite number that isn't negative. */
export function fixedText(value: number, decimals: number): string {
  if (value < 1e21 && decimals < 100 && !value.toFixed(decimals + 1).endsWith('5')) return value.toFixed(decimals);
  const digits = scaledDigits(value, decimals).padStart(decimals + 1, '0');
  return decimals === 0 ? digits : `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}

/** `%.Ne` of a finite number that isn't negative. */
export function exponentialText(value: number, decimals: number): string {
  const [longer = '', power = ''] = value.toExponential(decimals + 1).split('e');
  if (!longer.endsWith('5')) return value.toExponential(decimals).replace(/(?<=e.)\d$/, '0$&');
  const digits = scaledDigits(value, decimals - Number(power));
  const exponent = Number(power) + digits.length - decimals - 1;
  const mantissa = decimals === 0 ? digits.charAt(0) : `${digits.charAt(0)}.${digits.slice(1, decimals + 1)}`;
  return `${mantissa}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

/** `%#.Ng` of a finite number that isn't negative, but without a point at its end. */
export function generalText(value: number, digits: number): string {
  const exponential = exponentialText(value, digits - 1);
  const exponent = Number(exponential.slice(exponential.indexOf('e') + 1));
  return exponent < -4 || exponent >= digits ? exponential : fixedText(value, digits - 1 - exponent);
}

export function withoutTrailingZeros(text: string): string {
  return text.includes('.') ? text.replace(/\.?0*(?=e|$)/, '') : text;
}

export function isNegative(value: number): boolean {
  return value < 0 || Object.is(value, -0);
}

/** `%.Ng`. NaN has a sign, because it has one on x86-64, where most Redis servers run. */
export function numberText(value: number, digits = 14): string {
  if (value === 0) return isNegative(value) ? '-0' : '0';
  if (digits === 14 && value > -1e14 && value < 1e14 && Number.isInteger(value)) return String(value);
  if (Number.isNaN(value)) return '-nan';
  const size = Math.abs(value);
  const sign = isNegative(value) ? '-' : '';
  if (size === Infinity) return `${sign}inf`;
  chargeIfOnce(20);
  const shortest = String(size);
  return (
    sign + (shortest.length <= digits && size >= 1e-4 && size < 1e14 ? shortest : withoutTrailingZeros(generalText(size, digits)))
  );
}

/** As x86-64 converts to 64 bits: everything out of range becomes the lowest integer. */
export function toInteger(value: number): number {
  return value >= -(2 ** 63) && value < 2 ** 63 ? Math.trunc(value) + 0 : -(2 ** 63);
}
