import { describe, expect, test } from '@jest/globals';
import { sealedStore } from '../../../../src/backup/archive/sealed-store.ts';
import { expiredIn, periodsOf } from '../../../../src/backup/archive/timeline.ts';
import type { Manifest, Timeline } from '../../../../src/backup/archive/timeline.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import { storeOfMap } from '../../../support/buckets/archive-place.ts';

describe('encryption', () => {
  const objects = new Map<string, Buffer>();
  const raw = storeOfMap(objects);
  const withKeys = (...keys: readonly string[]) => sealedStore(raw, () => keys.map((key) => Buffer.from(key.repeat(32))));
  const content = Buffer.from('an order');

  test('the first key encrypts, and earlier keys still decrypt', async () => {
    await withKeys('a').put('old', content);
    await withKeys('b', 'a').put('new', content);
    expect([await withKeys('b', 'a').get('old'), await withKeys('b').get('new')]).toEqual([content, content]);
    for (const store of [withKeys('b'), withKeys()]) await expect(store.get('old')).rejects.toThrow('key that is missing');
  });

  test('an object that was changed anywhere, renamed or replaced by plain text is rejected', async () => {
    const store = withKeys('a');
    await store.put('x', content);
    const sealed = objects.get('x')!;
    for (const at of sealed.keys()) {
      objects.set('x', Buffer.from(sealed.map((byte, position) => (position === at ? byte ^ 1 : byte))));
      await expect(store.get('x')).rejects.toThrow();
    }
    objects.set('y', sealed);
    await expect(store.get('y')).rejects.toMatchObject({ code: 'ARCHIVE_DAMAGED' });
    await withKeys().put('x', content);
    await expect(store.get('x')).rejects.toThrow('not encrypted');
  });
});

describe('a timeline with overlapping segments and a gap', () => {
  // Entry N has the time N.
  const span = (after: number, last: number) => ({ after, last, throughMs: last });
  const timeline: Timeline = {
    folder: '',
    backups: [10, 25, 60].map((index) => ({ index, timeMs: index, verifiedAtMs: index }) as Manifest),
    segments: [span(5, 20), span(12, 15), span(20, 30), span(30, 40), span(50, 70)],
  };
  const recoverable = (of: Timeline, timeMs: number): boolean =>
    periodsOf(of).some(({ fromMs, toMs }) => fromMs <= timeMs && timeMs <= toMs);

  test('can be restored from each backup to the end of the log that follows it', () => {
    expect(periodsOf(timeline)).toEqual([
      { fromMs: 10, toMs: 40 },
      { fromMs: 60, toMs: 70 },
    ]);
  });

  test.each([false, true])('loses no time in the window to retention (superseded: %s)', (isSuperseded) => {
    for (let startMs = 0; startMs < 80; startMs += 1) {
      const { backups, segments } = expiredIn(timeline, startMs, isSuperseded);
      const kept = {
        folder: '',
        backups: timeline.backups.filter((each) => !backups.includes(each)),
        segments: timeline.segments.filter((each) => !segments.includes(each)),
      };
      const window = Array.from({ length: 80 }, (_, at) => startMs + at);
      expect(window.filter((timeMs) => recoverable(kept, timeMs))).toEqual(
        window.filter((timeMs) => recoverable(timeline, timeMs)),
      );
    }
  });

  test('keeps its newest backup forever, unless a later generation has one', () => {
    expect([false, true].map((isSuperseded) => expiredIn(timeline, 1000, isSuperseded).backups.length)).toEqual([2, 3]);
  });
});

test('a primary never offers the archiver a write that a failover can still discard', async () => {
  const group = await NodeGroup.create(3, {}, undefined, 'PrimaryReplica');
  const primary = group.leader()!;
  await group.run(primary, 'SET', 'a', 'replicated');
  await group.time.advance(500);
  group.isolate(primary);
  expect(await group.run(primary, 'SET', 'a', 'discarded')).toBe('OK');
  const page = await group.servingOf(primary).tail.read(0, 'archiver');
  const offered = page?.entries.map(({ payload }) => Buffer.from(payload).toString('latin1')).join();
  expect(offered).toContain('replicated');
  expect(offered).not.toContain('discarded');
});
