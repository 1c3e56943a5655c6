import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, jest, test } from '@jest/globals';
import { ByteWriter } from '../../../src/base/bytes.ts';
import type { MemberId } from '../../../src/base/ids.ts';
import { RestoreReplay } from '../../../src/server/restore-replay.ts';
import { keyspaceChunks } from '../../../src/storage/keyspace/snapshot/writer.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { stateAt } from '../storage/keyspace/driver.ts';
import { RestoreScratch } from '../../../src/server/restore-scratch.ts';
import { SMALL_CACHE_BYTES } from '../../support/memory-pages.ts';
import { SimulatedDisk } from '../../support/simulated-disk.ts';
import { MemoryPageFile } from '../../../src/replication/log/memory-page-file.ts';

const memberId = 'member' as MemberId;

afterEach(() => void jest.restoreAllMocks());

/** Sends a log in which each entry seems to take a second. */
async function slowReplay() {
  const [replay, state] = [
    new RestoreReplay(new RestoreScratch(new SimulatedDisk(), 'restore', new MemoryPageFile(), SMALL_CACHE_BYTES)),
    stateAt(5),
  ];
  const { stateHash } = state;
  const backup = Buffer.concat(Array.from(keyspaceChunks(state.fork(), false), (chunk) => Buffer.from(chunk)));
  const begin = () => replay.answer({ type: 'begin', memberId, after: null, index: 0, stateHash, bytes: 0 }, [], Infinity);
  await begin();
  await replay.answer({ type: 'backup', memberId, offset: 0 }, [backup], Infinity);
  const entry = new ByteWriter(32).uint32(0).text(stateHash).view();
  entry.writeUInt32LE(entry.length - 4);
  const log = Buffer.concat(Array.from({ length: 10 }, () => entry));
  let nowMs = 0;
  jest.spyOn(systemClock, 'monotonicMs').mockImplementation(() => (nowMs += 1000));
  const send = (count: number) =>
    replay.answer({ type: 'log', memberId, offset: backup.length + count * log.length }, [log], Infinity);
  return { begin, send, running: send(0) };
}

test('a slow replay lets the event loop run, and accepts no further data meanwhile', async () => {
  const { send, running } = await slowReplay();
  expect(await Promise.race([running, nextTurn('probe')])).toBe('probe');
  expect([(await send(1)).ok, (await running).ok, (await send(1)).ok]).toEqual([false, true, true]);
});

test('a new attempt stops a slow replay', async () => {
  const { begin, running } = await slowReplay();
  expect([(await begin()).ok, (await running).ok]).toEqual([true, false]);
});
