/** What a reader needs to know about an applied entry, and the log lacks: about 30 bytes, in blocks for consecutive entries. */
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { WatchedRow } from '../../base/space.ts';
import type { NoteBlock } from '../../replication/log/note-files.ts';
import { ShardState } from '../../storage/keyspace/shard/shard-state.ts';
import { StateHash } from '../../storage/keyspace/changes/state-hash.ts';

const BLOCK_BYTES = 256 * 1024;
const IS_COPYING = 1;
const HAS_EFFECTS = 2;

/** What an entry has changed that concerns other shards or files (rule S28). */
export interface EntryEffects {
  readonly rows: readonly WatchedRow[];
  readonly shardBefore: ShardState | null;
  readonly shard: ShardState | null;
}

export interface EntryNote {
  readonly term: number;
  readonly timeMs: number;
  /** Of the state after it. */
  readonly hash: StateHash;
  readonly isCopying: boolean | undefined;
  readonly effects: EntryEffects | undefined;
}

export interface ReadNote extends EntryNote {
  readonly index: number;
  readonly hashBefore: StateHash;
  readonly payloadBytes: number;
}

/** The notes that are not on disk yet. */
export class NewNotes {
  #sealed: NoteBlock[] = [];
  #open: { readonly after: number; last: number; readonly writer: ByteWriter } | null = null;

  get blocks(): readonly NoteBlock[] {
    const open = this.#open;
    return open ? [...this.#sealed, { after: open.after, last: open.last, bytes: open.writer.view() }] : this.#sealed;
  }

  add(index: number, hashBefore: StateHash, { term, timeMs, hash, isCopying, effects }: EntryNote, payloadBytes: number): void {
    if (this.#open?.last !== index - 1 || this.#open.writer.length >= BLOCK_BYTES) {
      this.#sealed = [...this.blocks];
      this.#open = { after: index - 1, last: index, writer: new ByteWriter().uint32(hashBefore.first).uint32(hashBefore.second) };
    }
    const { writer } = this.#open;
    this.#open.last = index;
    writer.float64(term).float64(timeMs).uint32(hash.first).uint32(hash.second).uint32(payloadBytes);
    writer.uint8((isCopying === true ? IS_COPYING : 0) | (effects ? HAS_EFFECTS : 0));
    if (effects) writeEffects(writer, effects);
  }

  /** Forgets the blocks that end by this index. */
  dropThrough(index: number): void {
    [this.#sealed, this.#open] = [this.blocks.filter(({ last }) => last > index), null];
  }
}

function writeEffects(writer: ByteWriter, { rows, shardBefore, shard }: EntryEffects): void {
  writer.uint32(rows.length);
  for (const { table, key, value } of rows) {
    writer
      .text(table)
      .text(key)
      .boolean(value !== null);
    if (value !== null) writer.text(value);
  }
  // Only a change of the shard has an effect.
  for (const state of [shardBefore, shard]) writer.text(shard === shardBefore ? '' : (state?.toText() ?? ''));
}

function readEffects(reader: ByteReader): EntryEffects {
  const row = (): WatchedRow => ({ table: reader.text(), key: reader.text(), value: reader.boolean() ? reader.text() : null });
  const rows = Array.from({ length: reader.uint32() }, row);
  const [shardBefore = null, shard = null] = [reader.text(), reader.text()].map((text) =>
    text ? ShardState.fromText(text) : null,
  );
  return { rows, shardBefore, shard };
}

/** The notes of a block on the entries after this index. */
export function* notesAfter({ after, last, bytes }: NoteBlock, wanted: number): Generator<ReadNote, void, undefined> {
  const reader = new ByteReader(bytes);
  let hashBefore = new StateHash(reader.uint32(), reader.uint32());
  for (let index = after + 1; index <= last; index += 1) {
    const [term, timeMs, hash] = [reader.float64(), reader.float64(), new StateHash(reader.uint32(), reader.uint32())];
    const [payloadBytes, flags] = [reader.uint32(), reader.uint8()];
    const effects = flags & HAS_EFFECTS ? readEffects(reader) : undefined;
    const isCopying = flags & IS_COPYING ? true : undefined;
    if (index > wanted) yield { index, term, timeMs, hashBefore, hash, payloadBytes, isCopying, effects };
    hashBefore = hash;
  }
}
