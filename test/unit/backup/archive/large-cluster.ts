/** A cluster with too much data for a snapshot in each backup, and whole archivers. Its bucket is encrypted, and refuses overwrites. */
import { createHash } from 'node:crypto';
import type { ArchiverReport, ArchiverRequest } from '../../../../src/api/archiver-calls.ts';
import { Archiver } from '../../../../src/backup/archive/archiver.ts';
import type { RestoreTarget } from '../../../../src/backup/archive/choose-backup.ts';
import { restore } from '../../../../src/backup/archive/restore.ts';
import { sealedStore } from '../../../../src/backup/archive/sealed-store.ts';
import { SMALL_SNAPSHOT_BYTES } from '../../../../src/backup/archive/snapshot-policy.ts';
import { StorageRefusedError } from '../../../../src/backup/archive/store.ts';
import { present } from '../../../../src/base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../../../src/base/build.ts';
import { slotOf } from '../../../../src/storage/keyspace/keys/key.ts';
import type { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { commandOf } from '../../../support/commands.ts';
import { ShardedArchive } from './sharded-archive.ts';

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
const VALUE_BYTES = 2000;
const KEYS_PER_SHARD = Math.ceil((1.1 * SMALL_SNAPSHOT_BYTES) / VALUE_BYTES);

export type Result = NonNullable<ArchiverReport['backups']>[number];

/** Equal for equal keys and values, however they are spread over the states. */
export function contentOf(...states: readonly StateMachine[]): string {
  const lines: string[] = [];
  for (const state of states)
    for (const { key, value } of state.contents())
      lines.push(`${key.toString()} ${Buffer.isBuffer(value) ? value.toString() : ''}`);
  return `${lines.length} ${createHash('sha1').update(lines.sort().join()).digest('hex')}`;
}

export class LargeCluster extends ShardedArchive {
  keys: readonly string[] = ['first key'];
  /** After compression. */
  uploadedBytes = 0;
  refuses: (name: string) => boolean = () => false;
  #archivers: readonly Archiver[] = [];
  readonly #windowMs: number;
  readonly #contents: { readonly timeMs: number; readonly content: string }[] = [];

  private constructor(windowMs: number) {
    super(FEATURE_LEVEL_MAX);
    this.#windowMs = windowMs;
    const { store } = this;
    const put = async (name: string, bytes: Buffer): Promise<void> => {
      if (this.files.has(name) || this.refuses(name)) throw new StorageRefusedError(`${name} is refused`);
      this.uploadedBytes += bytes.length;
      await store.put(name, bytes);
    };
    this.store = sealedStore({ ...store, put }, () => this.keys.map((key) => Buffer.from(key)));
  }

  /** It has a snapshot of all data. With two shards, each has half of the slots. */
  static async create({ shards = 1, windowMs = 7 * DAY_MS } = {}): Promise<LargeCluster> {
    const cluster = new LargeCluster(windowMs);
    for (let number = 0; number < shards; number += 1) await cluster.add(number);
    if (shards > 1) Array.from(cluster.move(0, 1, [{ first: 0, last: 8191 }]));
    cluster.#set(Array.from({ length: shards * KEYS_PER_SHARD }, (_, at) => at));
    await cluster.restart();
    await cluster.backUp('first');
    return cluster;
  }

  get report(): ArchiverReport {
    return present(this.#archivers[0], 'shard 0 has an archiver').report();
  }

  resultOf(name: string): Result | undefined {
    return this.report.backups?.find(({ uid }) => uid === name);
  }

  filesWith(text: string): readonly string[] {
    return [...this.files.keys()].filter((name) => name.includes(text));
  }

  /** Overwrites this share of the keys. */
  change(share = 0.01): void {
    const count = this.shards.length * KEYS_PER_SHARD;
    this.#set(Array.from({ length: Math.ceil(share * count) }, () => Number.parseInt(this.random.hex(8), 16) % count));
  }

  #set(numbers: readonly number[]): void {
    const keys = numbers.map((number) => `session-${number}`);
    for (const shard of this.shards) {
      const own = keys.filter((key) => shard.state.shard?.serves(slotOf(Buffer.from(key))) ?? true);
      shard.driver.timeMs = this.nowMs + 1;
      if (own.length > 0) shard.driver.apply(...own.map((key) => commandOf('SET', key, this.#newValue())));
    }
    this.#contents.push({ timeMs: this.nowMs + 1, content: contentOf(...this.shards.map(({ state }) => state)) });
    this.nowMs += 10;
  }

  #newValue(): string {
    return createHash('shake128', { outputLength: VALUE_BYTES / 2 })
      .update(this.random.hex(16))
      .digest('hex');
  }

  /** As far as `change` has made it. */
  contentAt(timeMs = Infinity): string | undefined {
    return this.#contents.findLast((each) => each.timeMs <= timeMs)?.content;
  }

  async restoredContent(target: RestoreTarget): Promise<string> {
    return contentOf((await restore(this.open(), target)).state);
  }

  async restart(): Promise<void> {
    this.#archivers = this.shards.map(
      (shard) => new Archiver({ ...shard.startArchiver().parts, recoveryWindowMs: this.#windowMs }),
    );
    // The first round finds the leader.
    await this.pass(0);
  }

  ask(request: Partial<ArchiverRequest>): void {
    this.#archivers[0]?.report({ wanted: null, ...request });
  }

  /** Then each archiver uploads the log and verifies it. After ten minutes, it also lists the bucket, and deletes what has expired. */
  async pass(durationMs: number): Promise<void> {
    this.nowMs += durationMs;
    for (let round = 0; round < 2; round += 1)
      for (const archiver of this.#archivers.toReversed()) await archiver.run(AbortSignal.abort());
  }

  async backUp(name: string, isFull = false): Promise<Result> {
    this.ask({ wanted: [{ uid: name, name, isFull }] });
    for (let round = 0; round < 5 && !this.resultOf(name); round += 1) await this.pass(3000);
    this.ask({ wanted: [] });
    return present(this.resultOf(name), `backup ${name} is reported`);
  }

  /** A day on which 1% of the keys change, and its backup. */
  async night(name: string): Promise<Result> {
    for (let half = 0; half < 2; half += 1) {
      this.change(0.005);
      await this.pass(DAY_MS / 2);
    }
    return this.backUp(name);
  }
}
