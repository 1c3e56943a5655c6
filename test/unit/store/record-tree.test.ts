import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { SORT_KEYS, PAGE_BYTES } from '../../../src/store/page.ts';
import { beginRecord, lengthBytes, readLength, scratchRecord, writeLength } from '../../../src/store/record.ts';
import { RecordTree } from '../../../src/store/record-tree.ts';
import type { RecordLocation } from '../../../src/store/record-tree.ts';
import { SeededRandom } from '../../../src/base/random.ts';

interface Item {
  readonly order: number;
  readonly key: string;
  /** Varies in length, so that records of different sizes share pages. */
  readonly rest: string;
}

function set(tree: RecordTree, { order, key, rest }: Item): void {
  const bytes = Buffer.from(key, 'latin1');
  const restStart = beginRecord(7, bytes, rest.length);
  tree.set(order, bytes, restStart + scratchRecord.write(rest, restStart, 'latin1'));
}

function read({ page, at }: RecordLocation): string {
  const start = page.startAt(at);
  return `${page.sortKeyAt(at)} ${page.bytes.toString('latin1', start, start + page.lengthAt(at))}`;
}

function written(item: Item): string {
  const restStart = beginRecord(7, Buffer.from(item.key, 'latin1'), item.rest.length);
  return `${item.order} ${scratchRecord.toString('latin1', 0, restStart)}${item.rest}`;
}

/** The reference that the tree is compared with: all items by order and key, sorted when read. */
class Model {
  readonly #items: Map<string, Item>;

  constructor(items: Iterable<readonly [string, Item]> = []) {
    this.#items = new Map(items);
  }

  get items(): Item[] {
    return [...this.#items.values()].sort((left, right) => left.order - right.order || (left.key < right.key ? -1 : 1));
  }

  set(item: Item): void {
    this.#items.set(`${item.order} ${item.key}`, item);
  }

  delete(order: number, key: string): boolean {
    return this.#items.delete(`${order} ${key}`);
  }

  clone(): Model {
    return new Model(this.#items);
  }
}

const orders = fc.oneof(fc.integer({ min: 0, max: 300 }), fc.constantFrom(SORT_KEYS - 1, 2 ** 40));
const keys = fc.oneof(
  fc.constantFrom('', 'a', 'b', '\u00ff', 'long'.repeat(300), 'longer'.repeat(10_000), 'longer'.repeat(12_000)),
  // Keys whose records just fit into a page, or just don't.
  fc.integer({ min: PAGE_BYTES - 20, max: PAGE_BYTES }).map((length) => 'k'.repeat(length)),
);
const rests = fc.constantFrom('', 'x', 'y'.repeat(20), 'z'.repeat(1000));
const which = fc.nat();
const steps = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.record({ type: fc.constant('set' as const), which, order: orders, key: keys, rest: rests }) },
    { weight: 4, arbitrary: fc.record({ type: fc.constant('delete' as const), which, order: orders, key: keys }) },
    { weight: 3, arbitrary: fc.record({ type: fc.constant('delete-range' as const), which, order: orders, count: fc.nat(300) }) },
    {
      weight: 3,
      arbitrary: fc.record({ type: fc.constant('set-range' as const), which, order: orders, count: fc.nat(300), rest: rests }),
    },
    { weight: 1, arbitrary: fc.record({ type: fc.constant('clone' as const), which }) },
  ),
  { maxLength: 40 },
);

const TREES_MAX = 4;

describe('the record tree', () => {
  test('the tree and all its clones behave like independent sorted arrays', () => {
    fc.assert(
      fc.property(steps, orders, (script, from) => {
        const pairs = [{ tree: new RecordTree(), model: new Model() }];
        for (const step of script) {
          const { tree, model } = pairs[step.which % pairs.length]!;
          if (step.type === 'clone') {
            if (pairs.length < TREES_MAX) pairs.push({ tree: tree.clone(), model: model.clone() });
            continue;
          }
          const end = 'count' in step ? Math.min(step.order + step.count, SORT_KEYS) : step.order + 1;
          const key = 'key' in step ? step.key : 'a';
          for (let order = step.order; order < end; order += 1) {
            if ('rest' in step) {
              set(tree, { order, key, rest: step.rest });
              model.set({ order, key, rest: step.rest });
            } else if (tree.delete(order, Buffer.from(key, 'latin1')) !== model.delete(order, key))
              throw new Error('not the same');
          }
        }
        for (const { tree, model } of pairs) {
          const { items } = model;
          expect(tree.size).toBe(items.length);
          expect([...tree.recordsFrom(0)].map(read)).toEqual(items.map(written));
          expect([...tree.recordsFrom(from)].map(read)).toEqual(items.filter(({ order }) => order >= from).map(written));
          const middle = Math.floor(items.length / 3);
          expect([...tree.placesAt(middle)].map(read)).toEqual(items.slice(middle).map(written));
          expect([...tree.placesAt(middle, true)].map(read)).toEqual(
            items
              .slice(0, middle + 1)
              .toReversed()
              .map(written),
          );
          for (const [rank, item] of items.entries()) {
            if (tree.rankOf(item.order, Buffer.from(item.key, 'latin1')) !== rank)
              throw new Error(`${item.order} has another rank`);
            const place = tree.find(item.order, Buffer.from(item.key, 'latin1'));
            if (!place || read(place) !== written(item)) throw new Error(`${item.order} is not found`);
          }
        }
      }),
      { numRuns: 60 },
    );
  });

  test('a sequence and its clones behave like independent arrays', () => {
    const random = new SeededRandom(3);
    const pairs = [{ tree: new RecordTree(), model: [] as string[] }];
    for (let step = 0; step < 60_000; step += 1) {
      const { tree, model } = pairs[random.below(pairs.length)]!;
      const rank = random.below(model.length + 1);
      // The sequences grow for a while, then shrink.
      if (rank < model.length && random.below(10) < (step < 40_000 ? 3 : 9)) {
        tree.deleteAt(rank);
        model.splice(rank, 1);
        continue;
      }
      const rest = String(step).repeat(1 + random.below(60));
      const restStart = beginRecord(7, Buffer.alloc(0), rest.length);
      const length = restStart + scratchRecord.write(rest, restStart, 'latin1');
      const isReplaced = rank < model.length && random.below(4) === 0;
      if (isReplaced) tree.replaceAt(rank, length, null);
      else tree.insertAt(rank, length, null);
      model.splice(rank, isReplaced ? 1 : 0, written({ order: 0, key: '', rest }));
      if (step % 10_000 === 5000 && pairs.length < TREES_MAX) pairs.push({ tree: tree.clone(), model: model.slice() });
    }
    for (const { tree, model } of pairs) {
      expect(tree.size).toBe(model.length);
      expect([...tree.placesAt(0)].map(read)).toEqual(model);
    }
  });

  test('a record that barely exceeds a page shares its page with no other', () => {
    for (let length = PAGE_BYTES - 20; length <= PAGE_BYTES; length += 1) {
      const tree = new RecordTree();
      const items = [
        { order: 5, key: 'k'.repeat(length), rest: '' },
        { order: 4, key: 's1', rest: '' },
        { order: 6, key: 't', rest: '' },
        { order: 5, key: 'a', rest: '' },
      ];
      for (const item of items) set(tree, item);
      for (const { order, key } of items) expect(tree.delete(order, Buffer.from(key, 'latin1'))).toBe(true);
      expect(tree.size).toBe(0);
      expect([...tree.recordsFrom(0)]).toEqual([]);
    }
  });

  test('a tree with three levels returns all records in order until it is empty', () => {
    const tree = new RecordTree();
    const count = 60_000;
    const rest = 'r'.repeat(500);
    const mixed = Array.from({ length: count }, (_, at) => (at * 7919) % count);
    for (const order of mixed) set(tree, { order, key: '', rest });
    const clone = tree.clone();
    for (const order of mixed) if (!tree.delete(order)) throw new Error(`${order} is missing`);
    expect(tree.size).toBe(0);
    expect([...tree.recordsFrom(0)]).toEqual([]);
    const left = [...clone.recordsFrom(0)].map(({ page, at }) => page.sortKeyAt(at));
    expect(left).toEqual(Array.from({ length: count }, (_, at) => at));
  });

  test('the first tree that changes a shared page takes over its memory, and its clones still see their own records', () => {
    const item = (order: number, rest: string): Item => ({ order, key: 'key', rest });
    const first = new RecordTree();
    for (const order of [1, 2, 3]) set(first, item(order, 'old'));
    const [second, unchanged] = [first.clone(), first.clone()];
    set(first, item(2, 'one'));
    set(first, item(0, 'one'));
    first.delete(3, Buffer.from('key'));
    set(second, item(1, 'two'));
    const trees = [first, second, unchanged];
    expect(trees.map((tree) => [...tree.recordsFrom(0)].map(read))).toEqual([
      [item(0, 'one'), item(1, 'old'), item(2, 'one')].map(written),
      [item(1, 'two'), item(2, 'old'), item(3, 'old')].map(written),
      [item(1, 'old'), item(2, 'old'), item(3, 'old')].map(written),
    ]);
    expect(trees.map((tree) => tree.placeAt(0)?.page.bytes === unchanged.placeAt(0)?.page.bytes)).toEqual([true, false, true]);
  });

  test('cloning takes the same time for one record and for many', () => {
    const tree = new RecordTree();
    for (let order = 0; order < 20_000; order += 1) set(tree, { order, key: '', rest: 'before' });
    // If every clone copied the tree, a thousand clones would hold twenty million records.
    const clones = Array.from({ length: 1000 }, (_, at) => {
      set(tree, { order: at, key: '', rest: 'after' });
      return tree.clone();
    });
    expect(read(clones.at(0)!.find(5)!)).toMatch(/before$/);
    expect(read(clones.at(-1)!.find(5)!)).toMatch(/after$/);
  });

  test('pages stay at least half full, in whatever order records are added and deleted', () => {
    const tree = new RecordTree();
    const rest = 'r'.repeat(40);
    for (let at = 0; at < 50_000; at += 1) set(tree, { order: (at * 7919) % 65_536, key: '', rest });
    for (let order = 0; order < 65_536; order += 1) if (order % 3 !== 0) tree.delete(order);
    let [live, total] = [0, 0];
    for (const { page } of tree.pagesFrom(0)) {
      live += page.liveBytes;
      total += page.bytes.length;
    }
    expect(live / total).toBeGreaterThan(0.5);
  });
});

describe('long keys', () => {
  test.each([
    [2 ** 21, 4],
    [2 ** 28 - 1, 4],
    [2 ** 28, 5],
    [2 ** 29 + 16, 5],
  ])('a length of %d takes %d bytes', (length, count) => {
    const bytes = Buffer.alloc(8, 0xff);
    expect([writeLength(bytes, 0, length), lengthBytes(length), readLength(bytes, 0)]).toEqual([count, count, length]);
  });

  test('their page is the buffer in which the record was built, and neither clones nor neighbours copy it', () => {
    const tree = new RecordTree();
    const key = Buffer.alloc(3_000_000, 'm');
    const length = beginRecord(7, key, 0);
    const built = scratchRecord;
    tree.set(0, key, length);
    expect(scratchRecord.length).toBeLessThan(100_000);
    const clones = ['a', 'z', 'n', 'l'].map((neighbour) => {
      const clone = tree.clone();
      set(tree, { order: 0, key: neighbour, rest: '' });
      return clone;
    });
    for (const each of [tree, ...clones]) expect(each.find(0, key)?.page.bytes === built).toBe(true);
    tree.delete(0, key);
    expect([tree, ...clones].map((each) => `${each.size} ${each.find(0, key) !== null}`)).toEqual([
      '4 false',
      '1 true',
      '2 true',
      '3 true',
      '4 true',
    ]);
  });
});
