import { expect, test } from '@jest/globals';
import { ElementTree } from '../../../src/keyspace/element-tree.ts';
import { PAGE_BYTES } from '../../../src/keyspace/page.ts';

const pagesOf = (tree: ElementTree): number => new Set(Array.from(tree.places(), ({ page }) => page)).size;

test('keys that arrive in descending order after a full page share their pages', () => {
  const [tree, value] = [new ElementTree(), Buffer.alloc(100)];
  let key = Buffer.alloc(0);
  for (let count = 1000; pagesOf(tree) < 2; count += 1) tree.set(0, (key = Buffer.from(`a${count}`)), value);
  tree.delete(0, key);
  for (let count = 9999; count > 8000; count -= 1) tree.set(0, Buffer.from(`b${count}`), value);
  expect(pagesOf(tree) * PAGE_BYTES).toBeLessThan(1.5 * tree.bytes);
});
