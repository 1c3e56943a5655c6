/** How many pages a set of strings takes, and how many of them a request misses in a cache. */
import { BLOB_PAGE_BYTES } from '../../storage/pages/blob.ts';
import { BRANCH_SLOT_BYTES } from '../../storage/pages/branch.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { binomial } from './binomial.ts';
import { range, sum } from './chain.ts';

/** The assumed length of a key. */
export const KEY_BYTES = 32;
/** The share of the requests that goes to the hot keys. */
export const HOT_REQUEST_SHARE = 0.99;

/** As in src/storage/keyspace. test/unit/tools/advisor/sizes.test.ts compares the results. */
const RECORD = { fixedBytes: KEY_BYTES + 20, referenceBytes: 20, shortBytesMax: 1024, endBytesMax: 2944 };
const ACCOUNTED = { perRecordByte: 1.75, longValueBytes: 384 };
const ROOM_BYTES = PAGE_BYTES - 32;
/** Of the pages of a B-tree, after insertions in random order. */
const FILL = Math.LN2;

export interface Layout {
  readonly keys: number;
  readonly leaves: number;
  readonly branches: number;
  /** For each value, besides its part of a leaf. */
  readonly valuePages: number;
  readonly pages: number;
  /** What counts towards the limit for data. */
  readonly dataBytes: number;
}

export function layoutOf(keys: number, valueBytes: number): Layout {
  const isLong = valueBytes > RECORD.shortBytesMax;
  const restBytes = valueBytes % BLOB_PAGE_BYTES;
  const endBytes = restBytes > RECORD.endBytesMax ? 0 : restBytes;
  const wholePages = Math.ceil((valueBytes - endBytes) / BLOB_PAGE_BYTES);
  const valuePages = wholePages > 1 ? wholePages + 1 : wholePages;
  const recordBytes = RECORD.fixedBytes + endBytes + (isLong ? RECORD.referenceBytes : 0);
  const leaves = keys / Math.max(1, FILL * Math.floor(ROOM_BYTES / recordBytes));
  const branches = leaves / ((FILL * ROOM_BYTES) / BRANCH_SLOT_BYTES);
  const accountedValueBytes = isLong ? valueBytes + ACCOUNTED.longValueBytes : ACCOUNTED.perRecordByte * valueBytes;
  const dataBytes = Math.ceil(keys * (ACCOUNTED.perRecordByte * RECORD.fixedBytes + accountedValueBytes));
  return { keys, leaves, branches, valuePages, pages: leaves + branches + keys * valuePages, dataBytes };
}

/** Pages that are equally popular. */
interface PageClass {
  readonly pages: number;
  /** The probability that a request uses a given one. */
  readonly rate: number;
  readonly isHot: boolean;
}

/** Keys are ordered by their hash, so each key of a leaf is hot independently of the others. */
function classesOf({ keys, leaves, branches, valuePages }: Layout, hotShare: number): readonly PageClass[] {
  const hotRequests = Math.max(HOT_REQUEST_SHARE, hotShare);
  const hotRate = hotRequests / (keys * hotShare);
  const coldRate = hotShare === 1 ? 0 : (1 - hotRequests) / (keys * (1 - hotShare));
  const holding = (count: number, pages: number): PageClass[] =>
    range(0, count).map((hot) => ({
      pages: pages * binomial(count, hot, hotShare),
      rate: hot * hotRate + (count - hot) * coldRate,
      isHot: hot > 0,
    }));
  const fewer = Math.floor(keys / leaves);
  const fuller = keys - fewer * leaves;
  return [
    { pages: branches, rate: 1 / branches, isHot: true },
    ...holding(fewer, leaves - fuller),
    ...holding(fewer + 1, fuller),
    ...holding(1, keys * valuePages),
  ];
}

export function hotPages(layout: Layout, hotShare: number): number {
  return sum(classesOf(layout, hotShare).map(({ pages, isHot }) => (isHot ? pages : 0)));
}

export function missesPerRequest(layout: Layout, hotShare: number, cacheBytes: number): number {
  const cachePages = cacheBytes / PAGE_BYTES;
  return layout.pages <= cachePages ? 0 : missesAmong(classesOf(layout, hotShare), cachePages);
}

/** Che's approximation of an LRU cache: a page stays for a fixed number of requests after its last use, so many that the cache is full. */
export function missesAmong(classes: readonly Pick<PageClass, 'pages' | 'rate'>[], cachePages: number): number {
  let [least, most] = [1e-3, 1e18];
  while (most > least * 1.0001) {
    const stay = Math.sqrt(least * most);
    if (sum(classes.map(({ pages, rate }) => -pages * Math.expm1(-rate * stay))) < cachePages) least = stay;
    else most = stay;
  }
  return sum(classes.map(({ pages, rate }) => pages * rate * Math.exp(-rate * most)));
}
