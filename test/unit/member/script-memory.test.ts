import { randomUUID } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { MemoryBudget } from '../../../src/base/memory/budget.ts';
import { Watchdog } from '../../../src/member/watchdog.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { commandOf } from '../../support/commands.ts';
import { show, stateAt } from '../store/driver.ts';

const MIB = 2 ** 20;
const POOL_BYTES = 48 * MIB;

/** It keeps this many MiB, and then works until it has paused a few times. */
const keeping = (mib: number): string =>
  `local t = {} for i = 1, ${mib * 64} do t[i] = string.rep(string.format('%16d', i), 1024) end for i = 1, 2e7 do end return #t / 64`;

function member() {
  const memory = new MemoryBudget({ cacheShareBytes: 0, poolBytes: POOL_BYTES }, systemClock);
  const watchdog = new Watchdog({ isStopped: true } as never, systemClock, 60_000, memory);
  const state = stateAt(2);
  state.superviseBy(watchdog, POOL_BYTES);
  const held = new Map<string, number>();
  const seen = { mostBytes: 0, onPause: (): void => undefined };
  let running = '';
  const onScriptPause = watchdog.onScriptPause.bind(watchdog);
  watchdog.onScriptPause = (bytes) => {
    onScriptPause(bytes);
    held.set(running, bytes);
    let totalBytes = 0;
    for (const each of held.values()) totalBytes += each;
    seen.mostBytes = Math.max(seen.mostBytes, totalBytes);
    seen.onPause();
  };
  const run = async (source: string, isWrite = false) => {
    const [id, { resume }] = [randomUUID(), state.startRead(commandOf('EVAL_RO', source, '0'), 0)];
    const resumeAs = () => {
      running = id;
      return resume();
    };
    return new Promise((resolve) => {
      const done: Parameters<Watchdog['runSlowly']>[1] = (reply) => {
        held.delete(id);
        resolve(show(reply));
      };
      watchdog.runSlowly(resumeAs, done, isWrite);
    });
  };
  return { memory, watchdog, seen, run };
}

test('S17: slow scripts that each need much memory take turns, and all end', async () => {
  const { seen, run } = member();
  expect(await Promise.all(Array.from({ length: 6 }, () => run(keeping(30))))).toEqual(Array.from({ length: 6 }, () => ':30'));
  expect(seen.mostBytes).toBeGreaterThan(30 * MIB);
  expect(seen.mostBytes).toBeLessThan(POOL_BYTES);
});

test.each([
  ['one that needs little memory', 0, false],
  ['one with much memory, if it writes', 30, true],
])('a slow script does not wait for %s', async (_, mib, isWrite) => {
  const { watchdog, run } = member();
  const endless = run(keeping(mib).replace('2e7', 'math.huge'));
  expect(await run(keeping(0), isWrite)).toBe(':0');
  watchdog.killScripts();
  expect(await endless).toContain('killed');
});

test('S17: other commands only get the working memory that a paused script leaves', async () => {
  const { watchdog, seen, run } = member();
  const endless = run(keeping(30).replace('2e7', 'math.huge'));
  await new Promise<void>((resolve) => {
    seen.onPause = () => {
      if (seen.mostBytes > 30 * MIB) resolve();
    };
  });
  expect(watchdog.commandBytes()).toBeLessThan(POOL_BYTES - 30 * MIB);
  watchdog.killScripts();
  await endless;
  expect(watchdog.commandBytes()).toBe(POOL_BYTES);
});

test('S17: if the process is above its limit, a script with more than a third of the pool ends, and a small one continues', async () => {
  const { memory, seen, run } = member();
  seen.onPause = () => {
    if (seen.mostBytes > 20 * MIB) memory.measured = { headroomBytes: -MIB, socketBytes: 0 };
  };
  expect(await Promise.all([run(keeping(30)), run(keeping(1))])).toEqual([expect.stringContaining('needs more memory'), ':1']);
});
