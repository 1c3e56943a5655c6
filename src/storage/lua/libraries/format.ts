/** `string.format`, with the conversions of printf (ISO C, section 7.19.6.1). */
import { argumentError, checkNumber, checkText } from '../language/arguments.ts';
import { libraryError } from '../language/errors.ts';
import { TextBuilder } from '../language/memory.ts';
import {
  beforeZeroByte,
  exponentialText,
  fixedText,
  generalText,
  isNegative,
  withoutTrailingZeros,
} from '../language/numbers.ts';
import { charge } from '../language/run-state.ts';
import type { Value } from '../language/values.ts';
import { toInt, toLong, toUnsignedLong } from './casts.ts';

const CONVERSION = /([-+ #0]*)(\d{0,2})(?:\.(\d{0,2}))?(.?)/sy;
const FLAGS_MAX = 5;
/** A string of this length is copied whole, zero bytes included, unless there is a precision. */
const LONG_STRING_BYTES = 100;
const QUOTED: Readonly<Record<string, string>> = { '"': '\\"', '\\': '\\\\', '\n': '\\\n', '\r': '\\r', '\0': '\\000' };
const BASES: Readonly<Record<string, number>> = { o: 8, u: 10, x: 16, X: 16 };

interface Conversion {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  readonly letter: string;
}

export function format(values: Value[]): string {
  const template = checkText(values, 0);
  const result = new TextBuilder();
  for (let at = 0, argument = 1; ;) {
    const percent = template.indexOf('%', at);
    result.add(template.slice(at, percent === -1 ? undefined : percent));
    if (percent === -1) return result.text();
    charge(2);
    at = percent + 2;
    if (template[percent + 1] === '%') {
      result.add('%');
      continue;
    }
    if (argument >= values.length) throw argumentError(argument, 'no value');
    CONVERSION.lastIndex = percent + 1;
    const [, flags = '', width, precision, letter = ''] = CONVERSION.exec(template) ?? [];
    at = CONVERSION.lastIndex;
    if (flags.length > FLAGS_MAX) throw libraryError('invalid format (repeated flags)');
    if (letter >= '0' && letter <= '9') throw libraryError('invalid format (width or precision too long)');
    const conversion = {
      flags,
      width: Number(width),
      precision: precision === undefined ? undefined : Number(precision),
      letter,
    };
    result.add(convert(conversion, values, argument++));
  }
}

function convert(conversion: Conversion, values: readonly Value[], at: number): string {
  const { letter, precision } = conversion;
  if (letter === 's') {
    const text = checkText(values, at);
    if (precision === undefined && text.length >= LONG_STRING_BYTES) return text;
    return padded(conversion, '', beforeZeroByte(text.slice(0, precision)), false);
  }
  if (letter === 'q') return quoted(checkText(values, at));
  if (letter === 'c')
    return beforeZeroByte(padded(conversion, '', String.fromCharCode(toInt(checkNumber(values, at)) & 255), false));
  if (/^[diouxX]$/.test(letter)) return integerText(conversion, checkNumber(values, at));
  if (/^[eEfgG]$/.test(letter)) return floatText(conversion, checkNumber(values, at));
  throw libraryError(`invalid option '%${beforeZeroByte(letter)}' to 'format'`);
}

function quoted(text: string): string {
  const result = new TextBuilder();
  let copied = 0;
  for (let at = 0; at < text.length; at += 1) {
    const escape = QUOTED[text.charAt(at)];
    if (escape === undefined) continue;
    result.add(text.slice(copied, at) + escape);
    copied = at + 1;
  }
  charge(text.length >> 3);
  result.add(text.slice(copied));
  return `"${result.text()}"`;
}

function padded({ flags, width }: Conversion, prefix: string, digits: string, mayAddZeros: boolean): string {
  if (flags.includes('-')) return (prefix + digits).padEnd(width);
  return mayAddZeros && flags.includes('0')
    ? prefix + digits.padStart(width - prefix.length, '0')
    : (prefix + digits).padStart(width);
}

function signOf({ flags }: Conversion, hasMinus: boolean): string {
  return hasMinus ? '-' : flags.includes('+') ? '+' : flags.includes(' ') ? ' ' : '';
}

function integerText(conversion: Conversion, number: number): string {
  const { flags, precision, letter } = conversion;
  const base = BASES[letter];
  const isSmall = Math.abs(number) < 2 ** 53 && (base === undefined || number >= 0);
  const text = (isSmall ? Math.trunc(number) : base === undefined ? toLong(number) : toUnsignedLong(number)).toString(base);
  const size = text.startsWith('-') ? text.slice(1) : text;
  let digits = precision === undefined ? size : (size === '0' ? '' : size).padStart(precision, '0');
  if (letter === 'o' && flags.includes('#') && !digits.startsWith('0')) digits = `0${digits}`;
  const prefix =
    base === undefined ? signOf(conversion, size !== text) : base === 16 && flags.includes('#') && size !== '0' ? '0x' : '';
  const result = padded(conversion, prefix, digits, precision === undefined);
  return letter === 'X' ? result.toUpperCase() : result;
}

function floatText(conversion: Conversion, number: number): string {
  const { flags, precision = 6, letter } = conversion;
  const size = Math.abs(number);
  let digits = size === Infinity ? 'inf' : 'nan';
  if (Number.isFinite(size)) {
    const isGeneral = letter === 'g' || letter === 'G';
    digits = isGeneral
      ? generalText(size, Math.max(1, precision))
      : (letter === 'f' ? fixedText : exponentialText)(size, precision);
    if (flags.includes('#')) digits = digits.includes('.') ? digits : digits.replace(/(?=e|$)/, '.');
    else if (isGeneral) digits = withoutTrailingZeros(digits);
    charge(4);
  }
  const result = padded(
    conversion,
    signOf(conversion, isNegative(number) || Number.isNaN(number)),
    digits,
    Number.isFinite(size),
  );
  return letter < 'a' ? result.toUpperCase() : result;
}
