import { randomUUID } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { MemoryBudget } from '../../../../src/base/memory/budget.ts';
import { Watchdog } from '../../../../src/member/replica/watchdog.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { commandOf } from '../../../support/commands.ts';
import { show, stateAt } from '../../storage/keyspace/driver.ts';

const MIB = 2 ** 20;
const POOL_BYTES = 48 * MIB;

/** It keeps this many MiB, and then works until it has paused a few times. */
const keeping = (mib: number): string =>
  `local t = {} for i = 1, ${mib * 64} do t[i] = string.rep(string.format('%16d', i), 1024) end for i = 1, 2e7 do end return #t / 64`;

const WASTING = `for i = 1, ${30 * 64} do local s = string.rep(string.format('%16d', i), 1024) end`;

function member() {
  const memory = new MemoryBudget({ cacheShareBytes: 0, poolBytes: POOL_BYTES }, systemClock);
  const watchdog = new Watchdog({ isStopped: true } as never, systemClock, 60_000, memory);
  const state = stateAt(5);
  state.superviseBy(watchdog, POOL_BYTES);
  const held = new Map<string, number>();
  let onPause = (): void => undefined;
  const reaches = (bytes: number) =>
    new Promise<void>((resolve) => {
      onPause = () => {
        if (seen.mostBytes > bytes) resolve();
      };
    });
  const seen = { mostBytes: 0, reaches };
  let running = '';
  const onScriptPause = watchdog.onScriptPause.bind(watchdog);
  watchdog.onScriptPause = (paused) => {
    onScriptPause(paused);
    held.set(running, paused.mostBytes);
    let totalBytes = 0;
    for (const each of held.values()) totalBytes += each;
    seen.mostBytes = Math.max(seen.mostBytes, totalBytes);
    onPause();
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

test('a script that arrives while another holds much gets the whole working memory in its turn', async () => {
  const { seen, run } = member();
  const first = run(keeping(30));
  await seen.reaches(25 * MIB);
  expect(await Promise.all([first, run(keeping(30))])).toEqual([':30', ':30']);
});

test('the garbage of a script does not delay other scripts', async () => {
  const { watchdog, seen, run } = member();
  const endless = run(`${WASTING} while true do end`);
  await seen.reaches(25 * MIB);
  expect(await run(keeping(0))).toBe(':0');
  watchdog.killScripts();
  expect(await endless).toContain('killed');
});

test('a script is not ended for its garbage', async () => {
  const { memory, seen, run } = member();
  const reply = run(`${WASTING} ${keeping(0)}`);
  await seen.reaches(25 * MIB);
  memory.measured = { headroomBytes: -MIB, socketBytes: 0 };
  expect(await reply).toBe(':0');
});

test('S17: if the process is above its limit, a script with more than a third of the pool ends, and a small one continues', async () => {
  const { memory, seen, run } = member();
  const replies = Promise.all([run(keeping(30)), run(keeping(1))]);
  await seen.reaches(20 * MIB);
  memory.measured = { headroomBytes: -MIB, socketBytes: 0 };
  expect(await replies).toEqual([expect.stringContaining('needs more memory'), ':1']);
});
