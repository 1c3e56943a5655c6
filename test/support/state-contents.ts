/** All that clients can see of a state, in a form that tests can compare. Unlike a snapshot, it doesn't depend on the revisions of keys. */
import { createHash } from 'node:crypto';
import { dumpOf } from '../../src/interfaces/redis/rdb/write-value.ts';
import { StateMachineRestorer } from '../../src/storage/keyspace/state-machine.ts';
import type { StateMachine } from '../../src/storage/keyspace/state-machine.ts';
import { CATALOG } from '../../src/catalog.ts';
import { memoryPages } from './memory-pages.ts';

const digestOf = (bytes: Buffer | null): string =>
  createHash('sha1')
    .update(bytes ?? '')
    .digest('hex');

export function contentsOf(state: StateMachine): readonly string[] {
  const fork = state.fork();
  const { spaces, scripts, notifiedEvents, eviction, size, dataBytes } = fork;
  const contents = [
    `${size} keys, ${dataBytes} bytes, ${notifiedEvents.text} ${eviction.text}`,
    ...Array.from(
      state.contents(),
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
  fork.end();
  return contents;
}

/** The committed state in pages of its own, so that it outlives the member. */
export function copyOf(state: StateMachine): StateMachine {
  const restorer = new StateMachineRestorer(CATALOG, memoryPages());
  for (const chunk of state.chunks()) restorer.push(chunk);
  return restorer.finish();
}
