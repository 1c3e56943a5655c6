/** The direct versions (storage/keyspace/commands/direct.ts) of commands on single elements of collections. */
import type { ValueType } from '../../../storage/keyspace/values/collections.ts';
import { DIRECT_BYTES_MAX, directRead, directWrite, keyOf } from '../../../storage/keyspace/commands/direct.ts';
import type { DirectCommand } from '../../../storage/keyspace/commands/direct.ts';
import { hashIn } from '../../../storage/keyspace/keys/key.ts';
import type { KeyCursor } from '../../../storage/keyspace/keys/key-cursor.ts';
import { writePackedValue } from '../../../storage/keyspace/values/packed.ts';
import { LargeValue } from '../../../storage/keyspace/values/value.ts';
import { Collection } from '../../../storage/keyspace/values/collection.ts';
import type { Parse } from '../command-row.ts';

export const directHget = directRead((words, key, out) => {
  const { bytes } = words;
  const start = words.startOf(2);
  const end = words.endOf(2);
  if (!isPlain(key, 'hash')) return false;
  if (!key.exists) out.null();
  else if (key.isInRecord) writePackedValue(key.bytes, key.valueStart, bytes, start, end, out);
  else {
    const entry = key.entry();
    const stored = entry.hasTrees ? entry.value : entry.storedBytes(entry.pages);
    if (stored instanceof Collection)
      return stored.trees[0]?.writeValue(hashIn(bytes, start, end), bytes, start, end, out, DIRECT_BYTES_MAX) === true;
    writePackedValue(stored instanceof LargeValue ? stored.peek() : stored, 0, bytes, start, end, out);
  }
  return true;
});

/**
 * Runs the general version of a command that adds elements, without the objects and the checks around it. The command must have a short
 * reply, never block, and add no more than its arguments.
 */
export function directAddition(type: ValueType, parse: Parse): DirectCommand {
  return directWrite((words, key, out, writer) => {
    if (!isPlain(key, type)) return false;
    const action = parse(words.views(), [keyOf(words, key)], key.database);
    const reply = action.type === 'write' ? action.run(writer) : null;
    if (reply === null || reply.type === 'error') return false;
    out.reply(reply);
    return true;
  });
}

/** Whether the key is missing, or has this type and no element that can expire. */
function isPlain(key: KeyCursor, type: ValueType): boolean {
  if (!key.exists) return true;
  if (key.type !== type) return false;
  return type !== 'hash' || !key.hasFieldDeadlines;
}
