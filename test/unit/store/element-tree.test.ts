import { expect, test } from '@jest/globals';
import { ElementTree } from '../../../src/store/element-tree.ts';
import { PAGE_BYTES } from '../../../src/store/page.ts';

const pagesOf = (tree: ElementTree): number => new Set(Array.from(tree.pages(), ({ page }) => page)).size;

test('keys that arrive in descending order after a full page share their pages', () => {
  const [tree, value] = [new ElementTree(), Buffer.alloc(100)];
  let key = Buffer.alloc(0);
  for (let count = 1000; pagesOf(tree) < 2; count += 1) tree.set(0, (key = Buffer.from(`a${count}`)), value);
  tree.delete(0, key);
  for (let count = 9999; count > 8000; count -= 1) tree.set(0, Buffer.from(`b${count}`), value);
  expect(pagesOf(tree) * PAGE_BYTES).toBeLessThan(1.5 * tree.bytes);
});

test('S17: whatever is deleted, the pages of a tree take little more than its elements count for', () => {
  const bytesOfPages = (tree: ElementTree): number =>
    [...new Set(Array.from(tree.pages(), ({ page }) => page.bytes))].reduce((sum, { length }) => sum + length, 0);
  const tree = new ElementTree();
  for (let order = 0; order < 4000; order += 1) tree.set(order, Buffer.alloc(0), Buffer.alloc(117));
  // A page has 128 elements. Every second page loses almost all of them while its neighbours are full, and then those lose half.
  for (let order = 0; order < 4000; order += 1) if (order % 256 < 127) tree.delete(order, Buffer.alloc(0));
  for (let order = 0; order < 4000; order += 1) if (order % 256 > 192) tree.delete(order, Buffer.alloc(0));
  expect(bytesOfPages(tree)).toBeLessThan(1.6 * tree.bytes);
  while (tree.size > 1) tree.deleteAt(0);
  expect(bytesOfPages(tree)).toBeLessThanOrEqual(PAGE_BYTES / 4);
});
