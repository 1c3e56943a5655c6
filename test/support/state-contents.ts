/** All that clients can see of a state, in a form that tests can compare. Unlike a snapshot, it doesn't depend on the revisions of keys. */
import { createHash } from 'node:crypto';
import { dumpOf } from '../../src/redis/rdb/write-value.ts';
import type { StateMachine } from '../../src/store/state-machine.ts';

const digestOf = (bytes: Buffer | null): string =>
  createHash('sha1')
    .update(bytes ?? '')
    .digest('hex');

export function contentsOf(state: StateMachine): readonly string[] {
  const { spaces, scripts, notifiedEvents, eviction, size, dataBytes } = state.frozenKeys();
  return [
    `${size} keys, ${dataBytes} bytes, ${notifiedEvents.text} ${eviction.text}`,
    ...[...state.contents()].map(
      ({ database, key, value, deadlineMs }) =>
        `${database} ${key.toString()} ${deadlineMs} ${digestOf(dumpOf(value, 'redis', () => true))}`,
    ),
    ...spaces
      .stored()
      .flatMap(({ space, name, tree }) =>
        [...tree.from()].map(({ key, value }) => `${space} ${name} ${digestOf(key)} ${digestOf(value)}`),
      ),
    ...scripts.stored().map(({ kind, source }) => `${kind} ${digestOf(source)}`),
  ];
}
