/** XINFO. */
import { helpReply, READ, helpSubcommand } from '../command-row.ts';
import { arrayReply, bulkReply, integerReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, narrow, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { AFTER_SUBCOMMAND } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import {
  NO_SUCH_KEY,
  noSuchGroupOfKey,
  NOT_AN_INTEGER,
  REPLY_TOO_LONG,
  subcommandSyntaxError,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { FIRST_ID } from '../../../storage/keyspace/values/stream-id.ts';
import { UNKNOWN_COUNT } from '../../../storage/keyspace/values/consumer-groups.ts';
import type { Consumer, Group } from '../../../storage/keyspace/values/consumer-groups.ts';
import { GroupProgress } from '../../../storage/keyspace/values/group-progress.ts';
import { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { collectionAt, take } from './collections.ts';
import { entriesReply, entryReply, idReply } from './stream-ids.ts';
import { subcommandOf } from './subcommands.ts';
import type { CommandRow } from '../command-row.ts';

const DEFAULT_COUNT = 10;

/** The most elements that a reply has for a group or a consumer, and for a pending entry. */
const DESCRIPTION_ELEMENTS = 15;
const PENDING_ELEMENTS = 5;

/** Redis has nodes of up to 100 entries by default. */
const NODE_ENTRIES = 100;

function parseXinfo(command: CommandArguments, keys: readonly Key[]): Action {
  const subcommand = subcommandOf(command, 'XINFO', XINFO_SUBCOMMANDS);
  if (typeof subcommand !== 'string') return invalid(subcommand);
  if (subcommand === 'HELP') return read(() => helpReply('XINFO', XINFO_SUBCOMMANDS));
  const key = keyAt(keys, 0);
  const count = subcommand === 'STREAM' ? parseFull(command) : null;
  return read((view) => {
    if (!view.find(key)) return NO_SUCH_KEY;
    const stream = collectionAt(view, key, StreamValue);
    if (subcommand === 'GROUPS') return groupsReply(view, stream);
    if (subcommand === 'CONSUMERS') {
      const group = stream.groups.find(argumentAt(command, 3));
      return group ? consumersReply(view, stream, group) : noSuchGroupOfKey(key.bytes, argumentAt(command, 3));
    }
    if (typeof count === 'number') return fullReply(view, stream, count);
    return count ?? streamReply(view, stream);
  });
}

/** The number of items to show of each kind for FULL; null without this option. */
function parseFull(command: CommandArguments): number | null | Reply {
  const { length } = command;
  if (length === 3) return null;
  const isValid = optionAt(command, 3) === 'FULL' && (length === 4 || (length === 6 && optionAt(command, 4) === 'COUNT'));
  if (!isValid) return subcommandSyntaxError('XINFO', argumentAt(command, 1));
  if (length === 4) return DEFAULT_COUNT;
  const count = integerAt(command, 5);
  if (count === null) return NOT_AN_INTEGER;
  return count < 0 ? DEFAULT_COUNT : clampToSafe(count) || Infinity;
}

function mapReply(fields: Readonly<Record<string, Reply>>): Reply {
  return { type: 'map', entries: Object.entries(fields).map(([name, value]) => [bulkReply(name), value]) };
}

function summaryFields(stream: StreamValue): Readonly<Record<string, Reply>> {
  const { size, first } = stream;
  const { lastId, maxDeletedId, entriesAdded } = stream.summary;
  const nodes = Math.ceil(size / NODE_ENTRIES);
  return {
    length: integerReply(size),
    'radix-tree-keys': integerReply(nodes),
    'radix-tree-nodes': integerReply(nodes + 1),
    'last-generated-id': idReply(lastId),
    'max-deleted-entry-id': idReply(maxDeletedId),
    'entries-added': integerReply(narrow(entriesAdded)),
    'recorded-first-entry-id': idReply(first?.id ?? FIRST_ID),
  };
}

function streamReply(view: KeyspaceView, stream: StreamValue): Reply {
  const { first, last } = stream;
  const ends = [first, last].map((entry) => (entry ? entryReply(view, entry) : NULL));
  const [firstEntry, lastEntry] = ends;
  if (!firstEntry || !lastEntry) return REPLY_TOO_LONG;
  return mapReply({
    ...summaryFields(stream),
    groups: integerReply(stream.groups.count),
    'first-entry': firstEntry,
    'last-entry': lastEntry,
  });
}

function progressFields(view: KeyspaceView, progress: GroupProgress, group: Group): Readonly<Record<string, Reply>> {
  const { entriesRead } = group;
  const lag = view.budget.isInScript ? progress.lagByCounters(group) : progress.lag(group);
  return {
    'last-delivered-id': idReply(group.lastId),
    'entries-read': entriesRead === UNKNOWN_COUNT ? NULL : integerReply(narrow(entriesRead)),
    lag: lag === null ? NULL : integerReply(narrow(lag)),
  };
}

function groupsReply(view: KeyspaceView, stream: StreamValue): Reply {
  const { groups } = stream;
  const progress = new GroupProgress(stream);
  const items: Reply[] = [];
  for (const group of groups.all()) {
    if (!view.budget.spendReplyBytes(group.name.length, DESCRIPTION_ELEMENTS)) return REPLY_TOO_LONG;
    const counts = {
      name: bulkReply(group.name),
      consumers: integerReply(groups.consumerCount(group)),
      pending: integerReply(groups.pendingCount(group)),
    };
    items.push(mapReply({ ...counts, ...progressFields(view, progress, group) }));
  }
  return arrayReply(items);
}

function consumersReply(view: KeyspaceView, { groups }: StreamValue, group: Group): Reply {
  const items: Reply[] = [];
  for (const consumer of groups.consumers(group)) {
    const { name, seenMs, activeMs } = consumer;
    if (!view.budget.spendReplyBytes(name.length, DESCRIPTION_ELEMENTS)) return REPLY_TOO_LONG;
    items.push(
      mapReply({
        name: bulkReply(name),
        pending: integerReply(groups.pendingCountOf(consumer)),
        idle: integerReply(Math.max(0, view.nowMs - seenMs)),
        inactive: integerReply(activeMs === 0 ? -1 : Math.max(0, view.nowMs - activeMs)),
      }),
    );
  }
  return arrayReply(items);
}

function fullReply(view: KeyspaceView, stream: StreamValue, count: number): Reply {
  const { groups } = stream;
  const progress = new GroupProgress(stream);
  const entries = entriesReply(view, take(stream.entriesFrom(0), count));
  if (entries.type === 'error') return entries;
  const items: Reply[] = [];
  for (const group of groups.all()) {
    if (!view.budget.spendReplyBytes(group.name.length, DESCRIPTION_ELEMENTS)) return REPLY_TOO_LONG;
    const consumers: Reply[] = [];
    for (const consumer of groups.consumers(group)) {
      if (!view.budget.spendReplyBytes(consumer.name.length, DESCRIPTION_ELEMENTS)) return REPLY_TOO_LONG;
      const pending = pendingReplies(view, stream, group, consumer, count);
      if (!pending) return REPLY_TOO_LONG;
      consumers.push(
        mapReply({
          name: bulkReply(consumer.name),
          'seen-time': integerReply(consumer.seenMs),
          'active-time': integerReply(consumer.activeMs || -1),
          'pel-count': integerReply(groups.pendingCountOf(consumer)),
          pending: arrayReply(pending),
        }),
      );
    }
    const pending = pendingReplies(view, stream, group, null, count);
    if (!pending) return REPLY_TOO_LONG;
    items.push(
      mapReply({
        name: bulkReply(group.name),
        ...progressFields(view, progress, group),
        'pel-count': integerReply(groups.pendingCount(group)),
        pending: arrayReply(pending),
        consumers: arrayReply(consumers),
      }),
    );
  }
  return mapReply({ ...summaryFields(stream), entries, groups: arrayReply(items) });
}

/** The first pending entries of a consumer, or of the whole group with their consumers. Null if they don't fit into the reply. */
function pendingReplies(
  view: KeyspaceView,
  { groups }: StreamValue,
  group: Group,
  consumer: Consumer | null,
  count: number,
): readonly Reply[] | null {
  const replies: Reply[] = [];
  for (const { id, consumer: owner, deliveredMs, deliveries } of take(groups.pendingFrom(group, FIRST_ID, consumer), count)) {
    const name = consumer ? [] : [groups.consumerName(owner)];
    if (!view.budget.spendReplyBytes(id.length + (name[0]?.length ?? 0), PENDING_ELEMENTS)) return null;
    replies.push(
      arrayReply([
        idReply(id),
        ...name.map((bytes) => bulkReply(bytes)),
        integerReply(deliveredMs),
        integerReply(narrow(deliveries)),
      ]),
    );
  }
  return replies;
}

// prettier-ignore
const XINFO_SUBCOMMANDS: readonly CommandRow[] = [
  { name: 'consumers', syntax: 'key groupname', since: '5.0.0', summary: 'Describes the consumers of a group',
    arity: 4, flags: READ, keys: AFTER_SUBCOMMAND },
  { name: 'groups', syntax: 'key', since: '5.0.0', summary: 'Describes the consumer groups of a stream',
    arity: 3, flags: READ, keys: AFTER_SUBCOMMAND },
  helpSubcommand('XINFO', '5.0.0'),
  { name: 'stream', syntax: 'key [FULL:([COUNT:count:int])]', since: '5.0.0', summary: 'Describes a stream',
    arity: -3, flags: READ, keys: AFTER_SUBCOMMAND },
];

// prettier-ignore
export const streamInfoCommands = dataCommands('stream', [
  { name: 'xinfo', since: '5.0.0', summary: 'Subcommands that describe streams',
    opcode: 222, arity: -2, keys: AFTER_SUBCOMMAND, valueType: 'stream', subcommands: XINFO_SUBCOMMANDS, parse: parseXinfo },
]);
