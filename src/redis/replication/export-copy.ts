/**
 * The copy for `quorate export`, which takes a single pass over the data. An RDB file begins with its version, but the lowest one that
 * suffices is only known at the end. So this file claims the highest version of its dialect, and the right signature follows its
 * checksum. The receiver moves that to the start (src/import/export.ts).
 */
import { Entry } from '../../store/entry.ts';
import type { Keyspace } from '../../store/keyspace.ts';
import { JSON_TYPE } from '../../store/values/json.ts';
import { Crc64 } from '../rdb/crc64.ts';
import { RdbOutput } from '../rdb/output.ts';
import { END_OF_FILE, signatureOf, writeDatabase, writeKey, writeStart } from '../rdb/write-file.ts';
import type { RdbContent } from '../rdb/write-file.ts';
import { formOf, RDB_VERSION, visibleAt } from '../rdb/write-value.ts';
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

const KEYS_PER_PAUSE = 1024;
const PAUSE = Buffer.alloc(0);

/** Takes the same arguments as `rdbFile`, and pauses as often. */
export function* exportCopy(keyspace: Keyspace, content: RdbContent): Generator<Buffer, void, undefined> {
  const [out, checksum] = [new RdbOutput(), new Crc64()];
  const writing = writeAll(out, keyspace, content);
  for (;;) {
    const step = writing.next();
    const pieces = out.take();
    for (const piece of pieces) checksum.update(piece);
    yield* pieces.length > 0 ? pieces : [PAUSE];
    if (!step.done) continue;
    yield Buffer.concat([checksum.digest(), signatureOf(step.value)]);
    return;
  }
}

/** Returns the lowest version that can hold what it has written. */
function* writeAll(out: RdbOutput, keyspace: Keyspace, content: RdbContent): Generator<void, number, undefined> {
  const { dialect, hasKeys, hasFunctions, omitsJson } = content;
  const libraries = hasFunctions ? keyspace.scripts.libraries.map(({ source }) => source) : [];
  let version: number = libraries.length > 0 ? RDB_VERSION.redis7 : RDB_VERSION.redis5;
  writeStart(out, HIGHEST_VERSIONS[dialect], keyspace.nowMs, libraries);
  for (const database of hasKeys ? keyspace.databases : []) {
    let keys = 0;
    for (const place of database.recordsFrom(0, keyspace.shard?.owned)) {
      const entry = new Entry(place, keyspace.pages);
      if (keys === 0) writeDatabase(out, database.number);
      if (!keyspace.isExpired(entry) && !(omitsJson === true && entry.type === JSON_TYPE)) {
        const form = formOf(visibleAt(keyspace.nowMs, entry.value), dialect);
        version = Math.max(version, form.version);
        yield* writeKey(out, entry.key, entry.deadlineMs, form);
      }
      keyspace.settle();
      if (++keys % KEYS_PER_PAUSE === 0 || out.isFull) yield;
    }
  }
  out.byte(END_OF_FILE);
  return version;
}
