/** How commands are declared: each file in `commands` ends with a table of its commands. */
import { argumentAt, parseInteger } from '../store/arguments.ts';
import type { ValueType } from '../store/collections.ts';
import type { KeyFinder, CommandArguments, Action } from '../store/command.ts';
import type { Key } from '../store/key.ts';
import type { ScriptCaller } from './restricted-scripts.ts';

/** The positions of the first and last key, and the distance between keys; see CommandInformation. */
type Keys = readonly [first: number, last: number, step: number];
export const NO_KEYS: Keys = [0, 0, 0];
export const ONE_KEY: Keys = [1, 1, 1];
export const TWO_KEYS: Keys = [1, 2, 1];
export const ALL_KEYS: Keys = [1, -1, 1];
export const PAIRS: Keys = [1, -1, 2];
/** Subcommands such as OBJECT ENCODING. */
export const AFTER_SUBCOMMAND: Keys = [2, 2, 1];

/** Finds keys whose positions depend on the arguments. `fixed` are the other keys, for COMMAND INFO. */
export interface MovableKeys {
  readonly find: KeyFinder;
  readonly fixed: Keys;
}

/**
 * Finds keys that are preceded by their count.
 *
 * @param countAt the position of the count
 * @param hasDestination whether the first argument is a key too, as in ZUNIONSTORE
 */
export function countedKeys(countAt: number, hasDestination = false): MovableKeys {
  const find: KeyFinder = (words, at) => {
    if (at <= countAt) return at === 1 && hasDestination;
    return at <= countAt + countOf(argumentAt(words, countAt));
  };
  return { find, fixed: hasDestination ? ONE_KEY : NO_KEYS };
}

const NUMBER_DIGITS_MAX = 20;

/** Runs for each argument of a script, so a valid count isn't converted to a string first. */
function countOf(word: Buffer): number {
  return Number(parseInteger(word) ?? word.toString('latin1', 0, NUMBER_DIGITS_MAX));
}

export const READ = ['readonly'];
export const FAST_READ = ['readonly', 'fast'];
export const WRITE = ['write'];
export const FAST_WRITE = ['write', 'fast'];
export const GROW = ['write', 'denyoom'];
export const FAST_GROW = ['write', 'denyoom', 'fast'];

/** See `CommandDefinition.parse`. @param caller restricts what a script may call */
export type Parse = (words: CommandArguments, keys: readonly Key[], database: number, caller?: ScriptCaller) => Action;

/**
 * Opcodes are stored in logs: never change or reuse one. The flags, categories and keys are those of `COMMAND INFO` in Redis 7.
 * The value type is that of all keys, or null if there is no such rule. The feature level is 1 by default.
 */
export type Row = readonly [
  opcode: number,
  name: string,
  arity: number,
  flags: readonly string[],
  categories: readonly string[],
  keys: Keys | MovableKeys,
  valueType: ValueType | null,
  parse: Parse,
  sinceFeatureLevel?: number,
];
