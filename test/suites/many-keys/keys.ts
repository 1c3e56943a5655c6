/** Small keys of five types. A key's number determines its content, so the client needs no memory to check millions of them. */
import { mix } from '../../../src/storage/layers/filter.ts';

/** Commands and the replies that they must get, as the protocol encodes them. */
export interface Exchange {
  sent: string;
  expected: string;
}

const DAY_MS = 86_400_000;
const START_MS = Date.now();
const TTL_DAYS = [1, 7, 30];
/** In each group of this many keys, one is deleted and one is overwritten. Key n changes when key 2n is written. */
export const CHANGE_PERIOD = 211;

interface Collection {
  readonly write: (key: string, value: string) => string[];
  readonly read: (key: string) => string[];
  readonly content: (value: string) => string[];
}

const COLLECTIONS: readonly Collection[] = [
  { write: (key, value) => ['HSET', key, 'name', value], read: (key) => ['HGETALL', key], content: (value) => ['name', value] },
  { write: (key, value) => ['SADD', key, value], read: (key) => ['SMEMBERS', key], content: (value) => [value] },
  { write: (key, value) => ['RPUSH', key, value], read: (key) => ['LRANGE', key, '0', '-1'], content: (value) => [value] },
  {
    write: (key, value) => ['ZADD', key, '7', value],
    read: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
    content: (value) => [value, '7'],
  },
];
/** Of this many keys, one has each type of collection. The others are strings. */
const TYPE_PERIOD = 40;

export const keyOf = (number: number): string => `user:${number}`;
const valueOf = (number: number, version: number): string => `token-${mix(number, version).toString(36)}-${number}`;
const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const array = (words: readonly string[]): string => `*${words.length}\r\n${words.map(bulk).join('')}`;

/** -1 without a TTL. */
function deadlineOf(number: number): number {
  return number % 3 === 0 ? START_MS + (TTL_DAYS[(number / 3) % TTL_DAYS.length] ?? 0) * DAY_MS + Math.floor(number / 10) : -1;
}

/** When `count` keys have been written; null if the key is deleted by then. */
export function versionOf(number: number, count: number): number | null {
  const turn = 2 * number < count ? number % CHANGE_PERIOD : -1;
  return turn === 0 ? null : turn === 1 ? 2 : 1;
}

export function add(exchange: Exchange, words: readonly string[], reply: string): void {
  exchange.sent += array(words);
  exchange.expected += reply;
}

/** A collection must not exist yet. */
export function addWrite(exchange: Exchange, number: number, version: number): void {
  const [key, value, deadlineMs] = [keyOf(number), valueOf(number, version), deadlineOf(number)];
  const collection = COLLECTIONS[number % TYPE_PERIOD];
  if (collection) add(exchange, collection.write(key, value), ':1\r\n');
  else add(exchange, deadlineMs < 0 ? ['SET', key, value] : ['SET', key, value, 'PXAT', String(deadlineMs)], '+OK\r\n');
  if (collection && deadlineMs >= 0) add(exchange, ['PEXPIREAT', key, String(deadlineMs)], ':1\r\n');
}

/** Deletes or overwrites the key, if that is due once `count` keys exist. */
export function addChange(exchange: Exchange, number: number, count: number): void {
  const version = versionOf(number, count);
  if (version === 1) return;
  if (version === null || COLLECTIONS[number % TYPE_PERIOD]) add(exchange, ['DEL', keyOf(number)], ':1\r\n');
  if (version !== null) addWrite(exchange, number, version);
}

/** Checks the type, the content and the TTL. */
export function addRead(exchange: Exchange, number: number, count: number): void {
  const [key, version, collection] = [keyOf(number), versionOf(number, count), COLLECTIONS[number % TYPE_PERIOD]];
  add(exchange, ['PEXPIRETIME', key], `:${version === null ? -2 : deadlineOf(number)}\r\n`);
  if (version === null) return;
  const value = valueOf(number, version);
  add(exchange, collection?.read(key) ?? ['GET', key], collection ? array(collection.content(value)) : bulk(value));
}
