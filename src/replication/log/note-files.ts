/** Files with notes on consecutive entries of the kept log (member/snapshots/entry-notes.ts). Each is written once, and ends with a checksum. */
import { crc32 } from 'node:zlib';
import { DiskError } from './disk.ts';
import type { Disk } from './disk.ts';
import { pathIn, readWholeFile, TEMPORARY_SUFFIX, writeDurably } from './durable-file.ts';

const NAME = /^(\d+)-(\d+)-(\d+)\.notes\.new$/;
const CHECKSUM_BYTES = 4;

/** The entries from `after + 1` to `last`. */
export interface IndexRange {
  readonly after: number;
  readonly last: number;
}

export interface NoteBlock extends IndexRange {
  readonly bytes: Buffer;
}

interface NoteFile extends IndexRange {
  readonly fileBytes: number;
}

const nameOf = ({ after, last, fileBytes }: NoteFile): string => `${after}-${last}-${fileBytes}.notes${TEMPORARY_SUFFIX}`;

export const isNoteFile = (name: string): boolean => NAME.test(name);

export class NoteFiles {
  bytes = 0;
  readonly #disk: Disk;
  readonly #folder: string;
  /** Ordered by `last`. They may overlap. */
  readonly #files: NoteFile[] = [];

  /** @param names those in the folder */
  constructor(disk: Disk, folder: string, names: readonly string[]) {
    [this.#disk, this.#folder] = [disk, folder];
    for (const [, after, last, fileBytes] of names.map((name) => NAME.exec(name)).filter((match) => match !== null))
      this.#add({ after: Number(after), last: Number(last), fileBytes: Number(fileBytes) });
  }

  get ranges(): readonly IndexRange[] {
    return this.#files;
  }

  #add(file: NoteFile): void {
    this.#files.splice(this.#files.findLastIndex(({ last }) => last <= file.last) + 1, 0, file);
    this.bytes += file.fileBytes;
  }

  /** @throws DiskError */
  async write({ after, last, bytes }: NoteBlock): Promise<void> {
    const file = { after, last, fileBytes: bytes.length + CHECKSUM_BYTES };
    const content = Buffer.concat([bytes], file.fileBytes);
    content.writeUInt32LE(crc32(bytes), bytes.length);
    try {
      await writeDurably(this.#disk, this.#folder, nameOf(file), content);
    } catch (error) {
      await this.#disk.remove(pathIn(this.#folder, nameOf(file) + TEMPORARY_SUFFIX));
      throw error;
    }
    this.#add(file);
  }

  /** The block with the note on this entry; null if there is none. @throws DiskError, also for damage */
  async read(index: number): Promise<NoteBlock | null> {
    const file = this.#files.find(({ after, last }) => after < index && index <= last);
    if (!file) return null;
    const path = pathIn(this.#folder, nameOf(file));
    const content = await readWholeFile(this.#disk, path);
    const bytes = content.subarray(0, -CHECKSUM_BYTES);
    if (content.length !== file.fileBytes || content.readUInt32LE(bytes.length) !== crc32(bytes))
      throw new DiskError('EIO', `${path} is damaged`);
    return { ...file, bytes };
  }

  /** @throws DiskError */
  async dropThrough(index: number): Promise<void> {
    for (let oldest = this.#files[0]; oldest && oldest.last <= index; oldest = this.#files[0]) {
      await this.#disk.remove(pathIn(this.#folder, nameOf(oldest)));
      this.#files.shift();
      this.bytes -= oldest.fileBytes;
    }
  }
}
