import { expect, test } from '@jest/globals';
import { decodeFollow, encodeFollow } from '../../../../src/backup/sites/follow-body.ts';
import { OwnShard } from '../../../../src/backup/sites/own-shard.ts';
import { MalformedBytesError } from '../../../../src/base/bytes.ts';
import { systemClock } from '../../../../src/system/clock.ts';

const payloads = [Buffer.from('short'), Buffer.alloc(100_000, 7)];
const REQUEST = { type: 'follow', stateHash: '0123456789abcdef', voters: ['a'], payloads } as const;
const bodyOf = (changes: object = {}): Buffer => Buffer.concat(encodeFollow({ ...REQUEST, ...changes }));

test('a request is decoded as it was, and outlasts its body', () => {
  const body = bodyOf();
  const decoded = decodeFollow(body);
  body.fill(0);
  expect(decoded).toEqual(REQUEST);
});

test.each([
  ['that is empty', Buffer.alloc(0)],
  ['that ends early', bodyOf().subarray(0, -1)],
  ['without payloads', bodyOf({ payloads: [] })],
  ['with an empty payload', bodyOf({ payloads: [Buffer.alloc(0)] })],
  ['of another request', bodyOf({ type: 'record' })],
])('a body %s is malformed', (_name, body) => {
  expect(() => decodeFollow(body)).toThrow(MalformedBytesError);
});

test('a link sends bytes to its leader', async () => {
  const state = {
    ...{ cluster: { id: 'west', generation: '1' }, record: null, stateHash: '', link: { term: 0, count: 0 } },
    ...{ timeMs: 0, isEmpty: true, dataBytes: 0, featureLevel: 3, obstacle: null },
  };
  const received: unknown[] = [];
  const answer = async (request: unknown): Promise<object> => {
    received.push(request);
    return { state, dataBytesMax: 1, featureLevelMax: 3, confirmed: { index: 1, timeMs: 1 } };
  };
  const unused = (): Promise<never> => Promise.reject(new Error('unexpected call'));
  const shard = new OwnShard(
    [
      {
        post: (_path, body) => answer(body),
        follow: (body) => answer(decodeFollow(Buffer.concat(body))),
        snapshot: unused,
        chunk: unused,
      },
    ],
    systemClock,
  );
  await shard.read();
  await shard.follow(REQUEST);
  expect(received.slice(1)).toEqual([REQUEST]);
});
