/** Commands that delete entries depending on the consumer groups that refer to them, and XNACK, which gives entries back to a group. */
import { arrayReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { invalid, keyAt, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { noSuchGroup, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { isAfter } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import { NO_CONSUMER } from '../../../storage/keyspace/values/consumer-groups.ts';
import type { Group } from '../../../storage/keyspace/values/consumer-groups.ts';
import { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { dataCommands, FAST_WRITE, ONE_KEY } from '../command-row.ts';
import { choiceAt, countAt, editable } from './collections.ts';
import { idsFrom, INVALID_ID } from './stream-ids.ts';
import { PENDING_BYTES } from './stream-reads.ts';
import { KeptBytes } from './selection.ts';

/** What happens to an entry that groups refer to: they keep their references, they lose them, or the entry stays. */
export const POLICIES = ['KEEPREF', 'DELREF', 'ACKED'] as const;
export type Policy = (typeof POLICIES)[number];
export const POLICY_SYNTAX = `[${POLICIES.join(' | ')}]`;

const INVALID_COUNT = errorReply('ERR Number of IDs must be a positive integer');
const WRONG_COUNT = errorReply('ERR The `numids` parameter must match the number of arguments');
const [NOT_FOUND, DELETED, KEPT] = [integerReply(-1), integerReply(1), integerReply(2)];

function isUnread(groups: readonly Group[], id: StreamId): boolean {
  return groups.some(({ lastId }) => isAfter(id, lastId));
}

function isPending(stream: StreamValue, groups: readonly Group[], id: StreamId): boolean {
  return groups.some((group) => stream.groups.pendingEntry(group, id));
}

/**
 * XTRIM with DELREF or ACKED. Returns the number of removed entries.
 *
 * @param keep the number of entries to keep, or the first id to keep
 */
export function trimByPolicy(
  writer: KeyspaceWriter,
  stream: StreamValue,
  policy: Policy,
  keep: number | StreamId,
  countMax: number,
): number {
  const groups = [...stream.groups.all()];
  const excess = Math.min(countMax, Buffer.isBuffer(keep) ? stream.countBefore(keep) : stream.size - keep);
  const kept = new KeptBytes();
  const removed: StreamId[] = [];
  for (const { id } of stream.entriesFrom(0)) {
    if (removed.length >= excess || (Buffer.isBuffer(keep) && !isAfter(keep, id))) break;
    if (policy === 'ACKED' && isUnread(groups, id)) break;
    writer.budget.spendElements(1 + groups.length);
    if (policy !== 'ACKED' || !isPending(stream, groups, id)) removed.push(kept.keep(Buffer.from(id)));
  }
  const { maxDeletedId } = stream.summary;
  for (const id of removed) {
    writer.budget.spendElements(1 + groups.length);
    stream.remove(id);
    for (const group of groups) stream.groups.removePending(group, id);
  }
  // Trimming doesn't count as deleting.
  if (removed.length > 0) stream.summary = { ...stream.summary, maxDeletedId };
  return removed.length;
}

interface IdList {
  readonly ids: readonly StreamId[];
  /** The other words from the first option on. They may come before or after the list. */
  readonly options: CommandArguments;
}

function parseIdList(command: CommandArguments, optionsAt: number): IdList | Reply {
  const at = command.findIndex((_, index) => index >= optionsAt && optionAt(command, index) === 'IDS');
  if (at < 0) return SYNTAX_ERROR;
  const count = countAt(command, at + 1, 1);
  if (count === null) return INVALID_COUNT;
  const end = at + 2 + count;
  if (end > command.length) return WRONG_COUNT;
  const ids = idsFrom(command.slice(0, end), at + 2);
  return ids ? { ids, options: [...command.slice(optionsAt, at), ...command.slice(end)] } : INVALID_ID;
}

/** XDELEX, and XACKDEL, which only deletes what it has acknowledged. */
function parseDelete(acknowledges: boolean): CommandDefinition['parse'] {
  return (command, keys) => {
    const key = keyAt(keys, 0);
    const list = parseIdList(command, acknowledges ? 3 : 2);
    if ('type' in list) return invalid(list);
    const policy = list.options.length === 0 ? 'KEEPREF' : choiceAt(list.options, 0, POLICIES);
    if (!policy || list.options.length > 1) return invalid(SYNTAX_ERROR);
    return write((writer) => {
      const { value: stream, deadlineMs } = editable(writer, key, StreamValue);
      const own = acknowledges ? stream.groups.find(argumentAt(command, 2)) : undefined;
      const groups = policy === 'KEEPREF' ? [] : [...stream.groups.all()];
      stream.expect(list.ids);
      const { count, size } = stream;
      const replies = list.ids.map((id) => {
        writer.budget.spendElements(groups.length);
        if (acknowledges && !(own && stream.groups.removePending(own, id))) return NOT_FOUND;
        if (policy === 'ACKED' && (isUnread(groups, id) || isPending(stream, groups, id))) return KEPT;
        for (const group of groups) stream.groups.removePending(group, id);
        return stream.remove(id) || acknowledges ? DELETED : NOT_FOUND;
      });
      if (stream.count < count) writer.putQuietly(key, stream, deadlineMs);
      if (stream.size < size) writer.notify('t', 'xdel', key);
      return arrayReply(replies);
    });
  };
}

/** The new number of deliveries for each mode of XNACK. */
const MODES = {
  SILENT: (deliveries: bigint): bigint => (deliveries > 0n ? deliveries - 1n : 0n),
  FAIL: (deliveries: bigint): bigint => deliveries,
  FATAL: (): bigint => 2n ** 63n - 1n,
};

function parseXnack(command: CommandArguments, keys: readonly Key[]): Action {
  const [key, groupName] = [keyAt(keys, 0), argumentAt(command, 2)];
  const mode = choiceAt(command, 3, ['SILENT', 'FAIL', 'FATAL']);
  if (!mode) return invalid(errorReply('ERR mode must be SILENT, FAIL, or FATAL'));
  const list = parseIdList(command, 4);
  if ('type' in list) return invalid(list);
  let [isForced, count]: [boolean, (deliveries: bigint) => bigint] = [false, MODES[mode]];
  for (let at = 0; at < list.options.length; at += 1) {
    const option = optionAt(list.options, at);
    if (option === 'FORCE') isForced = true;
    else if (option === 'RETRYCOUNT') {
      const given = integerAt(list.options, (at += 1));
      if (given === null || given < 0) return invalid(errorReply('ERR Invalid RETRYCOUNT value, must be >= 0'));
      count = () => BigInt(given);
    } else return invalid(SYNTAX_ERROR);
  }
  return write((writer) => {
    const { value: stream, deadlineMs } = editable(writer, key, StreamValue);
    const { groups } = stream;
    const group = groups.find(groupName);
    if (!group) return noSuchGroup(key.bytes, groupName);
    const ids = list.ids.filter((id) => groups.pendingEntry(group, id) !== undefined || (isForced && stream.has(id)));
    const added = ids.filter((id) => !groups.pendingEntry(group, id)).length;
    if (added > 0 && !writer.budget.spendGeneratedBytes(added * PENDING_BYTES)) return writer.budget.noRoomForResult;
    for (const id of ids) {
      const deliveries = count(groups.pendingEntry(group, id)?.deliveries ?? 0n);
      groups.setPending(group, { id, consumer: NO_CONSUMER, deliveredMs: 0, deliveries });
    }
    if (ids.length > 0) writer.put(key, stream, deadlineMs);
    return integerReply(ids.length);
  });
}

const IDS = 'IDS:(numids:int id...)';
const ON_STREAM = { flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'stream', sinceFeatureLevel: 2 } as const;

// prettier-ignore
export const streamReferenceCommands = dataCommands('stream', [
  { name: 'xdelex', syntax: `key ${POLICY_SYNTAX} ${IDS}`, since: '8.2.0',
    summary: 'Removes entries, depending on the groups that refer to them',
    opcode: 377, arity: -5, ...ON_STREAM, parse: parseDelete(false) },
  { name: 'xackdel', syntax: `key group ${POLICY_SYNTAX} ${IDS}`, since: '8.2.0',
    summary: 'Confirms entries and removes them in one step',
    opcode: 378, arity: -6, ...ON_STREAM, parse: parseDelete(true) },
  { name: 'xnack', syntax: `key group (SILENT | FAIL | FATAL) ${IDS} [RETRYCOUNT:count:int] [FORCE]`, since: '8.8.0',
    summary: 'Gives pending entries back to their group, so that any consumer can claim them',
    opcode: 379, arity: -7, ...ON_STREAM, parse: parseXnack },
]);
