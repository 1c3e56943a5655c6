/** A whole archiver on virtual time, with a storage that needs minutes for each part of a snapshot. */
import { afterEach, expect, test } from '@jest/globals';
import type { ArchiverReport } from '../../../../src/api/archiver-calls.ts';
import { Archiver } from '../../../../src/backup/archive/archiver.ts';
import type { ArchiverParts } from '../../../../src/backup/archive/archiver.ts';
import { StorageUnavailableError } from '../../../../src/backup/archive/store.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { Semaphore } from '../../../../src/base/semaphore.ts';
import { pause } from '../../../../src/base/timing.ts';
import { commandOf } from '../../../support/commands.ts';
import { settle, VirtualTime } from '../../../support/virtual-time.ts';
import type { MemberClient } from '../../../../src/backup/archive/member-client.ts';
import { present } from '../../../../src/base/assert.ts';
import { Driver } from '../../storage/keyspace/driver.ts';
import { ShardedArchive } from './sharded-archive.ts';

const MINUTE_MS = 60_000;
const STEP_MS = 10_000;
const MEBIBYTE = 'x'.repeat(2 ** 20);
const ROOMY = { scratchBytes: 2 ** 30 };
const WANTED = { wanted: [{ uid: 'slow', name: 'slow', isFull: true }] };

type Call = 'put' | 'get' | 'remove';

class World {
  readonly cluster = new ShardedArchive();
  /** Of the calls for parts, and the reports, since `start`. */
  readonly calls: string[] = [];
  readonly reports: (ArchiverReport & { readonly lagMs: number })[] = [];
  fault: (call: Call, name: string) => Promise<void> | null = () => null;
  readonly #time = new VirtualTime();
  readonly #aborter = new AbortController();
  readonly #clock: Clock = {
    ...this.cluster.clock,
    schedule: (delayMs, run) => this.#time.schedule(Math.max(delayMs, STEP_MS / 2), run),
  };
  /** With an emulated bucket, a call takes real time. Virtual time waits for it. */
  readonly #unanswered = new Set<Promise<unknown>>();
  #archiver: Archiver | undefined;
  #running: Promise<void> | undefined;

  /** The cluster has six parts of data, and a first backup. */
  async start(parts: Partial<ArchiverParts> = {}): Promise<void> {
    const { cluster } = this;
    const [{ store }, line] = [cluster, new Semaphore(1)];
    let isSlow = false;
    const before = async (call: Call, name: string): Promise<void> => {
      await this.fault(call, name);
      if (!isSlow || !name.includes('/snapshots/')) return;
      await line.run(() => this.wait(4 * MINUTE_MS));
      await this.fault(call, name);
      this.calls.push(`${call} ${name}`);
    };
    cluster.store = {
      ...store,
      put: (name, bytes) => before('put', name).then(() => this.#awaited(store.put(name, bytes))),
      get: (name) => before('get', name).then(() => this.#awaited(store.get(name))),
      list: (folder, after) => this.#awaited(store.list(folder, after)),
      remove: (name) => before('remove', name).then(() => this.#awaited(store.remove(name))),
    };
    await cluster.add(0);
    for (let key = 0; key < 21; key += 1) cluster.shard(0).apply(commandOf('SET', `long-${key}`, MEBIBYTE));
    await cluster.archive('first');
    const own = { clock: this.#clock, logIntervalMs: STEP_MS, recoveryWindowMs: 1000 * MINUTE_MS };
    this.#archiver = new Archiver({ ...cluster.shard(0).startArchiver().parts, ...own, ...parts });
    cluster.store = store;
    this.#running = this.#archiver.run(this.#aborter.signal);
    await this.until(() => (this.reports.at(-1)?.lagMs ?? Infinity) < MINUTE_MS);
    [isSlow, this.reports.length] = [true, 0];
  }

  #awaited<Value>(call: Promise<Value>): Promise<Value> {
    this.#unanswered.add(call);
    return call.finally(() => this.#unanswered.delete(call));
  }

  ask(request: Parameters<Archiver['report']>[0]): void {
    this.#archiver?.report(request);
  }

  async wait(delayMs: number): Promise<void> {
    await pause(this.#clock, delayMs, this.#aborter.signal);
  }

  /** Clients write meanwhile. */
  async until(holds: () => boolean): Promise<void> {
    for (const endMs = this.cluster.nowMs + 300 * MINUTE_MS; !holds();) {
      if (this.cluster.nowMs > endMs) throw new Error(`timed out: ${JSON.stringify(this.reports.at(-1))}`);
      this.cluster.nowMs += STEP_MS;
      this.cluster.shard(0).apply(commandOf('INCR', 'ticks'));
      await this.#time.advance(STEP_MS);
      while (this.#unanswered.size > 0) await Promise.allSettled(this.#unanswered).then(settle);
      const report = this.#archiver?.report();
      if (report)
        this.reports.push({ ...report, lagMs: this.cluster.nowMs - Date.parse(report.recoverable?.latestRecoverableTime ?? '') });
    }
  }

  async pass(durationMs: number, eachStep?: () => void): Promise<void> {
    const endMs = this.cluster.nowMs + durationMs;
    await this.until(() => (eachStep?.(), this.cluster.nowMs >= endMs));
  }

  async untilBackedUp(): Promise<void> {
    await this.until(() => this.reports.at(-1)?.backups?.some(({ uid }) => uid === 'slow') === true);
    await this.pass(2 * MINUTE_MS);
  }

  count(call: Call): number {
    return this.calls.filter((each) => each.startsWith(call)).length;
  }

  get problems(): readonly string[] {
    return [...new Set(this.reports.flatMap(({ problem }) => problem ?? []))];
  }

  get lagMsMax(): number {
    return Math.max(...this.reports.map(({ lagMs }) => lagMs));
  }

  async stop(): Promise<void> {
    this.#aborter.abort();
    await this.#running;
  }

  async expectEveryWrite(): Promise<void> {
    expect(this.reports.at(-1)).toMatchObject({ problem: null, recoverable: { gaps: [] } });
    await this.stop();
    const [{ state }, original] = [await this.cluster.restore({}), this.cluster.shard(0).driver];
    expect([state.keys, new Driver(state).read('GET ticks')]).toEqual([original.state.keys, original.read('GET ticks')]);
  }
}

let world = new World();
const unavailable = (): Promise<void> => Promise.reject(new StorageUnavailableError('down'));

afterEach(async () => {
  await world.stop();
  world = new World();
});

test('with room for two states, the log is verified throughout a backup, a drill and an expiry', async () => {
  await world.start({ ...ROOMY, recoveryWindowMs: 30 * MINUTE_MS });
  world.ask(WANTED);
  await world.untilBackedUp();
  world.ask({ wanted: [], check: { id: 'drill', shards: 1 } });
  await world.until(() => world.reports.at(-1)?.check?.problem === null && world.count('remove') >= 7);
  expect(world.problems).toEqual([]);
  expect(world.lagMsMax).toBeLessThan(2 * MINUTE_MS);
  await world.expectEveryWrite();
});

test('with room for one state, a slow backup raises no alarm, and the recoverable time never goes back', async () => {
  await world.start({ scratchBytes: 42 * 2 ** 20 });
  world.ask(WANTED);
  await world.until(() => world.count('put') === 6);
  expect(world.lagMsMax).toBeLessThan(2 * MINUTE_MS);
  await world.untilBackedUp();
  expect([world.problems, world.lagMsMax > 15 * MINUTE_MS]).toEqual([[], true]);
  const times = world.reports.map(({ recoverable }) => recoverable?.latestRecoverableTime ?? '');
  expect(times).toEqual(times.toSorted());
  await world.expectEveryWrite();
});

test.each([
  ['get', '/snapshots/'],
  ['put', '/log/'],
])('S20: a %s in %s that hangs during a backup is reported', async (hanging, folder) => {
  await world.start();
  world.fault = (call, name) => (call === hanging && name.includes(folder) ? world.wait(1000 * MINUTE_MS) : null);
  world.ask(WANTED);
  await world.pass((hanging === 'get' ? 45 : 18) * MINUTE_MS);
  expect(world.problems).toHaveLength(1);
});

test.each([
  ['put', 'fails'],
  ['put', 'is silent'],
  ['get', 'fails'],
] as const)('a backup and the log outlast five minutes in which, after a %s, the storage %s', async (call, kind) => {
  await world.start(ROOMY);
  world.ask(WANTED);
  await world.until(() => world.count(call) === 2);
  world.fault = kind === 'fails' ? unavailable : () => world.wait(3 * MINUTE_MS).then(unavailable);
  const shard = world.cluster.shard(0);
  // More than fits into the memory of the archiver or of the members.
  await world.pass(5 * MINUTE_MS, () => {
    shard.apply(commandOf('SET', 'long-0', MEBIBYTE));
    shard.forgotten = shard.entries.length - 6;
  });
  expect(world.reports.at(-1)?.problem).toBe('down');
  world.fault = () => null;
  await world.untilBackedUp();
  expect([world.count('put'), world.count('get'), world.count('remove')]).toEqual([6, 6, 0]);
  await world.expectEveryWrite();
});

test('after a longer outage, the backup starts again without an alarm, and its first parts are removed', async () => {
  await world.start(ROOMY);
  world.ask(WANTED);
  await world.until(() => world.count('put') === 2);
  const abandoned = world.calls.map((call) => call.slice('put '.length));
  world.fault = unavailable;
  await world.pass(30 * MINUTE_MS);
  world.fault = () => null;
  await world.until(() => world.count('put') === 3);
  world.reports.length = 0;
  await world.untilBackedUp();
  expect([world.problems, abandoned.filter((name) => world.cluster.files.has(name))]).toEqual([[], []]);
  await world.expectEveryWrite();
});

test('S20: backups that keep failing are reported, although each one makes progress', async () => {
  await world.start(ROOMY);
  world.fault = (call, name) => (call === 'put' && name.endsWith('.3') ? Promise.reject(new Error('no space')) : null);
  world.ask(WANTED);
  await world.until(() => world.count('put') === 12);
  expect(world.reports.at(-1)).toMatchObject({ isCopying: true, problem: 'no space' });
});

test('the archiver uses the members that the operator names', async () => {
  const asked: string[] = [];
  const members: MemberClient[] = [];
  await world.cluster.add(0);
  const { parts } = world.cluster.shard(0).startArchiver();
  const memberAt = (address: string): MemberClient => (asked.push(address), present(parts.members[0], 'a shard has a member'));
  const archiver = new Archiver({ ...parts, members, memberAt, recoveryWindowMs: MINUTE_MS });
  for (let round = 0; round < 2; round += 1) {
    archiver.report({ wanted: [], members: ['named:8080'] });
    await archiver.run(AbortSignal.abort());
  }
  expect([asked, archiver.report().recoverable?.gaps]).toEqual([['named:8080'], []]);
});
