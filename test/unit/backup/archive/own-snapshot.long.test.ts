import { randomBytes } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { writeOwnSnapshot } from '../../../../src/backup/archive/own-snapshot.ts';
import { Replay } from '../../../../src/backup/archive/replay.ts';
import { FEATURE_LEVEL_MAX } from '../../../../src/base/build.ts';
import { scratchCacheBytes } from '../../../../src/replication/log/scratch-pages.ts';
import { commandOf } from '../../../support/commands.ts';
import { contentOf } from './large-cluster.ts';
import { ShardedArchive } from './sharded-archive.ts';

const VALUE_BYTES = 1000;
const KEYS_PER_ENTRY = 500;

test('a copy that exceeds its cache is written as it was, while the log changes and compresses it', async () => {
  const cluster = new ShardedArchive(FEATURE_LEVEL_MAX);
  await cluster.add(0);
  const { driver, state, archiver } = cluster.shard(0);
  const write = async (bytes: number): Promise<void> => {
    for (let first = 0; first * VALUE_BYTES < bytes; first += KEYS_PER_ENTRY) {
      const keys = Array.from({ length: KEYS_PER_ENTRY }, (_, at) => `key-${first + at}`);
      driver.apply(...keys.map((key) => commandOf('SET', key, randomBytes(VALUE_BYTES / 2).toString('hex'))));
      await archiver.shipper.ship(true);
    }
  };
  const { archive } = archiver;
  const replay = await Replay.of(archive, archive.timelines[0]!.backups[0]!);
  const catchUp = async (): Promise<void> => {
    for (const span of replay.segments(archive.timelines[0]!)) await replay.apply(span);
  };
  await write(1.5 * scratchCacheBytes());
  await catchUp();
  const before = contentOf(state);
  await write(scratchCacheBytes());
  expect(replay.state.tables.some(({ hasLayers }) => hasLayers)).toBe(true);
  const position = { ...replay.backup, id: `${cluster.nowMs}-a`, index: replay.index };
  const [snapshot] = await Promise.all([writeOwnSnapshot(archive, replay.state, position), catchUp()]);
  expect([contentOf((await Replay.of(archive, snapshot)).state), contentOf(replay.state)]).toEqual([before, contentOf(state)]);
});
