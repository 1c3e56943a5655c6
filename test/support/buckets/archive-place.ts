/** Where the tests keep an archive: in a folder or in memory, unless `make suite NAME=clouds` has named a bucket in ARCHIVE_BUCKET. */
import { createHash, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openBucket } from '../../../src/backup/archive/buckets/open.ts';
import { folderStore } from '../../../src/backup/archive/store.ts';
import type { ObjectStore } from '../../../src/backup/archive/store.ts';
import type { EmulatedBucket } from './emulator.ts';

export const ARCHIVE_BUCKET = JSON.parse(process.env['ARCHIVE_BUCKET'] ?? 'null') as EmulatedBucket | null;

function addressOf(bucket: EmulatedBucket, folder: string): string {
  return `${bucket.address}/${createHash('sha256').update(folder).digest('hex').slice(0, 16)}`;
}

/** The argument and the options of the `archive` commands. */
export function archiveWords(folder: string): readonly string[] {
  const bucket = ARCHIVE_BUCKET;
  return bucket ? [addressOf(bucket, folder), `--endpoint=${bucket.endpoint}`, `--credentials=${bucket.credentials}`] : [folder];
}

export function archiveStore(folder: string): ObjectStore {
  if (ARCHIVE_BUCKET === null) return folderStore(folder);
  const { endpoint, credentials } = ARCHIVE_BUCKET;
  const location = addressOf(ARCHIVE_BUCKET, folder);
  const secret = (name: string): string => (name in ARCHIVE_BUCKET.secret ? readFileSync(join(credentials, name), 'utf8') : '');
  let opened: Promise<ObjectStore | null> | undefined;
  const store = async (): Promise<ObjectStore> =>
    (await (opened ??= openBucket(location, { endpoint, region: '', secret, env: {} })))!;
  return {
    location,
    put: async (name, bytes) => (await store()).put(name, bytes),
    get: async (name) => (await store()).get(name),
    list: async (below, after) => (await store()).list(below, after),
    remove: async (name) => (await store()).remove(name),
  };
}

const mirrors = new WeakMap<object, ObjectStore>();

/** A store whose objects a test can also read and change in `files`. */
export function storeOfMap(files: Map<string, Buffer>): ObjectStore {
  if (ARCHIVE_BUCKET !== null) return mirrors.get(files) ?? mirrors.set(files, mirrorOf(files)).get(files)!;
  return {
    location: 'memory',
    put: async (name, bytes) => void files.set(name, Buffer.from(bytes)),
    get: async (name) => {
      const bytes = files.get(name);
      return bytes ? Buffer.from(bytes) : null;
    },
    list: async () => [...files.keys()],
    remove: async (name) => void files.delete(name),
  };
}

/** Each call is answered by the bucket, which first gets the changes that the test has made to `files`. */
function mirrorOf(files: Map<string, Buffer>): ObjectStore {
  const [bucket, stored] = [archiveStore(randomUUID()), new Map<string, Buffer>()];
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <Value>(call: () => Promise<Value>): Promise<Value> => (last = last.then(call, call));
  const upload = async (name: string, wanted: Buffer | undefined): Promise<void> => {
    const before = stored.get(name);
    if (wanted === undefined) {
      if (stored.delete(name)) await bucket.remove(name);
    } else if (before?.equals(wanted) !== true) await bucket.put(name, stored.set(name, Buffer.from(wanted)).get(name)!);
  };
  return {
    location: 'memory',
    put: (name, bytes) => {
      files.set(name, Buffer.from(bytes));
      return inTurn(() => upload(name, files.get(name)));
    },
    get: (name) => inTurn(() => upload(name, files.get(name)).then(() => bucket.get(name))),
    list: (folder, after) =>
      inTurn(async () => {
        for (const name of [...stored.keys()].filter((each) => !files.has(each))) await upload(name, undefined);
        for (const [name, bytes] of files) await upload(name, bytes);
        return bucket.list(folder, after);
      }),
    remove: (name) => {
      for (const map of [files, stored]) map.delete(name);
      return inTurn(() => bucket.remove(name));
    },
  };
}
