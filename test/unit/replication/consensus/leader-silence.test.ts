/** How long members wait for a silent leader. */
import { describe, expect, test } from '@jest/globals';
import { LeaderSilence } from '../../../../src/replication/consensus/common/leader-silence.ts';
import type { Protocol } from '../../../../src/replication/consensus/core.ts';
import { CORE_OPTIONS_DEFAULT } from '../../../../src/replication/consensus/options.ts';
import { TICK_MS } from '../../../../src/member/settings/limits.ts';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { parseMemberId } from '../../../../src/base/ids.ts';
import { present } from '../../../../src/base/assert.ts';
import type { AnyMessage } from '../../../support/promises.ts';
import { TimedGroup } from '../../../support/timed-group.ts';

const [A, B] = ['a', 'b'].map((digit) => present(parseMemberId(digit.repeat(16)), 'an id')) as [never, never];
const { min, max } = present(CORE_OPTIONS_DEFAULT.adaptiveTicks, 'timeouts adapt');

class Ear {
  readonly silence = new LeaderSilence({ ...CORE_OPTIONS_DEFAULT, id: A, name: 'one' });
  #now = 0;

  constructor() {
    this.silence.heard(A, 0);
  }

  /** The leader sends a message after each of these silences. */
  hear(silences: readonly number[], leader = A): number {
    for (const ticks of silences) {
      this.#now += ticks;
      this.silence.heard(leader, this.#now);
    }
    return this.silence.timeoutTicks;
  }
}

const heartbeats = (ticks: number): readonly number[] => Array.from({ length: ticks / 2 }, () => 2);

describe('the shortest election timeout', () => {
  test('is the lower bound while the leader sends regularly', () => {
    expect(new Ear().hear(heartbeats(1000))).toBe(min);
  });

  test('exceeds the longest silence of the last seconds, up to the upper bound', () => {
    const ear = new Ear();
    expect(ear.hear([12, ...heartbeats(20)])).toBeGreaterThan(12 + 2 * CORE_OPTIONS_DEFAULT.heartbeatTicks);
    expect(ear.hear([max - 1])).toBe(max);
    expect(ear.hear(heartbeats(1000))).toBe(min);
  });

  test('ignores outages that are longer than any timeout', () => {
    expect(new Ear().hear([10 * max, ...heartbeats(20)])).toBe(min);
  });

  test('is longer after a silent leader was replaced, but not after a transfer', () => {
    expect(new Ear().hear([2], B)).toBe(min);
    expect(new Ear().hear([min + 2], B)).toBeGreaterThan(min);
  });
});

test.each([
  ['Raft', 3],
  ['Raft', 5],
  ['MultiPaxos', 3],
  ['ThreePhaseCommit', 3],
] as const)('on a quiet network, a silent leader is succeeded within a second: %s with %d members', (protocol, size) => {
  const group = new TimedGroup({
    protocol: PROTOCOLS[protocol] as Protocol<AnyMessage>,
    size,
    seed: 1,
    tickMs: TICK_MS,
    oneWayMs: 1,
    syncMs: () => 5,
    core: { adaptiveTicks: { min, max } },
  });
  const gapsMs = Array.from({ length: 10 }, () => {
    const quietUntilMs = group.nowMs + 30_000;
    group.after(30_000, () => undefined);
    group.until(() => group.nowMs >= quietUntilMs && group.leader() !== null);
    const leader = present(group.leader(), 'a leader');
    const failedAtMs = group.nowMs;
    group.crash(leader);
    group.until(() => group.leader() !== null);
    group.start(leader);
    return group.nowMs - failedAtMs;
  });
  expect(Math.max(...gapsMs)).toBeLessThan(1000);
});
