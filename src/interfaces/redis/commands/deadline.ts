/** Converts the expiry times that clients send into deadlines. */
import type { Reply } from '../../../base/reply.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { clampToSafe, INT64_MAX, INT64_MIN, integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { Command, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { invalidExpireTime, NOT_AN_INTEGER } from '../../../storage/keyspace/commands/errors.ts';

export type ExpiryUnit = 'EX' | 'PX' | 'EXAT' | 'PXAT';

export const TIME_SYNTAX =
  'EX:seconds:int | PX:milliseconds:int | EXAT:unix-time-seconds:time | PXAT:unix-time-milliseconds:time';

export interface Expiry {
  readonly unit: ExpiryUnit;
  /** Creates the error reply if the time is invalid regardless of the current time. */
  readonly reason: ((commandName: string) => Reply) | null;
  /** Returns the deadline, or the error to reply. */
  at(nowMs: number, commandName: string): Result<number, Reply>;
}

export function isUnit(option: string): option is ExpiryUnit {
  return option === 'EX' || option === 'PX' || option === 'EXAT' || option === 'PXAT';
}

/** The expiry option at `at` and the time after it; null if there is no such option, or no time follows. */
export function parseExpiryOption(command: CommandArguments, at: number): Expiry | null {
  const option = optionAt(command, at);
  return isUnit(option) && at + 1 < command.length ? deadlineOf(command, at + 1, option) : null;
}

export function deadlineOf(command: CommandArguments, at: number, unit: ExpiryUnit): Expiry {
  const time = integerAt(command, at);
  if (time === null) return invalidExpiry(unit, () => NOT_AN_INTEGER);
  if (time <= 0) return invalidExpiry(unit, invalidExpireTime);
  const milliseconds = inMilliseconds(time, unit === 'EX' || unit === 'EXAT');
  if (milliseconds === null) return invalidExpiry(unit, invalidExpireTime);
  const isRelative = unit === 'EX' || unit === 'PX';
  return { unit, reason: null, at: (nowMs, name) => deadlineAt(milliseconds, isRelative ? nowMs : 0, name) };
}

const ABSOLUTE_UNITS = new Map<string, ExpiryUnit>(
  Object.entries({ expireat: 'EXAT', pexpireat: 'PXAT', hexpireat: 'EXAT', hpexpireat: 'PXAT' } as const),
);

const countAt = (words: CommandArguments, at: number): number => Math.max(0, Number(integerAt(words, at)));

/** Where the options of a valid command begin, if they can include an expiry. */
function optionsAt(name: string, words: CommandArguments): number {
  if (name === 'set') return 3;
  if (name === 'msetex') return 2 + 2 * countAt(words, 1);
  return ['getex', 'hgetex', 'hsetex', 'increx'].includes(name) ? 2 : words.length;
}

/** The deadline that a command sets, if it names a valid one as a Unix time; otherwise null. */
export function absoluteDeadlineOf({ definition, arguments: words }: Command): number | null {
  return absoluteDeadlineIn(definition.name, words);
}

/** The same for words that may not be a valid command. */
export function absoluteDeadlineIn(name: string, words: CommandArguments): number | null {
  const isRestore = name.startsWith('restore') && words.some((_word, at) => at > 3 && optionAt(words, at) === 'ABSTTL');
  const unit = isRestore ? 'PXAT' : ABSOLUTE_UNITS.get(name);
  let expiry = unit ? deadlineOf(words, 2, unit) : null;
  for (let at = optionsAt(name, words); at < words.length; at += 1) {
    if (name.startsWith('h') && optionAt(words, at) === 'FIELDS') at += 1 + countAt(words, at + 1) * (name === 'hsetex' ? 2 : 1);
    else if (optionAt(words, at).startsWith('IF')) at += 1;
    else expiry = parseExpiryOption(words, at) ?? expiry;
  }
  const deadline = expiry?.unit === 'EXAT' || expiry?.unit === 'PXAT' ? expiry.at(0, name) : null;
  return deadline?.ok ? deadline.value : null;
}

function invalidExpiry(unit: ExpiryUnit, reason: (commandName: string) => Reply): Expiry {
  return { unit, reason, at: (_nowMs, commandName) => refuse(reason(commandName)) };
}

/** Null if the result overflows 64 bits. */
export function inMilliseconds(time: number | bigint, inSeconds: boolean): number | bigint | null {
  const factor = inSeconds ? 1000 : 1;
  if (typeof time === 'number' && Number.isSafeInteger(time * factor)) return time * factor;
  const milliseconds = BigInt(time) * BigInt(factor);
  return milliseconds > INT64_MAX || milliseconds < INT64_MIN ? null : milliseconds;
}

/**
 * Rejects what overflows 64 bits, as Redis does. Deadlines are safe integers, which end in the year 287396: later times are
 * accepted and clamped to it.
 */
export function deadlineAt(milliseconds: number | bigint, baseMs: number, commandName: string): Result<number, Reply> {
  if (typeof milliseconds === 'number') return succeed(Math.min(milliseconds + baseMs, Number.MAX_SAFE_INTEGER));
  return milliseconds + BigInt(baseMs) > INT64_MAX ? refuse(invalidExpireTime(commandName)) : succeed(clampToSafe(milliseconds));
}
