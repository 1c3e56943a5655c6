/** Commands that scan all keys. */
import { arrayReply, bulkReply, integerReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt } from '../../../storage/keyspace/commands/arguments.ts';
import { invalid, readAll } from '../../../storage/keyspace/commands/command.ts';
import { FAST_READ, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import type { Action, CommandArguments, WholeKeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import { INVALID_CURSOR, PATTERN_TOO_LONG, REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import { literalPrefixOf } from '../../../base/glob.ts';
import { PATTERN_BYTES_MAX, UNSTREAMED_BYTES_MAX, UNSTREAMED_ELEMENTS_MAX } from '../../../storage/keyspace/limits.ts';
import { globOf, parseCursor, parseScanOptions } from './scan-options.ts';
import type { ScanOptions } from './scan-options.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import { KeptBytes } from './selection.ts';
import { elementsReply } from './collections.ts';

function parseDbsize(): Action {
  return readAll((view) => integerReply(view.liveKeys));
}

function parseRandomkey(): Action {
  return readAll((view) => {
    // Start again from the beginning if all keys after the position have expired.
    for (const start of [view.randomPosition(), 0]) for (const { key } of view.entriesFrom(start)) return bulkReply(key);
    return NULL;
  });
}

function parseKeys(command: CommandArguments, _keys: readonly Key[], database: number): Action {
  const pattern = argumentAt(command, 1);
  if (pattern.length > PATTERN_BYTES_MAX) return invalid(PATTERN_TOO_LONG);
  const prefix = literalPrefixOf(pattern);
  return readAll((view) => {
    // In format 2, the steps of the scan count against the entry's budget (rule S16).
    if (prefix.length === pattern.length && !view.budget.isFormat2)
      return elementsReply(view, keysNamed(view, new Key(pattern, database)));
    const glob = globOf(pattern);
    const matches = (key: Buffer): boolean => !glob || glob.matches(key);
    if (view.prefersRetry) return REPLY_TOO_LONG;
    if (view.mayStream && !view.pages.isCached) return view.streamedKeys(matches);
    const found: Reply[] = [];
    const kept = new KeptBytes();
    let bytes = 0;
    for (const { key } of view.entriesFrom(0, prefix)) {
      if (!matches(key)) continue;
      bytes += key.length;
      if (view.mayStream && (found.length >= UNSTREAMED_ELEMENTS_MAX || bytes > UNSTREAMED_BYTES_MAX))
        return view.streamedKeys(matches);
      if (!view.budget.spendReplyBytes(key.length)) return REPLY_TOO_LONG;
      found.push(bulkReply(kept.keep(key)));
    }
    return arrayReply(found);
  });
}

/** Unlike `find`, this skips the slots that the shard doesn't serve, and counts neither as a hit nor as a miss. */
function keysNamed(view: WholeKeyspaceView, { bytes, position }: Key): readonly Buffer[] {
  for (const entry of view.heldFrom(position)) {
    if (entry.position !== position) break;
    if (entry.key.equals(bytes) && !view.isExpired(entry)) return [entry.key];
  }
  return [];
}

function parseScan(command: CommandArguments): Action {
  const cursor = parseCursor(argumentAt(command, 1));
  if (cursor === null) return invalid(INVALID_CURSOR);
  const options = parseScanOptions(command, 2, 'TYPE');
  return 'count' in options ? readAll((view) => scan(view, cursor, options)) : invalid(options);
}

/**
 * Returns keys ordered by position, starting at `cursor`. The next cursor is the position after the last key checked. Keys with
 * the same position are returned together. So a key that exists during the whole scan is always returned, even if other keys
 * change or the next call goes to another member.
 */
function scan(view: WholeKeyspaceView, cursor: number, { count, pattern, type }: ScanOptions): Reply {
  const glob = globOf(pattern);
  const found: Reply[] = [];
  const kept = new KeptBytes();
  let checked = 0;
  let last = -1;
  let next = 0;
  view.expectEntries(cursor, count);
  // Expired keys count, so that the work is bounded. In format 2, they don't (rule S16).
  for (const entry of view.budget.isFormat2 ? view.entriesFrom(cursor) : view.heldFrom(cursor)) {
    const { key, position } = entry;
    if (checked >= count && position !== last) {
      next = position;
      break;
    }
    checked += 1;
    last = position;
    if (view.isExpired(entry) || (type !== null && type !== entry.type.toLowerCase()) || (glob && !glob.matches(key))) continue;
    if (!view.budget.spendReplyBytes(key.length)) return REPLY_TOO_LONG;
    found.push(bulkReply(kept.keep(key)));
  }
  return arrayReply([bulkReply(String(next)), arrayReply(found)]);
}

// prettier-ignore
export const scanCommands = dataCommands('generic', [
  { name: 'dbsize', since: '1.0.0', group: 'server', summary: 'Counts the keys of the selected database',
    opcode: 18, arity: 1, flags: FAST_READ, categories: ['keyspace'], parse: parseDbsize },
  { name: 'keys', syntax: 'pattern:pattern', since: '1.0.0', summary: 'Lists every key that matches a pattern',
    opcode: 37, arity: 2, flags: READ, categories: ['keyspace', 'dangerous'], parse: parseKeys },
  { name: 'randomkey', since: '1.0.0', summary: 'Picks any key of the selected database',
    opcode: 47, arity: 1, flags: READ, parse: parseRandomkey },
  { name: 'scan', syntax: 'cursor:int [MATCH:pattern:pattern] [COUNT:count:int] [TYPE:type]', since: '2.8.0',
    summary: 'Lists keys a page at a time',
    opcode: 50, arity: -2, flags: READ, parse: parseScan },
]);
