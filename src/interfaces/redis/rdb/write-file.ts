/** Writes a keyspace as an RDB file, piece by piece. parser.ts reads such files. */
import { BUILD_VERSION } from '../../../base/build.ts';
import { Entry, HAS_DEADLINE, KeyRecord, typeOfTag } from '../../../storage/keyspace/keys/entry.ts';
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';
import { JSON_TYPE } from '../../../storage/keyspace/values/json.ts';
import { Crc64 } from './crc64.ts';
import { RdbOutput } from './output.ts';
import { formOf, RDB_VERSION, visibleAt } from './write-value.ts';
import type { Dialect, RdbForm, Writing } from './write-value.ts';
import type { Place } from '../../../storage/pages/place.ts';

const STRING = 0;
const LIBRARY = 245;
const FACT = 250;
const DEADLINE_MS = 252;
const DATABASE = 254;
export const END_OF_FILE = 255;

/** Looking at this many keys takes about a millisecond. */
const KEYS_PER_PAUSE = 1024;
const PAUSE = Buffer.alloc(0);

export interface RdbContent {
  readonly dialect: Dialect;
  readonly hasKeys: boolean;
  readonly hasFunctions: boolean;
  /** For a server without a JSON module. */
  readonly omitsJson?: boolean;
  /** Called for each JSON document that is written. */
  readonly onJson?: () => void;
}

/** The first bytes of a file. Their number is the same for all versions. */
export function signatureOf(version: number): Buffer {
  const server = version >= RDB_VERSION.valkey9 ? 'VALKEY' : 'REDIS';
  return Buffer.from(server + String(version).padStart(9 - server.length, '0'));
}

export function writeStart(out: RdbOutput, version: number, timeMs: number, libraries: readonly Buffer[]): void {
  out.raw(signatureOf(version));
  const facts = { 'quorate-ver': BUILD_VERSION, ctime: String(Math.floor(timeMs / 1000)) };
  for (const [name, value] of Object.entries(facts)) out.byte(FACT).string(Buffer.from(name)).string(Buffer.from(value));
  for (const source of libraries) out.byte(LIBRARY).string(source);
}

export function writeDatabase(out: RdbOutput, number: number): void {
  out.byte(DATABASE).number(number);
}

export function writeKey(out: RdbOutput, key: Buffer, deadlineMs: number | null, { type, write }: RdbForm): Writing {
  if (deadlineMs !== null) out.byte(DEADLINE_MS).time(deadlineMs);
  return write(out.byte(type).string(key));
}

/**
 * Each piece takes about a millisecond, and may be empty. The same keyspace always gives the same bytes.
 *
 * @param keyspace a clone that nothing changes. Of a shard, only the slots that it owns are written.
 */
export function* rdbFile(keyspace: Keyspace, content: RdbContent): Generator<Buffer, void, undefined> {
  let version = versionFor(librariesOf(keyspace, content));
  let keys = 0;
  for (const database of content.hasKeys ? keyspace.databases : []) {
    for (const place of database.recordsFrom(0, keyspace.shard?.owned)) {
      if (typeOfTag(place.tag) !== 'string')
        version = Math.max(version, formOf(new Entry(place, keyspace.pages).value, content.dialect).version);
      if (++keys % KEYS_PER_PAUSE === 0) yield PAUSE;
    }
  }
  yield* rdbFileOfVersion(keyspace, content, version);
}

/** Like `rdbFile`, but it reads the data only once. Returns the lowest version that can hold what it has written. */
export function* rdbFileOfVersion(
  keyspace: Keyspace,
  content: RdbContent,
  version: number,
): Generator<Buffer, number, undefined> {
  const [out, checksum] = [new RdbOutput(), new Crc64()];
  const writing = writeFile(out, keyspace, content, version);
  for (;;) {
    const step = writing.next();
    const pieces = out.take();
    for (const piece of pieces.length > 0 ? pieces : [PAUSE]) {
      checksum.update(piece);
      yield piece;
    }
    if (!step.done) continue;
    yield checksum.digest();
    return step.value;
  }
}

function librariesOf({ scripts }: Keyspace, { hasFunctions }: RdbContent): readonly Buffer[] {
  return hasFunctions ? scripts.libraries.map(({ source }) => source) : [];
}

function versionFor(libraries: readonly Buffer[]): number {
  return libraries.length > 0 ? RDB_VERSION.redis7 : RDB_VERSION.redis5;
}

function* writeFile(
  out: RdbOutput,
  keyspace: Keyspace,
  content: RdbContent,
  claimedVersion: number,
): Generator<void, number, undefined> {
  const { dialect, hasKeys, omitsJson } = content;
  const libraries = librariesOf(keyspace, content);
  let version = versionFor(libraries);
  let keys = 0;
  writeStart(out, claimedVersion, keyspace.nowMs, libraries);
  for (const database of hasKeys ? keyspace.databases.filter(({ records }) => records.size > 0) : []) {
    writeDatabase(out, database.number);
    for (const place of database.recordsFrom(0, keyspace.shard?.owned)) {
      const entry = writeShortString(out, place, keyspace.nowMs) ? null : new Entry(place, keyspace.pages);
      if (entry && !keyspace.isExpired(entry) && !(omitsJson === true && entry.type === JSON_TYPE)) {
        const form = formOf(visibleAt(keyspace.nowMs, entry.value), dialect);
        version = Math.max(version, form.version);
        if (entry.type === JSON_TYPE) content.onJson?.();
        yield* writeKey(out, entry.key, entry.deadlineMs, form);
      }
      keyspace.settle();
      if (++keys % KEYS_PER_PAUSE === 0 || out.isFull) yield;
    }
  }
  out.byte(END_OF_FILE);
  return version;
}

/** Most keys are short strings, and are written straight from their record, unless they have expired. False for any other key. */
function writeShortString(
  out: RdbOutput,
  { tag, hasLongKey, bytes, keyStart, payloadStart, end }: Place,
  nowMs: number,
): boolean {
  if (tag > HAS_DEADLINE || hasLongKey) return false;
  const { deadlineMs, valueStart } = new KeyRecord(tag, bytes, payloadStart, end);
  if (deadlineMs !== null && deadlineMs <= nowMs) return true;
  if (deadlineMs !== null) out.byte(DEADLINE_MS).time(deadlineMs);
  out.byte(STRING).part(bytes, keyStart, payloadStart).part(bytes, valueStart, end);
  return true;
}
