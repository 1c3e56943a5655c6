/** Lists the objects, versions or uploads of a bucket in byte order, and folds keys with a delimiter into common prefixes. */
import type { Row, SpaceView, TableView } from '../../../base/space.ts';
import { endOf, firstOf, headIn, SEPARATOR, withoutInlineContent } from './records.ts';
import { positionOf } from './versions.ts';

export const LISTED_MAX = 1000;

/** Most heads of objects are shorter. */
const FIRST_BYTES = 2048;

export type Listed = 'objects' | 'versions' | 'uploads';

export interface ListRequest {
  readonly bucket: string;
  readonly prefix: string;
  /** Empty for a flat list. */
  readonly delimiter: string;
  /** The listing starts after this key. For uploads and versions, it consists of the key, the separator and the ID of a row. */
  readonly after: string;
  readonly countMax: number;
}

export interface ListedRow {
  readonly key: string;
  /** The ID of an upload, or the position of a version; empty for objects. */
  readonly id: string;
  /** Long inline content is left out. */
  readonly value: Buffer;
}

export interface ListPage {
  readonly rows: readonly ListedRow[];
  readonly prefixes: readonly string[];
  /** The last row or prefix, if more follow. */
  readonly next: Pick<ListedRow, 'key' | 'id'> | null;
}

/** Needs a few lookups per result, no matter how many keys share a common prefix. */
export function listPage(view: SpaceView, listed: Listed, request: ListRequest): ListPage {
  const { bucket, prefix, delimiter, after, countMax } = request;
  const keyOf = (text: string): Buffer => Buffer.from(bucket + SEPARATOR + text);
  const rowFrom = (from: Buffer) => (listed === 'versions' ? versionFrom(view, from) : firstFrom(view, listed, from));
  const [rows, prefixes]: [ListedRow[], string[]] = [[], []];
  const [start, resumed, end] = [keyOf(prefix), keyOf(`${after}\0`), endOf(keyOf(prefix))];
  let from = start.compare(resumed) > 0 ? start : resumed;
  // One walk finds cold pages in a few attempts (storage/pages/attempts.ts). The lookups below would need one for each page.
  if (listed === 'objects') firstOf(view.table(listed).range(from, end, 1), countMax);
  let last: ListPage['next'] = null;
  for (let row = rowFrom(from); row && row.key.compare(end) < 0; row = rowFrom(from)) {
    const [, key = '', id = ''] = row.key.toString().split(SEPARATOR);
    const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
    const common = at === -1 ? null : key.slice(0, at + delimiter.length);
    from = common === null ? Buffer.concat([row.key, Buffer.of(0)]) : endOf(keyOf(common));
    if (common !== null && after.startsWith(common)) continue;
    if (rows.length + prefixes.length >= countMax) return { rows, prefixes, next: last };
    if (common === null) rows.push({ key, id, value: row.value });
    else prefixes.push(common);
    last = common === null ? { key, id } : { key: common, id: '' };
  }
  return { rows, prefixes, next: null };
}

function firstFrom(view: SpaceView, name: Listed, from: Buffer): Row | undefined {
  const [row] = rowsFrom(view.table(name), from);
  return row;
}

/** Otherwise a page of small objects would read all their content, and keep it in memory. */
function* rowsFrom(table: TableView, from: Buffer): Generator<Row, void, undefined> {
  for (const { key, value } of table.range(from, null, FIRST_BYTES)) {
    if (value.length < FIRST_BYTES) yield { key, value };
    else yield { key, value: withoutInlineContent(value) ?? shortened(table.get(key) ?? value) };
  }
}

function shortened(row: Buffer): Buffer {
  return withoutInlineContent(row) ?? row;
}

/** Merges the current objects into the table `versions`, under the keys that they would have there. */
function versionFrom(view: SpaceView, from: Buffer): Row | undefined {
  const older = firstFrom(view, 'versions', from);
  const keyEnd = from.indexOf(SEPARATOR, from.indexOf(SEPARATOR) + 1);
  for (const { key, value } of rowsFrom(view.table('objects'), keyEnd === -1 ? from : from.subarray(0, keyEnd))) {
    const current = { key: Buffer.concat([key, Buffer.from(SEPARATOR + positionOf(headIn(value)))]), value };
    if (current.key.compare(from) >= 0) return older && older.key.compare(current.key) < 0 ? older : current;
  }
  return older;
}
