/** The names of archived chunks. There may be millions, so they are kept in the scratch space, behind a small cache. */
import { tmpdir } from 'node:os';
import { errorMessage } from '../../base/error-message.ts';
import { ScratchFile } from '../../replication/log/scratch-pages.ts';
import { PageStore } from '../../storage/pages/page-store.ts';
import { Pages } from '../../storage/pages/pages.ts';
import { Tree } from '../../storage/pages/tree.ts';

const CACHE_BYTES = 2 * 1024 * 1024;
const STAMP_BYTES = 6;

export interface StampedName {
  readonly name: string;
  /** The stamps with which the name was first and last added. */
  readonly first: number;
  readonly last: number;
}

function split(name: string): readonly [folder: string, file: Buffer] {
  const at = name.lastIndexOf('/') + 1;
  return [name.slice(0, at), Buffer.from(name.slice(at))];
}

export class ChunkNames {
  /** Set once the scratch space has failed. A change may be half done, so every later call throws this, too. */
  failure: Error | null = null;
  #pages: Pages | null = null;
  readonly #trees = new Map<string, Tree>();

  /** Those that have names, each with a final slash. */
  get folders(): readonly string[] {
    return this.#guarded(() => [...this.#trees].filter(([, { size }]) => size > 0).map(([folder]) => folder));
  }

  has(name: string): boolean {
    const [folder, file] = split(name);
    return this.#guarded(() => Boolean(this.#trees.get(folder)?.locate(0, file)));
  }

  add(name: string, stamp: number): void {
    const [folder, file] = split(name);
    this.#pages ??= new Pages(new PageStore(new ScratchFile(tmpdir()), { bytesMax: CACHE_BYTES }));
    const tree = this.#trees.get(folder) ?? new Tree(this.#pages, { isShadowed: false, weigh: null });
    this.#trees.set(folder, tree);
    this.#guarded(() => {
      const before = tree.locate(0, file);
      const first = before?.bytes.readUIntLE(before.payloadStart, STAMP_BYTES) ?? stamp;
      const { bytes, payloadStart } = tree.put(0, 2 * STAMP_BYTES);
      bytes.writeUIntLE(first, payloadStart, STAMP_BYTES);
      bytes.writeUIntLE(stamp, payloadStart + STAMP_BYTES, STAMP_BYTES);
    });
  }

  delete(name: string): void {
    const [folder, file] = split(name);
    this.#guarded(() => this.#trees.get(folder)?.delete(0, file));
  }

  /** Names may be added and deleted during the iteration. */
  *below(parent: string): Generator<StampedName, void, undefined> {
    for (const folder of this.folders.filter((each) => each.startsWith(parent)))
      for (let next = this.#after(folder); next; next = this.#after(next.name)) yield next;
  }

  #after(name: string): StampedName | null {
    const [folder, file] = split(`${name}\0`);
    const tree = this.#trees.get(folder);
    return this.#guarded(() => {
      const place = tree?.locateRank(tree.rankOf(0, file));
      if (!tree || !place) return null;
      const first = place.bytes.readUIntLE(place.payloadStart, STAMP_BYTES);
      const last = place.bytes.readUIntLE(place.payloadStart + STAMP_BYTES, STAMP_BYTES);
      return { name: folder + place.key(tree.pages).toString(), first, last };
    });
  }

  #guarded<Value>(use: () => Value): Value {
    if (this.failure) throw this.failure;
    try {
      return use();
    } catch (cause) {
      this.failure = new Error(`failed to keep the names of chunks in the scratch space: ${errorMessage(cause)}`, { cause });
      throw this.failure;
    }
  }
}
