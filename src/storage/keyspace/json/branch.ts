/**
 * A long array or object, with a record for each child, so that one child is read or changed without the others. All branches of a
 * document share a tree. The records of a branch have its id as their order, and increasing positions as their keys. An object also
 * has records with the next id, which map names to positions.
 */
import { present } from '../../../base/assert.ts';
import type { ElementTree } from '../values/element-tree.ts';
import { childrenOfText, endOfString, isContainer } from './text.ts';
import type { Step } from './text.ts';
import { storedValueOf } from '../values/element-tree.ts';
import { LargeValue } from '../values/value.ts';
import { NO_KEY } from '../../pages/tree.ts';

/** Canonical text (text.ts), or a branch. */
export type Json = string | Branch;

/** Longer arrays and objects become branches. Shorter ones are changed, and logged, as a whole. */
const INLINE_BYTES_MAX = 512;
/** What a record needs at most, besides its content. */
const RECORD_BYTES = 40;

const POSITION_BYTES = 6;
const POSITION_END = 2 ** (8 * POSITION_BYTES);
/** The distance of new positions, which leaves room for insertions. */
const POSITION_GAP = 2 ** 16;

const EXPECTED_IDS_PER_CHILD_MAX = 32;

/** The records of order 0. */
const ROOT = Buffer.from('root');
const NEXT_ID = Buffer.from('next');

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');
const isLong = (text: string): boolean => text.length > INLINE_BYTES_MAX && isContainer(text);

export function rootOf(tree: ElementTree): Json {
  return decode(tree, present(tree.get(0, ROOT), 'a document has a root').toString('latin1'));
}

export function setRoot(tree: ElementTree, root: Json, onRecord: () => unknown): void {
  tree.set(0, ROOT, bytesOf(encode(tree, root, onRecord)));
}

/** An upper bound for the bytes that a value needs in a tree. */
export function treeBytesOf(text: string): number {
  if (!isLong(text)) return text.length + RECORD_BYTES;
  let bytes = 2 * RECORD_BYTES;
  for (const [step, child] of childrenOfText(text))
    bytes += treeBytesOf(child) + (typeof step === 'string' ? 2 * step.length + RECORD_BYTES : 0);
  return bytes;
}

/** A record refers to a branch with `A` or `O` and the id. No JSON starts like that. */
function decode(tree: ElementTree, stored: string): Json {
  const first = stored.charAt(0);
  return first === 'A' || first === 'O' ? new Branch(tree, Number(stored.slice(1)), first === 'A') : stored;
}

function encode(tree: ElementTree, value: Json, onRecord: () => unknown): string {
  if (typeof value !== 'string') return `${value.isArray ? 'A' : 'O'}${value.id}`;
  return isLong(value) ? encode(tree, Branch.of(tree, value, onRecord), onRecord) : value;
}

function keyOf(position: number): Buffer {
  const key = Buffer.allocUnsafe(POSITION_BYTES);
  key.writeUIntBE(position, 0, POSITION_BYTES);
  return key;
}

/** Methods that change it call `onRecord` for each record, so that the caller can keep time. */
export class Branch {
  readonly #tree: ElementTree;
  readonly id: number;
  readonly isArray: boolean;
  #wasRead = false;

  constructor(tree: ElementTree, id: number, isArray: boolean) {
    this.#tree = tree;
    this.id = id;
    this.isArray = isArray;
  }

  static of(tree: ElementTree, text: string, onRecord: () => unknown): Branch {
    const id = Number(tree.get(0, NEXT_ID)?.toString() ?? 1);
    tree.set(0, NEXT_ID, Buffer.from(String(id + 2)));
    const branch = new Branch(tree, id, text.startsWith('['));
    let position = POSITION_END / 2;
    for (const [step, child] of childrenOfText(text)) branch.#add((position += POSITION_GAP), step, child, onRecord);
    return branch;
  }

  get size(): number {
    return this.#tree.rankOf(this.id + 1) - this.#tree.rankOf(this.id);
  }

  *children(from = 0): Generator<readonly [Step, Json], void, undefined> {
    this.#wasRead = true;
    let index = from;
    let [firstId, branches] = [0, 0];
    for (const element of this.#tree.from(this.#tree.rankOf(this.id) + from)) {
      if (element.order !== this.id) return;
      const [step, child] = this.#childIn(element.value, index++);
      yield [step, child];
      if (!(child instanceof Branch && child.#wasRead)) continue;
      firstId ||= child.id;
      branches += 1;
      if (Number.isInteger(Math.log2(branches))) this.#expectBranches(child.id, child.id - firstId, branches);
    }
  }

  /**
   * A caller that has looked into many children will probably look into as many again. Those mostly have the next ids. Without this, it
   * would need an attempt (storage/pages/attempts.ts) for each of their pages.
   */
  #expectBranches(firstId: number, ids: number, children: number): void {
    const { records } = this.#tree;
    if (!records.pages.cache.wanted || records.pages.isCached) return;
    const lastId = firstId + Math.min(ids, children * EXPECTED_IDS_PER_CHILD_MAX);
    for (let id = firstId; id < lastId; id += 2) records.expect(id, NO_KEY);
  }

  child(step: Step): Json | undefined {
    this.#wasRead = true;
    const key = this.#keyAt(step);
    const record = key && this.#tree.get(this.id, key);
    return record && this.#childIn(record, 0)[1];
  }

  /** Replaces a child, or adds a member. The caller has cleared a branch that this replaces. */
  set(step: Step, child: Json, onRecord: () => unknown): void {
    const key = this.#keyAt(step);
    if (key) this.#write(key, step, child, onRecord);
    else this.#add(this.#makeRoom(this.size, 1).first, step, child, onRecord);
  }

  /** The child must exist. */
  remove(step: Step, onRecord: () => unknown): void {
    const key = present(this.#keyAt(step), 'the caller has found the child');
    this.#removeRange(this.#tree.rankOf(this.id, key) - this.#tree.rankOf(this.id), 1, onRecord);
  }

  clear(onRecord: () => unknown): void {
    this.#removeRange(0, this.size, onRecord);
  }

  #removeRange(start: number, count: number, onRecord: () => unknown): void {
    const rank = this.#tree.rankOf(this.id) + start;
    for (let left = count; left > 0; left -= 1) {
      // Branches inside of this one have higher ids, so clearing them changes no rank here.
      const element = present(this.#tree.at(rank + left - 1), 'the range was checked before');
      // A long element of an array is never a reference to a branch, so there is no need to read it.
      const isSkipped = this.isArray && storedValueOf(element) instanceof LargeValue;
      const [step, child] = isSkipped ? [] : this.#childIn(element.value, 0);
      if (child instanceof Branch) child.clear(onRecord);
      onRecord();
      this.#tree.delete(this.id, element.key);
      if (typeof step === 'string') this.#tree.delete(this.id + 1, bytesOf(step));
    }
  }

  /** For arrays. */
  splice(start: number, removed: number, inserted: readonly string[], onRecord: () => unknown): void {
    this.#removeRange(start, removed, onRecord);
    if (inserted.length === 0) return;
    const { first, gap } = this.#makeRoom(start, inserted.length);
    for (const [at, child] of inserted.entries()) this.#add(first + at * gap, start + at, child, onRecord);
  }

  #add(position: number, step: Step, child: Json, onRecord: () => unknown): void {
    const key = keyOf(position);
    this.#write(key, step, child, onRecord);
    if (typeof step === 'string') this.#tree.set(this.id + 1, bytesOf(step), key);
  }

  #write(key: Buffer, step: Step, child: Json, onRecord: () => unknown): void {
    onRecord();
    this.#tree.set(this.id, key, bytesOf((typeof step === 'string' ? step : '') + encode(this.#tree, child, onRecord)));
  }

  #childIn(record: Buffer, index: number): readonly [Step, Json] {
    const text = record.toString('latin1');
    const start = this.isArray ? 0 : endOfString(text, 0);
    return [this.isArray ? index : text.slice(0, start), decode(this.#tree, text.slice(start))];
  }

  #keyAt(step: Step): Buffer | undefined {
    if (typeof step === 'string') return this.isArray ? undefined : this.#tree.get(this.id + 1, bytesOf(step));
    return this.isArray && step >= 0 && step < this.size ? this.#recordAt(step).key : undefined;
  }

  #recordAt(index: number): { readonly key: Buffer; readonly value: Buffer } {
    return present(this.#tree.at(this.#tree.rankOf(this.id) + index), 'the index was checked before');
  }

  /** Finds free positions before an index. If there are none, it spreads out the neighbours, as few as will leave room for long. */
  #makeRoom(index: number, count: number): { readonly first: number; readonly gap: number } {
    const { size } = this;
    const positionAt = (at: number): number => this.#recordAt(at).key.readUIntBE(0, POSITION_BYTES);
    for (let reach = 0; ; reach = 2 * reach + 1) {
      const [start, end] = [Math.max(0, index - reach), Math.min(size, index + reach)];
      const [below, above] = [start === 0 ? 0 : positionAt(start - 1), end === size ? POSITION_END : positionAt(end)];
      const [gaps, isAll] = [end - start + count + 1, end - start === size];
      const gap = Math.min(Math.floor((above - below) / gaps), start === 0 || end === size ? POSITION_GAP : Infinity);
      if (gap <= reach && !isAll) continue;
      const base = isAll ? Math.floor((POSITION_END - gaps * gap) / 2) : start === 0 ? above - gaps * gap : below;
      this.#move(start, end, (at) => base + gap * (at - start + 1 + (at < index ? 0 : count)));
      return { first: base + gap * (index - start + 1), gap };
    }
  }

  #move(start: number, end: number, positionOf: (index: number) => number): void {
    const records = Array.from({ length: end - start }, (_, at) => this.#recordAt(start + at));
    for (const { key } of records) this.#tree.delete(this.id, key);
    for (const [at, { value }] of records.entries()) {
      const key = keyOf(positionOf(start + at));
      this.#tree.set(this.id, key, value);
      if (!this.isArray) this.#tree.set(this.id + 1, value.subarray(0, endOfString(value.toString('latin1'), 0)), key);
    }
  }
}
