/** Exports a cluster with several shards. No member has all keys, but each forwards SCAN and DUMP, also while slots move. */
import type { FileHandle } from 'node:fs/promises';
import type { RespConnection } from '../../interfaces/redis/client/connection.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { formOfDump, inDialect } from '../../interfaces/redis/rdb/convert-dump.ts';
import { librariesOfDump } from '../../interfaces/redis/rdb/functions.ts';
import { RdbOutput } from '../../interfaces/redis/rdb/output.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import { END_OF_FILE, signatureOf, writeDatabase, writeKey, writeStart } from '../../interfaces/redis/rdb/write-file.ts';
import type { RdbContent } from '../../interfaces/redis/rdb/write-file.ts';
import { MODULE_TYPE, RDB_VERSION } from '../../interfaces/redis/rdb/write-value.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';
import { sealRdbFile } from './seal-rdb-file.ts';

/** The values of this many keys are in memory at once. */
const KEYS_PER_SCAN = 100;
const NO_BYTES = Buffer.alloc(0);

const bytesOf = (reply: ReceivedReply | undefined): Buffer => (reply?.type === 'bulk' ? reply.bytes : NO_BYTES);
const itemsOf = (reply: ReceivedReply | undefined): readonly ReceivedReply[] => (reply?.type === 'array' ? reply.items : []);

export async function exportKeyByKey(
  connection: RespConnection,
  { dialect, omitsJson }: Pick<RdbContent, 'dialect' | 'omitsJson'>,
  file: FileHandle,
): Promise<void> {
  const out = new RdbOutput();
  const [functions] = await askAll(connection, [['FUNCTION', 'DUMP']]);
  const libraries = librariesOfDump(bytesOf(functions), Infinity, Infinity);
  if (!libraries) throw new CommandError(EXIT_FAILED, 'the reply to FUNCTION DUMP is damaged');
  let version: number = libraries.length > 0 ? RDB_VERSION.redis7 : RDB_VERSION.redis5;
  writeStart(out, version, Date.now(), libraries);
  for (let database = 0; await select(connection, database); database += 1) {
    let isFirst = true;
    for await (const { key, payload, deadlineMs } of keysOf(connection)) {
      const form = formOfDump(inDialect(payload, dialect, scratchPages().store));
      if (omitsJson === true && form.type === MODULE_TYPE) continue;
      version = Math.max(version, form.version);
      if (isFirst) writeDatabase(out, database);
      isFirst = false;
      Array.from(writeKey(out, key, deadlineMs, form));
      for (const piece of out.isFull ? out.take() : []) await file.writeFile(piece);
    }
  }
  for (const piece of out.byte(END_OF_FILE).take()) await file.writeFile(piece);
  await sealRdbFile(file, signatureOf(version));
}

/** False after the last database. */
async function select(connection: RespConnection, database: number): Promise<boolean> {
  const reply = await connection.ask(['SELECT', String(database)]);
  if (reply.type !== 'error') return true;
  if (reply.message.includes('out of range')) return false;
  throw new CommandError(EXIT_FAILED, `SELECT failed: ${reply.message}`);
}

async function askAll(connection: RespConnection, commands: readonly Words[]): Promise<readonly ReceivedReply[]> {
  const replies = await connection.askAll(commands);
  for (const [at, reply] of replies.entries()) {
    const failed = [reply, ...itemsOf(reply)].find(({ type }) => type === 'error');
    if (failed?.type === 'error') throw new CommandError(EXIT_FAILED, `${String(commands[at]?.[0])} failed: ${failed.message}`);
  }
  return replies;
}

interface DumpedKey {
  readonly key: Buffer;
  readonly payload: Buffer;
  readonly deadlineMs: number | null;
}

/** A cursor is a position in the order of all keys, so no key comes twice. */
async function* keysOf(connection: RespConnection): AsyncGenerator<DumpedKey, void, undefined> {
  let cursor = '0';
  do {
    const [page] = await askAll(connection, [['SCAN', cursor, 'COUNT', String(KEYS_PER_SCAN)]]);
    const [next, names] = itemsOf(page);
    const keys = itemsOf(names).map(bytesOf);
    const commands = keys.flatMap((key) => [['MULTI'], ['DUMP', key], ['PEXPIRETIME', key], ['EXEC']]);
    const replies = await askAll(connection, commands);
    for (const [at, key] of keys.entries()) {
      const [payload, time] = itemsOf(replies[4 * at + 3]);
      const deadlineMs = time?.type === 'integer' && time.value >= 0n ? Number(time.value) : null;
      if (payload?.type === 'bulk') yield { key, payload: payload.bytes, deadlineMs };
    }
    cursor = bytesOf(next).toString();
  } while (cursor !== '0');
}
