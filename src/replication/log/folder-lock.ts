/**
 * Ensures that only one process uses a data folder. On one machine, the kernel decides (kernel-lock.ts). For other machines, for
 * systems without that lock, and for version 0.2, a `lock` file identifies the holder by host name, boot, process id and start time of
 * the process. If the holder ran on this machine and is gone, the file is stale and can be replaced. A holder on another machine can't
 * be checked from here: the folder stays locked, and the message names the file to remove.
 */
import { createHash } from 'node:crypto';
import { link, readdir, readFile, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { DiskError } from './disk.ts';
import { errnoOf, isNoSpace } from './errno.ts';
import { lockInKernel } from './kernel-lock.ts';
import type { KernelLock } from './kernel-lock.ts';

export const LOCK_FILE = 'lock';
const TAKEOVERS_MAX = 8;
const STALE_NAME_DIGITS = 16;
const ZOMBIE = 'Z';

let drafts = 0;

export interface LockHolder {
  readonly host: string;
  /** Identifies the boot of the machine; null if the system has no such id. */
  readonly boot: string | null;
  readonly pid: number;
  /** In units of the system; null if it does not provide this. */
  readonly startTime: string | null;
  /** Set if it holds the lock of the kernel. */
  readonly inode?: string;
}

export interface LockRefusal {
  /** Null if it hasn't written the file. */
  readonly holder: LockHolder | null;
  readonly message: string;
}

export interface FolderLock {
  release(): Promise<void>;
}

/** @throws DiskError if the folder can't be read or written */
export async function lockFolder(folder: string): Promise<Result<FolderLock, LockRefusal>> {
  const path = join(folder, LOCK_FILE);
  let kernel: KernelLock | null = null;
  try {
    kernel = lockInKernel(folder);
    const own = await describeOwnProcess(kernel);
    const holder = kernel.state === 'busy' ? await readHolder(path) : await record(path, own);
    if (kernel.state === 'busy' || holder !== null) return refuse(refusalOf(holder, own, kernel, path));
    const held = kernel;
    kernel = null;
    return succeed({ release: () => release(path, JSON.stringify(own)).finally(() => held.release()) });
  } catch (error) {
    if (error instanceof DiskError) throw error;
    throw new DiskError(errnoOf(error) ?? 'UNKNOWN', `lock ${folder}: ${String(error)}`, { cause: error });
  } finally {
    kernel?.release();
  }
}

/** Returns null if the folder is ours now; otherwise its holder. */
async function record(path: string, own: LockHolder): Promise<LockHolder | null> {
  drafts += 1;
  const draft = `${path}.${process.pid}.${drafts}`;
  try {
    await writeFile(draft, JSON.stringify(own), { mode: 0o600 });
    return await take(path, { own, draft });
  } catch (error) {
    if (!isNoSpace(error) || own.inode === undefined) throw error;
    return await recordOnFullDisk(path, own);
  } finally {
    await rm(draft, { force: true });
  }
}

/** The lock of the kernel protects the folder. A stale file already has its space, so it can still be made to name us. */
async function recordOnFullDisk(path: string, own: LockHolder): Promise<LockHolder | null> {
  const holder = await readHolder(path);
  if (holder && !(await isGone(holder, own))) return holder;
  const text = JSON.stringify(own);
  try {
    await writeFile(path, text, { flag: 'r+' });
    await truncate(path, Buffer.byteLength(text));
  } catch (error) {
    if (!isNoSpace(error) && errnoOf(error) !== 'ENOENT') throw error;
  }
  return null;
}

interface Taker {
  readonly own: LockHolder;
  /** A file that contains our own identity. */
  readonly draft: string;
}

/**
 * Returns null if we have the lock now; otherwise its holder.
 *
 * A stale lock is replaced in one step, and only by the process that holds a second lock for replacing exactly this one. If the
 * stale lock were removed first instead, two processes that both find it stale could take the lock one after the other. The
 * second lock can be stale too, if its holder was killed; it is then taken in the same way.
 */
async function take(path: string, taker: Taker): Promise<LockHolder | null> {
  for (let attempt = 0; attempt < TAKEOVERS_MAX; attempt += 1) {
    if (await linkIfAbsent(taker.draft, path)) return null;
    const text = await readIfExists(path);
    if (text === null) continue;
    const holder = parseHolder(text);
    if (holder && !(await isGone(holder, taker.own))) return holder;
    const replacementLock = `${path}.${createHash('sha256').update(text).digest('hex').slice(0, STALE_NAME_DIGITS)}`;
    const other = await take(replacementLock, taker);
    if (other !== null) return other;
    try {
      if (await replace(path, text, taker)) return null;
    } finally {
      await rm(replacementLock, { force: true });
    }
  }
  throw new DiskError('EBUSY', `${path}: other processes keep taking the lock`);
}

/** Returns false if the lock is no longer the stale one. */
async function replace(path: string, staleText: string, { draft }: Taker): Promise<boolean> {
  if ((await readIfExists(path)) !== staleText) return false;
  // Renames a copy, because we may need the draft again.
  const copy = `${draft}.taking`;
  await link(draft, copy);
  await rename(copy, path);
  return true;
}

/**
 * Returns who has locked the folder, without changing anything; null if nobody has, or if the holder is gone. @throws DiskError
 */
export async function findLockHolder(folder: string): Promise<LockRefusal | null> {
  const path = join(folder, LOCK_FILE);
  try {
    const kernel = lockInKernel(folder);
    kernel.release();
    const [holder, own] = [await readHolder(path), await describeOwnProcess(kernel)];
    const isFree = kernel.state !== 'busy' && (!holder || (await isGone(holder, own)));
    return isFree ? null : refusalOf(holder, own, kernel, path);
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return null;
    throw new DiskError(errnoOf(error) ?? 'UNKNOWN', `read ${path}: ${String(error)}`, { cause: error });
  }
}

async function readHolder(path: string): Promise<LockHolder | null> {
  const text = await readIfExists(path);
  return text === null ? null : parseHolder(text);
}

/** Creating a link is atomic, so the lock file never exists without its content. */
async function linkIfAbsent(draft: string, path: string): Promise<boolean> {
  try {
    await link(draft, path);
    return true;
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false;
    throw error;
  }
}

async function release(path: string, ownText: string): Promise<void> {
  if ((await readIfExists(path)) === ownText) await rm(path, { force: true });
}

async function isGone(holder: LockHolder, own: LockHolder): Promise<boolean> {
  // It had the lock of the kernel that we have now.
  if (own.inode !== undefined && holder.inode === own.inode && own.boot !== null && holder.boot === own.boot) return true;
  if (holder.host !== own.host) return false;
  if (holder.boot !== own.boot) return true;
  if (isAlive(holder.pid) && (await readStartTime(holder.pid)) === holder.startTime) return false;
  return !(await runsInContainer(holder));
}

/** Whether we can see the holder under another process id. From one container, those of others can't be seen. */
async function runsInContainer({ pid, startTime }: LockHolder): Promise<boolean> {
  if (startTime === null) return false;
  for (const name of await readdir('/proc')) {
    // The system may hide the processes of other users.
    if (!/^\d+$/.test(name) || (await readStartTime(Number(name)).catch(() => null)) !== startTime) continue;
    if (new RegExp(`^NSpid:.*\\s${pid}$`, 'm').test((await readIfExists(`/proc/${name}/status`)) ?? '')) return true;
  }
  return false;
}

function refusalOf(holder: LockHolder | null, own: LockHolder, { state }: KernelLock, path: string): LockRefusal {
  const who = holder ? `process ${holder.pid} on host ${holder.host}` : 'another process';
  if (state === 'busy' || holder?.host === own.host) return { holder, message: `the data folder is in use by ${who}` };
  const message = `the data folder is marked as in use by ${who}, which cannot be checked from ${own.host}. If that process has ended, remove ${path}`;
  return { holder, message };
}

async function describeOwnProcess({ state, inode }: KernelLock): Promise<LockHolder> {
  const { pid } = process;
  const boot = (await readIfExists('/proc/sys/kernel/random/boot_id'))?.trim() ?? null;
  return { host: hostname(), boot, pid, startTime: await readStartTime(pid), ...(state === 'held' && { inode }) };
}

/**
 * Field 22 of /proc/<pid>/stat. The name in field 2 can contain spaces and parentheses, so we count from the last parenthesis.
 */
async function readStartTime(pid: number): Promise<string | null> {
  const text = await readIfExists(`/proc/${pid}/stat`);
  if (text === null) return null;
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  // A zombie no longer holds the lock. In a container, there is often no parent that reaps it.
  return fields[0] === ZOMBIE ? null : (fields[19] ?? null);
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM: the process exists, but we may not signal it.
    return errnoOf(error) === 'EPERM';
  }
}

/** Returns null if this is not one of our locks, for example an empty file after a crash. */
function parseHolder(text: string): LockHolder | null {
  try {
    const value: unknown = JSON.parse(text);
    return isHolder(value) ? value : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function isHolder(value: unknown): value is LockHolder {
  if (typeof value !== 'object' || value === null) return false;
  if (!('host' in value && 'boot' in value && 'pid' in value && 'startTime' in value)) return false;
  const isTextOrNull = (each: unknown): boolean => each === null || typeof each === 'string';
  return (
    typeof value.host === 'string' && typeof value.pid === 'number' && isTextOrNull(value.boot) && isTextOrNull(value.startTime)
  );
}

async function readIfExists(path: string): Promise<string | null> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (errnoOf(error) === 'ENOENT' || errnoOf(error) === 'ESRCH') return null;
    throw error;
  }
}
