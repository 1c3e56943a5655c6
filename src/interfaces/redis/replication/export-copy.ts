/**
 * The copy for `quorate export`, which takes a single pass over the data. An RDB file begins with its version, but the lowest one that
 * suffices is only known at the end. So this file claims the highest version of its dialect, and the right signature follows its
 * checksum. The receiver moves that to the start (src/tools/import/export.ts).
 */
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';
import { rdbFileOfVersion, signatureOf } from '../rdb/write-file.ts';
import type { RdbContent } from '../rdb/write-file.ts';
import { RDB_VERSION } from '../rdb/write-value.ts';
import type { Dialect } from '../rdb/write-value.ts';

/** The capability with which REPLCONF asks for this copy. Older members ignore it, and send an ordinary file. */
export const LATE_SIGNATURE = 'late-signature';

export interface CopyContent extends RdbContent {
  readonly hasLateSignature?: boolean;
}

const HIGHEST_VERSIONS: Readonly<Record<Dialect, number>> = {
  redis: RDB_VERSION.redis74,
  valkey: RDB_VERSION.valkey9,
  common: RDB_VERSION.redis7,
};

/** Takes the same arguments as `rdbFile`, and pauses as often. */
export function* exportCopy(keyspace: Keyspace, content: RdbContent): Generator<Buffer, void, undefined> {
  yield signatureOf(yield* rdbFileOfVersion(keyspace, content, HIGHEST_VERSIONS[content.dialect]));
}
