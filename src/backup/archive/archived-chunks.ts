/**
 * The content of objects in an archive: `<timeline>/chunks/<key ID>/<blob>.<index>`. A chunk never changes, so all backups of a timeline
 * share it. Its name shows which key encrypts it, so that a new key can replace the old one.
 */
import { deflateRawSync } from 'node:zlib';
import { ChunkError, nameOf } from '../../s3/chunks/blocks.ts';
import type { Chunk } from '../../s3/chunks/blocks.ts';
import { verifyChunk } from '../../s3/chunks/whole-chunk.ts';
import { ArchiveDamagedError, KeyMissingError } from './store.ts';
import type { ObjectStore } from './store.ts';

const CHUNK_NAME = /^([^/]+\/\d+-[0-9a-f]{16})\/chunks\/([0-9a-z]+)\/([0-9a-f]{32})\.\d+$/;

const SAMPLE_BYTES = 16 * 1024;

/** Many objects are already compressed, and trying again would take most of the archiver's CPU time. */
function isCompressible(bytes: Buffer): boolean {
  const sample = bytes.subarray(0, SAMPLE_BYTES);
  return deflateRawSync(sample, { level: 1 }).length < 0.9 * sample.length;
}

const chunkName = (folder: string, keyId: string, chunk: Chunk): string => `${folder}/chunks/${keyId}/${nameOf(chunk)}`;

export function parseChunkName(name: string): { readonly folder: string; readonly keyId: string; readonly blob: string } | null {
  const [, folder, keyId = '', blob = ''] = CHUNK_NAME.exec(name) ?? [];
  return folder === undefined ? null : { folder, keyId, blob };
}

export class ArchivedChunks {
  readonly #store: ObjectStore;
  readonly #names = new Set<string>();
  readonly #keyIds = new Set<string>();

  constructor(store: ObjectStore) {
    this.#store = store;
  }

  /** Identifies the key that encrypts new objects. */
  get keyId(): string {
    return this.#store.keyId?.() ?? 'plain';
  }

  /** As of the last listing, with our own changes since. */
  names(folder = ''): readonly string[] {
    return [...this.#names].filter((name) => name.startsWith(folder));
  }

  /** @param known the result of `names` before the listing began */
  update(known: readonly string[], listed: ReadonlySet<string>): void {
    for (const name of known) if (!listed.has(name)) this.#names.delete(name);
    for (const name of listed) if (!this.#names.has(name)) this.#add(name);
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
    const name = chunkName(folder, keyId, chunk);
    // The ID comes from a member's state, and must not be able to name another file.
    if (parseChunkName(name) === null) throw new Error(`invalid ID of a blob: ${JSON.stringify(chunk.blob)}`);
    await this.#store.put(name, bytes, isCompressible(bytes));
    try {
      await this.#read(name, chunk);
    } catch (cause) {
      if (!(cause instanceof ArchiveDamagedError)) throw cause;
      await this.remove(name);
      // The members still have the chunk, so a retry can help.
      throw new Error(`${name} cannot be read back from the archive`, { cause });
    }
    this.#add(name);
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

  #add(name: string): void {
    const parsed = parseChunkName(name);
    if (parsed === null) return;
    this.#names.add(name);
    this.#keyIds.add(parsed.keyId);
  }

  #namesOf(folder: string, chunk: Chunk, keyId: string | undefined): readonly string[] {
    const keyIds = keyId === undefined ? [...this.#keyIds] : [keyId];
    return keyIds.map((each) => chunkName(folder, each, chunk)).filter((name) => this.#names.has(name));
  }
}
