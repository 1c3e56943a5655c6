/**
 * The objects of an archive. Each timeline has a folder `<cluster ID>/<generation>`, so a restored or recovered cluster never writes
 * into the archive that it came from:
 *
 *     snapshots/<time>-<random>.<part>    a saved snapshot, in parts
 *     backups/<time>-<random>             its manifest
 *     log/<time>-<after>-<last>           entries of the log
 *     log/….objects                       entries that may refer to chunks
 *     chunks/…                            the content of objects (archived-chunks.ts)
 *     complete/<time>-<after>-<last>      empty; the archive has all chunks that these entries refer to
 *     unused/<time>-<random>              the chunks that neither this backup nor the log after it needs
 *     used/<time>-<random>                the blobs of this backup, in case it is kept without the log after it
 *     checked/<time>-<random>             the result of the last check of this kept backup (kept-scrubber.ts)
 *     ….damaged                           marks an object that failed verification
 *
 * With several shards, that is shard 0. The others are in its cluster's folder:
 *
 *     <cluster ID>/shards/                an archive of the same form, with the cluster IDs of the shards
 *     <cluster ID>/summaries/<ID>         what the archive has of the shard with this cluster ID (shard-summary.ts)
 *     <cluster ID>/holds/                 the files of all shards that kept backups need (holds.ts)
 */
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { freeMemory } from '../../base/free-memory.ts';
import { jsonOrText } from '../../base/json.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { ArchivedChunks, parseChunkName } from './archived-chunks.ts';
import { Holds } from './holds.ts';
import type { NamedHold } from './holds.ts';
import { summarySchema } from './shard-summary.ts';
import type { Summary } from './shard-summary.ts';
import { ArchiveDamagedError, KeyMissingError, substore } from './store.ts';
import type { ObjectStore } from './store.ts';
import { checkSchema, expiredIn, folderOf, isKept, manifestSchema } from './timeline.ts';
import type { Check, Manifest, Span, Timeline } from './timeline.ts';

const PART_BYTES = 4 * 1024 * 1024;
/** They are compressed and uploaded while the next one arrives. */
const PARTS_WRITING_MAX = 3;
/** Parts without a manifest may belong to a backup that another archiver is still writing. */
const ORPHAN_AGE_MS = 24 * 3_600_000;
const CALLS_RUNNING_MAX = 8;
const DAMAGED = '.damaged';
const OBJECTS = '.objects';
const OBJECT_NAME =
  /^([^/]+\/\d+-[0-9a-f]{16})\/(snapshots|backups|log|complete|unused|used|checked)\/(\d+)-([0-9a-f]+)(?:[-.](\d+))?(?:\.objects)?(?:\.damaged)?$/;

export interface ArchivedEntry {
  readonly timeMs: number;
  /** Of the member, after it applied the entry. */
  readonly stateHash: string;
  /** Empty if the entry is not a command. */
  readonly payload: Buffer;
}

/** What the name of a backup says without its key. */
export interface LockedBackup {
  readonly folder: string;
  readonly startedAtMs: number;
  readonly error: KeyMissingError;
}

export type SnapshotName = Pick<Manifest, 'id' | 'clusterId' | 'generation'>;

export const segmentName = (folder: string, { throughMs, after, last, hasObjects }: Span): string =>
  `${folder}/log/${throughMs}-${after}-${last}${hasObjects === true ? OBJECTS : ''}`;
const completeName = (folder: string, { throughMs, after, last }: Span): string =>
  `${folder}/complete/${throughMs}-${after}-${last}`;
const unusedName = (backup: SnapshotName): string => `${folderOf(backup)}/unused/${backup.id}`;
const usedName = (backup: SnapshotName): string => `${folderOf(backup)}/used/${backup.id}`;
const checkName = (backup: SnapshotName): string => `${folderOf(backup)}/checked/${backup.id}`;
export const manifestName = (backup: SnapshotName): string => `${folderOf(backup)}/backups/${backup.id}`;
const partPrefix = (backup: SnapshotName): string => `${folderOf(backup)}/snapshots/${backup.id}.`;
export const partName = (backup: SnapshotName, part: number): string => `${partPrefix(backup)}${part}`;
const partNames = (backup: Manifest): readonly string[] =>
  Array.from({ length: backup.parts }, (_, part) => partName(backup, part));

/** The snapshots and segments that these holds list. */
function heldNames(holds: readonly NamedHold[]): ReadonlySet<string> {
  const namesOf = ({ folder, source }: NamedHold['pieces'][number]): readonly string[] => [
    ...source.backups.flatMap(partNames),
    ...source.segments.map((span) => segmentName(folder, span)),
  ];
  return new Set(holds.flatMap(({ pieces }) => pieces.flatMap(namesOf)));
}

const holdsContentIn = ({ content }: NamedHold, folder: string): boolean => content.some((each) => each.folder === folder);

/** Each part has memory of its own. */
async function* partsOf(file: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, undefined> {
  let [part, end] = [Buffer.allocUnsafeSlow(PART_BYTES), 0];
  for await (const chunk of file) {
    for (let at = 0; at < chunk.length;) {
      const copied = chunk.copy(part, end, at);
      at += copied;
      end += copied;
      if (end < PART_BYTES) continue;
      yield part;
      [part, end] = [Buffer.allocUnsafeSlow(PART_BYTES), 0];
    }
  }
  if (end > 0) yield part.subarray(0, end);
}

export class Archive {
  readonly chunks: ArchivedChunks;
  readonly holds: Holds;
  /** For further shards: the cluster ID of shard 0. */
  readonly #parentId: string | null;
  readonly #store: ObjectStore;
  readonly #names = new Set<string>();
  readonly #manifests = new Map<string, Manifest>();
  readonly #checks = new Map<string, Check>();
  /** By folder: the backups that it had when its unused chunks were last deleted. */
  readonly #sweptBackups = new Map<string, readonly string[]>();
  /** The IDs of the backups whose holds list a snapshot or a segment that the last listing lacked. */
  readonly #incomplete = new Set<string>();
  #timelines: readonly Timeline[] | null = null;

  constructor(store: ObjectStore, parent?: { readonly holds: Holds; readonly clusterId: string }) {
    this.#store = store;
    this.holds = parent?.holds ?? new Holds(store);
    this.#parentId = parent?.clusterId ?? null;
    this.chunks = new ArchivedChunks(store);
  }

  get location(): string {
    return this.#store.location;
  }

  /** As of the last `refresh`, with our own changes since. */
  get timelines(): readonly Timeline[] {
    return (this.#timelines ??= this.#findTimelines());
  }

  timeline(folder: string): Timeline {
    return this.timelines.find((timeline) => timeline.folder === folder) ?? { folder, backups: [], segments: [] };
  }

  /**
   * Lists the storage.
   *
   * @param clusterId ignore other clusters, whose keys we may not have
   * @param skip receives the backups whose keys are missing. Without it, they are an error, so that `prune` never deletes them
   */
  async refresh(clusterId?: string, skip?: (backup: LockedBackup) => void): Promise<void> {
    const [known, knownChunks, knownHolds] = [[...this.#names], this.chunks.names(), this.holds.names()];
    const prefix = clusterId === undefined ? '' : `${clusterId}/`;
    const all = (await this.#store.list(prefix)).filter((name) => name.startsWith(prefix));
    this.chunks.update(knownChunks, new Set(all));
    if (this.#parentId === null) this.holds.update(knownHolds, all);
    const listed = new Set(all.filter((name) => OBJECT_NAME.test(name)));
    const manifests = [...listed].filter((name) => name.includes('/backups/') && !name.endsWith(DAMAGED));
    await mapConcurrently(manifests, CALLS_RUNNING_MAX, async (name) => {
      await this.#readManifest(name).catch((error: unknown) => {
        if (!skip || !(error instanceof KeyMissingError)) throw error;
        const [, folder = '', , time] = OBJECT_NAME.exec(name) ?? [];
        skip({ folder, startedAtMs: Number(time), error });
      });
    });
    const checks = [...listed].filter((name) => name.includes('/checked/') && !this.#checks.has(name));
    await mapConcurrently(checks, CALLS_RUNNING_MAX, (name) => this.#readCheck(name));
    for (const name of known) if (!listed.has(name)) this.#names.delete(name);
    for (const name of listed) this.#names.add(name);
    this.#timelines = null;
    if (this.#parentId === null && clusterId !== undefined) await this.#checkHolds(clusterId, all);
  }

  /** As of the last `refresh` of its cluster. */
  lacksHeldFiles({ id }: Manifest): boolean {
    return this.#incomplete.has(id);
  }

  async #checkHolds(clusterId: string, all: readonly string[]): Promise<void> {
    const ids = new Set(this.holds.backups.filter((each) => each.clusterId === clusterId).map(({ id }) => id));
    if (ids.size === 0) return;
    const listed = new Set(all);
    const isListed = (name: string): boolean => listed.has(name) || listed.has(`${clusterId}/shards/${name}`);
    for (const id of ids) {
      // `prune` reports a hold that is unreadable.
      const hold = await this.holds.read({ clusterId, id }).catch(() => null);
      if (!hold) continue;
      if ([...heldNames([{ ...hold, clusterId, id }])].every(isListed)) this.#incomplete.delete(id);
      else this.#incomplete.add(id);
    }
  }

  /** The same archive, as a new process would find it. */
  reopened(): Archive {
    return new Archive(this.#store);
  }

  /** Adds the segments that were written since the last listing. Their names begin with a time. */
  async refreshLog(folder: string): Promise<void> {
    const last = this.timeline(folder).segments.at(-1);
    const names = await this.#store.list(`${folder}/log/`, last && `${folder}/log/${last.throughMs}`);
    const added = names.filter((name) => OBJECT_NAME.test(name) && !this.#names.has(name));
    for (const name of added) this.#names.add(name);
    if (added.length > 0) this.#timelines = null;
  }

  /** The archive of the further shards of a cluster. */
  shardsOf(clusterId: string): Archive {
    return new Archive(substore(this.#store, `${clusterId}/shards/`), { holds: this.holds, clusterId });
  }

  /** Null if it is missing or damaged. Its archiver then writes a new one, which begins with its newest backup. */
  async readSummary(clusterId: string, shardId: string): Promise<Summary | null> {
    try {
      return summarySchema.parse(JSON.parse((await this.read(`${clusterId}/summaries/${shardId}`)).toString()));
    } catch (error) {
      if (error instanceof ArchiveDamagedError) return null;
      throw error;
    }
  }

  /** Empty if the cluster has never had several shards. A new shard is archived before it joins, and may never do so. */
  async readSummaries(clusterId: string): Promise<readonly Summary[]> {
    const ids = (await substore(this.#store, `${clusterId}/summaries/`).list()).toSorted();
    const read = await mapConcurrently(ids, CALLS_RUNNING_MAX, (id) => this.readSummary(clusterId, id));
    const summaries = read.filter((summary) => summary !== null);
    const hasJoined = ({ number, histories }: Summary): boolean =>
      number === 0 || histories.some(({ holdings }) => holdings.length > 0);
    return summaries.some(hasJoined) ? summaries : [];
  }

  async writeSummary(clusterId: string, summary: Summary): Promise<void> {
    await this.#store.put(`${clusterId}/summaries/${summary.clusterId}`, Buffer.from(JSON.stringify(summary)));
  }

  /**
   * Deletes all of a shard that no longer exists, and returns false if kept backups still need a part of it. Its summary stops offering
   * times first, and goes last, so this can be repeated.
   */
  async removeShard(clusterId: string, summary: Summary): Promise<boolean> {
    await this.writeSummary(clusterId, { ...summary, histories: [] });
    if (!(await this.#removeUnheld(clusterId, `${summary.clusterId}/`))) return false;
    await this.#store.remove(`${clusterId}/summaries/${summary.clusterId}`);
    return true;
  }

  /** The same for all further shards of a cluster. The summaries go first, so that no time is offered without its files. */
  async removeShards(clusterId: string): Promise<void> {
    const summaries = substore(this.#store, `${clusterId}/summaries/`);
    await mapConcurrently(await summaries.list(), CALLS_RUNNING_MAX, (name) => summaries.remove(name));
    await this.#removeUnheld(clusterId, '');
  }

  /** Returns true if nothing is left. @param below a folder in the archive of the further shards */
  async #removeUnheld(clusterId: string, below: string): Promise<boolean> {
    const files = substore(this.#store, `${clusterId}/shards/`);
    const remove = (names: readonly string[]): Promise<unknown> =>
      mapConcurrently(names, CALLS_RUNNING_MAX, (name) => files.remove(name));
    const isManifest = (name: string): boolean => name.includes('/backups/');
    const all = await files.list(below);
    await remove(all.filter(isManifest));
    const holds = await this.holds.current(clusterId);
    const held = heldNames(holds);
    const others = all.filter((name) => !isManifest(name));
    let unheld: readonly string[] = others.filter((name) => !held.has(name));
    for (const folder of new Set(unheld.flatMap((name) => parseChunkName(name)?.folder ?? [])))
      unheld = await this.#withoutHeldChunks(unheld, folder, holds);
    await remove(unheld);
    return unheld.length === others.length;
  }

  async #withoutHeldChunks(names: readonly string[], folder: string, holds: readonly NamedHold[]): Promise<readonly string[]> {
    let unheld = names;
    for (const hold of holds.filter((each) => holdsContentIn(each, folder))) {
      if (unheld.length === 0) break;
      const blobs = await this.holds.blobsIn(hold, folder);
      unheld = unheld.filter((name) => !name.startsWith(`${folder}/`) || !blobs.has(parseChunkName(name)?.blob ?? ''));
    }
    return unheld;
  }

  /** The archived blobs that this backup or the log after it may need. */
  async blobsFrom(backup: Manifest): Promise<readonly string[]> {
    const folder = folderOf(backup);
    const unused = await this.#readList(unusedName(backup));
    const needed = this.chunks.names(`${folder}/`).filter((name) => unused?.has(name.slice(folder.length)) !== true);
    return [...new Set(needed.flatMap((name) => parseChunkName(name)?.blob ?? []))];
  }

  async read(name: string): Promise<Buffer> {
    const bytes = await this.#store.get(name);
    if (bytes === null) throw new ArchiveDamagedError(name, 'it is missing');
    return bytes;
  }

  async writeSegment(folder: string, span: Span, entries: readonly ArchivedEntry[]): Promise<void> {
    const writer = new ByteWriter();
    for (const { timeMs, stateHash, payload } of entries) writer.uint53(timeMs).text(stateHash).bytes(payload);
    await this.#put(segmentName(folder, span), writer.view());
  }

  /** @throws MalformedBytesError */
  async readSegment(folder: string, span: Span): Promise<readonly ArchivedEntry[]> {
    const reader = new ByteReader(await this.read(segmentName(folder, span)));
    const entries: ArchivedEntry[] = [];
    for (let index = span.after; index < span.last; index += 1)
      entries.push({ timeMs: reader.uint53(), stateHash: reader.text(), payload: reader.bytes() });
    reader.end();
    return entries;
  }

  async writeSnapshot(name: SnapshotName, file: AsyncIterable<Buffer>): Promise<Pick<Manifest, 'parts' | 'bytes'>> {
    const size = { parts: 0, bytes: 0 };
    const writes: Promise<void>[] = [];
    try {
      for await (const part of partsOf(file)) {
        size.bytes += part.length;
        const write = this.#put(partName(name, size.parts++), part).then(() => freeMemory(part));
        // A failure is reported in its turn.
        write.catch(() => undefined);
        if (writes.push(write) === PARTS_WRITING_MAX) await writes.shift();
      }
      await Promise.all(writes);
    } finally {
      // No part may appear after `discardSnapshot`.
      await Promise.allSettled(writes);
    }
    return size;
  }

  /** Removes the parts of a snapshot that has not become a backup. */
  async discardSnapshot(name: SnapshotName): Promise<void> {
    const prefix = partPrefix(name);
    for (const part of [...this.#names].filter((each) => each.startsWith(prefix))) await this.#remove(part);
  }

  async writeManifest(manifest: Manifest): Promise<void> {
    const name = manifestName(manifest);
    await this.#put(name, Buffer.from(JSON.stringify(manifest)));
    if (!(await this.#readManifest(name))) throw new ArchiveDamagedError(name, 'it cannot be read back');
  }

  /** Records that the archive has all chunks from a backup, which ends at `span.after`, through `span.last`. */
  async markComplete(folder: string, span: Span): Promise<void> {
    const { complete = [] } = this.timeline(folder);
    if (complete.some(({ after, last }) => after <= span.last && span.last <= last)) return;
    await this.#put(completeName(folder, span), Buffer.alloc(0));
    for (const earlier of complete) if (earlier.after === span.after) await this.#remove(completeName(folder, earlier));
  }

  /** @param chunks names of chunks that were archived before the backup began, and that it doesn't need */
  async writeUnused(backup: SnapshotName, chunks: readonly string[]): Promise<void> {
    const { length } = folderOf(backup);
    if (chunks.length > 0) await this.#put(unusedName(backup), Buffer.from(chunks.map((name) => name.slice(length)).join('\n')));
  }

  /** Returns the number of blobs. */
  async writeUsed(backup: SnapshotName, pages: Iterable<readonly { readonly id: string }[]>): Promise<number> {
    const lines: Buffer[] = [];
    let count = 0;
    for (const page of pages) {
      lines.push(Buffer.from(page.map(({ id }) => `${id}\n`).join('')));
      count += page.length;
    }
    if (count > 0) await this.#put(usedName(backup), Buffer.concat(lines));
    return count;
  }

  checkOf(backup: SnapshotName): Check | undefined {
    return this.#checks.get(checkName(backup));
  }

  /** Does nothing if the backup has expired meanwhile. */
  async writeCheck(backup: SnapshotName, check: Check): Promise<void> {
    if (!this.#names.has(manifestName(backup))) return;
    // First, so that a write that fails doesn't make the check due again at once.
    this.#checks.set(checkName(backup), check);
    await this.#put(checkName(backup), Buffer.from(JSON.stringify(check)));
  }

  /** Without a readable result, the backup is just checked again. */
  async #readCheck(name: string): Promise<void> {
    try {
      const check = checkSchema.safeParse(jsonOrText((await this.read(name)).toString())).data;
      if (check) this.#checks.set(name, check);
    } catch (error) {
      if (!(error instanceof ArchiveDamagedError || error instanceof KeyMissingError)) throw error;
    }
  }

  /** Whether the backup is exempt from retention, with all that it needs. */
  keeps(backup: Manifest): boolean {
    return isKept(backup) && (!backup.whole || this.holds.has(backup));
  }

  /** Marks the backup of a request as kept, or releases it. One of several shards is only marked if it has a hold (keep.ts). */
  async setKept(uid: string, keep: boolean): Promise<void> {
    for (const backup of this.timelines.flatMap(({ backups }) => backups)) {
      if (keep && backup.whole && !this.holds.has(backup)) continue;
      if (!backup.requests.some((request) => request.uid === uid && (request.keep === true) !== keep)) continue;
      await this.writeManifest({
        ...backup,
        requests: backup.requests.map((request) => (request.uid === uid ? { ...request, keep } : request)),
      });
    }
  }

  /** From now on, the segment or manifest counts as missing. It is kept as evidence until it expires. */
  async markDamaged(name: string, reason: string): Promise<void> {
    await this.#put(name + DAMAGED, Buffer.from(reason));
  }

  /**
   * Deletes what no restore to `startMs` or later needs. Manifests go first, so an interruption leaves no incomplete backup.
   * @param current the timeline that is being written; it may be that of a cluster that has replaced this one
   * @param toKeep requests whose backups count as kept, although their manifests don't say so yet
   */
  async prune(current: Timeline, startMs: number, toKeep: readonly string[] = []): Promise<void> {
    const [currentFolder, isBackedUp] = [current.folder, current.backups.length > 0];
    const stays = (backup: Manifest): boolean =>
      isKept(backup) || ((!backup.whole || this.holds.has(backup)) && backup.requests.some(({ uid }) => toKeep.includes(uid)));
    const plans = this.timelines.map((timeline) => {
      const expired = expiredIn(timeline, startMs, isBackedUp && timeline.folder !== currentFolder);
      return { timeline, expired, removed: expired.backups.filter((backup) => !stays(backup)) };
    });
    for (const backup of plans.flatMap(({ removed }) => removed)) await this.#remove(manifestName(backup));
    await this.releaseHolds(toKeep);
    const holds: NamedHold[] = [];
    for (const clusterId of this.#clusterIds) holds.push(...(await this.holds.current(clusterId)));
    const held = heldNames(holds);
    const needed = new Set(held);
    for (const { timeline, expired, removed } of plans) {
      const { folder, complete = [] } = timeline;
      const namesOf = (backups: readonly Manifest[], segments: readonly Span[]): readonly string[] => [
        ...backups.flatMap(partNames),
        ...[unusedName, usedName, checkName].flatMap((nameOf) => backups.map(nameOf)).filter((name) => this.#names.has(name)),
        ...segments.map((span) => segmentName(folder, span)),
      ];
      for (const name of [...timeline.backups.map(manifestName), ...namesOf(timeline.backups, timeline.segments)])
        needed.add(name);
      for (const name of namesOf(removed, expired.segments)) if (!held.has(name)) await this.#remove(name);
      const backups = timeline.backups.filter((backup) => !expired.backups.includes(backup));
      for (const span of complete) {
        if (backups.some(({ index }) => index <= span.last)) needed.add(completeName(folder, span));
        else await this.#remove(completeName(folder, span));
      }
      await this.#removeUnusedChunks(folder, backups, expired.backups.filter(stays), holds);
    }
    if (!isBackedUp) return;
    const inUse = new Set([
      ...this.timelines.filter((each) => each.backups.length + each.segments.length > 0).map(({ folder }) => folder),
      ...holds.flatMap(({ content }) => content.map(({ folder }) => folder)),
    ]);
    await this.#removeChunks(this.chunks.names().filter((name) => !inUse.has(parseChunkName(name)?.folder ?? currentFolder)));
    const isOrphan = (name: string): boolean =>
      !needed.has(name) && Number(OBJECT_NAME.exec(name)?.[3]) < startMs - ORPHAN_AGE_MS;
    for (const name of [...this.#names].filter(isOrphan).sort()) await this.#remove(name);
  }

  /** Removes the holds of backups that are released or gone. A hold stays if its manifest cannot be read. */
  async releaseHolds(toKeep: readonly string[]): Promise<void> {
    if (this.#parentId !== null) return;
    const manifests = [...this.#names].filter((name) => name.includes('/backups/'));
    for (const backup of this.holds.backups) {
      const name = manifests.find((each) => each.startsWith(`${backup.clusterId}/`) && each.endsWith(`/backups/${backup.id}`));
      const manifest = name === undefined ? undefined : this.#manifests.get(name);
      const isWanted = manifest
        ? isKept(manifest) || manifest.requests.some(({ uid }) => toKeep.includes(uid))
        : name !== undefined;
      if (!isWanted) await this.holds.remove(backup);
    }
  }

  /** The clusters whose holds apply to the listed files. */
  get #clusterIds(): ReadonlySet<string> {
    if (this.#parentId !== null) return new Set([this.#parentId]);
    return new Set([...this.#names, ...this.chunks.names()].map((name) => name.slice(0, name.indexOf('/'))));
  }

  /**
   * Removes the chunks that every backup lists as unused. A deleted blob is never stored again, so the list of the oldest backup would be
   * enough, but a hostile member could forge that backup.
   * @param kept have expired, so they only need their own chunks
   */
  async #removeUnusedChunks(
    folder: string,
    backups: readonly Manifest[],
    kept: readonly Manifest[],
    holds: readonly NamedHold[],
  ): Promise<void> {
    const held = holds.filter((hold) => holdsContentIn(hold, folder));
    const ids = new Set([
      ...backups.map(({ id }) => id),
      ...kept.map(({ id }) => `kept ${id}`),
      ...held.map(({ id }) => `held ${id}`),
    ]);
    // A new backup can't make more chunks removable; only an expired one can.
    if (ids.size === 0 || this.#sweptBackups.get(folder)?.every((id) => ids.has(id)) === true) return;
    let unused = this.chunks.names(`${folder}/`);
    for (const backup of [...backups, ...kept]) {
      if (unused.length === 0) break;
      const used = kept.includes(backup)
        ? backup.blobs === 0
          ? new Set<string>()
          : await this.#readList(usedName(backup))
        : null;
      const listed = used ? null : await this.#readList(unusedName(backup));
      unused = unused.filter((name) =>
        used ? !used.has(parseChunkName(name)?.blob ?? '') : listed?.has(name.slice(folder.length)),
      );
    }
    await this.#removeChunks(await this.#withoutHeldChunks(unused, folder, held));
    this.#sweptBackups.set(folder, [...ids]);
  }

  /** Null if it is missing or damaged. The chunks in question then stay until the backup is deleted. */
  async #readList(name: string): Promise<ReadonlySet<string> | null> {
    try {
      return this.#names.has(name) ? new Set((await this.read(name)).toString().split('\n')) : null;
    } catch (error) {
      if (error instanceof ArchiveDamagedError) return null;
      throw error;
    }
  }

  async #removeChunks(names: readonly string[]): Promise<void> {
    await mapConcurrently(names, CALLS_RUNNING_MAX, (name) => this.chunks.remove(name));
  }

  /** Returns false if it is damaged. Then only this backup is lost. */
  async #readManifest(name: string): Promise<boolean> {
    try {
      this.#manifests.set(name, manifestSchema.parse(JSON.parse((await this.read(name)).toString())));
    } catch (error) {
      if (!(error instanceof ArchiveDamagedError)) throw error;
      this.#manifests.delete(name);
    }
    this.#timelines = null;
    return this.#manifests.has(name);
  }

  async #put(name: string, bytes: Buffer): Promise<void> {
    await this.#store.put(name, bytes);
    this.#names.add(name);
    this.#timelines = null;
  }

  async #remove(name: string): Promise<void> {
    await this.#store.remove(name);
    this.#names.delete(name);
    this.#manifests.delete(name);
    this.#checks.delete(name);
    this.#timelines = null;
  }

  #findTimelines(): readonly Timeline[] {
    const timelines = new Map<string, { folder: string; backups: Manifest[]; segments: Span[]; complete: Span[] }>();
    for (const name of this.#names) {
      if (name.endsWith(DAMAGED) || this.#names.has(name + DAMAGED)) continue;
      const [, folder = '', kind, time, after, last] = OBJECT_NAME.exec(name) ?? [];
      const timeline = timelines.get(folder) ?? { folder, backups: [], segments: [], complete: [] };
      timelines.set(folder, timeline);
      const span = { after: Number(after), last: Number(last), throughMs: Number(time) };
      if (kind === 'log') timeline.segments.push(name.endsWith(OBJECTS) ? { ...span, hasObjects: true } : span);
      if (kind === 'complete') timeline.complete.push(span);
      const manifest = this.#manifests.get(name);
      if (manifest && partNames(manifest).every((part) => this.#names.has(part))) timeline.backups.push(manifest);
    }
    for (const { backups, segments } of timelines.values()) {
      backups.sort((left, right) => left.index - right.index || left.timeMs - right.timeMs);
      segments.sort((left, right) => left.after - right.after || left.throughMs - right.throughMs);
    }
    return [...timelines.values()];
  }
}
