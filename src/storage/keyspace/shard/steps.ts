/**
 * The log entries that change who owns slots (rule S25; docs/how-it-works/shards.md). Each step checks the state in which it is applied,
 * so one that is late or repeated does no harm.
 */
import { ByteReader, MalformedBytesError } from '../../../base/bytes.ts';
import { bulkReply, errorReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { joinRanges, SlotMap, slotsText, slotsWithout } from '../../../base/slots.ts';
import type { SlotClaim, SlotRange } from '../../../base/slots.ts';
import type { Keyspace } from '../keyspace.ts';
import { applyChanges } from './changes.ts';
import { ShardState } from './shard-state.ts';
import type { Directory, Incoming, Outgoing } from './shard-state.ts';
import { keysIn, sweepSlots } from './sweep.ts';

type Move = Pick<Incoming, 'source' | 'slots' | 'epoch'>;

export type ShardStep =
  /** `number`: this shard's. */
  | { readonly type: 'directory'; readonly number: number; readonly directory: Directory; readonly claims: readonly SlotClaim[] }
  /** Deletes some keys of slots that have moved away. It may reply with the position `from` which the next step should continue. */
  | { readonly type: 'sweep'; readonly from?: number }
  // These three are in the log of the source.
  | { readonly type: 'start'; readonly target: number; readonly slots: readonly SlotRange[] }
  | { readonly type: 'phase'; readonly epoch: number; readonly phase: Exclude<Outgoing['phase'], 'copying'> }
  | { readonly type: 'learn'; readonly claims: readonly SlotClaim[] }
  // These four are in the log of the target. The step that decides the move replies with the claims for its slots, as JSON.
  | ({ readonly type: 'begin'; readonly token: string } & Move)
  /** The payload is a chunk of changes. */
  | { readonly type: 'chunk'; readonly token: string; readonly chunks: number }
  /** The payload has the count of recent writes for each slot. */
  | { readonly type: 'take-over'; readonly token: string; readonly chunks: number; readonly timeMs: number }
  | ({ readonly type: 'refuse' } & Move);

/** Another source may replace an attempt that has sent nothing for this long. */
const ATTEMPT_IDLE_MS = 5000;

const INTERRUPTED = errorReply('the target has discarded this attempt');
export const TARGET_FULL = 'the target has no room for the keys';
const UNREADABLE = "the target can't read the keys";
const SWEEPING = errorReply('the target is still deleting the keys of an earlier attempt');

/** Replies with OK, with claims or a position, or with an error if the step had no effect. */
export function applyShardStep(keyspace: Keyspace, step: ShardStep, payload: Buffer): Reply {
  if (step.type === 'directory') return storeDirectory(keyspace, step);
  const { shard } = keyspace;
  if (!shard) return errorReply('the shard has no directory yet');
  switch (step.type) {
    case 'sweep':
      return sweepSlots(keyspace, shard.abandoned, step.from);
    case 'start':
      return start(keyspace, shard, step.target, joinRanges(step.slots));
    case 'phase':
      return enterPhase(keyspace, shard, step.epoch, step.phase);
    case 'learn':
      keyspace.shard = learn(shard, step.claims);
      return OK;
    case 'begin':
      return shard.isDecided(step) ? decision(shard, step) : begin(keyspace, shard, step);
    case 'refuse':
      keyspace.shard = shard.isDecided(step) ? shard : shard.withClaims(claimsOf(step, step.source));
      return decision(keyspace.shard, step);
    case 'chunk':
    case 'take-over': {
      const { incoming } = shard;
      if (incoming?.token !== step.token || incoming.chunks !== step.chunks) return INTERRUPTED;
      if (step.type === 'chunk') return addChunk(keyspace, shard, incoming, payload);
      takeOver(keyspace, incoming, step.timeMs, payload);
      keyspace.shard = shard.withClaims(claimsOf(incoming, shard.number));
      return decision(keyspace.shard, incoming);
    }
  }
}

function storeDirectory(keyspace: Keyspace, { number, directory, claims }: ShardStep & { readonly type: 'directory' }): Reply {
  const shard = keyspace.shard ?? new ShardState({ number, directory, map: SlotMap.initial, outgoing: null, incoming: null });
  if (shard.number !== number) return errorReply(`the data belongs to shard ${shard.number}, not to shard ${number}`);
  if (!keyspace.shard && number > 0 && keyspace.size > 0)
    return errorReply(`shard ${number} is new, but it already has keys; start its members with empty data folders`);

  keyspace.shard = learn(shard, claims).with({ directory });
  return OK;
}

/** A shard gets further slots only by taking them over with their keys. */
function learn(shard: ShardState, claims: readonly SlotClaim[]): ShardState {
  const isCredible = (claim: SlotClaim): boolean =>
    claim.shard !== shard.number || slotsWithout([claim], shard.owned).length === 0;
  return shard.withClaims(claims.filter(isCredible));
}

function start(keyspace: Keyspace, shard: ShardState, target: number, slots: readonly SlotRange[]): Reply {
  if (shard.outgoing) return errorReply(`slots ${slotsText(shard.outgoing.slots)} are still moving`);
  if (target === shard.number || !shard.directory.shards.some(({ number }) => number === target))
    return errorReply(`shard ${target} is not another shard in the directory`);
  const foreign = slotsWithout(slots, shard.owned);
  if (foreign.length > 0) return errorReply(`shard ${shard.number} does not own slots ${slotsText(foreign)}`);
  if (slots.length === 0) return errorReply('a move needs at least one slot');
  const epoch = shard.claimsFor(slots).reduce((highest, claim) => Math.max(highest, claim.epoch), 0) + 1;
  keyspace.shard = shard.with({ outgoing: { target, slots, epoch, phase: 'copying' } });
  return OK;
}

const PHASES: readonly Outgoing['phase'][] = ['copying', 'throttled', 'sealed', 'cancelling'];

function enterPhase(keyspace: Keyspace, shard: ShardState, epoch: number, phase: Outgoing['phase']): Reply {
  const { outgoing } = shard;
  if (outgoing?.epoch !== epoch || PHASES.indexOf(phase) < PHASES.indexOf(outgoing.phase))
    return errorReply('the move has ended or was cancelled');
  // Without a seal, the target can't have taken over, so it needn't be asked.
  const isUndone = phase === 'cancelling' && PHASES.indexOf(outgoing.phase) < PHASES.indexOf('sealed');
  keyspace.shard = isUndone
    ? shard.withClaims(claimsOf(outgoing, shard.number))
    : shard.with({ outgoing: { ...outgoing, phase } });
  return OK;
}

function begin(keyspace: Keyspace, shard: ShardState, { source, slots, epoch, token }: Move & { readonly token: string }): Reply {
  const { incoming, owned, outgoing } = shard;
  if (incoming && incoming.source !== source && keyspace.nowMs - incoming.activeAtMs < ATTEMPT_IDLE_MS)
    return errorReply(`the target is receiving slots from shard ${incoming.source}`);
  // The target may not know yet that these slots have left it.
  if (slotsText(slotsWithout(slots, [...owned, ...(outgoing?.slots ?? [])])) !== slotsText(slots))
    return errorReply('the target has not finished moving these slots away');
  const isEmpty = keysIn(keyspace, slots, 1).length === 0;
  keyspace.shard = shard.with({
    incoming: isEmpty ? { source, slots, epoch, token, chunks: 0, activeAtMs: keyspace.nowMs } : null,
  });
  return isEmpty ? OK : SWEEPING;
}

function addChunk(keyspace: Keyspace, shard: ShardState, incoming: Incoming, payload: Buffer): Reply {
  // If the chunk fails, the attempt is over.
  keyspace.shard = shard.with({ incoming: null });
  if (!keyspace.budget.hasRoom(payload.length)) return errorReply(TARGET_FULL);
  try {
    applyChanges(keyspace, payload, incoming.slots, shard.owned.length === 0);
  } catch (error) {
    if (!(error instanceof MalformedBytesError)) throw error;
    return errorReply(`${UNREADABLE}: ${error.message}`);
  }
  keyspace.shard = shard.with({ incoming: { ...incoming, chunks: incoming.chunks + 1, activeAtMs: keyspace.nowMs } });
  return OK;
}

function takeOver(keyspace: Keyspace, { slots }: Incoming, timeMs: number, payload: Buffer): void {
  // Clients have seen the time of the source, and it must not run backwards for them (rule S13).
  keyspace.advanceTime(timeMs);
  // If the slots were here before, a key that is still watched since then may have changed elsewhere (rule S14).
  keyspace.touchMissing();
  const reader = new ByteReader(payload);
  for (const { first, last } of slots) {
    const counts = Array.from({ length: last - first + 1 }, () => (reader.remaining >= 4 ? reader.uint32() : 0));
    keyspace.setSlotWrites(first, counts);
  }
}

function claimsOf({ slots, epoch }: Pick<Move, 'slots' | 'epoch'>, shard: number): readonly SlotClaim[] {
  return slots.map(({ first, last }) => ({ first, last, shard, epoch }));
}

function decision(shard: ShardState, { slots }: Pick<Move, 'slots'>): Reply {
  return bulkReply(JSON.stringify(shard.claimsFor(slots)));
}
