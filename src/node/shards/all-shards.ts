/**
 * Commands of plain clients that concern every shard. They are not atomic: each shard runs them at its own time. But those that cover keys
 * reach each slot exactly once, even while slots move.
 */
import { optionAt, textOf } from '../../keyspace/arguments.ts';
import type { Command } from '../../keyspace/command.ts';
import { parseCursor } from '../../keyspace/commands/scan-options.ts';
import { positionOfSlot, slotAt, slotOf } from '../../keyspace/key.ts';
import { coversAllKeys } from '../../keyspace/shard/refusals.ts';
import { assert, present } from '../../shared/assert.ts';
import { asBuffer } from '../../shared/bytes.ts';
import { arrayReply, bulkReply, integerReply, NULL } from '../../shared/reply.ts';
import type { Reply } from '../../shared/reply.ts';
import { countSlots, otherSlots, rangeAround, SLOTS } from '../../shared/slots.ts';
import type { SlotRange } from '../../shared/slots.ts';
import type { Outcome, Write } from '../clients/command-service.ts';
import { HOLD_CHECK_MS } from '../limits.ts';
import type { Dispatcher } from './dispatcher.ts';
import { MOVING_HOLD_MS } from './limits.ts';
import type { ShardRequest } from './requests.ts';
import type { ShardPart } from './shard-part.ts';
import type { ShardTarget } from './target.ts';

/** Whether the operation has to run on every shard. */
export function concernsAllShards(operation: Write): boolean {
  if (operation.type !== 'command') return operation.type === 'notify-events';
  const { name } = operation.definition;
  if (name !== 'script' && name !== 'function') return coversAllKeys(operation);
  return operation.action.type === 'write' || optionAt(operation.arguments, 1) === 'EXISTS';
}

interface Covered {
  readonly slots: readonly SlotRange[];
  readonly reply: Reply;
}

export class AllShards {
  readonly #target: ShardTarget;
  readonly #dispatcher: Dispatcher;

  constructor(target: ShardTarget, dispatcher: Dispatcher) {
    this.#target = target;
    this.#dispatcher = dispatcher;
  }

  async run(operation: Write, shards: ShardPart): Promise<Outcome> {
    const isWrite = operation.type !== 'command' || operation.action.type === 'write';
    if (operation.type === 'command' && coversAllKeys(operation)) return this.#cover(operation, shards, isWrite);
    const request: ShardRequest = operation.type === 'command' && !isWrite ? { type: 'read', command: operation } : operation;
    const replies = await this.#ask(request, shards.numbers, isWrite);
    if ('type' in replies) return replies;
    // A script exists if every shard has it.
    const merge = (left: Reply, right: Reply): Reply =>
      arrayReply(itemsOf(left).map((item, at) => (countOf(item) === 0 ? item : (itemsOf(right)[at] ?? item))));
    return { type: 'replied', reply: errorIn(replies) ?? replies.reduce(isWrite ? (first) => first : merge) };
  }

  /** Repeats the command until the slots that the shards have covered fit together. */
  async #cover(command: Command, shards: ShardPart, isWrite: boolean): Promise<Outcome> {
    const { clock } = this.#target;
    const deadlineMs = clock.monotonicMs() + MOVING_HOLD_MS;
    const cursor = command.definition.name === 'scan' ? parseCursor(present(command.arguments[1], 'SCAN has a cursor')) : null;
    const first = Math.min(slotAt(cursor ?? 0), SLOTS - 1);
    for (let hasRun = false; clock.monotonicMs() < deadlineMs; hasRun = true) {
      const replies = await this.#ask(
        { type: 'covering', command },
        cursor === null ? shards.owners : [shards.ownerOf(first)],
        isWrite,
      );
      if ('type' in replies) return isWrite && hasRun ? partly(replies) : replies;
      const parts = replies.map(coveredOf);
      const slots = parts.flatMap((part) => part.slots);
      const range = cursor === null ? null : rangeAround(slots, first);
      const isComplete = range !== null || (countSlots(slots) === SLOTS && otherSlots(slots).length === 0);
      const own = parts.map(({ reply }) => reply);
      if (isComplete) return { type: 'replied', reply: errorIn(own) ?? merged(command, own, range, shards) };
      await new Promise<void>((resolve) => clock.schedule(HOLD_CHECK_MS, resolve));
    }
    const refusal = { type: 'refused', code: 'LOADING', message: 'some slots have no owner at the moment' } as const;
    return isWrite ? partly(refusal) : refusal;
  }

  /** The replies, or the outcome for the client if one is missing. */
  async #ask(request: ShardRequest, numbers: readonly number[], isWrite: boolean): Promise<readonly Reply[] | Outcome> {
    const outcomes = await Promise.all(
      numbers.map((shard) => new Promise<Outcome>((resolve) => this.#dispatcher.send(request, resolve, shard))),
    );
    const failure = outcomes.find(({ type }) => type !== 'replied');
    if (!failure) return outcomes.flatMap((outcome) => (outcome.type === 'replied' ? [outcome.reply] : []));
    return isWrite && outcomes.some(({ type }) => type !== 'refused') ? partly(failure) : failure;
  }
}

function partly(failure: Outcome): Outcome {
  return failure.type === 'refused'
    ? { type: 'unknown', message: `not all shards ran the command: ${failure.message}` }
    : failure;
}

function coveredOf(covering: Reply): Covered {
  const [slots, reply] = itemsOf(covering);
  assert(slots?.type === 'bulk' && reply !== undefined, 'a covering request returns the slots and a reply');
  return { slots: JSON.parse(textOf(asBuffer(slots.bytes))) as readonly SlotRange[], reply };
}

/** @param range for SCAN: the slots of the shard around the cursor */
function merged({ definition }: Command, replies: readonly Reply[], range: SlotRange | null, shards: ShardPart): Reply {
  const [first = NULL] = replies;
  if (range) return scanWithin(first, range);
  if (definition.name === 'dbsize') return integerReply(replies.reduce((sum, reply) => sum + countOf(reply), 0));
  if (definition.name === 'keys') return arrayReply(replies.flatMap(itemsOf));
  const keys = replies.filter(({ type }) => type === 'bulk');
  return keys.length > 0 ? (keys[shards.random.below(keys.length)] ?? first) : first;
}

/** A shard skips the slots of others. For a plain client, the scan continues with them instead. */
function scanWithin(reply: Reply, { last }: SlotRange): Reply {
  const [cursor, keys = NULL] = itemsOf(reply);
  const next = cursor?.type === 'bulk' ? Number(textOf(asBuffer(cursor.bytes))) : 0;
  if (last === SLOTS - 1 || (next > 0 && slotAt(next) <= last)) return reply;
  const within = itemsOf(keys).filter((key) => key.type === 'bulk' && slotOf(asBuffer(key.bytes)) <= last);
  return arrayReply([bulkReply(String(positionOfSlot(last + 1))), arrayReply(within)]);
}

function errorIn(replies: readonly Reply[]): Reply | undefined {
  return replies.find(({ type }) => type === 'error');
}

function itemsOf(reply: Reply): readonly Reply[] {
  return reply.type === 'array' ? reply.items : [];
}

export function countOf(reply: Reply): number {
  return reply.type === 'integer' ? Number(reply.value) : 0;
}
