/** `quorate export`: gets the Redis data as an RDB file. */
import { open, rename, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { openNodeDisk } from '../../replication/log/node-disk.ts';
import { encodeCommand } from '../../interfaces/redis/client/reply-parser.ts';
import { connectAndAuthenticate } from '../../interfaces/redis/client/server.ts';
import type { HandshakeOptions, RedisServer } from '../../interfaces/redis/client/server.ts';
import { RdbParser } from '../../interfaces/redis/rdb/parser.ts';
import type { RdbContent } from '../../interfaces/redis/rdb/write-file.ts';
import type { Dialect } from '../../interfaces/redis/rdb/write-value.ts';
import { SEVERAL_SHARDS } from '../../interfaces/redis/replication/replicas.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import { countStreamed } from '../../system/garbage.ts';
import { exportKeyByKey } from './export-by-key.ts';
import { fileReader } from './rdb-file.ts';
import { ReplicationStream } from './replication-stream.ts';
import { exportCopy, LATE_SIGNATURE } from '../../interfaces/redis/replication/export-copy.ts';
import { CHECKSUM_BYTES, sealRdbFile, SIGNATURE_BYTES } from './seal-rdb-file.ts';
import { signatureOf } from '../../interfaces/redis/rdb/write-file.ts';
import { RDB_VERSION } from '../../interfaces/redis/rdb/write-value.ts';

/** A member sends something every second. */
const SILENCE_MS_MAX = 60_000;

/** What makes a member choose the dialect. */
const VERSION_OPTIONS: Readonly<Record<Dialect, readonly string[]>> = {
  redis: [],
  valkey: ['version', '9.0.0'],
  common: ['version', '8.0.0'],
};

export type ExportFormat = Pick<RdbContent, 'dialect' | 'omitsJson'>;

export interface Exported {
  readonly keys: number;
  /** How many of the keys are JSON documents. */
  readonly jsonKeys: number;
  readonly libraries: number;
  /** Such as `REDIS0009`. */
  readonly format: string;
  readonly fileBytes: number;
}

/** The file gets its name once it is complete, verified and on disk. Until then, the data is in `<path>.part`. */
export async function createRdbFile(path: string, write: (file: FileHandle) => Promise<void>): Promise<Exported> {
  const part = `${path}.part`;
  await rm(part, { force: true });
  const file = await open(part, 'wx+', 0o600);
  try {
    await write(file);
    const exported = await applyLateSignature(file, await verify(part));
    await file.datasync();
    await rename(part, path);
    await openNodeDisk(dirname(path)).syncFolder('');
    return exported;
  } finally {
    await file.close();
    await rm(part, { force: true });
  }
}

async function verify(path: string): Promise<Exported> {
  const [parser, read] = [new RdbParser(), fileReader(path)];
  let [keys, jsonKeys, libraries, format] = [0, 0, 0, ''];
  for (let chunk = await read(); chunk !== null; chunk = await read()) {
    countStreamed(chunk.length);
    format ||= chunk.toString('latin1', 0, SIGNATURE_BYTES);
    parser.push(chunk);
    for (let event = parser.next(); event !== null; event = parser.next()) {
      if (event.type === 'key') keys += 1;
      if (event.type === 'part' && event.part.kind === 'json') jsonKeys += 1;
      if (event.type === 'library') libraries += 1;
    }
  }
  if (!parser.isAtEnd) throw new Error(`the data ends too early, after ${parser.position} bytes; nothing was saved`);
  return { keys, jsonKeys, libraries, format, fileBytes: parser.position };
}

/** If a signature follows the checksum (export-copy.ts), this moves it to the start of the file. */
async function applyLateSignature(file: FileHandle, verified: Exported): Promise<Exported> {
  const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(SIGNATURE_BYTES), position: verified.fileBytes });
  if (bytesRead === 0) return verified;
  if (!Object.values(RDB_VERSION).some((version) => signatureOf(version).equals(buffer)))
    throw new Error('the data ends with an unknown RDB version; nothing was saved');
  await file.truncate(verified.fileBytes - CHECKSUM_BYTES);
  await sealRdbFile(file, buffer);
  return { ...verified, format: buffer.toString('latin1') };
}

export async function exportState(state: StateMachine, format: ExportFormat, file: FileHandle): Promise<void> {
  for (const piece of exportCopy(state.offlineKeyspace, { ...format, hasKeys: true, hasFunctions: true }))
    if (piece.length > 0) await file.writeFile(piece);
}

export interface LiveSource extends Omit<HandshakeOptions, 'protocol'> {
  readonly server: RedisServer;
  readonly warn: (text: string) => void;
}

export async function exportCluster(source: LiveSource, format: ExportFormat, file: FileHandle): Promise<void> {
  const refusal = await receiveCopy(source, format, file);
  if (refusal === null) return;
  if (!refusal.startsWith(SEVERAL_SHARDS)) {
    const advice = refusal.startsWith('NOAUTH') ? '; pass the password in REDISCLI_AUTH or --password-file' : '';
    throw new CommandError(EXIT_FAILED, `${source.server.label} refused: ${refusal}${advice}`);
  }
  source.warn(
    'the cluster has several shards, so keys are read one by one; the file shows a single moment only if nothing writes',
  );
  const connection = await connectAndAuthenticate(source.server, { ...source, protocol: 2 });
  await exportKeyByKey(connection, format, file).finally(() => connection.close());
}

/** Resolves with the first error of the member, or with null once the file is complete. */
async function receiveCopy(
  { server, user, password }: LiveSource,
  format: ExportFormat,
  file: FileHandle,
): Promise<string | null> {
  const stream = await server.open();
  const received = { pieces: [] as Buffer[], errors: [] as string[], isComplete: false };
  const splitter = new ReplicationStream({
    line: (line) => {
      if (line.startsWith('-')) received.errors.push(line.slice(1));
    },
    snapshotStart: () => undefined,
    snapshot: (piece) => void received.pieces.push(piece),
    snapshotEnd: () => void (received.isComplete = true),
    commands: () => undefined,
  });
  const silence = setTimeout(() => stream.destroy(new Error(`no data for ${SILENCE_MS_MAX / 1000} s`)), SILENCE_MS_MAX);
  const authentication = password === null ? [] : [['AUTH', user ?? 'default', password]];
  const content = format.omitsJson === true ? 'rdb-only-without-json' : 'rdb-only';
  const commands = [
    ...authentication,
    ['REPLCONF', 'capa', 'eof', 'capa', LATE_SIGNATURE, content, '1', ...VERSION_OPTIONS[format.dialect]],
    ['SYNC'],
  ];
  stream.write(Buffer.concat(commands.map(encodeCommand)));
  try {
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      silence.refresh();
      countStreamed(chunk.length);
      splitter.take(chunk);
      if (received.errors[0] !== undefined) return received.errors[0];
      for (const piece of received.pieces.splice(0)) await file.writeFile(piece);
      if (received.isComplete) return null;
    }
  } finally {
    clearTimeout(silence);
  }
  throw new CommandError(EXIT_FAILED, `${server.label} closed the connection before all data had arrived; nothing was saved`);
}
