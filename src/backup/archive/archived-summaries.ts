/**
 * The summaries of a cluster's shards (shard-summary.ts). Each one changes every few seconds. If the bucket refuses to overwrite it, each
 * change becomes a new file:
 *
 *     <cluster ID>/summaries/<ID>             the summary of the shard with this cluster ID
 *     <cluster ID>/summaries/<ID>.revised     marks that one as outdated. Releases up to 0.5.0 fail on it, and so never restore from it
 *     <cluster ID>/revisions/<ID>/<number>    the highest number counts
 */
import { mapConcurrently } from '../../base/semaphore.ts';
import { summarySchema } from './shard-summary.ts';
import type { Summary } from './shard-summary.ts';
import { ArchiveDamagedError, pagesOf, StorageRefusedError, substore, unlessRefused } from './store.ts';
import type { ObjectStore } from './store.ts';

const REVISED = '.revised';
const NUMBER_DIGITS = 12;
/** A reader may be about to read one that is no longer the newest. */
const REVISIONS_KEPT = 16;
const CALLS_RUNNING_MAX = 8;

const numberText = (number: number): string => String(number).padStart(NUMBER_DIGITS, '0');

function nullIfDamaged(error: unknown): null {
  if (error instanceof ArchiveDamagedError) return null;
  throw error;
}

export class ArchivedSummaries {
  readonly #summaries: ObjectStore;
  readonly #revisions: ObjectStore;
  /** For the summaries that are known to be revised: the highest number so far. */
  readonly #newest = new Map<string, number>();

  constructor(store: ObjectStore, clusterId: string) {
    this.#summaries = substore(store, `${clusterId}/summaries/`);
    this.#revisions = substore(store, `${clusterId}/revisions/`);
  }

  /** Null if it is missing or damaged. Its archiver then writes a new one, which begins with its newest backup. */
  async read(id: string): Promise<Summary | null> {
    // The mark is never rewritten, so its key may be gone. A listing needs none.
    if (!this.#newest.has(id) && (await this.#summaries.get(id + REVISED).catch(() => undefined)) !== null) await this.#ids();
    return this.#read(id);
  }

  async readAll(): Promise<readonly Summary[]> {
    const read = await mapConcurrently(await this.#ids(), CALLS_RUNNING_MAX, (id) => this.#read(id));
    return read.filter((summary) => summary !== null);
  }

  async write(summary: Summary): Promise<void> {
    const [id, bytes] = [summary.clusterId, Buffer.from(JSON.stringify(summary))];
    if (this.#newest.has(id)) return this.#revise(id, bytes);
    try {
      await this.#summaries.put(id, bytes);
    } catch (error) {
      if (!(error instanceof StorageRefusedError)) throw error;
      await this.#revise(id, bytes);
      // The refusal may have been one of all writes, and be over.
      if (await unlessRefused(this.#summaries.put(id, bytes))) return;
      await this.#summaries.put(id + REVISED, Buffer.from('{}'));
      this.#newest.set(id, 0);
    }
  }

  /** Removes old revisions, as far as the bucket allows. */
  async prune(): Promise<void> {
    for (const [id, newest] of this.#newest) await unlessRefused(this.#removeRevisions(id, newest - REVISIONS_KEPT));
  }

  /** In this order, an interruption never makes an outdated one count again. */
  async remove(id: string): Promise<void> {
    await this.#summaries.remove(id);
    await this.#removeRevisions(id, await this.#findNewest(id));
    await this.#removeRevisions(id, Infinity);
    if (this.#newest.has(id)) await this.#summaries.remove(id + REVISED);
    this.#newest.delete(id);
  }

  async removeAll(): Promise<void> {
    await mapConcurrently(await this.#ids(), CALLS_RUNNING_MAX, (id) => this.remove(id));
  }

  async #ids(): Promise<readonly string[]> {
    const ids = new Set<string>();
    for (const name of await this.#summaries.list()) {
      const id = name.endsWith(REVISED) ? name.slice(0, -REVISED.length) : name;
      if (id !== name && !this.#newest.has(id)) this.#newest.set(id, 0);
      ids.add(id);
    }
    return [...ids].sort();
  }

  async #read(id: string): Promise<Summary | null> {
    const reading = this.#newest.has(id)
      ? this.#revisions.get(`${id}/${numberText(await this.#findNewest(id))}`)
      : this.#summaries.get(id);
    const bytes = await reading.catch(nullIfDamaged);
    return bytes && summarySchema.parse(JSON.parse(bytes.toString()));
  }

  /** During an update, two archivers write. If they choose the same number, one is refused, and tries again. */
  async #revise(id: string, bytes: Buffer): Promise<void> {
    await this.#revisions.put(`${id}/${numberText((await this.#findNewest(id)) + 1)}`, bytes);
  }

  async #findNewest(id: string): Promise<number> {
    let newest = this.#newest.get(id) ?? 0;
    for await (const { names } of pagesOf(this.#revisions, `${id}/`, `${id}/${numberText(newest)}`))
      for (const name of names) newest = Math.max(newest, Number(name.slice(id.length + 1)) || 0);
    if (this.#newest.has(id)) this.#newest.set(id, newest);
    return newest;
  }

  async #removeRevisions(id: string, before: number): Promise<void> {
    for await (const { names } of pagesOf(this.#revisions, `${id}/`)) {
      const old = names.filter((name) => Number(name.slice(id.length + 1)) < before);
      await mapConcurrently(old, CALLS_RUNNING_MAX, (name) => this.#revisions.remove(name));
    }
  }
}
