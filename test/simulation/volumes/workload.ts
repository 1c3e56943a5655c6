/** Fills a cluster with values that fit pages badly, changes them under faults, and checks that deleting leads out (rule S17). */
import { createHash } from 'node:crypto';
import { present } from '../../../src/base/assert.ts';
import type { Random } from '../../../src/base/random.ts';
import { CheckedClient } from './checked-client.ts';
import { insist } from './target.ts';
import type { Target } from './target.ts';
import { deleting, EXPIRY_MS, FORMS, groupsOf, setting } from './writes.ts';
import type { Write } from './writes.ts';

const SHORT_BYTES = 8;
/** The lengths of the values of one fill. A short key between long ones has a page almost to itself. */
const MIXES = [[2100], [7100], [2100, SHORT_BYTES], [2100, SHORT_BYTES], [SHORT_BYTES, 300, 1400, 2100, 4100, 7100, 33_000]];
/** Values are slices of this much noise, so they cost the client neither time nor memory. */
const NOISE_BYTES = 4 * 1024 * 1024;
const STEPS_PER_CYCLE = 4;
const SHORT_CYCLE_SHARES = [0.01, 0.02, 0.06];
/** A step ends after this many batches in a row with a refusal. The pauses between them give a checkpoint time to free space. */
const REFUSALS_MAX = 6;
const REFUSAL_PAUSE_MS = 500;

/** Its writes are sent together. */
type Batch = readonly Write[];

export class Workload {
  readonly client: CheckedClient;
  /** On average. */
  stepsPerBackup = 3;
  readonly #target: Target;
  readonly #random: Random;
  readonly #volumeBytes: number;
  readonly #batchKeys: number;
  readonly #noise: Buffer;
  #keys = 0;

  constructor(target: Target, random: Random, volumeBytes: number) {
    this.client = new CheckedClient(target, random.split());
    this.#target = target;
    this.#random = random;
    this.#volumeBytes = volumeBytes;
    this.#batchKeys = Math.min(1000, Math.ceil(volumeBytes / 2 ** 19));
    this.#noise = createHash('shake128', { outputLength: NOISE_BYTES }).update(random.hex(16)).digest();
  }

  async cycle(): Promise<void> {
    await this.#fill();
    const steps = [() => this.#overwrite(), () => this.#delete(), () => this.#changeShortKeys(), () => this.#fill()];
    for (let left = STEPS_PER_CYCLE; left > 0; left -= 1) await this.#pick(steps)();
    if (this.#random.below(5) === 0) await this.#step('FLUSHALL', [[deleting('flush', this.#someKeys(1))]]);
    await this.#fill();
    await this.client.verify();
    await this.checkProgress();
  }

  /** Fills the volumes, and then overwrites and deletes a part of the keys. So the volumes stay nearly full, and a cycle is much quicker. */
  async shortCycle(): Promise<void> {
    const before = new Map(this.client.values);
    await this.#fill();
    await this.#overwrite(SHORT_CYCLE_SHARES);
    const written = new Map(this.client.values);
    this.#target.announce('read the written keys');
    const count = await this.client.verifyChanges(before);
    await this.#delete(SHORT_CYCLE_SHARES);
    // A large change may be refused whole, but a small delete must get through.
    const keys = this.#someKeys(1 / 100).slice(0, this.#batchKeys);
    await insist(this.#target, 'deleting must lead out', () => this.client.write([deleting('command', keys)]));
    this.#target.announce(`checked ${count} written and ${await this.client.verifyChanges(written)} deleted keys`);
  }

  /** Without faults. */
  async shortenAll(): Promise<void> {
    this.#target.announce('shorten all values');
    for (const keys of groupsOf(this.#someKeys(1), this.#batchKeys)) {
      const batch = keys.map((key) => this.#set(key, SHORT_BYTES));
      await insist(this.#target, 'shorter values must fit', () => this.client.write(batch));
    }
  }

  /** The rule of progress: once the faults end and half of the data is deleted, every member takes writes again, without a restart. */
  async checkProgress(): Promise<void> {
    const target = this.#target;
    target.announce('delete half of the data, without faults');
    const keys = this.#someKeys(1 / 2);
    let size = this.#batchKeys;
    while (keys.length > 0) {
      await insist(target, 'deleting must lead out', async () => {
        const refusal = await this.client.write([deleting('command', keys.slice(-size))]);
        if (refusal === null) keys.splice(-size);
        size = refusal === null ? Math.min(this.#batchKeys, 2 * size) : Math.ceil(size / 2);
        return refusal;
      });
    }
    target.announce('write and read through every member');
    for (const name of target.names) {
      const batch = this.#newKeys([2100]);
      await insist(target, 'every member must take writes again', () => this.client.write(batch, name));
    }
    await this.client.verifyAll();
  }

  async #fill(): Promise<void> {
    const mix = this.#pick(MIXES);
    await this.#step(`fill with values of ${mix.join(', ')} bytes`, this.#endlessKeys(mix));
  }

  *#endlessKeys(mix: readonly number[]): Generator<Batch, void, undefined> {
    for (;;) yield this.#newKeys(mix);
  }

  #newKeys(mix: readonly number[]): Batch {
    return Array.from({ length: this.#batchKeys }, () => this.#set(`key:${(this.#keys += 1)}`, this.#pick(mix)));
  }

  async #overwrite(shares = [0.3, 1]): Promise<void> {
    const [keys, form, factor] = [this.#someKeys(this.#pick(shares)), this.#pick(FORMS), this.#pick([0.002, 0.6, 1, 1, 1.3])];
    const pairs = keys.map((key) => [key, this.#value(Math.ceil(factor * this.#lengthOf(key)))] as const);
    const bytes = pairs.reduce((sum, [, value]) => sum + value.length, 1);
    const mostKeys = Math.ceil(keys.length * Math.min(1, this.#volumeBytes / 64 / bytes));
    const size = this.#pick([this.#batchKeys, Math.max(1, mostKeys)]);
    const batches = groupsOf(pairs, size).map((group) => [setting(form, group)]);
    await this.#step(`overwrite ${keys.length} keys with ${factor} times their length, ${size} in each ${form}`, batches);
  }

  async #delete(shares = [0.1, 0.3, 0.6]): Promise<void> {
    const [keys, form] = [this.#someKeys(this.#pick(shares)), this.#pick([...FORMS, 'expiry'] as const)];
    const size = this.#pick([this.#batchKeys, Math.max(1, keys.length)]);
    const batches = groupsOf(keys, size).map((group) => [deleting(form, group)]);
    await this.#step(`delete ${keys.length} keys, ${size} in each ${form}`, batches);
  }

  /** This replaces many pages, and frees almost nothing. */
  async #changeShortKeys(): Promise<void> {
    const keys = this.#someKeys(this.#pick([0.4, 1])).filter((key) => this.#lengthOf(key) <= SHORT_BYTES);
    if (keys.length === 0) return this.#delete();
    const [form, verb] = [this.#pick(FORMS), this.#pick(['delete', 'overwrite'])];
    const size = this.#pick([this.#batchKeys, keys.length, keys.length]);
    const pairOf = (key: string): readonly [string, Buffer] => [key, this.#value(SHORT_BYTES)];
    const batches = groupsOf(keys, size).map((group) => [
      verb === 'delete' ? deleting(form, group) : setting(form, group.map(pairOf)),
    ]);
    return this.#step(`${verb} ${keys.length} short keys, ${size} in each ${form}`, batches);
  }

  /** A backup lasts as long as the step. A kill comes during one of the batches, or after the last. */
  async #step(title: string, batches: Iterable<Batch>): Promise<void> {
    const target = this.#target;
    const hasBackup = this.#random.below(this.stepsPerBackup) === 0;
    const victims = this.#random.below(3) > 0 ? [] : this.#pick([target.names, ...target.names.map((name) => [name])]);
    target.announce([title, ...(hasBackup ? ['a slow backup'] : []), ...victims.map((name) => `kill ${name}`)].join('; '));
    const finishBackup = hasBackup ? await target.beginBackup() : null;
    let batchesBeforeKill = this.#random.below(this.#pick([1, 10, 100]));
    let kills: Promise<void> | null = null;
    let refusals = 0;
    for (const batch of batches) {
      if (batchesBeforeKill === 0) {
        kills = this.#kill(victims);
        // Its failure is reported below, where it is awaited.
        kills.catch(() => undefined);
      }
      batchesBeforeKill -= 1;
      refusals = (await this.#writeWhenAvailable(batch)) ? 0 : refusals + 1;
      if (refusals === REFUSALS_MAX) break;
      if (refusals > 0) await target.sleep(REFUSAL_PAUSE_MS);
    }
    await (kills ?? this.#kill(victims));
    await target.sleep(2 * EXPIRY_MS);
    if (finishBackup) target.count((await finishBackup()) ? 'complete backups' : 'refused or cancelled backups');
  }

  /** False if a limit has refused some of the writes. */
  async #writeWhenAvailable(batch: Batch): Promise<boolean> {
    let isDone = false;
    await insist(this.#target, 'a write must succeed, or be refused with its cause', async () => {
      const refusal = await this.client.write(batch);
      isDone = refusal === null;
      return refusal === null || /OOM |EXECABORT |ERR /.test(refusal) ? null : refusal;
    });
    return isDone;
  }

  async #kill(names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    const downMs = this.#pick([100, 2000, 20_000]);
    await this.#target.sleep(this.#random.fraction() * this.#pick([5, 50, 1000]));
    this.#target.count('kills');
    await Promise.all(names.map((name) => this.client.kill(name, downMs)));
  }

  #someKeys(share: number): string[] {
    return [...this.client.values.keys()].filter(() => this.#random.fraction() < share);
  }

  #lengthOf(key: string): number {
    return present(this.client.values.get(key), 'the key exists').length;
  }

  #set(key: string, bytes: number): Write {
    return setting('command', [[key, this.#value(bytes)]]);
  }

  #value(bytes: number): Buffer {
    const start = this.#random.below(NOISE_BYTES - bytes);
    return this.#noise.subarray(start, start + bytes);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return present(items[this.#random.below(items.length)], 'there is a choice');
  }
}
