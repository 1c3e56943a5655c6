/** Lists the objects or uploads of a bucket in byte order, and folds keys with a delimiter into common prefixes. */
import type { SpaceView } from '../../base/space.ts';
import { endOf, SEPARATOR } from './records.ts';

export const LISTED_MAX = 1000;

export interface ListRequest {
  readonly bucket: string;
  readonly prefix: string;
  /** Empty for a flat list. */
  readonly delimiter: string;
  /** The listing starts after this key. For uploads, it consists of the key, the separator and the upload ID. */
  readonly after: string;
  readonly countMax: number;
}

export interface ListedRow {
  readonly key: string;
  /** Empty for objects. */
  readonly uploadId: string;
  readonly value: Buffer;
}

export interface ListPage {
  readonly rows: readonly ListedRow[];
  readonly prefixes: readonly string[];
  /** The last row or prefix, if more follow. */
  readonly next: Pick<ListedRow, 'key' | 'uploadId'> | null;
}

/** Needs one lookup per result, no matter how many keys share a common prefix. */
export function listPage(view: SpaceView, name: 'objects' | 'uploads', request: ListRequest): ListPage {
  const { bucket, prefix, delimiter, after, countMax } = request;
  const table = view.table(name);
  const keyOf = (text: string): Buffer => Buffer.from(bucket + SEPARATOR + text);
  const [rows, prefixes]: [ListedRow[], string[]] = [[], []];
  const end = table.rankOf(endOf(keyOf(prefix)));
  let rank = Math.max(table.rankOf(keyOf(prefix)), table.rankOf(keyOf(`${after}\0`)));
  let last: ListPage['next'] = null;
  for (let row = table.at(rank); row && rank < end; row = table.at(rank)) {
    const [, key = '', uploadId = ''] = row.key.toString().split(SEPARATOR);
    const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
    const common = at === -1 ? null : key.slice(0, at + delimiter.length);
    rank = common === null ? rank + 1 : table.rankOf(endOf(keyOf(common)));
    if (common !== null && after.startsWith(common)) continue;
    if (rows.length + prefixes.length >= countMax) return { rows, prefixes, next: last };
    if (common === null) rows.push({ key, uploadId, value: row.value });
    else prefixes.push(common);
    last = common === null ? { key, uploadId } : { key: common, uploadId: '' };
  }
  return { rows, prefixes, next: null };
}
