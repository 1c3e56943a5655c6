/** Random writes of every type, on collections that are packed and on those in trees, and a way to compare what two servers hold. */
import type { Random } from '../../../src/base/random.ts';
import type { RespClient, RespReply } from '../../support/resp-client.ts';

export const DATABASES = [0, 3];
/** With elements of this length, a collection is in trees from about 30 elements on. */
const PADDING = 'x'.repeat(300);

/** In a template, a word in braces is drawn each time. */
const TEMPLATES = `
  SET s{key} {element}; SET s{key} {number} PX 9000000; INCR s{key}; APPEND s{key} {element}; SETRANGE s{key} {offset} ab
  SETBIT s{key} {offset} 1; GETDEL s{key}; PFADD p{key} {element}; MSET s{key} a s{key} b; SET short{key} v PX 5
  HSET h{key} {element} {number} {element} a; HDEL h{key} {element}; HINCRBY h{key} {element} 2
  SADD e{key} {element} {element}; SREM e{key} {element}; SPOP e{key}; SMOVE e{key} e{key} {element}; SUNIONSTORE e{key} e{key} e{key}
  ZADD z{key} {score} {element} {score} {element}; ZREM z{key} {element}; ZINCRBY z{key} 0.1 {element}; ZPOPMIN z{key}
  ZREMRANGEBYRANK z{key} 2 3; GEOADD z{key} 13.{number} 52.{number} {element}
  RPUSH l{key} {element} {element} {element}; LPUSH l{key} {element} {element} {element}; LPOP l{key} 2; RPOP l{key}
  LSET l{key} 3 {element}; LINSERT l{key} AFTER {element} {element}; LREM l{key} 0 {element}; LREM l{key} -2 {element}
  LTRIM l{key} 1 -2; LMOVE l{key} l{key} LEFT RIGHT
  XADD x{key} {next} f {element}; XADD x{key} {next} f {element} g {number}; XADD x{key} MAXLEN 40 {next} {number} {element}
  XDEL x{key} {id} {id}; XTRIM x{key} MINID {old}; XGROUP CREATE x{key} g{key} 0; XGROUP SETID x{key} g{key} {id}
  XREADGROUP GROUP g{key} c{key} COUNT 9 STREAMS x{key} >; XREADGROUP GROUP g{key} c{key} STREAMS x{key} 0; XACK x{key} g{key} {id} {id}
  XCLAIM x{key} g{key} c{key} 0 {id} {id}; XAUTOCLAIM x{key} g{key} c{key} 0 0 COUNT 2; XGROUP CREATECONSUMER x{key} g{key} c{number}
  PEXPIRE {any} 8000000; PERSIST {any}; EVAL redis.call('sadd',KEYS[1],ARGV[1])redis.call('lpush',KEYS[2],ARGV[1]) 2 e{key} l{key} {element}`;

const RARE_TEMPLATES = `
  DEL {any}; RENAME {any} other{key}; COPY {any} other{key} DB 3 REPLACE; MOVE {any} 3; MOVE {any} 0; SWAPDB 0 3; SELECT 0; SELECT 3
  XGROUP DESTROY x{key} g{key}; XGROUP DELCONSUMER x{key} g{key} c{key}; XSETID x{key} {next}; LTRIM l{key} 0 5; XTRIM x{key} MAXLEN 3`;

const split = (text: string): readonly string[] => text.trim().split(/\s*[;\n]\s*/);

export class RandomWrites {
  readonly #random: Random;
  readonly #templates: readonly string[];
  #lastId: number;

  /** @param more further templates */
  constructor(random: Random, more = '', firstId = 1) {
    this.#lastId = firstId;
    this.#random = random;
    this.#templates = split(`${TEMPLATES}\n${more}`);
  }

  /** Many of them fail, for example because a group doesn't exist. */
  next(): readonly string[] {
    const templates = this.#random.below(60) === 0 ? split(RARE_TEMPLATES) : this.#templates;
    return this.#fill(templates[this.#random.below(templates.length)] ?? '');
  }

  /** Makes the collections of the selected database large. */
  *growth(): Generator<readonly string[], void, undefined> {
    const templates = split(`HSET h{key} {element} 1; SADD e{key} {element}; ZADD z{key} {score} {element}; RPUSH l{key} {element}
      XADD x{key} {next} f {element}; APPEND s{key} {element}`);
    for (let round = 0; round < 90; round += 1) for (const template of templates) yield this.#fill(template);
  }

  #fill(template: string): readonly string[] {
    return template.split(' ').map((word) => word.replaceAll(/\{(\w+)\}/g, (_, name: string) => String(this.#draw(name))));
  }

  #draw(name: string): string | number {
    const below = (bound: number): number => this.#random.below(bound);
    if (name === 'key') return below(2);
    if (name === 'any') return `${'shezlx'[below(6)] ?? ''}${below(2)}`;
    if (name === 'element') return below(8) === 0 ? below(9) : `${below(60)}${PADDING}`;
    if (name === 'score') return ['inf', '-inf', '1e-7', '0.1', '-3', '12345678901234567890'][below(12)] ?? below(50);
    if (name === 'next') return `${(this.#lastId += 1)}-${below(2) * 70_000}`;
    if (name === 'id') return `${Math.max(1, this.#lastId - below(30))}-0`;
    if (name === 'old') return Math.max(1, this.#lastId - 100);
    return below(name === 'offset' ? 9000 : 40);
  }
}

function plain(reply: RespReply): unknown {
  if (reply.type === 'array') return reply.items.map(plain);
  if (reply.type === 'bulk') return reply.bytes.toString('latin1').replaceAll(PADDING, '…');
  return reply.type === 'integer' ? reply.value : reply.type === 'simple' ? reply.text : null;
}

export async function ask(client: RespClient, ...words: readonly (string | number | Buffer)[]): Promise<unknown> {
  return plain(await client.ask(...words));
}

function pairsOf(flat: unknown): Record<string, unknown> {
  const items = flat as readonly unknown[];
  return Object.fromEntries(items.flatMap((name, at) => (at % 2 === 0 ? [[String(name), items[at + 1]]] : [])));
}

async function streamOf(client: RespClient, key: string): Promise<unknown> {
  const stream = pairsOf(await ask(client, 'XINFO', 'STREAM', key, 'FULL', 'COUNT', 0));
  const groups = (stream['groups'] as readonly unknown[]).map(pairsOf).map((group) => ({
    ...{ name: group['name'], last: group['last-delivered-id'] },
    pending: (group['pending'] as readonly unknown[][]).map((entry) => entry.slice(0, 4)),
    consumers: (group['consumers'] as readonly unknown[]).map((consumer) => pairsOf(consumer)['name']),
  }));
  return [...['entries', 'last-generated-id', 'max-deleted-entry-id', 'entries-added'].map((name) => stream[name]), groups];
}

/** @param hasFieldDeadlines whether the server has HPEXPIRETIME */
export async function valueOf(client: RespClient, key: string, hasFieldDeadlines = false): Promise<unknown> {
  const type = await ask(client, 'TYPE', key);
  if (type === 'stream') return streamOf(client, key);
  if (type === 'list') return ask(client, 'LRANGE', key, 0, -1);
  if (type === 'set') return ((await ask(client, 'SMEMBERS', key)) as string[]).sort();
  if (type === 'zset') {
    const flat = (await ask(client, 'ZRANGE', key, 0, -1, 'WITHSCORES')) as string[];
    return flat.map((word, at) => (at % 2 === 0 ? word : Number(word.replace('inf', 'Infinity'))));
  }
  if (type !== 'hash') return ask(client, 'GET', key);
  const fields = pairsOf(await ask(client, 'HGETALL', key));
  const names = Object.keys(fields).sort();
  const words = names.map((name) => name.replace('…', PADDING));
  return [fields, hasFieldDeadlines ? await ask(client, 'HPEXPIRETIME', key, 'FIELDS', names.length, ...words) : null];
}

/** Everything except keys that are about to expire. Selects database 0 at the end. */
export async function contentsOf(client: RespClient, hasFieldDeadlines = false): Promise<Record<string, unknown>> {
  const contents: Record<string, unknown> = {};
  for (const database of DATABASES.toReversed()) {
    await client.ask('SELECT', database);
    const keys = ((await ask(client, 'KEYS', '*')) as string[]).filter((key) => !key.startsWith('short'));
    const read = async (key: string): Promise<void> => {
      contents[`${database}/${key}`] = await Promise.all([
        valueOf(client, key, hasFieldDeadlines),
        ask(client, 'PEXPIRETIME', key),
      ]);
    };
    await Promise.all(keys.map(read));
  }
  const libraries = (await ask(client, 'FUNCTION', 'LIST', 'WITHCODE')) as unknown[];
  return { ...contents, libraries: libraries.map((library) => String(pairsOf(library)['library_code'])).sort() };
}
