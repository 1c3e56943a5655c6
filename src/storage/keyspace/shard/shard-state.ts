/** What a shard knows about the slots and the other shards (rule S25). It is part of the replicated state, and immutable. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { joinRanges, otherSlots, rangeAround, SlotMap, slotsText, slotsWithout } from '../../../base/slots.ts';
import type { SlotClaim, SlotRange } from '../../../base/slots.ts';

export interface Directory {
  readonly id: string;
  /** `isLeaving`: the shard is being removed, so it must give up the content of objects (rule S26). */
  readonly shards: readonly {
    readonly number: number;
    readonly members: readonly string[];
    readonly isLeaving?: true | undefined;
  }[];
}

/** A move as its source sees it. The target's log decides who owns the slots in `epoch`. */
export interface Outgoing {
  readonly target: number;
  readonly slots: readonly SlotRange[];
  readonly epoch: number;
  /** `cancelling` is sealed, too. */
  readonly phase: 'copying' | 'throttled' | 'sealed' | 'cancelling';
}

/** One attempt to copy slots, as the target sees it. */
export interface Incoming {
  readonly source: number;
  readonly slots: readonly SlotRange[];
  readonly epoch: number;
  /** Chosen at random for the attempt, so that a former leader of the source can't add keys. */
  readonly token: string;
  /** Number of chunks that have arrived. */
  readonly chunks: number;
  /** Log time of the last chunk. */
  readonly activeAtMs: number;
}

interface Fields {
  readonly number: number;
  readonly directory: Directory;
  readonly map: SlotMap;
  readonly outgoing: Outgoing | null;
  readonly incoming: Incoming | null;
}

export class ShardState implements Fields {
  readonly number: number;
  readonly directory: Directory;
  readonly map: SlotMap;
  readonly outgoing: Outgoing | null;
  readonly incoming: Incoming | null;
  readonly owned: readonly SlotRange[];
  /** The owned slots that aren't sealed. It stays the same object until they change. */
  readonly served: readonly SlotRange[];
  /** False if this shard is the only one, so that commands may use several slots. */
  readonly isSharded: boolean;

  constructor({ number, directory, map, outgoing, incoming }: Fields, before?: ShardState) {
    this.number = number;
    this.directory = directory;
    this.map = map;
    this.outgoing = outgoing;
    this.incoming = incoming;
    this.owned = before?.map === map ? before.owned : map.rangesOf(number);
    const isSealed = outgoing?.phase === 'sealed' || outgoing?.phase === 'cancelling';
    const served = isSealed ? slotsWithout(this.owned, outgoing.slots) : this.owned;
    this.served = before && slotsText(before.served) === slotsText(served) ? before.served : served;
    this.isSharded = directory.shards.length > 1 || outgoing !== null || otherSlots(this.owned).length > 0;
  }

  /** For a shard that is restored or starts empty. It can't reach the others until it gets the next directory. */
  static restored(number: number, id: string, claims: readonly SlotClaim[]): ShardState {
    const numbers = [...new Set([0, number, ...claims.map(({ shard }) => shard)])].sort((left, right) => left - right);
    const directory = { id, shards: numbers.map((each) => ({ number: each, members: [] })) };
    return new ShardState({ number, directory, map: SlotMap.initial.merge(claims), outgoing: null, incoming: null });
  }

  serves(slot: number): boolean {
    return rangeAround(this.served, slot) !== null;
  }

  /** The shards that may get new content of objects. */
  get openShards(): readonly number[] {
    return this.directory.shards.filter(({ isLeaving }) => isLeaving !== true).map(({ number }) => number);
  }

  /** Slots whose keys are left over from a move. */
  get abandoned(): readonly SlotRange[] {
    return otherSlots([...this.owned, ...(this.incoming?.slots ?? [])]);
  }

  /** Whether somebody is known to own these slots in this epoch or a later one. */
  isDecided({ slots, epoch }: Pick<Outgoing, 'slots' | 'epoch'>): boolean {
    return this.claimsFor(slots).some((claim) => claim.epoch >= epoch);
  }

  claimsFor(slots: readonly SlotRange[]): readonly SlotClaim[] {
    return joinRanges(slots).flatMap((range) => this.map.claimsIn(range));
  }

  with(changes: Partial<Fields>): ShardState {
    const { number, directory, map, outgoing, incoming } = this;
    return new ShardState({ number, directory, map, outgoing, incoming, ...changes }, this);
  }

  /** Adds claims, and ends the moves that they decide. */
  withClaims(claims: readonly SlotClaim[]): ShardState {
    const next = this.with({ map: this.map.merge(claims) });
    const { outgoing, incoming } = next;
    return next.with({
      outgoing: outgoing && next.isDecided(outgoing) ? null : outgoing,
      incoming: incoming && next.isDecided(incoming) ? null : incoming,
    });
  }

  toText(): string {
    const { number, directory, map, outgoing, incoming } = this;
    return JSON.stringify({ number, directory, claims: map.claims, outgoing, incoming });
  }

  /** @throws MalformedBytesError */
  static fromText(text: string): ShardState {
    try {
      const { claims, ...fields } = JSON.parse(text) as Omit<Fields, 'map'> & { readonly claims: readonly SlotClaim[] };
      return new ShardState({ ...fields, map: SlotMap.initial.merge(claims) });
    } catch (error) {
      if (!(error instanceof SyntaxError) && !(error instanceof TypeError)) throw error;
      throw new MalformedBytesError('the data contains an invalid description of its shard');
    }
  }
}
