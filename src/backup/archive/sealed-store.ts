/**
 * Compresses objects, and encrypts them if there are keys:
 *
 *     QRT-ARC1 0 gzip
 *     QRT-ARC1 1 key ID (8) salt (32) AES-256-GCM of gzip, tag (16)
 *
 * HKDF derives a key and a nonce for each object from its salt. The tag also covers the name, so objects cannot be swapped.
 */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { constants, gunzip } from 'node:zlib';
import { freeMemory } from '../../base/free-memory.ts';
import { countStreamed } from '../../system/garbage.ts';
import { compress } from './compression.ts';
import { limitGarbage } from './little-memory.ts';
import { ArchiveDamagedError, KeyMissingError, pagesOf, StorageRefusedError } from './store.ts';
import type { ObjectStore } from './store.ts';

export const KEY_CHARACTERS_MIN = 32;

const PLAIN = Buffer.from('QRT-ARC1\x00', 'latin1');
const ENCRYPTED = Buffer.from('QRT-ARC1\x01', 'latin1');
const KEY_ID_BYTES = 8;
const SALT_BYTES = 32;
const TAG_BYTES = 16;
const HEADER_BYTES = ENCRYPTED.length + KEY_ID_BYTES + SALT_BYTES;
const OUTPUT_BYTES_MAX = 8 * 1024 * 1024;
const OBJECT_BYTES_MAX = 256 * 1024 * 1024;

/** @param keys called for each object, so that keys can be rotated; the first one encrypts, and none means no encryption */
export function sealedStore(store: ObjectStore, keys: () => readonly Buffer[]): ObjectStore {
  const sealing: ObjectStore = {
    location: store.location,
    keyId: () => keys().map(idOf)[0]?.toString('hex'),
    keyIds: () => keys().map((key) => idOf(key).toString('hex')),
    list: (folder, after) => store.list(folder, after),
    pages: (prefix, after) => pagesOf(store, prefix, after),
    remove: (name) => store.remove(name),
    async put(name, bytes, isCompressible = true) {
      const [key] = keys();
      const compressed = await compress(bytes, isCompressible);
      const sealed = key ? encrypt(name, compressed, key) : Buffer.concat([PLAIN, compressed]);
      freeMemory(compressed);
      countStreamed(bytes.length);
      limitGarbage();
      await store.put(name, sealed).catch(async (error: unknown) => {
        // If the answer to an upload was lost, a bucket without overwrites refuses its repetition.
        const stored = error instanceof StorageRefusedError ? await sealing.get(name).catch(() => null) : null;
        if (stored?.equals(bytes) !== true) throw error;
      });
    },
    async get(name) {
      const sealed = await store.get(name);
      if (sealed === null) return null;
      const compressed = unseal(name, sealed, keys());
      const options = { maxOutputLength: OBJECT_BYTES_MAX, chunkSize: outputBytesOf(compressed) };
      const bytes = await promisify(gunzip)(compressed, options).catch((cause: unknown) => {
        throw new ArchiveDamagedError(name, 'its checksum does not match', { cause });
      });
      for (const used of [sealed, compressed]) freeMemory(used);
      countStreamed(bytes.length);
      limitGarbage();
      return bytes;
    },
  };
  return sealing;
}

/** gzip ends with the length of the content. With room for all of it, the pieces needn't be joined. It may be damaged, so it has a limit. */
function outputBytesOf(compressed: Buffer): number {
  const length = compressed.length < 4 ? 0 : compressed.readUInt32LE(compressed.length - 4);
  return Math.min(length, OUTPUT_BYTES_MAX) + constants.Z_MIN_CHUNK;
}

function idOf(key: Buffer): Buffer {
  return Buffer.from(hkdfSync('sha256', key, '', 'quorate archive key ID', KEY_ID_BYTES));
}

function keyAndNonce(key: Buffer, header: Buffer): readonly [Buffer, Buffer] {
  const derived = Buffer.from(hkdfSync('sha256', key, header, 'quorate archive object', 32 + 12));
  return [derived.subarray(0, 32), derived.subarray(32)];
}

function encrypt(name: string, bytes: Buffer, key: Buffer): Buffer {
  const header = Buffer.concat([ENCRYPTED, idOf(key), randomBytes(SALT_BYTES)]);
  const cipher = createCipheriv('aes-256-gcm', ...keyAndNonce(key, header)).setAAD(Buffer.from(name));
  return Buffer.concat([header, cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
}

function unseal(name: string, sealed: Buffer, keys: readonly Buffer[]): Buffer {
  const format = sealed.subarray(0, PLAIN.length);
  if (format.equals(PLAIN)) {
    // Otherwise, anyone who can write to the storage could forge objects.
    if (keys.length > 0) throw new Error(`${name} is not encrypted, but a key is set; remove the key, or use another prefix`);
    return sealed.subarray(PLAIN.length);
  }
  if (!format.equals(ENCRYPTED) || sealed.length < HEADER_BYTES + TAG_BYTES)
    throw new ArchiveDamagedError(name, 'unknown format');
  const id = sealed.subarray(ENCRYPTED.length, ENCRYPTED.length + KEY_ID_BYTES);
  const key = keys.find((candidate) => idOf(candidate).equals(id));
  if (!key) throw new KeyMissingError(name, id.toString('hex'));
  const decipher = createDecipheriv('aes-256-gcm', ...keyAndNonce(key, sealed.subarray(0, HEADER_BYTES)));
  decipher.setAAD(Buffer.from(name)).setAuthTag(sealed.subarray(-TAG_BYTES));
  try {
    return Buffer.concat([decipher.update(sealed.subarray(HEADER_BYTES, -TAG_BYTES)), decipher.final()]);
  } catch (cause) {
    throw new ArchiveDamagedError(name, 'it was changed after it was encrypted', { cause });
  }
}
