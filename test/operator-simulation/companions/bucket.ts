/** The storage of all archives. */
import { Archive } from '../../../src/backup/archive/archive.ts';
import { substore } from '../../../src/backup/archive/store.ts';
import type { ObjectStore } from '../../../src/backup/archive/store.ts';

export const BUCKET = { s3: { bucket: 'backups' } } as const;

export class Bucket {
  readonly #objects: Map<string, Buffer>;
  /** Every call fails meanwhile. */
  isDown = false;

  constructor(objects = new Map<string, Buffer>()) {
    this.#objects = objects;
  }

  /** Later changes don't affect it. */
  copy(): Bucket {
    return new Bucket(new Map(this.#objects));
  }

  /** @param travel resolves when a call or its answer has arrived */
  archiveAt(location: string, travel: () => Promise<void> = async () => undefined): Archive {
    const call = async <Value>(act: () => Value): Promise<Value> => {
      await travel();
      if (this.isDown) throw new Error('the storage is down');
      const value = act();
      await travel();
      return value;
    };
    const store: ObjectStore = {
      location: 'storage',
      put: (name, bytes) => call(() => void this.#objects.set(name, Buffer.from(bytes))),
      get: (name) => call(() => this.#objects.get(name) ?? null).then((bytes) => bytes && Buffer.from(bytes)),
      list: (folder = '') => call(() => [...this.#objects.keys()].filter((name) => name.startsWith(folder))),
      remove: (name) => call(() => void this.#objects.delete(name)),
    };
    return new Archive(substore(store, `${location}/`));
  }
}
