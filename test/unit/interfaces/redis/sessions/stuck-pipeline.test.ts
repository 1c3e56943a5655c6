import { expect, test } from '@jest/globals';
import { STALLED_CLIENT_MS } from '../../../../../src/member/settings/limits.ts';
import { StuckPipeline } from '../../../../../src/interfaces/redis/sessions/stuck-pipeline.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

function paused() {
  const [time, client] = [new VirtualTime(), { unread: 2_000_000, hasEnded: false }];
  const connection = { unreadBytes: () => client.unread, changed: () => undefined, end: () => void (client.hasEnded = true) };
  const pipeline = new StuckPipeline(time, connection);
  pipeline.update(true, true);
  return { time, client, pipeline };
}

test('a client that reads slowly is held back, and never ended', async () => {
  const { time, client, pipeline } = paused();
  for (let ms = 0; ms < 2 * STALLED_CLIENT_MS; ms += 100) {
    client.unread -= 1;
    await time.advance(100);
    expect([pipeline.isStuck, client.hasEnded]).toEqual([false, false]);
  }
});

test('one that reads nothing is ended only while its input has no room', async () => {
  const { time, client, pipeline } = paused();
  await time.advance(200);
  expect(pipeline.isStuck).toBe(true);
  pipeline.update(true, false);
  await time.advance(2 * STALLED_CLIENT_MS);
  expect(client.hasEnded).toBe(false);
  pipeline.update(true, true);
  await time.advance(STALLED_CLIENT_MS + 200);
  expect(client.hasEnded).toBe(true);
});
