import { expect, test } from '@jest/globals';
import { Allocator, EXTENT_PAGES } from '../../../../src/storage/pages/allocator.ts';
import { Bitmap } from '../../../../src/storage/pages/bitmap.ts';

test('new pages fill a free extent before the gaps, but never one beyond the room of the volume', () => {
  const allocator = new Allocator();
  while (allocator.end < 3 * EXTENT_PAGES) allocator.allocate();
  allocator.free(5);
  allocator.free(70);
  allocator.extentsEnd = 4.5 * EXTENT_PAGES;
  const extent = Array.from({ length: EXTENT_PAGES }, (_, at) => 3 * EXTENT_PAGES + at);
  expect(Array.from({ length: EXTENT_PAGES + 3 }, () => allocator.allocate())).toEqual([...extent, 5, 70, 4 * EXTENT_PAGES]);
});

test('many pages are taken and freed at once like one by one', () => {
  const [allocator, pages] = [new Allocator(), new Bitmap()];
  for (let number = 1; number < 5000; number += 1) if (number !== 4000) pages.add(number);
  pages.chunkStarts.forEach((start) => allocator.changeChunk('take', pages, start));
  expect([allocator.allocate(), allocator.allocate(), allocator.count]).toEqual([4000, 5000, 5000]);
  expect(() => pages.chunkStarts.forEach((start) => allocator.changeChunk('take', pages, start))).toThrow('one owner');
  pages.chunkStarts.forEach((start) => allocator.changeChunk('free', pages, start));
  expect([allocator.count, allocator.lowestFree, allocator.end]).toEqual([2, 1, 5001]);
});
