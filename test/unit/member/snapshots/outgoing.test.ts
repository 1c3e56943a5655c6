/** A stream of data that is larger than the cache. */
import { expect, test } from '@jest/globals';
import { Driver } from '../../storage/keyspace/driver.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { EMPTY_CONFIGURATION } from '../../../../src/replication/consensus/configuration.ts';
import { outgoingStream } from '../../../../src/member/snapshots/outgoing.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { commandOf } from '../../../support/commands.ts';
import { memoryPages } from '../../../support/memory-pages.ts';

const MIB = 1024 * 1024;

test.each([700, 12_000])(
  'a stream of values of %i bytes reads ahead, keeps the hot keys cached, and knows its size',
  async (valueBytes) => {
    const state = StateMachine.empty(CATALOG, memoryPages(4 * MIB));
    const keys = Array.from({ length: (10 * MIB) / valueBytes }, (_, key) => `k${key}`);
    new Driver(state).apply(...keys.map((key) => commandOf('SET', key, 'v'.repeat(valueBytes))));
    const {
      store,
      cache: { counts },
    } = state.pages;
    await store.background.flush(store.lastStamp, () => true);
    const hotMisses = (): number => {
      const before = counts.misses;
      for (const key of keys.slice(0, 30)) state.read(commandOf('GET', key), 0);
      return counts.misses - before;
    };
    hotMisses();
    const header = { featureLevel: 5, base: { index: 1, term: 1, configuration: EMPTY_CONFIGURATION } };
    const stream = outgoingStream({ fork: state.fork(), header, stateHash: '', pageBytes: 0, random: new SeededRandom(1) });
    const { misses, hits } = counts;
    const awaited = { ...store.cache.awaited };
    const first = await stream.read(3 * MIB);
    const { estimatedBytes } = stream;
    const rest = await stream.read(20 * MIB);
    expect(estimatedBytes / (first.length + rest.length)).toBeCloseTo(1, 1);
    expect(counts.readAhead).toBeGreaterThan(4 * (counts.misses - misses));
    expect([counts.hits, store.cache.awaited]).toEqual([hits, awaited]);
    expect([hotMisses(), state.pages.counts.pins]).toEqual([0, 0]);
  },
);
