/**
 * Keeps keys and hash fields from expiring in the target during a live import. Only the source knows whether a key has expired: a command that renews the
 * TTL may still be on its way. So the import adds a large offset to every deadline, applies the source's DEL as any replica does, and
 * subtracts the offset at the end. The deadlines stay in the target, so they need no memory here and survive a killed import.
 */
import { IMPORT_KEY_PREFIX } from '../../base/import-keys.ts';
import type { ValuePart } from '../../interfaces/redis/rdb/events.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import type { Random } from '../../base/random.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { deadlinesOf, itemsIn, textOf } from './key-content.ts';
import type { SteadyConnection } from './steady-connection.ts';
import { databasesOf } from './verify.ts';

/** A set of the ranges that may have paused deadlines. It has no TTL, so that it outlasts a killed import. */
export const PAUSED_KEY = `${IMPORT_KEY_PREFIX}paused-ttls`;
/** Each import moves deadlines into its own range, so that it restores only its own. The first one starts in the year 144,683. */
const RANGES = 1_000;
const FIRST_RANGE_MS = 2 ** 52;
/** The set also has a range plus this number if the range may have deadlines of hash fields. */
const WITH_FIELDS = RANGES;
/** Deadlines after the year 2109 don't fit into a range, and need no pause. */
const RANGE_MS = 2 ** 42;
const SCAN_COUNT = 1_000;

interface TimeFormat {
  readonly unitMs: number;
  readonly isRelative: boolean;
}

const EX = { unitMs: 1_000, isRelative: true };
const PX = { unitMs: 1, isRelative: true };
const EXAT = { unitMs: 1_000, isRelative: false };
const PXAT = { unitMs: 1, isRelative: false };
/** Redis 7 sends only PXAT and PEXPIREAT. Older versions send the others too. */
const SET_OPTIONS = new Map<string, TimeFormat>(Object.entries({ EX, PX, EXAT, PXAT }));
const SET_COMMANDS = new Map<string, TimeFormat>(Object.entries({ SETEX: EX, PSETEX: PX }));
const EXPIRE_COMMANDS = new Map<string, TimeFormat>(Object.entries({ EXPIRE: EX, PEXPIRE: PX, EXPIREAT: EXAT, PEXPIREAT: PXAT }));

export class TtlPause {
  readonly range: number;
  readonly #onFirstUse: () => void;
  #isUsed = false;
  #hasFields = false;

  constructor(taken: ReadonlySet<number>, random: Random, onFirstUse: () => void) {
    const free = Array.from({ length: RANGES }, (_, range) => range).filter((range) => !taken.has(range));
    this.range = free[random.below(Math.max(1, free.length))] ?? 0;
    this.#onFirstUse = onFirstUse;
  }

  get isUsed(): boolean {
    return this.#isUsed;
  }

  /** Its members of the set at PAUSED_KEY. */
  get marks(): readonly number[] {
    return this.#hasFields ? [this.range, this.range + WITH_FIELDS] : [this.range];
  }

  /** Commands for the end of every transaction, because FLUSHALL of the source may have deleted the record. */
  get record(): readonly Words[] {
    return this.#isUsed ? [['SADD', PAUSED_KEY, ...this.marks.map(String)]] : [];
  }

  deadline(deadlineMs: number | null): number | null {
    if (deadlineMs === null || deadlineMs >= RANGE_MS) return deadlineMs;
    if (!this.#isUsed) this.#onFirstUse();
    this.#isUsed = true;
    return offsetOf(this.range) + Math.max(0, deadlineMs);
  }

  /** A deadline in the target, as it will be after the pause. */
  resumed(deadlineMs: number): number {
    return rangeOf(deadlineMs) === this.range ? deadlineMs - offsetOf(this.range) : deadlineMs;
  }

  /** Pauses the deadlines of hash fields. */
  part(part: ValuePart): ValuePart {
    if (part.kind !== 'hash' || part.fields.every(({ deadlineMs }) => deadlineMs === null)) return part;
    this.#hasFields = true;
    return { ...part, fields: part.fields.map((field) => ({ ...field, deadlineMs: this.deadline(field.deadlineMs) })) };
  }

  /** Pauses the deadline that a command of the source sets, if any. @param name in upper case */
  command(name: string, words: Words, nowMs: number): Words {
    const [, key = '', second = '', third = ''] = words;
    const paused = (time: Words[number], { unitMs, isRelative }: TimeFormat): string => {
      const deadlineMs = Number(time.toString()) * unitMs + (isRelative ? nowMs : 0);
      return String(this.deadline(Math.min(deadlineMs, Number.MAX_SAFE_INTEGER)));
    };
    const expire = EXPIRE_COMMANDS.get(name);
    // The source sends only commands whose condition, such as GT, was true.
    if (expire !== undefined) return ['PEXPIREAT', key, paused(second, expire)];
    const set = SET_COMMANDS.get(name);
    if (set !== undefined) return ['SET', key, third, 'PXAT', paused(second, set)];
    const fieldExpire = name.startsWith('H') ? EXPIRE_COMMANDS.get(name.slice(1)) : undefined;
    this.#hasFields ||= fieldExpire !== undefined;
    if (fieldExpire !== undefined) return ['HPEXPIREAT', key, paused(second, fieldExpire), ...words.slice(3)];
    if (name !== 'SET' && name !== 'HSETEX') return words;
    for (let at = name === 'SET' ? 3 : 2; at < words.length - 1; at += 1) {
      const option = String(words[at]).toUpperCase();
      if (option === 'FIELDS') at += 1 + 2 * Number(String(words[at + 1]));
      const format = SET_OPTIONS.get(option);
      if (format === undefined) continue;
      this.#hasFields ||= name === 'HSETEX';
      return [...words.slice(0, at), 'PXAT', paused(words[at + 1] ?? '', format), ...words.slice(at + 2)];
    }
    return words;
  }
}

function offsetOf(range: number): number {
  return FIRST_RANGE_MS + range * RANGE_MS;
}

function rangeOf(deadlineMs: number): number {
  const range = Math.floor((deadlineMs - FIRST_RANGE_MS) / RANGE_MS);
  return range < RANGES ? range : -1;
}

/** The ranges of imports that are still running or were killed. */
export async function pausedRanges(target: SteadyConnection): Promise<ReadonlySet<number>> {
  const ranges = new Set<number>();
  for (const database of (await databasesOf(target)).keys()) {
    await target.ask(['SELECT', String(database)]);
    for (const range of itemsIn(await askAboutKey(target, ['SMEMBERS', PAUSED_KEY]))) ranges.add(Number(textOf(range)));
  }
  return ranges;
}

/** @throws if the target's user may not run the commands that find paused deadlines */
export async function checkRestorable(target: SteadyConnection): Promise<void> {
  await askAboutKey(target, ['SCAN', '0', 'COUNT', '1']);
  await askAboutKey(target, ['PEXPIRETIME', PAUSED_KEY]);
}

/** Restores the deadlines in these ranges, which deletes the keys that have expired. It is safe to run again after a failure. */
export async function restoreTtls(
  target: SteadyConnection,
  ranges: ReadonlySet<number>,
  totals: { restored: number },
): Promise<void> {
  if (ranges.size === 0) return;
  const databases = [...(await databasesOf(target)).keys()];
  const hasFields = [...ranges].some((range) => range >= WITH_FIELDS) && (await hasFieldTtls(target));
  for (const database of databases) {
    await target.ask(['SELECT', String(database)]);
    for await (const keys of pagesOf(target, (cursor) => ['SCAN', cursor])) {
      const restored = await Promise.all(keys.map((key) => restoreTtl(target, key, ranges)));
      totals.restored += restored.filter(Boolean).length;
    }
    if (!hasFields) continue;
    for await (const keys of pagesOf(target, (cursor) => ['SCAN', cursor, 'TYPE', 'hash']))
      for (const count of await Promise.all(keys.map((key) => restoreFieldTtls(target, key, ranges)))) totals.restored += count;
  }
  // Only now, because MOVE can take a paused key to a database that has no record.
  for (const database of databases) {
    await target.ask(['SELECT', String(database)]);
    await askAboutKey(target, ['SREM', PAUSED_KEY, ...[...ranges].map(String)]);
  }
}

/** False for a target that has rejected them all. */
async function hasFieldTtls(target: SteadyConnection): Promise<boolean> {
  const reply = await target.ask(['HPEXPIRETIME', PAUSED_KEY, 'FIELDS', '1', '']);
  return reply.type !== 'error' || !/^ERR (unknown command|.* feature level)/.test(reply.message);
}

async function* pagesOf(target: SteadyConnection, scan: (cursor: string) => Words): AsyncGenerator<readonly Buffer[]> {
  let cursor = '0';
  do {
    const [next, page] = itemsIn(await askAboutKey(target, [...scan(cursor), 'COUNT', String(SCAN_COUNT)]));
    cursor = next === undefined ? '0' : textOf(next);
    yield (page === undefined ? [] : itemsIn(page)).flatMap((item) => (item.type === 'bulk' ? [item.bytes] : []));
  } while (cursor !== '0');
}

/** Returns the number of fields. */
async function restoreFieldTtls(target: SteadyConnection, key: Buffer, ranges: ReadonlySet<number>): Promise<number> {
  let count = 0;
  for await (const fields of pagesOf(target, (cursor) => ['HSCAN', key, cursor, 'NOVALUES'])) {
    const deadlines = await deadlinesOf((words) => askAboutKey(target, words), key, fields);
    const commands = fields.flatMap((field, at) => {
      const pausedMs = deadlines[at] ?? -1;
      const range = rangeOf(pausedMs);
      return ranges.has(range) ? [['HPEXPIREAT', key, String(pausedMs - offsetOf(range)), 'FIELDS', '1', field]] : [];
    });
    count += (await Promise.all(commands.map((words) => askAboutKey(target, words)))).length;
  }
  return count;
}

async function restoreTtl(target: SteadyConnection, key: Buffer, ranges: ReadonlySet<number>): Promise<boolean> {
  const reply = await askAboutKey(target, ['PEXPIRETIME', key]);
  const pausedMs = reply.type === 'integer' ? Number(reply.value) : -1;
  const range = rangeOf(pausedMs);
  if (!ranges.has(range)) return false;
  await askAboutKey(target, ['PEXPIREAT', key, String(pausedMs - offsetOf(range))]);
  return true;
}

/** Returns null for keys that the user may not access: its import can't have written them. @throws for other errors */
async function askAboutKey(target: SteadyConnection, words: Words): Promise<ReceivedReply> {
  const reply = await target.ask(words);
  if (reply.type !== 'error') return reply;
  if (/^NOPERM .*to access/.test(reply.message)) return { type: 'null' };
  throw new Error(`${target.label}: ${String(words[0])} failed: ${reply.message}`);
}
