/** Compares the source with the target, key by key. */
import type { Clock } from '../../base/clock.ts';
import { IMPORT_KEY_PREFIX } from '../../base/import-keys.ts';
import { pause } from '../../base/timing.ts';
import type { Random } from '../../base/random.ts';
import type { RdbEvent, ValuePart } from '../../interfaces/redis/rdb/events.ts';
import { RdbParser } from '../../interfaces/redis/rdb/parser.ts';
import { JSON_TYPE } from '../../storage/keyspace/values/json.ts';
import { Digest } from './digest.ts';
import { contentOf, itemsIn, RejectedError, textOf } from './key-content.ts';
import type { Ask } from './key-content.ts';
import type { Problems } from './problems.ts';
import type { Selection } from './selection.ts';
import type { SteadyConnection } from './steady-connection.ts';

/** Keys that are read at the same time. */
const KEYS_AT_ONCE = 250;
const SCAN_COUNT = 1_000;
/** A key that differs may have changed while it was read. */
const TRIES_MAX = 5;
const RETRY_MS = 500;
/** Tolerates different clocks and the time between the two reads. */
const TTL_DIFFERENCE_MS_MAX = 5_000;
/** Hash fields that expire within this time aren't compared. It is longer than all tries. */
const FIELD_TTL_MS_MIN = 10_000;
const OTHER_KEYS_ADVICE = '; --allow-other-keys accepts that';
const NO_CONTENT = new Digest().text;

export interface VerifyParts {
  readonly target: SteadyConnection;
  readonly selection: Selection;
  readonly problems: Problems;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly totals: { compared: number; changing: number; onlyInTarget: number };
  /** Applications are still running, so a key that keeps changing is only counted. Otherwise it is a problem. */
  readonly expectsWrites: boolean;
  /** The fraction of keys to compare, from 0 to 1. */
  readonly share: number;
  readonly random: Random;
  /** Converts a deadline of the target, where a running import has paused it. */
  readonly resumedDeadline: (deadlineMs: number) => number;
}

/** How to treat keys that exist only in the target. */
export type ExtraKeys = 'problem' | 'count' | 'ignore';

/** Compares the keys of two servers. */
export async function compareServers(source: SteadyConnection, extraKeys: ExtraKeys, parts: VerifyParts): Promise<void> {
  const { target, selection, problems } = parts;
  const databases = new Set([...(await databasesOf(source)).keys(), ...(await databasesOf(target)).keys()]);
  for (const database of [...databases].filter((each) => selection.hasDatabase(each)).sort((one, other) => one - other)) {
    if (!(await selectBoth(source, target, database, problems))) continue;
    const compare = (key: Buffer): Promise<void> => {
      const soonMs = parts.clock.wallMs() + FIELD_TTL_MS_MIN;
      return compareKey(parts, database, key, soonMs, () => summaryOf(askOn(source), key, new Digest(soonMs)));
    };
    await forEachKey(source, parts, (key) => compare(key));
    if (extraKeys === 'ignore') continue;
    await forEachKey(target, parts, async (key) => {
      const found = await source.ask(['EXISTS', key]);
      if (found.type !== 'integer' || found.value !== 0n) return;
      if (extraKeys === 'problem') await compare(key);
      else parts.totals.onlyInTarget += 1;
    });
  }
}

async function selectBoth(
  source: SteadyConnection,
  target: SteadyConnection,
  database: number,
  problems: Problems,
): Promise<boolean> {
  for (const [side, connection] of [
    ['source', source],
    ['target', target],
  ] as const) {
    const reply = await connection.ask(['SELECT', String(database)]);
    if (reply.type !== 'error') continue;
    problems.add({ database, key: null, reason: `the ${side} replied ${reply.message}` });
    return false;
  }
  return true;
}

/** Compares the keys of an RDB file with those of a server. */
export async function compareFile(read: () => Promise<Buffer | null>, extraKeys: ExtraKeys, parts: VerifyParts): Promise<void> {
  const parser = new RdbParser();
  const comparison = new FileComparison(parts);
  while (!parser.isAtEnd && !parts.signal.aborted) {
    const chunk = await read();
    if (chunk === null) throw new Error(`the data ends too early, after ${parser.position} bytes`);
    parser.push(chunk);
    for (let event = parser.next(); event !== null; event = parser.next()) await comparison.take(event);
  }
  await comparison.finish();
  // A lower bound, because the names in the file may not fit into memory.
  const count = extraKeys === 'ignore' ? 0 : Math.max(0, (await countTargetKeys(parts)) - comparison.keys);
  if (extraKeys === 'count') parts.totals.onlyInTarget = count;
  else if (count > 0)
    parts.problems.add({
      database: 0,
      key: null,
      reason: `the target has at least ${count} keys that the file lacks${OTHER_KEYS_ADVICE}`,
    });
}

async function countTargetKeys(parts: VerifyParts): Promise<number> {
  let keys = 0;
  for (const database of (await databasesOf(parts.target)).keys()) {
    if (!parts.selection.hasDatabase(database)) continue;
    await parts.target.ask(['SELECT', String(database)]);
    await forEachKey(parts.target, { ...parts, share: 1 }, () => Promise.resolve((keys += 1)));
  }
  return keys;
}

class FileComparison {
  /** Keys that the target should have, including those outside the sample. */
  keys = 0;
  readonly #parts: VerifyParts;
  #database = 0;
  #isMissingDatabase = false;
  #key: { readonly name: Buffer; readonly deadlineMs: number | null } | null = null;
  #type = '';
  #soonMs = 0;
  #digest = new Digest();
  #running: Promise<void>[] = [];

  constructor(parts: VerifyParts) {
    this.#parts = parts;
  }

  async take(event: RdbEvent): Promise<void> {
    if (event.type === 'database') await this.#select(event.index);
    else if (event.type === 'key') this.#begin(event.key, event.deadlineMs);
    else if (event.type === 'part' && this.#key !== null) {
      this.#type = typeOf(event.part);
      this.#digest.part(event.part);
    } else if (event.type === 'key-end' && this.#key !== null) {
      this.#compare(this.#key.name, this.#key.deadlineMs);
      if (this.#running.length >= KEYS_AT_ONCE) await this.finish();
    }
  }

  async finish(): Promise<void> {
    await Promise.all(this.#running.splice(0));
  }

  async #select(database: number): Promise<void> {
    await this.finish();
    this.#database = database;
    const reply = await this.#parts.target.ask(['SELECT', String(database)]);
    this.#isMissingDatabase = reply.type === 'error';
    if (!this.#isMissingDatabase || !this.#parts.selection.hasDatabase(database)) return;
    this.#parts.problems.add({ database, key: null, reason: 'the target does not have this database' });
  }

  #begin(key: Buffer, deadlineMs: number | null): void {
    const { selection, share, random, clock } = this.#parts;
    const isWanted = !this.#isMissingDatabase && selection.hasDatabase(this.#database) && selection.hasKey(key);
    const isExpired = deadlineMs !== null && deadlineMs <= clock.wallMs();
    if (isWanted && !isExpired) this.keys += 1;
    this.#key = isWanted && !isExpired && random.fraction() < share ? { name: Buffer.from(key), deadlineMs } : null;
    this.#soonMs = clock.wallMs() + FIELD_TTL_MS_MIN;
    this.#digest = new Digest(this.#soonMs);
  }

  #compare(key: Buffer, deadlineMs: number | null): void {
    const { clock } = this.#parts;
    const summary = { type: this.#type, digest: this.#digest.text };
    const ttlMs = (): number | null => (deadlineMs === null ? null : deadlineMs - clock.wallMs());
    const summarize = (): Promise<Summary> => Promise.resolve({ ...summary, ttlMs: ttlMs() });
    this.#running.push(compareKey(this.#parts, this.#database, key, this.#soonMs, summarize));
  }
}

const askOn =
  (connection: SteadyConnection): Ask =>
  (words) =>
    connection.ask(words);

/** The names of the types as TYPE returns them. */
function typeOf({ kind }: ValuePart): string {
  if (kind === 'sorted-set') return 'zset';
  if (kind === 'json') return JSON_TYPE;
  return ['messages', 'group', 'consumer'].includes(kind) ? 'stream' : kind;
}

async function forEachKey(
  connection: SteadyConnection,
  parts: VerifyParts,
  visit: (key: Buffer) => Promise<unknown>,
): Promise<void> {
  const { selection, share, random, signal } = parts;
  let cursor = '0';
  do {
    const [next, page] = itemsIn(await connection.ask(['SCAN', cursor, 'COUNT', String(SCAN_COUNT)]));
    cursor = textOf(next);
    const keys = (page === undefined ? [] : itemsIn(page))
      .flatMap((item) => (item.type === 'bulk' ? [item.bytes] : []))
      .filter(
        (key) => selection.hasKey(key) && !key.toString('latin1').startsWith(IMPORT_KEY_PREFIX) && random.fraction() < share,
      );
    for (let at = 0; at < keys.length; at += KEYS_AT_ONCE) {
      await Promise.all(keys.slice(at, at + KEYS_AT_ONCE).map(visit));
    }
  } while (cursor !== '0' && !signal.aborted);
}

async function compareKey(
  { target, problems, totals, clock, signal, resumedDeadline, expectsWrites }: VerifyParts,
  database: number,
  key: Buffer,
  soonMs: number,
  summarize: () => Promise<Summary>,
): Promise<void> {
  let before: Summary | null = null;
  let hadSameType = false;
  for (let tries = 1; ; tries += 1) {
    const [there, here] = await Promise.all([summaryOf(askOn(target), key, new Digest(soonMs, resumedDeadline)), summarize()]);
    const difference = differenceOf(here, resumed(there, resumedDeadline, clock.wallMs()));
    if (difference === null) break;
    // Writes don't explain a key that the target never has.
    hadSameType ||= here.type === there.type;
    const isChanging = hadSameType && before !== null && wasWritten(before, here);
    before = here;
    if (tries < TRIES_MAX && (await pause(clock, RETRY_MS, signal))) continue;
    if (isChanging && expectsWrites) {
      totals.changing += 1;
      return;
    }
    problems.add({ database, key, reason: isChanging ? 'keeps changing in the source; stop what writes to it' : difference });
    break;
  }
  totals.compared += 1;
}

/** Whether two reads of a key show a write in between. Without one, a TTL can only decrease. */
function wasWritten(before: Summary, after: Summary): boolean {
  return before.type !== after.type || before.digest !== after.digest || (after.ttlMs ?? Infinity) > (before.ttlMs ?? Infinity);
}

/** @throws Error if the server refuses, because an empty text would look like a server without keys or writes */
export async function infoOf(connection: SteadyConnection, section: string): Promise<string> {
  const reply = await connection.ask(['INFO', section]);
  if (reply.type !== 'error') return textOf(reply);
  const hint = reply.message.startsWith('NOPERM') ? '; the users of the source and the target need the rule +info' : '';
  throw new Error(`INFO failed: ${reply.message}${hint}`);
}

/** 1 for servers other than Quorate. */
export async function shardsOf(connection: SteadyConnection): Promise<number> {
  return Number(/^shards:(\d+)/m.exec(await infoOf(connection, 'quorate'))?.[1] ?? 1);
}

/** INFO only counts the keys of one shard. */
async function databasesOfShards(connection: SteadyConnection): Promise<ReadonlyMap<number, number>> {
  const databases = new Map<number, number>();
  for (let database = 0; ; database += 1) {
    const selected = await connection.ask(['SELECT', String(database)]);
    if (selected.type === 'error' && database > 0) return databases;
    const size = await connection.ask(['DBSIZE']);
    if (size.type === 'error') throw new Error(`${connection.label}: DBSIZE failed: ${size.message}`);
    if (size.type === 'integer' && size.value > 0n) databases.set(database, Number(size.value));
  }
}

/** The number of keys in each database that has some. The connection may select another database. */
export async function databasesOf(connection: SteadyConnection): Promise<ReadonlyMap<number, number>> {
  if ((await shardsOf(connection)) > 1) return databasesOfShards(connection);
  const text = await infoOf(connection, 'keyspace');
  return new Map([...text.matchAll(/^db(\d+):keys=(\d+)/gm)].map(([, database, keys]) => [Number(database), Number(keys)]));
}

interface Summary {
  readonly type: string;
  readonly digest: string;
  /** Null if the key doesn't expire. */
  readonly ttlMs: number | null;
}

async function summaryOf(ask: Ask, key: Buffer, digest: Digest): Promise<Summary> {
  // Most keys are strings, so request the value together with the type to save a second round trip.
  const [type, ttl, value] = await Promise.all([ask(['TYPE', key]), ask(['PTTL', key]), ask(['GET', key])]);
  const name = textOf(type);
  try {
    if (name === 'string' && value.type === 'bulk') digest.part({ kind: 'string', value: value.bytes });
    else if (name !== 'none') for await (const part of contentOf(ask, key, name)) digest.part(part);
  } catch (error) {
    if (!(error instanceof RejectedError)) throw error;
    // For example, the key was replaced by one of another type in the meantime.
    digest.add('rejected', error.message);
  }
  const ttlMs = ttl.type === 'integer' && ttl.value >= 0n ? Number(ttl.value) : null;
  return { type: name, digest: digest.text, ttlMs };
}

function resumed(summary: Summary, resumedDeadline: (deadlineMs: number) => number, nowMs: number): Summary {
  return summary.ttlMs === null ? summary : { ...summary, ttlMs: resumedDeadline(nowMs + summary.ttlMs) - nowMs };
}

function differenceOf(source: Summary, target: Summary): string | null {
  if (source.type === target.type) {
    if (source.digest !== target.digest) return `the ${source.type} differs`;
    if ((source.ttlMs === null) !== (target.ttlMs === null)) {
      return source.ttlMs === null ? 'expires only in the target' : 'expires only in the source';
    }
    const differenceMs = Math.abs((source.ttlMs ?? 0) - (target.ttlMs ?? 0));
    return differenceMs > TTL_DIFFERENCE_MS_MAX ? `expires ${Math.round(differenceMs / 1000)} s earlier or later` : null;
  }
  // If all fields of a hash are about to expire, one server may have deleted it already.
  if ([source, target].every(({ type, digest }) => type === 'none' || (type === 'hash' && digest === NO_CONTENT))) return null;
  if (target.type === 'none') return 'missing in the target';
  // A read replica hides an expired key before its primary deletes it.
  if (source.type === 'none')
    return target.ttlMs !== null && target.ttlMs <= 0 ? null : `missing in the source${OTHER_KEYS_ADVICE}`;
  return `is a ${source.type} in the source and a ${target.type} in the target`;
}
