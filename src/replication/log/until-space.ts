import type { Clock } from '../../base/clock.ts';
import { isNoSpace } from './errno.ts';

/**
 * Repeats `act` while it fails for lack of space. A failed sync may have dropped its data, so each attempt must write everything again
 * (rule S10).
 *
 * @param mayWait gets each such error, and ends the attempts with it by returning false
 */
export async function untilSpace<Value>(
  act: () => Promise<Value>,
  clock: Clock,
  retryMs: number,
  mayWait: (error: unknown) => boolean,
): Promise<Value> {
  for (;;) {
    try {
      return await act();
    } catch (error) {
      if (!isNoSpace(error) || !mayWait(error)) throw error;
    }
    await new Promise<void>((resolve) => clock.schedule(retryMs, resolve));
  }
}
