/** The commands that each Node.js client runs. See measure.ts. */
import { setTimeout as sleep } from 'node:timers/promises';

export const SCRIPT = "redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])";

/** See `Mode` in measure.ts. */
export const modes = process.env.MODES.split(' ').map((word) => {
  const [name, port] = word.split(':');
  const [topology, reads] = name.split('+');
  return { name, topology, reads, address: { host: process.env.HOST, port: Number(port) } };
});

let [isStopped, running] = [false, modes.length];
process.stdin.resume().on('end', () => (isStopped = true));

/**
 * @param client has `set`, `get`, `incr`, `mset` and `mget`
 * @param {Record<'pipeline' | 'transaction' | 'script', ((first: string, second: string) => Promise<unknown>) | null>} pairs
 *   each increments two keys; null if the client can't do that
 */
export async function loop(mode, client, pairs) {
  const name = `${process.env.NAME}:${mode.name}`;
  const tags = Number(process.env.TAGS ?? 0);
  const prefixOf = (number) => (tags > 0 ? `{${name}:${number % tags}}` : name);
  const errors = {};
  const totals = { commands: 0, written: 0, increments: 0, failedIncrements: 0, stale: 0, longestMs: 0 };
  let seen = null;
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
    const found = mode.reads === 'cache' ? null : await attempt(() => client.get(value));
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
    } else {
      const signal = await attempt(() => client.get(`${name}:signal`));
      if (signal !== null && signal !== seen && (await attempt(() => client.set(`${name}:seen`, signal)))) seen = signal;
    }
    await sleep(5 * modes.length);
  }
  process.stdout.write(`${JSON.stringify({ mode: mode.name, ...totals, errors })}\n`, () => {
    running -= 1;
    if (running === 0) process.exit(0);
  });
}
