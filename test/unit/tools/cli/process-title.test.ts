import { expect, test } from '@jest/globals';
import { withoutPasswords } from '../../../../src/tools/cli/process-title.ts';

test.each([
  ['serve --requirepass secret --port 1', 'serve --requirepass * --port 1'],
  ['serve --requirepass=secret', 'serve --requirepass=*'],
  ['cli -a secret GET a', 'cli -a * GET a'],
  ['cli -asecret --password other', 'cli -a* --password *'],
  ['import redis://:p@ss@old:6379 --to=rediss://ann:secret@new', 'import redis://*@old:6379 --to=rediss://*@new'],
  ['import redis://old --password-file file --address a', 'import redis://old --password-file file --address a'],
])('%s is shown as %s', (given, shown) => {
  expect(withoutPasswords(given.split(' ')).join(' ')).toBe(shown);
});
