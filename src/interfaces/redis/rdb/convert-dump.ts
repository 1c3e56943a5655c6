/** Uses the payloads that DUMP of Quorate has returned. */
import { present } from '../../../base/assert.ts';
import { buildValue } from './build-value.ts';
import { partsOfDump, TRAILER_BYTES, versionOfDump } from './dump.ts';
import { dumpOf, RDB_VERSION } from './write-value.ts';
import type { Dialect, RdbForm } from './write-value.ts';
import type { PageStore } from '../../../storage/pages/page-store.ts';
import { Pages } from '../../../storage/pages/pages.ts';

/** DUMP writes the dialect of Redis. @param store has the value while it is converted */
export function inDialect(payload: Buffer, dialect: Dialect, store: PageStore): Buffer {
  if (dialect === 'redis' || versionOfDump(payload) <= RDB_VERSION.redis7) return payload;
  const pages = new Pages(store);
  try {
    const value = buildValue(pages, partsOfDump(payload), () => undefined);
    return present(
      dumpOf(value, dialect, () => true),
      'a payload without a limit is complete',
    );
  } finally {
    pages.end();
  }
}

/** For writing the value into a file. */
export function formOfDump(payload: Buffer): RdbForm {
  return {
    type: payload.readUInt8(0),
    version: versionOfDump(payload),
    write: (out) => {
      out.raw(payload.subarray(1, -TRAILER_BYTES));
      return [];
    },
  };
}
