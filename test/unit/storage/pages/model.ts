/** Random changes of trees and a blob, beside a plain model of them, through savepoints, forks, checkpoints, crashes and disk faults. */
import { expect } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { Bitmap } from '../../../../src/storage/pages/bitmap.ts';
import { BLOB_PAGE_BYTES, EMPTY_BLOB, readBlob, writeBlob } from '../../../../src/storage/pages/blob.ts';
import type { Blob } from '../../../../src/storage/pages/blob.ts';
import { unsharedPlaces } from '../../../../src/storage/pages/cursor.ts';
import { Journal } from '../../../../src/storage/pages/journal.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';
import { PageStore } from '../../../../src/storage/pages/page-store.ts';
import { Pages } from '../../../../src/storage/pages/pages.ts';
import type { PagesImage, Pin } from '../../../../src/storage/pages/pages.ts';
import type { TreeRoot } from '../../../../src/storage/pages/tree.ts';
import { ElementTree, longValueAt, OUTSIDE, weighElement } from '../../../../src/storage/keyspace/values/element-tree.ts';
import { pageProblems } from '../../../support/state-problems.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { tidy } from '../../../../src/storage/pages/tidy.ts';
import type { Bookmark } from '../../../../src/storage/pages/tidy.ts';
import { TREE_START, walkBlob, walkTree } from '../../../../src/storage/pages/walk.ts';
import { restOfKey } from '../../../../src/storage/pages/leaf.ts';
import type { BadPage, Reading } from '../../../../src/storage/pages/walk.ts';
import { runAtOnce } from '../../../../src/base/steps.ts';

interface Item {
  readonly order: number;
  readonly key: Buffer;
  readonly value: Buffer;
}

/** The roots, and what they must lead to. It never changes. */
interface Version {
  readonly roots: readonly [sorted: TreeRoot, sequence: TreeRoot];
  readonly blob: Blob;
  readonly sorted: readonly Item[];
  readonly sequence: readonly Buffer[];
  readonly bytes: Buffer;
}

const NO_ROOT = { number: 0, stamp: 0, size: 0, weight: 0 };
const EMPTY: Version = { roots: [NO_ROOT, NO_ROOT], blob: EMPTY_BLOB, sorted: [], sequence: [], bytes: Buffer.alloc(0) };

const compare = (one: Omit<Item, 'value'>, other: Omit<Item, 'value'>): number =>
  one.order - other.order || one.key.compare(other.key);

function rankIn(items: readonly Item[], place: Omit<Item, 'value'>): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compare(present(items[middle], 'inside'), place) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

function check(pages: Pages, { roots, blob, sorted, sequence, bytes }: Version): void {
  const [tree, list] = [new ElementTree(pages, roots[0]), new ElementTree(pages, roots[1])];
  expect([tree.size, list.size]).toEqual([sorted.length, sequence.length]);
  const isSame = (item: Item, at: number): boolean => {
    const wanted = present(sorted[at], 'inside');
    return compare(item, wanted) === 0 && item.value.equals(wanted.value);
  };
  expect(Array.from(tree.from(), isSame).indexOf(false)).toBe(-1);
  expect(
    Array.from(list.from(list.size - 1, true), ({ value }, at) => value.equals(present(sequence.at(-1 - at), 'inside'))),
  ).not.toContain(false);
  const stored = Buffer.alloc(blob.length, 1);
  readBlob(pages, blob, 0, blob.length, stored, 0);
  expect(stored.equals(bytes)).toBe(true);
}

function* walk(pages: Pages, { roots, blob }: Version, gap: (bad: BadPage) => void): Reading<void> {
  const blobs = [blob];
  for (const root of roots) {
    yield* walkTree(new ElementTree(pages, root).records, TREE_START, {
      gap,
      record: (place) => {
        if (place.hasLongKey) blobs.push(restOfKey(place.bytes, place.keyStart));
        if (place.tag === OUTSIDE) blobs.push(longValueAt(pages, place).blob);
        return true;
      },
    });
  }
  for (const each of blobs) yield* walkBlob(each, 0, { gap, piece: () => true });
}

class Changes {
  readonly #random: SeededRandom;
  /** Few orders and long common starts make the keys decide, and cut the bounds in branches. */
  readonly #orders: number;
  readonly #startBytes: number;
  isGrowing = true;

  constructor(random: SeededRandom, seed: number) {
    this.#random = random;
    this.#orders = [2 ** 31, 3, 200][seed % 3] ?? 1;
    this.#startBytes = [0, 300, 20, 1100][seed % 4] ?? 0;
  }

  #pick<Value>(values: readonly Value[]): Value {
    return values[this.#random.below(values.length)] as Value;
  }

  #value(): Buffer {
    const length = this.#random.below(30) === 0 ? this.#pick([1025, 2944, 2945, 4080, 9000]) : this.#pick([0, 8, 100, 400, 1024]);
    return Buffer.alloc(length, this.#random.hex(6));
  }

  #place(): Omit<Item, 'value'> {
    const start = 'k'.repeat(this.#pick([0, this.#startBytes, this.#startBytes]));
    const end = this.#random.below(200) === 0 ? 'e'.repeat(9000) : '';
    return { order: this.#random.below(this.#orders) * 2 ** 16, key: Buffer.from(`${start}${this.#random.below(20_000)}${end}`) };
  }

  apply(pages: Pages, before: Version, count: number): Version {
    const [tree, list] = [new ElementTree(pages, before.roots[0]), new ElementTree(pages, before.roots[1])];
    const [sorted, sequence] = [[...before.sorted], [...before.sequence]];
    let { blob, bytes } = before;
    for (let left = count; left > 0; left -= 1) {
      const kind = this.#random.below(200);
      if (kind < 120) this.#changeSorted(tree, sorted);
      else if (kind < 199) this.#changeSequence(list, sequence);
      else [blob, bytes] = this.#changeBlob(pages, blob, bytes);
      pages.settle();
    }
    return { roots: [tree.records.root, list.records.root], blob, sorted, sequence, bytes };
  }

  #removes(): boolean {
    return this.#random.below(10) < (this.isGrowing ? 1 : 7);
  }

  #rangeIn(size: number): readonly [number, number] | null {
    if (this.isGrowing || this.#random.below(100) > 0) return null;
    const start = this.#pick([0, this.#random.below(size)]);
    return [start, this.#pick([size - start, 1 + this.#random.below(size - start)])];
  }

  #changeSorted(tree: ElementTree, sorted: Item[]): void {
    const isRemoval = sorted.length > 0 && this.#removes();
    const range = isRemoval ? this.#rangeIn(sorted.length) : null;
    const place = isRemoval || (sorted.length > 0 && this.#random.below(4) === 0) ? this.#pick(sorted) : this.#place();
    const rank = rankIn(sorted, place);
    const exists = rank < sorted.length && compare(present(sorted[rank], 'inside'), place) === 0;
    if (tree.rankOf(place.order, place.key) !== rank || tree.has(place.order, place.key) !== exists)
      throw new Error(`wrong rank for ${rank}`);
    if (range) {
      tree.deleteRange(...range);
      sorted.splice(...range);
    } else if (isRemoval) {
      tree.delete(place.order, place.key);
      sorted.splice(rank, 1);
    } else {
      const item = { ...place, value: this.#value() };
      tree.set(item.order, item.key, item.value);
      sorted.splice(rank, Number(exists), item);
    }
  }

  #changeSequence(list: ElementTree, sequence: Buffer[]): void {
    const { length } = sequence;
    const isRemoval = length > 0 && this.#removes();
    const range = isRemoval ? this.#rangeIn(length) : null;
    const rank = this.#pick([0, length - Number(isRemoval), this.#random.below(Math.max(1, length))]);
    const value = this.#value();
    if (range) {
      list.deleteRange(...range, true);
      sequence.splice(...range);
    } else if (isRemoval) {
      list.deleteAt(rank);
      sequence.splice(rank, 1);
    } else if (rank < length && this.#random.below(5) === 0) {
      list.replaceAt(rank, value);
      sequence[rank] = value;
    } else {
      list.insertAt(rank, value);
      sequence.splice(rank, 0, value);
    }
  }

  #changeBlob(pages: Pages, blob: Blob, bytes: Buffer): [Blob, Buffer] {
    if (!this.isGrowing) {
      pages.detach(blob.root.number, blob.root.stamp);
      return [EMPTY_BLOB, Buffer.alloc(0)];
    }
    const offset = this.#random.below(Math.min(400 * BLOB_PAGE_BYTES, 1000 + 30 * bytes.length));
    const written = Buffer.alloc(this.#pick([1, 5000, 20_000]), this.#random.hex(6));
    const changed = Buffer.concat([bytes], Math.max(bytes.length, offset + written.length));
    changed.set(written, offset);
    return [writeBlob(pages, blob, { offset, bytes: written, length: changed.length, isShadowed: true }), changed];
  }
}

class Run {
  readonly counts = { crashes: 0, checkpoints: 0, rollBacks: 0, forks: 0, failedWrites: 0, packedPages: 0 };
  readonly #random: SeededRandom;
  readonly #changes: Changes;
  #disk = new SimulatedDisk(this.#options());
  #isFailing = false;
  #pages!: Pages;
  #version = EMPTY;
  /** Oldest first, each with the version before it. */
  #drafts: { readonly journal: Journal; readonly before: Version }[] = [];
  #forks: { readonly pages: Pages; version: Version }[] = [];
  #durable: { readonly image: PagesImage; readonly version: Version; pin: Pin } | null = null;
  #writing: Promise<void> | null = null;
  readonly #bookmarks: (Bookmark | null)[] = [null, null];

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    this.#changes = new Changes(this.#random, seed);
  }

  #options(): ConstructorParameters<typeof SimulatedDisk>[0] {
    const fails = (kind: string): boolean => kind === 'write' && this.#isFailing && (this.counts.failedWrites += 1) > 0;
    return { fault: ({ kind }) => (fails(kind) ? 'ENOSPC' : null) };
  }

  async open(): Promise<void> {
    const file = await this.#disk.openPages('pages');
    await this.#disk.syncFolder('');
    const store = new PageStore(file, { bytesMax: 32 * PAGE_BYTES, poisonsFrames: true, skippedStamps: this.#random.uint32() });
    const durable = this.#durable;
    const opened =
      durable &&
      runAtOnce(
        Pages.open(store, { ...durable.image, used: runAtOnce(Bitmap.decode(Buffer.concat(durable.image.used.pieces()))) }),
      );
    if (durable && opened) durable.pin = opened.pin;
    this.#pages = opened?.pages ?? new Pages(store);
    this.#pages.garbage.isCollectedInBackground = true;
    [this.#version, this.#drafts, this.#forks, this.#writing] = [durable?.version ?? EMPTY, [], [], null];
    check(this.#pages, this.#version);
  }

  async step(isGrowing: boolean): Promise<void> {
    const below = (bound: number): number => this.#random.below(bound);
    this.#changes.isGrowing = isGrowing;
    this.#isFailing = below(15) === 0;
    this.#change(1 + below(this.#isFailing ? 10 : 120));
    if (below(2) === 0 && !this.#isFailing) this.#tidy();
    if (below(3) === 0) this.#useFork();
    if (below(6) === 0 && !this.#writing) this.#writing = this.#checkpoint();
    void this.#pages.store.background.clean();
    void this.#pages.store.background.load(this.#pages.garbage.unread(8));
    for (let turns = below(12); turns > 0; turns -= 1) await new Promise((resolve) => setImmediate(resolve));
    this.#pages.garbage.free(below(100), below(2) === 0);
    if (!this.#isFailing) this.#pages.store.trimFile();
    if (below(30) === 0) await this.#crash();
  }

  #change(count: number): void {
    const pages = this.#pages;
    const draft = { journal: (pages.journal = new Journal()), before: this.#version };
    pages.savepoint();
    this.#version = this.#changes.apply(pages, this.#version, count);
    const position = pages.savepoint();
    const later = this.#changes.apply(pages, this.#version, this.#random.below(10));
    if (this.#random.below(2) === 0) pages.rollBack(draft.journal, position);
    else this.#version = later;
    pages.journal = null;
    this.#drafts.push(draft);
    if (this.#random.below(10) === 0) {
      this.counts.rollBacks += 1;
      for (const { journal, before } of this.#drafts.splice(0).reverse()) {
        pages.rollBack(journal);
        this.#version = before;
      }
    }
    this.#commit(this.#random.below(3));
    // As on a follower.
    if (this.#drafts.length === 0) this.#version = this.#changes.apply(pages, this.#version, count >>> 1);
  }

  #commit(count: number): void {
    for (const { journal } of this.#drafts.splice(0, count)) this.#pages.commit(journal);
  }

  #tidy(): void {
    const pages = this.#pages;
    this.#commit(Infinity);
    const { own } = pages.counts;
    const end = (pages.store.allocator.extentsEnd = this.#random.below(2 * own + 1));
    const tidied = (at: 0 | 1): TreeRoot => {
      const tree = new ElementTree(pages, this.#version.roots[at]).records;
      const [from = null, pagesMax] = [this.#bookmarks[at], 1 + this.#random.below(100)];
      this.#bookmarks[at] = tidy({ tree, weighNested: weighElement, from, end, pagesMax }).next;
      return tree.root;
    };
    this.#version = { ...this.#version, roots: [tidied(0), tidied(1)] };
    this.counts.packedPages += own - pages.counts.own;
  }

  #useFork(): void {
    const [oldest] = this.#forks;
    if (oldest && this.#random.below(2) === 0) oldest.version = this.#changes.apply(oldest.pages, oldest.version, 10);
    if (this.#forks.length < 3) {
      const base =
        oldest && this.#random.below(3) === 0
          ? oldest
          : { pages: this.#pages, version: this.#drafts[0]?.before ?? this.#version };
      this.#forks.push({ pages: base.pages.fork(), version: base.version });
      return;
    }
    const ended = present(this.#forks.splice(this.#random.below(3), 1)[0], 'there are three');
    check(ended.pages, ended.version);
    this.#checkDifference(ended);
    ended.pages.end();
    this.counts.forks += 1;
  }

  /** Every record that the current version lacks must be among those that aren't shared. */
  #checkDifference({ pages, version }: { readonly pages: Pages; readonly version: Version }): void {
    const [tree, other] = [new ElementTree(pages, version.roots[0]), new ElementTree(this.#pages, this.#version.roots[0])];
    const unshared = new Set(Array.from(unsharedPlaces(tree.records, other.records, 0, tree.size), ({ rank }) => rank));
    const current = new Set(this.#version.sorted);
    expect(version.sorted.findIndex((item, rank) => !current.has(item) && !unshared.has(rank))).toBe(-1);
  }

  async #checkpoint(): Promise<void> {
    const [pages, version] = [this.#pages, this.#version];
    const pin = pages.pin('checkpoint');
    const image = pages.image(this.#drafts.map(({ journal }) => journal));
    this.#commit(Infinity);
    const error = await pages.store.background.flush(pin.stamp, (number) => image.used.has(number));
    if (pages !== this.#pages) return;
    (error ? pin : this.#durable?.pin)?.release();
    if (!error) [this.#durable, this.counts.checkpoints] = [{ image, version, pin }, this.counts.checkpoints + 1];
    this.#writing = null;
  }

  async #crash(): Promise<void> {
    this.#isFailing = false;
    this.#disk.freeze();
    this.#disk = this.#disk.afterCrash(this.#random, 'random', this.#options());
    this.counts.crashes += 1;
    await this.open();
  }

  async finish(): Promise<void> {
    this.#isFailing = false;
    await this.#writing;
    this.#commit(Infinity);
    for (const { pages } of this.#forks.splice(0)) pages.end();
    const [pages, version] = [this.#pages, this.#version];
    check(pages, version);
    expect(pageProblems(pages, (gap) => walk(pages, version, gap), this.#durable ? 1 : 0)).toEqual([]);
    const [tree, list] = version.roots.map((root) => new ElementTree(pages, root));
    const copy = ElementTree.temporary(pages);
    for (const { order, key, value } of version.sorted) copy.set(order, key, value);
    expect(tree?.bytes).toBe(copy.bytes);
    expect(list?.bytes === 0).toBe(version.sequence.length === 0);
    pages.settle();
  }
}

export async function runModel(seed: number, steps: number): Promise<Run['counts']> {
  const run = new Run(seed);
  await run.open();
  for (const share of [0.5, 0.25, 0.25]) {
    for (let step = 0; step < steps * share; step += 1) await run.step(share === 0.5 || step % 3 === 0);
    await run.finish();
  }
  return run.counts;
}
