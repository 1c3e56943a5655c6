import { expect, test } from '@jest/globals';
import { MessageStreams } from '../../../../src/member/channels/message-streams.ts';
import { MESSAGE_LATE_MS, TICK_MS } from '../../../../src/member/settings/limits.ts';

const SHARD = 1;

test.each([
  { arrived: [1, 2, 3, 4, 5], skippedShard: null, isMissed: false },
  { arrived: [3, 5, 1, 4, 2], skippedShard: null, isMissed: false },
  { arrived: [1, 2, 4, 5], skippedShard: null, isMissed: true },
  { arrived: [1, 2, 2, 4, 5], skippedShard: null, isMissed: true },
  { arrived: [1, 2, 3, 4], skippedShard: SHARD + 1, isMissed: true },
  { arrived: [], skippedShard: SHARD, isMissed: false },
])(
  'of five messages, $arrived arrive; skipped shard: $skippedShard; missed: $isMissed',
  ({ arrived, skippedShard, isMissed }) => {
    const missed: number[] = [];
    const streams = new MessageStreams(SHARD, (beforeMs) => missed.push(beforeMs));
    const position = { stream: 7, ageMs: 0, skippedShard };
    streams.learn({ ...position, count: 5 }, 0);
    for (const number of arrived) streams.receive({ ...position, count: number - 1 }, 0);
    for (let tick = 0; tick < MESSAGE_LATE_MS / TICK_MS; tick += 1) streams.tick();
    expect(missed.length > 0).toBe(isMissed);
  },
);
