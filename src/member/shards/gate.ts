/**
 * Where requests enter their shard, from a client of this member or from a member of another shard. The gate lets them in only if the shard
 * is known to serve their slot. The state machine checks that again, because the slot may be sealed before they are applied (rule S25).
 */
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { isNotServed, NO_SLOT } from '../../storage/keyspace/shard/refusals.ts';
import { arrayReply, bulkReply, integerReply, OK } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { ALL_SLOTS, otherSlots, slotsWithout } from '../../base/slots.ts';
import type { SlotRange } from '../../base/slots.ts';
import { encodeResults } from '../channels/channel-call.ts';
import type { Arrival, Executed, Outcome, ShardService } from '../calls/command-service.ts';
import { NOT_OPEN } from '../calls/outcome-reply.ts';
import { DEFERRED, runOf, slotOfRequest } from './requests.ts';
import type { ShardCallback, ShardRequest, Stream } from './requests.ts';
import type { LocalNode } from './local-node.ts';
import { slotAt } from '../../storage/keyspace/keys/key.ts';

export class Gate implements Stream {
  readonly #node: LocalNode;
  readonly #service: ShardService;
  #deferredRound = -1;
  #wait: { readonly cancel: () => void; readonly done: ShardCallback } | null = null;

  constructor(node: LocalNode, service: ShardService) {
    this.#node = node;
    this.#service = service;
  }

  send(request: ShardRequest, round: number, done: ShardCallback): void {
    if (round === this.#deferredRound || !this.#admits(request)) this.defer(round, done);
    else this.#execute(request, this.#unlessMoved(request, done));
  }

  /** See `ShardService.executeNow`. */
  executeNow(request: Arrival, round: number, done: ShardCallback): Executed | null {
    if (round === this.#deferredRound || !this.#admits(request)) return null;
    return this.#service.executeNow(request, this.#unlessMoved(request, done));
  }

  #unlessMoved(request: ShardRequest, done: ShardCallback): ShardCallback {
    return (outcome, part) => {
      if (outcome.type !== 'replied' || !isNotServed(outcome.reply)) done(outcome, part);
      else done({ type: 'deferred', repeated: this.repeatedOf(request) }, part);
    };
  }

  defer(round: number, done: ShardCallback): void {
    this.#deferredRound = round;
    this.#node.clock.schedule(0, () => done(DEFERRED));
  }

  repeatedOf(request: ShardRequest): Command | undefined {
    return request.type === 'read' ? this.#node.shards()?.repeatedOf(request.command) : undefined;
  }

  stopWaiting(reply: 'timeout' | 'error'): void {
    this.#service.stopWaiting(reply);
  }

  close(): void {
    this.#wait?.cancel();
    this.#service.close();
  }

  #admits(request: ShardRequest): boolean {
    const shards = this.#node.shards();
    // Without open data, the service holds the request, and reports the reason.
    if (!shards) return request.type !== 'shard' && request.type !== 'covering';
    if (request.type === 'shard') return shards.isLeader;
    if (!shards.isSharded) return true;
    const run = runOf(request);
    if (run) return run.commands.every(({ position, definition }) => shards.admits(slotAt(position), definition.isWrite));
    const slot = slotOfRequest(request);
    return slot === NO_SLOT || shards.admits(slot, request.type === 'command' || request.type === 'transaction');
  }

  #execute(request: ShardRequest, done: ShardCallback): void {
    const service = this.#service;
    switch (request.type) {
      case 'read':
        service.read(request.command, done, request.replyBytesMax);
        break;
      case 'read-run':
        service.read(request.run, done, request.replyBytesMax);
        break;
      case 'last-touches':
        service.lastTouches(request.keys, done);
        break;
      case 'covering':
        this.#cover(request.command, done);
        break;
      case 'replicas':
        this.#waitForReplicas(request.count, request.timeoutMs, done);
        break;
      case 'channels':
        if (!service.callChannels(request.call, (result) => done(replied(bulkReply(encodeResults([result]))))))
          this.#node.clock.schedule(0, () => done(replied(NOT_OPEN)));
        break;
      case 'describe':
        this.#node.clock.schedule(0, () => done(replied(OK)));
        break;
      case 'shard':
        this.#node.shards()?.commit(request, done);
        break;
      default:
        service.write(request, done);
    }
  }

  /** A client waits only once at a time, so it has given up on an earlier WAIT. */
  #waitForReplicas(count: number, timeoutMs: number, done: ShardCallback): void {
    const earlier = this.#wait;
    earlier?.cancel();
    if (earlier) this.#node.clock.schedule(0, () => earlier.done(replied(integerReply(0))));
    const cancel = this.#service.waitForReplicas(count, timeoutMs, (held) => {
      this.#wait = null;
      done(replied(integerReply(held)));
    });
    this.#wait = { cancel, done };
  }

  /** The command covered the slots that this member served both before it began and after it was applied here. */
  #cover(command: Command, done: ShardCallback): void {
    const served = (): readonly SlotRange[] => this.#node.shards()?.state?.served ?? [ALL_SLOTS];
    const before = served();
    const finish = (outcome: Outcome, slots: readonly SlotRange[]): void =>
      done(outcome.type === 'replied' ? replied(arrayReply([bulkReply(JSON.stringify(slots)), outcome.reply])) : outcome);
    const awaitApplied = (outcome: Outcome): void => {
      const stayed = (): readonly SlotRange[] => slotsWithout(before, otherSlots(served()));
      if (outcome.type === 'replied')
        this.#service.lastTouches([], ({ type }) => finish(outcome, type === 'replied' ? stayed() : []));
      else done(outcome);
    };
    if (command.action.type === 'write') this.#service.write(command, awaitApplied);
    // A read is answered from the state as it is at this moment.
    else this.#service.read(command, (outcome) => finish(outcome, served()));
  }
}

function replied(reply: Reply): Outcome {
  return { type: 'replied', reply };
}
