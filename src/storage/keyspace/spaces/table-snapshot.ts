/**
 * How snapshots store spaces. If any table has rows, one more section follows the databases: a marker, the number of tables, and
 * the space, name, size and rows of each table.
 */
import { ByteWriter, MalformedBytesError } from '../../../base/bytes.ts';
import type { ByteReader } from '../../../base/bytes.ts';
import { SPACE_NAMES, TABLE_KEY_BYTES_MAX, TABLE_VALUE_BYTES_MAX } from '../../../base/space.ts';
import type { Table } from '../../../base/space.ts';
import type { Chunks } from '../snapshot/chunks.ts';
import type { Spaces, StoredTable } from './spaces.ts';

/** Takes the place of a database number. */
export const SPACES_MARK = 0xff;

const SECTION_BYTES = 1 + 4;
const TABLE_BYTES = 1 + 8 + 1;
const ROW_BYTES = 4 + 4;

export function* tableChunks(tables: readonly StoredTable[], chunks: Chunks): Generator<Buffer, void, undefined> {
  chunks.add(new ByteWriter().uint8(SPACES_MARK).uint32(tables.length).view());
  const lengths = Buffer.alloc(ROW_BYTES);
  for (const { space, name, tree } of tables) {
    const writer = new ByteWriter().uint8(SPACE_NAMES.indexOf(space)).uint53(tree.size);
    chunks.add(writer.uint8(Buffer.byteLength(name)).raw(Buffer.from(name)).view());
    for (const { key, value } of tree.from()) {
      lengths.writeUInt32LE(value.length, lengths.writeUInt32LE(key.length));
      chunks.add(lengths);
      chunks.add(key);
      chunks.add(value);
      if (chunks.hasFull) yield* chunks.takeFull();
    }
  }
}

export class TableReader {
  readonly #spaces: Spaces;
  /** Null before the start of the section. */
  #tablesLeft: number | null = null;
  #table: Table | null = null;
  #rowsLeft = 0;

  constructor(spaces: Spaces) {
    this.#spaces = spaces;
  }

  get isComplete(): boolean {
    return this.#tablesLeft === 0 && this.#rowsLeft === 0;
  }

  /**
   * Reads the next item. Returns false, and reads nothing, if it is not complete yet.
   *
   * @param has tells whether that many bytes are available
   * @throws MalformedBytesError
   */
  readItem(reader: ByteReader, bytes: Buffer, has: (needed: number) => boolean): boolean {
    if (this.#tablesLeft === null) {
      if (!has(SECTION_BYTES)) return false;
      reader.skip(1);
      this.#tablesLeft = reader.uint32();
      return true;
    }
    if (this.#table && this.#rowsLeft > 0) return this.#readRow(this.#table, reader, bytes, has);
    if (!has(TABLE_BYTES) || !has(TABLE_BYTES + bytes.readUInt8(reader.offset + TABLE_BYTES - 1))) return false;
    const space = SPACE_NAMES[reader.uint8()];
    if (!space) throw new MalformedBytesError('the data contains an unsupported space');
    this.#rowsLeft = reader.uint53();
    this.#table = this.#spaces.table(space, reader.raw(reader.uint8()).toString());
    this.#tablesLeft -= 1;
    return true;
  }

  #readRow(table: Table, reader: ByteReader, bytes: Buffer, has: (needed: number) => boolean): boolean {
    if (!has(ROW_BYTES)) return false;
    const [keyLength, valueLength] = [bytes.readUInt32LE(reader.offset), bytes.readUInt32LE(reader.offset + 4)];
    if (keyLength > TABLE_KEY_BYTES_MAX || valueLength > TABLE_VALUE_BYTES_MAX)
      throw new MalformedBytesError('a row in the data is too long');
    if (!has(ROW_BYTES + keyLength + valueLength)) return false;
    reader.skip(ROW_BYTES);
    const sizeBefore = table.size;
    table.set(reader.raw(keyLength), reader.raw(valueLength));
    if (table.size === sizeBefore) throw new MalformedBytesError('the data contains a row twice');
    this.#rowsLeft -= 1;
    return true;
  }
}
