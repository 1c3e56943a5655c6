import { expect, test } from '@jest/globals';
import type { ChannelResult } from '../../../../src/node/channels/channel-call.ts';
import { ChannelPart } from '../../../../src/node/channels/channel-part.ts';
import { Subscriptions } from '../../../../src/node/channels/subscriptions.ts';
import type { Replica } from '../../../../src/node/replica.ts';
import type { Relay } from '../../../../src/node/shards/relay.ts';
import type { RequestNumbers } from '../../../../src/node/writes/request-numbers.ts';
import { stillClock } from '../clients/scripted-service.ts';

test('a call gets a result if the member closes its data before the next turn', () => {
  const replica = { wake: (): void => undefined } as Replica;
  const channels = new ChannelPart(replica, {} as RequestNumbers, stillClock, new Subscriptions(), {} as Relay);
  const results: ChannelResult[] = [];
  channels.call({ type: 'patterns' }, (result) => results.push(result));
  channels.abandon();
  expect(results).toEqual([{ counts: [], names: [], isPartial: true }]);
});
