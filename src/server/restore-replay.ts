/** Replays backups and their logs in an empty member (api/replay-calls.ts). It never holds more data than the member may (rule S17). */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { REPLAY_BYTES_MAX, REPLAY_DAMAGED, REPLAY_TOO_LARGE } from '../api/replay-calls.ts';
import type { ReplayBytesRequest, ReplayRequest } from '../api/replay-calls.ts';
import { checkState, FeatureLevelError } from '../backup/archive/state-checks.ts';
import { assertNever } from '../base/assert.ts';
import { ByteReader, MalformedBytesError } from '../base/bytes.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import type { SlotRange } from '../base/slots.ts';
import { CATALOG } from '../catalog.ts';
import { Keyspace } from '../storage/keyspace/keyspace.ts';
import { keyspaceChunks } from '../storage/keyspace/snapshot/writer.ts';
import { KeyspaceReader } from '../storage/keyspace/snapshot/reader.ts';
import { Spaces } from '../storage/keyspace/spaces/spaces.ts';
import { StateMachine } from '../storage/keyspace/state-machine.ts';
import { systemClock } from '../system/clock.ts';
import type { Pages } from '../storage/pages/pages.ts';
import type { RestoreScratch } from './restore-scratch.ts';
import { isPageError } from '../storage/pages/page-file.ts';

const LENGTH_BYTES = 4;
/** Old archives hold commands, so a few bytes can take long. Probes are answered after each slice. */
const SLICE_MS = 50;

export interface ReplayRefusal {
  readonly code: 'not-restorable' | typeof REPLAY_DAMAGED | typeof REPLAY_TOO_LARGE;
  readonly message: string;
}

type Answer = Result<object, ReplayRefusal>;
type Request<Type> = Extract<ReplayRequest, { readonly type: Type }>;

const outOfOrder = (expected: string): Answer =>
  refuse({ code: 'not-restorable', message: `expected ${expected}; the member has restarted, or another restore is running` });

export class RestoreReplay {
  readonly #scratch: RestoreScratch;
  /** The keys and the etcd tables of the replays that have ended. */
  #kept: { readonly keyspace: Keyspace; readonly crc32: number } | null = null;
  /** Of the S3 objects of shard 0, which the archiver sends back with the head. */
  #objectBytes = 0;
  #open: OpenReplay | null = null;
  #head: Iterator<Buffer, void> | null = null;

  constructor(scratch: RestoreScratch) {
    this.#scratch = scratch;
  }

  async answer(request: ReplayRequest | ReplayBytesRequest, body: readonly Buffer[], dataBytesMax: number): Promise<Answer> {
    await this.#scratch.measure();
    if (this.#scratch.isCooling) return outOfOrder('no request before the previous one is answered');
    try {
      switch (request.type) {
        case 'begin':
          return this.#begin(request, dataBytesMax);
        case 'backup':
        case 'log':
          return await this.#add(request, body, dataBytesMax);
        case 'end':
          return await this.#end(request, dataBytesMax);
        case 'head':
          return this.#nextOfHead();
        default:
          return assertNever(request);
      }
    } catch (error) {
      this.#open = null;
      if (error instanceof MalformedBytesError) return refuse({ code: REPLAY_DAMAGED, message: error.message });
      if (error instanceof FeatureLevelError || isPageError(error))
        return refuse({ code: 'not-restorable', message: error.message });
      throw error;
    }
  }

  get isEmpty(): boolean {
    return this.#kept === null && this.#open === null;
  }

  /** Forgets everything. Returns what was kept, if the last replay had this checksum. */
  take(checksum?: number): Keyspace | null {
    const kept = this.#kept;
    this.#kept = this.#open = this.#head = null;
    this.#objectBytes = 0;
    return kept !== null && kept.crc32 === checksum ? kept.keyspace : null;
  }

  #begin(request: Request<'begin'>, dataBytesMax: number): Answer {
    if (request.after === null) {
      this.take();
      this.#scratch.discard();
    }
    if (request.after !== (this.#kept?.crc32 ?? null)) return outOfOrder('the first backup');
    this.#open = new OpenReplay(request, this.#scratch.pages);
    // Without this field, an archiver of release 0.6.0 replays the log itself.
    return this.#refusalOf(request.bytes, dataBytesMax) ?? succeed({ isReplaying: true });
  }

  async #add({ type, offset }: ReplayBytesRequest, body: readonly Buffer[], dataBytesMax: number): Promise<Answer> {
    const open = this.#open;
    if (open?.isAdding) return outOfOrder('no request before the previous one is answered');
    if (!open || offset !== open.offset || (type === 'backup' && open.hasLog))
      return outOfOrder(open ? `the data at offset ${open.offset} (got ${offset})` : 'a new backup');
    open.isAdding = true;
    const steps = open.add(type, body, (bytes) => this.#fits(bytes, dataBytesMax));
    for (let startMs = systemClock.monotonicMs(); !steps.next().done;) {
      await this.#scratch.cool(open.keyspace);
      if (systemClock.monotonicMs() - startMs >= SLICE_MS) {
        await nextTurn();
        startMs = systemClock.monotonicMs();
      }
      if (this.#open !== open) return outOfOrder('a new backup');
    }
    open.isAdding = false;
    return this.#refusalOf(open.dataBytes, dataBytesMax) ?? succeed({});
  }

  get #keptBytes(): number {
    return (this.#kept?.keyspace.dataBytes ?? 0) + this.#objectBytes;
  }

  #fits(openBytes: number, dataBytesMax: number): boolean {
    return openBytes + this.#keptBytes <= dataBytesMax || this.#scratch.hasRoom;
  }

  #refusalOf(openBytes: number, dataBytesMax: number): Answer | null {
    return this.#fits(openBytes, dataBytesMax) ? null : this.#tooLarge(openBytes + this.#keptBytes, dataBytesMax);
  }

  #tooLarge(bytes: number, dataBytesMax: number): Answer {
    this.take();
    return refuse({
      code: REPLAY_TOO_LARGE,
      message: `the replay needs ${bytes} bytes, but limits.dataBytesMax is ${dataBytesMax}`,
    });
  }

  async #end({ crc32: checksum, slots, keepsEtcd }: Request<'end'>, dataBytesMax: number): Promise<Answer> {
    const open = this.#open;
    if (open?.crc32 !== checksum || open.isAdding) return outOfOrder('another checksum');
    const keyspace = open.finish();
    const kept = this.#kept?.keyspace ?? new Keyspace(CATALOG, keyspace.pages);
    this.#kept = null;
    const keys = new Keyspace(CATALOG, keyspace.pages);
    const unwanted = new Spaces(keyspace.pages);
    (keepsEtcd ? kept.spaces : unwanted).takeFrom(keyspace.spaces, 'etcd');
    unwanted.clear();
    keys.takeKeysOf(keyspace);
    kept.featureLevel = Math.max(kept.featureLevel, keyspace.featureLevel);
    for (const steps = addKeys(kept, keys, slots); !steps.next().done;) {
      await this.#scratch.cool(kept);
      await nextTurn();
      if (this.#open !== open) return outOfOrder('a new backup');
      // Until the last key is copied, the disk holds them twice.
      if (this.#scratch.followsVolume && !this.#scratch.hasRoom)
        return this.#tooLarge(kept.dataBytes + keys.dataBytes, dataBytesMax);
    }
    this.#open = null;
    this.#kept = { keyspace: kept, crc32: checksum };
    if (keepsEtcd) this.#objectBytes = keyspace.spaces.bytes;
    this.#head = headChunks(keyspace);
    return succeed({});
  }

  #nextOfHead(): Answer {
    const head = this.#head;
    if (!head) return outOfOrder('a new backup');
    const chunks: Buffer[] = [];
    for (let bytes = 0; bytes < REPLAY_BYTES_MAX;) {
      const next = head.next();
      if (next.done) break;
      chunks.push(next.value);
      bytes += next.value.length;
    }
    if (chunks.length === 0) this.#head = null;
    return succeed(Buffer.concat(chunks));
  }
}

/** The archiver sends the objects back, so their pages are free for that. */
function* headChunks(keyspace: Keyspace): Generator<Buffer, void, undefined> {
  yield* keyspaceChunks(keyspace, false);
  keyspace.spaces.clear();
  keyspace.settle();
}

/** Empties `keys`. Yields after each chunk that it copies. */
function* addKeys(kept: Keyspace, keys: Keyspace, slots: readonly SlotRange[]): Generator<void, void, undefined> {
  const wanted = keys.databases.reduce((sum, database) => sum + database.keysIn(slots), 0);
  if (kept.size === 0 && wanted === keys.size) {
    kept.takeKeysOf(keys);
    return;
  }
  const reader = KeyspaceReader.addingTo(kept);
  for (const chunk of keyspaceChunks(keys, true, slots)) {
    reader.push(chunk);
    yield;
  }
  reader.finish();
  for (const database of keys.databases) database.clear();
  keys.settle();
}

/** One backup and its log. */
class OpenReplay {
  offset = 0;
  isAdding = false;
  crc32: number;
  readonly #backupHash: string;
  #index: number;
  #content: KeyspaceReader | StateMachine;
  /** The start of an entry, and how many bytes it needs at least. */
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #neededBytes = LENGTH_BYTES;

  constructor({ after, index, stateHash }: Request<'begin'>, pages: Pages) {
    this.#content = new KeyspaceReader(CATALOG, pages);
    this.crc32 = after ?? 0;
    this.#index = index;
    this.#backupHash = stateHash;
  }

  get keyspace(): Keyspace | null {
    return this.#content instanceof KeyspaceReader ? this.#content.keyspace : this.#content.offlineKeyspace;
  }

  get hasLog(): boolean {
    return this.#content instanceof StateMachine;
  }

  /** A collection only counts once it is complete, so the bytes of the backup are a lower bound. */
  get dataBytes(): number {
    const content = this.#content;
    if (content instanceof KeyspaceReader) return Math.max(content.dataBytes, this.offset);
    return content.dataBytes + content.partsBytes + this.#waitingBytes;
  }

  /**
   * Any log, even an empty one, ends the backup. A short entry can add much data, so none is applied once the data no longer fits.
   * Yields after each entry, and after each piece of the backup.
   * @throws MalformedBytesError, FeatureLevelError
   */
  *add(
    type: ReplayBytesRequest['type'],
    body: readonly Buffer[],
    fits: (dataBytes: number) => boolean,
  ): Generator<void, void, undefined> {
    const content = type === 'log' ? this.#state() : this.#content;
    for (const bytes of body.filter(({ length }) => length > 0)) {
      this.offset += bytes.length;
      this.crc32 = crc32(bytes, this.crc32);
      if (content instanceof KeyspaceReader) content.push(bytes);
      else yield* this.#addLog(content, bytes, fits);
      yield;
    }
  }

  /** @throws MalformedBytesError */
  finish(): Keyspace {
    if (this.#waitingBytes > 0) throw new MalformedBytesError(`entry ${this.#index + 1} is incomplete`);
    const keyspace = this.#state().offlineKeyspace;
    this.offset = NaN;
    this.crc32 = NaN;
    return keyspace;
  }

  #state(): StateMachine {
    if (this.#content instanceof KeyspaceReader) {
      this.#content = new StateMachine(this.#content.finish());
      checkState(this.#content, this.#index, this.#backupHash);
    }
    return this.#content;
  }

  *#addLog(state: StateMachine, bytes: Buffer, fits: (dataBytes: number) => boolean): Generator<void, void, undefined> {
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (this.#waitingBytes < this.#neededBytes) return;
    let unread = Buffer.concat(this.#waiting);
    for (;;) {
      this.#neededBytes = LENGTH_BYTES + (unread.length < LENGTH_BYTES ? 0 : unread.readUInt32LE(0));
      if (unread.length < this.#neededBytes || !fits(state.dataBytes)) break;
      const entry = new ByteReader(unread.subarray(LENGTH_BYTES, this.#neededBytes));
      const stateHash = entry.text();
      this.#index += 1;
      if (entry.remaining > 0) state.apply(this.#index, entry.raw(entry.remaining));
      checkState(state, this.#index, stateHash);
      unread = unread.subarray(this.#neededBytes);
      yield;
    }
    this.#waiting = [unread];
    this.#waitingBytes = unread.length;
  }
}
