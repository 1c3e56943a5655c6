import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { commandOf } from '../../support/commands.ts';
import { NodeGroup } from '../../support/node-group.ts';
import { show } from '../store/driver.ts';

test('a script in a transaction on a standby gets the time limit of transactions', async () => {
  const group = await NodeGroup.create(3);
  const { commands, replica } = group.servingOf(present(group.leader(), 'a leader'));
  const text = JSON.stringify({ history: 'h', epoch: 0, site: 'east', cluster: { id: 'east', generation: '1-0' } });
  commands.proposeOperation({ type: 'primary-site', text, payload: Buffer.alloc(0) }, () => undefined);
  await group.until('it is a standby', () => replica.state.primarySite !== null);
  const script = commandOf('EVAL', 'for i = 1, 100000 do end return 1', '0');
  const replies: unknown[] = [];
  commands.proposeOperation({ type: 'transaction', watches: [], commands: [script] }, (outcome) =>
    replies.push(outcome.type === 'replied' ? show(outcome.reply) : outcome),
  );
  await group.until('there is a reply', () => replies.length > 0);
  expect(replies).toEqual([[':1']]);
});
