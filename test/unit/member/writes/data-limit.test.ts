import { expect, test } from '@jest/globals';
import { DataLimit } from '../../../../src/member/writes/data-limit.ts';

const MIB = 1024 * 1024;

/** A process that may use 1000 MiB, 400 of them for data. Returns the limit for the given sizes, all in MiB. */
function limitOfProcess(): (dataMib: number, residentMib: number) => number {
  let residentBytes = 0;
  const limit = new DataLimit(400 * MIB, { limitBytes: 1000 * MIB, residentBytes: () => residentBytes });
  return (dataMib, residentMib) => {
    residentBytes = residentMib * MIB;
    limit.measure(dataMib * MIB);
    return Math.round(limit.bytesAt(dataMib * MIB) / MIB);
  };
}

test('S17: the data may grow only by the memory that is left, and the configured limit returns with the memory', () => {
  const limitAt = limitOfProcess();
  expect([limitAt(50, 200), limitAt(100, 800), limitAt(190, 900), limitAt(200, 910)]).toEqual([400, 190, 190, 190]);
  expect(limitAt(200, 500)).toBe(400);
});

test('S17: after deletes, the data may grow again for as long as the process does not', () => {
  const limitAt = limitOfProcess();
  expect([limitAt(200, 920), limitAt(195, 920)]).toEqual([200, 195]);
  expect([limitAt(100, 920), limitAt(250, 920), limitAt(300, 930), limitAt(300, 930)]).toEqual([110, 260, 260, 260]);
  expect([limitAt(0, 985), limitAt(0, 995)]).toEqual([5, 0]);
});
