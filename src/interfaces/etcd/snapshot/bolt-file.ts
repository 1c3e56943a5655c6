/**
 * Writes a database of bbolt (go.etcd.io/bbolt, file format 2) from sorted rows, front to back. Each page follows its children, so only
 * one unfinished page of each level is in memory.
 */
const PAGE_BYTES = 4096;
const HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;
const PAGE_TYPE = { branch: 0x01, leaf: 0x02, meta: 0x04, freelist: 0x10 };
const BUCKET_ELEMENT = 0x01;
const MAGIC = 0xed0cdaed;
const FORMAT = 2;
/** Pages 0 and 1 are the meta pages. */
const FREELIST_PAGE = 2;
/** With the keys of etcd, this many fit into one page. */
const CHILDREN_PER_BRANCH = 100;
/** bbolt panics when it deletes below a branch that has a single child. */
const CHILDREN_MIN = 2;

export interface BoltRow {
  readonly key: Buffer;
  readonly value: Buffer;
}

/** A null stands for work that had no output yet. It lets the consumer pause. */
export type Steps<Item, Result = void> = Generator<Item | null, Result, undefined>;

export interface BoltBucket {
  readonly name: string;
  /** In the byte order of their keys. It is called twice, and must return the same rows. */
  rows(): Iterable<BoltRow | null>;
}

interface Child {
  readonly key: Buffer;
  readonly page: number;
}

/** The file starts with the number of its last page, so a first pass only counts pages. @param buckets sorted by name */
export function* boltFile(buckets: readonly BoltBucket[], onSize: (bytes: number) => void): Steps<Buffer> {
  const counted = new Pages(false);
  const root = yield* counted.database(buckets);
  onSize(counted.count * PAGE_BYTES);
  for (const id of [0, 1]) yield metaPage(id, root, counted.count);
  yield newPage(FREELIST_PAGE, PAGE_TYPE.freelist, 0, 1);
  yield* new Pages(true).database(buckets);
}

class Pages {
  count = FREELIST_PAGE + 1;
  readonly #isWriting: boolean;

  constructor(isWriting: boolean) {
    this.#isWriting = isWriting;
  }

  /** Returns the root page. */
  *database(buckets: readonly BoltBucket[]): Steps<Buffer, number> {
    const roots: BoltRow[] = [];
    for (const bucket of buckets) {
      // The root page, and a sequence that etcd doesn't use.
      const value = Buffer.alloc(16);
      value.writeBigUInt64LE(BigInt(yield* this.#tree(bucket.rows())));
      roots.push({ key: Buffer.from(bucket.name), value });
    }
    return (yield* this.#leaf(roots, BUCKET_ELEMENT)).page;
  }

  *#tree(rows: Iterable<BoltRow | null>): Steps<Buffer, number> {
    /** For each level of branches, the children that have no parent yet. */
    const levels: Child[][] = [];
    let [leaf, bytes]: [BoltRow[], number] = [[], HEADER_BYTES];
    for (const row of rows) {
      if (row === null) {
        yield null;
        continue;
      }
      const rowBytes = ELEMENT_BYTES + row.key.length + row.value.length;
      if (leaf.length > 0 && bytes + rowBytes > PAGE_BYTES) {
        yield* this.#addChild(levels, 0, yield* this.#leaf(leaf, 0));
        [leaf, bytes] = [[], HEADER_BYTES];
      }
      leaf.push(row);
      bytes += rowBytes;
    }
    let last = yield* this.#leaf(leaf, 0);
    for (const children of levels) last = yield* this.#branch([...children, last]);
    return last.page;
  }

  /** Leaves enough children behind for the last branch of the level, which gets one more. */
  *#addChild(levels: Child[][], level: number, child: Child): Steps<Buffer> {
    const children = (levels[level] ??= []);
    if (children.push(child) < CHILDREN_PER_BRANCH + CHILDREN_MIN - 1) return;
    yield* this.#addChild(levels, level + 1, yield* this.#branch(children.splice(0, CHILDREN_PER_BRANCH)));
  }

  #leaf(rows: readonly BoltRow[], flags: number): Steps<Buffer, Child> {
    const contents = rows.map(({ key, value }) => [key, value] as const);
    return this.#page(PAGE_TYPE.leaf, contents, (element, offset, at) => {
      element.writeUInt32LE(flags, 0);
      element.writeUInt32LE(offset, 4);
      element.writeUInt32LE(rows[at]?.key.length ?? 0, 8);
      element.writeUInt32LE(rows[at]?.value.length ?? 0, 12);
    });
  }

  #branch(children: readonly Child[]): Steps<Buffer, Child> {
    const contents = children.map(({ key }) => [key] as const);
    return this.#page(PAGE_TYPE.branch, contents, (element, offset, at) => {
      element.writeUInt32LE(offset, 0);
      element.writeUInt32LE(children[at]?.key.length ?? 0, 4);
      element.writeBigUInt64LE(BigInt(children[at]?.page ?? 0), 8);
    });
  }

  /**
   * A page has a header, elements of a fixed size, and then their contents. It overflows into as many further pages as it needs.
   *
   * @param describe fills in an element. `offset` is the distance from the element to its content
   */
  *#page(
    type: number,
    contents: readonly (readonly [key: Buffer, ...rest: Buffer[]])[],
    describe: (element: Buffer, offset: number, at: number) => void,
  ): Steps<Buffer, Child> {
    let end = HEADER_BYTES + contents.length * ELEMENT_BYTES;
    const pages = Math.ceil(contents.flat().reduce((sum, { length }) => sum + length, end) / PAGE_BYTES);
    const child = { key: Buffer.from(contents[0]?.[0] ?? []), page: this.count };
    this.count += pages;
    const page = this.#isWriting ? newPage(child.page, type, contents.length, pages) : null;
    if (page) {
      for (const [at, pieces] of contents.entries()) {
        const start = HEADER_BYTES + at * ELEMENT_BYTES;
        describe(page.subarray(start), end - start, at);
        for (const piece of pieces) end += piece.copy(page, end);
      }
    }
    yield page;
    return child;
  }
}

function newPage(id: number, type: number, elements: number, pages: number): Buffer {
  const page = Buffer.alloc(pages * PAGE_BYTES);
  page.writeUInt32LE(pages - 1, page.writeUInt16LE(elements, page.writeUInt16LE(type, page.writeBigUInt64LE(BigInt(id)))));
  return page;
}

function metaPage(id: number, root: number, pageCount: number): Buffer {
  const page = newPage(id, PAGE_TYPE.meta, 0, 1);
  const [flags, sequence, transaction] = [0, 0, id];
  let at = HEADER_BYTES;
  for (const field of [MAGIC, FORMAT, PAGE_BYTES, flags]) at = page.writeUInt32LE(field, at);
  for (const field of [root, sequence, FREELIST_PAGE, pageCount, transaction]) at = page.writeBigUInt64LE(BigInt(field), at);
  page.writeBigUInt64LE(fnv1a(page.subarray(HEADER_BYTES, at)), at);
  return page;
}

function fnv1a(bytes: Buffer): bigint {
  return bytes.reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n);
}
