/**
 * Sends the requests of one client to their shards, and holds them while a slot changes its owner or a shard can't be reached.
 *
 * Requests for the same slot keep their order (rule S14). Whenever routes change or a request is deferred, nothing further is sent until all
 * open requests have an outcome. The held ones are then sent in order, in a new round. Requests for different shards run concurrently.
 * A run is divided by shard, and into single commands if it is held.
 */
import { CROSS_SLOT, NO_SLOT, SEVERAL_SLOTS } from '../../storage/keyspace/shard/refusals.ts';
import { UNBLOCKED } from '../../storage/keyspace/commands/errors.ts';
import { NULL_ARRAY } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { Arrival, Executed, Outcome, OutcomeCallback, ShardService } from '../calls/command-service.ts';
import { DELAY_MS_MAX, HOLD_CHECK_MS, HOLD_MS } from '../settings/limits.ts';
import { operationBytes } from '../writes/operations.ts';
import { Gate } from './gate.ts';
import { MOVING_HOLD_MS } from './limits.ts';
import type { LinkClient } from './link-client.ts';
import { DEFERRED, isBlocking, runOf, slotOfRequest, waitMsOf } from './requests.ts';
import type { ShardOutcome, ShardRequest, Stream } from './requests.ts';
import type { ShardPart } from './shard-part.ts';
import type { LocalNode } from './local-node.ts';
import { slotAt } from '../../storage/keyspace/keys/key.ts';
import { Run } from '../../storage/keyspace/commands/run.ts';
import type { RunCommand } from '../../storage/keyspace/commands/run.ts';

/** Lets the owner of a dispatcher decide about a request right before it is sent. */
export interface DispatchRules {
  /** A reply that replaces the request; `wait` if that isn't known yet; null to send it. Only for requests with a slot. */
  redirect?(request: ShardRequest, slot: number, shards: ShardPart): Reply | 'wait' | null;
  /** A reply that replaces the request; null to send it. */
  sending?(request: ShardRequest, shard: number, stream: Stream): Reply | null;
}

interface Call {
  /** That of a run is the number of its first command. */
  readonly number: number;
  request: ShardRequest;
  readonly run: Run | undefined;
  readonly done: OutcomeCallback;
  /** Null: the owner of its slot. */
  readonly shard: number | null;
  readonly startedAtMs: number;
  /** When it was first held since it last ran; null if it wasn't. */
  heldAtMs: number | null;
  isDeferred: boolean;
  /** What it counts towards the member's limit while it is held or on another shard; 0 if it doesn't count. */
  bytes: number;
}

export class Dispatcher {
  readonly #node: LocalNode;
  readonly #rules: DispatchRules;
  readonly gate: Gate;
  readonly #streams = new Map<number, { readonly link: LinkClient; readonly stream: Stream }>();
  /** In order of `number`. */
  #held: Call[] = [];
  #calls = 0;
  #open = 0;
  #round = 0;
  /** `ShardPart.routesVersion` when the open requests were sent. */
  #routesVersion: number | null = null;
  /** For each slot, the newest request that may have taken effect while earlier ones were open. */
  readonly #newestDone = new Map<number, number>();
  #lastStream: Stream | null = null;
  /** The reply with which the client has ended the wait of its blocked command. */
  #ending: Reply | null = null;
  #cancelTimeout: (() => void) | null = null;
  #willResume = false;
  #isClosed = false;

  constructor(node: LocalNode, service: ShardService, rules: DispatchRules = {}) {
    this.#node = node;
    this.#rules = rules;
    this.gate = new Gate(node, service);
  }

  /** Gives each command one outcome, never synchronously. */
  send(request: ShardRequest, done: OutcomeCallback, shard: number | null = null): void {
    const call = this.#callOf(request, done, shard);
    const shards = this.#node.shards();
    this.#ending = null;
    if (!call.run || !shards?.isSharded || shard !== null) this.#startOrHold(call, shards);
    else for (const part of byOwner(call.run, shards)) this.#startOrHold(partOf(call, part), shards);
  }

  /** See `ShardService.executeNow`. Only for a request that belongs to this member's shard. @param shard as for `send`, if it is repeated */
  executeNow(request: Arrival, done: OutcomeCallback, shard: number | null): Executed | null {
    if (!this.#keepsOrder(this.#node.shards())) return null;
    const call = this.#callOf(request, done, shard);
    const executed = this.gate.executeNow(request, this.#round, (outcome, part) =>
      this.#onOutcome(partOf(call, part), outcome, 0),
    );
    this.#open += executed?.count ?? 0;
    return executed;
  }

  #callOf(request: ShardRequest, done: OutcomeCallback, shard: number | null): Call {
    const startedAtMs = isBlocking(request) ? this.#node.clock.monotonicMs() : 0;
    const run = runOf(request);
    const number = this.#calls + 1;
    this.#calls = number + (run ? run.last.index - run.first.index : 0);
    return { number, request, run, done, shard, startedAtMs, heldAtMs: null, isDeferred: false, bytes: 0 };
  }

  /** Whether a new request may start. */
  #keepsOrder(shards: ShardPart | null): boolean {
    const routesVersion = shards?.routesVersion ?? null;
    if (this.#held.length === 0 && this.#open === 0) this.#routesVersion = routesVersion;
    return this.#held.length === 0 && routesVersion === this.#routesVersion;
  }

  #startOrHold(call: Call, shards: ShardPart | null): void {
    if (!this.#keepsOrder(shards) || !this.#start(call, shards)) this.#hold(call);
  }

  stopWaiting(reply: 'timeout' | 'error'): void {
    const ending = (this.#ending = reply === 'error' ? UNBLOCKED : NULL_ARRAY);
    if (this.#open > 0) this.#lastStream?.stopWaiting(reply);
    for (const call of this.#held.splice(0)) this.#end(call, { type: 'replied', reply: ending });
  }

  close(): void {
    this.#isClosed = true;
    for (const call of this.#held.splice(0)) this.#refuse(call, 'the client is gone');
    this.gate.close();
    for (const { stream } of this.#streams.values()) stream.close();
  }

  /** False if the request has to wait. */
  #start(call: Call, shards: ShardPart | null): boolean {
    const { request } = call;
    // Until it has a directory, the state of a further shard would accept any key.
    if (!shards && this.#node.shard > 0) return false;
    if (!shards?.isSharded) return this.#sendOn(call, shards?.number ?? 0, this.gate);
    const slot = slotOfRequest(request);
    if (slot === SEVERAL_SLOTS) return this.#answer(call, CROSS_SLOT);
    const redirection = slot === NO_SLOT ? null : (this.#rules.redirect?.(request, slot, shards) ?? null);
    if (redirection !== null) return redirection !== 'wait' && this.#answer(call, redirection);
    const shard = call.shard ?? shards.ownerOf(slot);
    if (shard === shards.number && shards.committed === null) return false;
    if (shard === shards.number) return this.#sendOn(call, shard, this.gate);
    const remote = shards.remote(shard);
    const link = remote.link();
    if (remote.hasOutage && (slot !== NO_SLOT || request.type === 'covering')) {
      this.#node.clock.schedule(0, () => this.#refuse(call, `shard ${shard} has no leader that this member can reach`));
      return true;
    }
    if (!link) return false;
    let known = this.#streams.get(shard);
    if (known?.link !== link) {
      known?.stream.close();
      this.#streams.set(shard, (known = { link, stream: link.openStream() }));
    }
    this.#count(call);
    return this.#sendOn(call, shard, known.stream);
  }

  #answer(call: Call, reply: Reply): true {
    this.#node.clock.schedule(0, () => this.#end(call, { type: 'replied', reply }));
    return true;
  }

  #sendOn(call: Call, shard: number, stream: Stream): true {
    const reply = this.#rules.sending?.(call.request, shard, stream);
    if (reply) return this.#answer(call, reply);
    // The member's own shard counts the request itself.
    if (stream === this.gate) this.#uncount(call);
    this.#open += call.run?.count ?? 1;
    this.#lastStream = stream;
    const sentAtMs = call.heldAtMs === null ? 0 : this.#node.clock.monotonicMs();
    stream.send(call.request, this.#round, (outcome, part) => this.#onOutcome(partOf(call, part), outcome, sentAtMs));
    return true;
  }

  #onOutcome(call: Call, outcome: ShardOutcome, sentAtMs: number): void {
    const { run } = call;
    if (run && outcome.type === 'unknown' && run.writes < run.count) {
      for (const single of run.singles()) this.#onOutcome(partOf(call, single), single.writes > 0 ? outcome : DEFERRED, sentAtMs);
      return;
    }
    this.#open -= run?.count ?? 1;
    if (outcome.type !== 'deferred') {
      const isTracked = outcome.type !== 'refused' && this.#held.length > 0;
      if (isTracked) for (const { request, number } of singlesOf(call)) this.#newestDone.set(slotOfRequest(request), number);
      this.#end(call, outcome);
    } else if (this.#isClosed) this.#refuse(call, 'the client is gone');
    else if (this.#ending && isBlocking(call.request)) this.#end(call, { type: 'replied', reply: this.#ending });
    else {
      if (outcome.repeated) call.request = { type: 'read', command: outcome.repeated };
      if (isBlocking(call.request)) this.#keepTimeout(call, sentAtMs);
      call.isDeferred = true;
      this.#hold(call);
    }
    if (this.#open === 0 && this.#held.length > 0 && !this.#held.some(({ isDeferred }) => isDeferred)) this.#resume();
  }

  /** A blocked command may have waited for long, and its timeout would start again on the next shard. */
  #keepTimeout(call: Call, sentAtMs: number): void {
    const { clock } = this.#node;
    const [waitMs, nowMs] = [waitMsOf(call.request), clock.monotonicMs()];
    if (nowMs - sentAtMs >= HOLD_MS) call.heldAtMs = null;
    if (waitMs === 0 || this.#cancelTimeout) return;
    const leftMs = Math.min(Math.max(0, call.startedAtMs + waitMs - nowMs), DELAY_MS_MAX);
    this.#cancelTimeout = clock.schedule(leftMs, () => this.stopWaiting('timeout'));
  }

  #hold(call: Call): void {
    const { clock } = this.#node;
    call.heldAtMs ??= clock.monotonicMs();
    this.#count(call);
    for (const single of singlesOf(call))
      this.#held.splice(this.#held.findLastIndex(({ number }) => number < single.number) + 1, 0, single);
    this.#resumeSoon();
  }

  #resumeSoon(): void {
    if (this.#willResume || this.#held.length === 0) return;
    this.#willResume = true;
    this.#node.clock.schedule(HOLD_CHECK_MS, () => {
      this.#willResume = false;
      this.#resume();
    });
  }

  /** Sends the held requests if possible, and rejects those that were held for too long. */
  #resume(): void {
    const shards = this.#node.shards();
    const failed: (readonly [Call, string])[] = [];
    const maySend = this.#open === 0;
    if (maySend) [this.#round, this.#routesVersion] = [this.#round + 1, shards?.routesVersion ?? null];
    const nowMs = this.#node.clock.monotonicMs();
    this.#held = this.#held.filter((call) => {
      const slot = slotOfRequest(call.request);
      const isOvertaken = slot !== NO_SLOT && (this.#newestDone.get(slot) ?? 0) > call.number;
      const problem = isOvertaken ? 'a later command of this connection was executed first' : problemOf(call, this.#node, nowMs);
      if (problem !== null) failed.push([call, problem]);
      return problem === null && !(maySend && this.#start(call, shards));
    });
    if (maySend) this.#newestDone.clear();
    for (const [call, problem] of failed) this.#refuse(call, problem);
    this.#resumeSoon();
  }

  #count(call: Call): void {
    if (call.bytes > 0) return;
    call.bytes = requestBytes(call.request);
    this.#node.admission.enterRouted(call.bytes, call.run?.count);
  }

  #uncount(call: Call): void {
    if (call.bytes > 0) this.#node.admission.leaveRouted(call.bytes, call.run?.count);
    call.bytes = 0;
  }

  #refuse(call: Call, message: string): void {
    this.#end(call, { type: 'refused', code: 'LOADING', message });
  }

  #end(call: Call, outcome: Outcome): void {
    this.#uncount(call);
    this.#cancelTimeout?.();
    this.#cancelTimeout = null;
    call.done(outcome, call.run);
  }
}

function partOf(call: Call, part: Run | undefined): Call {
  const { request, done, shard, startedAtMs, heldAtMs, isDeferred } = call;
  if (!part || part === call.run || (request.type !== 'run' && request.type !== 'read-run')) return call;
  const number = call.number + part.first.index - request.run.first.index;
  const bytes = call.bytes > 0 ? part.bytes : 0;
  return { number, request: { ...request, run: part }, run: part, done, shard, startedAtMs, heldAtMs, isDeferred, bytes };
}

function singlesOf(call: Call): readonly Call[] {
  return call.run?.singles().map((single) => partOf(call, single)) ?? [call];
}

function byOwner(run: Run, shards: ShardPart): readonly Run[] {
  if (run.count === 1) return [run];
  const groups = new Map<number, RunCommand[]>();
  for (const command of run.commands) {
    const owner = shards.ownerOf(slotAt(command.position));
    const group = groups.get(owner);
    if (group) group.push(command);
    else groups.set(owner, [command]);
  }
  return Array.from(groups.values(), (commands) => new Run(run.source, commands));
}

/** Why a held request is rejected now; null if it may wait longer. */
function problemOf({ request, shard, heldAtMs, isDeferred }: Call, node: LocalNode, nowMs: number): string | null {
  const shards = node.shards();
  const heldMs = nowMs - (heldAtMs ?? nowMs);
  const slot = slotOfRequest(request);
  const owner = shard ?? (slot === SEVERAL_SLOTS ? undefined : shards?.ownerOf(slot));
  const isDown = shards !== null && owner !== undefined && owner !== shards.number && shards.remote(owner).isDown;
  // A shard that misses a message disconnects its subscribers (rule S36), so the publisher needn't wait.
  if (isDown && (heldMs >= HOLD_MS || request.type === 'channels')) return `no member of shard ${owner} can be reached`;
  if (heldMs < (isDeferred ? MOVING_HOLD_MS : HOLD_MS)) return null;
  return shards ? `shard ${owner ?? 0} did not accept the command in time` : node.unavailableReason();
}

function requestBytes(request: ShardRequest): number {
  if (request.type === 'run' || request.type === 'read-run') return request.run.bytes;
  if (request.type === 'read' || request.type === 'covering') return operationBytes(request.command);
  if (request.type === 'channels' && 'message' in request.call)
    return request.call.channel.length + request.call.message.length + 64;
  const isOperation = request.type === 'command' || request.type === 'transaction' || request.type === 'read-after-write';
  return isOperation ? operationBytes(request) : 64;
}
