/** Gives access to the chunks of this member and of the other members. */
import { dialMember } from '../../../replication/peers/tcp-transport.ts';
import { PORTS } from '../../../api/constants.ts';
import { BLOCK_BYTES, ChunkError, chunksOf, nameOf } from '../chunks/blocks.ts';
import type { Block, BlockRange, Chunk } from '../chunks/blocks.ts';
import { ChunkClient } from '../chunks/chunk-client.ts';
import type { Peer } from '../chunks/chunk-client.ts';
import { answerChunkCall } from '../chunks/chunk-server.ts';
import type { ShardHandler } from '../chunks/chunk-server.ts';
import { ChunkStore } from '../chunks/chunk-store.ts';
import { ReplayGuard } from '../chunks/replay-guard.ts';
import { holdersOf } from '../objects/blobs.ts';
import { locationOfBlob } from '../objects/locations.ts';
import { CHUNK_BYTES } from '../objects/records.ts';
import type { Content, Location } from '../objects/records.ts';
import type { Address } from '../../../base/address-book.ts';
import type { Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { StreamingServer } from '../../../system/streaming-server.ts';
import type { InterfaceParts } from '../../../member/interface.ts';
import type { Log } from '../../../member/status/log.ts';
import { readPeerSecret, secretReader } from '../../../member/settings/secrets.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import type { ObjectActivity } from './object-metrics.ts';
import { ObjectsError, ObjectSpace } from './object-space.ts';
import { OtherShards } from './other-shards.ts';
import { SiteFiles } from './site-files.ts';

/** Damaged blobs that wait to be reported. If there are more, the next scrub finds them again. */
export const DAMAGED_BLOBS_MAX = 4096;
/** For this long after a member has failed or was slow, uploads don't wait for it, and reads try it last. */
const SUSPECT_MS = 5000;

export class ChunkCopies {
  readonly node: StorageNode;
  readonly log: Log;
  readonly clock: Clock;
  readonly space: ObjectSpace;
  readonly client: ChunkClient;
  readonly siteFiles: SiteFiles;
  readonly shards = new OtherShards(this);
  /** Blobs that the state lists on this member, but whose files are damaged. */
  readonly damaged = new Set<string>();
  readonly activity: ObjectActivity;
  readonly #parts: InterfaceParts;
  readonly #secret: () => string | null;
  #server: StreamingServer | null = null;
  readonly #suspectUntilMs = new Map<string, number>();
  #opened: { readonly memberId: string; readonly store: Promise<ChunkStore> } | null = null;

  constructor(parts: InterfaceParts, activity: ObjectActivity) {
    const { node, log, memberTls } = parts;
    const { clock, random } = node.ports;
    [this.#parts, this.node, this.log, this.clock] = [parts, node, log, clock];
    this.activity = activity;
    this.space = new ObjectSpace(node);
    this.siteFiles = new SiteFiles(node, () => this.store());
    this.#secret = secretReader(node.config.peerSecretFile, log, readPeerSecret);
    const dial = (name: string) => {
      const address = this.#addressOf(name);
      return address && dialMember(name, address, memberTls);
    };
    this.client = new ChunkClient({ clock, random, secret: this.#secret, dial });
  }

  async listen(content: ShardHandler): Promise<void> {
    const serverParts = {
      content,
      replays: new ReplayGuard(this.clock),
      secret: this.#secret,
      store: this.store.bind(this),
      onDamage: this.reportDamage.bind(this),
    };
    this.#server = new StreamingServer(
      (request, response) => answerChunkCall(serverParts, request, response),
      (error) => this.reportFailure(error),
      this.#parts.memberTls?.addGate('members', { refusal: '' }),
    );
    const { host, chunkPort = PORTS.chunk } = this.node.config;
    await this.#server.listen(this.#parts.addresses({ host, port: chunkPort }), (error) => this.reportFailure(error));
  }

  /** Running uploads from shard 0 still need the client. */
  async close(drainMsMax: number): Promise<void> {
    await this.#server?.close(drainMsMax);
    this.client.close();
  }

  /**
   * Null while this member belongs to no cluster. A halted member still serves reads: it may have the last copy of a chunk, and the
   * checksums show whether that is intact. @throws DiskError
   */
  async store(use: 'read' | 'write' = 'write'): Promise<ChunkStore | null> {
    const { dataFolder, ports } = this.node;
    const { memberId, membership } = dataFolder.identity;
    if (membership === null || (this.node.halt !== null && use === 'write')) return null;
    if (this.#opened?.memberId !== memberId) {
      const reserveBytes = (): number => this.node.objectReserveBytes;
      const willWrite = (bytes: number): void => this.node.serving?.volume.draw(bytes);
      this.#opened = {
        memberId,
        store: ChunkStore.open({ disk: ports.disk, clusterId: membership.clusterId, memberId, reserveBytes, willWrite }),
      };
    }
    try {
      return await this.#opened.store;
    } catch (error) {
      this.#opened = null;
      throw error;
    }
  }

  /** The other members of the latest configuration. */
  get peers(): readonly (Peer & { readonly role: string })[] {
    return this.space.service.members.filter(({ id }) => id !== this.node.dataFolder.identity.memberId);
  }

  /** While this is true, nothing may be reported as lost (`ObjectActivity.searchedAs`). */
  get isSearching(): boolean {
    return this.space.isStandby || this.activity.searchedAs !== this.node.dataFolder.identity.memberId;
  }

  suspect({ name }: Peer): void {
    this.#suspectUntilMs.set(name, this.clock.monotonicMs() + SUSPECT_MS);
  }

  isSuspect({ name }: Pick<Peer, 'name'>): boolean {
    return (this.#suspectUntilMs.get(name) ?? -Infinity) > this.clock.monotonicMs();
  }

  holdersOf(blob: string): readonly string[] | null {
    const { local } = this.space;
    return local && holdersOf(local, blob);
  }

  /** The state of a standby names only the members of the primary. Its own are expected to have every blob. */
  isHolderOf(blob: string): boolean {
    const [holders, { memberId }] = [this.holdersOf(blob), this.node.dataFolder.identity];
    if (holders === null) return false;
    return this.space.isStandby ? this.activity.missingOnStandby(memberId) === 0 : holders.includes(memberId);
  }

  /** Ignores chunks that this member doesn't hold, because their files are expected to be missing. */
  reportDamage({ blob }: Chunk, error: string): void {
    if (this.isHolderOf(blob)) this.markDamaged(blob, error);
  }

  markDamaged(blob: string, error: string): void {
    if (this.damaged.has(blob) || this.damaged.size >= DAMAGED_BLOBS_MAX) return;
    this.damaged.add(blob);
    this.activity.damagedBlobs += 1;
    this.log.error({ event: 'chunk-damaged', blob, error }, 'found a damaged chunk; copying it from another member');
  }

  reportFailure(error: unknown): void {
    this.log.error({ event: 'objects-failed', error: errorMessage(error) }, 'failed to store or serve objects');
  }

  /** The bytes of an object with `start <= position < end`. @throws ObjectsError */
  async *readContent(content: Content, start: number, end: number): AsyncGenerator<readonly Buffer[], void, undefined> {
    if (typeof content === 'string') {
      yield [Buffer.from(content, 'base64').subarray(start, end)];
      return;
    }
    let blobStart = 0;
    for (const blob of content) {
      for (const chunk of blobStart < end && blobStart + blob.size > start ? chunksOf(blob) : []) {
        const chunkStart = blobStart + chunk.index * CHUNK_BYTES;
        const [from, to] = [Math.max(0, start - chunkStart), Math.min(chunk.size, end - chunkStart)];
        if (from < to) yield* this.#readBytes(chunk, blob.location, from, to);
      }
      blobStart += blob.size;
    }
  }

  async *#readBytes(
    chunk: Chunk,
    known: Location | undefined,
    start: number,
    end: number,
  ): AsyncGenerator<readonly Buffer[], void, undefined> {
    const range = { from: Math.floor(start / BLOCK_BYTES), to: Math.ceil(end / BLOCK_BYTES) };
    let position = range.from * BLOCK_BYTES;
    for await (const { content } of this.#readLocated(chunk, known, range)) {
      const pieces: Buffer[] = [];
      for (const piece of content) {
        const wanted = piece.subarray(Math.max(0, start - position), Math.max(0, end - position));
        if (wanted.length > 0) pieces.push(wanted);
        position += piece.length;
      }
      yield pieces;
    }
  }

  /** Follows a blob that moves during the download. @param known the location to use if the blob has been deleted since */
  async *#readLocated(chunk: Chunk, known: Location | undefined, range: BlockRange): AsyncGenerator<Block, void, undefined> {
    if (known === undefined) return yield* this.readBlocks(chunk, range);
    const locate = (): Location => (this.space.local && locationOfBlob(this.space.local, chunk.blob)) ?? known;
    for (let { from } = range; from < range.to;) {
      const { shard, copy } = locate();
      const [stored, rest] = [
        { ...chunk, blob: copy },
        { from, to: range.to },
      ];
      const blocks =
        shard === 0 ? this.readBlocks(stored, rest) : this.#readFrom(this.shards.membersOf(shard), null, stored, rest);
      try {
        for await (const block of blocks) {
          from += 1;
          yield block;
        }
      } catch (error) {
        if (!(error instanceof ObjectsError) || locate().copy === copy) throw error;
      }
    }
  }

  /**
   * Reads each block from the first member that has it intact: this one, then the holders, then the others. A chunk stays readable
   * as long as each of its blocks is intact somewhere. @throws ObjectsError
   */
  async *readBlocks(chunk: Chunk, range: BlockRange): AsyncGenerator<Block, void, undefined> {
    const store = await this.store();
    const holders = this.holdersOf(chunk.blob) ?? [];
    const rankOf = (peer: Peer): number => (this.isSuspect(peer) ? 1 : 0) + (holders.includes(peer.id) ? 0 : 2);
    const sources = [...(store ? [store] : []), ...this.peers.toSorted((left, right) => rankOf(left) - rankOf(right))];
    yield* this.#readFrom(sources, holders, chunk, range);
  }

  /** @param holders null for the members of another shard, which are all expected to have the chunk */
  async *#readFrom(
    sources: readonly (ChunkStore | Peer)[],
    holders: readonly string[] | null,
    chunk: Chunk,
    range: BlockRange,
  ): AsyncGenerator<Block, void, undefined> {
    let [from, problems]: [number, string[]] = [range.from, []];
    // A source that has returned some blocks gets another turn, after the others.
    for (let turn = 0; from < range.to; turn += 1) {
      const source = sources[turn % sources.length];
      if (source === undefined || problems.length >= sources.length + 1)
        throw new ObjectsError('unavailable', `no member returned the chunk ${nameOf(chunk)}: ${problems.slice(1).join('; ')}`);
      const rest = { from, to: range.to };
      try {
        for await (const block of source instanceof ChunkStore
          ? source.read(chunk, rest)
          : this.client.read(source, chunk, rest)) {
          [from, problems] = [from + 1, []];
          yield block;
        }
      } catch (error) {
        if (!(error instanceof ChunkError)) throw error;
        problems.push(error.message);
        if (source instanceof ChunkStore) this.reportDamage(chunk, error.message);
        else if (holders?.includes(source.id) ?? true) this.suspect(source);
      }
    }
  }

  #addressOf(member: string): Address | null {
    const { peers, chunkPort = PORTS.chunk } = this.node.config;
    if (typeof peers === 'string') return this.#parts.addresses({ host: peers.replaceAll('{name}', member), port: chunkPort });
    const peer = peers.find(({ name }) => name === member);
    return peer ? { host: peer.host, port: peer.chunkPort ?? chunkPort } : null;
  }
}
