/**
 * A backup of several shards needs files of all of them. While it is kept, its hold lists these files, and no archiver deletes them:
 *
 *     <cluster ID>/holds/<backup ID>        the pieces of the backup, each with its snapshot and its log
 *     <cluster ID>/holds/<backup ID>.<n>    the blobs that it may need from the folder `content[n]`
 *
 * A hold never changes, and a restore needs neither summaries nor manifests of further shards with it.
 */
import * as z from 'zod';
import type { DeepReadonly } from '../../api/schema.ts';
import { jsonOrText } from '../../base/json.ts';
import { ArchiveDamagedError, putUnlessTaken } from './store.ts';
import type { ObjectStore } from './store.ts';
import { manifestSchema } from './timeline.ts';
import type { Manifest } from './timeline.ts';

const HOLD_NAME = /^([^/]+)\/holds\/(\d+-[0-9a-f]+)(\.\d+)?$/;

const holdSchema = z.object({
  timeMs: z.int(),
  epoch: z.int(),
  hasContentElsewhere: z.boolean(),
  pieces: z.array(
    z.object({
      shard: z.int(),
      folder: z.string(),
      slots: z.array(z.object({ first: z.int(), last: z.int() })),
      timeMs: z.int(),
      lastIndex: z.int().nullable(),
      source: z.object({
        backups: z.array(manifestSchema),
        segments: z.array(z.object({ after: z.int(), last: z.int(), throughMs: z.int(), hasObjects: z.boolean().optional() })),
        untilMs: z.int().nullable(),
        lastIndex: z.int().nullable(),
      }),
    }),
  ),
  content: z.array(z.object({ shard: z.int(), folder: z.string() })),
});
export type Hold = DeepReadonly<z.output<typeof holdSchema>>;

export type BackupName = Pick<Manifest, 'id'> & { readonly clusterId: string };

export interface NamedHold extends Hold, BackupName {}

/** In `content`, for a number that an interrupted attempt has used, in a bucket that refuses overwrites. */
const SKIPPED_LIST = { shard: -1, folder: '' } as const;

const holdName = ({ clusterId, id }: BackupName): string => `${clusterId}/holds/${id}`;

export class Holds {
  readonly #store: ObjectStore;
  readonly #names = new Set<string>();
  readonly #read = new Map<string, Hold>();

  constructor(store: ObjectStore) {
    this.#store = store;
  }

  /** As of the last listing, with our own changes since. */
  has(backup: BackupName): boolean {
    return this.#names.has(holdName(backup));
  }

  /** The backups that have a hold, or the remains of one. */
  get backups(): readonly BackupName[] {
    return [...this.#names].flatMap((name) => {
      const [, clusterId, id = ''] = HOLD_NAME.exec(name) ?? [];
      return clusterId === undefined ? [] : { clusterId, id };
    });
  }

  /** The end of the log that is held with this backup of shard 0. Null unless its hold was read. */
  endMsOf(backup: BackupName): number | null {
    const hold = this.#read.get(holdName(backup));
    return hold ? Math.max(hold.timeMs, hold.pieces[0]?.source.segments.at(-1)?.throughMs ?? 0) : null;
  }

  /** As of the last listing, with our own changes since. */
  names(): readonly string[] {
    return [...this.#names];
  }

  /** @param known those of `names` that the listing covers, from before it began */
  update(known: readonly string[], all: readonly string[]): void {
    const listed = new Set(all.filter((name) => HOLD_NAME.test(name)));
    for (const name of known) if (!listed.has(name)) this.#forget(name);
    for (const name of listed) this.#names.add(name);
  }

  /** Lists the storage. It fails if a hold is unreadable, because nobody may delete files then. */
  async current(clusterId: string): Promise<readonly NamedHold[]> {
    const prefix = `${clusterId}/holds/`;
    const known = this.names().filter((name) => name.startsWith(prefix));
    const listed = (await this.#store.list(prefix)).filter((name) => name.startsWith(prefix));
    this.update(known, listed);
    const holds: NamedHold[] = [];
    for (const name of listed) {
      const [, , id, list] = HOLD_NAME.exec(name) ?? [];
      if (id !== undefined && list === undefined) holds.push({ ...(await this.read({ clusterId, id })), clusterId, id });
    }
    return holds;
  }

  async read(backup: BackupName): Promise<Hold> {
    const name = holdName(backup);
    const hold = this.#read.get(name) ?? holdSchema.safeParse(jsonOrText(await this.#text(name, backup))).data;
    if (!hold) throw unreadable(backup, new ArchiveDamagedError(name, 'unknown format'));
    this.#read.set(name, hold);
    return hold;
  }

  async blobsIn(hold: NamedHold, folder: string): Promise<ReadonlySet<string>> {
    const at = hold.content.findIndex((each) => each.folder === folder);
    return new Set(at < 0 ? [] : (await this.#text(`${holdName(hold)}.${at}`, hold)).split('\n'));
  }

  /** @param blobsIn the blobs to hold in a folder of `hold.content` */
  async write(backup: BackupName, hold: Hold, blobsIn: (folder: string) => Promise<readonly string[]>): Promise<void> {
    const name = holdName(backup);
    const content: Hold['content'][number][] = [];
    for (const each of hold.content) {
      const list = (await blobsIn(each.folder)).join('\n');
      while (!(await this.#put(`${name}.${content.length}`, list))) content.push(SKIPPED_LIST);
      content.push(each);
    }
    // If another archiver was faster, its hold does the same.
    await this.#put(name, JSON.stringify({ ...hold, content }));
    await this.read(backup);
  }

  /** The hold itself goes first, so that none lacks its lists. */
  async remove(backup: BackupName): Promise<void> {
    const own = holdName(backup);
    for (const name of [...this.#names].filter((each) => each === own || each.startsWith(`${own}.`)).sort()) {
      await this.#store.remove(name);
      this.#forget(name);
    }
  }

  #forget(name: string): void {
    this.#names.delete(name);
    this.#read.delete(name);
  }

  async #put(name: string, text: string): Promise<boolean> {
    const isWritten = await putUnlessTaken(this.#store, name, Buffer.from(text));
    this.#names.add(name);
    return isWritten;
  }

  async #text(name: string, backup: BackupName): Promise<string> {
    const bytes = await this.#store.get(name).catch((error: unknown) => {
      throw error instanceof ArchiveDamagedError ? unreadable(backup, error) : error;
    });
    if (bytes === null) throw unreadable(backup, new ArchiveDamagedError(name, 'it is missing'));
    return bytes.toString();
  }
}

function unreadable({ id }: BackupName, cause: ArchiveDamagedError): Error {
  return new Error(`${cause.message}; nothing expires until you release the kept backup ${id}`, { cause });
}
