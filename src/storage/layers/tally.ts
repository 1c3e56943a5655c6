/** A sum over the records of a table that can be counted in steps, while the table changes. */
import { SORT_KEYS } from '../pages/slots.ts';
import { LAST_ORDER } from './layer.ts';
import type { Place } from '../pages/place.ts';
export interface Tally {
  /** It covers the records before this order. Their changes must be added to it. */
  end: number;
  bytes: number;
}

export function isComplete({ end }: Tally): boolean {
  return end > LAST_ORDER;
}

/** Counts about this many more records. After an error, the tally is unchanged. @param places those from its end on */
export function countMore(tally: Tally, places: Iterable<Place>, count: number, weigh: (place: Place) => number): void {
  let [bytes, end, last, left] = [0, SORT_KEYS, -1, count];
  for (const place of places) {
    if (left-- <= 0 && place.order !== last) {
      end = place.order;
      break;
    }
    last = place.order;
    bytes += weigh(place);
  }
  tally.bytes += bytes;
  tally.end = end;
}
