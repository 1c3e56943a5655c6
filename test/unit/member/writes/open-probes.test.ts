import { expect, test } from '@jest/globals';
import { OpenProbes, PROBE_TICKS } from '../../../../src/member/writes/open-probes.ts';

test('a peer whose answers always take longer than a probe may is in time from its second probe on', () => {
  const probes = new OpenProbes();
  const verdicts: boolean[] = [];
  for (const request of [1, 2, 3]) {
    probes.add(request, (isAlive) => verdicts.push(isAlive));
    for (let tick = 0; tick < 2 * PROBE_TICKS; tick += 1) probes.tick();
    probes.answer(request, true);
  }
  expect(verdicts).toEqual([false, true, true]);
});
