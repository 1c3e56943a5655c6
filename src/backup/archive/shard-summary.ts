/**
 * What the archiver of one shard has verified: the times that its archive covers, and which slots the shard had when. It is small, so
 * archivers and restores read the summaries of all shards instead of their logs.
 */
import * as z from 'zod';
import { backupRequest } from '../../api/archiver-calls.ts';
import type { DeepReadonly } from '../../api/schema.ts';
import { joinRanges, slotsWithout } from '../../base/slots.ts';
import type { SlotRange } from '../../base/slots.ts';
import type { ShardState } from '../../storage/keyspace/shard/shard-state.ts';
import { costSchema } from './timeline.ts';

const period = z.object({ fromMs: z.int(), toMs: z.int() });

/** A time in which the shard owned these slots in one epoch, and either served them or had sealed them for a move. */
const holdingSchema = z.object({
  slots: z.array(z.object({ first: z.int(), last: z.int() })),
  epoch: z.int(),
  move: z.object({ target: z.int(), epoch: z.int() }).nullable(),
  fromMs: z.int(),
  /** False if it was first seen in a snapshot, so that it may have begun earlier. */
  isLogged: z.boolean(),
  /** The entry that ended it. `index` is null if that entry is not in the archive. */
  end: z.object({ timeMs: z.int(), index: z.int().nullable() }).nullable(),
});
export type Holding = DeepReadonly<z.output<typeof holdingSchema>>;

/** Of one timeline. */
const historySchema = z.object({
  folder: z.string(),
  /** The last entry that it covers. */
  index: z.int(),
  /** The times that were verified, and that the archive still has. */
  periods: z.array(period),
  holdings: z.array(holdingSchema),
  /** Only for shard 0: when another shard may have had content of objects. */
  content: z.array(z.object({ shard: z.int(), fromMs: z.int(), toMs: z.int().nullable() })),
  /** The time of a backup that was taken before the shard had a directory, and so before it had any data. */
  emptyAtMs: z.int().nullable(),
  /** The last directory. */
  directory: z.object({ id: z.string(), shards: z.array(z.int()) }).nullable(),
});
export type History = DeepReadonly<z.output<typeof historySchema>>;

/** What shard 0 has found out about the content that its objects have in other shards (content-audit.ts). */
const auditSchema = z.object({
  /** The timelines of the other shards at the last audit. */
  folders: z.array(z.string()),
  /** When objects referred to content that the archive of this shard lacks. */
  losses: z.array(z.object({ shard: z.int(), fromMs: z.int(), toMs: z.int().nullable() })),
});
export type Audit = DeepReadonly<z.output<typeof auditSchema>>;

export const summarySchema = z.object({
  number: z.int(),
  clusterId: z.string().regex(/^\w[-.\w]*$/),
  logIntervalMs: z.int(),
  /** Release 0.6.0 keeps no backup unless every shard says that it deletes no files that a hold lists (holds.ts). */
  respectsHolds: z.boolean().optional(),
  /** Oldest first. */
  histories: z.array(historySchema),
  /** Only for shard 0: the times in its archive before the cluster first had several shards. */
  unsharded: z.array(period),
  /** Only for shard 0; absent before release 0.4.0. */
  audit: auditSchema.optional(),
  /** Only for shard 0: the backups that all shards must take. */
  wanted: z.array(backupRequest),
  /** Those of them that this shard has taken. */
  backups: z.array(z.object({ uid: z.string(), timeMs: z.int(), keys: z.int(), bytes: z.int(), ...costSchema.shape })),
});
export type Summary = DeepReadonly<z.output<typeof summarySchema>>;

/** A state of the shard: after a log entry, or in a snapshot. */
export interface Sighting {
  readonly shard: ShardState | null;
  readonly hasObjects: boolean;
  readonly index: number;
  readonly timeMs: number;
  readonly isLogged: boolean;
}

export function emptyHistory(folder: string): History {
  return { folder, index: -1, periods: [], holdings: [], content: [], emptyAtMs: null, directory: null };
}

/** Adds a state that follows all that the history covers. */
export function withSighting(history: History, sighting: Sighting): History {
  const { shard, index, timeMs, isLogged } = sighting;
  const isContinued = isLogged && history.periods.length > 0;
  return {
    ...history,
    index,
    periods: isContinued ? history.periods : [...history.periods, { fromMs: timeMs, toMs: timeMs }],
    holdings: holdingsAfter(history.holdings, sighting),
    content: contentAfter(history.content, sighting),
    emptyAtMs: history.emptyAtMs ?? (shard === null ? timeMs : null),
    directory: shard && { id: shard.directory.id, shards: shard.directory.shards.map(({ number }) => number) },
  };
}

export function commonSlots(left: readonly SlotRange[], right: readonly SlotRange[]): readonly SlotRange[] {
  return slotsWithout(left, slotsWithout(left, right));
}

type Tenure = Pick<Holding, 'slots' | 'epoch' | 'move'>;

const kindOf = ({ epoch, move }: Tenure): string => JSON.stringify([epoch, move?.target, move?.epoch]);

function tenuresOf({ number, map, served, outgoing }: ShardState): readonly Tenure[] {
  const own = map.claims.filter(({ shard }) => shard === number);
  return [...new Set(own.map(({ epoch }) => epoch))].flatMap((epoch) => {
    const slots = joinRanges(own.filter((claim) => claim.epoch === epoch));
    const sealed = {
      slots: slotsWithout(slots, served),
      epoch,
      move: outgoing && { target: outgoing.target, epoch: outgoing.epoch },
    };
    return [{ slots: commonSlots(slots, served), epoch, move: null }, sealed];
  });
}

function holdingsAfter(holdings: readonly Holding[], { shard, index, timeMs, isLogged }: Sighting): readonly Holding[] {
  const tenures = shard === null ? [] : tenuresOf(shard);
  const open = holdings.filter(({ end }) => end === null);
  const slotsLike = (tenure: Tenure, among: readonly Tenure[]): readonly SlotRange[] =>
    among.filter((each) => each.epoch === tenure.epoch && kindOf(each) === kindOf(tenure)).flatMap(({ slots }) => slots);
  const end = { timeMs, index: isLogged ? index : null };
  return [
    ...holdings.filter((holding) => holding.end !== null),
    ...open.flatMap((holding) => {
      const gone = slotsWithout(holding.slots, slotsLike(holding, tenures));
      return [
        { ...holding, slots: gone, end },
        { ...holding, slots: slotsWithout(holding.slots, gone) },
      ];
    }),
    ...tenures.map((tenure) => ({
      ...tenure,
      slots: slotsWithout(tenure.slots, slotsLike(tenure, open)),
      fromMs: timeMs,
      isLogged,
      end: null,
    })),
  ].filter(({ slots }) => slots.length > 0);
}

/** A shard stays in the directory for as long as it has content (rule S26). */
function contentAfter(content: History['content'], { shard, hasObjects, timeMs }: Sighting): History['content'] {
  const listed = shard?.number === 0 && hasObjects ? shard.directory.shards.map(({ number }) => number) : [];
  const added = listed.filter((number) => number > 0 && !content.some((each) => each.shard === number && each.toMs === null));
  return [
    ...content.map((each) => (each.toMs === null && !listed.includes(each.shard) ? { ...each, toMs: timeMs } : each)),
    ...added.map((number) => ({ shard: number, fromMs: timeMs, toMs: null })),
  ];
}
