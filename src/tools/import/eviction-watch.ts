/**
 * A target with an eviction policy doesn't fail when it is full. But later commands may create an evicted key again, with only a part of
 * its elements and without its TTL, so the import has to report that.
 */
import { IMPORT_KEY_PREFIX } from '../../base/import-keys.ts';
import type { Problems } from './problems.ts';
import type { SteadyConnection } from './steady-connection.ts';
import { infoOf } from './verify.ts';

const REASON =
  'the target has evicted keys during the import, so keys may be missing or incomplete; give it more memory, and import again';

export class EvictionWatch {
  readonly #target: SteadyConnection;
  readonly #problems: Problems;
  /** Null if there is nothing to watch for. */
  #evictedKeys: number | null = null;

  constructor(target: SteadyConnection, problems: Problems) {
    this.#target = target;
    this.#problems = problems;
  }

  /** Returns whether the target may evict keys. */
  async begin(): Promise<boolean> {
    if (/^maxmemory_policy:(allkeys|volatile)/m.test(await infoOf(this.#target, 'memory')))
      this.#evictedKeys = await this.#count();
    return this.#evictedKeys !== null;
  }

  async check(): Promise<void> {
    const before = this.#evictedKeys;
    if (before === null) return;
    // The count starts again if the member restarts.
    const now = await this.#count();
    this.#evictedKeys = now > before ? null : now;
    if (now > before) this.#problems.add({ database: 0, key: null, reason: REASON });
  }

  async #count(): Promise<number> {
    // A follower only answers a read once it has applied all earlier writes.
    await this.#target.ask(['GET', IMPORT_KEY_PREFIX]);
    return Number(/^evicted_keys:(\d+)/m.exec(await infoOf(this.#target, 'stats'))?.[1] ?? 0);
  }
}
