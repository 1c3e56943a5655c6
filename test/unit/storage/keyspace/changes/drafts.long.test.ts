/** A leader runs random operations, and undoes some. Its committed state and its follower's must have the same bytes at all times. */
import { describe, expect, test } from '@jest/globals';
import { SeededRandom } from '../../../../../src/base/random.ts';
import type { SealedEntry } from '../../../../../src/storage/keyspace/changes/drafts.ts';
import { restore, snapshotOf, stateAt } from '../driver.ts';
import { DATA_BYTES_MAX, Operations, supervised } from '../random-operations.ts';
import { stateProblems } from '../../../../support/state-problems.ts';
import { coolAll } from '../../layers/model.ts';

describe.each([
  { level: 6, seeds: [1, 2, 3] },
  { level: 5, seeds: [4, 5, 6] },
])('at feature level $level', ({ level, seeds }) => {
  test.each(seeds)('a follower has what the leader has committed, whatever the leader undoes (seed %i)', async (seed) => {
    const random = new SeededRandom(seed);
    const operations = new Operations(random, level);
    let [leader, follower] = [supervised(stateAt(level)), supervised(stateAt(level))];
    let [timeMs, index, term, comparisons] = [1_700_000_000_000, 0, 1, 0];
    const sealed: SealedEntry[] = [];
    let coldSteps = 0;
    for (let step = 0; step < 220; step += 1) {
      // The two members move their keys into layers at different times.
      for (const state of [leader, follower]) if (state.drafts.isEmpty && random.below(3) === 0) await coolAll(state);
      if (leader.tables.some(({ top, size }) => 2 * top.size < size)) coldSteps += 1;
      timeMs += random.below(100);
      leader.drafts.begin({ term, timeMs, dataBytesMax: DATA_BYTES_MAX, hasTick: false });
      for (let left = random.below(8); left > 0; left -= 1) leader.drafts.run(operations.next());
      if (random.below(8) === 0) leader.drafts.undo(0);
      else sealed.push(leader.drafts.seal(16_000));
      const committed = sealed.splice(0, random.below(3)).flatMap(({ payloads }) => payloads);
      for (const payload of committed) {
        index += 1;
        for (const state of [leader, follower]) state.apply(index, payload);
        expect(JSON.stringify(follower.announcements).length).toBe(JSON.stringify(leader.announcements).length);
        // Also between the parts of a long entry.
        if (random.below(40) === 0) follower = supervised(restore(snapshotOf(leader), 50_000));
      }
      const isFailover = random.below(12) === 0;
      if (isFailover) {
        leader.drafts.undo();
        [leader, follower, term, sealed.length] = [follower, leader, term + 1, 0];
        expect([stateProblems(leader), stateProblems(follower)]).toEqual([[], []]);
        expect(leader.dataBytes).toBe(follower.dataBytes);
        expect(follower.evictableBytes).toBe(restore(snapshotOf(follower), 50_000).evictableBytes);
      }
      expect(follower.stateHash).toBe(leader.stateHash);
      if (!isFailover && random.below(5) > 0) continue;
      comparisons += 1;
      expect({ step, isSame: snapshotOf(follower).equals(snapshotOf(leader)) }).toEqual({ step, isSame: true });
    }
    expect(comparisons).toBeGreaterThan(20);
    expect(coldSteps).toBeGreaterThan(20);
    expect(follower.keys).toBeGreaterThan(0);
  });
});
