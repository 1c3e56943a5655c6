import { existsSync, readFileSync } from 'node:fs';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { get as getWithTls } from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import { basename, dirname, resolve } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import * as z from 'zod';
import { ADMIN_PATHS } from '../../api/admin-calls.ts';
import { readSaved } from '../../backup/recovery/saved-file.ts';
import type { ReadSnapshot } from '../../backup/recovery/saved-file.ts';
import { addressText } from '../../base/address-book.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { Disk, DiskFile } from '../../disk/disk.ts';
import { publish } from '../../disk/durable-file.ts';
import { openNodeDisk } from '../../disk/node-disk.ts';
import { addressesFrom } from '../address-book-file.ts';
import { UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { savedText } from './saved-text.ts';
import { expectingHost } from '../../net/tls/connect.ts';
import { certificateFile } from '../option-values.ts';
import { requireNoObjects, WITHOUT_OBJECTS } from './without-objects.ts';

/** Longest pause while receiving. */
const ANSWER_TIMEOUT_MS = 30_000;
const PROGRESS_BYTES = 16 * 1024 * 1024;
const PART_SUFFIX = '.part';
const REFUSAL_BYTES_MAX = 64 * 1024;

export function addSnapshotSaveCommand(snapshot: CommandUnknownOpts, context: CommandContext): void {
  snapshot
    .command('save')
    .description('save a consistent copy of a running cluster to a file')
    .requiredOption('--address <HOST:PORT...>', 'HTTP addresses of members (port 8080 in a pod)')
    .requiredOption('--token-file <FILE>', 'file with the admin token of the cluster')
    .requiredOption('--out <FILE>', 'file to create')
    .option('--cacert <FILE>', 'connect with TLS, and trust these certificate authorities', certificateFile)
    .addOption(WITHOUT_OBJECTS)
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
The copy contains every write that was acknowledged before the command started. The cluster stays
available. With several addresses, the command finds the leader among them. FILE is created once all
data has been received, verified and synced to disk. Until then, the data is in FILE.part.`,
    )
    .action((options) => {
      const { cacert: ca } = options;
      const addresses = options.address.map(parseAddress).map((address) => ({
        ...addressesFrom(context.env)(address),
        ...(ca !== undefined && { tls: { ca, ...expectingHost(address.host) } }),
      }));
      const token = readToken(options.tokenFile);
      return saveSnapshot(addresses, token, outputFile(options.out), options, context);
    });
}

/** Returns the absolute path. @throws if the file exists or its folder does not */
export function outputFile(path: string): string {
  const out = resolve(path);
  if (existsSync(out)) throw new Error(`${out} already exists`);
  if (!existsSync(dirname(out))) throw new Error(`folder not found: ${dirname(out)}`);
  return out;
}

interface SaveOptions {
  readonly json?: boolean;
  readonly withoutObjects: boolean;
}

/** @param out from `outputFile` */
export async function saveSnapshot(
  addresses: readonly Address[],
  token: string,
  out: string,
  { json = false, withoutObjects }: SaveOptions,
  context: CommandContext,
): Promise<void> {
  const answer = await askLeader(addresses, token);
  const saved = await save(openNodeDisk(dirname(out)), basename(out), answer, withoutObjects, context);
  context.stdout.write(savedText(out, saved, json));
}

export interface Address {
  readonly host: string;
  readonly port: number;
  readonly tls?: ConnectionOptions;
}

export function parseAddress(text: string): Address {
  const [, host = '', port = ''] = /^(?:http:\/\/)?(.+):(\d{1,5})\/?$/.exec(text) ?? [];
  if (host === '' || Number(port) > 65_535)
    throw new UsageError(`--address must be HOST:PORT, for example localhost:8080 (got ${text})`);
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(port) };
}

export function readToken(file: string): string {
  let token: string;
  try {
    token = readFileSync(file, 'utf8').trim();
  } catch (error) {
    throw new Error(`failed to read --token-file ${file}: ${errorMessage(error)}`, {
      cause: error,
    });
  }
  if (token === '') throw new Error(`--token-file ${file} is empty`);
  return token;
}

/** Returns the response of the leader. @throws with the reply of every member if none leads */
async function askLeader(addresses: readonly Address[], token: string): Promise<IncomingMessage> {
  const said: string[] = [];
  for (const address of addresses) {
    const answer = await ask(address, token);
    if (answer.ok) return answer.value;
    said.push(`${addressText(address)}: ${answer.reason}`);
  }
  throw new Error(`no member sent a snapshot\n  ${said.join('\n  ')}`);
}

async function ask({ host, port, tls }: Address, token: string): Promise<Result<IncomingMessage, string>> {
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
  let body: unknown;
  try {
    body = JSON.parse(text);
  } catch {
    return status;
  }
  const refusal = refusalSchema.safeParse(body);
  if (!refusal.success) return status;
  const leader = refusal.data.leader ? `; the leader is ${refusal.data.leader.name}` : '';
  return `${refusal.data.message} (${refusal.data.code})${leader}`;
}

/** Receives, verifies and syncs the data, then gives the file its name. Removes the data after a failure. */
async function save(
  disk: Disk,
  name: string,
  response: IncomingMessage,
  withoutObjects: boolean,
  { stderr }: CommandContext,
): Promise<ReadSnapshot> {
  const part = name + PART_SUFFIX;
  await disk.remove(part);
  const file = await disk.open(part, { create: true });
  try {
    await receive(file, response, (bytes) => stderr.write(`received ${Math.round(bytes / 1024 / 1024)} MiB\n`));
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
