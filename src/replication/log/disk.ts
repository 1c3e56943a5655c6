import type { PageFile } from '../../storage/pages/page-file.ts';

/**
 * The interface to the disk. Production uses node:fs (`node-disk.ts`); tests and the simulator use a disk that loses, tears and
 * reorders unsynced data (`test/support/simulated-disk.ts`). Paths are relative to the data folder and use `/`.
 *
 * All callers must expect the following after a crash. Bytes written since the last completed `datasync` of the file may be
 * there, missing, or partly there in units of 512 bytes, in any order. A name created, renamed or removed since the last
 * completed `syncFolder` of its folder may be there or not.
 */
export interface Disk {
  /** Names in a folder, sorted; empty if the folder does not exist. */
  list(folder: string): Promise<string[]>;
  exists(path: string): Promise<boolean>;
  /** Opens a file for reading and writing. `create: true` creates an empty file, and fails with EEXIST if it exists. */
  open(path: string, options?: { readonly create?: boolean }): Promise<DiskFile>;
  /** Opens a file of pages, and creates it if it doesn't exist. */
  openPages(path: string): Promise<NamedPageFile>;
  /** A file of pages without a name, whose space is free again once it is closed. */
  scratchPages(): OpenPageFile;
  /** Says that the new files of this folder will be overwritten in pieces. */
  willOverwrite?(folder: string): Promise<void>;
  /** Creates the folder and its parents. */
  makeFolder(path: string): Promise<void>;
  /** Atomic within the data folder. Replaces an existing file of that name. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a file, or a folder with its content. Does nothing if it does not exist. */
  remove(path: string): Promise<void>;
  /** Makes created, renamed and removed names in this folder durable. '' is the data folder itself. */
  syncFolder(path: string): Promise<void>;
  space(): Promise<Space>;
}

export interface Space {
  readonly freeBytes: number;
  readonly totalBytes: number;
  /** Even an overwrite may need new space. */
  readonly copiesOnWrite?: boolean;
}

export interface OpenPageFile extends PageFile {
  /** Its size when it was opened. */
  readonly bytes: number;
  /** No other call may be in progress. */
  close(): Promise<void>;
}

export interface NamedPageFile extends OpenPageFile {
  /** Each write takes new space, and only shortening the file is sure to free any. */
  readonly keepsOverwritten?: boolean;
  /** What it takes of the volume now, without its holes. @throws DiskError */
  occupiedBytes(): number;
}

export interface DiskFile {
  size(): Promise<number>;
  /** The result is shorter than `length` only at the end of the file. */
  read(offset: number, length: number): Promise<Buffer>;
  /** Writes all chunks, one after the other, starting at `offset`. */
  write(offset: number, chunks: readonly Uint8Array[]): Promise<void>;
  /**
   * `write` and `datasync` in one call. Once it resolves, these bytes are durable, but other writes may not be. If it rejects,
   * the state on disk is unknown (S10).
   */
  writeDurably(offset: number, chunks: readonly Uint8Array[]): Promise<void>;
  /**
   * fdatasync: once it resolves, all writes that resolved before the call are durable. If it rejects, the state on disk is
   * unknown (S10).
   */
  datasync(): Promise<void>;
  close(): Promise<void>;
}

/** `code` is the errno name (EIO, ENOSPC, ENOENT, EEXIST …) if there is one. */
export class DiskError extends Error {
  override readonly name = 'DiskError';
  readonly code: string;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
