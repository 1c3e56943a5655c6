/**
 * A table: an array for the keys 1 to n, and a hash table for the others (Ierusalimschy, de Figueiredo and Celes, "The Implementation
 * of Lua 5.0", section 4). The manual leaves the order of `next` and the border of `#` open, but scripts depend on them, and logs
 * contain scripts. Both follow from where each key is stored, so sizes, hashes and collisions must be exactly those of Redis.
 */
import { allocate, charge, run } from './run-state.ts';
import type { Value } from './values.ts';

/** A node is four consecutive elements: the key, the value, the position of the next node in its chain, and the hash of the key. */
const VALUE = 1;
const NEXT = 2;
const HASH = 3;
const NODE = 4;
export const TABLE_BYTES = { table: 36, item: 16, node: 32 } as const;
const ITEMS_LOG2_MAX = 26;
const LONG_KEY_BYTES = 256;
const HASHES_MAX = 64;

const NO_ITEMS: Value[] = [];
/** An empty hash table can be searched like one with a single node. */
const NO_NODES: Value[] = new Array<Value>(NODE);

const numberBits = new Float64Array(1);
const numberHalves = new Int32Array(numberBits.buffer);

/** It costs no steps, so the compiler can use it. */
export function constantHash(text: string): number {
  let hash = text.length;
  for (let at = text.length - 1; at >= 0; at -= 1) hash ^= (hash << 5) + (hash >>> 2) + text.charCodeAt(at);
  return hash;
}

/** A script pays for hashing a long key only when it begins to use it. */
function longHash(key: string): number {
  const known = run.hashes.get(key);
  if (known !== undefined) return known;
  charge(key.length >> 6);
  if (run.hashes.size === HASHES_MAX || key.length > run.bytesMax / HASHES_MAX) run.hashes.clear();
  const hash = constantHash(key);
  run.hashes.set(key, hash);
  return hash;
}

function hashOf(key: Value): number {
  if (typeof key === 'string') return key.length < LONG_KEY_BYTES ? constantHash(key) : longHash(key);
  if (typeof key === 'object') return key.id;
  if (typeof key !== 'number' || key === 0) return key === true ? 1 : 0;
  numberBits[0] = key;
  return ((numberHalves[0] ?? 0) + (numberHalves[1] ?? 0)) | 0;
}

/** The smallest n with `count <= 2^n`. */
function ceilLog2(count: number): number {
  return 32 - Math.clz32(count - 1);
}

/** @param counts by n: the integer keys above 2^(n-1), up to 2^n */
function countKey(counts: number[], key: Value): void {
  if (typeof key !== 'number' || (key | 0) !== key || key < 1 || key > 1 << ITEMS_LOG2_MAX) return;
  const group = ceilLog2(key);
  while (counts.length <= group) counts.push(0);
  counts[group] = (counts[group] ?? 0) + 1;
}

export class Table {
  readonly id = ++run.lastId;
  metatable: Table | null = null;
  /** `lasting`: it outlives the script, so its first change has to be recorded. */
  access: 'writable' | 'read-only' | 'lasting' = 'writable';
  /** The number of the last measurement of memory that has counted it. */
  measurement = 0;
  items = NO_ITEMS;
  nodes = NO_NODES;
  /** The number of nodes minus one. */
  #mask = 0;
  /** All nodes from here on have been used. */
  #freeEnd = 0;

  constructor(items = 0, nodes = 0) {
    allocate(TABLE_BYTES.table);
    if (items > 0 || nodes > 0) this.#resize(items, nodes);
  }

  /** Takes over the list. */
  static of(items: Value[]): Table {
    const table = new Table();
    allocate(items.length * TABLE_BYTES.item);
    table.items = items;
    return table;
  }

  get type(): 'table' {
    return 'table';
  }

  get nodeCount(): number {
    return this.nodes === NO_NODES ? 0 : this.#mask + 1;
  }

  get(key: Value): Value {
    if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.items.length) return this.items[key - 1];
    return this.nodes === NO_NODES || key === undefined ? undefined : this.getHashed(key, hashOf(key));
  }

  /** For a key that can't be in the array. */
  getHashed(key: Value, hash: number): Value {
    const at = this.#find(key, hash);
    return at < 0 ? undefined : this.nodes[at + VALUE];
  }

  /** The key must be neither nil nor NaN, and the table writable. A key takes a node even if its value is nil. */
  set(key: Value, value: Value): void {
    if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.items.length) this.items[key - 1] = value;
    else this.setHashed(key, hashOf(key), value);
  }

  setHashed(key: Value, hash: number, value: Value): void {
    let at = this.#find(key, hash);
    if (at < 0) at = this.#insert(key, hash);
    if (at >= 0) this.nodes[at + VALUE] = value;
    else {
      this.#rehash(key);
      if (typeof key === 'number') this.set(key, value);
      else this.setHashed(key, hash, value);
    }
  }

  /** An index n whose value isn't nil, or 0, where the value of n + 1 is nil. */
  border(): number {
    const { items } = this;
    let low = 0;
    let high = items.length;
    if (high === 0 || items[high - 1] !== undefined) {
      if (this.nodes === NO_NODES) return high;
      for (low = high++; this.get(high) !== undefined; high *= 2) {
        low = high;
        if (high * 2 > 2 ** 31 - 3) return this.#firstBorder();
      }
    }
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if ((middle <= items.length ? items[middle - 1] : this.get(middle)) === undefined) high = middle;
      else low = middle;
    }
    return low;
  }

  /** Slots number the items and then the nodes, from 1. Returns 0 for nil, and -1 if the key has no slot. */
  slotOf(key: Value): number {
    if (key === undefined) return 0;
    if (typeof key === 'number' && (key | 0) === key && key > 0 && key <= this.items.length) return key;
    const at = this.#find(key, hashOf(key));
    return at < 0 ? -1 : this.items.length + at / NODE + 1;
  }

  /** The next slot that has a value, or 0. */
  slotAfter(slot: number): number {
    const end = this.items.length + this.#mask + 1;
    let next = slot + 1;
    while (next <= end && this.valueAt(next) === undefined) next += 1;
    if (next - slot > 16) charge((next - slot) >> 3);
    return next > end ? 0 : next;
  }

  keyAt(slot: number): Value {
    return slot <= this.items.length ? slot : this.nodes[(slot - this.items.length - 1) * NODE];
  }

  valueAt(slot: number): Value {
    return slot <= this.items.length ? this.items[slot - 1] : this.nodes[(slot - this.items.length - 1) * NODE + VALUE];
  }

  /** Stores the items of a constructor after the first `offset` ones. */
  setItems(offset: number, values: readonly Value[]): void {
    if (offset + values.length > this.items.length) this.#resize(offset + values.length, this.nodeCount);
    for (let at = 0; at < values.length; at += 1) this.items[offset + at] = values[at];
  }

  /** Call it before a change if `access` isn't `writable`. Returns false if the table is read-only. */
  prepareChange(): boolean {
    if (this.access !== 'lasting') return this.access === 'writable';
    const { items, nodes } = this;
    let other = this.#contents();
    run.undo.push(() => {
      const { mask, freeEnd, ...visible } = other;
      other = this.#contents();
      Object.assign(this, visible);
      [this.#mask, this.#freeEnd] = [mask, freeEnd];
    });
    charge((items.length + nodes.length) >> 5);
    this.items = items.slice();
    this.nodes = nodes === NO_NODES ? nodes : nodes.slice();
    this.access = 'writable';
    return true;
  }

  #contents(): Pick<Table, 'items' | 'nodes' | 'metatable' | 'access'> & { mask: number; freeEnd: number } {
    const { items, nodes, metatable, access } = this;
    return { items, nodes, metatable, access, mask: this.#mask, freeEnd: this.#freeEnd };
  }

  #firstBorder(): number {
    let border = 0;
    while (this.get(border + 1) !== undefined) border += 1;
    charge(border >> 2);
    return border;
  }

  /** Where the chain of a key begins. */
  #home(key: Value, hash: number): number {
    return (typeof key === 'string' || typeof key === 'boolean' ? hash & this.#mask : (hash >>> 0) % (this.#mask | 1)) * NODE;
  }

  #find(key: Value, hash: number): number {
    const { nodes } = this;
    let at: Value = this.#home(key, hash);
    // Keys can be chosen to collide, so long chains cost steps.
    for (let visited = 1; typeof at === 'number'; at = nodes[at + NEXT], visited += 1) {
      if (nodes[at + HASH] === hash && nodes[at] === key) return at;
      if (visited > 8) charge(1);
    }
    return -1;
  }

  /** Returns the node of a new key, or -1 if there is no room. A key that only borrowed its node has to give way (Brent 1973). */
  #insert(key: Value, hash: number): number {
    const { nodes } = this;
    let at = this.#home(key, hash);
    if (nodes === NO_NODES || nodes[at + VALUE] !== undefined) {
      let free = this.#freeEnd - NODE;
      while (free >= 0 && nodes[free] !== undefined) free -= NODE;
      if (free < 0) return -1;
      this.#freeEnd = free;
      let other = this.#home(nodes[at], nodes[at + HASH] as number);
      if (other === at) {
        nodes[free + NEXT] = nodes[at + NEXT];
        at = nodes[at + NEXT] = free;
      } else {
        for (let visited = 1; nodes[other + NEXT] !== at; visited += 1) {
          other = nodes[other + NEXT] as number;
          if (visited > 8) charge(1);
        }
        nodes[other + NEXT] = free;
        for (let part = 0; part < NODE; part += 1) nodes[free + part] = nodes[at + part];
        nodes[at + NEXT] = undefined;
      }
    }
    nodes[at] = key;
    nodes[at + HASH] = hash;
    return at;
  }

  /** Makes room for one more key. The array gets the largest power of two as its size of which it uses more than half. */
  #rehash(newKey: Value): void {
    const { items, nodes } = this;
    const counts: number[] = [];
    let keys = 1;
    countKey(counts, newKey);
    for (let at = 0; at < items.length; at += 1) {
      if (items[at] === undefined) continue;
      keys += 1;
      countKey(counts, at + 1);
    }
    for (let at = 0; at < nodes.length; at += NODE) {
      if (nodes[at + VALUE] === undefined) continue;
      keys += 1;
      countKey(counts, nodes[at]);
    }
    let size = 0;
    let keysInArray = 0;
    for (let group = 0, below = 0; group < counts.length; group += 1) {
      below += counts[group] ?? 0;
      if (counts[group] === 0 || below <= (1 << group) >> 1) continue;
      size = 1 << group;
      keysInArray = below;
    }
    charge((items.length + nodes.length) >> 3);
    this.#resize(size, keys - keysInArray);
  }

  #resize(itemCount: number, keyCount: number): void {
    const { items, nodes } = this;
    const nodeCount = keyCount === 0 ? 0 : 1 << ceilLog2(keyCount);
    allocate(Math.max(0, (itemCount - items.length) * TABLE_BYTES.item + (nodeCount - this.nodeCount) * TABLE_BYTES.node));
    if (itemCount !== items.length) {
      const resized = (this.items = new Array<Value>(itemCount));
      for (let at = Math.min(itemCount, items.length) - 1; at >= 0; at -= 1) resized[at] = items[at];
    }
    this.nodes = nodeCount === 0 ? NO_NODES : new Array<Value>(nodeCount * NODE);
    this.#mask = Math.max(0, nodeCount - 1);
    this.#freeEnd = nodeCount * NODE;
    for (let at = itemCount; at < items.length; at += 1) if (items[at] !== undefined) this.set(at + 1, items[at]);
    for (let at = nodes.length - NODE; at >= 0; at -= NODE) {
      const key = nodes[at];
      const value = nodes[at + VALUE];
      if (value === undefined) continue;
      if (typeof key === 'number') this.set(key, value);
      else this.setHashed(key, nodes[at + HASH] as number, value);
    }
  }
}
