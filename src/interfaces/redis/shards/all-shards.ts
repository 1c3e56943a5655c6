/**
 * Commands of plain clients that concern every shard. They are not atomic: each shard runs them at its own time. But even while slots
 * move, a read covers each slot exactly once, and a flush at least once.
 */
import { optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { Command } from '../../../storage/keyspace/commands/command.ts';
import { commandTable } from '../command-table.ts';
import { parseCursor } from '../commands/scan-options.ts';
import { positionOfSlot, slotAt, slotOf } from '../../../storage/keyspace/keys/key.ts';
import type { TransactionOperation } from '../../../storage/keyspace/commands/operation.ts';
import { commandRefusal, coversAllKeys, SEVERAL_SLOTS, slotOfOperation } from '../../../storage/keyspace/shard/refusals.ts';
import { assert, present } from '../../../base/assert.ts';
import { asBuffer } from '../../../base/bytes.ts';
import { arrayReply, bulkReply, integerReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { ALL_SLOTS, countSlots, otherSlots, rangeAround, SLOTS, slotsWithout } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import type { Outcome, Write } from '../../../member/calls/command-service.ts';
import { HOLD_CHECK_MS } from '../../../member/settings/limits.ts';
import type { Dispatcher } from '../../../member/shards/dispatcher.ts';
import { MOVING_HOLD_MS } from '../../../member/shards/limits.ts';
import type { ShardRequest } from '../../../member/shards/requests.ts';
import type { ShardPart } from '../../../member/shards/shard-part.ts';
import type { LocalNode } from '../../../member/shards/local-node.ts';
import { materialize } from '../../../base/reply.ts';

/** Whether the operation has to run on every shard. */
export function concernsAllShards(operation: Write): boolean {
  if (operation.type !== 'command') return operation.type !== 'transaction';
  if (operation.keys.length > 0) return false;
  const { name } = operation.definition;
  if (name !== 'script' && name !== 'function') return coversAllKeys(operation);
  return operation.action.type === 'write' || optionAt(operation.arguments, 1) === 'EXISTS';
}

/** Whether a plain client gets an error for this with several shards. The state machine counts what scripts do. */
export function needsOneShard(operation: Command | TransactionOperation): boolean {
  if (slotOfOperation(operation) === SEVERAL_SLOTS) return true;
  if (operation.type === 'command') return commandRefusal(operation) !== null;
  return operation.commands.some((command) => concernsAllShards(command) || commandRefusal(command) !== null);
}

interface Covered {
  readonly slots: readonly SlotRange[];
  readonly reply: Reply;
}

const NO_OWNER: Outcome = { type: 'refused', code: 'LOADING', message: 'some slots have no owner at the moment' };
/** A cheap read, to find out which slots a shard serves. */
const PROBE = Command.arrived(present(commandTable.get('randomkey'), 'a command'), [Buffer.from('randomkey')]);

/** Runs one command. */
export class AllShards {
  readonly #node: LocalNode;
  readonly #dispatcher: Dispatcher;
  readonly #deadlineMs: number;

  constructor(node: LocalNode, dispatcher: Dispatcher) {
    this.#node = node;
    this.#dispatcher = dispatcher;
    this.#deadlineMs = node.clock.monotonicMs() + MOVING_HOLD_MS;
  }

  /** @param except a shard on which a command for scripts or settings has already run */
  async run(operation: Write, shards: ShardPart, except: number | null = null): Promise<Outcome> {
    const isWrite = operation.type !== 'command' || operation.action.type === 'write';
    if (operation.type === 'command' && coversAllKeys(operation))
      return isWrite ? this.#flush(operation, shards) : this.#read(operation, shards);
    const request: ShardRequest = operation.type === 'command' && !isWrite ? { type: 'read', command: operation } : operation;
    const replies = await this.#ask(
      request,
      shards.numbers.filter((shard) => shard !== except),
      isWrite,
    );
    if ('type' in replies) return replies;
    // A script exists if every shard has it.
    const merge = (left: Reply, right: Reply): Reply =>
      arrayReply(itemsOf(left).map((item, at) => (countOf(item) === 0 ? item : (itemsOf(right)[at] ?? item))));
    return {
      type: 'replied',
      reply: errorIn(replies) ?? (isWrite || replies.length === 0 ? (replies[0] ?? OK) : replies.reduce(merge)),
    };
  }

  /** Repeats the command until the slots that the shards have covered fit together. */
  async #read(command: Command, shards: ShardPart): Promise<Outcome> {
    const cursor = command.definition.name === 'scan' ? parseCursor(present(command.arguments[1], 'SCAN has a cursor')) : null;
    const first = Math.min(slotAt(cursor ?? 0), SLOTS - 1);
    do {
      const replies = await this.#ask(
        { type: 'covering', command },
        cursor === null ? shards.owners : [shards.ownerOf(first)],
        false,
      );
      if ('type' in replies) return replies;
      const slots = slotsIn(replies);
      const range = cursor === null ? null : rangeAround(slots, first);
      const isComplete = range !== null || (countSlots(slots) === SLOTS && otherSlots(slots).length === 0);
      const own = replies.map((reply) => coveredOf(reply).reply);
      if (isComplete) return { type: 'replied', reply: errorIn(own) ?? merged(command, own, range, shards) };
    } while (await this.#pause());
    return NO_OWNER;
  }

  /** A shard flushes again only if it serves slots that were moving the first time. */
  async #flush(command: Command, shards: ShardPart): Promise<Outcome> {
    let missing: readonly SlotRange[] = [ALL_SLOTS];
    for (let hasRun = false; missing.length > 0; hasRun = true) {
      const owners = hasRun ? await this.#awaitOwners(missing, shards) : shards.owners;
      const replies = 'type' in owners ? owners : await this.#ask({ type: 'covering', command }, owners, true);
      if ('type' in replies) return hasRun ? partly(replies) : replies;
      missing = slotsWithout(missing, slotsIn(replies));
    }
    return { type: 'replied', reply: OK };
  }

  /** The shards that serve these slots, once all of them are served. */
  async #awaitOwners(slots: readonly SlotRange[], shards: ShardPart): Promise<readonly number[] | Outcome> {
    while (await this.#pause()) {
      const owners = [...new Set(slots.flatMap((range) => shards.map.claimsIn(range)).map(({ shard }) => shard))];
      const replies = await this.#ask({ type: 'covering', command: PROBE }, owners, false);
      if ('type' in replies) return replies;
      if (slotsWithout(slots, slotsIn(replies)).length === 0) return owners;
    }
    return NO_OWNER;
  }

  /** False if it is too late for another attempt. */
  async #pause(): Promise<boolean> {
    const { clock } = this.#node;
    await new Promise<void>((resolve) => clock.schedule(HOLD_CHECK_MS, resolve));
    return clock.monotonicMs() < this.#deadlineMs;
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

function slotsIn(replies: readonly Reply[]): readonly SlotRange[] {
  return replies.flatMap((reply) => coveredOf(reply).slots);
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
  const whole = materialize(reply);
  return whole.type === 'array' ? whole.items : [];
}

export function countOf(reply: Reply): number {
  return reply.type === 'integer' ? Number(reply.value) : 0;
}
