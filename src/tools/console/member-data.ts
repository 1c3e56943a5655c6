/** Keys and slow commands. They are data, so they need the permission to read the password of the cluster. */
import type { Duplex } from 'node:stream';
import * as z from 'zod';
import { CONSOLE_CLIENT_NAME, MEMBERS_MAX } from '../../api/storage-cluster.ts';
import type { Pod, StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import { SECRETS } from '../../system/kubernetes/resources.ts';
import { secretName } from '../../operator/render/names.ts';
import type { Clock } from '../../base/clock.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import type { Access } from '../inspect/access.ts';
import { MissingPermissionError } from '../inspect/rights.ts';
import { openMemberPort } from '../inspect/tunnel.ts';
import { RespConnection } from '../../interfaces/redis/client/connection.ts';
import { bytesText } from '../inspect/view/bytes.ts';
import { HttpError, httpErrorOf } from './http-error.ts';
import { CONSOLE_LIMITS } from './limits.ts';
import { shownName, shownText } from './shown-text.ts';
import type { KeyRow, SlowRow, Views } from './views.ts';
import { passwordOf, podFor } from '../inspect/connection-target.ts';

/** Resolves with the reply as plain values. @throws HttpError for an error reply */
type Ask = (...words: readonly (string | Buffer)[]) => Promise<unknown>;

const bulk = z.custom<Buffer>((value) => Buffer.isBuffer(value));
const scanReply = z.tuple([bulk, z.array(bulk)]);
const keyReplies = z.tuple([z.string(), z.number(), z.number().nullable()]);
const slowLogReply = z.array(z.tuple([z.number(), z.number(), z.number(), z.array(bulk), bulk, bulk]));

export async function findKeys(
  access: Access,
  stored: StoredStorageCluster,
  search: { readonly pattern: string; readonly database: number; readonly cursor: string },
): Promise<Views['keys']> {
  const { keysPerPage, scansPerPageMax, scanCountMax } = CONSOLE_LIMITS;
  const withMember = await connectorOf(access, stored);
  return withMember(await podFor(access, stored, undefined, access), async (ask) => {
    await ask('SELECT', String(search.database));
    const names: Buffer[] = [];
    let { cursor } = search;
    for (let scans = 1; scans <= scansPerPageMax && names.length < keysPerPage; scans += 1) {
      // The fewer keys match, the more of them each call examines.
      const count = Math.min(scans * keysPerPage, scanCountMax);
      const [next, found] = scanReply.parse(await ask('SCAN', cursor, 'MATCH', search.pattern, 'COUNT', String(count)));
      names.push(...found);
      cursor = next.toString();
      if (cursor === '0') break;
    }
    const keys = await Promise.all(names.sort((left, right) => left.compare(right)).map((name) => describeKey(ask, name)));
    return { keys: keys.filter((key) => key !== null), cursor: cursor === '0' ? null : cursor };
  });
}

/** Null if the key was deleted meanwhile. */
async function describeKey(ask: Ask, name: Buffer): Promise<KeyRow | null> {
  const [type, ttlMs, bytes] = keyReplies.parse(
    await Promise.all([ask('TYPE', name), ask('PTTL', name), ask('MEMORY', 'USAGE', name)]),
  );
  return bytes === null ? null : { name: shownName(name), type, ttlMs: ttlMs < 0 ? null : ttlMs, bytes };
}

export async function slowCommands(access: Access, stored: StoredStorageCluster): Promise<Views['slow']> {
  const withMember = await connectorOf(access, stored);
  const problems: string[] = [];
  const read = async (pod: Pod): Promise<readonly SlowRow[]> => {
    const member = pod.metadata.name;
    try {
      const entries = slowLogReply.parse(await withMember(pod, (ask) => ask('SLOWLOG', 'GET', '-1')));
      return entries.map(([, seconds, microseconds, words, address, name]) => ({
        member,
        atMs: seconds * 1000,
        durationMs: microseconds / 1000,
        command: words.map(shownText).join(' '),
        client: shownText(name.length > 0 ? name : address),
      }));
    } catch (error) {
      if (error instanceof MissingPermissionError) throw error;
      problems.push(`the commands of ${member} are missing: ${httpErrorOf(error).message}`);
      return [];
    }
  };
  const all = await access.pods(stored.metadata.name);
  const pods = all.slice(0, MEMBERS_MAX);
  if (all.length > pods.length) problems.push(`only the first ${pods.length} of ${all.length} members were asked`);
  const commands = (await Promise.all(pods.map(read))).flat().sort((left, right) => right.durationMs - left.durationMs);
  return { commands: commands.slice(0, CONSOLE_LIMITS.rowsMax), problems };
}

/** Null if the cluster has no password. The permission to read it is required even then. @throws MissingPermissionError */
export async function permittedPassword(access: Access, stored: StoredStorageCluster): Promise<string | null> {
  const name = secretName(stored.metadata.name, 'client');
  await access.api.find(SECRETS, { namespace: access.namespace, name }).catch((error: unknown) => {
    throw error instanceof MissingPermissionError
      ? new MissingPermissionError({ ...error.right, resource: `secrets/${name}` }, error)
      : error;
  });
  return passwordOf(access, stored);
}

/** Returns a function that runs `use` on an authenticated connection to a member. @throws MissingPermissionError */
async function connectorOf(access: Access, stored: StoredStorageCluster) {
  const password = await permittedPassword(access, stored);
  return async <Value>(pod: Pod, use: (ask: Ask) => Promise<Value>): Promise<Value> =>
    withinLimits(await openMemberPort(access.server, stored, pod, 'client'), access.clock, async (ask) => {
      if (password !== null) await ask('AUTH', password);
      await ask('CLIENT', 'SETNAME', CONSOLE_CLIENT_NAME);
      return use(ask);
    });
}

/** Destroys the stream if the member takes too long or sends too much. The returned function cancels the deadline. */
export function limitStream(stream: Duplex, clock: Clock): () => void {
  const { answerBytesMax, memberMs } = CONSOLE_LIMITS;
  const cancel = clock.schedule(memberMs, () => stream.destroy(new Error(`timed out after ${memberMs / 1000} s`)));
  let bytes = 0;
  stream.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes > answerBytesMax) stream.destroy(new Error(`the replies exceed ${bytesText(answerBytesMax)}`));
  });
  return cancel;
}

/** Closes the stream when `use` ends, or when it exceeds the limits. */
export async function withinLimits<Value>(stream: Duplex, clock: Clock, use: (ask: Ask) => Promise<Value>): Promise<Value> {
  const connection = new RespConnection(stream);
  const cancel = limitStream(stream, clock);
  try {
    return await use(async (...words) => valueOf(await connection.ask(words)));
  } finally {
    cancel();
    connection.close();
  }
}

function valueOf(reply: ReceivedReply): unknown {
  if (reply.type === 'error') throw new HttpError(502, reply.message);
  if (reply.type === 'array') return reply.items.map(valueOf);
  if (reply.type === 'integer') return Number(reply.value);
  if (reply.type === 'bulk') return reply.bytes;
  return reply.type === 'simple' ? reply.text : null;
}
