/** Scripts and functions are part of the replicated state. */
import { expect, test } from '@jest/globals';
import { sha1 } from '../../../../src/storage/keyspace/commands/scripts.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('loaded scripts, evaluated scripts and functions still run after the leader has failed', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const followers = group.followers();
  const evaluated = "return redis.call('INCRBY', 'count', 10)";
  const loaded = await group.run(leader, 'SCRIPT', 'LOAD', "return redis.call('INCR', 'count')");
  await group.run(leader, 'EVAL', evaluated, '0');
  const library = "#!lua name=counts\nredis.register_function('count', function() return redis.call('GET', 'count') end)";
  await group.run(leader, 'FUNCTION', 'LOAD', library);
  await group.kill(leader);
  await group.until('there is a new leader', () => group.leader() !== null && group.leader() !== leader);
  for (const member of followers) {
    await group.run(member, 'EVALSHA', loaded, '0');
    await group.run(member, 'EVALSHA', sha1(Buffer.from(evaluated)), '0');
  }
  expect(await group.run(followers[0]!, 'FCALL', 'count', '0')).toBe('32');
});
