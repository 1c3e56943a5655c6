/**
 * Finds what a standby must have before it gets an entry (rule S28). Each need names something that the primary had committed before this
 * entry, so entries never wait for each other in a circle.
 */
import type { Dependencies, ShardEvent } from '../../api/site-calls.ts';
import { countSlots, SlotMap, slotsWithout } from '../../base/slots.ts';
import type { SlotClaim, SlotRange } from '../../base/slots.ts';
import type { WatchedRow } from '../../base/space.ts';
import type { EntryEffects } from '../../member/snapshots/entry-notes.ts';
import { shardKey } from '../../interfaces/s3/objects/records.ts';
import type { Blob, Rows } from '../../interfaces/s3/objects/records.ts';
import type { Outgoing, ShardState } from '../../storage/keyspace/shard/shard-state.ts';

class Found implements Dependencies {
  readonly events: ShardEvent[] = [];
  readonly needs: Dependencies['needs'][number][] = [];
  readonly blobs: Blob[] = [];
}

/** Undefined if the entry concerns only its own shard. @param number that shard's, which its state lacks until it has a directory */
export function dependenciesOf({ rows, shardBefore, shard }: EntryEffects, number: number): Dependencies | undefined {
  const found = new Found();
  if (shard && shard !== shardBefore) {
    addMoves(found, shardBefore, shard);
    addClaims(found, shardBefore, shard);
  }
  for (const row of rows) addContent(found, row, number);
  return found.events.length + found.needs.length + found.blobs.length > 0 ? found : undefined;
}

export function isSameEvent(left: ShardEvent, right: ShardEvent): boolean {
  if (left.name !== right.name) return false;
  return !left.slots || !right.slots || countSlots(slotsWithout(left.slots, right.slots)) < countSlots(left.slots);
}

function stepOf(step: 'start' | 'seal' | 'claim', epoch: number, slots: readonly SlotRange[]): ShardEvent {
  return { name: `${step}-${epoch}`, slots: slots.map(({ first, last }) => ({ first, last })) };
}

function isSealed(outgoing: Outgoing | null | undefined): boolean {
  return outgoing?.phase === 'sealed' || outgoing?.phase === 'cancelling';
}

function addMoves(
  { events, needs }: Found,
  before: ShardState | null,
  { number, directory, outgoing, incoming }: ShardState,
): void {
  // Otherwise, a shard could get writes that no time in the status accounts for.
  for (const { number: shard } of directory.shards)
    if (shard !== number && !before?.directory.shards.some((listed) => listed.number === shard)) needs.push({ shard });
  if (outgoing && !before?.outgoing) events.push(stepOf('start', outgoing.epoch, outgoing.slots));
  if (outgoing && isSealed(outgoing) && !isSealed(before?.outgoing)) events.push(stepOf('seal', outgoing.epoch, outgoing.slots));
  if (incoming && incoming.token !== before?.incoming?.token && incoming.source !== number)
    needs.push({ shard: incoming.source, event: stepOf('start', incoming.epoch, incoming.slots) });
}

/** The target takes over after the seal of the source, and nobody learns of a claim before its owner has made it (rule S25). */
function addClaims({ events, needs }: Found, before: ShardState | null, { number, map }: ShardState): void {
  const [known, incoming] = [before?.map ?? SlotMap.initial, before?.incoming];
  const added = map.claims.flatMap((claim): SlotClaim[] =>
    known
      .claimsIn(claim)
      .filter(({ epoch }) => epoch < claim.epoch)
      .map(({ first, last }) => ({ ...claim, first, last })),
  );
  for (const claim of added) {
    const { shard, epoch } = claim;
    if (shard !== number) {
      // A target that refuses a move makes the claim for the source.
      for (const step of ['start', 'claim'] as const) needs.push({ shard, event: stepOf(step, epoch, [claim]) });
      continue;
    }
    events.push(stepOf('claim', epoch, [claim]));
    if (incoming?.epoch === epoch && incoming.source !== number)
      needs.push({ shard: incoming.source, event: stepOf('seal', epoch, [claim]) });
  }
}

/** Content is there before its name, and is dropped after it (rule S26). */
function addContent({ events, needs, blobs }: Found, { table, key, value }: WatchedRow, number: number): void {
  if (value === null) {
    if (table === 'blobs' && number !== 0) needs.push({ shard: 0, event: { name: `drop-${shardKey(number)}${key}` } });
  } else if (table === 'blobs') {
    const [size] = JSON.parse(value) as Rows['blobs'];
    blobs.push({ id: key, size });
    if (number !== 0) events.push({ name: `blob-${key}` });
  } else if (table === 'locations') {
    const [, , shard, copy] = JSON.parse(value) as Rows['locations'];
    if (shard !== 0) needs.push({ shard, event: { name: `blob-${copy}` } });
  } else events.push({ name: `drop-${key}` });
}
