/** Shards as bare state machines, each with its own clock and a real archiver. A test moves their slots step by step. */
import { Readable } from 'node:stream';
import { pino } from 'pino';
import type { LogPage } from '../../../../src/api/admin-calls.ts';
import { Archive } from '../../../../src/backup/archive/archive.ts';
import { LogShipper } from '../../../../src/backup/archive/log-shipper.ts';
import type { MemberClient } from '../../../../src/backup/archive/member-client.ts';
import { Restorer } from '../../../../src/backup/archive/restorer.ts';
import type { RestorerParts } from '../../../../src/backup/archive/restorer.ts';
import type { ObjectStore } from '../../../../src/backup/archive/store.ts';
import { folderOf } from '../../../../src/backup/archive/timeline.ts';
import { Verifier } from '../../../../src/backup/archive/verifier.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../../src/base/ids.ts';
import type { ClusterId, Generation, MemberId } from '../../../../src/base/ids.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import type { SlotClaim, SlotRange } from '../../../../src/base/slots.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { encodeOrigin } from '../../../../src/replication/log/saved-snapshot.ts';
import { encodeSnapshot } from '../../../../src/replication/log/snapshot-codec.ts';
import { sealBlocks } from '../../../../src/interfaces/s3/chunks/blocks.ts';
import { joinBlocks } from '../../../../src/interfaces/s3/chunks/whole-chunk.ts';
import { ownersOf, removalOf } from '../../../../src/interfaces/s3/objects/contents.ts';
import type { ObjectOperation } from '../../../../src/interfaces/s3/objects/operations.ts';
import { slotOf } from '../../../../src/storage/keyspace/keys/key.ts';
import { Keyspace } from '../../../../src/storage/keyspace/keyspace.ts';
import type { Operation } from '../../../../src/storage/keyspace/commands/operation.ts';
import { changeChunks } from '../../../../src/storage/keyspace/shard/changes.ts';
import type { ShardStep } from '../../../../src/storage/keyspace/shard/steps.ts';
import type { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { ByteSource } from '../../../../src/system/byte-source.ts';
import { commandOf } from '../../../support/commands.ts';
import { Driver, stateAt } from '../../storage/keyspace/driver.ts';
import type { Shown } from '../../storage/keyspace/driver.ts';
import { EmptyMember } from './empty-member.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { storeOfMap } from '../../../support/buckets/archive-place.ts';

export const CLUSTER_ID = 'orders';
export const KEYS = Array.from({ length: 24 }, (_, number) => `key-${number}`);
const log = pino({ enabled: false });

export class Shard {
  readonly number: number;
  readonly clusterId: ClusterId;
  readonly generation: Generation;
  readonly driver: Driver;
  readonly entries: NonNullable<LogPage['entries']>[number][] = [];
  /** The members no longer have the entries up to this index. */
  forgotten = 0;
  /** The members hand out no entry after this index yet. */
  handedOut = Infinity;
  snapshotsSent = 0;
  archiver;
  readonly #cluster: ShardedArchive;
  readonly #skewMs: number;

  constructor(cluster: ShardedArchive, number: number, skewMs: number, predecessor?: Shard) {
    [this.#cluster, this.number, this.#skewMs] = [cluster, number, skewMs];
    this.clusterId =
      predecessor?.clusterId ??
      parseClusterId(number === 0 ? cluster.id : `${cluster.id}.shard-${number}.${cluster.random.hex(4)}`)!;
    this.generation = { ...FIRST_GENERATION, number: (predecessor?.generation.number ?? 0) + 1 };
    const { state } = (this.driver = new Driver(stateAt(cluster.featureLevel)));
    const apply = state.apply.bind(state);
    state.apply = (index, payload, isAnswered) => {
      const replies = apply(index, payload, isAnswered);
      this.entries.push({ timeMs: state.timeMs, stateHash: state.stateHash, payload: Buffer.from(payload).toString('base64') });
      return replies;
    };
    this.archiver = this.startArchiver();
  }

  get state(): StateMachine {
    return this.driver.state;
  }

  get nowMs(): number {
    return Math.max(this.state.timeMs, this.#cluster.nowMs + this.#skewMs);
  }

  apply(operation: Operation): Shown {
    this.#cluster.nowMs += 2;
    this.driver.timeMs = this.nowMs;
    return this.driver.apply(operation)[0] ?? [];
  }

  step(step: ShardStep, payload: Buffer = Buffer.alloc(0)): Shown {
    return this.apply({ type: 'shard', step, payload });
  }

  object(operation: ObjectOperation): void {
    const reply = String(this.apply({ type: 'space', space: 'objects', payload: Buffer.from(JSON.stringify(operation)) }));
    if (!reply.includes('"rejection":null')) throw new Error(reply);
  }

  /** Like a new process, it knows only what is in the store. */
  startArchiver() {
    const { clock, random } = this.#cluster;
    const whole = this.#cluster.open();
    const shard = this.number === 0 ? undefined : { number: this.number, clusterId: this.#cluster.id, whole };
    const archive = shard ? whole.shardsOf(this.#cluster.id) : whole;
    const parts = { archive, shard, members: [this.#client() as MemberClient], logIntervalMs: 0, clock, random, log };
    const shipper = new LogShipper(parts);
    return { parts, archive, shipper, verifier: new Verifier(parts, shipper) };
  }

  async archive(...backups: readonly string[]): Promise<void> {
    const { shipper, verifier } = this.archiver;
    await verifier.run(
      folderOf(await shipper.ship(true)),
      backups.map((name) => ({ uid: name, name })),
    );
  }

  #client(): Pick<MemberClient, 'log' | 'snapshot' | 'chunk' | 'keepGarbage'> {
    const identity = { clusterId: this.clusterId, generation: this.generation };
    return {
      log: async (after) => ({
        ...identity,
        lastIndex: Math.min(this.entries.length, this.handedOut),
        confirmed: { index: this.entries.length, timeMs: this.nowMs - 1 },
        hasObjects: this.state.spaces.view('objects').bytes > 0,
        entries: after === null ? [] : after < this.forgotten ? null : this.entries.slice(after, this.handedOut),
      }),
      snapshot: async () => {
        this.snapshotsSent += 1;
        const [index, { stateHash, featureLevel }, chunks] = [this.entries.length, this.state, this.state.chunks()];
        const base = { index, term: 1, configuration: { index: 0, members: [], removed: [] } };
        async function* file(): AsyncGenerator<Buffer> {
          yield encodeOrigin({ ...identity, takenFrom: 'test', version: '', takenAtMs: 0 });
          for await (const bytes of encodeSnapshot({ base, featureLevel }, chunks)) yield Buffer.from(bytes);
        }
        return { index, stateHash, file: file() };
      },
      chunk: (_, chunk) => joinBlocks(sealBlocks(chunk, new ByteSource(Readable.from([Buffer.alloc(chunk.size)])))),
      keepGarbage: async () => undefined,
    };
  }
}

export interface Restored {
  readonly state: StateMachine;
  readonly blobs: readonly string[];
}

export class ShardedArchive {
  id: string = CLUSTER_ID;
  nowMs = 1_700_000_000_000;
  readonly files = new Map<string, Buffer>();
  store: ObjectStore = storeOfMap(this.files);
  readonly random = new SeededRandom(1);
  readonly clock: Clock = { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs, schedule: () => () => undefined };
  readonly featureLevel: number;
  /** The running ones. */
  shards: Shard[] = [];
  /** The time of every entry that the shards have had. */
  readonly #logs: Shard['entries'][] = [];
  readonly #writes: { readonly key: string; readonly value: string; readonly timeMs: number }[] = [];
  readonly #uploads: { readonly key: string; readonly timeMs: number }[] = [];

  constructor(featureLevel = 5) {
    this.featureLevel = featureLevel;
  }

  open(): Archive {
    return new Archive(this.store);
  }

  shard(number: number): Shard {
    return this.shards.find((shard) => shard.number === number)!;
  }

  get entryTimes(): readonly number[] {
    return [...new Set(this.#logs.flat().map(({ timeMs }) => timeMs))].sort((left, right) => left - right);
  }

  /** As the operator does, it waits for the first backup. */
  async add(number: number, skewMs = 0): Promise<void> {
    const shard = new Shard(this, number, skewMs);
    this.shards.push(shard);
    this.#logs.push(shard.entries);
    await shard.archive();
    if (number > 0) this.#sendDirectory(this.shards);
  }

  /** The shard continues with its slots in a new generation, but without its keys and content. */
  giveUp(number: number): void {
    const lost = this.shard(number);
    const shard = new Shard(this, number, 0, lost);
    const { directory, owned } = lost.state.shard!;
    const [token, epoch] = ['token', 1000];
    shard.step({ type: 'directory', number, directory, claims: [] });
    shard.step({ type: 'begin', source: number, slots: owned, epoch, token });
    shard.step({ type: 'take-over', token, chunks: 0, timeMs: 0 });
    this.shards = this.shards.map((each) => (each === lost ? shard : each));
  }

  async remove(number: number): Promise<void> {
    const others = this.shards.filter((shard) => shard.number !== number);
    this.#sendDirectory(others);
    await this.archive();
    this.shards = others;
  }

  claimsOf(shards: readonly Shard[]): readonly SlotClaim[] {
    return shards.flatMap(({ number, state }) => state.shard?.map.claims.filter(({ shard }) => shard === number) ?? []);
  }

  #sendDirectory(listed: readonly Shard[]): void {
    const directory = { id: this.random.hex(8), shards: listed.map(({ number }) => ({ number, members: ['member'] })) };
    const claims = this.claimsOf(this.shards);
    for (const shard of this.shards) shard.step({ type: 'directory', number: shard.number, directory, claims });
  }

  /** Shard 0 comes last, so that it has read the summaries of the others. */
  async archive(...backups: readonly string[]): Promise<void> {
    this.nowMs += 2;
    for (const shard of this.shards.toReversed()) await shard.archive(...(shard.number === 0 ? backups : []));
  }

  /** Each shard appends to all its keys in one entry. Every value is unique, so a lost or repeated write shows. */
  write(): void {
    for (const shard of this.shards) {
      const keys = KEYS.filter((key) => shard.state.shard?.serves(slotOf(Buffer.from(key))) ?? shard.number === 0);
      const value = String(this.#writes.length);
      this.nowMs += 2;
      shard.driver.timeMs = shard.nowMs;
      if (keys.length > 0) shard.driver.apply(...keys.map((key) => commandOf('APPEND', key, `${value},`)));
      this.#writes.push(...keys.map((key) => ({ key, value, timeMs: shard.state.timeMs })));
    }
  }

  /** Stores an object whose content is in this shard. Its key is the ID of its blob. */
  upload(number: number): void {
    const [first, id, size] = [this.shard(0), this.random.hex(32), 2000];
    const content = { id, holders: [], epoch: 0 };
    if (this.#uploads.length === 0) first.object({ type: 'create-bucket', bucket: 'files' });
    if (number > 0) this.shard(number).object({ type: 'reserve', id, size });
    first.object({ type: 'begin', bucket: 'files', id, size, ...(number > 0 && { shard: number }) });
    if (number > 0) this.shard(number).object({ type: 'keep', content });
    first.object({ type: 'put', bucket: 'files', key: id, description: { headers: [] }, conditions: {}, etag: '', content });
    this.#uploads.push({ key: id, timeMs: first.state.timeMs });
  }

  /** Deletes all objects and their content. `objectsAt` doesn't show that. */
  deleteObjects(): void {
    for (const owner of ownersOf(this.shard(0).state.spaces.view('objects'), () => true)) this.shard(0).object(removalOf(owner));
    for (const shard of this.shards.slice(1)) shard.object({ type: 'drop', blobs: this.#uploads.map(({ key }) => key) });
  }

  keysAt(timeMs: number): Record<string, string> {
    const values: Record<string, string> = {};
    for (const { key, value } of this.#writes.filter((write) => write.timeMs <= timeMs))
      values[key] = `${values[key] ?? ''}${value},`;
    return values;
  }

  objectsAt(timeMs: number): readonly string[] {
    return this.#uploads.flatMap((upload) => (upload.timeMs <= timeMs ? [upload.key] : [])).sort();
  }

  /** Clients write after each step. Yields the step that is done. */
  *move(from: number, to: number, slots: readonly SlotRange[], end: 'take-over' | 'refuse' | 'cancel' = 'take-over') {
    const [source, target, token] = [this.shard(from), this.shard(to), this.random.hex(4)];
    const done = (step: string): string => (this.write(), step);
    let [chunks, sent] = [0, new Keyspace(CATALOG, memoryPages())];
    const copy = (): void => {
      const now = source.state.fork();
      for (const chunk of changeChunks(sent, now, slots)) target.step({ type: 'chunk', token, chunks: chunks++ }, chunk);
      sent = now;
    };
    source.step({ type: 'start', target: to, slots });
    const move = { source: from, slots, epoch: source.state.shard!.outgoing!.epoch };
    target.step({ type: 'begin', ...move, token });
    copy();
    yield done('copied');
    source.step({ type: 'phase', epoch: move.epoch, phase: end === 'cancel' ? 'cancelling' : 'sealed' });
    yield done('sealed');
    if (end !== 'cancel') copy();
    const decision = target.step(
      end === 'take-over' ? { type: end, token, chunks, timeMs: source.nowMs } : { type: 'refuse', ...move },
    );
    yield done('decided');
    source.step({ type: 'learn', claims: JSON.parse(String(decision)) as readonly SlotClaim[] });
    for (const shard of [source, target]) shard.step({ type: 'sweep' });
    yield done('learned');
  }

  /** Runs one attempt of a real restorer against the receiving side of a member. @throws its problem */
  async restore(parts: Partial<RestorerParts>, member = new EmptyMember()): Promise<Restored> {
    const cluster = { memberId: '0'.repeat(16) as MemberId, clusterId: parseClusterId('copy')! };
    const fixed = { archive: this.open(), member: member.client, cluster, clock: this.clock, log };
    const reasons: string[] = [];
    const error = (fields: Record<string, unknown>): void => void reasons.push(String(fields['reason']));
    const restorer = new Restorer({
      ...fixed,
      target: {},
      skipsDamaged: false,
      log: { debug: () => undefined, info: () => undefined, warn: () => undefined, error },
      ...parts,
    });
    await restorer.run(AbortSignal.abort());
    if (!member.state) throw new Error(reasons.join());
    return { state: member.state, blobs: member.blobs };
  }
}

/** @throws if two shards have a key, or one has a key that it doesn't serve */
export function keysIn(states: readonly StateMachine[]): Record<string, string> {
  const values: Record<string, string> = {};
  for (const state of states) {
    const contents = [...state.contents()];
    if (contents.length !== state.keys) throw new Error('a shard has keys of other shards');
    for (const { key } of contents) {
      if (key.toString() in values) throw new Error(`two shards have ${key.toString()}`);
      values[key.toString()] = String(new Driver(state).read(`GET ${key.toString()}`));
    }
  }
  return values;
}
