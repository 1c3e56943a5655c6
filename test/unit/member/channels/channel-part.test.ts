import { expect, test } from '@jest/globals';
import { decodeCalls, decodeResults, encodeCalls } from '../../../../src/member/channels/channel-call.ts';
import type { ChannelCall, ChannelResult } from '../../../../src/member/channels/channel-call.ts';
import { ChannelPart } from '../../../../src/member/channels/channel-part.ts';
import { Subscriptions } from '../../../../src/member/channels/subscriptions.ts';
import { CHANNEL_TIMEOUT_MS } from '../../../../src/member/settings/limits.ts';
import type { PeerAddress } from '../../../../src/member/ports.ts';
import type { Replica } from '../../../../src/member/replica/replica.ts';
import type { RequestNumbers } from '../../../../src/member/writes/request-numbers.ts';
import { FRAME_BYTES_MAX } from '../../../../src/replication/peers/frame.ts';
import { stillClock } from '../../interfaces/redis/sessions/scripted-service.ts';

const LIST: ChannelCall = { type: 'clients', origin: 'near', words: [Buffer.from('CLIENT'), Buffer.from('LIST')] };

function message(channel: string, content = Buffer.from('hello')): ChannelCall {
  return { type: 'publish', isSharded: false, channel: Buffer.from(channel), message: content };
}

/** One of two members. The other one never answers. */
class NearMember {
  readonly frames: Uint8Array[] = [];
  readonly answered: string[] = [];
  readonly subscriptions = new Subscriptions();
  #nowMs = 0;
  readonly #replica = {
    wake: (): void => undefined,
    appliedIndex: 0,
    status: { id: 'near', configuration: { members: [{ id: 'near' }, { id: 'far' }] } },
    network: { send: (_to: unknown, _lane: unknown, { bytes }: { readonly bytes: Uint8Array }) => this.frames.push(bytes) > 0 },
  } as unknown as Replica;
  readonly channels = new ChannelPart(
    this.#replica,
    { next: () => this.frames.length + 1 } as RequestNumbers,
    { ...stillClock, monotonicMs: () => this.#nowMs },
    this.subscriptions,
    { killScripts: () => 0 },
  );

  /** Makes the calls in one turn. */
  call(...calls: readonly ChannelCall[]): void {
    for (const call of calls) this.channels.call(call, () => this.answered.push(call.type));
    this.channels.settle(this.#replica.status, 0);
  }

  passTimeout(): void {
    this.#nowMs += CHANNEL_TIMEOUT_MS;
    this.channels.expire(this.#nowMs);
  }
}

test('a call gets a result if the member closes its data before the next turn', () => {
  const { channels } = new NearMember();
  const results: ChannelResult[] = [];
  channels.call({ type: 'patterns' }, (result) => results.push(result));
  channels.abandon();
  expect(results).toEqual([{ counts: [], names: [], isPartial: true }]);
});

test('the long calls of one turn are sent in order, in frames that the other member accepts', () => {
  const member = new NearMember();
  const names = ['a', 'b', 'c', 'd', 'e'];
  member.call(...names.map((name) => message(name, Buffer.alloc(FRAME_BYTES_MAX / 4))));
  expect(Math.max(...member.frames.map(({ length }) => length))).toBeLessThan(FRAME_BYTES_MAX);
  expect(member.frames.flatMap(decodeCalls).map((call) => call.type === 'publish' && call.channel.toString())).toEqual(names);
});

test('calls whose answers can be long share no frame', () => {
  const member = new NearMember();
  member.call(message('a'), message('b'), LIST, LIST, { type: 'patterns' }, message('c'));
  expect(member.frames.map((frame) => decodeCalls(frame).length)).toEqual([2, 1, 1, 1, 1]);
});

test('an answer that would not fit into a frame is left out', () => {
  const { channels, frames, subscriptions } = new NearMember();
  subscriptions.answerClientsCall = () => ({ counts: [], names: [Buffer.alloc(FRAME_BYTES_MAX)] });
  channels.onCalls({ id: 'far' } as PeerAddress, {
    type: 'channel-calls',
    request: 1,
    afterIndex: 0,
    bytes: encodeCalls([LIST]),
  });
  expect(frames.map((frame) => decodeResults(frame).length)).toEqual([0]);
});

test('a call about clients waits for a silent member, but the messages of its turn do not', () => {
  const member = new NearMember();
  member.call(message('a'));
  member.passTimeout();
  member.passTimeout();
  member.call(LIST, message('b'));
  expect(member.answered).toEqual(['publish', 'publish']);
  member.passTimeout();
  expect(member.answered).toEqual(['publish', 'publish', 'clients']);
});

test('listings that queued up behind a silent member do not each wait for it', () => {
  const member = new NearMember();
  member.call(LIST);
  member.passTimeout();
  member.call(LIST);
  expect(member.answered).toEqual(['clients', 'clients']);
});
