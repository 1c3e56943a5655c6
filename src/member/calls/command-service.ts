/**
 * The interface between client sessions and the node. Sessions handle RESP, ordering and transactions; the service handles the
 * log, the leader and forwarding.
 */
import type { Halt } from '../../api/node-status.ts';
import type { ChannelCall } from '../channels/channel-call.ts';
import type { ChannelCallback } from '../channels/channel-part.ts';
import type { Subscriptions } from '../channels/subscriptions.ts';
import type { PageKeeper } from '../cache/page-keeper.ts';
import type { ClusterClient } from '../shards/topology.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { REPLY_TOO_LONG } from '../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../storage/keyspace/keys/key.ts';
import { REPLY_BYTES_MAX } from '../../storage/keyspace/limits.ts';
import type { Operation, TransactionOperation } from '../../storage/keyspace/commands/operation.ts';
import type { Reply } from '../../base/reply.ts';
import type { Run } from '../../storage/keyspace/commands/run.ts';

/** The command is repeated once its reply has room, so clients never get this code: see `ShardService.read` and `Ticket`. */
export const CROWDED = 'CROWDED';

/**
 * `refused` means that nothing was done, so the command is safe to retry; after `unknown` it is not (rule S14). `LOADING`: this
 * member cannot execute the command now. A client gets it only after the command was held for HOLD_MS
 * (src/member/calls/client-calls.ts).
 */
export type Outcome =
  | { readonly type: 'replied'; readonly reply: Reply }
  | { readonly type: 'refused'; readonly code: 'LOADING' | 'OOM'; readonly message: string }
  | { readonly type: 'refused'; readonly code: typeof CROWDED; readonly message: string; readonly replyBytes?: number }
  | { readonly type: 'unknown'; readonly message: string };

/**
 * For a run, it is called for each part, until all commands have an outcome. Without a part, the outcome is that of the whole request.
 * Unless it has encoded replies, each command of the part has that same outcome.
 */
export type OutcomeCallback = (outcome: Outcome, part?: Run) => void;

/** The callback for a request that consists of one part of a run. */
export function forPart<Result>(done: (result: Result, part?: Run) => void, whole: Run): (result: Result, part?: Run) => void {
  return (result, part = whole) => done(result, part);
}

/** @param replyBytesMax the limit with which the read ran */
export function outcomeOfRead(reply: Reply, replyBytesMax: number): Outcome {
  return reply !== REPLY_TOO_LONG || replyBytesMax >= REPLY_BYTES_MAX ? { type: 'replied', reply } : NO_ROOM;
}

export const NO_ROOM = { type: 'refused', code: CROWDED, message: 'other replies have to be read first' } as const;

/** Goes to the leader with a client's request, which may then be rejected as `CROWDED`, with `replyBytes` (writes/reply-grants.ts). */
export interface Ticket {
  /** Unique on the client's member. */
  readonly connection: number;
  /** The room that this member keeps for the replies of the request. The leader counts it down. */
  grantedBytes: number;
  /** Stays on this member. Undefined unless the client is connected to another shard. */
  readonly via?: ClientLink | undefined;
}

/** The connection to the member of another shard that a client uses. */
export interface ClientLink {
  /** Finds out whether that member is alive now (rule S35). It may call back at once. */
  probe(done: (isAlive: boolean) => void): void;
}

/** Facts about the node for INFO, HELLO and TIME. */
export interface NodeFacts {
  readonly version: string;
  readonly memberId: string;
  readonly memberName: string;
  readonly clusterId: string;
  readonly role: 'leader' | 'follower';
  readonly leaderName: string | null;
  readonly term: number;
  /** Identifies the history of the data. It changes if a failover may have discarded acknowledged writes. */
  readonly history: string;
  /** Number of other members that have every acknowledged write on disk. */
  readonly replicasPerWrite: number;
  /** True after a start, until the log is applied. */
  readonly isLoading: boolean;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly voters: number;
  readonly learners: number;
  /** Of the whole cluster. */
  readonly shards: number;
  readonly databases: readonly { readonly number: number; readonly keys: number; readonly keysWithDeadline: number }[];
  readonly dataBytes: number;
  readonly evictableBytes: number;
  /** `maxmemory`, which CONFIG SET can lower below the limit of the member. */
  readonly dataBytesMax: number;
  readonly memberDataBytesMax: number;
  /** The default of `maxmemory` while keys are evicted, if that differs. */
  readonly evictionBytes?: number;
  readonly evictionPolicy: string;
  readonly evictedKeys: number;
  /** Null until it is measured. */
  readonly volume?: Readonly<Record<'freeBytes' | 'totalBytes', number | null>>;
  readonly cache?: Pick<PageKeeper, 'report' | 'usage'>;
  /** Number of expired keys that this member has deleted. */
  readonly expiredKeys: number;
  /** Number of keys that reads on this member found and did not find. */
  readonly hits: number;
  readonly misses: number;
  readonly uptimeSeconds: number;
  readonly tcpPort: number;
  readonly processId: number;
  /** The current log time, in milliseconds since the Unix epoch (rule S13). */
  readonly timeMs: number;
  readonly featureLevel: number;
  /** How many databases clients can select, and this member's setting for that. */
  readonly databaseCount: number;
  readonly configuredDatabases: number;
  /** The value of `notify-keyspace-events`. */
  readonly notifiedEvents: string;
  /** Whether the script with this SHA-1 is known to only read. */
  readonly onlyReads: (sha: string) => boolean;
}

export type Write = Command | TransactionOperation | Extract<Operation, { readonly type: 'notify-events' | 'eviction' }>;

/**
 * A read that was pipelined behind writes without an outcome yet. It is sent to the leader with them, which runs it in
 * order with them (rule S14).
 */
export interface ReadAfterWrite {
  readonly type: 'read-after-write';
  readonly command: Command;
}

/** A run for the leader, which executes its reads in order with the writes. */
export interface OrderedRun {
  readonly type: 'run';
  readonly run: Run;
}

/** A run without writes, for any member. See `ShardService.read`. */
export interface ReadRun {
  readonly type: 'read-run';
  readonly run: Run;
  readonly replyBytesMax?: (() => number) | undefined;
}

/** What the leader can execute on its arrival. */
export type Arrival = Command | ReadAfterWrite | OrderedRun;

/** How many commands of a request were executed, and the size of their replies, which wait for a commit. */
export interface Executed {
  readonly count: number;
  readonly replyBytes: number;
}

/** The calls of one connection to the whole cluster. Those for different shards may take effect in any order. */
export interface CommandService extends ShardService {
  /** Null for a plain client. */
  readonly cluster: ClusterClient | null;
  /** Call before the first key of a transaction is watched. */
  forgetWatches(): void;
  /** Connects to all other shards, and calls back once they have answered, or after a short time. False, without a call, if there are none. */
  reachShards?(done: () => void): boolean;
}

/**
 * The calls of one connection to one shard. They take effect in the order in which they were made (rule S14), but may complete in any order.
 * They never complete synchronously.
 */
export interface ShardService {
  /**
   * Executes the start of a request during this call, if this member leads and nothing has to go first. It stops before a read with a
   * long reply, and before a slow script. Only the commands that it counts get an outcome, later. Null if there are none.
   */
  executeNow(request: Arrival, done: OutcomeCallback): Executed | null;
  /** Executes a write command that `prepareCommand` has checked, a transaction, a run, or a read that follows them. */
  write(operation: Write | ReadAfterWrite | OrderedRun, done: OutcomeCallback): void;
  /**
   * A linearizable read: it sees every write that was acknowledged to any client before the call.
   *
   * @param replyBytesMax called right before the read runs. If the reply would be longer, the outcome is `CROWDED`.
   */
  read(command: Command | Run, done: OutcomeCallback, replyBytesMax?: () => number): void;
  /** For WATCH: a linearizable read of the revision at which each key was last changed, as an array of integers. */
  lastTouches(keys: readonly Key[], done: OutcomeCallback): void;
  /**
   * For WAIT: calls back with the number of other members that have everything on disk that was acknowledged before the call,
   * once there are `count` of them or after `timeoutMs` (0: no timeout). The returned function cancels the wait.
   */
  waitForReplicas(count: number, timeoutMs: number, done: (held: number) => void): () => void;
  /** The subscriptions of all clients of this member. */
  readonly subscriptions: Subscriptions;
  /** Calls all members about channels. False if this member can't, because its data isn't open. */
  callChannels(call: ChannelCall, done: ChannelCallback): boolean;
  /** Ends the wait of the connection's blocked command with the reply of a timeout, or with an error. */
  stopWaiting(reply: 'timeout' | 'error'): void;
  /** While true, a connection should have at most one open call. */
  isOverloaded(): boolean;
  /** The result of `/readyz` (rule S21). While false, Kubernetes Services send new connections to other members. */
  isReady(): boolean;
  /** Call when the connection is closed: held calls are dropped. */
  close(): void;
  /** Null while the member has no open data (no cluster yet, halted, starting). */
  facts(): NodeFacts | null;
  /** Much cheaper than `facts`, because every command needs it. Also null until it is known whether clients are paused. */
  capabilities(): Capabilities | null;
  /** Why this member is halted; null if it is not. */
  halt(): Halt | null;
  /** The availability zone of this member; null if it has none. */
  zone(): string | null;
}

/** What the cluster's feature level allows. It has no default: a command that needs it waits until it exists (rule S16). */
export type Capabilities = Pick<NodeFacts, 'featureLevel' | 'onlyReads' | 'databaseCount' | 'configuredDatabases'>;
