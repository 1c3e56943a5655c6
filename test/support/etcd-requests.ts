/** Random requests for the etcd API, on so few keys that they often overlap. */
import * as api from '../../src/interfaces/etcd/messages/messages.ts';
import type { Random } from '../../src/base/random.ts';

/** Some contain zero bytes or are prefixes of others, because the store appends revisions to keys. */
const KEYS = ['\0', 'a', 'a\0', 'a\0\0', 'a\0\xff', 'a\x01', 'ab', 'b', 'b/1', 'b/2', 'c', '\xff'].map((key) =>
  Buffer.from(key, 'latin1'),
);
export const LEASES = [1n, -1n, 2n ** 63n - 1n];

export class RandomRequests {
  /** The caller keeps it current, so that requests name revisions around it. */
  revision = 1;
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  oneIn(count: number): boolean {
    return this.#random.below(count) === 0;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)]!;
  }

  nearRevision(): number {
    return Math.max(1, this.revision + 1 - this.#random.below(this.pick([3, 10, 60])));
  }

  keys(): { key: Buffer; rangeEnd: Buffer } {
    return { key: this.pick(KEYS), rangeEnd: this.oneIn(2) ? Buffer.alloc(0) : this.pick([...KEYS, KEYS[0]!, KEYS[0]!]) };
  }

  #value(): Buffer {
    return Buffer.from(this.pick(['', 'x', 'y', 'long'.repeat(300)]));
  }

  range(): api.RangeRequest {
    const filter = (): number => (this.oneIn(12) ? this.nearRevision() : 0);
    return {
      ...api.RangeRequest.empty,
      ...this.keys(),
      ...{ limit: this.pick([0, 0, 1, 3]), revision: this.oneIn(2) ? this.nearRevision() : 0 },
      ...(this.oneIn(3) && { sortOrder: this.pick([1, 2]), sortTarget: this.#random.below(5) }),
      ...{ keysOnly: this.oneIn(6), countOnly: this.oneIn(8) },
      ...{ minModRevision: filter(), maxModRevision: filter(), minCreateRevision: filter(), maxCreateRevision: filter() },
    };
  }

  #put(): api.PutRequest {
    const [ignoreValue, ignoreLease] = [this.oneIn(12), this.oneIn(12)];
    const lease = !ignoreLease && this.oneIn(5) ? this.pick(LEASES) : 0n;
    return {
      key: this.pick(KEYS),
      value: ignoreValue ? Buffer.alloc(0) : this.#value(),
      lease,
      prevKv: this.oneIn(2),
      ignoreValue,
      ignoreLease,
    };
  }

  #compare(): api.Compare {
    const target = this.#random.below(5);
    const revision = this.oneIn(3) ? 0 : this.nearRevision();
    const operands = [
      { version: this.#random.below(3) },
      { createRevision: revision },
      { modRevision: revision },
      { value: this.#value() },
    ];
    return {
      ...api.Compare.empty,
      ...this.keys(),
      target,
      result: this.#random.below(4),
      ...(operands[target] ?? { lease: this.pick(LEASES) }),
    };
  }

  #operation(depth: number): api.RequestOp {
    const kind = this.#random.below(10);
    if (kind < 6) return { ...api.RequestOp.empty, requestPut: this.#put() };
    if (kind === 6) return { ...api.RequestOp.empty, requestDeleteRange: { ...this.keys(), prevKv: this.oneIn(2) } };
    if (kind === 7 && depth < 2) return { ...api.RequestOp.empty, requestTxn: this.txn(depth + 1) };
    return { ...api.RequestOp.empty, requestRange: this.range() };
  }

  txn(depth = 0): api.TxnRequest {
    const some = <Item>(countMax: number, create: () => Item): Item[] =>
      Array.from({ length: this.#random.below(countMax + 1) }, create);
    return {
      compare: some(2, () => this.#compare()),
      success: some(3, () => this.#operation(depth)),
      failure: some(2, () => this.#operation(depth)),
    };
  }
}
