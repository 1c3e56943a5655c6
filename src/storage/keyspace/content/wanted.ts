/** What a member with damaged pages asks the others for (rule S32). It names positions and keys, which mean the same in any pages. */
import { z } from 'zod';
import { SPACE_NAMES } from '../../../base/space.ts';
import type { SpaceName } from '../../../base/space.ts';
import { intervalOf } from '../../layers/checked-sources.ts';
import { joined } from '../../layers/cut.ts';
import { LAST_ORDER } from '../../layers/layer.ts';
import type { Tree } from '../../pages/tree.ts';
import { MARK_BYTES_MAX, TREE_START, walkTree } from '../../pages/walk.ts';
import type { Gap, Reading } from '../../pages/walk.ts';
import type { RowName } from '../changes/decode.ts';
import { keyHeadOf } from './walk.ts';
import type { ContentGap } from './walk.ts';

const count = z.int().min(0);
const position = count.max(LAST_ORDER);

/** From `first` to `last`, including both. They are the starts of keys, in Base64. `last` is null at the end of the table. */
const rowRange = z.object({ space: z.enum(SPACE_NAMES), table: z.string(), first: z.base64(), last: z.base64().nullable() });
export type RowRange = Readonly<z.output<typeof rowRange>>;

export const wantedSchema = z.object({
  /** The committed entry after which the content is wanted, and the link of the state after it. */
  index: count,
  link: z.object({ term: count, count }),
  /** In every database, because an entry may swap them. */
  positions: z.object({ first: position, last: position }).array(),
  rows: rowRange.array(),
});
export type Wanted = Readonly<z.output<typeof wantedSchema>>;

/** The ranges around some gaps. */
export function rangesAround(gaps: readonly ContentGap[]): Pick<Wanted, 'positions' | 'rows'> {
  const startOf = (key: Buffer): string => key.toString('base64', 0, MARK_BYTES_MAX);
  return {
    positions: joined(gaps.filter(({ part }) => part.kind === 'keys').map(intervalOf)),
    rows: gaps.flatMap(({ part: { table }, from, to }) =>
      table ? [{ space: table.space, table: table.name, first: startOf(from.key), last: to && startOf(to.key) }] : [],
    ),
  };
}

function isAfter({ last }: RowRange, key: Buffer): boolean {
  return last !== null && key.subarray(0, MARK_BYTES_MAX).compare(Buffer.from(last, 'base64')) > 0;
}

export function coversRow(ranges: readonly RowRange[], space: SpaceName, { table, key }: RowName): boolean {
  return ranges.some(
    (range) =>
      range.space === space &&
      range.table === table &&
      key.compare(Buffer.from(range.first, 'base64')) >= 0 &&
      !isAfter(range, key),
  );
}

/** @param onRow gets the head of each row's key, which is valid during the call */
export function* walkRows(
  tree: Tree,
  range: RowRange,
  onRow: (rank: number, head: Buffer) => void,
  gap: (gap: Gap) => void,
): Reading<void> {
  yield* walkTree(
    tree,
    { ...TREE_START, key: Buffer.from(range.first, 'base64') },
    {
      gap,
      record: (place, rank) => {
        if (isAfter(range, keyHeadOf(place))) return false;
        onRow(rank, keyHeadOf(place));
        return true;
      },
    },
  );
}
