/**
 * The servers and tools that copy this member's data with PSYNC or SYNC. They are no members: no write waits for them. While there are none,
 * nothing here runs.
 */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Log } from '../../../member/status/log.ts';
import type { RunningMember } from '../../../member/running-member.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';
import { CommittedEntries } from './committed-entries.ts';
import { Feed, FIRST_JSON } from './feed.ts';
import { backlogBytesMax, PING_MS, REPLICAS_MAX, RESUME_MS_MAX, SPOOLED_PER_DATA_BYTE } from './limits.ts';
import { ReplicaLink } from './replica-link.ts';
import type { TakeOver } from './replica-link.ts';
import type { SpoolDisk } from './spool.ts';
import type { CopyContent } from './export-copy.ts';

const ID_DIGITS = 40;

/** After NOMASTERLINK, a replica tries again without logging an error. */
export const NOT_READY = errorReply("NOMASTERLINK Can't SYNC while this member is not in contact with a leader");
const TOO_MANY_REPLICAS = errorReply(`ERR a member serves at most ${REPLICAS_MAX} replicas; connect to another member`);
/** After ERR, a replica would fall back to SYNC. */
const NEEDS_JSON_MODULE = errorReply(
  `NOMASTERLINK ${FIRST_JSON}; if this server has a JSON module, send it REPLICAOF NO ONE, and then REPLICAOF again`,
);
export const SEVERAL_SHARDS = 'ERR this cluster has several shards';
const SHARDED = errorReply(
  `${SEVERAL_SHARDS}, and a member has the keys of one; use \`quorate export\`, or follow each shard on its port for cluster clients`,
);

export interface SyncRequest {
  /** `host:port`, with the port on which the replica listens if it has said so. */
  readonly address: string;
  readonly content: CopyContent;
  readonly knowsEndMark: boolean;
  /** It has announced READS_JSON. */
  readonly readsJson: boolean;
  /** It wants no commands after the copy. */
  readonly isCopyOnly: boolean;
  /** A cluster client expects only the keys of this shard. */
  readonly isClusterClient: boolean;
  /** The arguments of PSYNC, with the offset up to which it has the stream. Null for SYNC. */
  readonly resume: { readonly id: string; readonly offset: number } | null;
  readonly takeOver: TakeOver;
  /** Whether its user still has the permission. */
  readonly isAllowed: () => boolean;
}

export class Replicas {
  readonly #node: StorageNode;
  readonly #log: Log;
  readonly #links = new Map<ReplicaLink, SyncRequest>();
  /** Requests that wait until their copy is committed, and how to refuse them. */
  readonly #waiting = new Map<() => void, RunningMember>();
  readonly #spoolDisk: SpoolDisk;
  #spooledBytes = 0;
  #feed: Feed | null = null;
  /** The ID of the last feed that a JSON document has ended. */
  #endedByJson: string | null = null;
  #feedUsedAtMs = 0;
  #cancelCheck: (() => void) | null = null;

  constructor(node: StorageNode, log: Log) {
    this.#node = node;
    this.#log = log;
    this.#spoolDisk = {
      disk: node.ports.disk,
      newName: () => `spool-${node.ports.random.hex(16)}`,
      takeSpace: (bytes) => {
        const hasRoom =
          this.#spareDiskBytes >= bytes && this.#spooledBytes < SPOOLED_PER_DATA_BYTE * node.capacity.incomingBytesMax;
        if (hasRoom) this.#spooledBytes += bytes;
        return hasRoom;
      },
      giveSpace: (bytes) => (this.#spooledBytes -= bytes),
    };
  }

  /** What was spooled counts again, so it takes at most half of the space. The pages and the log need the rest. */
  get #spareDiskBytes(): number {
    const member = this.#node.serving;
    if (!member) return 0;
    const { volume } = member;
    return (volume.freeBytes ?? 0) - 1.5 * volume.reservedFreeBytes - this.#spooledBytes;
  }

  /** Takes the connection over and resolves with null, or resolves with an error. The copy has all that this member has applied. */
  async serve(request: SyncRequest): Promise<Reply | null> {
    const member = this.#node.serving;
    if (!member || !this.#serves(member)) return NOT_READY;
    if (this.#links.size + this.#waiting.size >= REPLICAS_MAX) return TOO_MANY_REPLICAS;
    if (member.replica.state.shard?.isSharded && !request.isClusterClient) return SHARDED;
    this.#cancelCheck ??= this.#node.ports.clock.schedule(PING_MS, () => this.#check());
    if (request.isCopyOnly) {
      const copy = await this.#committedCopy(member);
      return copy ? this.#start(request, null, copy) : NOT_READY;
    }
    // Valkey has no JSON of its own. It would drop its data for the copy, and then exit at the first document.
    if (request.resume?.id === this.#endedByJson && request.content.dialect !== 'redis') return NEEDS_JSON_MODULE;
    const feed = this.#feedOf(member);
    if (!(await feed.isReady)) return NOT_READY;
    if (this.#links.size >= REPLICAS_MAX) return TOO_MANY_REPLICAS;
    if (request.resume?.id === feed.id && feed.has(request.resume.offset)) return this.#start(request, feed, null);
    const copy = feed.copy();
    return copy ? this.#start(request, feed, copy) : NOT_READY;
  }

  /** For INFO. A replica has caught up when it is online, and its offset has reached `external_repl_offset`. */
  fields(): readonly (readonly [string, string | number])[] {
    const replicas = [...this.#links].map(([{ state, acknowledgedOffset, silentMs }, { address }], at) => {
      const [host, port] = [address.slice(0, address.lastIndexOf(':')), address.slice(address.lastIndexOf(':') + 1)];
      const progress = `state=${state},offset=${acknowledgedOffset},lag=${Math.floor(silentMs / 1000)}`;
      return [`external_replica${at}`, `ip=${host},port=${port},${progress}`] as const;
    });
    return [['external_replicas', replicas.length], ...replicas, ['external_repl_offset', this.#feed?.offset ?? 0]];
  }

  close(): void {
    const reason = 'the member is stopping';
    this.#cancelCheck?.();
    this.#feed?.end(reason);
    for (const link of this.#links.keys()) link.close(reason);
    for (const refuse of this.#waiting.keys()) refuse();
  }

  /** Otherwise its replicas would look healthy while they miss writes. They reconnect, and a Service sends them to another member. */
  #serves(member: RunningMember): boolean {
    return this.#node.serving === member && !member.replica.isStopped && this.#node.readiness().ready;
  }

  get #bytesMax(): number {
    return backlogBytesMax(this.#node.memory.cacheShareBytes);
  }

  #feedOf(member: RunningMember): Feed {
    if (this.#feed?.member !== member) this.#feed?.end('the member has reopened its data');
    if (!this.#feed || this.#feed.hasEnded)
      this.#feed = new Feed(member, this.#node.ports.random.hex(ID_DIGITS), this.#bytesMax, this.#node.memory);
    this.#feedUsedAtMs = this.#node.ports.clock.monotonicMs();
    return this.#feed;
  }

  #committedCopy(member: RunningMember): Promise<Keyspace | null> {
    return new Promise((resolve) => {
      const finish = (copy: Keyspace | null): void => {
        stop();
        this.#waiting.delete(refuse);
        resolve(copy);
      };
      const refuse = (): void => finish(null);
      const listener = { onFork: finish, onEntry: () => false, onGap: refuse };
      const stop = CommittedEntries.of(member.replica).follow(listener, this.#bytesMax);
      this.#waiting.set(refuse, member);
    });
  }

  /** @param copy null if the replica resumes */
  #start(request: SyncRequest, feed: Feed | null, copy: Keyspace | null): null {
    const { address, resume } = request;
    const link = new ReplicaLink({
      clock: this.#node.ports.clock,
      acknowledges: resume !== null,
      spoolDisk: this.#spoolDisk,
      holders: this.#node.memory.holders,
      closed: (reason) => {
        this.#links.delete(link);
        if (feed && reason === FIRST_JSON) this.#endedByJson = feed.id;
        this.#log.info({ event: 'replica-disconnected', address, reason }, 'a replica is disconnected');
      },
    });
    this.#links.set(link, request);
    const { random } = this.#node.ports;
    const [id, offset] = [feed?.id ?? random.hex(ID_DIGITS), copy || !resume ? (feed?.offset ?? 0) : resume.offset];
    if (feed) link.join(feed, offset);
    this.#log.info({ event: 'replica-connected', address, isFullCopy: copy !== null }, 'a replica has connected');
    if (copy) this.#spoolCopy(link, request, copy, () => feed?.forbidJson(offset)).catch(link.fail);
    this.#send(link, request, copy ? `+FULLRESYNC ${id} ${offset}` : `+CONTINUE ${id}`, copy !== null).catch(link.fail);
    return null;
  }

  /** @param onNoJson called before the replica gets any command, unless it is known to read JSON documents */
  async #spoolCopy(link: ReplicaLink, request: SyncRequest, copy: Keyspace, onNoJson: () => void): Promise<void> {
    const known = { readsJson: request.readsJson };
    const content = { ...request.content, onJson: () => (known.readsJson = true) };
    const endMark = request.knowsEndMark ? this.#node.ports.random.hex(ID_DIGITS) : null;
    await link.spoolCopy(copy, content, endMark, () => known.readsJson || onNoJson());
  }

  async #send(link: ReplicaLink, request: SyncRequest, answer: string, isFullCopy: boolean): Promise<void> {
    await link.open(request.takeOver);
    // It must get no empty lines, which it would count as part of the stream.
    if (!isFullCopy) link.state = 'online';
    if (request.resume) await link.sendLine(answer);
    if (isFullCopy) await link.sendCopy(request.knowsEndMark);
    await link.sendCommands();
  }

  #check(): void {
    const { clock } = this.#node.ports;
    const feed = this.#feed;
    for (const [refuse, member] of this.#waiting) if (!this.#serves(member)) refuse();
    for (const [link, { isAllowed }] of this.#links) {
      if (!isAllowed()) link.close('its user has lost the permission');
      else if (this.#spooledBytes > 0 && this.#node.serving?.volume.isFull) link.close('the disk is full');
      else link.check();
    }
    if (feed && !this.#serves(feed.member)) feed.end('the member is not ready');
    else if (feed && feed.readers.size > 0) {
      this.#feedUsedAtMs = clock.monotonicMs();
      feed.ping();
    } else if (clock.monotonicMs() - this.#feedUsedAtMs > RESUME_MS_MAX) feed?.end('no replica is connected');
    if (feed?.hasEnded) this.#feed = null;
    else feed?.renewFork();
    const isUsed = this.#feed !== null || this.#links.size + this.#waiting.size > 0;
    this.#cancelCheck = isUsed ? clock.schedule(PING_MS, () => this.#check()) : null;
  }
}
