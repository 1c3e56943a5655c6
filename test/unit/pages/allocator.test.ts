import { expect, test } from '@jest/globals';
import { Allocator, EXTENT_PAGES } from '../../../src/pages/allocator.ts';

test('new pages fill a free extent before the gaps, but never one beyond the room of the volume', () => {
  const allocator = new Allocator();
  while (allocator.end < 3 * EXTENT_PAGES) allocator.allocate();
  allocator.free(5);
  allocator.free(70);
  allocator.extentsEnd = 4.5 * EXTENT_PAGES;
  const extent = Array.from({ length: EXTENT_PAGES }, (_, at) => 3 * EXTENT_PAGES + at);
  expect(Array.from({ length: EXTENT_PAGES + 3 }, () => allocator.allocate())).toEqual([...extent, 5, 70, 4 * EXTENT_PAGES]);
});
