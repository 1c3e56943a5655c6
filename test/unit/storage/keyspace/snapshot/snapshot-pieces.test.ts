/** How a snapshot is cut into pieces, and how pages are filled, must not show in the state. */
import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { CATALOG } from '../../../../../src/catalog.ts';
import { KeyspaceReader } from '../../../../../src/storage/keyspace/snapshot/reader.ts';
import { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { Driver, snapshotOf, stateAt } from '../driver.ts';
import { memoryPages } from '../../../../support/memory-pages.ts';

const KEYS = 6000;

function change(driver: Driver, seed: number): void {
  const random = new SeededRandom(seed);
  for (let count = 0; count < KEYS; count += 1) {
    const number = random.below(KEYS);
    // Some keys need a page of their own, and some values lie outside.
    const key = `key:${number}`.padEnd(number % 500 === 0 ? 20_000 + 20 * number : 0, 'k');
    const value = 'v'.repeat(random.below(number % 50 === 0 ? 3000 : 900));
    if (number % 7 === 0) driver.run('HSETEX', key, 'EX', String(100 + number), 'FIELDS', '1', 'field', value);
    else driver.run('SET', key, value, ...(number % 3 === 0 ? ['EX', String(100 + number)] : []));
  }
}

function read(reader: KeyspaceReader, bytes: Buffer, pieceBytes: number): StateMachine {
  for (let at = 0; at < bytes.length; at += pieceBytes) reader.push(bytes.subarray(at, at + pieceBytes));
  return new StateMachine(reader.finish());
}

const factsOf = (state: StateMachine) => ({
  counts: [state.keys, state.keysWithDeadline, state.dataBytes, state.nextDeadlineMs()],
  bytesInSlot: state.offlineKeyspace.databaseAt(0).bytesIn(42),
  chunks: Array.from(state.chunks(), ({ length }) => length),
});

test.each([5000, Infinity])('a state from pieces of %d bytes behaves like the original', (pieceBytes) => {
  const original = new Driver(stateAt(5));
  change(original, 1);
  const copy = new Driver(
    read(new KeyspaceReader(CATALOG, memoryPages()), snapshotOf(original.state), pieceBytes),
    original.timeMs,
    original.index,
  );
  expect(factsOf(copy.state)).toEqual(factsOf(original.state));
  for (const driver of [original, copy]) {
    driver.timeMs += 1_000_000;
    change(driver, 2);
  }
  expect(factsOf(copy.state)).toEqual(factsOf(original.state));
  expect(snapshotOf(copy.state).equals(snapshotOf(original.state))).toBe(true);
});
