import { expect, test } from '@jest/globals';
import { residentBytes, residentBytesIn } from '../../../src/system/resident.ts';

const MIB = 1024 * 1024;
const status = (fileMib: number): string =>
  `VmRSS:\t  ${(400 + fileMib) * 1024} kB\nRssAnon:\t  409600 kB\nRssFile:\t  ${fileMib * 1024} kB\n`;

test('S17: the pages of the program still count after the kernel has dropped them', () => {
  expect([48, 5].map((fileMib) => residentBytesIn(status(fileMib)))).toEqual([448 * MIB, 448 * MIB]);
  expect(residentBytesIn('VmRSS:\t  1 kB\n')).toBeNull();
});

test('the resident memory of this process follows what it writes to', () => {
  const before = residentBytes();
  const bytes = Buffer.alloc(256 * MIB, 1);
  expect(residentBytes() - before).toBeGreaterThan(bytes.length / 2);
});
