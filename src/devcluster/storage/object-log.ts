/**
 * Stores the objects of a cluster on disk, as a snapshot and a log with one line of JSON for each later change. Each change is
 * written before any listener receives it, so no acknowledged change is lost if the process is killed. The log is not synced,
 * so the last changes may be lost if the machine crashes.
 */
import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, readFileSync, renameSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { isJsonObject, numberAt, stringAt } from '../../base/json.ts';
import { keyText } from '../model/objects.ts';
import type { StoredObject } from '../model/objects.ts';
import { Store } from '../model/store.ts';
import type { StoreChange, StoredEntry } from '../model/store.ts';

export const OBJECT_LOG_LIMITS = {
  /** If the log grows beyond this size, it is replaced by a snapshot. */
  logBytesMax: 8 * 1024 * 1024,
} as const;

/** Thrown if the files are damaged or were not written by a devcluster. */
export class ObjectLogError extends Error {
  override readonly name = 'ObjectLogError';
  readonly code = 'OBJECT_LOG_DAMAGED';
}

interface Line {
  readonly revision: number;
  readonly collection: string;
  /** Null if the object was deleted. */
  readonly object: StoredObject | null;
  readonly key: string;
}

export class ObjectLog {
  readonly store: Store;
  readonly #snapshotFile: string;
  readonly #logFile: string;
  readonly #unsubscribe: () => void;
  #file: number;
  #bytes = 0;

  /** @param adjust adjusts the objects that an earlier run stored @throws ObjectLogError */
  constructor(folder: string, adjust: (place: StoredEntry) => StoredObject) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#snapshotFile = join(folder, 'snapshot');
    this.#logFile = join(folder, 'log');
    const found = this.#read();
    this.store =
      found === null
        ? new Store()
        : Store.restored(
            found.places.map((place) => ({ ...place, object: adjust(place) })),
            found.revision,
          );
    this.#file = this.#begin();
    this.#unsubscribe = this.store.onRecord((change) => this.#append(change));
  }

  close(): void {
    this.#unsubscribe();
    closeSync(this.#file);
  }

  #append({ revision, type, collection, object }: StoreChange): void {
    const line: Line = { revision, collection, key: keyText(object), object: type === 'DELETED' ? null : object };
    this.#bytes += writeSync(this.#file, `${JSON.stringify(line)}\n`);
    if (this.#bytes < OBJECT_LOG_LIMITS.logBytesMax) return;
    closeSync(this.#file);
    this.#file = this.#begin();
  }

  /** Writes all objects as a snapshot and starts an empty log. */
  #begin(): number {
    const draft = `${this.#snapshotFile}.draft`;
    const file = openSync(draft, 'w', 0o600);
    const { revision } = this.store;
    writeSync(file, `${JSON.stringify({ revision })}\n`);
    for (const { collection, object } of this.store.everything()) {
      writeSync(file, `${JSON.stringify({ revision, collection, key: keyText(object), object } satisfies Line)}\n`);
    }
    fsyncSync(file);
    closeSync(file);
    renameSync(draft, this.#snapshotFile);
    this.#bytes = 0;
    return openSync(this.#logFile, 'w', 0o600);
  }

  /** Returns null if nothing has been stored yet. */
  #read(): { readonly places: readonly StoredEntry[]; readonly revision: number } | null {
    if (!existsSync(this.#snapshotFile)) return null;
    const [head, ...rows] = linesOf(this.#snapshotFile);
    let revision = numberAt(head, 'revision');
    if (revision === undefined) throw new ObjectLogError(`${this.#snapshotFile}: line 1 has no revision`);
    const places = new Map<string, StoredEntry>();
    const begun = revision;
    // Skip changes that the snapshot already contains. If the process was killed between writing the snapshot and starting a
    // new log, the log is older than the snapshot.
    const logged = existsSync(this.#logFile) ? linesOf(this.#logFile) : [];
    for (const row of [...rows, ...logged.filter((line) => (numberAt(line, 'revision') ?? 0) > begun)]) {
      const { collection, object, key, revision: at } = lineOf(row);
      const place = `${collection}/${key}`;
      if (object === null) places.delete(place);
      else places.set(place, { collection, object });
      revision = Math.max(revision, at);
    }
    return { places: [...places.values()], revision };
  }
}

/**
 * Ignores an incomplete last line, because that change was never acknowledged.
 * @throws ObjectLogError if any other line is not JSON
 */
function linesOf(file: string): readonly unknown[] {
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return lines.map((line, index) => {
    try {
      return JSON.parse(line) as unknown;
    } catch (cause) {
      throw new ObjectLogError(`${file}: line ${index + 1} is damaged`, { cause });
    }
  });
}

function lineOf(value: unknown): Line {
  const [revision, collection, key] = [numberAt(value, 'revision'), stringAt(value, 'collection'), stringAt(value, 'key')];
  if (revision === undefined || collection === undefined || key === undefined || !isJsonObject(value)) {
    throw new ObjectLogError(`invalid line in the object log: ${JSON.stringify(value)}`);
  }
  return { revision, collection, key, object: value['object'] as StoredObject | null };
}
