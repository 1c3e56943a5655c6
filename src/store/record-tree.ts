/**
 * A copy-on-write B+tree (Bayer and McCreight 1972) of records sorted by (order, key). Its leaves are pages. Each node has an
 * owner, and a tree only changes nodes that it owns. `clone` takes constant time: it gives the tree a new owner token, so both
 * trees copy a node and the path to it before they change it. This allows commands to run while a snapshot is written.
 */
import { present } from '../base/assert.ts';
import { INDEX_BYTES, Page, PAGE_BYTES } from './page.ts';
import { compareKeys, hasOwnScratch, loadRecord, takeScratch, unpooled } from './record.ts';
import type { RecordRun } from './record-run.ts';
import type { ExternalValue } from './value.ts';

export const NO_KEY = Buffer.alloc(0);

/**
 * `orders[i]` and `keys[i]` are a lower bound for the records of child i, and greater than all records of child i-1. Those of
 * child 0 are never read.
 */
interface Branch {
  readonly isPage: false;
  readonly owner: object;
  /** Number of records below this branch. */
  size: number;
  orders: number[];
  keys: Buffer[];
  children: Node[];
}

type Node = Page | Branch;

const CHILDREN_MAX = 128;
const CHILDREN_MIN = CHILDREN_MAX / 4;

/** Two neighbours are merged if that leaves some room in the merged page. */
const MERGED_BYTES_MAX = (PAGE_BYTES * 3) / 4;

/** The only page of a tree grows and shrinks with its records, because a collection may count for little more than those (rule S17). */
const ONLY_PAGE_BYTES_MIN = 1024;

const INSIDE = 'the search path is valid';

/** Owned by no tree, so every tree copies it before adding its first record. */
const EMPTY_PAGE = new Page({}, 0);

/** The location of a record. Invalid after the next change of the tree. */
export interface RecordLocation {
  readonly page: Page;
  readonly at: number;
}

/**
 * The key of the last search, and the owner token of the tree that was searched. The key is usually a part of a far longer buffer, and
 * keeps all of it in memory. So trees of which there can be many must share one of these (rule S17).
 */
export class LastKey {
  owner: object | null = null;
  key: Buffer = NO_KEY;
}

/** The shortest key that is greater than the last one of `left`, and not greater than the first one of `right`. */
function separatorOf(left: Page, right: Page): Buffer {
  const key = right.keyViewAt(0);
  return key.length === 0 ? NO_KEY : unpooled(key.subarray(0, left.commonBytesAt(left.count - 1, key) + 1));
}

export class RecordTree {
  #owner: object = {};
  #root: Node = EMPTY_PAGE;
  #size = 0;
  /** The path of the last search from the root, and where it ended. A change right after the search reuses it. */
  #branches: Branch[] = [];
  #steps: number[] = [];
  #page: Page | null = null;
  #at = 0;
  #isFound = false;
  /** NaN unless `#lastKey` has the key. */
  #order = 0;
  readonly #lastKey: LastKey;

  constructor(lastKey = new LastKey()) {
    this.#lastKey = lastKey;
  }

  get size(): number {
    return this.#size;
  }

  /** Returns an independent tree with the same records, in constant time. */
  clone(): RecordTree {
    const copy = new RecordTree(this.#lastKey);
    copy.#root = this.#root;
    copy.#size = this.#size;
    this.#owner = {};
    return copy;
  }

  /**
   * Empties the tree, and returns a function that hands out its pages in order, then null. Each call takes constant time, and nothing
   * refers to a page once it has been handed out.
   */
  takePages(): () => Page | null {
    const nodes = [this.#root];
    [this.#root, this.#size, this.#branches, this.#page] = [EMPTY_PAGE, 0, [], null];
    return () => {
      for (let node = nodes.pop(); node; node = nodes.pop()) {
        if (node.isPage) return node;
        nodes.push(...node.children.toReversed());
      }
      return null;
    };
  }

  find(order: number, key: Buffer = NO_KEY): RecordLocation | null {
    return this.#seek(order, key) ? { page: present(this.#page, INSIDE), at: this.#at } : null;
  }

  /** Finds the place of (order, key). True if there is a record. */
  #seek(order: number, key: Buffer): boolean {
    const last = this.#lastKey;
    if (this.#page && this.#order === order && last.key === key && last.owner === this.#owner) return this.#isFound;
    this.locate(order, key, 0, key.length);
    this.#order = order;
    last.owner = this.#owner;
    last.key = key;
    return this.#isFound;
  }

  /** Finds the place of a key that is a part of some bytes. True if there is a record. The place is valid until the next search or change. */
  locate(order: number, key: Buffer, start: number, end: number): boolean {
    let node = this.#root;
    let depth = 0;
    while (!node.isPage) {
      const step = childAt(node, order, key, start, end);
      this.#branches[depth] = node;
      this.#steps[depth] = step;
      depth += 1;
      node = present(node.children[step], INSIDE);
    }
    if (this.#branches.length !== depth) this.#branches.length = depth;
    const found = node.search(order, key, start, end);
    this.#page = node;
    this.#isFound = found >= 0;
    this.#at = found < 0 ? ~found : found;
    this.#order = NaN;
    return found >= 0;
  }

  get locatedPage(): Page {
    return present(this.#page, INSIDE);
  }

  get locatedAt(): number {
    return this.#at;
  }

  /** Whether the bytes of the located record, which starts here, may be changed where they are. */
  ownsLocated(start: number): boolean {
    const page = this.locatedPage;
    return page.owner === this.#owner && page.ownsRecord(start);
  }

  /** Like `set`, at the located place. */
  setLocated(order: number, length: number): void {
    this.#put(this.#isFound, order, length, null);
  }

  /** Like `delete`, for the located record. */
  deleteLocated(): void {
    this.#remove();
  }

  /** Finds the record with `rank` records before it, or the end of the tree. True if there is a record. */
  #seekRank(rank: number): boolean {
    let node = this.#root;
    let depth = 0;
    let left = rank;
    while (!node.isPage) {
      const last = node.children.length - 1;
      let step = 0;
      for (let child = node.children[0]; child && step < last && left >= sizeOf(child); child = node.children[step]) {
        left -= sizeOf(child);
        step += 1;
      }
      this.#branches[depth] = node;
      this.#steps[depth] = step;
      depth += 1;
      node = present(node.children[step], INSIDE);
    }
    if (this.#branches.length !== depth) this.#branches.length = depth;
    this.#page = node;
    this.#at = left;
    this.#order = NaN;
    return left < node.count;
  }

  /** Stores the record from `scratchRecord`, or replaces the one with the same order and key. `length` is in bytes. */
  set(order: number, key: Buffer, length: number, outside: ExternalValue | null = null): void {
    this.#put(this.#seek(order, key), order, length, outside);
  }

  /** Inserts a record after the first `rank` ones. Only for sequences, whose records all have order 0 and no key. */
  insertAt(rank: number, length: number, outside: ExternalValue | null): void {
    this.#seekRank(rank);
    this.#put(false, 0, length, outside);
  }

  /** Adds records that follow all others in the order. */
  append(run: RecordRun): void {
    for (let at = 0; at < run.count;) {
      this.#seekRank(this.#size);
      const page = this.#ownPage();
      const next = page.appendRun(run, at);
      this.#count(next - at);
      at = next;
      if (at === run.count) break;
      const length = run.startAt(at + 1) - run.startAt(at);
      loadRecord(run.bytes, run.startAt(at), length);
      this.#at = page.count;
      if (page.count > 0 && page.bytes.length === PAGE_BYTES && page.hasRoom(length)) this.#startPage(run.orderAt(at), length);
      else this.#put(false, run.orderAt(at), length, null);
      at += 1;
    }
  }

  /** Stores the record from `scratchRecord` in a new page after that of the last search, which the tree must own. */
  #startPage(order: number, length: number): void {
    const next = new Page(this.#owner, PAGE_BYTES);
    next.insert(0, order, takeScratch(), length, null);
    this.#count(1);
    this.#replacePage([this.locatedPage, next]);
    this.#page = null;
  }

  /** Replaces a record of a sequence. */
  replaceAt(rank: number, length: number, outside: ExternalValue | null): void {
    this.#put(this.#seekRank(rank), 0, length, outside);
  }

  /** Stores a record at the place of the last search. */
  #put(exists: boolean, order: number, length: number, outside: ExternalValue | null): void {
    const record = takeScratch();
    const page = this.#ownPage();
    const at = this.#at;
    const lengthBefore = exists ? page.lengthAt(at) : 0;
    this.#isFound = true;
    if (exists && (page.canOverwrite(at, length) || page.hasRoom(length))) {
      page.replace(at, record, length, outside);
      if (length < lengthBefore) this.#releaseRoom(page);
      return;
    }
    if (exists) page.remove(at);
    else this.#count(1);
    if (page.hasRoom(length)) page.insert(at, order, record, length, outside);
    else {
      const room = this.#makeRoom(page, at, record, length);
      room.page.insert(room.at, order, record, length, outside);
      this.#replacePage(room.pages);
      this.#page = null;
    }
  }

  /** False if there was no such record. */
  delete(order: number, key: Buffer = NO_KEY): boolean {
    if (!this.#seek(order, key)) return false;
    this.#remove();
    return true;
  }

  /** Deletes the record with `rank` records before it. */
  deleteAt(rank: number): void {
    if (this.#seekRank(rank)) this.#remove();
  }

  /** Deletes the record that the last search found. */
  #remove(): void {
    const page = this.#ownPage();
    page.remove(this.#at);
    this.#count(-1);
    this.#releaseRoom(page);
    this.#page = null;
  }

  /** Counts records that are added to or removed from the page of the last search, which the tree must own. */
  #count(change: number): void {
    this.#size += change;
    for (const branch of this.#branches) branch.size += change;
  }

  /** The number of records before (order, key). */
  rankOf(order: number, key: Buffer = NO_KEY): number {
    this.#seek(order, key);
    let rank = this.#at;
    this.#branches.forEach(({ children }, depth) => {
      const step = this.#steps[depth] ?? 0;
      for (let at = 0; at < step; at += 1) rank += sizeOf(present(children[at], INSIDE));
    });
    return rank;
  }

  /** The record with `rank` records before it; null if there are not that many. */
  placeAt(rank: number): RecordLocation | null {
    return rank >= 0 && this.#seekRank(rank) ? { page: present(this.#page, INSIDE), at: this.#at } : null;
  }

  /** Records from a rank on, forwards or backwards. Don't change the tree during the iteration. */
  placesAt(rank: number, isBackwards = false): Generator<RecordLocation, void, undefined> {
    return walkRecords(this.#root, rank, isBackwards);
  }

  /** The first record whose order is at least `order`. */
  firstFrom(order: number): RecordLocation | null {
    for (const { page, at } of this.pagesFrom(order)) if (at < page.count) return { page, at };
    return null;
  }

  /** Records in order, starting at `order`. Don't change the tree during the iteration: iterate over a clone instead. */
  *recordsFrom(order: number): Generator<RecordLocation, void, undefined> {
    for (const { page, at: first } of this.pagesFrom(order)) for (let at = first; at < page.count; at += 1) yield { page, at };
  }

  /** Like `recordsFrom`, but only the first record of each page. */
  pagesFrom(order: number): Generator<RecordLocation, void, undefined> {
    return walkPages(this.#root, order);
  }

  /** All pages. It searches nothing, so it also works for lists, whose records aren't sorted. */
  pages(): Generator<RecordLocation, void, undefined> {
    return walkPages(this.#root, null);
  }

  /**
   * Returns the page of the last search, and makes it and all nodes above it safe to change by copying those that the tree
   * doesn't own.
   */
  #ownPage(): Page {
    const page = present(this.#page, INSIDE);
    if (page.owner === this.#owner) return page;
    const copy = page.copyFor(this.#owner);
    this.#page = copy;
    let child: Node = copy;
    for (let depth = this.#branches.length - 1; depth >= 0; depth -= 1) {
      const branch = this.#ownBranch(present(this.#branches[depth], INSIDE));
      this.#branches[depth] = branch;
      branch.children[this.#steps[depth] ?? 0] = child;
      child = branch;
    }
    this.#root = child;
    return copy;
  }

  #ownBranch(branch: Branch): Branch {
    if (branch.owner === this.#owner) return branch;
    const { size, orders, keys, children } = branch;
    return { isPage: false, owner: this.#owner, size, orders: orders.slice(), keys: keys.slice(), children: children.slice() };
  }

  /** Splits a full page. Returns the resulting pages, and where a record of this length can be inserted. */
  #makeRoom(page: Page, at: number, record: Buffer, recordBytes: number): RecordLocation & { readonly pages: readonly Page[] } {
    if (page.liveBytes + recordBytes + INDEX_BYTES <= PAGE_BYTES) {
      // The page is only full because of deleted records, or because it is small.
      const whole = this.#rewritten(page, recordBytes + INDEX_BYTES);
      return { page: whole, at, pages: [whole] };
    }
    // Records that are added in ascending order fill one page after the other. Deadlines and restored snapshots do that.
    if ((at < page.count || !this.#mayStartPage()) && page.count > 1) {
      const middle = page.middle();
      const pages = [this.#part(page, 0, middle), this.#part(page, middle, page.count)] as const;
      const isLeft = at <= middle;
      const half = isLeft ? pages[0] : pages[1];
      if (half.hasRoom(recordBytes)) return { page: half, at: isLeft ? at : at - middle, pages };
    }
    const own = new Page(this.#owner, hasOwnScratch(recordBytes) ? record : Math.max(PAGE_BYTES, recordBytes + INDEX_BYTES));
    if (page.count === 0) return { page: own, at: 0, pages: [own] };
    if (page.isLarge) return { page: own, at: 0, pages: at === 0 ? [own, page] : [page, own] };
    const left = at === page.count ? page : this.#part(page, 0, at);
    const pages = [left, own, this.#part(page, at, page.count)];
    return { page: own, at: 0, pages: pages.filter((part) => part === own || part.count > 0) };
  }

  /** False if the next page may be almost empty. Otherwise, records that arrive in descending order could each get a page. */
  #mayStartPage(): boolean {
    const next = this.#branches.at(-1)?.children[(this.#steps[this.#branches.length - 1] ?? 0) + 1];
    if (next?.isPage) return next.liveBytes >= PAGE_BYTES / 2;
    return this.#branches.every(({ children }, depth) => this.#steps[depth] === children.length - 1);
  }

  /** Copies some records into a new page, without the gaps of deleted records. */
  #part(page: Page, from: number, to: number): Page {
    const part = new Page(this.#owner, PAGE_BYTES);
    part.append(page, from, to);
    return part;
  }

  /** Copies the page of the last search without its gaps, and with room for at least this many more bytes. */
  #rewritten(page: Page, roomBytes: number): Page {
    const wantedBytes = this.#branches.length > 0 ? PAGE_BYTES : Math.max(ONLY_PAGE_BYTES_MIN, 2 * (page.liveBytes + roomBytes));
    const copy = new Page(this.#owner, Math.min(PAGE_BYTES, wantedBytes));
    copy.append(page);
    return copy;
  }

  /** Called when the page of the last search has lost bytes. */
  #releaseRoom(page: Page): void {
    if (this.#branches.length > 0) {
      if (page.liveBytes < MERGED_BYTES_MAX) this.#mergePage(page);
    } else if (page.bytes.length > 4 * Math.max(ONLY_PAGE_BYTES_MIN, page.liveBytes)) {
      this.#root = this.#rewritten(page, 0);
      this.#page = null;
    }
  }

  /** Replaces the page of the last search with these pages. Each must have at least one record. */
  #replacePage(pages: readonly Page[]): void {
    const depth = this.#branches.length - 1;
    const at = this.#steps[depth] ?? 0;
    const branch = this.#branches[depth] ?? this.#emptyBranch();
    branch.children.splice(at, 1);
    pages.forEach((page, offset) => {
      branch.children.splice(at + offset, 0, page);
      if (offset === 0) return;
      const order = page.sortKeyAt(0);
      const before = present(pages[offset - 1], INSIDE);
      const isShared = before.sortKeyAt(before.count - 1) === order;
      branch.orders.splice(at + offset, 0, order);
      branch.keys.splice(at + offset, 0, isShared ? separatorOf(before, page) : NO_KEY);
    });
    if (depth < 0) {
      branch.size = this.#size;
      this.#root = branch.children.length === 1 ? present(branch.children[0], INSIDE) : branch;
    } else if (branch.children.length > CHILDREN_MAX) this.#divide(depth);
  }

  /** Returns a branch without children, except for the lower bound of the first. */
  #emptyBranch(): Branch {
    return { isPage: false, owner: this.#owner, size: 0, orders: [0], keys: [NO_KEY], children: [] };
  }

  /**
   * Splits a branch that has too many children, then its parents if they have too many as a result. A branch that was filled in
   * ascending order stays full.
   */
  #divide(depth: number): void {
    const left = present(this.#branches[depth], INSIDE);
    const count = left.children.length;
    const from = (this.#steps[depth] ?? 0) >= count - 2 ? count - 2 : count >>> 1;
    const right = this.#emptyBranch();
    right.orders = left.orders.splice(from);
    right.keys = left.keys.splice(from);
    right.children = left.children.splice(from);
    for (const child of right.children) right.size += sizeOf(child);
    left.size -= right.size;
    const parent = this.#branches[depth - 1] ?? this.#emptyBranch();
    const at = this.#steps[depth - 1] ?? 0;
    if (depth === 0) {
      parent.children.push(left);
      parent.size = this.#size;
      this.#root = parent;
    }
    parent.orders.splice(at + 1, 0, right.orders[0] ?? 0);
    parent.keys.splice(at + 1, 0, right.keys[0] ?? NO_KEY);
    parent.children.splice(at + 1, 0, right);
    if (parent.children.length > CHILDREN_MAX) this.#divide(depth - 1);
  }

  /** Merges a page that has become small with a neighbour, or removes it if it is empty. */
  #mergePage(page: Page): void {
    const depth = this.#branches.length - 1;
    const branch = present(this.#branches[depth], INSIDE);
    const at = this.#steps[depth] ?? 0;
    if (page.count === 0) {
      this.#removeChild(depth, at);
      this.#page = null;
      return;
    }
    for (const first of [at - 1, at]) {
      const [left, right] = [branch.children[first], branch.children[first + 1]];
      if (!left?.isPage || !right?.isPage || left.liveBytes + right.liveBytes > MERGED_BYTES_MAX) continue;
      const joined = this.#part(left, 0, left.count);
      joined.append(right);
      branch.children[first] = joined;
      this.#removeChild(depth, first + 1);
      this.#page = null;
      return;
    }
  }

  #removeChild(depth: number, at: number): void {
    const branch = present(this.#branches[depth], INSIDE);
    branch.orders.splice(at, 1);
    branch.keys.splice(at, 1);
    branch.children.splice(at, 1);
    if (depth === 0) {
      // A root branch has at least two children, so that every search ends at a page.
      while (!this.#root.isPage && this.#root.children.length === 1) this.#root = present(this.#root.children[0], INSIDE);
    } else if (branch.children.length === 0) this.#removeChild(depth - 1, this.#steps[depth - 1] ?? 0);
    else if (branch.children.length < CHILDREN_MIN) this.#mergeBranch(depth);
  }

  /** Merges a branch that has few children with a neighbour if both fit into one. */
  #mergeBranch(depth: number): void {
    const parent = present(this.#branches[depth - 1], INSIDE);
    const at = this.#steps[depth - 1] ?? 0;
    for (const first of [at - 1, at]) {
      const [left, right] = [parent.children[first], parent.children[first + 1]];
      if (!left || !right || left.isPage || right.isPage) continue;
      if (left.children.length + right.children.length > CHILDREN_MAX - CHILDREN_MIN) continue;
      parent.children[first] = {
        isPage: false,
        owner: this.#owner,
        size: left.size + right.size,
        // The first lower bound of a branch is never read inside it, and may be outdated.
        orders: [...left.orders, parent.orders[first + 1] ?? 0, ...right.orders.slice(1)],
        keys: [...left.keys, parent.keys[first + 1] ?? NO_KEY, ...right.keys.slice(1)],
        children: [...left.children, ...right.children],
      };
      this.#removeChild(depth - 1, first + 1);
      return;
    }
  }
}

/** Records from a rank on, forwards or backwards. */
function* walkRecords(root: Node, rank: number, isBackwards: boolean): Generator<RecordLocation, void, undefined> {
  if (rank < 0 || rank >= sizeOf(root)) return;
  const path: { readonly branch: Branch; at: number }[] = [];
  let node: Node = root;
  let left = rank;
  while (!node.isPage) {
    let at = 0;
    for (; left >= sizeOf(present(node.children[at], INSIDE)); at += 1) left -= sizeOf(present(node.children[at], INSIDE));
    path.push({ branch: node, at });
    node = present(node.children[at], INSIDE);
  }
  const step = isBackwards ? -1 : 1;
  for (;;) {
    for (let at = left; at >= 0 && at < node.count; at += step) yield { page: node, at };
    for (let last = path.at(-1); last; last = path.at(-1)) {
      last.at += step;
      if (last.branch.children[last.at]) break;
      path.pop();
    }
    const last = path.at(-1);
    if (!last) return;
    let next: Node = present(last.branch.children[last.at], INSIDE);
    while (!next.isPage) {
      const at: number = isBackwards ? next.children.length - 1 : 0;
      path.push({ branch: next, at });
      next = present(next.children[at], INSIDE);
    }
    node = next;
    left = isBackwards ? node.count - 1 : 0;
  }
}

/** The first record at or after `order`, then the first one of each later page. */
function* walkPages(root: Node, order: number | null): Generator<RecordLocation, void, undefined> {
  const path: { readonly branch: Branch; next: number }[] = [];
  let node: Node | undefined = root;
  let sought = order;
  while (node) {
    while (!node.isPage) {
      const step: number = sought === null ? 0 : childAt(node, sought, NO_KEY, 0, 0);
      path.push({ branch: node, next: step + 1 });
      node = present(node.children[step], INSIDE);
    }
    yield { page: node, at: sought === null ? 0 : node.lowerBound(sought, NO_KEY) };
    sought = null;
    node = undefined;
    for (let last = path.at(-1); last && !node; last = path.at(-1)) {
      node = last.branch.children[last.next];
      last.next += 1;
      if (!node) path.pop();
    }
  }
}

/** The inner nodes of a RecordTree. */
function sizeOf(node: Node): number {
  return node.isPage ? node.count : node.size;
}

/** The index of the only child that can contain (order, key): the last one whose lower bound is not greater. */
function childAt({ orders, keys }: Branch, order: number, key: Buffer, start: number, end: number): number {
  let low = 1;
  let high = orders.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const middleOrder = orders[middle] ?? 0;
    const isAbove = middleOrder === order ? isKeyAbove(keys[middle] ?? NO_KEY, key, start, end) : middleOrder > order;
    if (isAbove) high = middle;
    else low = middle + 1;
  }
  return low - 1;
}

function isKeyAbove(bound: Buffer, key: Buffer, start: number, end: number): boolean {
  return compareKeys(bound, 0, bound.length, key, start, end) > 0;
}
