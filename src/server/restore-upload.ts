/**
 * Receives a restored state in scratch pages. It reaches the data folder only once it is complete, so a member never has a part of it. The chunks of
 * objects arrive earlier (chunk-calls.ts).
 */
import { crc32 } from 'node:zlib';
import type { EmptyShardRequest, RestoreRequest, RestoreStateRequest } from '../api/admin-calls.ts';
import { EMPTY_CONFIGURATION } from '../replication/consensus/configuration.ts';
import { Keyspace } from '../storage/keyspace/keyspace.ts';
import { ShardState } from '../storage/keyspace/shard/shard-state.ts';
import { KeyspaceReader } from '../storage/keyspace/snapshot/reader.ts';
import { StateMachine } from '../storage/keyspace/state-machine.ts';
import { soleMemberBase, writeNewMember } from '../backup/recovery/new-member.ts';
import { present } from '../base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../base/build.ts';
import { MalformedBytesError } from '../base/bytes.ts';
import { FIRST_GENERATION } from '../base/ids.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { generateMemberId, openDataFolder } from '../replication/log/data-folder.ts';
import type { DataFolder } from '../replication/log/data-folder.ts';
import type { NodeConfig } from '../member/settings/node-config.ts';
import type { NodePorts } from '../member/ports.ts';
import { CATALOG } from '../catalog.ts';
import { RestoreReplay } from './restore-replay.ts';
import { isPageError } from '../storage/pages/page-file.ts';
import type { Pages } from '../storage/pages/pages.ts';
import type { RestoreScratch } from './restore-scratch.ts';

export const NOT_EMPTY = 'this member belongs to a cluster or has another ID; only an empty member accepts a restore';
const BUSY = 'an earlier request is still running; another restore may be in progress';

/** The operator reads the numbers (plan/misfit-text.ts). */
export function tooLargeText(dataBytes: number, dataBytesMax: number, storedBytes?: number): string {
  const stored = storedBytes === undefined ? '' : `; it takes about ${storedBytes} bytes on disk`;
  return `the data has ${dataBytes} bytes, but limits.dataBytesMax is ${dataBytesMax}${stored}; create the cluster with a larger volume or more memory`;
}

export class RestoreUpload {
  readonly replay: RestoreReplay;
  readonly scratch: RestoreScratch;
  /** Null before the first byte. */
  #restorer: KeyspaceReader | null = null;
  #crc32 = 0;
  #offset = 0;

  constructor(scratch: RestoreScratch) {
    this.scratch = scratch;
    this.replay = new RestoreReplay(scratch);
  }

  get #reader(): KeyspaceReader {
    return (this.#restorer ??= new KeyspaceReader(CATALOG, this.scratch.pages, true));
  }

  /** Adds the bytes and compresses them, unless the data turns out to be too large. @throws DiskError */
  async receive(
    { offset, dataBytes }: Pick<RestoreStateRequest, 'offset' | 'dataBytes'>,
    bytes: Buffer,
    dataBytesMax: number,
  ): Promise<Result<null, string>> {
    const { scratch } = this;
    await scratch.measure();
    if (scratch.isCooling) return refuse(BUSY);
    const added = this.add(offset, bytes);
    if (!added.ok) return added;
    const { keyspace } = this.#reader;
    try {
      await scratch.cool(keyspace);
    } catch (error) {
      return this.#fail(error);
    }
    if (dataBytes <= dataBytesMax || scratch.hasRoom) return added;
    const problem = this.#misfitText(dataBytes, dataBytesMax);
    this.#reset();
    return refuse(problem);
  }

  #misfitText(dataBytes: number, dataBytesMax: number): string {
    const { keyspace } = this.#reader;
    if (!keyspace || !this.scratch.followsVolume) return tooLargeText(dataBytes, dataBytesMax);
    // A collection only counts once it is complete.
    const loadedBytes = Math.min(dataBytes - 1, Math.max(keyspace.dataBytes, this.#offset));
    const storedBytes = Math.ceil((keyspace.pages.store.usedBytes * dataBytes) / loadedBytes);
    return tooLargeText(dataBytes, loadedBytes, storedBytes);
  }

  add(offset: number, chunk: Buffer): Result<null, string> {
    if (offset === 0) this.#reset();
    // An earlier attempt may have left pages. After a replay, the upload is short.
    if (offset === 0 && this.replay.isEmpty) this.scratch.discard();
    if (offset !== this.#offset) return refuse(`expected the data at offset ${this.#offset} (got ${offset})`);
    if (chunk.length > 0) this.#crc32 = crc32(chunk, this.#crc32);
    this.#offset += chunk.length;
    return this.#decode(() => {
      this.#reader.push(chunk);
      return null;
    });
  }

  finish(sums: Pick<RestoreRequest, 'crc32' | 'replayed'>): Result<StateMachine, string> {
    if (this.scratch.isCooling) return refuse(BUSY);
    const isIntact = sums.crc32 === this.#crc32;
    const replayed = this.replay.take(sums.replayed);
    const state =
      isIntact && (sums.replayed === undefined || replayed !== null)
        ? this.#decode(() => joined(this.#reader.finish(), replayed))
        : refuse('the checksum of the received data does not match');
    this.#reset();
    if (!state.ok || state.value.featureLevel <= FEATURE_LEVEL_MAX) return state;
    return refuse(`the data has feature level ${state.value.featureLevel}, but this version supports only ${FEATURE_LEVEL_MAX}`);
  }

  #decode<Value>(act: () => Value): Result<Value, string> {
    try {
      return succeed(act());
    } catch (error) {
      return this.#fail(error);
    }
  }

  #fail(error: unknown): Result<never, string> {
    this.#reset();
    if (error instanceof MalformedBytesError || isPageError(error)) return refuse(error.message);
    throw error;
  }

  #reset(): void {
    this.#restorer = null;
    this.#crc32 = this.#offset = 0;
  }
}

/** After a replay, the upload has everything except the keys and the etcd tables. */
function joined(uploaded: Keyspace, replayed: Keyspace | null): StateMachine {
  if (replayed) {
    if (uploaded.size > 0 || uploaded.spaces.view('etcd').bytes > 0)
      throw new MalformedBytesError('the data has keys besides the replayed ones');
    uploaded.featureLevel = Math.max(uploaded.featureLevel, replayed.featureLevel);
    uploaded.takeKeysOf(replayed);
    uploaded.spaces.takeFrom(replayed.spaces, 'etcd');
  }
  return new StateMachine(uploaded);
}

export function emptyShardState(number: number, { featureLevel, slots }: EmptyShardRequest, pages: Pages): StateMachine {
  const keyspace = new Keyspace(CATALOG, pages);
  keyspace.featureLevel = Math.min(featureLevel, FEATURE_LEVEL_MAX);
  keyspace.shard = ShardState.restored(number, 'replaced', slots);
  return new StateMachine(keyspace);
}

/** Replaces an empty data folder with that of the only member of a new cluster. @throws DiskError */
export async function installRestored(
  { disk, clock, random }: Pick<NodePorts, 'disk' | 'clock' | 'random'>,
  { name, hasOperator }: Pick<NodeConfig, 'name' | 'hasOperator'>,
  request: RestoreRequest,
  state: StateMachine,
  scratch: RestoreScratch | null,
): Promise<DataFolder> {
  const memberId = generateMemberId(random);
  const membership = { clusterId: request.clusterId, generation: request.generation ?? FIRST_GENERATION, bootstrap: null };
  const identity = {
    memberId,
    membership,
    formerIds: [request.memberId],
    fenced: null,
    lostThroughTerm: null,
    protocol: request.protocol ?? null,
  };
  const base = soleMemberBase({ index: request.index, term: 0 }, 0, EMPTY_CONFIGURATION, { id: memberId, name }, []);
  await scratch?.keepOnly(state);
  await writeNewMember({
    disk,
    clock,
    random,
    identity,
    base,
    state,
    awaitsVoters: hasOperator,
    movePages: scratch?.moveTo.bind(scratch),
  });
  // The member needs the memory.
  await scratch?.close();
  const opened = await openDataFolder(disk, random);
  const folder = present(opened.ok ? opened.value : null, 'the folder has just been written');
  await folder.deleteAside();
  return folder;
}
