/**
 * The objects of an archive. Each timeline has a folder `<cluster ID>/<generation>`, so a restored or recovered cluster never writes
 * into the archive that it came from:
 *
 *     snapshots/<time>-<random>.<part>    a saved snapshot, in parts (archived-snapshots.ts)
 *     backups/<time>-<random>             its manifest
 *     points/<time>-<random>              the manifest of a backup without a snapshot. Releases up to 0.6.0 ignore this folder
 *     log/<time>-<after>-<last>           entries of the log
 *     log/….objects                       entries that may refer to chunks
 *     chunks/…                            the content of objects (archived-chunks.ts)
 *     complete/<time>-<after>-<last>      empty; the archive has all chunks that these entries refer to
 *     unused/<time>-<random>              the chunks that neither this backup nor the log after it needs
 *     used/<time>-<random>                the blobs of this backup, in case it is kept without the log after it
 *     checked/<time>-<random>.<n>         the results of the checks of this kept backup (kept-scrubber.ts)
 *     revised/<time>-<random>.<n>         its manifest after it was kept or released, if the bucket refuses overwrites
 *     ….damaged                           marks an object that failed verification
 *
 * Of files with a number, the highest counts. Beside the clusters' folders, `origins/` records where each cluster came from (origins.ts),
 * and `successors/` which ones it has replaced (replaced-clusters.ts).
 *
 * With several shards, that is shard 0. The others are in its cluster's folder:
 *
 *     <cluster ID>/shards/                an archive of the same form, with the cluster IDs of the shards
 *     <cluster ID>/summaries/             what the archive has of each shard (archived-summaries.ts)
 *     <cluster ID>/holds/                 the files of all shards that kept backups need (holds.ts)
 */
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { jsonOrText } from '../../base/json.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { ArchivedChunks, namesWhere, parseChunkName } from './archived-chunks.ts';
import { ArchivedSnapshots } from './archived-snapshots.ts';
import { ArchivedSummaries } from './archived-summaries.ts';
import { Holds } from './holds.ts';
import type { NamedHold } from './holds.ts';
import { LongWork } from './long-work.ts';
import { Origins } from './origins.ts';
import type { Summary } from './shard-summary.ts';
import { ArchiveDamagedError, KeyMissingError, PAGE_NAMES, putUnlessTaken, substore, unlessRefused } from './store.ts';
import type { ObjectStore } from './store.ts';
import {
  allBackupsOf,
  baseOf,
  byAge,
  checkSchema,
  expiredIn,
  folderOf,
  isKept,
  manifestSchema,
  restorablePoints,
} from './timeline.ts';
import type { Check, Manifest, Span, Timeline } from './timeline.ts';

/** Files without a manifest may belong to a backup that another archiver is still writing. */
const ORPHAN_AGE_MS = 24 * 3_600_000;
/** Two archivers only run at once until the new one has a verified backup. */
const OVERLAP_MS_MAX = 3_600_000;
const CALLS_RUNNING_MAX = 8;
/** How many pages of a timeline's chunks each periodic listing checks. */
export const CHUNK_PAGES_MAX = 20;
/** While a bucket refuses to delete a backup, the parts of its successor are listed again this often. */
const SUCCESSOR_CHECK_MS = 3_600_000;
const DAMAGED = '.damaged';
const OBJECTS = '.objects';
const OBJECT_NAME =
  /^([^/]+\/\d+-[0-9a-f]{16})\/(backups|points|log|complete|unused|used|checked|revised)\/(\d+)-([0-9a-f]+)(?:[-.](\d+))?(?:\.objects)?(?:\.damaged)?$/;
const MANIFEST_NAME = /\/(?:backups|points)\/[^/.]+$/;
const SKIPPED_FOLDER = /^[^/]+\/(?:revisions|(?:shards\/[^/]+\/)?\d+-[0-9a-f]{16}\/chunks)\//;
/** Up to release 0.6.0, a check has no number. */
const NUMBERED_NAME = /^(.+\/(?:checked|revised)\/[^./]+)(?:\.(\d+))?$/;
const OWN_CHUNKS = /^([^/]+\/[^/]+)\/chunks\/$/;
const PART_PREFIX = /^([^/]+\/[^/]+)\/snapshots\/((\d+)-[0-9a-f]+)\.$/;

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
const revisionName = (backup: SnapshotName): string => `${folderOf(backup)}/revised/${backup.id}`;
export const manifestName = (backup: SnapshotName & Pick<Manifest, 'point'>): string =>
  `${folderOf(backup)}/${backup.point ? 'points' : 'backups'}/${backup.id}`;
const partPrefix = (backup: SnapshotName): string => `${folderOf(backup)}/snapshots/${backup.id}.`;
export const partName = (backup: SnapshotName, part: number): string => `${partPrefix(backup)}${part}`;

/** The segments that these holds list, and the prefixes of their snapshots. */
function heldNames(holds: readonly NamedHold[]): ReadonlySet<string> {
  const namesOf = ({ folder, source }: NamedHold['pieces'][number]): readonly string[] => [
    ...source.backups.map(partPrefix),
    ...source.segments.map((span) => segmentName(folder, span)),
  ];
  return new Set(holds.flatMap(({ pieces }) => pieces.flatMap(namesOf)));
}

/** For each file that has numbers: the highest one. */
function highestNumbers(names: Iterable<string>): ReadonlyMap<string, { readonly name: string; readonly number: number }> {
  const highest = new Map<string, { readonly name: string; readonly number: number }>();
  for (const name of names) {
    const [, stem, number = 0] = NUMBERED_NAME.exec(name) ?? [];
    if (stem !== undefined && Number(number) >= (highest.get(stem)?.number ?? 0))
      highest.set(stem, { name, number: Number(number) });
  }
  return highest;
}

/** A timeline while its files are being sorted in. */
type Found = Record<'backups' | 'points', Manifest[]> & Record<'segments' | 'complete', Span[]> & Pick<Timeline, 'folder'>;

const nothingIn = (folder: string): Found => ({ folder, backups: [], points: [], segments: [], complete: [] });

const isEmpty = ([first]: Iterable<string>): boolean => first === undefined;

const holdsContentIn = ({ content }: NamedHold, folder: string): boolean => content.some((each) => each.folder === folder);

export function encodeSegment(entries: readonly ArchivedEntry[]): Buffer {
  const writer = new ByteWriter();
  for (const { timeMs, stateHash, payload } of entries) writer.uint53(timeMs).text(stateHash).bytes(payload);
  return writer.view();
}

export class Archive {
  readonly chunks: ArchivedChunks;
  readonly holds: Holds;
  readonly origins: Origins;
  /** For empty objects outside the clusters' folders. */
  readonly marks: Pick<ObjectStore, 'list' | 'put'>;
  /** Shared by all views of the same archive. */
  readonly work: LongWork;
  /** For further shards: the cluster ID of shard 0. */
  readonly #parentId: string | null;
  readonly #store: ObjectStore;
  readonly #snapshots: ArchivedSnapshots;
  /** Those that this process has given up, but could not remove yet. */
  readonly #discarded = new Set<string>();
  readonly #summaries = new Map<string, ArchivedSummaries>();
  readonly #names = new Set<string>();
  readonly #manifests = new Map<string, Manifest>();
  readonly #checks = new Map<string, Check>();
  /** By folder: the backups that it had when its unused chunks were last deleted. */
  readonly #sweptBackups = new Map<string, readonly string[]>();
  /** The IDs of the backups whose holds list a snapshot or a segment that the last listing lacked. */
  readonly #incomplete = new Set<string>();
  /** By folder: the backup whose parts were all listed before others were deleted in its favour. */
  readonly #successors = new Map<string, { readonly id: string; readonly atMs: number }>();
  #timelines: readonly Timeline[] | null = null;

  constructor(store: ObjectStore, work = new LongWork(), parent?: { readonly holds: Holds; readonly clusterId: string }) {
    this.#store = this.marks = store;
    this.work = work;
    this.#snapshots = new ArchivedSnapshots(store, work);
    this.holds = parent?.holds ?? new Holds(store);
    this.#parentId = parent?.clusterId ?? null;
    this.origins = new Origins(store);
    this.chunks = new ArchivedChunks(store);
  }

  get location(): string {
    return this.#store.location;
  }

  /** Changes with the keys that can decrypt it. */
  get keyIds(): string {
    return this.#store.keyIds?.().join() ?? '';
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
   * @param chunkPagesMax only for the archiver, which already knows the chunks that it has written
   */
  async refresh(clusterId?: string, skip?: (backup: LockedBackup) => void, chunkPagesMax = Infinity): Promise<void> {
    const [known, knownHolds] = [[...this.#names], this.holds.names()];
    const prefix = clusterId === undefined ? '' : `${clusterId}/`;
    const all = await this.#snapshots.refresh(prefix, SKIPPED_FOLDER);
    if (this.#parentId === null) this.holds.update(knownHolds, all);
    await this.chunks.refresh(prefix, new Set(all.flatMap((name) => OWN_CHUNKS.exec(name)?.[1] ?? [])), chunkPagesMax);
    const listed = new Set(all.filter((name) => OBJECT_NAME.test(name)));
    const manifests = [...listed].filter((name) => MANIFEST_NAME.test(name));
    const numbered = highestNumbers(listed);
    await mapConcurrently(manifests, CALLS_RUNNING_MAX, async (name) => {
      await this.#readManifest(name, numbered.get(name.replace('/backups/', '/revised/'))?.name).catch((error: unknown) => {
        if (!skip || !(error instanceof KeyMissingError)) throw error;
        const [, folder = '', , time] = OBJECT_NAME.exec(name) ?? [];
        skip({ folder, startedAtMs: Number(time), error });
      });
    });
    const checks = [...numbered].filter(([stem]) => stem.includes('/checked/') && !this.#checks.has(stem));
    await mapConcurrently(checks, CALLS_RUNNING_MAX, ([stem, { name }]) => this.#readCheck(stem, name));
    for (const name of known) if (!listed.has(name)) this.#names.delete(name);
    for (const name of listed) this.#names.add(name);
    for (const backup of this.#manifests.values()) await this.#snapshots.checkMore(partPrefix(backup), backup.parts);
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
    for (const id of ids) {
      // `prune` reports a hold that is unreadable.
      const hold = await this.holds.read({ clusterId, id }).catch(() => null);
      if (!hold) continue;
      const found = await mapConcurrently(hold.pieces, CALLS_RUNNING_MAX, async ({ folder, source: { backups, segments } }) => {
        const root = folder.startsWith(`${clusterId}/`) ? '' : `${clusterId}/shards/`;
        for (const backup of backups) await this.#snapshots.checkMore(root + partPrefix(backup), backup.parts);
        return (
          backups.every((backup) => this.#snapshots.has(root + partPrefix(backup), backup.parts)) &&
          segments.every((span) => listed.has(root + segmentName(folder, span)))
        );
      });
      if (found.includes(false)) this.#incomplete.add(id);
      else this.#incomplete.delete(id);
    }
  }

  /** The same archive, as a new process would find it. */
  reopened(): Archive {
    return new Archive(this.#store, this.work);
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
    return new Archive(substore(this.#store, `${clusterId}/shards/`), this.work, { holds: this.holds, clusterId });
  }

  summariesOf(clusterId: string): ArchivedSummaries {
    const summaries = this.#summaries.get(clusterId) ?? new ArchivedSummaries(this.#store, clusterId);
    this.#summaries.set(clusterId, summaries);
    return summaries;
  }

  /** Empty if the cluster has never had several shards. A new shard is archived before it joins, and may never do so. */
  async readSummaries(clusterId: string): Promise<readonly Summary[]> {
    const summaries = await this.summariesOf(clusterId).readAll();
    const hasJoined = ({ number, histories }: Summary): boolean =>
      number === 0 || histories.some(({ holdings }) => holdings.length > 0);
    return summaries.some(hasJoined) ? summaries : [];
  }

  /**
   * Deletes all of a shard that no longer exists, and returns false if kept backups still need a part of it. Its summary stops offering
   * times first, and goes last, so this can be repeated.
   */
  async removeShard(clusterId: string, summary: Summary): Promise<boolean> {
    const summaries = this.summariesOf(clusterId);
    if (summary.histories.length > 0) await summaries.write({ ...summary, histories: [] });
    if (!(await this.#removeUnheld(clusterId, `${summary.clusterId}/`))) return false;
    return unlessRefused(summaries.remove(summary.clusterId));
  }

  /** The same for all further shards of a cluster. The summaries go first, so that no time is offered without its files. */
  async removeShards(clusterId: string): Promise<void> {
    await this.summariesOf(clusterId).removeAll();
    await this.#removeUnheld(clusterId, '');
  }

  /** Returns true if nothing is left. @param below a folder in the archive of the further shards */
  async #removeUnheld(clusterId: string, below: string): Promise<boolean> {
    const files = substore(this.#store, `${clusterId}/shards/`);
    const remove = (names: readonly string[]): Promise<unknown> =>
      mapConcurrently(names, CALLS_RUNNING_MAX, (name) => files.remove(name));
    const isManifest = (name: string): boolean => name.includes('/backups/');
    const snapshots = new ArchivedSnapshots(files, this.work);
    const all = await snapshots.refresh(below);
    await remove(all.filter(isManifest));
    const holds = await this.holds.current(clusterId);
    const held = heldNames(holds);
    const others = all.filter((name) => !isManifest(name));
    let unheld: readonly string[] = others.filter((name) => !held.has(name));
    for (const folder of new Set(unheld.flatMap((name) => parseChunkName(name)?.folder ?? [])))
      unheld = await this.#withoutHeldChunks(unheld, folder, holds);
    await remove(unheld);
    for (const snapshot of snapshots.all) if (!held.has(snapshot)) await snapshots.remove(snapshot);
    return unheld.length === others.length && snapshots.all.length === 0;
  }

  async #withoutHeldChunks(names: Iterable<string>, folder: string, holds: readonly NamedHold[]): Promise<readonly string[]> {
    let unheld = names;
    for (const hold of holds.filter((each) => holdsContentIn(each, folder))) {
      if (isEmpty(unheld)) break;
      const blobs = await this.holds.blobsIn(hold, folder);
      unheld = namesWhere(unheld, (name) => !name.startsWith(`${folder}/`) || !blobs.has(parseChunkName(name)?.blob ?? ''));
    }
    return [...unheld];
  }

  /** The archived blobs that this backup or the log after it may need. */
  async blobsFrom(backup: Manifest): Promise<readonly string[]> {
    const folder = folderOf(backup);
    const unused = await this.#readList(unusedName(backup));
    const blobs = new Set<string>();
    for (const name of this.chunks.names(`${folder}/`)) {
      const chunk = parseChunkName(name);
      if (chunk && unused?.has(name.slice(folder.length)) !== true) blobs.add(chunk.blob);
    }
    return [...blobs];
  }

  async read(name: string): Promise<Buffer> {
    const bytes = await this.#store.get(name);
    if (bytes === null) throw new ArchiveDamagedError(name, 'it is missing');
    return bytes;
  }

  /** @param bytes from `encodeSegment` */
  async writeSegment(folder: string, span: Span, bytes: Buffer): Promise<void> {
    await this.#put(segmentName(folder, span), bytes);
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
    return this.#snapshots.write(partPrefix(name), file);
  }

  /** Removes the parts of a snapshot that has not become a backup. If that fails, `prune` does it. */
  async discardSnapshot(name: SnapshotName): Promise<void> {
    await this.#snapshots.remove(partPrefix(name)).catch(() => this.#discarded.add(partPrefix(name)));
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
    const previous = complete.findLast(({ after }) => after === span.after);
    if (previous) await unlessRefused(this.#remove(completeName(folder, previous)));
  }

  /** @param chunks names of chunks that were archived before the backup began, and that it doesn't need */
  async writeUnused(backup: SnapshotName, chunks: readonly string[]): Promise<void> {
    const { length } = folderOf(backup);
    if (chunks.length > 0) await this.#put(unusedName(backup), Buffer.from(chunks.map((name) => name.slice(length)).join('\n')));
  }

  /** What an earlier backup doesn't need, a later one doesn't need either. */
  async copyUnused(earlier: SnapshotName, later: SnapshotName): Promise<void> {
    const unused = await this.#readList(unusedName(earlier));
    if (unused) await this.#put(unusedName(later), Buffer.from([...unused].join('\n')));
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
    await this.#putNext(checkName(backup), check);
  }

  #numberedNames(stem: string): readonly string[] {
    return [...this.#names].filter((name) => name === stem || name.startsWith(`${stem}.`));
  }

  /** Replaces a file without an overwrite. If two archivers choose the same number, one is refused until its next listing. */
  async #putNext(stem: string, content: object): Promise<string> {
    const earlier = this.#numberedNames(stem);
    const name = `${stem}.${(highestNumbers(earlier).get(stem)?.number ?? 0) + 1}`;
    await this.#put(name, Buffer.from(JSON.stringify(content)));
    // Somebody may be about to read the previous one.
    const previous = highestNumbers(earlier).get(stem)?.name;
    for (const old of earlier) if (old !== previous) await unlessRefused(this.#remove(old));
    return name;
  }

  /** Without a readable result, the backup is just checked again. */
  async #readCheck(stem: string, name: string): Promise<void> {
    try {
      const check = checkSchema.safeParse(jsonOrText((await this.read(name)).toString())).data;
      if (check) this.#checks.set(stem, check);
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
      const requests = backup.requests.map((request) => (request.uid === uid ? { ...request, keep } : request));
      await this.#revise({ ...backup, requests });
    }
  }

  /** The manifest itself changes where the bucket allows that, because releases up to 0.6.0 read nothing else. */
  async #revise(manifest: Manifest): Promise<void> {
    const name = manifestName(manifest);
    const isReplaced = await unlessRefused(this.writeManifest(manifest));
    if (isReplaced && this.#numberedNames(revisionName(manifest)).length === 0) return;
    const revision = await this.#putNext(revisionName(manifest), manifest);
    if (!(await this.#readManifest(name, revision))) throw new ArchiveDamagedError(name, 'it cannot be read back');
  }

  /** From now on, the segment or manifest counts as missing. It is kept as evidence until it expires. */
  async markDamaged(name: string, reason: string): Promise<void> {
    await putUnlessTaken(this.#store, name + DAMAGED, Buffer.from(reason));
    this.#names.add(name + DAMAGED);
    this.#timelines = null;
  }

  /**
   * Deletes what no restore to `windowStartMs` or later needs. A point goes with its snapshot. Manifests go first, so an interruption leaves no incomplete backup.
   * @param current the timeline that is being written; it may be that of a cluster that has replaced this one
   * @param toKeep requests whose backups count as kept, although their manifests don't say so yet
   * @param nowMs decides which unfinished snapshots are abandoned
   */
  async prune(current: Timeline, windowStartMs: number, toKeep: readonly string[] = [], nowMs = windowStartMs): Promise<void> {
    const isToKeep = ({ requests }: Manifest): boolean => requests.some(({ uid }) => toKeep.includes(uid));
    // A point needs earlier files until it has its own snapshot (point-keeper.ts).
    const awaited = this.timelines.flatMap((each) => each.points?.filter(isToKeep).map((point) => baseOf(each, point)) ?? []);
    const startMs = Math.min(windowStartMs, ...awaited.flatMap((base) => base?.timeMs ?? []));
    const [currentFolder, isBackedUp] = [current.folder, current.backups.length > 0];
    const stays = (backup: Manifest): boolean =>
      isKept(backup) || ((!backup.whole || this.holds.has(backup)) && isToKeep(backup));
    const plans = this.timelines.map((timeline) => {
      const expired = expiredIn(timeline, startMs, isBackedUp && timeline.folder !== currentFolder);
      const points = timeline.points?.filter((point) => expired.backups.some((base) => base === baseOf(timeline, point))) ?? [];
      return { timeline, expired, points, removed: expired.backups.filter((backup) => !stays(backup)) };
    });
    for (const { timeline, expired, removed } of plans.filter((plan) => plan.expired.backups.length > 0)) {
      const successor = timeline.backups[expired.backups.length] ?? current.backups[0];
      // The next call plans without the incomplete backup.
      if (successor && !(await this.#hasAllParts(successor, removed.length > 0 ? SUCCESSOR_CHECK_MS : Infinity, nowMs))) return;
    }
    for (const backup of plans.flatMap(({ points, removed }) => [...points, ...removed]))
      await this.#remove(manifestName(backup));
    await this.releaseHolds(toKeep);
    const holds: NamedHold[] = [];
    for (const clusterId of this.#clusterIds) holds.push(...(await this.holds.current(clusterId)));
    const held = heldNames(holds);
    const needed = new Set(held);
    for (const { timeline, expired, removed } of plans) {
      const { folder, complete = [] } = timeline;
      const namesOf = (backups: readonly Manifest[], segments: readonly Span[]): readonly string[] => [
        ...[unusedName, usedName].flatMap((nameOf) => backups.map(nameOf)).filter((name) => this.#names.has(name)),
        ...segments.map((span) => segmentName(folder, span)),
      ];
      for (const name of [...allBackupsOf(timeline).map(manifestName), ...namesOf(timeline.backups, timeline.segments)])
        needed.add(name);
      for (const snapshot of removed.map(partPrefix)) if (!held.has(snapshot)) await this.#snapshots.remove(snapshot);
      const unheld = namesOf(removed, expired.segments).filter((name) => !held.has(name));
      await mapConcurrently(unheld, CALLS_RUNNING_MAX, (name) => this.#remove(name));
      const backups = timeline.backups.filter((backup) => !expired.backups.includes(backup));
      for (const span of complete) {
        if (backups.some(({ index }) => index <= span.last)) needed.add(completeName(folder, span));
        else await this.#remove(completeName(folder, span));
      }
      await this.#removeUnusedChunks(folder, backups, expired.backups.filter(stays), holds);
    }
    await this.#removeAbandoned(held, nowMs);
    await this.#removeNumbered();
    if (!isBackedUp) return;
    const inUse = new Set([
      ...this.timelines.filter((each) => each.backups.length + each.segments.length > 0).map(({ folder }) => folder),
      ...holds.flatMap(({ content }) => content.map(({ folder }) => folder)),
    ]);
    for (const folder of this.chunks.folders) if (!inUse.has(folder)) await this.#removeChunks(this.chunks.names(`${folder}/`));
    const isOrphan = (name: string): boolean =>
      !needed.has(name) && !NUMBERED_NAME.test(name) && Number(OBJECT_NAME.exec(name)?.[3]) < startMs - ORPHAN_AGE_MS;
    for (const name of [...this.#names].filter(isOrphan).sort()) await this.#remove(name);
  }

  /** Removes the checks and revisions of manifests that are gone. They may be too young for the bucket's retention policy. */
  async #removeNumbered(): Promise<void> {
    for (const stem of highestNumbers(this.#names).keys()) {
      if (this.#names.has(stem.replace(/\/(checked|revised)\//, '/backups/'))) continue;
      this.#checks.delete(stem);
      for (const name of this.#numberedNames(stem)) await unlessRefused(this.#remove(name));
    }
  }

  /** `refresh` may take a day to notice a missing part, and an older backup must not expire in favour of an incomplete one. */
  async #hasAllParts(backup: Manifest, ageMsMax: number, nowMs: number): Promise<boolean> {
    const checked = this.#successors.get(folderOf(backup));
    if (checked?.id === backup.id && nowMs - checked.atMs < ageMsMax) return true;
    const isComplete = await this.#snapshots.checkAll(partPrefix(backup), backup.parts);
    if (isComplete) this.#successors.set(folderOf(backup), { id: backup.id, atMs: nowMs });
    else this.#timelines = null;
    return isComplete;
  }

  /** Removes the snapshots without a manifest that nobody can still be writing. */
  async #removeAbandoned(held: ReadonlySet<string>, nowMs: number): Promise<void> {
    const settled = [...this.#manifests.values()].filter(({ verifiedAtMs }) => verifiedAtMs < nowMs - OVERLAP_MS_MAX);
    const beforeMs = Math.max(
      nowMs - ORPHAN_AGE_MS,
      ...settled.map(({ timeMs, verifiedAtMs }) => Math.min(timeMs, verifiedAtMs)),
    );
    for (const snapshot of this.#snapshots.all) {
      const [, folder, id, time] = PART_PREFIX.exec(snapshot) ?? [];
      if (folder === undefined || held.has(snapshot) || this.#names.has(`${folder}/backups/${id}`)) continue;
      if (Number(time) >= beforeMs && !this.#discarded.has(snapshot)) continue;
      if (await unlessRefused(this.#snapshots.remove(snapshot))) this.#discarded.delete(snapshot);
    }
    this.#timelines = null;
  }

  /** The timelines that have parts of a snapshot. */
  get #snapshotFolders(): readonly string[] {
    return this.#snapshots.all.flatMap((snapshot) => PART_PREFIX.exec(snapshot)?.[1] ?? []);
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
      if (!isWanted) await unlessRefused(this.holds.remove(backup));
    }
  }

  /** The clusters whose holds apply to the listed files. */
  get #clusterIds(): ReadonlySet<string> {
    if (this.#parentId !== null) return new Set([this.#parentId]);
    return new Set(
      [...this.#names, ...this.#snapshotFolders, ...this.chunks.folders].map((name) => name.slice(0, name.indexOf('/'))),
    );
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
      if (isEmpty(unused)) break;
      const used = kept.includes(backup)
        ? backup.blobs === 0
          ? new Set<string>()
          : await this.#readList(usedName(backup))
        : null;
      const listed = used ? null : await this.#readList(unusedName(backup));
      unused = namesWhere(unused, (name) =>
        used ? !used.has(parseChunkName(name)?.blob ?? '') : listed?.has(name.slice(folder.length)) === true,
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

  async #removeChunks(names: Iterable<string>): Promise<void> {
    const batch: string[] = [];
    const removeBatch = (): Promise<unknown> =>
      mapConcurrently(batch.splice(0), CALLS_RUNNING_MAX, (name) => this.chunks.remove(name));
    for (const name of names) if (batch.push(name) === PAGE_NAMES) await removeBatch();
    await removeBatch();
  }

  /** Returns false if it is damaged. Then only this backup is lost. */
  async #readManifest(name: string, revision?: string): Promise<boolean> {
    const parse = async (file: string): Promise<Manifest> => manifestSchema.parse(JSON.parse((await this.read(file)).toString()));
    try {
      const first = await parse(name);
      const keptIfDamaged = (error: unknown): Manifest => {
        if (!(error instanceof ArchiveDamagedError)) throw error;
        return { ...first, requests: first.requests.map((request) => ({ ...request, keep: true })) };
      };
      this.#manifests.set(name, revision === undefined ? first : await parse(revision).catch(keptIfDamaged));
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
    this.#timelines = null;
  }

  #findTimelines(): readonly Timeline[] {
    const timelines = new Map<string, Found>();
    for (const name of this.#names) {
      if (name.endsWith(DAMAGED) || this.#names.has(name + DAMAGED)) continue;
      const [, folder = '', kind, time, after, last] = OBJECT_NAME.exec(name) ?? [];
      const timeline = timelines.get(folder) ?? nothingIn(folder);
      timelines.set(folder, timeline);
      const span = { after: Number(after), last: Number(last), throughMs: Number(time) };
      if (kind === 'log') timeline.segments.push(name.endsWith(OBJECTS) ? { ...span, hasObjects: true } : span);
      if (kind === 'complete') timeline.complete.push(span);
      const manifest = this.#manifests.get(name);
      if (manifest?.point) timeline.points.push(manifest);
      else if (manifest && this.#snapshots.has(partPrefix(manifest), manifest.parts)) timeline.backups.push(manifest);
    }
    for (const folder of this.#snapshotFolders) if (!timelines.has(folder)) timelines.set(folder, nothingIn(folder));
    for (const { backups, points, segments } of timelines.values()) {
      backups.sort(byAge);
      points.sort(byAge);
      segments.sort((left, right) => left.after - right.after || left.throughMs - right.throughMs);
    }
    return [...timelines.values()].map((found) => ({ ...found, points: restorablePoints(found, found.points) }));
  }
}
