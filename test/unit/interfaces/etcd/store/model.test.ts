/** Random histories: the store, its snapshots and its watches behave like the model. `make suite NAME=etcd` compares the same requests with etcd. */
import { expect, test } from '@jest/globals';
import { toJson } from '../../../../../src/interfaces/etcd/messages/json.ts';
import * as api from '../../../../../src/interfaces/etcd/messages/messages.ts';
import type { Draft } from '../../../../../src/interfaces/etcd/messages/schema.ts';
import { Budget } from '../../../../../src/interfaces/etcd/store/budget.ts';
import { DUPLICATE_KEY, EtcdError, LEASE_EXISTS } from '../../../../../src/interfaces/etcd/store/errors.ts';
import { readRange } from '../../../../../src/interfaces/etcd/store/range.ts';
import { Watches, WatchStream } from '../../../../../src/interfaces/etcd/store/watches.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { LEASES, RandomRequests } from '../../../../support/etcd-requests.ts';
import { EtcdDriver } from './driver.ts';
import { inRange, Model } from './model.ts';

/** The response as text, or the error. */
function resultOf(act: () => unknown): string {
  try {
    return JSON.stringify(act() ?? {});
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    return error.message;
  }
}

class Watcher {
  readonly stream = new WatchStream(this);
  readonly request: api.WatchCreateRequest;
  isBlocked = false;
  readonly #model: Model;
  readonly #start: number;
  readonly #received: string[] = [];
  /** Revisions that were the oldest one when they were sent. */
  readonly #withoutPrevious = new Set<number>();
  progressReports = 0;
  isCompacted = false;
  #isOpen = true;

  constructor(model: Model, requests: RandomRequests) {
    const startRevision = requests.oneIn(2) ? requests.nearRevision() + requests.pick([0, 0, 5]) : 0;
    const filters = requests.pick([[], [], [0], [1]]);
    this.request = {
      ...api.WatchCreateRequest.empty,
      ...requests.keys(),
      startRevision,
      filters,
      prevKv: requests.oneIn(2),
      progressNotify: true,
    };
    this.#model = model;
    this.#start = startRevision || model.revision + 1;
  }

  /** Every response implies that no event up to its revision is missing. */
  send({ header, events = [], created, canceled, compactRevision = 0 }: Draft<api.WatchResponse>): void {
    expect(this.#isOpen).toBe(true);
    this.#isOpen = !canceled;
    this.isCompacted = compactRevision > 0;
    if (this.isCompacted) expect([compactRevision, this.#start < compactRevision]).toEqual([this.#model.compacted, true]);
    if (created || canceled) return;
    if (events.length === 0) this.progressReports += 1;
    for (const event of events) {
      const lacksPrevious = event.kv!.modRevision! <= this.#model.compacted;
      if (lacksPrevious) this.#withoutPrevious.add(event.kv!.modRevision!);
      this.#received.push(JSON.stringify(toJson(api.Event, event)));
    }
    this.expectEventsThrough(header!.revision!);
  }

  expectEventsThrough(revision: number): void {
    if (!this.#isOpen) return;
    const { request } = this;
    const hasPrevious = ({ kv }: api.Event): boolean => request.prevKv && !this.#withoutPrevious.has(kv!.modRevision);
    const expected = this.#model.events
      .filter(({ kv }) => kv!.modRevision >= this.#start && kv!.modRevision <= revision)
      .filter(({ type, kv }) => inRange(kv!.key.toString('latin1'), request) && !request.filters.includes(type))
      .map((event) => JSON.stringify(toJson(api.Event, { ...event, prevKv: hasPrevious(event) ? event.prevKv : null })));
    expect(this.#received.join('\n')).toBe(expected.join('\n'));
  }
}

function step(etcd: EtcdDriver, model: Model, requests: RandomRequests): void {
  const id = requests.pick(LEASES);
  if (requests.oneIn(10)) {
    expect(etcd.apply({ grant: { id, ttl: 60 } }).errorMessage).toBe(model.leases.has(id) ? LEASE_EXISTS.message : '');
    model.leases.add(id);
  } else if (requests.oneIn(25)) {
    expect(etcd.apply({ revoke: { id } }).errorMessage || '{}').toBe(resultOf(() => model.revoke(id)));
  } else if (requests.oneIn(40)) {
    const revision = requests.nearRevision();
    expect(etcd.apply({ compact: { revision } }).errorMessage || '{}').toBe(resultOf(() => model.compact(revision)));
  } else {
    const txn = requests.txn();
    const { errorMessage, txn: response } = etcd.apply({ txn });
    if (errorMessage !== DUPLICATE_KEY.message)
      expect(errorMessage || JSON.stringify(toJson(api.TxnResponse, response!))).toBe(
        resultOf(() => toJson(api.TxnResponse, model.txn(txn))),
      );
  }
  expect(etcd.store.revision).toBe((requests.revision = model.revision));
  const range = requests.range();
  const read = resultOf(() => toJson(api.RangeResponse, readRange(etcd.store, range, new Budget(Infinity))));
  expect(read).toBe(resultOf(() => toJson(api.RangeResponse, model.range(range))));
}

test.each([1, 2, 3, 4])('transactions, old revisions and watches match the model with seed %i', (seed) => {
  const [etcd, model, requests, watches] = [
    new EtcdDriver(),
    new Model(),
    new RandomRequests(new SeededRandom(seed)),
    new Watches(),
  ];
  const watchers: Watcher[] = [];
  for (let count = 0; count < 600; count += 1) {
    step(etcd, model, requests);
    if (requests.oneIn(50)) etcd.restart();
    if (count % 25 === 0) {
      const watcher = new Watcher(model, requests);
      watchers.push(watcher);
      watches.create(etcd.store, watcher.stream, watcher.request);
    }
    const watcher = requests.pick(watchers);
    watcher.isBlocked = requests.oneIn(3);
    if (requests.oneIn(2)) watches.requestProgress(watcher.stream);
    else watches.notifyProgress(watcher.stream);
    if (requests.oneIn(2)) watches.advance(etcd.store);
  }
  for (const watcher of watchers) watcher.isBlocked = false;
  while (watches.advance(etcd.store));
  for (const watcher of watchers) watcher.expectEventsThrough(model.revision);
  expect(model.revision).toBeGreaterThan(100);
  expect(watchers.some(({ isCompacted }) => isCompacted) && watchers.some(({ progressReports }) => progressReports > 0)).toBe(
    true,
  );
});
