import { expect, test } from '@jest/globals';
import { TRANSFER_BYTES_PER_SECOND_MIN as RATE, TransferPace } from '../../../src/system/transfer-pace.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

const GRACE_MS = 10_500;

test.each([
  ['at the minimum rate stays connected', 0, RATE, 0, null],
  ['that sends nothing is disconnected after the grace period', 0, 0, 0, 11],
  ['at half the rate is disconnected later', 0, RATE / 2, 0, 20],
  ['gains at most four grace periods from a fast start', 1e9, 0, 0, 42],
  ['stays connected if the server is slow', 0, RATE, 60_000, null],
])('a client %s', async (_, firstBytes, bytesPerSecond, serverMs, expectedSeconds) => {
  const clock = new VirtualTime();
  const state: { second: number; disconnectedIn: number | null } = { second: 0, disconnectedIn: null };
  const pace = new TransferPace(clock, GRACE_MS, () => (state.disconnectedIn ??= state.second));
  pace.count(firstBytes);
  for (state.second = 1; state.second <= 60; state.second += 1) {
    await pace.wait(clock.advance(1000));
    pace.count(bytesPerSecond);
    await clock.advance(serverMs);
  }
  expect(state.disconnectedIn).toBe(expectedSeconds);
});
