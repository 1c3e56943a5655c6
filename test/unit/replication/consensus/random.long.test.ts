/** Random histories generated from seeds. A failure prints its seed, which `CoreCluster` can replay. */
import { describe, expect, test } from '@jest/globals';
import type { Protocol } from '../../../../src/replication/consensus/core.ts';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import type { Random } from '../../../../src/base/random.ts';
import { CoreCluster } from '../../../support/core-cluster.ts';
import type { Faults } from '../../../support/core-cluster.ts';
import type { AnyMessage } from '../../../support/promises.ts';

const SEEDS = 150;
const TICKS = 500;

function oneOf(random: Random, choices: readonly number[]): number {
  return choices[random.below(choices.length)] ?? 0;
}

function drawFaults(random: Random): Faults {
  return {
    loss: oneOf(random, [0, 0.02, 0.2]),
    repeat: oneOf(random, [0, 0.05, 0.3]),
    delayTicksMax: oneOf(random, [1, 3, 8]),
    diskTicksMax: oneOf(random, [0, 1, 4, 12]),
    crash: oneOf(random, [0, 0.01, 0.05]),
    partition: oneOf(random, [0, 0.03, 0.1]),
    transfer: oneOf(random, [0, 0.02]),
    change: oneOf(random, [0, 0.02, 0.1, 0.3]),
    compact: oneOf(random, [0, 0.05, 0.2]),
  };
}

function run(seed: number, protocol: ProtocolName): CoreCluster {
  const random = new SeededRandom(seed);
  const faults = drawFaults(random);
  const cluster = new CoreCluster(
    random.uint32(),
    oneOf(random, [1, 2, 3, 3, 4, 5]),
    faults,
    PROTOCOLS[protocol] as Protocol<AnyMessage>,
  );
  try {
    for (let tick = 0; tick < TICKS; tick += 1) cluster.tick();
    cluster.heal();
    cluster.checkStates();
  } catch (error) {
    throw new Error(`${protocol}, seed ${seed} with ${JSON.stringify(faults)}: ${String(error)}`, { cause: error });
  }
  return cluster;
}

describe.each(PROTOCOL_NAMES)(
  '%s with lost, late and repeated messages, crashes, membership changes and slow disks',
  (protocol) => {
    let committed = 0;
    let terms = 0;
    let reads = 0;
    let removed = 0;

    test.each(Array.from({ length: SEEDS / 10 }, (_, block) => block * 10))(
      'seeds from %i: one leader per term, no committed entry is lost, and groups recover after faults',
      (first) => {
        for (let seed = first; seed < first + 10; seed += 1) {
          const cluster = run(seed, protocol);
          expect(cluster.checker.committedCount).toBeGreaterThan(0);
          committed += cluster.checker.committedCount;
          terms += cluster.checker.termsLed;
          reads += cluster.checker.readsAnswered;
          removed += cluster.removedIds().length;
        }
      },
    );

    test('the runs were varied: terms changed, entries were committed, reads answered, members removed', () => {
      expect(terms).toBeGreaterThan(SEEDS * 3);
      expect(committed).toBeGreaterThan(SEEDS * 50);
      expect(reads).toBeGreaterThan(SEEDS * 10);
      expect(removed).toBeGreaterThan(SEEDS / 2);
    });
  },
);
