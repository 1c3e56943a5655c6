/** Data that is written once before any slot moves, and must be the same afterwards: large collections, deadlines, another database. */
import type { Words } from '../../support/history/history.ts';

/** The large list needs three chunks. */
const LIST_ELEMENTS = 140;
const ELEMENT_BYTES = 2000;
/** Too many for a packed collection. */
const MEMBERS = 150;
/** Enough that some move into layers, even with the largest cache. */
const STRINGS = 60;
const STRING_BYTES = 1100;
/** In the year 2100. */
const DEADLINE_MS = '4102444800000';

export interface Stock {
  readonly writes: readonly Words[];
  readonly reads: readonly Words[];
  /** Its first elements are part of the stock, and further ones may be appended. */
  readonly largeList: string;
}

export function stockOf(tag: string): Stock {
  const numbers = (length: number): string[] => Array.from({ length }, (_, number) => String(number));
  const names = numbers(MEMBERS).map((number) => `member-${number}`);
  const strings = numbers(STRINGS).map((number) => `stock:${number}`);
  const [list, hash, set, ranks, stream] = [`list${tag}`, `hash${tag}`, `set${tag}`, `ranks${tag}`, `stream${tag}`];
  return {
    largeList: list,
    writes: [
      ['RPUSH', list, ...numbers(LIST_ELEMENTS).map((number) => number.padEnd(ELEMENT_BYTES, '.'))],
      ['PEXPIREAT', list, DEADLINE_MS],
      ['HSET', hash, ...names.flatMap((name) => [name, name.padEnd(80, '.')])],
      ['SADD', set, ...names],
      ['ZADD', ranks, ...names.flatMap((name, at) => [String(at % 7), name])],
      ...numbers(3).map((number) => ['XADD', stream, `1-${number}`, 'field', number]),
      ['XGROUP', 'CREATE', stream, 'workers', '0'],
      ['XREADGROUP', 'GROUP', 'workers', 'first', 'COUNT', '2', 'STREAMS', stream, '>'],
      ...strings.map((key) => ['SET', key, key.padEnd(STRING_BYTES, '.'), 'PXAT', DEADLINE_MS]),
      ['SELECT', '3'],
      ['SET', list, 'in another database'],
      ['SELECT', '0'],
    ],
    reads: [
      ['LRANGE', list, '0', String(LIST_ELEMENTS - 1)],
      ['PEXPIRETIME', list],
      ['HMGET', hash, ...names],
      ['SMISMEMBER', set, ...names],
      ['ZRANGE', ranks, '0', '-1', 'WITHSCORES'],
      ['XRANGE', stream, '-', '+'],
      ['XPENDING', stream, 'workers'],
      ...strings.flatMap((key) => [
        ['GET', key],
        ['PEXPIRETIME', key],
      ]),
      ['SELECT', '3'],
      ['GET', list],
      ['SELECT', '0'],
    ],
  };
}
