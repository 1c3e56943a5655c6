/** How the records of keys move between the top of their table and its layers (src/storage/layers). */
import { blobLengthOf, LargeValue, valueBytes } from '../values/value.ts';
import { FACTS_BYTES, IS_LARGE, recordAt, valueOffsetOf } from './entry.ts';
import { copyBytes } from '../../../base/bytes.ts';
import type { Place } from '../../pages/place.ts';
import type { RecordFormat } from '../../layers/table.ts';
import { recordLike } from '../../layers/block.ts';
import { blobPageBytes, EMPTY_BLOB } from '../../pages/blob.ts';

/** A longer string stays in its pages, and so does a collection with trees. */
const COOLED_VALUE_BYTES_MAX = 16 * 1024;

export const KEY_RECORDS: RecordFormat = {
  pageBytesOf(tag, bytes, payloadStart) {
    const length =
      (tag & IS_LARGE) === 0 ? Infinity : LargeValue.lengthAt(bytes, payloadStart + valueOffsetOf(tag) + FACTS_BYTES);
    return length > COOLED_VALUE_BYTES_MAX ? null : blobPageBytes(blobLengthOf(length));
  },
  withoutPages: (place, pages) =>
    withValue(place, new LargeValue(pages, EMPTY_BLOB, valueBytes(recordAt(place).storedBytes(pages)))),
  withPages(place, pages) {
    const record = recordAt(place);
    return record.lacksPages ? withValue(place, LargeValue.store(pages, valueBytes(record.storedBytes(pages)), false)) : place;
  },
};

/** @param place it must have bytes of its own */
function withValue(place: Place, value: LargeValue): Place {
  const headBytes = valueOffsetOf(place.tag) + FACTS_BYTES;
  const record = recordLike(place, place.tag, headBytes + value.encodedLength);
  copyBytes(place.bytes, place.payloadStart, record.bytes, record.payloadStart, headBytes);
  value.encode(record.bytes, record.payloadStart + headBytes);
  record.flags = value.references;
  return record;
}
