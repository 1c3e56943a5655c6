/**
 * Compares a keyspace whose keys cool with a plain map, and with a follower that has no layers. Entries, undos, forks, crashes and failed reads
 * happen in the middle of the hand's rounds.
 */
import { expect } from '@jest/globals';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Driver, show, snapshotOf, stateAt } from '../keyspace/driver.ts';
import { Entry } from '../../../../src/storage/keyspace/keys/entry.ts';
import { isBare, PAGE_BYTES, stampOf } from '../../../../src/storage/pages/layout.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import type { Keyspace } from '../../../../src/storage/keyspace/keyspace.ts';
import { weighElement } from '../../../../src/storage/keyspace/values/element-tree.ts';
import { PageStore } from '../../../../src/storage/pages/page-store.ts';
import { LAST_ORDER } from '../../../../src/storage/layers/layer.ts';
import { readAtOnce } from '../../../../src/storage/pages/walk-reads.ts';
import { Pages } from '../../../../src/storage/pages/pages.ts';
import { deflateNow } from '../../../../src/storage/layers/block.ts';
import { CONTENT_START, walkContent, walkRange } from '../../../../src/storage/keyspace/content/walk.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { readOwned } from '../../../../src/storage/pages/ownership.ts';
import { Hand } from '../../../../src/storage/layers/hand.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import type { Random } from '../../../../src/base/random.ts';
import type { Pin } from '../../../../src/storage/pages/pages.ts';
import { Attempts } from '../../../../src/storage/pages/attempts.ts';
import { prepareCommand } from '../../../../src/interfaces/redis/command-table.ts';
import { valueBytes } from '../../../../src/storage/keyspace/values/value.ts';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';
import { possiblyChanged, removedKeys } from '../../../../src/storage/layers/walks.ts';
import type { ContentMark } from '../../../../src/storage/keyspace/content/walk.ts';
import { tidy } from '../../../../src/storage/pages/tidy.ts';
import { Warmth } from '../../../../src/storage/layers/warmth.ts';
import { assert } from '../../../../src/base/assert.ts';
import { placesFrom } from '../../../../src/storage/pages/cursor.ts';
import type { HandParts } from '../../../../src/storage/layers/hand.ts';
import type { CoolingLimits } from '../../../../src/storage/layers/cooling.ts';
import { deflateOf } from '../../../../src/member/ports.ts';
import { openCheckpoint } from '../../../../src/storage/keyspace/checkpoint.ts';

const CACHE_BYTES = 96 * PAGE_BYTES;
const KEYS = 600;
const LENGTHS = [0, 8, 40, 40, 300, 300, 300, 1500, 3500, 9000, 17_000];
export const LIMITS: CoolingLimits = { rangeBytesMax: 96 * 1024, mergedBytesMax: Infinity, deadShareMax: 0.3, cools: 'all' };

type Databases = [Map<string, string>, Map<string, string>];

export function handFor(state: StateMachine, deflate = deflateOf({})): Hand {
  const warmth = Warmth.of(state.pages);
  warmth.mayCopy = true;
  state.pages.store.afterLookup = () => warmth.copyFound();
  const whenSettled: HandParts['whenSettled'] = async (work) => {
    while (!state.drafts.isEmpty) await nextTurn();
    return work();
  };
  return new Hand({ pages: state.pages, tables: () => state.tables, deflate, whenSettled });
}

/** Goes once through all tables. */
export async function coolAll(state: StateMachine, limits = LIMITS): Promise<void> {
  for (const hand = handFor(state); hand.laps === 0;) await hand.round(limits);
}

/** The digest of each short range, and where it ends. */
function rangesOf(keyspace: Keyspace) {
  const ranges = [];
  for (let from: ContentMark | null = CONTENT_START; from; from = ranges.at(-1)?.next ?? null)
    ranges.push(readAtOnce(keyspace.pages, walkRange(keyspace, from, { miscount: (found) => expect(found).toBeNull() }, 60_000)));
  return ranges;
}

function contentOf(keyspace: Keyspace): Map<string, string> {
  return new Map(
    Array.from(keyspace.databaseAt(0).entries(), (entry) => [entry.key.toString(), valueBytes(entry.string).toString()]),
  );
}

class Model {
  readonly counts = { rounds: 0, waits: 0, undos: 0, crashes: 0, failedReads: 0, layersMax: 0 };
  readonly #random: Random;
  readonly #follower = stateAt(6, memoryPages(2 ** 24));
  #file = new MemoryPageFile();
  #state = stateAt(6, new Pages(this.#newStore()));
  #hand = this.#newHand();
  #round: Promise<unknown> | null = null;
  #model: Databases = [new Map(), new Map()];
  #index = 0;
  #saved: { bytes: Buffer; pin: Pin; log: [number, Buffer][] } | null = null;
  #fork: { keyspace: Keyspace; content: Map<string, string> } | null = null;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  #newStore(): PageStore {
    return new PageStore(this.#file, {
      bytesMax: CACHE_BYTES,
      poisonsFrames: true,
      skippedStamps: 1e7 * (1 + this.counts.crashes),
    });
  }

  #newHand(): Hand {
    return handFor(this.#state, (bytes) => nextTurn(deflateNow(bytes)));
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }

  /** A third of the keys share one slot, and a few are too long for layers. */
  #key(): string {
    const number = this.#random.below(this.#pick([20, KEYS, KEYS]));
    return `${number % 3 === 0 ? '{tag}' : ''}k${number}`.padEnd(number % 97 === 5 ? 1100 : 0, '-');
  }

  /** A command, and its effect on the model, which returns the reply. */
  #command(): [string[], (databases: Databases) => string] {
    const [key, other, value] = [
      this.#key(),
      this.#key(),
      ''.padEnd(this.#pick(LENGTHS), this.#random.hex(this.#pick([4, 200]))),
    ];
    const roll = this.#random.below(3000);
    const set = (keys: Map<string, string>, text: string, name = key): string => (keys.set(name, text), `:${text.length}`);
    if (roll < 1) return [['FLUSHDB'], ([keys]) => (keys.clear(), '+OK')];
    if (roll < 4) return [['SWAPDB', '0', '1'], (databases) => (databases.reverse(), '+OK')];
    if (roll < 1300) return [['SET', key, value], ([keys]) => (keys.set(key, value), '+OK')];
    if (roll < 1800) return [['DEL', key], ([keys]) => `:${Number(keys.delete(key))}`];
    if (roll < 2000)
      return [['SETRANGE', key, '0', `${roll}`], ([keys]) => set(keys, String(roll) + (keys.get(key) ?? '').slice(4))];
    if (roll < 2150) return [['EXPIRE', key, `${roll}`], ([keys]) => `:${Number(keys.has(key))}`];
    if (roll < 2300)
      return [
        ['RENAME', key, other],
        ([keys]) => {
          const moved = keys.get(key);
          return moved === undefined ? '-ERR no such key' : (keys.delete(key), keys.set(other, moved), '+OK');
        },
      ];
    const script = "redis.call('SET', ARGV[2], redis.call('GET', ARGV[1]) or 'none') return redis.call('APPEND', ARGV[2], '+')";
    if (roll < 2450) return [['EVAL', script, '0', key, other], ([keys]) => set(keys, `${keys.get(key) ?? 'none'}+`, other)];
    return [['GET', key], ([keys]) => keys.get(key) ?? '(nil)'];
  }

  async #run(words: string[]) {
    const { readAhead, drafts } = this.#state;
    const command = prepareCommand(
      words.map((word) => Buffer.from(word)),
      6,
    );
    assert(command.type === 'command', 'it is valid');
    const run = () => show(drafts.run(command));
    if (this.#random.below(3) === 0) return run();
    for (let result = readAhead.patiently(undefined, run); ; result = readAhead.patiently(result, run)) {
      if (!(result instanceof Attempts)) return result;
      this.counts.waits += 1;
      await result.load();
    }
  }

  async #entry(): Promise<void> {
    const [state, index] = [this.#state, this.#index + 1];
    const draft: Databases = [new Map(this.#model[0]), new Map(this.#model[1])];
    state.drafts.begin({ term: 1, timeMs: new Driver(state).timeMs, dataBytesMax: 2 ** 40, hasTick: false });
    for (let left = this.#random.below(20); left >= 0; left -= 1) {
      const [words, effect] = this.#command();
      expect([words[0], await this.#run(words)]).toEqual([words[0], effect(draft)]);
    }
    const [payload = Buffer.alloc(0)] = state.drafts.seal(Infinity).payloads;
    if (this.#random.below(25) === 0) this.#compareForks();
    if (this.#random.below(5) === 0) {
      state.drafts.undo();
      this.counts.undos += 1;
      return;
    }
    for (const each of [state, this.#follower]) each.apply(index, payload);
    this.#saved?.log.push([index, payload]);
    [this.#model, this.#index] = [draft, index];
  }

  /** The last fork is unchanged, and the difference to a new one leads to that. */
  #compareForks(): void {
    const [earlier, keyspace] = [this.#fork, this.#state.fork()];
    this.#fork = { keyspace, content: this.#model[0] };
    if (!earlier) return;
    const [content, all] = [contentOf(earlier.keyspace), { first: 0, last: LAST_ORDER }];
    expect(content).toEqual(earlier.content);
    const tables = [earlier.keyspace.databaseAt(0).records, keyspace.databaseAt(0).records] as const;
    for (const key of removedKeys(...tables, all)) if (key) content.delete(key.toString());
    for (const place of possiblyChanged(...tables, all)) {
      const entry = new Entry(place, keyspace.pages);
      content.set(entry.key.toString(), valueBytes(entry.string).toString());
    }
    expect(content).toEqual(this.#model[0]);
    earlier.keyspace.end();
  }

  async #checkpoint(): Promise<void> {
    const checkpoint = this.#state.checkpoint();
    await this.#state.pages.store.background.flush(checkpoint.pin.stamp, (number) => checkpoint.needs(number));
    this.#saved?.pin.release();
    this.#saved = { bytes: Buffer.concat([...checkpoint.chunks()]), pin: checkpoint.pin, log: [] };
  }

  async #crash(): Promise<void> {
    if (!this.#saved) return;
    const { pages } = this.#file;
    this.#file = new MemoryPageFile();
    for (const [number, page] of pages) this.#file.write(number, [page]);
    await this.#round;
    this.counts.crashes += 1;
    const { keyspace, pin, warmUp } = openCheckpoint(CATALOG, this.#newStore(), this.#saved.bytes);
    [this.#state, this.#saved.pin, this.#fork] = [new StateMachine(keyspace), pin, null];
    this.#hand = this.#newHand();
    void warmUp();
    for (const [index, payload] of this.#saved.log) this.#state.apply(index, payload);
  }

  /** A quarter of the pages can't be read during a round. No read may return a wrong value meanwhile. */
  async #failReads(): Promise<void> {
    await this.#round;
    const [file, { cache }, bad] = [this.#file, this.#state.pages, this.#random.below(4)];
    const read = file.read.bind(file);
    file.read = (first, target) => {
      read(first, target);
      for (let at = 0; at < target.length; at += PAGE_BYTES)
        if ((first + at / PAGE_BYTES) % 4 === bad && isBare(stampOf(target.subarray(at)))) target.fill(0, at, at + 8);
    };
    await this.#hand.round(LIMITS);
    for (const key of Array.from({ length: 30 }, () => this.#key()))
      expect([this.#model[0].get(key) ?? '(nil)', 'error']).toContain(
        String(new Driver(this.#state).read(`GET ${key}`)).replace(/^-ERR.*damaged.*/, 'error'),
      );
    this.counts.failedReads += cache.damaged.size;
    file.read = read;
    cache.damaged.clear();
  }

  #tidy(): void {
    for (const tree of this.#state.trees)
      tidy({ tree, weighNested: weighElement, from: null, end: this.#random.below(300), pagesMax: Infinity });
  }

  check(): void {
    const [keyspace, plain] = [this.#state.offlineKeyspace, this.#follower.offlineKeyspace];
    keyspace.settle();
    expect(contentOf(keyspace)).toEqual(this.#model[0]);
    expect(snapshotOf(this.#state).equals(snapshotOf(this.#follower))).toBe(true);
    expect(rangesOf(keyspace)).toEqual(rangesOf(plain));
    const slots = [{ first: this.#random.below(8000), last: 8000 + this.#random.below(8000) }];
    expect([keyspace.dataBytes, keyspace.databaseAt(0).keysIn(slots)]).toEqual([
      plain.dataBytes,
      plain.databaseAt(0).keysIn(slots),
    ]);
    expect(readOwned(keyspace.pages, walkContent(keyspace))).toMatchObject({
      value: expect.any(String),
      unreached: 0,
      problems: [],
    });
    for (const table of this.#state.tables) {
      expect(Array.from(placesFrom(table.top, 0), (place) => table.weigh(place)).reduce((sum, bytes) => sum + bytes, 0)).toBe(
        table.warm.bytes,
      );
      this.counts.layersMax = Math.max(this.counts.layersMax, table.directory.tree.size);
    }
  }

  async step(): Promise<void> {
    const limits = {
      ...LIMITS,
      cools: this.#pick(['all', 'unused', 'unused', 'none'] as const),
      mergedBytesMax: this.#pick([0, Infinity, Infinity]),
    };
    this.#round ??= this.#hand.round(limits).then(() => {
      this.counts.rounds += 1;
      this.#round = null;
    });
    Warmth.of(this.#state.pages).nextMoment(4096);
    await this.#entry();
    const events: (() => Promise<void> | void)[] = [
      () => this.#checkpoint(),
      () => this.#checkpoint(),
      () => this.#crash(),
      () => this.#failReads(),
      () => this.#tidy(),
      () => this.check(),
    ];
    await events[this.#random.below(60)]?.();
    await nextTurn();
  }

  async end(): Promise<void> {
    await this.#round;
    this.check();
  }
}

export async function runModel(seed: number, steps: number): Promise<Model['counts']> {
  const model = new Model(seed);
  for (let left = steps; left > 0; left -= 1) await model.step();
  await model.end();
  return model.counts;
}
