/**
 * A disk in memory that loses data in a crash as described in `src/replication/log/disk.ts`. Besides what a process sees, it tracks what is durable:
 * the synced bytes of files and the synced names in folders.
 * `afterCrash` returns the disk after a power failure. Unsynced writes may be there, missing, or torn in units of 512 bytes, and unsynced
 * names may be there or not. `fork` returns the disk after a process was killed, with everything that the process saw. Both return a new
 * disk. The old one stays usable unless `crashAt` has frozen it.
 * The same calls with the same random numbers produce the same disk.
 */
import { crc32 } from 'node:zlib';
import { assert, present } from '../../src/base/assert.ts';
import type { Random } from '../../src/base/random.ts';
import { DiskError } from '../../src/replication/log/disk.ts';
import type { Disk, DiskFile, NamedPageFile, OpenPageFile } from '../../src/replication/log/disk.ts';
import { PAGE_BYTES } from '../../src/storage/pages/layout.ts';
import { MemoryPageFile } from '../../src/replication/log/memory-page-file.ts';
import { Holes } from './holes.ts';

export const TEAR_UNIT_BYTES = 512;

export type OperationKind =
  | 'create'
  | 'write'
  | 'datasync'
  | 'makeFolder'
  | 'rename'
  | 'remove'
  | 'syncFolder'
  | 'read'
  | 'space';

export interface Operation {
  /** Numbers all operations that change or sync something, from 1. It is 0 for `read` and `space`. */
  readonly number: number;
  readonly kind: OperationKind;
  /** For a rename, the new path. */
  readonly path: string;
  /** For syncs with `trackSites`: the function and line of the caller. */
  readonly site: string;
}

/** What survives of unsynced data: `random` decides for each unit and name, and `tear` keeps every other one, starting with the first. */
export type CrashMode = 'random' | 'tear' | 'lose-all' | 'keep-all';

/** True for each item that survives. */
export type Choice = readonly boolean[];

export interface CrashOutcome {
  readonly names: Choice;
  readonly units: Choice;
  readonly disk: SimulatedDisk;
}

export interface SimulatedDiskOptions {
  /** As on a file system, holes take none of it, and a removed file keeps its space while it is open. */
  readonly capacityBytes?: number;
  /** How long an operation takes. The default is one turn of the event loop. Simulations use virtual time. */
  readonly hop?: (operation: Operation) => Promise<void>;
  /** Creates the DiskError of the build that uses the disk, because two builds in one process have different classes. */
  readonly error?: (code: string, message: string) => Error;
  /** Simulates misdirected reads and writes. Returns the wrong location, or null to use the right one. */
  readonly misdirect?: (operation: Operation, offset: number, length: number) => { path: string; offset: number } | null;
  readonly trackSites?: boolean;
  /** Called before an operation takes effect. */
  readonly beforeOperation?: (operation: Operation) => void;
  /** Returns the errno name to fail with, or null. After a failed `datasync`, its data can still be read but will never reach the disk. */
  readonly fault?: (operation: Operation) => string | null;
  /** Makes a sync succeed without doing anything, to check that a test would notice. */
  readonly ignoreSync?: (operation: Operation) => boolean;
}

interface UnsyncedWrite {
  readonly offset: number;
  readonly bytes: Buffer;
}

class FileNode {
  readonly type = 'file';
  /** Increases whenever the durable bytes change. */
  version = 0;
  durable: Buffer;
  current: Buffer;
  unsynced: UnsyncedWrite[] = [];
  holes = new Holes();
  durableHoles = new Holes();

  constructor(durable: Buffer, current = durable) {
    this.durable = Buffer.from(durable);
    this.current = Buffer.from(current);
  }

  write(offset: number, bytes: Buffer): void {
    this.holes.write(this.current.length, offset, offset + bytes.length);
    this.current = overwrite(this.current, offset, bytes);
  }

  shorten(length: number): void {
    this.current = Buffer.from(this.current.subarray(0, length));
    this.durable = Buffer.from(this.durable.subarray(0, length));
    for (const holes of [this.holes, this.durableHoles]) holes.truncate(length);
  }

  persist(offset: number, bytes: Buffer): void {
    this.durableHoles.write(this.durable.length, offset, offset + bytes.length);
    this.durable = overwrite(this.durable, offset, bytes);
  }
}

class FolderNode {
  readonly type = 'folder';
  readonly durable = new Map<string, Node>();
  readonly current = new Map<string, Node>();
  /** A cache, sorted by name, because the simulator reads it after every event. Null after `durable` has changed. */
  durableFiles: readonly DurableFile[] | null = null;
}

type Node = FileNode | FolderNode;

/** A change of names that a crash can still undo. The removals and additions are atomic. */
interface NameChange {
  readonly removals: readonly (readonly [FolderNode, string])[];
  readonly additions: readonly (readonly [FolderNode, string, Node])[];
}

interface State {
  readonly root: FolderNode;
  readonly changes: NameChange[];
}

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Each caller gets its own promise. A shared one would keep all its waiting callers in memory. */
const never = (): Promise<never> => new Promise(() => undefined);

/** Always shows the current state of the file. */
export class DurableFile {
  readonly name: string;
  readonly #node: FileNode;

  constructor(name: string, node: FileNode) {
    this.name = name;
    this.#node = node;
  }

  /** Identifies the file, even after it was renamed. */
  get file(): object {
    return this.#node;
  }

  /** Increases whenever the durable bytes change. */
  get version(): number {
    return this.#node.version;
  }

  /** Callers must not change or keep this buffer. */
  get bytes(): Buffer {
    return this.#node.durable;
  }
}

export class SimulatedDisk implements Disk {
  readonly #state: State;
  readonly #options: SimulatedDiskOptions;
  readonly #openFiles = new Map<DiskFile, FileNode>();
  #operations = 0;
  #crashAt = Number.POSITIVE_INFINITY;
  #frozen = false;
  #onFrozen: () => void = () => undefined;
  /** Resolves when the operation given to `crashAt` is reached. */
  readonly crashed: Promise<void>;

  constructor(options: SimulatedDiskOptions = {}, state: State = { root: new FolderNode(), changes: [] }) {
    this.#options = options;
    this.#state = state;
    this.crashed = new Promise((resolve) => (this.#onFrozen = resolve));
  }

  #error(code: string, message: string): Error {
    return this.#options.error?.(code, message) ?? new DiskError(code, message);
  }

  get operations(): number {
    return this.#operations;
  }

  /** From this operation on, nothing takes effect and no call returns. */
  crashAt(operationNumber: number): void {
    this.#crashAt = operationNumber;
  }

  freeze(): void {
    this.#frozen = true;
    this.#openFiles.clear();
    this.#onFrozen();
  }

  afterCrash(random: Random, mode: CrashMode = 'random', options: SimulatedDiskOptions = {}): SimulatedDisk {
    return new SimulatedDisk(options, crash(this.#state, drawn(random, mode), drawn(random, mode)));
  }

  /**
   * All disks that a power failure may leave. First it chooses which unsynced names survive, and then, for the files that exist, which of
   * their written 512-byte units survive. `choices` returns the choices to try for a number of items.
   */
  *crashOutcomes(choices: (count: number) => Iterable<Choice>, options: SimulatedDiskOptions = {}): Iterable<CrashOutcome> {
    for (const names of choices(this.#state.changes.length)) {
      let count = 0;
      crash(this.#state, scripted(names), () => {
        count += 1;
        return false;
      });
      for (const units of choices(count)) {
        const disk = new SimulatedDisk(options, crash(this.#state, scripted(names), scripted(units)));
        yield { names, units, disk };
      }
    }
  }

  fork(options: SimulatedDiskOptions = {}): SimulatedDisk {
    return new SimulatedDisk(options, cloneState(this.#state));
  }

  /** The files of a folder that survive any crash, sorted by name, with their durable bytes. */
  durableFiles(folder: string): readonly DurableFile[] {
    let node: Node | undefined = this.#state.root;
    for (const name of folder.split('/')) {
      node = node?.type === 'folder' ? node.durable.get(name) : undefined;
    }
    if (node?.type !== 'folder') return [];
    node.durableFiles ??= [...node.durable]
      .flatMap(([name, child]) => (child.type === 'file' ? [new DurableFile(name, child)] : []))
      .sort((left, right) => (left.name < right.name ? -1 : 1));
    return node.durableFiles;
  }

  /** Whether a process sees this path. */
  isThere(path: string): boolean {
    return this.#find(path) !== null;
  }

  /** The largest number of units that one unsynced write to a file below `folder` touches. With two or more, a crash can tear the write. */
  unsyncedUnits(folder: string, suffix: string): number {
    let most = 0;
    for (const { path, file } of listFolder(this.#state.root, '')) {
      if (!path.startsWith(`${folder}/`) || !path.endsWith(suffix)) continue;
      for (const { offset, bytes } of file.unsynced) {
        const last = Math.floor((offset + Math.max(1, bytes.length) - 1) / TEAR_UNIT_BYTES);
        most = Math.max(most, last - Math.floor(offset / TEAR_UNIT_BYTES) + 1);
      }
    }
    return most;
  }

  get usedBytes(): number {
    return this.#usedBytes();
  }

  /** Simulates bit rot: flips one bit, both on disk and for readers. */
  flipBit(path: string, byte: number, bit: number): void {
    const file = this.#file(path);
    file.version += 1;
    for (const bytes of new Set([file.current, file.durable])) bytes.writeUInt8(bytes.readUInt8(byte) ^ (1 << bit), byte);
  }

  /** Simulates bit rot: overwrites bytes, both on disk and for readers. Returns false if they were the same before. */
  overwrite(path: string, offset: number, bytes: Buffer): boolean {
    const file = this.#file(path);
    const isOther = !file.current.subarray(offset, offset + bytes.length).equals(bytes);
    file.write(offset, bytes);
    file.persist(offset, bytes);
    return isOther;
  }

  /** Replaces the content of a file, both on disk and for readers. */
  replace(path: string, bytes: Buffer): void {
    const file = this.#file(path);
    file.current = Buffer.from(bytes);
    file.durable = Buffer.from(bytes);
    for (const holes of [file.holes, file.durableHoles]) holes.truncate(0);
  }

  /** Simulates data loss at the end of a file. */
  shorten(path: string, length: number): void {
    this.#file(path).shorten(length);
  }

  lengthOf(path: string): number {
    return this.#file(path).current.length;
  }

  contents(path: string): Buffer {
    return Buffer.from(this.#file(path).current);
  }

  /** The number of bytes that the next datasync of this file must write. */
  unsyncedBytes(path: string): number {
    return this.#file(path).unsynced.reduce((total, { bytes }) => total + bytes.length, 0);
  }

  /** Lists every file with its length and checksum, as a process sees them, to check that nothing has changed. */
  listing(): string[] {
    return listFolder(this.#state.root, '').map(({ path, file }) => `${path} ${file.current.length} ${crc32(file.current)}`);
  }

  async list(folder: string): Promise<string[]> {
    await this.#begin('read', folder);
    const node = this.#find(folder);
    return node?.type === 'folder' ? [...node.current.keys()].sort() : [];
  }

  async exists(path: string): Promise<boolean> {
    await this.#begin('read', path);
    return this.#find(path) !== null;
  }

  async open(path: string, { create = false }: { readonly create?: boolean } = {}): Promise<DiskFile> {
    await this.#begin(create ? 'create' : 'read', path);
    const existing = this.#find(path);
    if (!create) {
      if (existing?.type !== 'file') throw this.#error('ENOENT', `open ${path}: there is no such file`);
      return this.#handle(path, existing);
    }
    if (existing) throw this.#error('EEXIST', `open ${path}: it exists`);
    const { folder, name } = this.#parent(path);
    const node = new FileNode(Buffer.alloc(0));
    this.#change({ removals: [], additions: [[folder, name, node]] });
    return this.#handle(path, node);
  }

  async openPages(path: string): Promise<NamedPageFile> {
    const file = await this.open(path, { create: !this.isThere(path) });
    const node = this.#file(path);
    return {
      bytes: node.current.length,
      occupiedBytes: () => node.current.length - node.holes.bytes,
      read: (first, target) => {
        const operation = this.#beginNow('read', path);
        const offset = first * PAGE_BYTES;
        const elsewhere = operation && this.#options.misdirect?.(operation, offset, target.length);
        const bytes = elsewhere ? this.#stray(elsewhere.path, elsewhere.offset, target.length) : node.current.subarray(offset);
        target.fill(0, bytes.copy(target));
      },
      write: (first, pages) => {
        const operation = this.#beginNow('write', path);
        // A process that has crashed still runs to the end of its turn, and must then keep its pages.
        if (operation) this.#writeMaybeElsewhere(operation, node, first * PAGE_BYTES, Buffer.concat(pages));
        else throw this.#error('EIO', `write ${path}: the machine has crashed`);
      },
      readLater: async (first, count, use) => {
        const bytes = await file.read(first * PAGE_BYTES, count * PAGE_BYTES);
        use(Buffer.concat([bytes], count * PAGE_BYTES));
      },
      writeLater: (first, pages) => file.write(first * PAGE_BYTES, [Buffer.concat(pages)]),
      sync: () => file.datasync(),
      truncate: (count) => {
        if (!this.#beginNow('write', path)) return;
        node.shorten(count * PAGE_BYTES);
        node.unsynced = node.unsynced
          .filter(({ offset }) => offset < count * PAGE_BYTES)
          .map(({ offset, bytes }) => ({ offset, bytes: bytes.subarray(0, count * PAGE_BYTES - offset) }));
      },
      close: () => file.close(),
    };
  }

  scratchPages(): OpenPageFile {
    return new MemoryPageFile();
  }

  async makeFolder(path: string): Promise<void> {
    await this.#begin('makeFolder', path);
    let folder = this.#state.root;
    for (const name of path.split('/').filter((part) => part !== '')) {
      const existing = folder.current.get(name);
      assert(existing?.type !== 'file', 'a folder cannot be created in place of a file');
      const child = existing ?? new FolderNode();
      if (!existing) this.#change({ removals: [], additions: [[folder, name, child]] });
      folder = child;
    }
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#begin('rename', to);
    const node = this.#find(from);
    if (!node) throw this.#error('ENOENT', `rename ${from}: there is no such file`);
    const target = this.#find(to);
    if (target?.type === 'folder' && target.current.size > 0) throw this.#error('ENOTEMPTY', `rename to ${to}: it is not empty`);
    const source = this.#parent(from);
    const destination = this.#parent(to);
    this.#change({ removals: [[source.folder, source.name]], additions: [[destination.folder, destination.name, node]] });
  }

  async remove(path: string): Promise<void> {
    await this.#begin('remove', path);
    const node = this.#find(path);
    if (!node) return;
    const { folder, name } = this.#parent(path);
    this.#removeTree(folder, name, node);
  }

  /** Removes the contents of a folder first, one name at a time, as a recursive removal does. */
  #removeTree(folder: FolderNode, name: string, node: Node): void {
    if (node.type === 'folder') for (const [childName, child] of [...node.current]) this.#removeTree(node, childName, child);
    this.#change({ removals: [[folder, name]], additions: [] });
  }

  async syncFolder(path: string): Promise<void> {
    const operation = await this.#begin('syncFolder', path);
    const folder = this.#find(path);
    if (folder?.type !== 'folder') throw this.#error('ENOENT', `sync folder ${path}: there is no such folder`);
    if (this.#options.ignoreSync?.(operation)) return;
    const { changes } = this.#state;
    const synced = changes.filter((change) => touches(change, folder));
    for (const change of synced) {
      applyChange(change);
      changes.splice(changes.indexOf(change), 1);
    }
  }

  async space(): Promise<{ readonly freeBytes: number; readonly totalBytes: number }> {
    await this.#begin('space', '');
    const totalBytes = this.#options.capacityBytes ?? 2 ** 40;
    return { freeBytes: Math.max(0, totalBytes - this.#usedBytes()), totalBytes };
  }

  #usedBytes(): number {
    const files = new Set([...listFolder(this.#state.root, '').map(({ file }) => file), ...this.#openFiles.values()]);
    return [...files].reduce((total, { current, holes }) => total + current.length - holes.bytes, 0);
  }

  #handle(path: string, node: FileNode): DiskFile {
    const file: DiskFile = {
      size: async () => {
        await this.#begin('read', path);
        return node.current.length;
      },
      read: async (offset, length) => {
        const operation = await this.#begin('read', path);
        const elsewhere = this.#options.misdirect?.(operation, offset, length);
        if (elsewhere) return this.#stray(elsewhere.path, elsewhere.offset, length);
        return Buffer.from(node.current.subarray(offset, offset + length));
      },
      write: async (offset, chunks) => {
        const operation = await this.#begin('write', path);
        this.#writeMaybeElsewhere(operation, node, offset, Buffer.concat(chunks));
      },
      writeDurably: async (offset, chunks) => {
        await file.write(offset, chunks);
        await file.datasync();
      },
      datasync: async () => {
        const operation = await this.#begin('datasync', path, () => (node.unsynced = []));
        if (this.#options.ignoreSync?.(operation)) return;
        for (const write of node.unsynced) node.persist(write.offset, write.bytes);
        if (node.unsynced.length > 0) node.version += 1;
        node.unsynced = [];
      },
      close: async () => {
        if (this.#frozen) await never();
        this.#openFiles.delete(file);
      },
    };
    this.#openFiles.set(file, node);
    return file;
  }

  #stray(path: string, offset: number, length: number): Buffer {
    return Buffer.from(this.#file(path).current.subarray(offset, offset + length));
  }

  #writeMaybeElsewhere(operation: Operation, node: FileNode, offset: number, bytes: Buffer): void {
    const elsewhere = this.#options.misdirect?.(operation, offset, bytes.length);
    if (elsewhere === null || elsewhere === undefined) this.#write(operation.path, node, offset, bytes);
    else this.#writeElsewhere(elsewhere.path, elsewhere.offset, bytes);
  }

  /** The write is lost if the wrong file was removed in the meantime. */
  #writeElsewhere(path: string, offset: number, bytes: Buffer): void {
    const node = this.#find(path);
    if (node?.type === 'file') this.#write(path, node, offset, bytes);
  }

  #write(path: string, node: FileNode, offset: number, bytes: Buffer): void {
    const growth = node.holes.neededBytes(node.current.length, offset, offset + bytes.length);
    const { capacityBytes } = this.#options;
    if (growth > 0 && capacityBytes !== undefined && this.#usedBytes() + growth > capacityBytes) {
      throw this.#error('ENOSPC', `write ${path}: no space left`);
    }
    node.write(offset, bytes);
    node.unsynced.push({ offset, bytes });
  }

  /** An operation takes effect only after a turn of the event loop, so callers that forget to await it are noticed. */
  async #begin(kind: OperationKind, path: string, onFault: () => void = () => undefined): Promise<Operation> {
    const isCounted = kind !== 'read' && kind !== 'space';
    const isSync = kind === 'datasync' || kind === 'syncFolder';
    const site = this.#options.trackSites === true && isSync ? callSite() : '';
    if (this.#frozen) await never();
    if (isCounted) this.#operations += 1;
    const operation: Operation = { number: isCounted ? this.#operations : 0, kind, path, site };
    if (isCounted && this.#operations >= this.#crashAt) this.freeze();
    else this.#options.beforeOperation?.(operation);
    await (this.#options.hop ?? nextTurn)(operation);
    if (this.#isFrozen()) await never();
    const code = this.#options.fault?.(operation) ?? null;
    if (code === null) return operation;
    onFault();
    throw this.#error(code, `${kind} ${path}: injected`);
  }

  /** Like `#begin`, for a call that blocks the thread. Null if the disk is frozen. */
  #beginNow(kind: 'read' | 'write', path: string): Operation | null {
    if (this.#frozen) return null;
    if (kind === 'write') this.#operations += 1;
    const operation: Operation = { number: kind === 'write' ? this.#operations : 0, kind, path, site: '' };
    if (kind === 'write' && this.#operations >= this.#crashAt) this.freeze();
    else this.#options.beforeOperation?.(operation);
    if (this.#isFrozen()) return null;
    const code = this.#options.fault?.(operation) ?? null;
    if (code !== null) throw this.#error(code, `${kind} ${path}: injected`);
    return operation;
  }

  #isFrozen(): boolean {
    return this.#frozen;
  }

  #change(change: NameChange): void {
    for (const [folder, name] of change.removals) folder.current.delete(name);
    for (const [folder, name, node] of change.additions) folder.current.set(name, node);
    this.#state.changes.push(change);
  }

  #find(path: string): Node | null {
    let node: Node = this.#state.root;
    for (const name of path.split('/').filter((part) => part !== '')) {
      const child: Node | undefined = node.type === 'folder' ? node.current.get(name) : undefined;
      if (!child) return null;
      node = child;
    }
    return node;
  }

  #file(path: string): FileNode {
    const node = this.#find(path);
    assert(node?.type === 'file', `there is a file ${path}`);
    return node;
  }

  #parent(path: string): { readonly folder: FolderNode; readonly name: string } {
    const slash = path.lastIndexOf('/');
    const folder = this.#find(slash < 0 ? '' : path.slice(0, slash));
    if (folder?.type !== 'folder') throw this.#error('ENOENT', `${path}: there is no such folder`);
    return { folder, name: path.slice(slash + 1) };
  }
}

function overwrite(target: Buffer, offset: number, bytes: Buffer): Buffer {
  const end = offset + bytes.length;
  const result = end > target.length ? extended(target, end) : target;
  bytes.copy(result, offset);
  return result;
}

/** Memory in which one file is followed by zeros. Without this room, each append would copy the whole file. */
const withRoom = new WeakSet<ArrayBufferLike>();

function extended(file: Buffer, length: number): Buffer {
  if (withRoom.has(file.buffer) && length <= file.buffer.byteLength) return Buffer.from(file.buffer, 0, length);
  const larger = Buffer.from(new ArrayBuffer(Math.max(length, 2 * file.length)), 0, length);
  withRoom.add(larger.buffer);
  file.copy(larger);
  return larger;
}

/** Decides whether the next item survives. The order of the items depends only on the state. */
type Survival = () => boolean;

function drawn(random: Random, mode: CrashMode): Survival {
  let kept = false;
  return () => {
    kept = !kept;
    if (mode === 'tear') return kept;
    return mode === 'random' ? random.below(2) === 1 : mode === 'keep-all';
  };
}

function scripted(choice: Choice): Survival {
  let position = 0;
  return () => {
    position += 1;
    return present(choice[position - 1], 'a choice covers every item');
  };
}

/** Copies the state after a power failure, with the durable data and whatever else survives. */
function crash(state: State, nameSurvives: Survival, unitSurvives: Survival): State {
  const { root, changes } = cloneState(state);
  for (const change of changes) if (nameSurvives()) applyChange(change);
  settle(root, unitSurvives);
  return { root, changes: [] };
}

function touches(change: NameChange, folder: FolderNode): boolean {
  return change.removals.some(([each]) => each === folder) || change.additions.some(([each]) => each === folder);
}

function applyChange(change: NameChange): void {
  for (const [folder, name] of change.removals) folder.durable.delete(name);
  for (const [folder, name, node] of change.additions) folder.durable.set(name, node);
  for (const [folder] of [...change.removals, ...change.additions]) folder.durableFiles = null;
}

function settle(folder: FolderNode, survives: Survival): void {
  folder.current.clear();
  for (const [name, node] of folder.durable) {
    folder.current.set(name, node);
    if (node.type === 'folder') settle(node, survives);
    else settleFile(node, survives);
  }
}

function settleFile(file: FileNode, survives: Survival): void {
  for (const write of file.unsynced) {
    for (let at = write.offset; at < write.offset + write.bytes.length;) {
      const unitEnd = Math.min((Math.floor(at / TEAR_UNIT_BYTES) + 1) * TEAR_UNIT_BYTES, write.offset + write.bytes.length);
      if (survives()) file.persist(at, write.bytes.subarray(at - write.offset, unitEnd - write.offset));
      at = unitEnd;
    }
  }
  file.version += 1;
  file.current = Buffer.from(file.durable);
  file.holes = new Holes(file.durableHoles);
  file.unsynced = [];
}

function cloneState({ root, changes }: State): State {
  const copies = new Map<Node, Node>();
  const copyNode = (node: Node): Node => {
    const known = copies.get(node);
    if (known) return known;
    if (node.type === 'file') {
      const copy = new FileNode(node.durable, node.current);
      copy.unsynced = [...node.unsynced];
      copy.holes = new Holes(node.holes);
      copy.durableHoles = new Holes(node.durableHoles);
      copies.set(node, copy);
      return copy;
    }
    return copyFolder(node);
  };
  const copyFolder = (folder: FolderNode): FolderNode => {
    const known = copies.get(folder);
    if (known?.type === 'folder') return known;
    const copy = new FolderNode();
    copies.set(folder, copy);
    for (const [name, child] of folder.durable) copy.durable.set(name, copyNode(child));
    for (const [name, child] of folder.current) copy.current.set(name, copyNode(child));
    return copy;
  };
  const copied = changes.map(({ removals, additions }) => ({
    removals: removals.map(([folder, name]) => [copyFolder(folder), name] as const),
    additions: additions.map(([folder, name, node]) => [copyFolder(folder), name, copyNode(node)] as const),
  }));
  return { root: copyFolder(root), changes: copied };
}

function listFolder(folder: FolderNode, prefix: string): { readonly path: string; readonly file: FileNode }[] {
  return [...folder.current.keys()].sort().flatMap((name) => {
    const node = present(folder.current.get(name), 'a listed name is there');
    const path = prefix + name;
    return node.type === 'file' ? [{ path, file: node }] : listFolder(node, `${path}/`);
  });
}

/** The innermost stack frame in src/replication/log, as `file function:line`. */
function callSite(): string {
  for (const line of (new Error('site').stack ?? '').split('\n')) {
    const match = /at (?:async )?(?:(\S+) )?.*\/src\/replication\/log\/([a-z-]+)\.ts:(\d+):(\d+)/.exec(line);
    if (match) return `${match[2] ?? ''} ${match[1] ?? ''} ${match[3] ?? ''}:${match[4] ?? ''}`;
  }
  return 'elsewhere';
}
