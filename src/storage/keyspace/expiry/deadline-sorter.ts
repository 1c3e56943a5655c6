/**
 * A snapshot has its keys in the order of their hashes. If their deadlines were added in that order, each would read and write a page, and
 * the pages would stay a third empty. So they are sorted first: batches become runs in the same pages, which are freed while they are merged.
 */
import type { Steps } from '../../../base/steps.ts';
import { Cursor } from '../../pages/cursor.ts';
import { Tree } from '../../pages/tree.ts';

/** The memory for a batch, and for the next records of all runs in a merge. A smaller cache lowers it. */
const MEMORY_BYTES_MAX = 4 * 1024 * 1024;
/** What a record takes in memory beside its key. */
const RECORD_BYTES = 128;
/** Longer keys aren't worth their memory. */
const SORTED_KEY_BYTES_MAX = 64 * 1024;
const MERGED_RUNS_MAX = 32;
const RECORDS_PER_STEP = 2048;

interface Listed {
  readonly order: number;
  readonly key: Buffer;
}

/** A run in a merge, with the records that were taken from it. The next one is last. */
interface Source {
  readonly run: Tree | null;
  taken: Listed[];
}

export class DeadlineSorter {
  readonly #target: Tree;
  readonly #memoryBytes: number;
  readonly #runs: Tree[] = [];
  #batch: Listed[] = [];
  #batchBytes = 0;

  constructor(target: Tree) {
    this.#target = target;
    this.#memoryBytes = Math.min(MEMORY_BYTES_MAX, target.pages.cache.bytesMax);
  }

  /** @param key it is copied */
  add(order: number, key: Buffer): void {
    if (key.length > SORTED_KEY_BYTES_MAX) {
      insert(this.#target, { order, key });
      return;
    }
    this.#batch.push({ order, key: Buffer.from(key) });
    if ((this.#batchBytes += key.length + RECORD_BYTES) < this.#memoryBytes) return;
    const run = this.#newRun();
    for (const record of this.#batch.sort(compare)) insert(run, record);
    [this.#batch, this.#batchBytes] = [[], 0];
  }

  /** Moves all records into the tree. The pages may be used between two steps. */
  *finish(): Steps<void> {
    const runs = this.#runs;
    const sourcesOf = (count: number): Source[] => runs.splice(0, count).map((run) => ({ run, taken: [] }));
    while (runs.length > MERGED_RUNS_MAX)
      yield* this.#merge(sourcesOf(Math.min(MERGED_RUNS_MAX, runs.length - MERGED_RUNS_MAX + 1)), this.#newRun());
    const batch = { run: null, taken: this.#batch.splice(0).sort(compare).reverse() };
    yield* this.#merge([...sourcesOf(runs.length), batch], this.#target);
  }

  #newRun(): Tree {
    const run = new Tree(this.#target.pages, { isShadowed: true, weigh: null });
    this.#runs.push(run);
    return run;
  }

  *#merge(sources: readonly Source[], target: Tree): Steps<void> {
    // The lowest is last.
    const heads: { readonly source: Source; readonly record: Listed }[] = [];
    const advance = (source: Source): void => {
      if (source.run && source.taken.length === 0) source.taken = takeFirst(source.run, this.#memoryBytes / MERGED_RUNS_MAX);
      const record = source.taken.pop();
      if (record) heads.splice(heads.findLastIndex((head) => compare(head.record, record) > 0) + 1, 0, { source, record });
    };
    sources.forEach(advance);
    for (let [head, count] = [heads.pop(), 1]; head; head = heads.pop(), count += 1) {
      insert(target, head.record);
      advance(head.source);
      if (count % RECORDS_PER_STEP === 0) yield;
    }
  }
}

function compare(left: Listed, right: Listed): number {
  return left.order - right.order || Buffer.compare(left.key, right.key);
}

function insert(tree: Tree, { order, key }: Listed): void {
  if (!tree.locate(order, key)) tree.put(0, 0);
}

/** Removes about this much from the start of a run, and returns it in reverse. */
function takeFirst(run: Tree, bytesMax: number): Listed[] {
  const taken: Listed[] = [];
  const cursor = new Cursor(run, 0);
  for (let bytes = 0; bytes < bytesMax && cursor.next();) {
    const record = { order: cursor.order, key: cursor.key(run.pages) };
    bytes += record.key.length + RECORD_BYTES;
    taken.push(record);
  }
  run.removeRange(0, taken.length);
  run.pages.garbage.free(Infinity, true);
  return taken.reverse();
}
