/** The ways to set or delete many keys at once. */
import type { Command } from './target.ts';

/** Null deletes the key. */
export type Change = readonly [key: string, value: Buffer | null];

/** Its commands make all of its changes or none. The last reply says which. */
export interface Write {
  readonly commands: readonly Command[];
  readonly changes: readonly Change[];
}

export const FORMS = ['command', 'transaction', 'script'] as const;
export type Form = (typeof FORMS)[number];

export const EXPIRY_MS = 200;
const KEYS_PER_QUEUED_COMMAND = 20;

export function groupsOf<Item>(items: readonly Item[], size: number): (readonly Item[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size));
}

function script(call: string, keys: readonly string[], values: readonly Buffer[] = []): Command {
  return ['EVAL', `for n = 1, #KEYS do redis.call(${call}) end return 1`, String(keys.length), ...keys, ...values];
}

function commandsOf(form: Form, name: string, items: readonly Command[]): readonly Command[] {
  if (form === 'command') return [[name, ...items.flat()]];
  return [['MULTI'], ...groupsOf(items, KEYS_PER_QUEUED_COMMAND).map((group) => [name, ...group.flat()]), ['EXEC']];
}

export function setting(form: Form, changes: readonly (readonly [string, Buffer])[]): Write {
  if (form !== 'script') return { changes, commands: commandsOf(form, changes.length === 1 ? 'SET' : 'MSET', changes) };
  const [keys, values] = [changes.map(([key]) => key), changes.map(([, value]) => value)];
  return { changes, commands: [script("'SET', KEYS[n], ARGV[n]", keys, values)] };
}

/** @param keys for `flush`, all keys */
export function deleting(form: Form | 'expiry' | 'flush', keys: readonly string[]): Write {
  const changes = keys.map((key): Change => [key, null]);
  if (form === 'flush') return { changes, commands: [['FLUSHALL']] };
  if (form === 'expiry') return { changes, commands: [script(`'PEXPIRE', KEYS[n], ${EXPIRY_MS}`, keys)] };
  if (form === 'script') return { changes, commands: [script("'DEL', KEYS[n]", keys)] };
  const items = keys.map((key) => [key]);
  return { changes, commands: commandsOf(form, 'DEL', items) };
}
