/** The ranges of sorted-set commands: by index, by score, or by member. */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import type { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import { indexAt, parseFloat64, rangeOf } from './collections.ts';

const NOT_SCORES = errorReply('ERR min or max is not a float');
const NOT_MEMBERS = errorReply('ERR min or max not valid string range item');

const OPENING_PARENTHESIS = 0x28;
const OPENING_BRACKET = 0x5b;

/** Members from rank `start` up to, but not including, rank `end`. */
export interface RankRange {
  readonly start: number;
  readonly end: number;
}

export type FindRange = (set: SortedSetValue) => RankRange;

export type RangeKind = 'index' | 'score' | 'member';

/** The lower and upper limits at these positions, or the error to reply. */
export function parseRange(kind: RangeKind, command: CommandArguments, lowAt: number, highAt: number): FindRange | Reply {
  const [low, high] = [argumentAt(command, lowAt), argumentAt(command, highAt)];
  if (kind === 'score') return scoreRange(low, high);
  if (kind === 'member') return memberRange(low, high);
  const [first, last] = [indexAt(command, lowAt), indexAt(command, highAt)];
  if (typeof first !== 'number') return first;
  if (typeof last !== 'number') return last;
  return (set) => rangeOf(set.size, first, last);
}

function scoreRange(low: Buffer, high: Buffer): FindRange | Reply {
  const [isAboveLow, isBelowHigh] = [low[0] === OPENING_PARENTHESIS, high[0] === OPENING_PARENTHESIS];
  const min = parseFloat64(isAboveLow ? low.subarray(1) : low);
  const max = parseFloat64(isBelowHigh ? high.subarray(1) : high);
  if (min === null || max === null) return NOT_SCORES;
  return (set) =>
    limited(
      isAboveLow ? set.firstRank(({ score }) => score > min) : set.rankAfter(min),
      isBelowHigh ? set.rankAfter(max) : set.firstRank(({ score }) => score > max),
    );
}

/** A limit on members. */
type MemberLimit = { readonly member: Buffer; readonly isInclusive: boolean } | 'lowest' | 'highest';

function memberLimit(bytes: Buffer): MemberLimit | null {
  if (bytes.equals(LOWEST)) return 'lowest';
  if (bytes.equals(HIGHEST)) return 'highest';
  if (bytes[0] !== OPENING_BRACKET && bytes[0] !== OPENING_PARENTHESIS) return null;
  return { member: bytes.subarray(1), isInclusive: bytes[0] === OPENING_BRACKET };
}

const LOWEST = Buffer.from('-');
const HIGHEST = Buffer.from('+');

/** As in Redis, this assumes that all members have the same score. */
function memberRange(low: Buffer, high: Buffer): FindRange | Reply {
  const [min, max] = [memberLimit(low), memberLimit(high)];
  if (!min || !max) return NOT_MEMBERS;
  const rankOf = (set: SortedSetValue, limit: MemberLimit, includesEqual: boolean): number => {
    if (typeof limit === 'string') return limit === 'lowest' ? 0 : set.size;
    return set.firstRank(({ member }) => {
      const order = Buffer.compare(member, limit.member);
      return order > 0 || (order === 0 && includesEqual);
    });
  };
  return (set) =>
    limited(
      rankOf(set, min, typeof min !== 'string' && min.isInclusive),
      rankOf(set, max, typeof max !== 'string' && !max.isInclusive),
    );
}

function limited(start: number, end: number): RankRange {
  return { start, end: Math.max(start, end) };
}
