/** Saves a snapshot of a running cluster to a file, reads such a file, and restores it. */
import { existsSync } from 'node:fs';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { get as getWithTls } from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import { basename, dirname } from 'node:path';
import * as z from 'zod';
import { ADMIN_PATHS } from '../api/admin-calls.ts';
import { readSaved, restoreInto, checkEmpty } from './recovery/saved-file.ts';
import type { ReadSnapshot, Restored } from './recovery/saved-file.ts';
import { addressText } from '../base/address-book.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import type { DiskFile } from '../replication/log/disk.ts';
import { publish } from '../replication/log/durable-file.ts';
import { openNodeDisk, openReadOnlyDisk } from '../replication/log/node-disk.ts';
import { systemClock } from '../system/clock.ts';
import { systemRandom } from '../system/random.ts';
import type { ClusterId } from '../base/ids.ts';
import { lockFolder } from '../replication/log/folder-lock.ts';
import { objectsWithChunks } from './offline-spaces.ts';
import type { StateMachine } from '../storage/keyspace/state-machine.ts';
import type { Address } from '../base/address-book.ts';
import { jsonOrText } from '../base/json.ts';

/** Longest pause while receiving. */
const ANSWER_TIMEOUT_MS = 30_000;
const PROGRESS_BYTES = 16 * 1024 * 1024;
const PART_SUFFIX = '.part';
const REFUSAL_BYTES_MAX = 64 * 1024;

export interface MemberAddress extends Address {
  readonly tls?: ConnectionOptions;
}

/** Returns the response of the leader. @throws with the reply of every member if none leads */
async function askLeader(addresses: readonly MemberAddress[], token: string): Promise<IncomingMessage> {
  const said: string[] = [];
  for (const address of addresses) {
    const answer = await ask(address, token);
    if (answer.ok) return answer.value;
    said.push(`${addressText(address)}: ${answer.reason}`);
  }
  throw new Error(`no member sent a snapshot\n  ${said.join('\n  ')}`);
}

async function ask({ host, port, tls }: MemberAddress, token: string): Promise<Result<IncomingMessage, string>> {
  const headers = { authorization: `Bearer ${token}` };
  const answer = await new Promise<Result<IncomingMessage, string>>((settle) => {
    const request = (tls ? getWithTls : get)(
      { ...tls, host, port, path: ADMIN_PATHS.snapshot, headers, timeout: ANSWER_TIMEOUT_MS },
      (response) => settle(succeed(response)),
    );
    request.on('timeout', () => request.destroy(new Error(`no data for ${ANSWER_TIMEOUT_MS / 1000} s`)));
    request.on('error', (error) => settle(refuse(error.message)));
  });
  if (!answer.ok || answer.value.statusCode === 200) return answer;
  return refuse(await refusalOf(answer.value));
}

const refusalSchema = z.looseObject({
  code: z.string(),
  message: z.string(),
  leader: z.looseObject({ name: z.string() }).nullish(),
});

async function refusalOf(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response) {
    text += String(chunk);
    if (text.length > REFUSAL_BYTES_MAX) break;
  }
  const status = `HTTP status ${response.statusCode ?? 0}`;
  const refusal = refusalSchema.safeParse(jsonOrText(text));
  if (!refusal.success) return status;
  const leader = refusal.data.leader ? `; the leader is ${refusal.data.leader.name}` : '';
  return `${refusal.data.message} (${refusal.data.code})${leader}`;
}

/** Receives, verifies and syncs the data, then gives the file its name. Removes the data after a failure. */
export async function downloadSnapshot(
  addresses: readonly MemberAddress[],
  token: string,
  path: string,
  withoutObjects: boolean,
  progress: (bytes: number) => void,
): Promise<ReadSnapshot> {
  const response = await askLeader(addresses, token);
  const [disk, name] = [openNodeDisk(dirname(path)), basename(path)];
  const part = name + PART_SUFFIX;
  await disk.remove(part);
  const file = await disk.open(part, { create: true });
  try {
    await receive(file, response, progress);
    const saved = await readSaved(file);
    if (!saved.ok) throw new Error(`received an invalid snapshot: ${saved.reason}`);
    if (!withoutObjects) requireNoObjects(saved.value.state);
    await file.datasync();
    await publish(disk, '', part, name);
    return saved.value;
  } catch (error) {
    await disk.remove(part);
    throw error;
  } finally {
    await file.close();
  }
}

async function receive(file: DiskFile, response: IncomingMessage, progress: (bytes: number) => void): Promise<void> {
  let offset = 0;
  let reportedBytes = 0;
  try {
    for await (const chunk of response) {
      const bytes = Buffer.isBuffer(chunk) ? chunk : Buffer.from(String(chunk));
      await file.write(offset, [bytes]);
      offset += bytes.length;
      if (offset - reportedBytes >= PROGRESS_BYTES) progress((reportedBytes = offset));
    }
  } catch (error) {
    if (!(error instanceof Error) || !('code' in error) || error.code !== 'ECONNRESET') throw error;
    throw new Error(`connection lost after ${offset} bytes; nothing was saved`, { cause: error });
  }
}

/** @throws if the file is missing or damaged */
export async function readSnapshotFile(path: string): Promise<ReadSnapshot> {
  if (!existsSync(path)) throw new Error(`file not found: ${path}`);
  const file = await openReadOnlyDisk(dirname(path)).open(basename(path));
  try {
    const saved = await readSaved(file);
    if (!saved.ok) throw new Error(`${path}: ${saved.reason}`);
    return saved.value;
  } finally {
    await file.close();
  }
}

/** Creates the data folder of the first member of a new cluster. */
export async function restoreSnapshot(
  snapshot: ReadSnapshot,
  folder: string,
  name: string,
  clusterId: ClusterId | null,
): Promise<Restored> {
  const { shard } = snapshot.state;
  if (shard?.isSharded) {
    throw new Error(
      `the snapshot is of shard ${shard.number} of several, and can't become a cluster; load its keys with \`kubectl quorate restore\``,
    );
  }
  const disk = openNodeDisk(folder);
  const refusal = await checkEmpty(disk);
  if (refusal !== null) throw new Error(`${folder}: ${refusal}`);
  await disk.makeFolder('');
  const lock = await lockFolder(folder);
  if (!lock.ok) throw new Error(`${folder}: ${lock.reason.message}`);
  try {
    // Check again: another process may have created a member here before we had the lock.
    const late = await checkEmpty(disk);
    if (late !== null) throw new Error(`${folder}: ${late}`);
    return await restoreInto({ disk, clock: systemClock, random: systemRandom, snapshot, name, clusterId });
  } finally {
    await lock.value.release();
  }
}

/**
 * A snapshot file has the names of objects, but not their chunks. Commands fail instead of omitting them silently.
 * @throws if the state has objects with chunks
 */
export function requireNoObjects(state: StateMachine): void {
  const { length } = objectsWithChunks(state);
  if (length === 0) return;
  throw new Error(
    `a snapshot file cannot hold the content of S3 objects (found ${length}); ` +
      'use an archive (spec.backup, or `quorate archive run` and `seed`), or add --without-objects',
  );
}
