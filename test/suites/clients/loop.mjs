/** The commands that each Node.js client runs. See test/suites/clients/run.ts. */
import { setTimeout as sleep } from 'node:timers/promises';

export const SCRIPT = "redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])";
export const isCluster = process.env.MODE === 'cluster';

/**
 * @param client has `set`, `get`, `incr`, `mset` and `mget`
 * @param {Record<'pipeline' | 'transaction' | 'script', ((first: string, second: string) => Promise<unknown>) | null>} pairs
 *   each increments two keys; null if the client can't do that
 */
export async function loop(client, pairs) {
  const { NAME } = process.env;
  const tags = Number(process.env.TAGS ?? 0);
  const prefixOf = (number) => (tags > 0 ? `{${NAME}:${number % tags}}` : NAME);
  const errors = {};
  const totals = { commands: 0, written: 0, increments: 0, failedIncrements: 0, stale: 0, longestMs: 0 };
  let isStopped = false;
  process.stdin.resume().on('end', () => (isStopped = true));
  const attempt = async (command) => {
    const beganAt = performance.now();
    totals.commands += 1;
    try {
      return await command();
    } catch (error) {
      const kind = `${error.name}: ${error.message.slice(0, 40)}`;
      errors[kind] = (errors[kind] ?? 0) + 1;
      return null;
    } finally {
      totals.longestMs = Math.max(totals.longestMs, Math.round(performance.now() - beganAt));
    }
  };
  const increment = async (times, command) => {
    const reply = await attempt(command);
    totals[reply === null ? 'failedIncrements' : 'increments'] += times;
  };
  for (let number = 1; !isStopped; number += 1) {
    const [prefix, text] = [prefixOf(number), String(number)];
    const [value, count] = [`${prefix}:value`, `${prefix}:count`];
    const isWritten = (await attempt(() => client.set(value, text))) !== null;
    if (isWritten) totals.written = number;
    const found = await attempt(() => client.get(value));
    if (found !== null && (isWritten || tags === 0) && Number(found) < totals.written) totals.stale += 1;
    await increment(1, () => client.incr(count));
    if (tags > 0) {
      const [left, right, other] = [`${prefix}:left`, `${prefix}:right`, `${prefix}:other:count`];
      const isSet = (await attempt(() => client.mset([left, text, right, text]))) !== null;
      const both = await attempt(() => client.mget([left, right]));
      if (isSet && both?.some((each) => each !== text)) totals.stale += 1;
      if (pairs.pipeline) await increment(2, () => pairs.pipeline(count, `${prefixOf(number + 1)}:count`));
      if (pairs.transaction) await increment(2, () => pairs.transaction(count, other));
      await increment(2, () => pairs.script(count, other));
    }
    await sleep(5);
  }
  process.stdout.write(`${JSON.stringify({ ...totals, errors })}\n`, () => process.exit(0));
}
