import { expect, test } from '@jest/globals';
import { ReceivedBytes } from '../../support/received-bytes.ts';

test('a long reply that arrives in chunks allocates at most four times its length', () => {
  const [received, chunk] = [new ReceivedBytes(), Buffer.alloc(64 * 1024)];
  const buffers = new Set<ArrayBufferLike>();
  for (let count = 0; count < 64; count += 1) {
    received.add(chunk);
    buffers.add(received.unread.buffer);
  }
  expect(received.unread.length).toBe(64 * chunk.length);
  expect([...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThanOrEqual(4 * received.unread.length);
});

test.each([1, 3, 10, 17, 250])('replies stay intact while further chunks of %i bytes arrive', (chunkBytes) => {
  const input = Buffer.from(Array.from({ length: 250 }, (_, at) => at));
  const received = new ReceivedBytes();
  const replies: Buffer[] = [];
  for (let at = 0; at < input.length; at += chunkBytes) {
    received.add(Buffer.from(input.subarray(at, at + chunkBytes)));
    while (received.unread.length >= 10) {
      replies.push(received.unread.subarray(0, 10));
      received.skip(10);
    }
  }
  expect(Buffer.concat(replies)).toEqual(input);
});
