/**
 * Completes the move that the source's log has started (rule S25). It runs on the leader, and keeps nothing on disk: after any failure, the
 * leader of that time starts to copy again, or learns from the target that it has decided.
 */
import { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { changeChunks, CHUNK_BYTES } from '../../storage/keyspace/shard/changes.ts';
import type { Outgoing } from '../../storage/keyspace/shard/shard-state.ts';
import { TARGET_FULL } from '../../storage/keyspace/shard/steps.ts';
import type { ShardStep } from '../../storage/keyspace/shard/steps.ts';
import { asBuffer, ByteWriter, parseJson } from '../../base/bytes.ts';
import type { Reply } from '../../base/reply.ts';
import { slotsText } from '../../base/slots.ts';
import type { SlotClaim } from '../../base/slots.ts';
import type { Outcome } from '../calls/command-service.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import { Dispatcher } from './dispatcher.ts';
import { MOVE_RETRY_MS } from './limits.ts';
import type { ShardPart } from './shard-part.ts';
import type { LocalNode } from './local-node.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import { Pages } from '../../storage/pages/pages.ts';
import { longScan } from '../../storage/pages/long-scan.ts';
import type { Clock } from '../../base/clock.ts';

/** The slots are sealed once a round has copied no more than this, so that the last one is short. */
const SEAL_BYTES_MAX = 2 * CHUNK_BYTES;
/** A round that copies more than this share of the previous one isn't catching up. */
const CATCHING_UP_SHARE = 0.75;
/** After so many such rounds, writes are throttled. After as many again, the slots are sealed anyway. */
const SLOW_ROUNDS_MAX = 2;
/** Chunks on their way at the same time. They share the target's disk syncs. */
const OPEN_CHUNKS_MAX = 4;

/** An election in either shard interrupts an attempt, which is no reason for concern. */
const TOLERATED_FAILURES = 2;

const NO_BYTES = Buffer.alloc(0);

class AttemptFailed extends Error {}

/** Waiting wouldn't help, and sealed slots would stay unavailable. So the move is rolled back. */
class MoveRefused extends AttemptFailed {}

export class Mover {
  /** Attempts of this move that have failed. */
  #failures = 0;
  /** Why the last one failed; null once another one has completed a round of copying. */
  #reason: string | null = null;
  #isRefused = false;
  readonly #shards: ShardPart;
  readonly #replica: Replica;
  readonly #node: LocalNode;
  readonly #log: Log;
  #isRunning = false;
  #retryAtMs = 0;

  constructor(shards: ShardPart, replica: Replica, node: LocalNode, log: Log) {
    this.#shards = shards;
    this.#replica = replica;
    this.#node = node;
    this.#log = log;
  }

  /** Why the move keeps failing; null if it doesn't. */
  get problem(): string | null {
    return this.#failures > TOLERATED_FAILURES || this.#isRefused ? this.#reason : null;
  }

  /** Called regularly. */
  check(nowMs: number): void {
    const outgoing = this.#shards.committed?.outgoing;
    if (!outgoing || this.#replica.state.isStandby) [this.#failures, this.#reason, this.#isRefused] = [0, null, false];
    if (!outgoing || this.#isRunning || !this.#shards.isLeader || nowMs < this.#retryAtMs) return;
    // The primary completes the move, or this site after its promotion (rule S28).
    if (this.#replica.state.isStandby) return;
    this.#isRunning = true;
    void this.#attempt(outgoing).finally(() => (this.#isRunning = false));
  }

  async #attempt(outgoing: Outgoing): Promise<void> {
    const dispatcher = new Dispatcher(this.#node, this.#node.connectLocally());
    const move = { target: outgoing.target, slots: slotsText(outgoing.slots) };
    const { clock } = this.#node;
    const attempt = new Attempt(this.#shards, this.#replica, dispatcher, outgoing, clock);
    const release = this.#node.memory.holders.addReader(() => (attempt.lacksSpace = true));
    try {
      const claims = await attempt.run(() => (this.#reason = null));
      replyOf(await this.#shards.commitStep({ type: 'learn', claims }));
      if (claims.some(({ shard }) => shard !== this.#shards.number))
        this.#log.info({ event: 'slots-moved', ...move }, 'moved slots');
    } catch (error) {
      if (!(error instanceof AttemptFailed || isPageError(error))) throw error;
      if (error.message !== this.#reason)
        this.#log.warn({ event: 'move-interrupted', ...move, reason: error.message }, 'failed to move slots');
      this.#failures += 1;
      this.#reason = error.message;
      this.#isRefused = error instanceof MoveRefused;
      if (this.#isRefused) await this.#shards.commitStep({ type: 'phase', epoch: outgoing.epoch, phase: 'cancelling' });
      else this.#retryAtMs = clock.monotonicMs() + MOVE_RETRY_MS;
    } finally {
      release();
      attempt.end();
      dispatcher.close();
    }
  }
}

class Attempt {
  /** Its forks keep old data on a full disk, so it has to start over. */
  lacksSpace = false;
  readonly #shards: ShardPart;
  readonly #replica: Replica;
  readonly #dispatcher: Dispatcher;
  readonly #outgoing: Outgoing;
  readonly #term: number;
  readonly #token: string;
  readonly #clock: Clock;
  /** The keys as the target has them. */
  #sent: Keyspace;
  #chunks = 0;

  constructor(shards: ShardPart, replica: Replica, dispatcher: Dispatcher, outgoing: Outgoing, clock: Clock) {
    this.#clock = clock;
    this.#sent = new Keyspace(replica.state.catalog, new Pages(replica.state.pages.store));
    this.#shards = shards;
    this.#replica = replica;
    this.#dispatcher = dispatcher;
    this.#outgoing = outgoing;
    this.#term = replica.status.term;
    this.#token = shards.random.hex(16);
  }

  end(): void {
    this.#sent.end();
  }

  /** Returns the target's decision. @throws AttemptFailed */
  async run(onProgress: () => void): Promise<readonly SlotClaim[]> {
    const { slots, epoch, phase } = this.#outgoing;
    const move = { source: this.#shards.number, slots, epoch };
    const begun = replyOf(
      await this.#send(phase === 'cancelling' ? { type: 'refuse', ...move } : { type: 'begin', ...move, token: this.#token }),
    );
    if (begun.type === 'bulk') return decisionIn(begun);
    if (phase !== 'sealed') {
      await this.#catchUp(onProgress);
      await this.#enter('sealed');
    }
    await this.#copyChanges();
    const writes = new ByteWriter();
    for (const { first, last } of slots)
      for (const count of this.#sent.slotWrites.counts.subarray(first, last + 1)) writes.uint32(count);
    const step = { type: 'take-over', token: this.#token, chunks: this.#chunks, timeMs: this.#replica.timeMs() } as const;
    return decisionIn(replyOf(await this.#send(step, writes.view())));
  }

  async #catchUp(onProgress: () => void): Promise<void> {
    let [before, slowRounds] = [Number.POSITIVE_INFINITY, 0];
    while (slowRounds < 2 * SLOW_ROUNDS_MAX) {
      const bytes = await this.#copyChanges();
      onProgress();
      if (bytes <= SEAL_BYTES_MAX) return;
      if (bytes > before * CATCHING_UP_SHARE && (slowRounds += 1) === SLOW_ROUNDS_MAX) await this.#enter('throttled');
      before = bytes;
    }
  }

  /** Returns the number of bytes. */
  async #copyChanges(): Promise<number> {
    const before = this.#sent;
    this.#sent = this.#replica.state.fork();
    try {
      return await this.#sendChanges(before, this.#sent);
    } finally {
      before.end();
    }
  }

  async #sendChanges(before: Keyspace, now: Keyspace): Promise<number> {
    const open: Promise<Outcome>[] = [];
    let bytes = 0;
    for await (const chunk of longScan(now.pages, changeChunks(before, now, this.#outgoing.slots), before.size === 0)) {
      if (chunk.length === 0) {
        await new Promise<void>((resolve) => this.#clock.schedule(0, resolve));
        continue;
      }
      open.push(this.#send({ type: 'chunk', token: this.#token, chunks: this.#chunks }, chunk));
      this.#chunks += 1;
      bytes += chunk.length;
      for (const outcome of open.splice(0, open.length - OPEN_CHUNKS_MAX + 1)) replyOf(await outcome);
    }
    for (const outcome of open) replyOf(await outcome);
    return bytes;
  }

  async #enter(phase: 'throttled' | 'sealed'): Promise<void> {
    const outcome = await this.#shards.commitStep({ type: 'phase', epoch: this.#outgoing.epoch, phase });
    // A refusal of the own shard says nothing about the target.
    replyOf(outcome.type === 'refused' ? failure(outcome.message) : outcome);
  }

  async #send(step: ShardStep, payload: Buffer = NO_BYTES): Promise<Outcome> {
    const { epoch, slots, target } = this.#outgoing;
    const current = this.#shards.state?.outgoing;
    const isSame = current?.epoch === epoch && slotsText(current.slots) === slotsText(slots);
    if (!this.#shards.isLeader || this.#replica.status.term !== this.#term) return failure('the leader changed');
    if (this.lacksSpace && step.type === 'chunk') return failure('the disk has no room for the data that writes have replaced');
    if (!isSame || (current.phase === 'cancelling' && step.type !== 'refuse')) return failure('the move was cancelled');
    return new Promise((resolve) => this.#dispatcher.send({ type: 'shard', step, payload }, resolve, target));
  }
}

function failure(message: string): Outcome {
  return { type: 'unknown', message };
}

/** @throws AttemptFailed unless the step has succeeded */
function replyOf(outcome: Outcome): Reply {
  if (outcome.type === 'refused' && outcome.code === 'OOM') throw new MoveRefused(TARGET_FULL);
  if (outcome.type !== 'replied') throw new AttemptFailed(outcome.message);
  if (outcome.reply.type !== 'error') return outcome.reply;
  const { message } = outcome.reply;
  throw message === TARGET_FULL ? new MoveRefused(message) : new AttemptFailed(message);
}

function decisionIn(reply: Reply): readonly SlotClaim[] {
  if (reply.type !== 'bulk') throw new AttemptFailed('the target did not decide');
  return parseJson(asBuffer(reply.bytes)) as readonly SlotClaim[];
}
