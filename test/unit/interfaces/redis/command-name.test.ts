import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { commandNameOf } from '../../../../src/interfaces/redis/command-name.ts';

test('the name of a command never depends on the names that came before it', async () => {
  const word = fc
    .oneof(fc.stringMatching(/^[a-dA-D@[`{]{0,4}$/), fc.stringMatching(/^[!-~]{0,32}$/), fc.uint8Array({ maxLength: 32 }))
    .map((each) => Buffer.from(each));
  const isLowerCase = fc.property(word, (bytes) => {
    const isPrintable = bytes.every((byte) => byte > 0x20 && byte < 0x7f);
    expect(commandNameOf(bytes)).toBe(isPrintable ? bytes.toString('latin1').toLowerCase() : '');
  });
  await fc.assert(isLowerCase, { seed: 1, numRuns: 3000 });
});
