/** The store of the etcd API in its simplest form: a full copy of all keys for each revision. */
import type * as api from '../../../../../src/interfaces/etcd/messages/messages.ts';
import type { Draft } from '../../../../../src/interfaces/etcd/messages/schema.ts';
import { COMPACTED, FUTURE_REVISION, KEY_NOT_FOUND, LEASE_NOT_FOUND } from '../../../../../src/interfaces/etcd/store/errors.ts';

type Keys = Map<string, api.KeyValue>;
const nameOf = (key: Buffer): string => key.toString('latin1');

export function inRange(name: string, { key, rangeEnd }: { key: Buffer; rangeEnd: Buffer }): boolean {
  if (rangeEnd.length === 0) return name === nameOf(key);
  return name >= nameOf(key) && (nameOf(rangeEnd) === '\0' || name < nameOf(rangeEnd));
}

function select(keys: Keys, range: { key: Buffer; rangeEnd: Buffer }): api.KeyValue[] {
  return [...keys.keys()]
    .filter((name) => inRange(name, range))
    .sort()
    .map((name) => keys.get(name)!);
}

/** Indexed like the targets of comparisons. */
const valuesOf = (of: Omit<api.KeyValue, 'key'>) => [of.version, of.createRevision, of.modRevision, nameOf(of.value), of.lease];

export class Model {
  /** Indexed by revision. */
  readonly history: Keys[] = [new Map(), new Map()];
  readonly events: api.Event[] = [];
  readonly leases = new Set<bigint>();
  compacted = 0;

  get revision(): number {
    return this.history.length - 1;
  }

  /** Runs on a copy, so an error leaves no trace. */
  #change<Value>(act: (keys: Keys, events: api.Event[]) => Value): Value {
    const [keys, events] = [new Map(this.history.at(-1)), [] as api.Event[]];
    const value = act(keys, events);
    if (events.length > 0) this.history.push(keys);
    this.events.push(...events);
    return value;
  }

  txn(txn: api.TxnRequest): Draft<api.TxnResponse> {
    const response = this.#change((keys, events) => this.#txn(txn, keys, events));
    return { ...response, header: { revision: this.revision } };
  }

  revoke(id: bigint): void {
    if (!this.leases.delete(id)) throw LEASE_NOT_FOUND;
    const all = { key: Buffer.alloc(1), rangeEnd: Buffer.alloc(1) };
    this.#change((keys, events) =>
      this.#delete(
        select(keys, all).filter(({ lease }) => lease === id),
        keys,
        events,
      ),
    );
  }

  compact(revision: number): void {
    if (revision <= this.compacted) throw COMPACTED;
    if (revision > this.revision) throw FUTURE_REVISION;
    this.compacted = revision;
  }

  range(request: api.RangeRequest, keys = this.history.at(-1)!, revision = this.revision): Draft<api.RangeResponse> {
    if (request.revision > this.revision) throw FUTURE_REVISION;
    if (request.revision > 0 && request.revision < this.compacted) throw COMPACTED;
    const all = select(request.revision > 0 ? this.history[request.revision]! : keys, request);
    const sortValue = (kv: api.KeyValue) => [nameOf(kv.key), ...valuesOf(kv)][request.sortTarget]!;
    const found = (request.countOnly ? [] : all)
      .filter((kv) => kv.modRevision >= request.minModRevision && kv.modRevision <= (request.maxModRevision || Infinity))
      .filter(
        (kv) => kv.createRevision >= request.minCreateRevision && kv.createRevision <= (request.maxCreateRevision || Infinity),
      )
      .sort(
        (left, right) =>
          (Number(sortValue(left) > sortValue(right)) - Number(sortValue(left) < sortValue(right))) *
          (request.sortOrder === 2 ? -1 : 1),
      );
    const kvs = found.slice(0, request.limit || Infinity).map((kv) => (request.keysOnly ? { ...kv, value: undefined } : kv));
    return { header: { revision }, count: all.length, kvs, more: kvs.length < found.length };
  }

  #holds(compare: api.Compare): boolean {
    const found = select(this.history.at(-1)!, compare);
    const actual = found.length > 0 ? found.map((kv) => valuesOf(kv)[compare.target]!) : compare.target === 3 ? null : [0];
    const expected = valuesOf(compare)[compare.target]!;
    return (
      actual?.every(
        (it) => [!(it < expected || it > expected), it > expected, it < expected, it < expected || it > expected][compare.result],
      ) ?? false
    );
  }

  #txn(txn: api.TxnRequest, keys: Keys, events: api.Event[]): Draft<api.TxnResponse> {
    const succeeded = txn.compare.every((compare) => this.#holds(compare));
    const header = () => ({ revision: this.revision + Math.min(1, events.length) });
    const responses = (succeeded ? txn.success : txn.failure).map((operation): Draft<api.ResponseOp> => {
      const { requestTxn, requestRange, requestPut, requestDeleteRange } = operation;
      if (requestTxn) return { responseTxn: this.#txn(requestTxn, keys, events) };
      if (requestRange) return { responseRange: this.range(requestRange, keys, header().revision) };
      if (requestPut) {
        const before = this.#put(requestPut, keys, events);
        return { responsePut: { header: header(), prevKv: requestPut.prevKv ? before : null } };
      }
      const deleted = select(keys, requestDeleteRange!);
      this.#delete(deleted, keys, events);
      return {
        responseDeleteRange: { header: header(), deleted: deleted.length, prevKvs: requestDeleteRange!.prevKv ? deleted : [] },
      };
    });
    return { header: {}, succeeded, responses };
  }

  #put({ key, value, lease, ignoreValue, ignoreLease }: api.PutRequest, keys: Keys, events: api.Event[]): api.KeyValue | null {
    const prevKv = keys.get(nameOf(key)) ?? null;
    if ((ignoreValue || ignoreLease) && !prevKv) throw KEY_NOT_FOUND;
    if (lease !== 0n && !this.leases.has(lease)) throw LEASE_NOT_FOUND;
    const modRevision = this.revision + 1;
    const kv = {
      ...{ key, modRevision, createRevision: prevKv?.createRevision ?? modRevision, version: (prevKv?.version ?? 0) + 1 },
      ...{ value: ignoreValue ? prevKv!.value : value, lease: ignoreLease ? prevKv!.lease : lease },
    };
    keys.set(nameOf(key), kv);
    events.push({ type: 0, kv, prevKv });
    return prevKv;
  }

  #delete(kvs: readonly api.KeyValue[], keys: Keys, events: api.Event[]): void {
    for (const prevKv of kvs) {
      keys.delete(nameOf(prevKv.key));
      const kv = {
        key: prevKv.key,
        modRevision: this.revision + 1,
        createRevision: 0,
        version: 0,
        value: Buffer.alloc(0),
        lease: 0n,
      };
      events.push({ type: 1, kv, prevKv });
    }
  }
}
