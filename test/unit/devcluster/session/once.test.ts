import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { mistakeOf, sessionSteps } from '../../../../src/devcluster/session/once.ts';

test.each([
  ['the key is written', 'OK'],
  ['the key is read', 'hello'],
  ['the key still exists', 'hello'],
])('--once reports that %s only after the reply %s', (outcome, reply) => {
  const step = present(
    sessionSteps(3).find(({ until }) => until === outcome),
    'there is such a step',
  );
  const passes = (line: string, code = 0): boolean => mistakeOf(step, { code, lines: [line] }) === null;
  expect([passes(reply), passes(''), passes('LOADING no leader'), passes(reply, 1)]).toEqual([true, false, false, false]);
});
