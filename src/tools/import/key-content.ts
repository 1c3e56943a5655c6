/** Reads the value of a key from a server in pages, and returns it in the same parts as the parser of RDB files. */
import type { PendingMessage, StreamMessage, ValuePart } from '../../interfaces/redis/rdb/events.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { JSON_TYPE } from '../../storage/keyspace/values/json.ts';

export type Ask = (words: Words) => Promise<ReceivedReply>;

const PAGE_ITEMS = 1_000;
/** Larger hashes and sets are read in steps, so that other clients of the server don't have to wait. */
const WHOLE_ITEMS_MAX = 10_000;
const NOTHING = Buffer.alloc(0);

/** The server rejected a command. */
export class RejectedError extends Error {}

/** @param type as TYPE returns it. @throws RejectedError, or ConnectionLostError */
export async function* contentOf(ask: Ask, key: Buffer, type: string): AsyncGenerator<ValuePart> {
  switch (type) {
    case 'string':
      for (const value of stringsIn([await ask(['GET', key])])) yield { kind: 'string', value };
      return;
    case 'list':
      for await (const items of pagesOf(ask, 1, (from, to) => ['LRANGE', key, from, to])) yield { kind: 'list', items };
      return;
    case 'zset':
      for await (const flat of pagesOf(ask, 2, (from, to) => ['ZRANGE', key, from, to, 'WITHSCORES'])) {
        yield { kind: 'sorted-set', members: pairsOf(flat).map(([member, score]) => ({ member, score: scoreIn(score) })) };
      }
      return;
    case 'set':
      for await (const members of elementsOf(ask, key, { count: 'SCARD', whole: 'SMEMBERS', scan: 'SSCAN', size: 1 })) {
        yield { kind: 'set', members };
      }
      return;
    case 'hash':
      for await (const flat of elementsOf(ask, key, { count: 'HLEN', whole: 'HGETALL', scan: 'HSCAN', size: 2 })) {
        const pairs = pairsOf(flat);
        const deadlines = await deadlinesOf(
          ask,
          key,
          pairs.map(([field]) => field),
        );
        yield { kind: 'hash', fields: pairs.map(([field, value], at) => ({ field, value, deadlineMs: deadlines[at] ?? null })) };
      }
      return;
    case 'stream':
      yield* streamOf(ask, key);
      return;
    case JSON_TYPE:
      for (const text of stringsIn([await ask(['JSON.GET', key])])) yield { kind: 'json', text };
      return;
    default:
      yield { kind: 'module', module: type };
  }
}

/** The deadlines of hash fields. Empty if the server lacks the command, and so has none. */
export async function deadlinesOf(ask: Ask, key: Buffer, fields: readonly Buffer[]): Promise<readonly (number | null)[]> {
  if (fields.length === 0) return [];
  const reply = await ask(['HPEXPIRETIME', key, 'FIELDS', String(fields.length), ...fields]);
  const items = reply.type === 'array' ? reply.items : [];
  return items.map((item) => (item.type === 'integer' && item.value >= 0n ? Number(item.value) : null));
}

/** @param size number of strings for one item */
async function* pagesOf(ask: Ask, size: number, words: (from: string, to: string) => Words): AsyncGenerator<Buffer[]> {
  for (let from = 0; ; from += PAGE_ITEMS) {
    const page = stringsIn(itemsIn(await ask(words(String(from), String(from + PAGE_ITEMS - 1)))));
    if (page.length > 0) yield page;
    if (page.length < PAGE_ITEMS * size) return;
  }
}

interface ElementCommands {
  readonly count: string;
  readonly whole: string;
  readonly scan: string;
  /** Number of strings for one element. */
  readonly size: 1 | 2;
}

async function* elementsOf(ask: Ask, key: Buffer, { count, whole, scan, size }: ElementCommands): AsyncGenerator<Buffer[]> {
  const total = accepted(await ask([count, key]));
  if (total.type === 'integer' && total.value <= WHOLE_ITEMS_MAX) {
    yield stringsIn(itemsIn(await ask([whole, key])));
    return;
  }
  // An element can be returned more than once.
  const seen = new Set<string>();
  let cursor = '0';
  do {
    const [next, page] = itemsIn(await ask([scan, key, cursor, 'COUNT', String(PAGE_ITEMS)]));
    cursor = next === undefined ? '0' : textOf(next);
    const flat = page === undefined ? [] : stringsIn(itemsIn(page));
    const fresh: Buffer[] = [];
    for (let at = 0; at < flat.length; at += size) {
      const name = (flat[at] ?? NOTHING).toString('latin1');
      if (seen.has(name)) continue;
      seen.add(name);
      fresh.push(...flat.slice(at, at + size));
    }
    yield fresh;
  } while (cursor !== '0');
}

async function* streamOf(ask: Ask, key: Buffer): AsyncGenerator<ValuePart> {
  for await (const page of afterEach(ask, (start) => ['XRANGE', key, start, '+'])) {
    const messages = page.map((row): StreamMessage => {
      const [id, fields] = itemsIn(row);
      return { id: textOf(id), fields: fields === undefined ? [] : stringsIn(itemsIn(fields)) };
    });
    yield { kind: 'messages', messages };
  }
  const facts = factsIn(await ask(['XINFO', 'STREAM', key]));
  yield {
    kind: 'stream',
    length: Number(textOf(facts.get('length'))),
    lastId: textOf(facts.get('last-generated-id')),
    counters: null,
  };
  for (const row of itemsIn(await ask(['XINFO', 'GROUPS', key]))) {
    const groupFacts = factsIn(row);
    const group = Buffer.from(textOf(groupFacts.get('name'), 'latin1'), 'latin1');
    yield { kind: 'group', group, lastId: textOf(groupFacts.get('last-delivered-id')), entriesRead: null };
    for await (const page of afterEach(ask, (start) => ['XPENDING', key, group, start, '+'], '')) {
      for (const pending of page) {
        const [id, consumer, idle, deliveries] = itemsIn(pending);
        const message: PendingMessage = {
          id: textOf(id),
          deliveredMs: Number(textOf(idle)),
          deliveries: Number(textOf(deliveries)),
        };
        yield { kind: 'consumer', group, consumer: Buffer.from(textOf(consumer, 'latin1'), 'latin1'), pending: [message] };
      }
    }
  }
}

/** Reads rows page by page. Each row starts with an ID, and each page continues after the last ID of the previous one. */
async function* afterEach(
  ask: Ask,
  words: (start: string) => Words,
  countWord = 'COUNT',
): AsyncGenerator<readonly ReceivedReply[]> {
  let start = '-';
  for (;;) {
    const count = countWord === '' ? [] : [countWord];
    const page = itemsIn(await ask([...words(start), ...count, String(PAGE_ITEMS)]));
    if (page.length > 0) yield page;
    const last = page.at(-1);
    if (last === undefined || page.length < PAGE_ITEMS) return;
    start = `(${textOf(itemsIn(last)[0])}`;
  }
}

/** Alternating names and values. */
function factsIn(reply: ReceivedReply): ReadonlyMap<string, ReceivedReply> {
  const items = itemsIn(reply);
  return new Map(items.flatMap((item, index) => (index % 2 === 0 ? [[textOf(item), items[index + 1] ?? item] as const] : [])));
}

function accepted(reply: ReceivedReply): ReceivedReply {
  if (reply.type === 'error') throw new RejectedError(reply.message);
  return reply;
}

export function itemsIn(reply: ReceivedReply): readonly ReceivedReply[] {
  const list = accepted(reply);
  return list.type === 'array' ? list.items : [];
}

function stringsIn(items: readonly ReceivedReply[]): Buffer[] {
  return items.map(accepted).flatMap((item) => (item.type === 'bulk' ? [item.bytes] : []));
}

export function textOf(reply: ReceivedReply | undefined, encoding: BufferEncoding = 'utf8'): string {
  if (reply?.type === 'bulk') return reply.bytes.toString(encoding);
  if (reply?.type === 'integer') return String(reply.value);
  return reply?.type === 'simple' ? reply.text : '';
}

function pairsOf(flat: readonly Buffer[]): readonly (readonly [Buffer, Buffer])[] {
  return Array.from({ length: flat.length / 2 }, (_, index) => [flat[index * 2] ?? NOTHING, flat[index * 2 + 1] ?? NOTHING]);
}

function scoreIn(text: Buffer): number {
  const word = text.toString('latin1');
  return word === 'inf' ? Infinity : word === '-inf' ? -Infinity : Number(word);
}
