import { describe, expect, test } from '@jest/globals';
import { LogTime } from '../../../../src/member/writes/log-time.ts';
import { present } from '../../../../src/base/assert.ts';
import { parseMemberId } from '../../../../src/base/ids.ts';

const B = present(parseMemberId('b'.repeat(16)), 'an id');
const C = present(parseMemberId('c'.repeat(16)), 'an id');

describe('S13: log time', () => {
  test('is the median of all clocks: one clock that is an hour off changes nothing', () => {
    const time = new LogTime();
    time.observe(B, 1_000_000, 100);
    time.observe(C, 1_000_010, 100);
    const hourAhead = 1_000_005 + 3_600_000;
    expect(time.nowMs(hourAhead, 100)).toBe(1_000_010);
    expect(time.ownOffsetMs(hourAhead, 100)).toBe(3_599_995);
  });

  test('follows monotonic time when the wall clock is set back', () => {
    const time = new LogTime();
    const before = time.stampMs(1_000_000, 0);
    expect(before).toBe(1_000_000);
    expect(time.stampMs(500_000, 40)).toBe(1_000_030);
    time.observe(B, 1_000_100, 100);
    time.observe(C, 1_000_100, 100);
    expect(time.stampMs(500_100, 100)).toBe(1_000_100);
    expect(time.stampMs(500_100, 150)).toBe(1_000_150);
  });

  test("does not stay at the member's own clock after it learns of the others", () => {
    const time = new LogTime();
    const hourAhead = 4_600_000;
    expect(time.nowMs(hourAhead, 0)).toBe(hourAhead);
    time.observe(B, 1_000_000, 10);
    expect(time.stampMs(hourAhead, 10)).toBe(1_000_000);
  });

  test('is never earlier than an applied entry', () => {
    const time = new LogTime();
    time.advanceTo(2_000_000, 0);
    expect(time.nowMs(1_000_000, 0)).toBe(2_000_000);
  });

  test('keeps advancing while it is ahead of all clocks, more slowly, until they have caught up', () => {
    const time = new LogTime();
    const wallMs = (monotonicMs: number): number => 1_000_000 + monotonicMs;
    const aheadMs = (monotonicMs: number): number => time.stampMs(wallMs(monotonicMs), monotonicMs) - wallMs(monotonicMs);
    time.advanceTo(wallMs(0) + 1000, 0);
    // Frequent timestamps, each of them rounded, and an older entry must not change the result.
    for (let monotonicMs = 1; monotonicMs < 400; monotonicMs += 1) aheadMs(monotonicMs);
    time.advanceTo(wallMs(0), 400);
    expect([400, 2000, 3600, 4000, 5000].map(aheadMs)).toEqual([900, 500, 100, 0, 0]);
  });

  test('uses the earlier middle of an even number of clocks, so that nothing expires early', () => {
    const time = new LogTime();
    time.observe(B, 5000, 0);
    expect(time.nowMs(1000, 0)).toBe(1000);
  });

  test('ignores a clock that was not received for 10 s, and is unknown without any', () => {
    const time = new LogTime();
    expect(time.ownOffsetMs(1000, 0)).toBeNull();
    time.observe(B, 5000, 0);
    expect(time.ownOffsetMs(1000, 0)).toBe(0);
    expect(time.ownOffsetMs(21_000, 20_000)).toBeNull();
  });

  test('ignores members that were removed, so that a replaced machine does not count twice', () => {
    const time = new LogTime();
    // The machine with the wrong clock has an old and a new member id.
    time.observe(B, 4_600_000, 0);
    time.observe(C, 4_600_000, 0);
    expect(time.nowMs(1_000_000, 0)).toBe(4_600_000);
    time.keep([C]);
    expect(time.nowMs(1_000_000, 0)).toBe(1_000_000);
  });
});
