import { describe, expect, test } from '@jest/globals';
import { TrailingLog } from '../../../../src/member/snapshots/trailing-log.ts';

function of(entriesMax: number, bytesMax: number, sizes: readonly number[], first = 1): TrailingLog {
  const log = new TrailingLog(entriesMax, bytesMax);
  sizes.forEach((bytes, position) => log.add(first + position, bytes));
  return log;
}

describe('the log in memory before a snapshot', () => {
  const ten = Array.from({ length: 10 }, () => 10);

  test('has a limit for the number of entries', () => {
    expect(of(3, 1000, ten).through(10)).toBe(7);
    expect(of(0, 1000, ten).through(10)).toBe(10);
  });

  test('has a limit in bytes, so that large entries do not fill the memory', () => {
    expect(of(100, 35, ten).through(10)).toBe(7);
    expect(of(100, 35, [...ten, 36]).through(11)).toBe(11);
  });

  test('counts from the snapshot, even if more was applied while it was written', () => {
    expect(of(100, 35, ten).through(8)).toBe(5);
    expect(of(2, 1000, ten).through(8)).toBe(6);
  });

  test('does not contain entries from before a start or an installed snapshot', () => {
    expect(of(100, 1000, ten, 51).through(60)).toBe(50);
    const log = of(100, 1000, ten);
    log.add(100, 10);
    expect(log.through(100)).toBe(99);
  });

  test('does not grow over a long time', () => {
    const log = of(
      3,
      1000,
      Array.from({ length: 5000 }, () => 1),
    );
    expect(log.through(5000)).toBe(4997);
  });
});
