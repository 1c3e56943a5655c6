/**
 * JSON documents. A small one is its text, packed in short pieces, so that a change logs only the pieces that differ. A large one is a
 * tree of branches (../json/branch.ts).
 */
import { present } from '../../../base/assert.ts';
import type { Pages } from '../../pages/pages.ts';
import type { StoredCollection } from './collection.ts';
import { Collection, PACKED_BYTES_MAX } from './collection.ts';
import type { ElementTree } from './element-tree.ts';
import { Branch, rootOf, setRoot } from '../json/branch.ts';
import type { Json } from '../json/branch.ts';
import { childOf, kindOf, textOfJson } from '../json/nodes.ts';
import { arrayText, childrenOfText, withChild } from '../json/text.ts';
import type { Step } from '../json/text.ts';
import type { Packed } from './packed.ts';

/** The name that RedisJSON and valkey-json give the type. */
export const JSON_TYPE = 'ReJSON-RL';

const PIECE_BYTES = 64;
const LAST_CHANGE_BYTES_MAX = 1024;

export type JsonEdit =
  /** Replaces a value or adds a member; null removes it. */
  | { readonly path: readonly Step[]; readonly text: string | null }
  /** Replaces elements of an array. */
  | { readonly path: readonly Step[]; readonly start: number; readonly removed: number; readonly inserted: readonly string[] };

/** Nothing outside of `path` has changed. If the rest is given, only these elements or this member of the value have. */
export type JsonChange = readonly [path: readonly Step[], first?: Step, removed?: number, inserted?: number];

export class JsonValue extends Collection {
  readonly type = JSON_TYPE;
  readonly size = 1;

  /** @param text canonical. @param onRecord called for each record that is written or removed, so that the caller can keep time */
  static of(pages: Pages, text: string, onRecord: () => unknown = () => undefined): JsonValue {
    const document = new JsonValue(pages);
    document.#setRoot(text, onRecord);
    return document;
  }

  /** Only valid until the next change. */
  get root(): Json {
    return this.packed ? textIn(this.packed) : rootOf(this.#tree);
  }

  get #tree(): ElementTree {
    return present(this.trees[0], 'a document that is not packed has a tree');
  }

  /** Where the last edits of a large document were. Its records don't tell, and replicas need a path. It is the header. */
  get lastChange(): JsonChange {
    return this.header.length === 0 ? [[]] : (JSON.parse(this.header.toString('latin1')) as JsonChange);
  }

  protected with(pages: Pages, stored: StoredCollection): JsonValue {
    return new JsonValue(pages, stored);
  }

  *recreate(key: Buffer): Generator<readonly (string | Buffer)[], void, undefined> {
    yield ['JSON.SET', key, '$', Buffer.from(textOfJson(this.root), 'latin1')];
  }

  protected unpack(packed: Packed): readonly ElementTree[] {
    const tree = this.newTree();
    setRoot(tree, textIn(packed), () => undefined);
    return [tree];
  }

  /** Applies edits in order. One whose place doesn't exist any more does nothing. */
  edit(edits: readonly JsonEdit[], onRecord: () => unknown): void {
    for (const edit of edits) {
      const { root } = this;
      const changed = edited(root, edit, 0, onRecord);
      if (changed !== root) this.#setRoot(changed, onRecord);
      onRecord();
    }
    if (this.packed) return;
    const change = JSON.stringify(changeOf(edits));
    this.header = Buffer.from(change.length > LAST_CHANGE_BYTES_MAX ? '' : change, 'latin1');
  }

  #setRoot(root: Json, onRecord: () => unknown): void {
    if (this.packed && typeof root === 'string' && root.length <= PACKED_BYTES_MAX) {
      this.repack(withText(this.packed, root));
      return;
    }
    if (this.packed) [this.packed, this.trees] = [null, [this.newTree()]];
    setRoot(this.#tree, root, onRecord);
  }
}

function textIn(packed: Packed): string {
  return Buffer.concat([...packed.from()]).toString('latin1');
}

/** Keeps the pieces at both ends that stay the same. */
function withText(packed: Packed, text: string): Packed {
  const pieces = Array.from(packed.from(), (piece) => piece.toString('latin1'));
  let [first, last, start, end] = [0, pieces.length, 0, text.length];
  for (const piece of pieces) {
    if (!text.startsWith(piece, start)) break;
    [first, start] = [first + 1, start + piece.length];
  }
  for (const piece of pieces.slice(first).reverse()) {
    if (end - piece.length < start || !text.endsWith(piece, end)) break;
    [last, end] = [last - 1, end - piece.length];
  }
  const bytes = Buffer.from(text.slice(start, end), 'latin1');
  const count = Math.ceil(bytes.length / PIECE_BYTES);
  const cutAt = (at: number): number => Math.floor((at * bytes.length) / count);
  const inserted = Array.from({ length: count }, (_, at) => bytes.subarray(cutAt(at), cutAt(at + 1)));
  return packed.splice(first, last - first, inserted);
}

/** Returns what replaces the value. A branch changes in place. @param depth how many steps of the path lead to the value */
function edited(value: Json, edit: JsonEdit, depth: number, onRecord: () => unknown): Json {
  const step = edit.path[depth];
  if (step === undefined) return replaced(value, edit, onRecord);
  const child = childOf(value, step);
  const text = depth === edit.path.length - 1 && 'text' in edit ? edit.text : undefined;
  const isAdded = typeof text === 'string' && typeof step === 'string' && kindOf(value) === 'object';
  if (child === undefined && !isAdded) return value;
  const changed = text === null ? null : edited(child ?? 'null', edit, depth + 1, onRecord);
  if (changed === child) return value;
  if (typeof value === 'string') return withChild(value, step, changed === null ? null : textOfJson(changed));
  if (changed === null) value.remove(step, onRecord);
  else value.set(step, changed, onRecord);
  return value;
}

function replaced(value: Json, edit: JsonEdit, onRecord: () => unknown): Json {
  if ('text' in edit) {
    if (value instanceof Branch) value.clear(onRecord);
    return present(edit.text, 'the root is removed with its key');
  }
  const { start, removed, inserted } = edit;
  if (value instanceof Branch) {
    value.splice(start, removed, inserted, onRecord);
    return value;
  }
  const elements = Array.from(childrenOfText(value), ([, element]) => element);
  return arrayText([...elements.slice(0, start), ...inserted, ...elements.slice(start + removed)]);
}

function changeOf(edits: readonly JsonEdit[]): JsonChange {
  const [first] = edits;
  if (!first) return [[]];
  if (edits.length === 1 && !('text' in first)) return [first.path, first.start, first.removed, first.inserted.length];
  const step = first.path.at(-1);
  if (edits.length === 1 && 'text' in first && first.text === null && step !== undefined)
    return [first.path.slice(0, -1), step, 1, 0];
  let shared = first.path.length;
  for (const edit of edits) {
    if ('text' in edit && edit.text === null) shared = Math.min(shared, edit.path.length - 1);
    for (let at = 0; at < shared; at += 1) if (edit.path[at] !== first.path[at]) shared = at;
  }
  return [first.path.slice(0, shared)];
}
