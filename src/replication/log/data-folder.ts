/**
 * The data folder of one member: its identity, log and snapshots.
 *
 *     current/identity        the member's ids
 *     current/wal/…           its log
 *     current/snapshots/…     snapshots and checkpoints
 *     current/pages           its data
 *     current/copied-pages    those of another member, until they have replaced these (copied-pages.ts)
 *     aside-<member id>/      an earlier `current` (rule S3)
 *     next/                   only while `current` is being replaced
 *
 * - A member id is durable before anyone sees it, and only created for a folder that never had one (rule S2).
 * - A damaged identity is an error. It is never overwritten.
 * - A member accepts only one list of initial members, or joins only once (rules S5, S6).
 * - The data of a folder that was set aside is kept while there is space. Its ids are always remembered (rule S3).
 * - `current` is always created by renaming a complete `next`, so a crash leaves either the old folder or the new one.
 */
import { encodeConfiguration } from '../consensus/configuration.ts';
import type { ProtocolChoice } from '../consensus/core.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import { assert, present } from '../../base/assert.ts';
import { parseMemberId, sameGeneration } from '../../base/ids.ts';
import type { ClusterId, Generation, MemberId } from '../../base/ids.ts';
import type { Random } from '../../base/random.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { Disk } from './disk.ts';
import { isTemporary, pathIn, readWholeFile, removeTemporaries, TEMPORARY_SUFFIX, writeDurably } from './durable-file.ts';
import { decodeIdentity, encodeIdentity, FORMER_IDS_MAX } from './identity-file.ts';
import { removeDamagedSegments } from './salvage.ts';
import type { FolderDamage, BootstrapRecord, Identity, Membership } from './types.ts';

export const CURRENT_FOLDER = 'current';
export const WAL_FOLDER = 'current/wal';
export const SNAPSHOTS_FOLDER = 'current/snapshots';
export const PAGES_FILE = 'current/pages';
/** The name of that file while no checkpoint needs it. A stop or the next start empties it. */
export const UNSAVED_PAGES_FILE = PAGES_FILE + TEMPORARY_SUFFIX;
/** That of a checkpoint which belongs to the pages of another member. */
export const COPIED_SUFFIX = '.copied';
export const NEXT_FOLDER = 'next';
const IDENTITY_FILE = 'identity';
const ASIDE_PREFIX = 'aside-';
/** In a new folder whose checkpoint needs the pages of the old one, until they have moved. */
const INHERITS_PAGES_FILE = 'inherits-pages';

/**
 * Space that stays free next to a folder set aside and a full copy of its data (rule S17: a snapshot and two segments), unless
 * the caller knows a better value.
 */
export const RESERVE_BYTES_DEFAULT = 64 * 1024 * 1024;

export interface MembershipRefusal {
  readonly reason: 'fenced' | 'other-cluster' | 'other-generation' | 'already-bootstrapped' | 'not-listed';
  readonly message: string;
}

interface Aside {
  readonly name: string;
  readonly bytes: number;
}

export interface SetAsideOutcome {
  /** The new, empty folder, with a new member id. The old object must not be used any more. */
  readonly fresh: DataFolder;
  /** Name of the folder with the old data; null if there was no space for it and it was deleted. */
  readonly asideFolder: string | null;
  readonly oldBytes: number;
}

/** Formats an empty folder. Completes or undoes changes that a crash interrupted. */
export async function openDataFolder(disk: Disk, random: Random): Promise<Result<DataFolder, FolderDamage>> {
  await disk.makeFolder('');
  const names = await disk.list('');
  if (!names.includes(CURRENT_FOLDER)) {
    const made = await makeCurrent(disk, random, names);
    if (!made.ok) return made;
  }
  // If the process was killed between renaming a new identity and syncing it, it may exist in memory only. It must be durable
  // before anyone acts on it.
  await disk.syncFolder(CURRENT_FOLDER);
  await removeTemporaries(disk, CURRENT_FOLDER, UNSAVED_PAGES_FILE);
  await emptyUnsavedPages(disk);
  const identity = await readIdentityIn(disk, CURRENT_FOLDER);
  if (!identity.ok) return identity;
  await moveInheritedPages(disk, identity.value);
  await removeLeftovers(disk, identity.value);
  return succeed(new DataFolder(disk, random, identity.value, await findAside(disk)));
}

async function makeCurrent(disk: Disk, random: Random, names: readonly string[]): Promise<Result<null, FolderDamage>> {
  const next = names.includes(NEXT_FOLDER) ? await readIdentityIn(disk, NEXT_FOLDER) : null;
  if (!next?.ok) {
    const aside = names.find((name) => name.startsWith(ASIDE_PREFIX));
    // `next` is durable before `current` is moved aside. If both are missing, someone removed `current`, so we must not create a
    // new one.
    if (aside !== undefined) {
      return refuse({
        type: 'damaged',
        file: CURRENT_FOLDER,
        message: `folder "current" is missing, although "${aside}" exists`,
      });
    }
    await disk.remove(NEXT_FOLDER);
    await prepareNext(disk, {
      memberId: generateMemberId(random),
      membership: null,
      formerIds: [],
      fenced: null,
      lostThroughTerm: null,
      protocol: null,
    });
  }
  // If a process was killed, its `next` may exist in memory only. Sync first its content, then its name.
  await disk.syncFolder(NEXT_FOLDER);
  await disk.rename(NEXT_FOLDER, CURRENT_FOLDER);
  await disk.syncFolder('');
  return succeed(null);
}

async function prepareNext(disk: Disk, identity: Identity, fill: FillFolder = async () => undefined): Promise<void> {
  const folders = {
    wal: pathIn(NEXT_FOLDER, 'wal'),
    snapshots: pathIn(NEXT_FOLDER, 'snapshots'),
    pages: pathIn(NEXT_FOLDER, 'pages'),
  };
  await disk.makeFolder(folders.wal);
  await disk.makeFolder(folders.snapshots);
  await fill(folders);
  // Before the identity, which marks the folder as complete: otherwise, a crash could leave the identity without the other
  // folders.
  await disk.syncFolder(NEXT_FOLDER);
  // Last, because a `next` with an identity counts as complete: if there is no `current`, the next start uses it.
  await writeDurably(disk, NEXT_FOLDER, IDENTITY_FILE, encodeIdentity(identity));
  await disk.syncFolder('');
}

/** The file is never deleted: a full XFS wouldn't create it again, and the member could not start. */
export async function emptyUnsavedPages(disk: Disk): Promise<void> {
  if (!(await disk.exists(UNSAVED_PAGES_FILE))) return;
  const file = await disk.openPages(UNSAVED_PAGES_FILE);
  try {
    file.truncate(0);
  } finally {
    await file.close();
  }
}

/** Replaces `current` with `next`, which must be complete and durable. Returns the new name of the old folder. */
async function replaceCurrent(disk: Disk, memberId: MemberId): Promise<string> {
  const aside = `${ASIDE_PREFIX}${memberId}`;
  await removeTemporaries(disk, CURRENT_FOLDER);
  await disk.rename(CURRENT_FOLDER, aside);
  // Synced before the second rename: if only that one survived a crash, the new folder would have replaced the old one.
  await disk.syncFolder('');
  await disk.rename(NEXT_FOLDER, CURRENT_FOLDER);
  // Otherwise, a crash could restore the old name of this folder, and a later `next` could then take its place.
  await disk.syncFolder('');
  return aside;
}

export interface MemberFolders {
  readonly wal: string;
  readonly snapshots: string;
  readonly pages: string;
}

/** Writes a log and a snapshot durably to the given folders. */
export type FillFolder = (folders: MemberFolders) => Promise<void>;

/** For a `FillFolder`: the new folder gets the pages of the old one, which is then deleted instead of being kept. @throws DiskError */
export async function inheritPages(disk: Disk): Promise<void> {
  await writeDurably(disk, NEXT_FOLDER, INHERITS_PAGES_FILE, Buffer.alloc(0));
}

async function moveInheritedPages(disk: Disk, { formerIds }: Identity): Promise<boolean> {
  const [marker, aside] = [pathIn(CURRENT_FOLDER, INHERITS_PAGES_FILE), `${ASIDE_PREFIX}${formerIds[0] ?? ''}`];
  if (!(await disk.exists(marker))) return false;
  await disk.syncFolder('');
  if (await disk.exists(pathIn(aside, 'pages'))) await disk.rename(pathIn(aside, 'pages'), PAGES_FILE);
  await disk.syncFolder(CURRENT_FOLDER);
  await disk.remove(aside);
  await disk.syncFolder('');
  await disk.remove(marker);
  return true;
}

/** Reads the identity without changing anything, for a folder that no node is using. */
export async function readIdentity(disk: Disk): Promise<Result<Identity, FolderDamage>> {
  const names = await disk.list('');
  const saved = (await disk.list(SNAPSHOTS_FOLDER)).filter((name) => !isTemporary(name));
  const lacksPages =
    ((await disk.exists(pathIn(CURRENT_FOLDER, INHERITS_PAGES_FILE))) && !(await disk.exists(PAGES_FILE))) ||
    (saved.length > 0 && saved.every((name) => name.endsWith(COPIED_SUFFIX)));
  if (names.includes(CURRENT_FOLDER) && !lacksPages) return readIdentityIn(disk, CURRENT_FOLDER);
  const message =
    lacksPages || names.includes(NEXT_FOLDER)
      ? 'an earlier change to this folder was interrupted; start the member once to complete or undo the change'
      : 'there is no folder "current": this is not the data folder of a member';
  return refuse({ type: 'damaged', file: CURRENT_FOLDER, message });
}

/**
 * Creates a member from what `fill` writes, with the given identity (rule S5: recovery and restore). The old `current` is kept,
 * and the name of its folder returned; null if there was none. If anything fails before the folders are swapped, nothing has
 * changed. The caller must have locked the folder. @throws DiskError, and everything that `fill` throws
 */
export async function installFolder(disk: Disk, identity: Identity, fill: FillFolder): Promise<string | null> {
  const before = (await disk.exists(CURRENT_FOLDER)) ? await readIdentityIn(disk, CURRENT_FOLDER) : null;
  assert(before?.ok !== false, 'a folder that cannot be read is not replaced');
  await prepareNextOrNothing(disk, identity, fill);
  if (before !== null) {
    assert(identity.formerIds[0] === before.value.memberId, 'the folder set aside is that of the newest former id');
    for (const name of await disk.list('')) if (name.startsWith(ASIDE_PREFIX)) await disk.remove(name);
    const aside = await replaceCurrent(disk, before.value.memberId);
    return (await moveInheritedPages(disk, identity)) ? null : aside;
  }
  await disk.rename(NEXT_FOLDER, CURRENT_FOLDER);
  await disk.syncFolder('');
  return null;
}

/**
 * Replaces the files of a member, which keeps its id. `openDataFolder` then deletes the old ones. If anything fails before the folders
 * are swapped, nothing has changed. @throws DiskError, and everything that `fill` throws
 */
export async function rewriteFolder(disk: Disk, identity: Identity, fill: FillFolder): Promise<void> {
  await prepareNextOrNothing(disk, identity, fill);
  await replaceCurrent(disk, identity.memberId);
}

async function prepareNextOrNothing(disk: Disk, identity: Identity, fill: FillFolder): Promise<void> {
  await disk.remove(NEXT_FOLDER);
  try {
    await prepareNext(disk, identity, fill);
  } catch (error) {
    await disk.remove(NEXT_FOLDER);
    throw error;
  }
}

async function readIdentityIn(disk: Disk, folder: string): Promise<Result<Identity, FolderDamage>> {
  const file = pathIn(folder, IDENTITY_FILE);
  if (!(await disk.exists(file))) return refuse({ type: 'damaged', file, message: 'the identity file is missing' });
  return decodeIdentity(await readWholeFile(disk, file), file);
}

/** A `next` beside a `current` was never visible to anyone. Of the folders set aside, only the newest is kept. */
async function removeLeftovers(disk: Disk, identity: Identity): Promise<void> {
  const newest = identity.formerIds[0];
  const leftovers = (await disk.list('')).filter(
    (name) => name === NEXT_FOLDER || (name.startsWith(ASIDE_PREFIX) && name !== `${ASIDE_PREFIX}${newest ?? ''}`),
  );
  for (const name of leftovers) await disk.remove(name);
}

async function findAside(disk: Disk): Promise<Aside | null> {
  const name = (await disk.list('')).find((each) => each.startsWith(ASIDE_PREFIX));
  // A crash may have interrupted its deletion. Without a size, it stays until the volume is full.
  return name === undefined ? null : { name, bytes: await measureFolder(disk, name).catch(() => 0) };
}

/** Rule S2: random, and never reused. */
export function generateMemberId(random: Random): MemberId {
  return present(parseMemberId(random.hex(16)), 'sixteen hex digits are a member id');
}

/** Counts only the files that we create: the identity, the pages, and those in `wal` and `snapshots`. */
async function measureFolder(disk: Disk, root: string): Promise<number> {
  let total = 0;
  for (const folder of [root, pathIn(root, 'wal'), pathIn(root, 'snapshots')]) {
    for (const name of await disk.list(folder)) {
      if (folder === root && name !== IDENTITY_FILE && name !== 'pages') continue;
      const file = await disk.open(pathIn(folder, name));
      total += await file.size();
      await file.close();
    }
  }
  return total;
}

export class DataFolder {
  readonly walFolder = WAL_FOLDER;
  readonly snapshotsFolder = SNAPSHOTS_FOLDER;
  readonly #disk: Disk;
  readonly #random: Random;
  #identity: Identity;
  #aside: Aside | null;
  #isRetired = false;
  /** Changes run one at a time, because two admin requests can arrive together. */
  #last: Promise<unknown> = Promise.resolve();

  /** Use `openDataFolder`. */
  constructor(disk: Disk, random: Random, identity: Identity, aside: Aside | null) {
    this.#disk = disk;
    this.#random = random;
    this.#identity = identity;
    this.#aside = aside;
  }

  get identity(): Identity {
    return this.#identity;
  }

  /** Name of the folder set aside on this volume; null if there is none (rule S3). */
  get asideFolder(): string | null {
    return this.#aside?.name ?? null;
  }

  get asideBytes(): number {
    return this.#aside?.bytes ?? 0;
  }

  /**
   * Accepts a list of initial members and stores it durably. Repeating the same list is fine; a different one is rejected (rule
   * S6).
   */
  bootstrap(
    clusterId: ClusterId,
    generation: Generation,
    bootstrap: BootstrapRecord,
  ): Promise<Result<Identity, MembershipRefusal>> {
    return this.#inTurn(() => this.#accept({ clusterId, generation, bootstrap }));
  }

  /** Durably stores which cluster may add this member. */
  join(clusterId: ClusterId, generation: Generation): Promise<Result<Identity, MembershipRefusal>> {
    return this.#inTurn(() => this.#accept({ clusterId, generation, bootstrap: null }));
  }

  /** Durably records that this id must never serve again (rules S5, S11, S12). The first reason is kept. */
  fence(reason: string): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#identity.fenced === null) await this.#write({ ...this.#identity, fenced: reason });
    });
  }

  /** Durably records which protocol writes the log, before the log is first opened. */
  beginWithProtocol(protocol: ProtocolName): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#identity.protocol === null) await this.#write({ ...this.#identity, protocol });
    });
  }

  /** Durably records that another protocol continues the log. Everything up to `since` must be on disk and committed (rule S23). */
  switchProtocol({ name, since }: ProtocolChoice): Promise<void> {
    return this.#inTurn(() => this.#write({ ...this.#identity, protocol: name, protocolSince: since }));
  }

  /** Durably records that this member lost entries of terms up to `term`, before the damaged log is replaced (rule S11). */
  recordLoss(term: number): Promise<void> {
    return this.#inTurn(async () => {
      const known = this.#identity.lostThroughTerm;
      if (known === null || known < term) await this.#write({ ...this.#identity, lostThroughTerm: term });
    });
  }

  /** The log on disk is complete again, so the damaged files can be deleted. */
  recordRecovery(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#identity.lostThroughTerm === null) return;
      await this.#write({ ...this.#identity, lostThroughTerm: null });
      await removeDamagedSegments(this.#disk, WAL_FOLDER);
    });
  }

  /**
   * Sets the folder aside and formats a new one with a new id (rule S3). The log and the snapshots must be closed. The old data
   * is kept if the volume has space for the same amount again plus `reserveBytes`; otherwise it is deleted.
   */
  setAside(reserveBytes = RESERVE_BYTES_DEFAULT): Promise<SetAsideOutcome> {
    return this.#inTurn(() => this.#setAside(reserveBytes));
  }

  /** Deletes the folder set aside, because the volume needs the space. */
  deleteAside(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#aside === null) return;
      await this.#disk.remove(this.#aside.name);
      this.#aside = null;
    });
  }

  #inTurn<Value>(act: () => Promise<Value>): Promise<Value> {
    const turn = this.#last.then(() => {
      assert(!this.#isRetired, 'a folder that was set aside is not used again');
      return act();
    });
    // The caller sees the error; the next change only waits until this one has finished.
    this.#last = turn.catch(() => null);
    return turn;
  }

  async #accept(wanted: Membership): Promise<Result<Identity, MembershipRefusal>> {
    const refusal = validateMembership(this.#identity, wanted);
    if (refusal) return refuse(refusal);
    if (!this.#identity.membership) await this.#write({ ...this.#identity, membership: wanted });
    return succeed(this.#identity);
  }

  async #write(identity: Identity): Promise<void> {
    await writeDurably(this.#disk, CURRENT_FOLDER, IDENTITY_FILE, encodeIdentity(identity));
    this.#identity = identity;
  }

  async #setAside(reserveBytes: number): Promise<SetAsideOutcome> {
    this.#isRetired = true;
    const { memberId, formerIds } = this.#identity;
    const oldBytes = await measureFolder(this.#disk, CURRENT_FOLDER);
    if (this.#aside !== null) await this.#disk.remove(this.#aside.name);
    const { freeBytes } = await this.#disk.space();
    const identity: Identity = {
      memberId: generateMemberId(this.#random),
      membership: null,
      formerIds: [memberId, ...formerIds].slice(0, FORMER_IDS_MAX),
      fenced: null,
      lostThroughTerm: null,
      protocol: null,
    };
    await this.#disk.remove(NEXT_FOLDER);
    await prepareNext(this.#disk, identity);
    const aside = await replaceCurrent(this.#disk, memberId);
    const kept = freeBytes >= oldBytes + reserveBytes ? aside : null;
    if (kept === null) await this.#disk.remove(aside);
    const fresh = new DataFolder(this.#disk, this.#random, identity, kept === null ? null : { name: kept, bytes: oldBytes });
    return { fresh, asideFolder: kept, oldBytes };
  }
}

function validateMembership(identity: Identity, wanted: Membership): MembershipRefusal | null {
  const { fenced, membership: current, memberId } = identity;
  if (fenced !== null) return { reason: 'fenced', message: `this member has halted permanently: ${fenced}` };
  if (!current) return validateListed(memberId, wanted.bootstrap);
  if (current.clusterId !== wanted.clusterId) {
    return { reason: 'other-cluster', message: `this member belongs to cluster ${current.clusterId}, not ${wanted.clusterId}` };
  }
  if (!sameGeneration(current.generation, wanted.generation)) {
    const message = `this member belongs to generation ${current.generation.number} of its cluster, not ${wanted.generation.number}`;
    return { reason: 'other-generation', message };
  }
  // The member was asked to join a cluster of which it is an initial member. The request is valid, and there is nothing to do.
  if (!wanted.bootstrap || sameBootstrap(current.bootstrap, wanted.bootstrap)) return null;
  return {
    reason: 'already-bootstrapped',
    message: `this member already accepted a different list of initial members (epoch ${current.bootstrap?.epoch ?? 'none'})`,
  };
}

function validateListed(memberId: MemberId, bootstrap: BootstrapRecord | null): MembershipRefusal | null {
  if (!bootstrap || bootstrap.configuration.members.some(({ id }) => id === memberId)) return null;
  return { reason: 'not-listed', message: `the list of initial members does not contain this member (${memberId})` };
}

function sameBootstrap(left: BootstrapRecord | null, right: BootstrapRecord): boolean {
  if (left?.epoch !== right.epoch) return false;
  return encodeConfiguration(left.configuration).equals(encodeConfiguration(right.configuration));
}
