/** Runs the guides for backing up and restoring shards on a devcluster. */
import { test } from '@jest/globals';
import { ShardBackupPage } from '../shard-backup-page.ts';
import { readerIn } from './world.ts';

test('two shards are backed up, restored into three, replaced when they are lost, resharded and rebuilt', async () => {
  const page = new ShardBackupPage(await readerIn('docs-shard-backups'));
  await page.backUp();
  await page.restoreIntoMoreShards();
  await page.restoreLostShard();
  await page.giveUpFirstShard();
  await page.reshardAndRebuild();
}, 1_200_000);

test('two shards are restored in place, and pass a drill', async () => {
  const page = new ShardBackupPage(await readerIn('docs-shard-restore'));
  await page.backUp();
  await page.restoreInPlace();
}, 1_200_000);
