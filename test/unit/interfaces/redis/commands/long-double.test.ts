import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { addLongDoubles, formatLongDouble, parseLongDouble } from '../../../../../src/interfaces/redis/commands/long-double.ts';

function sum(left: string, right: string): string | null {
  const [first, second] = [parseLongDouble(left), parseLongDouble(right)];
  if (!first || !second) return 'invalid';
  const result = addLongDoubles(first, second);
  return result && formatLongDouble(result);
}

describe("INCRBYFLOAT's numbers", () => {
  test.each([
    ['10.50', '0.1', '10.6'],
    ['5.0e3', '2.0e2', '5200'],
    ['0.1', '0.2', '0.3'],
    ['3', '1.1', '4.1'],
    ['1e20', '1', '100000000000000000000'],
    ['1.000000000000000005', '0', '1'],
    ['1.0000000000000000051', '0', '1.00000000000000001'],
    ['1', '1e-17', '1.00000000000000001'],
    ['1', '1e-18', '1'],
    ['-5e-20', '0', '0'],
    ['-1.5', '1.5', '0'],
    ['0x10', '0x.8', '16.5'],
    ['0x1p3', '+1', '9'],
    ['.5', '5.', '5.5'],
    ['18446744073709551615', '1', '18446744073709551616'],
    ['18446744073709551616', '1', '18446744073709551616'],
    ['9007199254740993', '0', '9007199254740993'],
    ['inf', '1', null],
    ['1e308', '1.1e308', null],
  ])('%s + %s = %s', (left, right, expected) => {
    expect(sum(left, right)).toBe(expected);
  });

  test.each([
    '',
    ' 1',
    '1 ',
    'abc',
    'nan',
    '.',
    'e5',
    '1e',
    '--1',
    '0x',
    '1_0',
    '1e309',
    '-1e309',
    '1e-325',
    '0x1p1024',
    '0.' + '1'.repeat(511),
  ])('%j is not a valid float', (text) => {
    expect(parseLongDouble(text)).toBeNull();
  });

  test('a huge power of ten is rejected quickly', () => {
    expect(parseLongDouble('1e999999999999')).toBeNull();
    expect(sum('0e999999999999', '1')).toBe('1');
  });

  test('integers up to 2^63 are exact, and printed numbers parse to the same value', async () => {
    await fc.assert(
      fc.property(fc.bigInt(-(2n ** 62n), 2n ** 62n), fc.bigInt(-(2n ** 62n), 2n ** 62n), (left, right) => {
        expect(sum(String(left), String(right))).toBe(String(left + right));
      }),
    );
  });
});
