/** Conditions on the current value of a string, and the commands that delete a key on such a condition. */
import { bulkReply, errorReply, integerReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import type { Entry } from '../../../storage/keyspace/keys/entry.ts';
import { WRONG_TYPE, wrongNumberOfArguments } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { dataCommands, FAST_READ, FAST_WRITE, ONE_KEY } from '../command-row.ts';
import { choiceAt } from './collections.ts';
import { xxh3 } from './xxh3.ts';

const INVALID_DIGEST = errorReply('ERR must be exactly 16 hexadecimal characters');
const INVALID_CONDITION = errorReply('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE');
const NOT_A_STRING = errorReply('ERR Key should be of string type if conditions are specified');
const DIGEST_CHARACTERS = 16;
const HASHED_BYTES_PER_ELEMENT = 64;

export const COMPARISONS = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'] as const;
export const COMPARISON_SYNTAX = 'IFEQ:ifeq-value | IFNE:ifne-value | IFDEQ:ifdeq-digest | IFDNE:ifdne-digest';

export interface Comparison {
  readonly kind: (typeof COMPARISONS)[number];
  /** A value, or its digest. */
  readonly operand: Buffer;
}

/** Null unless this is such an option, followed by its operand. */
export function comparisonAt(command: CommandArguments, at: number): Comparison | null {
  const kind = at + 1 < command.length ? choiceAt(command, at, COMPARISONS) : null;
  return kind && { kind, operand: argumentAt(command, at + 1) };
}

function digestOf(view: KeyspaceView, entry: Entry): string {
  view.budget.spendElements(Math.floor(entry.length / HASHED_BYTES_PER_ELEMENT));
  return xxh3(entry.string);
}

/** Whether the condition holds, or the error to reply. A missing key differs from every value. */
export function holds(view: KeyspaceView, { kind, operand }: Comparison, entry: Entry | undefined): boolean | Reply {
  const wantsEqual = kind === 'IFEQ' || kind === 'IFDEQ';
  if (!entry) return !wantsEqual;
  if (entry.type !== 'string') return WRONG_TYPE;
  if (kind === 'IFEQ' || kind === 'IFNE') return entry.hasBytes(operand) === wantsEqual;
  if (operand.length !== DIGEST_CHARACTERS) return INVALID_DIGEST;
  return (digestOf(view, entry) === textOf(operand).toLowerCase()) === wantsEqual;
}

function parseDigest(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => {
    const entry = view.find(keyAt(keys, 0));
    return entry ? bulkReply(digestOf(view, entry)) : NULL;
  });
}

function deleteIf(key: Key, comparison: Comparison | null): Action {
  return write((writer) => {
    const entry = writer.find(key);
    const isDeleted = entry !== undefined && (comparison === null || holds(writer, comparison, entry));
    if (typeof isDeleted !== 'boolean') return isDeleted === WRONG_TYPE ? NOT_A_STRING : isDeleted;
    if (isDeleted && writer.remove(key)) writer.notify('g', 'del', key);
    return integerReply(Number(isDeleted));
  });
}

function parseDelex(command: CommandArguments, keys: readonly Key[]): Action {
  if (command.length !== 2 && command.length !== 4) return invalid(wrongNumberOfArguments('delex'));
  const comparison = comparisonAt(command, 2);
  return command.length === 4 && !comparison ? invalid(INVALID_CONDITION) : deleteIf(keyAt(keys, 0), comparison);
}

function parseDelifeq(command: CommandArguments, keys: readonly Key[]): Action {
  return deleteIf(keyAt(keys, 0), { kind: 'IFEQ', operand: argumentAt(command, 2) });
}

// prettier-ignore
export const comparisonCommands = dataCommands('string', [
  { name: 'delex', syntax: `key [${COMPARISON_SYNTAX}]`, since: '8.4.0', summary: 'Removes a key, optionally depending on its value',
    opcode: 372, arity: -2, flags: FAST_WRITE, keys: ONE_KEY, sinceFeatureLevel: 2, parse: parseDelex,
    access: { keys: 'W', fullWith: { options: [...COMPARISONS], from: 2 } } },
  { name: 'delifeq', syntax: 'key value', since: '9.0.0', summary: 'Removes a string if it has this value',
    opcode: 373, arity: 3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'string', sinceFeatureLevel: 2,
    parse: parseDelifeq },
  { name: 'digest', syntax: 'key', since: '8.4.0', summary: 'Computes the XXH3 hash of a string, for IFDEQ and IFDNE',
    opcode: 374, arity: 2, flags: FAST_READ, keys: ONE_KEY, valueType: 'string', sinceFeatureLevel: 2, parse: parseDigest },
]);
