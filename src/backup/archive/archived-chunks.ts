/**
 * The content of objects in an archive: `<timeline>/chunks/<key ID>/<blob>.<index>`. A chunk never changes, so all backups of a timeline
 * share it. Its name shows which key encrypts it, so that a new key can replace the old one. If a bucket refuses to overwrite a damaged
 * chunk, the repaired one is in `<key ID>r<n>`. Releases up to 0.6.0 take that for another key, and so read it, too.
 */
import { deflateRawSync } from 'node:zlib';
import { ChunkError, nameOf } from '../../interfaces/s3/chunks/blocks.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import { verifyChunk } from '../../interfaces/s3/chunks/whole-chunk.ts';
import { ChunkNames } from './chunk-names.ts';
import { ArchiveDamagedError, KeyMissingError, pagesOf, putUnlessTaken, unlessRefused } from './store.ts';
import type { ObjectStore } from './store.ts';

const CHUNK_NAME = /^([^/]+\/\d+-[0-9a-f]{16})\/chunks\/(([0-9a-z]+?)(?:r\d+)?)\/([0-9a-f]{32})\.\d+$/;

/** A listing of the chunks of one timeline. When it ends, the names that were last added before `stamp` are gone. */
interface Listing {
  readonly pages: ReturnType<typeof pagesOf>;
  readonly stamp: number;
}

const REPAIRS_MAX = 16;
const SAMPLE_BYTES = 16 * 1024;

/** Many objects are already compressed, and trying again would take most of the archiver's CPU time. */
function isCompressible(bytes: Buffer): boolean {
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  return deflateRawSync(sample, { level: 1 }).length < 0.9 * sample.length;
}

const chunkName = (folder: string, subfolder: string, chunk: Chunk): string => `${folder}/chunks/${subfolder}/${nameOf(chunk)}`;

export function parseChunkName(name: string): Readonly<Record<'folder' | 'subfolder' | 'keyId' | 'blob', string>> | null {
  const [, folder, subfolder = '', keyId = '', blob = ''] = CHUNK_NAME.exec(name) ?? [];
  return folder === undefined ? null : { folder, subfolder, keyId, blob };
}

/** Unlike a filter on an array, this only holds the matching names in memory. */
export function namesWhere(names: Iterable<string>, matches: (name: string) => boolean): readonly string[] {
  const matching: string[] = [];
  for (const name of names) if (matches(name)) matching.push(name);
  return matching;
}

export class ArchivedChunks {
  readonly #store: ObjectStore;
  #names = new ChunkNames();
  #stamp = 0;
  /** For each timeline that has been listed completely: the later listing that is under way, if any. */
  readonly #listings = new Map<string, Listing | null>();
  /** By subfolder. */
  readonly #keyIds = new Map<string, string>();

  constructor(store: ObjectStore) {
    this.#store = store;
  }

  /** Identifies the key that encrypts new objects. */
  get keyId(): string {
    return this.#store.keyId?.() ?? 'plain';
  }

  /** The timelines that have chunks. */
  get folders(): readonly string[] {
    return [...new Set(this.#names.folders.map((folder) => folder.split('/', 2).join('/')))];
  }

  /** As of the last listing, with our own changes until this call. Names that are added later never appear in the result. */
  names(folder = ''): Iterable<string> {
    const [names, stamp] = [this.#names, this.#stamp++];
    return {
      *[Symbol.iterator]() {
        for (const { name, first } of names.below(folder)) if (first <= stamp) yield name;
      },
    };
  }

  /**
   * Lists the chunks below `prefix`, and forgets all others.
   * @param found the timelines that have chunks in the storage
   * @param pagesMax for a timeline that was listed before; the next call continues from there
   */
  async refresh(prefix: string, found: ReadonlySet<string>, pagesMax: number): Promise<void> {
    if (this.#names.failure) return this.#rebuild(found);
    for (const folder of new Set([...found, ...this.folders])) {
      if (folder.startsWith(prefix)) await this.#list(this.#names, folder, this.#listings.has(folder) ? pagesMax : Infinity);
      else {
        this.#listings.delete(folder);
        for (const name of this.names(`${folder}/`)) this.#names.delete(name);
      }
    }
  }

  /** The new names are only used once they are complete, because they decide what a kept backup holds. */
  async #rebuild(folders: ReadonlySet<string>): Promise<void> {
    const names = new ChunkNames();
    this.#listings.clear();
    for (const folder of folders) await this.#list(names, folder, Infinity);
    if (this.#names.failure) this.#names = names;
  }

  async #list(names: ChunkNames, folder: string, pagesMax: number): Promise<void> {
    const paused = pagesMax < Infinity ? this.#listings.get(folder) : null;
    const listing = paused ?? { pages: pagesOf(this.#store, `${folder}/chunks/`), stamp: ++this.#stamp };
    // After an error, the listing has to start again.
    if (paused) this.#listings.set(folder, null);
    for (let count = 1; ; count += 1) {
      const { value: page } = await listing.pages.next();
      if (!page) break;
      for (const name of page.names) this.#add(names, name);
      if (page.isContinued && count >= pagesMax) return void this.#listings.set(folder, listing);
    }
    for (const { name, last } of names.below(`${folder}/`)) if (last < listing.stamp) names.delete(name);
    this.#listings.set(folder, null);
  }

  /** @param keyId if omitted, a chunk with any key counts */
  has(folder: string, chunk: Chunk, keyId?: string): boolean {
    return this.#namesOf(folder, chunk, keyId).length > 0;
  }

  /** Returns only a chunk whose checksums match. @throws ArchiveDamagedError, KeyMissingError */
  async read(folder: string, chunk: Chunk, keyId?: string): Promise<Buffer> {
    let failure: Error = new ArchiveDamagedError(`chunk ${nameOf(chunk)}`, 'it is missing');
    for (const name of this.#namesOf(folder, chunk, keyId)) {
      try {
        return await this.#read(name, chunk);
      } catch (error) {
        if (!(error instanceof ArchiveDamagedError || error instanceof KeyMissingError)) throw error;
        if (!(failure instanceof KeyMissingError)) failure = error;
      }
    }
    throw failure;
  }

  /** The chunk counts as archived only after it was read back. */
  async write(folder: string, chunk: Chunk, keyId: string, bytes: Buffer): Promise<void> {
    let name = chunkName(folder, keyId, chunk);
    // The ID comes from a member's state, and must not be able to name another file.
    if (parseChunkName(name) === null) throw new Error(`invalid ID of a blob: ${JSON.stringify(chunk.blob)}`);
    for (let repair = 1; !(await putUnlessTaken(this.#store, name, bytes, isCompressible(bytes))); repair += 1) {
      if (repair > REPAIRS_MAX) throw new Error(`${name} is damaged again, after ${REPAIRS_MAX} repairs`);
      name = chunkName(folder, `${keyId}r${repair}`, chunk);
    }
    try {
      await this.#read(name, chunk);
    } catch (cause) {
      if (!(cause instanceof ArchiveDamagedError)) throw cause;
      await unlessRefused(this.remove(name));
      // The members still have the chunk, so a retry can help.
      throw new Error(`${name} cannot be read back from the archive`, { cause });
    }
    this.#add(this.#names, name);
  }

  async remove(name: string): Promise<void> {
    await this.#store.remove(name);
    this.#names.delete(name);
  }

  async #read(name: string, chunk: Chunk): Promise<Buffer> {
    const bytes = await this.#store.get(name);
    if (bytes === null) throw new ArchiveDamagedError(name, 'it is missing');
    await verifyChunk(chunk, bytes).catch((error: unknown) => {
      throw error instanceof ChunkError ? new ArchiveDamagedError(name, error.message, { cause: error }) : error;
    });
    return bytes;
  }

  #add(names: ChunkNames, name: string): void {
    const parsed = parseChunkName(name);
    if (parsed === null) return;
    names.add(name, this.#stamp);
    this.#keyIds.set(parsed.subfolder, parsed.keyId);
  }

  #namesOf(folder: string, chunk: Chunk, keyId: string | undefined): readonly string[] {
    const subfolders = [...this.#keyIds].filter(([, id]) => id === (keyId ?? id));
    return subfolders.map(([each]) => chunkName(folder, each, chunk)).filter((name) => this.#names.has(name));
  }
}
