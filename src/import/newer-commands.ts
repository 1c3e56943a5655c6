/**
 * Rewrites what Redis 8 and Valkey 9 send to replicas into commands of Redis 7. A source only sends a command if its condition, such as
 * NX or IFEQ, was true, so conditions are left out. Anything unknown stays as it is: the target rejects it, which is reported.
 */
import { DELIVERIES_MAX } from '../redis/rdb/events.ts';
import { STREAM_SCRIPT } from './stream-script.ts';

type Words = readonly Buffer[];
type Draft = readonly (Buffer | string)[];

const COMPARISONS = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'];
const CONDITIONS = ['NX', 'XX', 'FNX', 'FXX'];
/** What happens to an entry that consumer groups still refer to. The first is what Redis 7 does. */
const POLICIES = ['KEEPREF', 'DELREF', 'ACKED'];
const NOTHING = Buffer.alloc(0);

const REWRITES = new Map<string, (words: Words) => readonly Draft[] | null>([
  ['SET', withoutComparison],
  ['MSETEX', separateSets],
  ['HSETEX', hashSet],
  ['HGETDEL', ([, key = NOTHING, , , ...fields]) => [['HDEL', key, ...fields]]],
  ['XADD', (words) => addOrTrim(words, true)],
  ['XTRIM', (words) => addOrTrim(words, false)],
  ['XDELEX', ([, key = NOTHING, ...options]) => deleteEntries(key, null, options)],
  ['XACKDEL', ([, key = NOTHING, group = NOTHING, ...options]) => deleteEntries(key, group, options)],
  ['XNACK', release],
  // No field has a TTL in the target, and it doesn't remember what idempotent producers have sent.
  ['HPERSIST', () => []],
  ['XCFGSET', () => []],
  ['XIDMPRECORD', () => []],
]);

/** @param name in upper case */
export function inOlderForm(name: string, words: Words): readonly Words[] {
  const drafts = REWRITES.get(name)?.(words);
  return drafts?.map((draft) => draft.map((word) => (typeof word === 'string' ? Buffer.from(word) : word))) ?? [words];
}

const optionOf = (word: Buffer | undefined): string => word?.toString('latin1', 0, 64).toUpperCase() ?? '';

function withoutComparison(words: Words): readonly Draft[] | null {
  const at = words.findIndex((word, index) => index > 2 && COMPARISONS.includes(optionOf(word)));
  return at < 0 ? null : [words.toSpliced(at, 2)];
}

function separateSets([, count, ...rest]: Words): readonly Draft[] {
  const length = Number(optionOf(count));
  const options = rest.slice(2 * length).filter((word) => !CONDITIONS.includes(optionOf(word)));
  return Array.from({ length }, (_, index) => ['SET', ...rest.slice(2 * index, 2 * index + 2), ...options]);
}

/** Splits off a list that begins with a name and a count, such as `IDS 2 a b`. Options may come before or after it. */
function listIn(words: Words, name: string, itemWords = 1): { readonly items: Words; readonly options: readonly string[] } {
  const at = words.findIndex((word) => optionOf(word) === name);
  const length = itemWords * Number(optionOf(words[at + 1]));
  return { items: words.slice(at + 2, at + 2 + length), options: words.toSpliced(at, 2 + length).map(optionOf) };
}

function hashSet([, key = NOTHING, ...rest]: Words): readonly Draft[] | null {
  const { items, options } = listIn(rest, 'FIELDS', 2);
  const [unit, time = '', ...unknown] = options.filter((option) => option !== 'KEEPTTL' && !CONDITIONS.includes(option));
  if (unit === undefined) return [['HSET', key, ...items]];
  if (unit !== 'PXAT' || unknown.length > 0) return null;
  const fields = items.filter((_, index) => index % 2 === 0);
  return [
    ['HSET', key, ...items],
    ['HPEXPIREAT', key, time, 'FIELDS', String(fields.length), ...fields],
  ];
}

/** XRANGE would read an ID without a sequence number as a range. */
function wholeId(word: Buffer | string): string {
  const [milliseconds, sequence = '0'] = word.toString().split('-');
  return `${milliseconds}-${sequence}`;
}

const script = (key: Buffer, ...words: Draft): Draft => ['EVAL', STREAM_SCRIPT, '1', key, ...words];

function addOrTrim(words: Words, isAdd: boolean): readonly Draft[] | null {
  const [name = NOTHING, key = NOTHING] = words;
  let [policy, isIdempotent] = ['', false];
  let trim: Words = [];
  let at = 2;
  for (; at < words.length; at += 1) {
    const option = optionOf(words[at]);
    if (POLICIES.includes(option)) policy = option;
    else if (option === 'IDMP' || option === 'IDMPAUTO') [isIdempotent, at] = [true, at + (option === 'IDMP' ? 2 : 1)];
    else if (option === 'MAXLEN' || option === 'MINID') {
      const last = at + (['=', '~'].includes(optionOf(words[at + 1])) ? 2 : 1);
      [trim, at] = [[words[at] ?? NOTHING, words[last] ?? NOTHING], last];
    } else if (option === 'LIMIT') at += 1;
    else if (option !== 'NOMKSTREAM') break;
  }
  if ((policy === '' && !isIdempotent) || (!isAdd && at < words.length)) return null;
  const entry = words.slice(at);
  // The source sends the ID of every entry that it has added. This one was a duplicate.
  if (isIdempotent && optionOf(entry[0]) === '*') return [];
  const [strategy, threshold] = trim.map(optionOf);
  if (policy === '' || policy === 'KEEPREF' || !strategy || !threshold) return [[name, key, ...trim, ...entry]];
  const trimming = script(key, strategy, policy, strategy === 'MINID' ? wholeId(threshold) : threshold);
  return isAdd ? [[name, key, ...entry], trimming] : [trimming];
}

function deleteEntries(key: Buffer, group: Buffer | null, rest: Words): readonly Draft[] | null {
  const { items, options } = listIn(rest, 'IDS');
  const [policy = 'KEEPREF', ...unknown] = options;
  if (!POLICIES.includes(policy) || unknown.length > 0) return null;
  return [script(key, group ? 'XACKDEL' : 'XDELEX', policy, group ?? '', ...items.map(wholeId))];
}

function release([, key = NOTHING, group = NOTHING, mode, ...rest]: Words): readonly Draft[] | null {
  const { items, options } = listIn(rest, 'IDS');
  const [option, count, ...unknown] = options.filter((each) => each !== 'FORCE');
  if ((option !== undefined && option !== 'RETRYCOUNT') || unknown.length > 0) return null;
  const deliveries = count ?? (optionOf(mode) === 'FATAL' ? String(DELIVERIES_MAX) : optionOf(mode));
  return [script(key, options.includes('FORCE') ? 'XNACK FORCE' : 'XNACK', deliveries, group, ...items.map(wholeId))];
}
