/** Commands that move keys between databases, and OBJECT. */
import { helpReply, READ, helpSubcommand } from '../command-row.ts';
import { bulkReply, errorReply, integerReply, NULL, OK } from '../../../base/reply.ts';
import { argumentAt, integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { Collection } from '../../../storage/keyspace/values/collection.ts';
import { AFTER_SUBCOMMAND, FAST_WRITE, ONE_KEY } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { rearrangingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../../../base/databases.ts';
import {
  DATABASE_OUT_OF_RANGE,
  NOT_AN_INTEGER,
  SAME_OBJECT,
  wrongNumberOfArguments,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Entry } from '../../../storage/keyspace/keys/entry.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import { withNewOptions } from './new-options.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import type { CommandRow } from '../command-row.ts';

function parseMove(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean, selected: number): Action {
  const from = keyAt(keys, 0);
  const database = integerAt(command, 2);
  if (database === null) return invalid(NOT_AN_INTEGER);
  if (database < 0 || database >= (hasNewOptions ? DATABASES_MAX : DATABASES_MIN)) return invalid(DATABASE_OUT_OF_RANGE);
  if (database === selected) return invalid(SAME_OBJECT);
  const to = new Key(from.bytes, Number(database), from.position);
  return rearrangingWrite((writer) => {
    if (database >= writer.databaseCount) return DATABASE_OUT_OF_RANGE;
    if (!writer.find(from) || writer.find(to)) return integerReply(0);
    writer.transfer('move', from, to);
    writer.notify('g', 'move_from', from);
    writer.notify('g', 'move_to', to);
    return integerReply(1);
  });
}

function parseSwapdb(command: CommandArguments, _keys: readonly Key[], hasNewOptions: boolean): Action {
  const [first, second] = [integerAt(command, 1), integerAt(command, 2)];
  if (typeof first !== 'number') return invalid(errorReply('ERR invalid first DB index'));
  if (typeof second !== 'number') return invalid(errorReply('ERR invalid second DB index'));
  if (Math.min(first, second) < 0 || Math.max(first, second) >= (hasNewOptions ? DATABASES_MAX : DATABASES_MIN))
    return invalid(DATABASE_OUT_OF_RANGE);
  return write((writer) => {
    if (Math.max(first, second) >= writer.databaseCount) return DATABASE_OUT_OF_RANGE;
    if (!writer.budget.hasElementsLeft()) return ELEMENTS_EXCEEDED;
    if (first !== second) writer.swap(first, second);
    return OK;
  });
}

const SWITCHING = 'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.';
const NO_FREQUENCIES = errorReply(`ERR An LFU maxmemory policy is not selected, access frequency not tracked. ${SWITCHING}`);
const NO_IDLE_TIMES = errorReply(`ERR An LFU maxmemory policy is selected, idle time not tracked. ${SWITCHING}`);

function parseObject(command: CommandArguments, keys: readonly Key[]): Action {
  const subcommand = optionAt(command, 1);
  if (subcommand === 'HELP') return read(() => helpReply('OBJECT', OBJECT_SUBCOMMANDS));
  const isKnown = OBJECT_SUBCOMMANDS.some(({ name }) => name.toUpperCase() === subcommand);
  if (!isKnown) {
    const given = argumentAt(command, 1).toString('latin1', 0, 128);
    return invalid(errorReply(`ERR unknown subcommand '${given}'. Try OBJECT HELP.`));
  }
  if (command.length !== 3) return invalid(wrongNumberOfArguments(`object|${subcommand.toLowerCase()}`));
  return read((view) => {
    const entry = view.find(keyAt(keys, 0));
    if (!entry) return NULL;
    if (subcommand === 'ENCODING') return bulkReply(encodingOf(entry));
    if (subcommand === 'REFCOUNT') return integerReply(1);
    const use = view.usage?.of(keyAt(keys, 0), view.nowMs);
    const isByFrequency = view.eviction.policy.endsWith('lfu');
    if (subcommand === 'FREQ') return use && isByFrequency ? integerReply(use.frequency) : NO_FREQUENCIES;
    return isByFrequency ? NO_IDLE_TIMES : integerReply(Math.floor((use?.idleMs ?? 0) / 1000));
  });
}

/** The name of the closest encoding in Redis. */
function encodingOf({ type, value }: Entry): string {
  if (type === 'stream') return 'stream';
  if (!(value instanceof Collection)) {
    if (Buffer.isBuffer(value) && /^(0|-?[1-9][0-9]{0,18})$/.test(value.toString('latin1'))) return 'int';
    return value.length <= 44 ? 'embstr' : 'raw';
  }
  if (value.type === 'ReJSON-RL') return 'raw';
  if (value.packed) return 'listpack';
  return { hash: 'hashtable', list: 'quicklist', set: 'hashtable', zset: 'skiplist', stream: 'stream' }[value.type];
}

/** The key follows the subcommand. */

// prettier-ignore
const OBJECT_SUBCOMMANDS: readonly CommandRow[] = [
  { name: 'encoding', syntax: 'key', since: '2.2.3', summary: 'Names the encoding that a value is reported with',
    arity: 3, flags: READ, keys: AFTER_SUBCOMMAND, access: '-' },
  { name: 'freq', syntax: 'key', since: '4.0.0', summary: 'Reports the access frequency of a key',
    arity: 3, flags: READ, keys: AFTER_SUBCOMMAND, access: '-' },
  helpSubcommand('OBJECT', '6.2.0'),
  { name: 'idletime', syntax: 'key', since: '2.2.3', summary: 'Reports the idle time of a key',
    arity: 3, flags: READ, keys: AFTER_SUBCOMMAND, access: '-' },
  { name: 'refcount', syntax: 'key', since: '2.2.3', summary: 'Reports the number of references to a value',
    arity: 3, flags: READ, keys: AFTER_SUBCOMMAND, access: '-' },
];

// prettier-ignore
export const databaseCommands = dataCommands('generic', [
  { name: 'move', syntax: 'key db:int', since: '1.0.0', summary: 'Transfers a key to another database',
    opcode: 320, arity: 3, flags: FAST_WRITE, keys: ONE_KEY, ...withNewOptions(parseMove) },
  { name: 'swapdb', syntax: 'index1:int index2:int', since: '4.0.0', group: 'server',
    summary: 'Exchanges the contents of two databases',
    opcode: 321, arity: 3, flags: FAST_WRITE, categories: ['keyspace', 'dangerous'], ...withNewOptions(parseSwapdb) },
  { name: 'object', since: '2.2.3', summary: 'Subcommands that inspect a stored value',
    opcode: 322, arity: -2, keys: AFTER_SUBCOMMAND, subcommands: OBJECT_SUBCOMMANDS, parse: parseObject },
]);
