import { expect, test } from '@jest/globals';
import { dataIn } from '../../../../../src/tools/cli/plugin/restore-command.ts';
import type { RespConnection } from '../../../../../src/interfaces/redis/client/connection.ts';

/** Release 0.1.0 has one database and no functions. */
function firstRelease(keys: bigint): Pick<RespConnection, 'ask' | 'askAll'> {
  const ask: RespConnection['ask'] = async ([name, database]) => {
    if (name === 'DBSIZE') return { type: 'integer', value: keys };
    if (name !== 'SELECT') return { type: 'error', message: 'ERR unknown command' };
    return database === '0'
      ? { type: 'bulk', bytes: Buffer.from('OK') }
      : { type: 'error', message: 'ERR DB index is out of range' };
  };
  return { ask, askAll: (commands) => Promise.all(commands.map((command) => ask(command))) };
}

test('a cluster of release 0.1.0 counts as empty unless it has keys', async () => {
  expect(await dataIn(firstRelease(0n), [])).toBeNull();
  expect(await dataIn(firstRelease(2n), [])).toBe('has 2 keys in database 0');
});
