import { expect, test } from '@jest/globals';
import { decodeCalls } from '../../../../src/node/channels/channel-call.ts';
import type { ChannelResult } from '../../../../src/node/channels/channel-call.ts';
import { ChannelPart } from '../../../../src/node/channels/channel-part.ts';
import { Subscriptions } from '../../../../src/node/channels/subscriptions.ts';
import type { Replica } from '../../../../src/node/replica.ts';
import type { Relay } from '../../../../src/node/shards/relay.ts';
import type { RequestNumbers } from '../../../../src/node/writes/request-numbers.ts';
import { FRAME_BYTES_MAX } from '../../../../src/wire/peer/frame.ts';
import type { ChannelCallsFrame } from '../../../../src/wire/peer/frame.ts';
import { stillClock } from '../clients/scripted-service.ts';

test('a call gets a result if the member closes its data before the next turn', () => {
  const replica = { wake: (): void => undefined } as Replica;
  const channels = new ChannelPart(replica, {} as RequestNumbers, stillClock, new Subscriptions(), {} as Relay);
  const results: ChannelResult[] = [];
  channels.call({ type: 'patterns' }, (result) => results.push(result));
  channels.abandon();
  expect(results).toEqual([{ counts: [], names: [], isPartial: true }]);
});

test('the long calls of one turn are sent in order, in frames that the other member accepts', () => {
  const frames: Uint8Array[] = [];
  const replica = {
    wake: (): void => undefined,
    status: { id: 'own', configuration: { members: [{ id: 'own' }, { id: 'other' }] } },
    network: { send: (_to: unknown, _lane: unknown, { bytes }: ChannelCallsFrame) => frames.push(bytes) > 0 },
  } as unknown as Replica;
  const numbers = { next: () => frames.length + 1 } as RequestNumbers;
  const channels = new ChannelPart(replica, numbers, stillClock, new Subscriptions(), {} as Relay);
  const message = Buffer.alloc(FRAME_BYTES_MAX / 4);
  const names = ['a', 'b', 'c', 'd', 'e'];
  for (const name of names)
    channels.call({ type: 'publish', isSharded: false, channel: Buffer.from(name), message }, () => undefined);
  channels.settle(replica.status, 0);
  expect(Math.max(...frames.map(({ length }) => length))).toBeLessThan(FRAME_BYTES_MAX);
  expect(frames.flatMap(decodeCalls).map((call) => call.type === 'publish' && call.channel.toString())).toEqual(names);
});
