/** The library `bit`, as documented for Lua BitOp 1.0: operations on signed integers of 32 bits. */
import { checkNumber } from '../language/arguments.ts';
import type { Table } from '../language/table.ts';
import type { Value } from '../language/values.ts';
import { tableOf } from './library.ts';
import type { Native } from './library.ts';

const scratch = new DataView(new ArrayBuffer(8));

/** Adding this number rounds to an integer, whose low bits are then the low bits of the double. */
const ROUNDER = 2 ** 52 + 2 ** 51;

function bitsAt(values: readonly Value[], at: number): number {
  const number = checkNumber(values, at);
  if ((number | 0) === number) return number | 0;
  scratch.setFloat64(0, number + ROUNDER);
  return scratch.getInt32(4);
}

function ofAll(combine: (left: number, right: number) => number): Native {
  return (values) => {
    let result = bitsAt(values, 0);
    for (let at = values.length - 1; at > 0; at -= 1) result = combine(result, bitsAt(values, at));
    return result;
  };
}

function shift(move: (bits: number, by: number) => number): Native {
  return (values) => move(bitsAt(values, 0), bitsAt(values, 1) & 31) | 0;
}

export function bitLibrary(): Table {
  return tableOf({
    tobit: (values) => bitsAt(values, 0),
    bnot: (values) => ~bitsAt(values, 0),
    band: ofAll((left, right) => left & right),
    bor: ofAll((left, right) => left | right),
    bxor: ofAll((left, right) => left ^ right),
    lshift: shift((bits, by) => bits << by),
    rshift: shift((bits, by) => bits >>> by),
    arshift: shift((bits, by) => bits >> by),
    rol: shift((bits, by) => (bits << by) | (bits >>> (32 - by))),
    ror: shift((bits, by) => (bits >>> by) | (bits << (32 - by))),
    bswap: (values) => {
      scratch.setInt32(0, bitsAt(values, 0));
      return scratch.getInt32(0, true);
    },
    tohex: (values) => {
      const digits = (bitsAt(values, 0) >>> 0).toString(16).padStart(8, '0');
      const count = values.length < 2 ? 8 : bitsAt(values, 1);
      return (count < 0 ? digits.toUpperCase() : digits).slice(Math.max(0, 8 - Math.abs(count)));
    },
  });
}
