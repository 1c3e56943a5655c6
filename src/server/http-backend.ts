/**
 * Connects the storage node to its HTTP server: translates the results of admin calls into HTTP responses, each with a deadline.
 */
import { SNAPSHOT_HEADERS } from '../api/admin-calls.ts';
import type { ReplayBytesRequest, ReplayRequest } from '../api/replay-calls.ts';
import type {
  ChangeConfigurationRequest,
  BootstrapRequest,
  ChunkRequest,
  KeepGarbageRequest,
  RestoreChunkRequest,
  AwaitVotersRequest,
  FreezeRequest,
  JoinRequest,
  PodDeletedRequest,
  RaiseFeatureLevelRequest,
  SetTimeBackRequest,
  RecoverRequest,
  LogPage,
  LogRequest,
  EmptyShardRequest,
  RestoreStateRequest,
  RestoreRequest,
  TransferLeadershipRequest,
} from '../api/admin-calls.ts';
import type { NodeStatus } from '../api/node-status.ts';
import type { Completeness, FollowRequest, SiteChunkRequest, SiteChunksRequest, SiteRequest } from '../api/site-calls.ts';
import type { AssignSlotsRequest, CancelMoveRequest, DirectoryRequest, MoveSlotsRequest } from '../api/shards.ts';
import type { ZonesRequest } from '../api/zones.ts';
import type { StateMachine } from '../storage/keyspace/state-machine.ts';
import { assignSlots } from '../member/shards/assign-slots.ts';
import type { ShardStep } from '../storage/keyspace/shard/steps.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import type { MembershipRefusal, DataFolder } from '../replication/log/data-folder.ts';
import type { AdminOutcome, HttpBackend, SnapshotOutcome } from './http-server.ts';
import { Durations } from '../base/durations.ts';
import { describeNode } from '../member/status/describe.ts';
import { ADMIN_TIMEOUT_MS, CONFIRM_TIMEOUT_MS } from '../member/settings/limits.ts';
import type { NodeMetrics } from './metrics.ts';
import { removalRefusal } from '../interfaces/s3/content/copies-report.ts';
import { ObjectsError, ObjectSpace } from '../interfaces/s3/content/object-space.ts';
import type { SiteFiles } from '../interfaces/s3/content/site-files.ts';
import type { ShardPart } from '../member/shards/shard-part.ts';
import { loggedEntry } from '../member/snapshots/log-tail.ts';
import type { StorageNode } from '../member/storage-node.ts';
import type { HttpTls } from './open-tls.ts';
import type { UsersWatch } from './users-watch.ts';
import { ChunkCalls, NO_S3_API } from './chunk-calls.ts';
import { answerSiteCall, completeThroughMs } from './site-calls.ts';
import { emptyShardState, NOT_EMPTY, RestoreUpload, installRestored, tooLargeText } from './restore-upload.ts';
import { configuredInterfaces } from './configured-interfaces.ts';
import type { Interface } from '../member/interface.ts';
import type { ChunkClient } from '../interfaces/s3/chunks/chunk-client.ts';
import { inspectMember, recoverMember } from '../backup/recovery/recover-own.ts';
import { CALLER_OFFSET_MS_MAX, setTimeBack } from '../member/writes/time-back.ts';
import { scratchPages } from '../replication/log/scratch-pages.ts';
import { RestoreScratch } from './restore-scratch.ts';
import { unlessDamaged } from '../storage/pages/page-file.ts';

export interface HttpBackendParts {
  readonly node: StorageNode;
  readonly metrics: NodeMetrics;
  readonly tls?: HttpTls | undefined;
  readonly adminToken: () => string | null;
  readonly interfaces: readonly Pick<Interface, 'describe' | 'measure'>[];
  readonly users?: UsersWatch | null;
  /** Reads the content of objects from other members. */
  readonly chunks?: () => ChunkClient | null;
  /** Takes content from the other site. Null if this member stores none. */
  readonly siteFiles?: () => SiteFiles | null;
  /** Stops the process gracefully. */
  readonly stop: () => void;
}

export const REFUSAL_EXPLANATIONS: Readonly<Record<string, string>> = {
  'not-leader': 'this member is not the leader; send the request to the member in `leader`',
  busy: 'too many open requests; try again',
  transferring: 'leadership is being transferred; send the request to the next leader',
  'switching-protocol': 'the cluster is switching to another replication protocol; send the request to the next leader',
  'same-protocol': 'the cluster already uses this replication protocol',
  'change-in-flight': 'another configuration change is not committed yet (S1)',
  'configuration-index-mismatch': 'the configuration has changed since it was read; read it again',
  'no-commit-in-term': 'a majority does not have the log up to the first entry of this leader yet (S1); try again',
  'not-caught-up': 'the learner has not caught up with the leader yet; try again later',
  'unknown-member': 'no member of the configuration has this id',
  'already-member': 'a member with this ID and role already exists',
  'id-was-removed': 'this ID was removed and cannot be reused (S2); the member must create a new data folder with a new ID',
  'name-in-use': 'another member has this name',
  'last-voter': 'the last voter cannot be removed',
  'would-lose-quorum': 'too few voters of the new configuration are reachable',
  'chunks-lack-copies':
    'without this member, chunks of objects would lack copies (S26); try again when the others have copied them',
  'too-many-members': 'the configuration already has the maximum number of members',
  'snapshot-failed': 'the member failed to write a snapshot to its disk; see its log and its free disk space',
  'standby-copying': 'this standby has not finished copying the data of the primary site; try again when it has',
  'transfer-failed': 'the other member did not become the leader in time',
  'feature-level-unsupported':
    'a member does not support this feature level or is not connected, or this site is a standby (S16)',
  'feature-level-skipped': 'the feature level can only be raised by one (S16)',
  'clocks-differ': `nowMs is more than ${CALLER_OFFSET_MS_MAX} ms from the members' clocks; correct the clocks first (S13)`,
  'more-damage': 'further pages are damaged, so nothing was changed; see the status, and ask again to give up those, too',
  'no-lasting-damage': 'the leader knows of no damaged page, or can still be repaired',
  'cannot-give-up':
    'only ranges of Redis keys can be given up: without a slot move, on a primary that serves, and with up to 2 MiB of ' +
    'names that have deadlines and 32 MiB of keys that other members have. ' +
    'If the log names one key, delete that. Otherwise restore a backup, or save the rest with `quorate check`',
  'time-not-settable': 'setting the time back needs the primary site, and a shard whose slots are not moving (S13)',
  'shard-step-rejected': 'the request does not fit the state of the shard; read its status again',
  'site-changed': 'the request does not fit the role or the data of this site (S28); read its state again',
  'disk-full': "the disk of this site's leader is full, so the standby takes no entries; raise spec.storage.size (S17)",
  unknown: 'leadership was lost before the outcome was known; check the state before you retry',
};

/** Rendering takes a millisecond or more, and anyone can ask for metrics, so calls within this time get the same text (rule S19). */
export const METRICS_REUSE_MS = 200;

type RenderedMetrics = ReturnType<NodeMetrics['render']>;

export class NodeHttpBackend implements HttpBackend {
  readonly #parts: HttpBackendParts;
  #completeness: Completeness | null = null;
  /** Each takes a round trip to a majority, but no disk write. */
  readonly #confirmations = new Durations();
  #upload: Promise<RestoreUpload> | null = null;
  readonly #chunks: ChunkCalls;
  #rendered: { readonly atMs: number; readonly metrics: RenderedMetrics } | null = null;

  constructor(parts: HttpBackendParts) {
    this.#parts = parts;
    this.#chunks = new ChunkCalls(parts.node);
  }

  get tls(): HttpTls | undefined {
    return this.#parts.tls;
  }

  async status(confirm: boolean): Promise<NodeStatus> {
    const { node } = this.#parts;
    const admin = node.serving?.admin;
    const { clock } = node.ports;
    const askedAtMs = clock.monotonicMs();
    const confirmed = confirm && admin ? await this.#within(CONFIRM_TIMEOUT_MS, admin.confirmLeadership(), false) : false;
    if (confirmed) this.#confirmations.add(clock.monotonicMs() - askedAtMs);
    return this.describe(confirmed);
  }

  describe(confirmed: boolean): NodeStatus {
    const { node } = this.#parts;
    const interfaces = configuredInterfaces(node.config);
    return {
      ...describeNode(node, confirmed),
      ...(interfaces.length === 0 ? {} : { interfaces }),
      ...this.#parts.interfaces.reduce((all, each) => ({ ...all, ...unlessDamaged({}, () => each.describe()) }), {}),
      tls: this.tls?.status,
      users: this.#parts.users?.status(this.adminToken()),
    };
  }

  readiness(): { readonly ready: boolean; readonly reason: string } {
    return this.#parts.node.readiness();
  }

  async metrics(): RenderedMetrics {
    const { metrics, node, interfaces } = this.#parts;
    const nowMs = node.ports.clock.monotonicMs();
    if (this.#rendered === null || nowMs - this.#rendered.atMs >= METRICS_REUSE_MS)
      this.#rendered = {
        atMs: nowMs,
        metrics: metrics.render(node, interfaces, this.#confirmations, this.tls?.status),
      };
    return this.#rendered.metrics;
  }

  adminToken(): string | null {
    return this.#parts.adminToken();
  }

  async bootstrap(request: BootstrapRequest): Promise<AdminOutcome> {
    return this.#membership(await this.#parts.node.bootstrap(request));
  }

  async join(request: JoinRequest): Promise<AdminOutcome> {
    return this.#membership(await this.#parts.node.join(request));
  }

  async changeConfiguration({ change, expectedIndex, ignoresChunkCopies }: ChangeConfigurationRequest): Promise<AdminOutcome> {
    return this.#ask(
      async (serving) => {
        const refusal = change.type === 'remove' ? await removalRefusal(this.#parts.node, change.id, ignoresChunkCopies) : null;
        return refusal === null ? serving.admin.changeConfiguration(change, expectedIndex) : refuse(refusal);
      },
      (index) => ({ index }),
    );
  }

  async transferLeadership({ to }: TransferLeadershipRequest): Promise<AdminOutcome> {
    return this.#ask(
      (serving) => serving.admin.transferLeadership(to),
      () => ({}),
    );
  }

  async raiseFeatureLevel({ level }: RaiseFeatureLevelRequest): Promise<AdminOutcome> {
    return this.#ask(
      () => this.#parts.node.raiseFeatureLevel(level),
      () => ({ level }),
    );
  }

  async setTimeBack({ nowMs }: SetTimeBackRequest): Promise<AdminOutcome> {
    return this.#ask(
      ({ replica, leader }) => setTimeBack(replica, leader, nowMs),
      (setBackMs) => ({ setBackMs }),
    );
  }

  async storeDirectory({ id, shards, slots }: DirectoryRequest): Promise<AdminOutcome> {
    return this.#shardStep(({ number }) => ({ type: 'directory', number, directory: { id, shards }, claims: slots }));
  }

  async moveSlots({ target, slots }: MoveSlotsRequest): Promise<AdminOutcome> {
    return this.#shardStep(() => ({ type: 'start', target, slots }));
  }

  async cancelMove({ target }: CancelMoveRequest): Promise<AdminOutcome> {
    // No move has epoch 0, so the step is rejected if there is no such move.
    return this.#shardStep(({ state }) => {
      const epoch = state?.outgoing?.target === target ? state.outgoing.epoch : 0;
      return { type: 'phase', epoch, phase: 'cancelling' };
    });
  }

  async assignSlots(request: AssignSlotsRequest): Promise<AdminOutcome> {
    return this.#changeShard((shards) => assignSlots(shards, request));
  }

  async #shardStep(stepFor: (shards: ShardPart) => ShardStep): Promise<AdminOutcome> {
    return this.#changeShard((shards) => shards.commitStep(stepFor(shards)));
  }

  async #changeShard(change: (shards: ShardPart) => ReturnType<ShardPart['commitStep']>): Promise<AdminOutcome> {
    const rejection: { message?: string } = {};
    const outcome = await this.#ask(
      async ({ shards }) => {
        const result = shards.isLeader ? await change(shards) : null;
        if (result?.type !== 'replied') return refuse(result?.type === 'unknown' ? 'unknown' : 'not-leader');
        if (result.reply.type !== 'error') return succeed(null);
        rejection.message = result.reply.message;
        return refuse('shard-step-rejected');
      },
      () => ({}),
    );
    return outcome.ok ? outcome : { ...outcome, ...rejection };
  }

  async podDeleted({ id }: PodDeletedRequest): Promise<AdminOutcome> {
    this.#parts.node.serving?.replica.enqueue({ type: 'leader-exited', id });
    return { ok: true, body: {} };
  }

  async folder(): Promise<AdminOutcome> {
    return { ok: true, body: await inspectMember(this.#parts.node) };
  }

  async recover(request: RecoverRequest): Promise<AdminOutcome> {
    const { node } = this.#parts;
    const recovered = await recoverMember(node, request, this.#parts.chunks?.() ?? null);
    if (recovered.ok) return { ok: true, body: recovered.value };
    const leader = node.serving?.replica.status.leader ?? null;
    return { ok: false, status: 409, code: 'not-recoverable', message: recovered.reason, leader };
  }

  async saveSnapshot(wantsDigest = false): Promise<SnapshotOutcome> {
    const { node } = this.#parts;
    const { serving } = node;
    if (!serving) return notServing(node);
    const copy = await serving.saver.save(wantsDigest);
    if (copy.ok) {
      const { index, stateHash, bytes, digest, end } = copy.value;
      const headers = { [SNAPSHOT_HEADERS.index]: String(index), [SNAPSHOT_HEADERS.stateHash]: stateHash };
      return { ok: true, headers, bytes, digest, end };
    }
    const { leader } = serving.replica.status;
    return { ok: false, status: 409, code: copy.reason, message: REFUSAL_EXPLANATIONS[copy.reason] ?? copy.reason, leader };
  }

  async log({ after, hold }: LogRequest): Promise<AdminOutcome> {
    const { node } = this.#parts;
    const { serving } = node;
    if (!serving) return notServing(node);
    const { replica, tail, admin } = serving;
    if (hold) tail.hold(hold.reader, hold.after);
    // More writes may follow in this millisecond. PrimaryReplica acknowledges a write once it is applied.
    const { state, appliedIndex } = replica;
    const timeMs = state.isStandby ? completeThroughMs(state, this.#completeness) : replica.timeMs() - 1;
    const index = await this.#within(CONFIRM_TIMEOUT_MS, admin.confirmIndex(), null);
    const page = after === null || replica.isStopped ? { entries: [] } : await tail.read(after, 'archiver');
    if (replica.isStopped) return notServing(node);
    const { clusterId, generation } = serving.identity();
    const confirmed = index === null ? null : { index: Math.max(index, appliedIndex), timeMs };
    const entries = page?.entries.map(loggedEntry) ?? null;
    const objects = replica.state.spaces.view('objects').bytes > 0 && { hasObjects: true };
    return {
      ok: true,
      body: { clusterId, generation, lastIndex: tail.lastIndex, confirmed, ...objects, entries } satisfies LogPage,
    };
  }

  async site(request: SiteRequest | FollowRequest): Promise<AdminOutcome> {
    if (request.type === 'read' && request.complete) this.#completeness = request.complete;
    return this.#ask(
      (serving) => answerSiteCall(serving, request, this.#parts.node.capacity.following),
      (answer) => answer,
    );
  }

  async siteChunks(request: SiteChunksRequest): Promise<AdminOutcome> {
    return this.#withSiteFiles((files) => files.lacking(request));
  }

  async siteChunk(chunk: SiteChunkRequest, bytes: Buffer): Promise<AdminOutcome> {
    return this.#withSiteFiles((files) => files.receive(chunk, bytes));
  }

  async #withSiteFiles(act: (files: SiteFiles) => Promise<Result<object, string>>): Promise<AdminOutcome> {
    const files = this.#parts.siteFiles?.();
    const result = files ? await act(files) : refuse('the primary has objects; set spec.interfaces.s3.enabled to true here, too');
    return result.ok
      ? { ok: true, body: result.value }
      : { ok: false, status: 409, code: 'not-storable', message: result.reason, leader: null };
  }

  async chunk(request: ChunkRequest): Promise<AdminOutcome> {
    const read = await this.#chunks.read(request);
    if (read.ok) return { ok: true, body: read.value };
    return { ok: false, status: 409, code: 'no-chunk', message: read.reason, leader: null };
  }

  async keepGarbage({ sinceMs }: KeepGarbageRequest): Promise<AdminOutcome> {
    this.#parts.siteFiles?.()?.keepGarbage(sinceMs);
    // A standby can log nothing of its own.
    if (this.#parts.node.serving?.replica.state.isStandby) return { ok: true, body: {} };
    try {
      await new ObjectSpace(this.#parts.node).write({ type: 'keep-garbage', sinceMs });
      return { ok: true, body: {} };
    } catch (error) {
      if (!(error instanceof ObjectsError)) throw error;
      return { ok: false, status: 503, code: 'unknown', message: error.message, leader: null };
    }
  }

  async restoreChunk(request: RestoreChunkRequest, bytes: Buffer): Promise<AdminOutcome> {
    if (!this.#parts.node.acceptsRestore(request.memberId)) return notRestorable(NOT_EMPTY);
    const received = await this.#chunks.receive(request, bytes);
    return received.ok ? { ok: true, body: {} } : notRestorable(received.reason);
  }

  async restoreState(request: RestoreStateRequest, bytes: Buffer): Promise<AdminOutcome> {
    const { node } = this.#parts;
    if (!node.acceptsRestore(request.memberId)) return notRestorable(NOT_EMPTY);
    const added = await (await this.#openUpload()).receive(request, bytes, node.capacity.restoring.dataBytesMax);
    return added.ok ? { ok: true, body: {} } : notRestorable(added.reason);
  }

  async restoreReplay(request: ReplayRequest | ReplayBytesRequest, body: readonly Buffer[] = []): Promise<AdminOutcome> {
    const { node } = this.#parts;
    if (!node.acceptsRestore(request.memberId)) return notRestorable(NOT_EMPTY);
    const answer = await (await this.#openUpload()).replay.answer(request, body, node.capacity.restoring.dataBytesMax);
    return answer.ok ? { ok: true, body: answer.value } : { ok: false, status: 409, ...answer.reason, leader: null };
  }

  #openUpload(): Promise<RestoreUpload> {
    const { node } = this.#parts;
    return (this.#upload ??= RestoreScratch.open(
      node.ports,
      node.memory.cacheShareBytes,
      node.capacity.restoring.followsVolume,
    ).then(
      (scratch) => new RestoreUpload(scratch),
      (error: unknown) => {
        this.#upload = null;
        throw error;
      },
    ));
  }

  async restore(request: RestoreRequest): Promise<AdminOutcome> {
    const opening = this.#openUpload();
    this.#upload = null;
    const upload = await opening;
    try {
      const state = upload.finish(request);
      return state.ok ? await this.#restoreUploaded(request, state.value, upload.scratch) : notRestorable(state.reason);
    } finally {
      await upload.scratch.close();
    }
  }

  async #restoreUploaded(request: RestoreRequest, state: StateMachine, scratch: RestoreScratch): Promise<AdminOutcome> {
    const dataBytesMax = this.#parts.node.capacity.restoredBytesMax(state);
    if (state.dataBytes > dataBytesMax) return notRestorable(tooLargeText(state.dataBytes, dataBytesMax));
    // Small objects have no chunks, so `restoreChunk` hasn't rejected them.
    const objects = state.spaces.view('objects');
    if (this.#parts.node.config.s3Port === undefined && objects.table('objects').size + objects.table('versions').size > 0)
      return notRestorable(NO_S3_API);
    if (!(await this.#chunks.hasAllOf(state, request.clusterId)))
      return notRestorable('the data has objects whose chunks this member has not received');
    return this.#install(request, state, scratch);
  }

  async emptyShard(request: EmptyShardRequest): Promise<AdminOutcome> {
    return this.#install({ ...request, index: 0 }, emptyShardState(this.#parts.node.config.shard, request, scratchPages()));
  }

  /** @param scratch where the state is, if it was received */
  async #install(request: RestoreRequest, state: StateMachine, scratch: RestoreScratch | null = null): Promise<AdminOutcome> {
    const { node } = this.#parts;
    const { number = node.config.shard } = state.shard ?? {};
    if (number !== node.config.shard)
      return notRestorable(`the data is for shard ${number}, but this member belongs to shard ${node.config.shard}`);
    const install = async (): Promise<DataFolder> => installRestored(node.ports, node.config, request, state, scratch);
    return (await node.restore(request.memberId, install)) ? { ok: true, body: {} } : notRestorable(NOT_EMPTY);
  }

  async check(): Promise<AdminOutcome> {
    return this.#ask(
      async ({ check }) => (check.request() ? succeed(null) : refuse('not-leader')),
      () => ({}),
    );
  }

  async giveUp(): Promise<AdminOutcome> {
    return this.#ask(
      ({ giveUp }) => giveUp.request(),
      (lostKeys) => ({ lostKeys }),
    );
  }

  async freeze({ isFrozen }: FreezeRequest): Promise<AdminOutcome> {
    await this.#parts.node.setFrozen(isFrozen);
    return { ok: true, body: {} };
  }

  async awaitVoters({ votersMin }: AwaitVotersRequest): Promise<AdminOutcome> {
    await this.#parts.node.awaitVoters(votersMin);
    return { ok: true, body: {} };
  }

  async setZones({ zones }: ZonesRequest): Promise<AdminOutcome> {
    this.#parts.node.setZones(zones);
    return { ok: true, body: {} };
  }

  stop(): void {
    this.#parts.stop();
  }

  #membership(result: Result<null, MembershipRefusal>): AdminOutcome {
    if (result.ok) return { ok: true, body: { memberId: this.#parts.node.dataFolder.identity.memberId } };
    return { ok: false, status: 409, code: result.reason.reason, message: result.reason.message, leader: null };
  }

  async #ask<Value>(
    act: (serving: NonNullable<StorageNode['serving']>) => Promise<Result<Value, string>>,
    body: (value: Value) => object,
  ): Promise<AdminOutcome> {
    const { node } = this.#parts;
    const { serving } = node;
    if (!serving) return notServing(node);
    const leader = serving.replica.status.leader;
    const timedOut = { ok: false, reason: 'timeout' } as const;
    const result = await this.#within<Result<Value, string>>(ADMIN_TIMEOUT_MS, act(serving), timedOut);
    if (result.ok) return { ok: true, body: body(result.value) };
    const isUnknown = result.reason === 'unknown' || result.reason === 'timeout';
    const message =
      REFUSAL_EXPLANATIONS[result.reason] ?? `timed out after ${ADMIN_TIMEOUT_MS} ms; check the state before you retry`;
    return { ok: false, status: isUnknown ? 503 : 409, code: result.reason, message, leader };
  }

  async #within<Value>(timeoutMs: number, promise: Promise<Value>, otherwise: Value): Promise<Value> {
    return new Promise((resolve, reject) => {
      const cancel = this.#parts.node.ports.clock.schedule(timeoutMs, () => resolve(otherwise));
      promise.then(resolve, reject).finally(cancel);
    });
  }
}

function notServing(node: StorageNode): AdminOutcome & { readonly ok: false } {
  return { ok: false, status: 409, code: 'not-serving', message: node.readiness().reason, leader: null };
}

function notRestorable(message: string): AdminOutcome {
  return { ok: false, status: 409, code: 'not-restorable', message, leader: null };
}
