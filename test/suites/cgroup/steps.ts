/** What happens to the member in the virtual machine. Each step does a fixed amount of work, however slow the emulation is. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharesOf } from '../../../src/api/sizing.ts';
import { assert } from '../../../src/base/assert.ts';
import type { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { limitMib, MIB, setLimitMib, usage } from './group.ts';

export const LIMIT_MIB = 512;
const RAISED_LIMIT_MIB = 640;
const LIMIT_STEP_MIB = 32;
const FOLLOW_MS = 20_000;
const VALUE = Buffer.alloc(MIB / 16, 'x');
/** More than the cache holds with the raised limit. */
const KEYS = 6400;
/** More than it holds with the first limit. */
const FIRST_KEYS = 4400;
/** The kernel buffers up to 4 MiB for each, so together they can exceed the limit. */
const SLOW_CLIENTS = 200;
const READ_PAUSE_MS = 100;
const READING_SUBSCRIBERS = 5;
const MESSAGES = 80;

export interface Member {
  readonly port: number;
  /** Reads all its replies, so the member must never end it. */
  readonly client: RespClient;
  /** The connections of the current step. They are closed after it. */
  readonly sockets: Socket[];
  metric(name: string): Promise<number>;
}

/** Each connection sends the command, and stops reading after the reply. */
async function openPaused({ port, sockets }: Member, count: number, command: string): Promise<readonly Socket[]> {
  for (let opened = 0; opened < count; opened += 1) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    sockets.push(socket);
    socket.write(`${command}\r\n`);
    const [reply] = (await once(socket, 'data')) as [Buffer];
    assert(!reply.toString().startsWith('-'), `${command} succeeds (got ${reply.toString()})`);
    socket.pause();
  }
  return sockets.slice(-count);
}

export async function writeData(client: RespClient): Promise<void> {
  for (let key = 0; key < KEYS; key += 1) await client.ask('SET', key, VALUE);
}

async function read({ client }: Member, from: number, to: number): Promise<void> {
  for (let key = from; key < to; key += 1) {
    const reply = await client.ask('GET', key);
    assert(reply.type === 'bulk' && reply.bytes.equals(VALUE), `key ${key} has its value`);
  }
}

async function slowReaders(member: Member): Promise<void> {
  const sockets = await openPaused(member, SLOW_CLIENTS, 'PING');
  for (const [key, socket] of sockets.entries()) socket.write(`GET ${key}\r\n`.repeat(100));
  for (let round = 0; round < 20; round += 1) {
    for (const socket of sockets) socket.read();
    await member.client.ask('INCR', 'counter');
    await sleep(READ_PAUSE_MS);
  }
  assert((await member.metric('memory_socket_bytes')) > MIB, 'the member reports its socket buffers');
}

async function broadcast(member: Member): Promise<void> {
  const sockets = await openPaused(member, READING_SUBSCRIBERS + SLOW_CLIENTS, 'SUBSCRIBE news');
  const readers = sockets.slice(0, READING_SUBSCRIBERS);
  for (const socket of readers) socket.resume();
  for (let sent = 0; sent < MESSAGES; sent += 1) await member.client.ask('PUBLISH', 'news', VALUE);
  const haveAll = (): boolean => readers.every(({ bytesRead }) => bytesRead > MESSAGES * VALUE.length);
  await eventually('the subscribers that read have all messages', haveAll, FOLLOW_MS);
  assert(!readers.some(({ closed }) => closed), 'the subscribers that read stay connected');
}

function followsLimit(member: Member): Promise<void> {
  const { poolBytes } = sharesOf(limitMib() * MIB);
  return eventually(
    `the pool follows ${limitMib()} MiB`,
    async () => (await member.metric('memory_pool_bytes')) === poolBytes,
    FOLLOW_MS,
  );
}

async function raiseLimit(member: Member): Promise<void> {
  const { heldMib } = usage();
  setLimitMib(RAISED_LIMIT_MIB);
  await followsLimit(member);
  await read(member, FIRST_KEYS, KEYS);
  assert(usage().heldMib > heldMib + LIMIT_STEP_MIB, 'the member uses the new memory');
}

/** The kernel kills at once if the new limit is below what a process holds. So like the kubelet, this checks the usage first. */
async function lowerLimit(member: Member): Promise<void> {
  for (let mib = limitMib() - LIMIT_STEP_MIB; mib >= LIMIT_MIB; mib -= LIMIT_STEP_MIB) {
    await eventually(`the member fits into ${mib} MiB`, () => usage().heldMib < mib - LIMIT_STEP_MIB, FOLLOW_MS);
    setLimitMib(mib);
  }
  await followsLimit(member);
}

export const STEPS: Readonly<Record<string, (member: Member) => Promise<void>>> = {
  'Fill the cache': (member) => read(member, 0, FIRST_KEYS),
  'Raise the limit, and read more': raiseLimit,
  [`Lower the limit in steps of ${LIMIT_STEP_MIB} MiB`]: lowerLimit,
  [`${SLOW_CLIENTS} slow readers`]: slowReaders,
  [`A broadcast that ${SLOW_CLIENTS} subscribers don't read`]: broadcast,
};
