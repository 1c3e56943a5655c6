/**
 * Which request each cluster in an archive was created from: an empty object `origins/<request>.<cluster ID>`. They never expire,
 * because a manifest may name a request long after the cluster that came from it has gone.
 */
import type { ObjectStore } from './store.ts';

const FOLDER = 'origins/';
const NAME = /^origins\/([^./]+)\.([^/]+)$/;

export interface Origin {
  readonly clusterId: string;
  /** Identifies the archive and the point in it. */
  readonly request: string;
}

export class Origins {
  readonly #store: ObjectStore;
  readonly #written = new Set<string>();

  constructor(store: ObjectStore) {
    this.#store = store;
  }

  /** Only the first call for an origin reaches the storage. */
  async record({ clusterId, request }: Origin): Promise<void> {
    const name = `${FOLDER}${request}.${clusterId}`;
    if (this.#written.has(name)) return;
    if (!(await this.#store.list(FOLDER)).includes(name)) await this.#store.put(name, Buffer.alloc(0));
    this.#written.add(name);
  }

  async list(): Promise<readonly Origin[]> {
    return (await this.#store.list(FOLDER)).flatMap((name) => {
      const [, request, clusterId] = NAME.exec(name) ?? [];
      return request === undefined || clusterId === undefined ? [] : { clusterId, request };
    });
  }
}
