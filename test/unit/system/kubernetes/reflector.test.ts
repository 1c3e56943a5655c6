import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { StoredObject } from '../../../../src/system/kubernetes/object-store.ts';
import { ObjectStore, joinedCache } from '../../../../src/system/kubernetes/object-store.ts';
import { REFLECTOR_LIMITS, Reflector } from '../../../../src/system/kubernetes/reflector.ts';
import { PODS } from '../../../../src/system/kubernetes/resources.ts';
import type { Pod } from '../../../../src/system/kubernetes/objects.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { eventually, settle } from '../../../support/virtual-time.ts';
import { openFixture, silentLog } from '../../operator/runtime/fixture.ts';
import type { Fixture } from '../../operator/runtime/fixture.ts';

const collection = 'v1/pods';
const labels = { 'quorate.io/cluster': 'orders' };

function podNamed(name: string, extra: object = {}): { metadata: { name: string; namespace: string } } {
  return { metadata: { namespace: 'shop', name, ...extra } };
}

describe('a reflector', () => {
  let fixture: Fixture;
  let changes: string[];
  let reflector: Reflector<Pod>;
  let stop: AbortController;
  let running: Promise<void>;
  let onChange: (line: string) => void;

  beforeEach(async () => {
    fixture = await openFixture();
    changes = [];
    onChange = () => undefined;
    stop = new AbortController();
    reflector = new Reflector<Pod>({
      api: fixture.client,
      transport: fixture.transport,
      resource: PODS,
      namespace: null,
      clock: fixture.clock,
      random: new SeededRandom(7),
      log: silentLog,
      onChange: (change) => {
        const line = `${change.type} ${change.object.metadata.name} ${change.object.metadata.uid}`;
        changes.push(line);
        onChange(line);
      },
    });
  });

  afterEach(async () => {
    stop.abort();
    await running;
    await fixture.close();
    expect(fixture.clock.timerCount).toBe(0);
  });

  async function start(): Promise<void> {
    running = reflector.run(stop.signal);
    await reflector.untilSynced();
    await eventually('the watch', () => fixture.server.openWatchCount === 1);
  }

  /** Adds a pod and waits until it is in the cache, without advancing the virtual clock. */
  async function hears(name: string): Promise<void> {
    fixture.server.objects.put(collection, podNamed(name));
    await eventually(`receives ${name}`, () => reflector.get('shop', name) !== null);
  }

  /** Advances time in steps until the fake server receives another watch. */
  async function untilReconnected(watchesBefore: number, limitMs = 60_000): Promise<void> {
    for (let passedMs = 0; passedMs < limitMs; passedMs += 250) {
      await fixture.clock.advance(250);
      if (fixture.server.watchRequests.length > watchesBefore && fixture.server.openWatchCount === 1) return;
    }
    throw new Error('the reflector did not reconnect');
  }

  test('lists in pages, watches from there with bookmarks, and is synced after the last page', async () => {
    for (let number = 0; number < REFLECTOR_LIMITS.listPageObjects + 1; number += 1) {
      fixture.server.objects.put(collection, podNamed(`pod-${number}`));
    }
    const { resourceVersion } = fixture.server.objects;
    expect(reflector.synced).toBe(false);
    await start();
    expect(reflector.synced).toBe(true);
    expect(reflector.size).toBe(REFLECTOR_LIMITS.listPageObjects + 1);
    expect(fixture.server.listRequests).toHaveLength(2);
    const [watch] = fixture.server.watchRequests;
    expect(watch?.query).toMatchObject({ resourceVersion: String(resourceVersion), allowWatchBookmarks: 'true' });
    const seconds = Number(watch?.query.timeoutSeconds);
    expect(seconds).toBeGreaterThanOrEqual(300);
    expect(seconds).toBeLessThan(600);
  });

  test('reports additions, updates and deletions, but not unchanged objects', async () => {
    const { objects } = fixture.server;
    const before = objects.put(collection, podNamed('a'));
    await start();
    objects.put(collection, podNamed('a', { labels }));
    objects.put(collection, podNamed('b'));
    objects.remove(collection, 'shop', 'b');
    await eventually('four changes', () => changes.length === 4);
    expect(changes).toEqual([
      `added a ${before.metadata.uid}`,
      `updated a ${before.metadata.uid}`,
      'added b uid-2',
      'deleted b uid-2',
    ]);
    expect(reflector.ofCluster('shop', 'orders').map(({ metadata }) => metadata.name)).toEqual(['a']);
  });

  test('continues from the same version when the server ends the watch at its time limit', async () => {
    await start();
    await hears('a');
    fixture.server.bookmark();
    await eventually('the bookmark', () => reflector.counters.events === 2);
    await fixture.clock.advance(60_000);
    fixture.server.breakWatches('end');
    await eventually('the next watch', () => fixture.server.watchRequests.length === 2);
    expect(fixture.server.watchRequests[1]?.query.resourceVersion).toBe(String(fixture.server.objects.resourceVersion));
    expect(fixture.server.listRequests).toHaveLength(1);
    await hears('b');
    expect(reflector.counters.failures).toBe(0);
  });

  test('uses bookmarks, so that the history of a quiet watch does not expire', async () => {
    await start();
    fixture.server.objects.compact();
    fixture.server.bookmark();
    await eventually('the bookmark', () => reflector.counters.events === 1);
    await fixture.clock.advance(60_000);
    fixture.server.breakWatches('end');
    await eventually('the next watch', () => fixture.server.watchRequests.length === 2 && fixture.server.openWatchCount === 1);
    expect(fixture.server.listRequests).toHaveLength(1);
    expect(reflector.counters.expirations).toBe(0);
  });

  test('keeps an idle watch with bookmarks open, and receives a change after ten minutes', async () => {
    await start();
    for (let minute = 0; minute < 9; minute += 1) {
      await fixture.clock.advance(60_000);
      const { events } = reflector.counters;
      fixture.server.bookmark();
      await eventually('the bookmark', () => reflector.counters.events === events + 1);
    }
    expect(fixture.server.watchRequests).toHaveLength(1);
    await hears('late');
    expect(reflector.lastEventAtMs).toBe(fixture.clock.monotonicMs());
  });

  test('replaces a silent watch after its timeout, and misses no change', async () => {
    await start();
    fixture.server.breakWatches('mute');
    fixture.server.objects.put(collection, podNamed('missed'));
    await fixture.clock.advance(REFLECTOR_LIMITS.inactivityMs - 1_000);
    expect(reflector.get('shop', 'missed')).toBeNull();
    await untilReconnected(1, 10_000);
    await eventually('the missed pod', () => reflector.get('shop', 'missed') !== null);
    expect(reflector.counters).toMatchObject({ silences: 1, failures: 0, lists: 1 });
  });

  test('gives up a watch that never opens', async () => {
    fixture.server.fail({ type: 'hang' }, ({ isWatch }) => isWatch);
    running = reflector.run(stop.signal);
    await eventually('the hanging watch', () => fixture.server.watchRequests.length === 1);
    await fixture.clock.advance(REFLECTOR_LIMITS.openMs);
    await untilReconnected(1, 5_000);
    await hears('a');
  });

  test('resumes after ECONNRESET without a new list', async () => {
    await start();
    await hears('a');
    fixture.server.breakWatches('reset');
    await eventually('the failure', () => reflector.counters.failures === 1);
    fixture.server.objects.put(collection, podNamed('meanwhile'));
    await untilReconnected(1);
    await eventually('the changes in the meantime', () => reflector.get('shop', 'meanwhile') !== null);
    expect(fixture.server.listRequests).toHaveLength(1);
  });

  test.each([
    ['429', { type: 'answer', status: 429, retryAfterSeconds: 1 }],
    ['500', { type: 'answer', status: 500 }],
    ['403', { type: 'answer', status: 403, reason: 'Forbidden' }],
    ['a reset', { type: 'reset' }],
  ] as const)('after %s, it retries the watch with back-off', async (_name, fault) => {
    fixture.server.fail(fault, ({ isWatch }) => isWatch, 12);
    running = reflector.run(stop.signal);
    await eventually('the first watch', () => fixture.server.watchRequests.length === 1);
    const perMinute: number[] = [];
    for (let minute = 0; minute < 3; minute += 1) {
      const before = fixture.server.watchRequests.length;
      for (let second = 0; second < 60; second += 1) await fixture.clock.advance(1_000);
      perMinute.push(fixture.server.watchRequests.length - before);
    }
    expect(perMinute[0]).toBeGreaterThanOrEqual(3);
    expect(perMinute[0]).toBeLessThanOrEqual(10);
    expect(perMinute[2]).toBeLessThanOrEqual(4);
    for (let round = 0; round < 20 && fixture.server.openWatchCount === 0; round += 1) await fixture.clock.advance(30_000);
    await eventually('the watch', () => fixture.server.openWatchCount === 1);
    await hears('after-all');
  });

  test('backs off if the server ends every watch at once', async () => {
    await start();
    for (let second = 0; second < 60; second += 1) {
      fixture.server.breakWatches('end');
      await fixture.clock.advance(1_000);
    }
    expect(fixture.server.watchRequests.length).toBeLessThanOrEqual(12);
  });

  test('lists again after 410, and reports what changed; a new UID is a deletion and an addition', async () => {
    const { objects } = fixture.server;
    for (const name of ['stays', 'vanishes', 'reborn']) objects.put(collection, podNamed(name));
    await start();
    fixture.server.breakWatches('mute');
    objects.remove(collection, 'shop', 'vanishes');
    objects.put(collection, podNamed('reborn'), 'uid-reborn');
    objects.compact();
    changes.length = 0;
    await fixture.clock.advance(REFLECTOR_LIMITS.inactivityMs);
    await eventually('the new list', () => changes.length === 3);
    expect(changes).toEqual(['deleted vanishes uid-2', 'deleted reborn uid-3', 'added reborn uid-reborn']);
    expect(reflector.counters).toMatchObject({ lists: 2, expirations: 1 });
    await eventually('the watch', () => fixture.server.openWatchCount === 1);
    await hears('after');
  });

  test('handles 410 as a response in the same way, and backs off if it repeats', async () => {
    fixture.server.fail({ type: 'answer', status: 410, reason: 'Expired' }, ({ isWatch }) => isWatch, 1_000);
    running = reflector.run(stop.signal);
    await eventually('the first watch', () => fixture.server.watchRequests.length === 1);
    for (let second = 0; second < 60; second += 1) await fixture.clock.advance(1_000);
    expect(reflector.counters.expirations).toBeGreaterThanOrEqual(3);
    expect(reflector.counters.lists).toBeLessThanOrEqual(12);
  });

  test('retries a failing list, and is not synced before it succeeds', async () => {
    fixture.server.fail({ type: 'answer', status: 403, reason: 'Forbidden' }, ({ isWatch }) => !isWatch, 3);
    fixture.server.objects.put(collection, podNamed('a'));
    running = reflector.run(stop.signal);
    await eventually('the first refusal', () => fixture.server.listRequests.length === 1);
    for (let passedMs = 0; passedMs < 60_000 && fixture.server.listRequests.length <= 3; passedMs += 250) {
      expect(reflector.synced).toBe(false);
      await fixture.clock.advance(250);
    }
    await eventually('the list', () => reflector.synced);
    expect(reflector.get('shop', 'a')).not.toBeNull();
  });

  test('changes nothing if a later page fails, because missing objects would look deleted', async () => {
    for (let number = 0; number <= REFLECTOR_LIMITS.listPageObjects; number += 1) {
      fixture.server.objects.put(collection, podNamed(`pod-${number}`));
    }
    await start();
    changes.length = 0;
    fixture.server.fail({ type: 'answer', status: 410, reason: 'Expired' }, ({ query }) => query.continue !== undefined);
    fixture.server.objects.compact();
    fixture.server.sendRaw(JSON.stringify({ type: 'ERROR', object: { kind: 'Status', code: 410, reason: 'Expired' } }));
    for (let second = 0; second < 5; second += 1) await fixture.clock.advance(1_000);
    await eventually('the watch after the list', () => fixture.server.watchRequests.length === 2);
    expect(changes).toEqual([]);
    expect(reflector.size).toBe(REFLECTOR_LIMITS.listPageObjects + 1);
  });

  test('lists again every ten minutes as a safety net', async () => {
    await start();
    for (let minute = 0; minute < 9; minute += 1) {
      await fixture.clock.advance(60_000);
      const { events } = reflector.counters;
      fixture.server.bookmark();
      await eventually('the bookmark', () => reflector.counters.events === events + 1);
    }
    expect(fixture.server.listRequests).toHaveLength(1);
    await fixture.clock.advance(60_000);
    await eventually('the new list and its watch', () => fixture.server.watchRequests.length === 2);
    expect(fixture.server.listRequests).toHaveLength(2);
    expect(reflector.counters.failures).toBe(0);
    await hears('a');
  });

  test('ignores exceptions of its handler', async () => {
    onChange = (line) => {
      if (line.startsWith('added bad')) throw new Error('a bug');
    };
    await start();
    fixture.server.objects.put(collection, podNamed('bad'));
    await hears('good');
    expect(reflector.counters.handlerFailures).toBe(1);
    expect(reflector.get('shop', 'bad')).not.toBeNull();
    expect(fixture.server.watchRequests).toHaveLength(1);
  });

  test.each([
    ['a line that is not JSON', '{"type":"ADDED","object":'],
    ['an event of an unknown type', '{"type":"SURPRISE","object":{}}'],
  ])('reconnects after %s', async (_name, line) => {
    await start();
    fixture.server.sendRaw(line);
    await eventually('the failure', () => reflector.counters.failures === 1);
    await untilReconnected(1);
    await hears('a');
  });

  test('counts and skips objects without a name or UID', async () => {
    await start();
    fixture.server.sendRaw('{"type":"ADDED","object":{"metadata":{"name":"nobody"}}}');
    await eventually('the count', () => reflector.counters.malformed === 1);
    expect(reflector.size).toBe(0);
  });

  test('freezes cached objects', async () => {
    fixture.server.objects.put(collection, podNamed('a', { labels }));
    await start();
    const found = reflector.get('shop', 'a');
    expect(Object.isFrozen(found)).toBe(true);
    expect(Object.isFrozen(found?.metadata.labels)).toBe(true);
  });

  test('stops its watch and its timers', async () => {
    await start();
    stop.abort();
    await running;
    await eventually('the closed watch', () => fixture.server.openWatchCount === 0);
    await settle();
    expect(fixture.clock.timerCount).toBe(0);
  });
});

describe('the object store', () => {
  const object = (name: string, uid: string, resourceVersion: string, cluster?: string): StoredObject => ({
    metadata: {
      namespace: 'shop',
      name,
      uid,
      resourceVersion,
      ...(cluster === undefined ? {} : { labels: { 'quorate.io/cluster': cluster } }),
    },
  });

  test('finds an object with a changed cluster label only under the new one', () => {
    const store = new ObjectStore();
    store.put(object('a', '1', '1', 'orders'));
    store.put(object('a', '1', '2', 'ledger'));
    expect(store.ofCluster('shop', 'orders')).toEqual([]);
    expect(store.ofCluster('shop', 'ledger')).toHaveLength(1);
    store.put(object('a', '1', '3'));
    expect(store.ofCluster('shop', 'ledger')).toEqual([]);
  });

  test('separates clusters with the same name in different namespaces', () => {
    const store = new ObjectStore();
    store.put(object('a', '1', '1', 'orders'));
    expect(store.ofCluster('bank', 'orders')).toEqual([]);
    expect(store.get('bank', 'a')).toBeNull();
  });

  test('is synced as a joined cache only when all parts are', () => {
    const part = (synced: boolean): Parameters<typeof joinedCache>[0][number] => ({
      synced,
      get: () => null,
      ofCluster: () => [],
      all: () => [],
    });
    expect(joinedCache([part(true), part(false)]).synced).toBe(false);
    expect(joinedCache([part(true), part(true)]).synced).toBe(true);
  });
});
