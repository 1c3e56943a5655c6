import { test } from '@jest/globals';
import { readStandby } from '../standby-page.ts';
import { readerIn } from './world.ts';

test('docs/guides/standby.md: a switchover, a promotion, and the return of the old primary', async () => {
  await readStandby(await readerIn('docs-standby'));
});
