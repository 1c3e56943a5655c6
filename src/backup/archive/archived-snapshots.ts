/**
 * The parts of snapshots: `<timeline>/snapshots/<backup ID>.<part>`. 500 GiB have 128,000 of them, so they are counted instead of named,
 * and a listing skips all but the first page of each snapshot. A snapshot is identified by the common prefix of its parts.
 */
import { freeMemory } from '../../base/free-memory.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { HAS_LITTLE_MEMORY } from './little-memory.ts';
import type { LongWork } from './long-work.ts';
import { pagesOf } from './store.ts';
import type { ObjectStore, Page } from './store.ts';
import type { Manifest } from './timeline.ts';

const PART_BYTES = 4 * 1024 * 1024;
/** They are compressed and uploaded while the next one arrives. */
const PARTS_WRITING_MAX = HAS_LITTLE_MEMORY ? 2 : 3;
const REMOVALS_RUNNING_MAX = 16;
const PART_NAME = /^(.+\/\d+-[0-9a-f]{16}\/snapshots\/\d+-[0-9a-f]+\.)\d+$/;
/** Sorts after the number of every part, and after every ID. */
const AFTER_ALL = '~';

/** What a listing has found of a snapshot. */
interface Tally {
  count: number;
  /** The number of the last part that was listed, as text. */
  through: string;
  isComplete?: boolean;
}

const snapshotOf = (name = ''): string | undefined => PART_NAME.exec(name)?.[1];

/** How many of these parts a listing has between two names. */
function countBetween(parts: number, after: string, through: string): number {
  let count = 0;
  for (let part = 0; part < parts; part += 1) if (String(part) > after && String(part) <= through) count += 1;
  return count;
}

/** Each part has memory of its own. */
async function* partsOf(file: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, undefined> {
  let [part, end] = [Buffer.allocUnsafeSlow(PART_BYTES), 0];
  for await (const chunk of file) {
    for (let at = 0; at < chunk.length;) {
      const copied = chunk.copy(part, end, at);
      at += copied;
      end += copied;
      if (end < PART_BYTES) continue;
      yield part;
      [part, end] = [Buffer.allocUnsafeSlow(PART_BYTES), 0];
    }
  }
  if (end > 0) yield part.subarray(0, end);
}

export class ArchivedSnapshots {
  readonly #store: ObjectStore;
  readonly #work: LongWork;
  readonly #tallies = new Map<string, Tally>();
  /** Where `checkMore` continues. It stays at a page that lacks a part. */
  readonly #checks = new Map<string, { readonly after: string; readonly lacksPart: boolean }>();
  #ignoresAfter = false;

  constructor(store: ObjectStore, work: LongWork) {
    [this.#store, this.#work] = [store, work];
  }

  /** As of the last listing, with our own changes since. */
  get all(): readonly string[] {
    return [...this.#tallies.keys()];
  }

  /** False if one of this many parts is known to be missing. */
  has(snapshot: string, parts: number): boolean {
    const tally = this.#tallies.get(snapshot);
    if (!tally) return parts === 0;
    tally.isComplete ??= tally.count >= countBetween(parts, '', tally.through);
    return tally.isComplete && this.#checks.get(snapshot)?.lacksPart !== true;
  }

  /**
   * Lists a folder, and returns the names that are not parts.
   * @param skipped matches the folders whose files are not needed. The result has the name of such a folder instead.
   */
  async refresh(folder: string, skipped?: RegExp): Promise<readonly string[]> {
    const [before, found, others] = [new Map(this.#tallies), new Map<string, Tally>(), new Set<string>()];
    for await (const { names, skipsRest } of this.#pages(folder, skipped)) {
      for (const name of names) {
        const snapshot = snapshotOf(name);
        if (snapshot !== undefined) {
          const count = (found.get(snapshot)?.count ?? 0) + 1;
          found.set(snapshot, { count, through: skipsRest ? name.slice(snapshot.length) : AFTER_ALL });
        } else others.add(skipped?.exec(name)?.[0] ?? name);
      }
    }
    for (const snapshot of new Set([...before.keys(), ...found.keys()]))
      if (this.#tallies.get(snapshot) === before.get(snapshot)) this.#set(snapshot, found.get(snapshot));
    return [...others];
  }

  /** After a page with nothing but files of one snapshot or skipped folder, the listing starts again behind them. */
  async *#pages(folder: string, skipped?: RegExp): AsyncGenerator<Page & { readonly skipsRest: boolean }, void, undefined> {
    const groupOf = (name = ''): string | undefined => snapshotOf(name) ?? skipped?.exec(name)?.[0];
    let pages = pagesOf(this.#store, folder);
    for (let page = (await pages.next()).value; page;) {
      const group = groupOf(page.names[0]);
      const isLong = page.isContinued && group !== undefined && group === groupOf(page.names.at(-1));
      const rest = isLong && !this.#ignoresAfter ? await this.#pagesAfter(folder, group + AFTER_ALL) : null;
      yield { ...page, skipsRest: rest !== null };
      pages = rest?.pages ?? pages;
      page = rest?.first ?? (await pages.next()).value;
    }
  }

  /** Null if the server starts elsewhere. */
  async #pagesAfter(
    prefix: string,
    after: string,
  ): Promise<{ readonly first: Page; readonly pages: ReturnType<typeof pagesOf> } | null> {
    const pages = pagesOf(this.#store, prefix, after);
    for (;;) {
      const { value: first } = await pages.next();
      if (!first) return { first: { names: [], isContinued: false }, pages };
      this.#ignoresAfter ||= first.names.some((name) => name < after);
      if (first.names.length > 0) return this.#ignoresAfter ? null : { first, pages };
    }
  }

  /** Lists the next page of the parts that `refresh` skips, so that a missing one is noticed in time. */
  async checkMore(snapshot: string, parts: number): Promise<void> {
    const { through: start = AFTER_ALL } = this.#tallies.get(snapshot) ?? {};
    const { after = start } = this.#checks.get(snapshot) ?? {};
    // Some servers begin with the name that they get, and this one sorts just after a part.
    const { first } = (start === AFTER_ALL ? null : await this.#pagesAfter(snapshot, `${snapshot}${after}-`)) ?? {};
    const through = (first?.isContinued === true ? first.names.at(-1)?.slice(snapshot.length) : undefined) ?? AFTER_ALL;
    if (first && first.names.length < countBetween(parts, after, through)) this.#checks.set(snapshot, { after, lacksPart: true });
    else if (through === AFTER_ALL) this.#checks.delete(snapshot);
    else this.#checks.set(snapshot, { after: through, lacksPart: false });
  }

  /** Lists all parts that `refresh` skips. Returns false if one is missing. */
  async checkAll(snapshot: string, parts: number): Promise<boolean> {
    this.#checks.delete(snapshot);
    do await this.checkMore(snapshot, parts);
    while (this.#checks.get(snapshot)?.lacksPart === false);
    return !this.#checks.has(snapshot);
  }

  async write(snapshot: string, file: AsyncIterable<Buffer>): Promise<Pick<Manifest, 'parts' | 'bytes'>> {
    const size = { parts: 0, bytes: 0 };
    const writes: Promise<void>[] = [];
    try {
      for await (const part of partsOf(file)) {
        const name = `${snapshot}${size.parts++}`;
        size.bytes += part.length;
        const write = this.#work.step(() => this.#store.put(name, part)).then(() => freeMemory(part));
        // A failure is reported in its turn.
        write.catch(() => undefined);
        if (writes.push(write) === PARTS_WRITING_MAX) await writes.shift();
      }
      await Promise.all(writes);
    } finally {
      // No part may appear after `remove`.
      await Promise.allSettled(writes);
    }
    this.#set(snapshot, { count: size.parts, through: AFTER_ALL });
    return size;
  }

  /** It lists the parts, because an upload without an answer may have created one. */
  async remove(snapshot: string): Promise<void> {
    for await (const { names } of pagesOf(this.#store, snapshot))
      await mapConcurrently(names, REMOVALS_RUNNING_MAX, (name) => this.#store.remove(name));
    this.#set(snapshot, undefined);
  }

  #set(snapshot: string, tally: Tally | undefined): void {
    if (tally) this.#tallies.set(snapshot, tally);
    else for (const map of [this.#tallies, this.#checks]) map.delete(snapshot);
  }
}
