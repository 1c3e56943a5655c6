/** The commands that recreate a key elsewhere. */
import { Collection } from '../../storage/keyspace/values/collection.ts';
import type { KeyContent } from '../../storage/keyspace/state-machine.ts';
import { valueBytes } from '../../storage/keyspace/values/value.ts';

/** The first command removes or replaces the old value, so it is safe to send all commands again. */
export function* recreate({ key, value, deadlineMs }: KeyContent): Generator<readonly (string | Buffer)[], void, undefined> {
  if (value instanceof Collection) {
    yield ['DEL', key];
    yield* value.recreate(key);
    if (deadlineMs !== null) yield ['PEXPIREAT', key, String(deadlineMs)];
  } else yield ['SET', key, valueBytes(value), ...(deadlineMs === null ? [] : ['PXAT', String(deadlineMs)])];
}
