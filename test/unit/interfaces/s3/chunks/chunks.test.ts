/** Chunks on a simulated disk, and between two members. */
import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { Readable } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { allBlocks, BLOCK_BYTES, sealBlocks } from '../../../../../src/interfaces/s3/chunks/blocks.ts';
import type { Block, Chunk } from '../../../../../src/interfaces/s3/chunks/blocks.ts';
import { ChunkClient } from '../../../../../src/interfaces/s3/chunks/chunk-client.ts';
import { answerChunkCall } from '../../../../../src/interfaces/s3/chunks/chunk-server.ts';
import type { ShardHandler } from '../../../../../src/interfaces/s3/chunks/chunk-server.ts';
import { ChunkStore } from '../../../../../src/interfaces/s3/chunks/chunk-store.ts';
import { NONCE_AGE_MS_MAX, NONCES_PER_SENDER_MAX, ReplayGuard } from '../../../../../src/interfaces/s3/chunks/replay-guard.ts';
import { readMessage } from '../../../../../src/interfaces/s3/chunks/shard-protocol.ts';
import { joinBlocks, splitBlocks } from '../../../../../src/interfaces/s3/chunks/whole-chunk.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { ByteSource } from '../../../../../src/system/byte-source.ts';
import { systemClock } from '../../../../../src/system/clock.ts';
import { StreamingServer } from '../../../../../src/system/streaming-server.ts';
import { freePorts } from '../../../../support/ports.ts';
import { SimulatedDisk } from '../../../../support/simulated-disk.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';

const [ID, NEXT_ID] = ['a'.repeat(16), 'b'.repeat(16)];
const content = randomBytes(BLOCK_BYTES + 100);
const chunk: Chunk = { blob: '12'.repeat(16), index: 0, size: content.length };
const PATH = `chunks/cluster/${ID}/12/${chunk.blob}.0`;

const open = (disk: SimulatedDisk, memberId = ID, reserveBytes = 0) =>
  ChunkStore.open({ disk, clusterId: 'cluster', memberId, reserveBytes: () => reserveBytes });
const blocksOf = (each: Chunk, bytes = content) => sealBlocks(each, new ByteSource(Readable.from([bytes])));

async function hasContent(blocks: AsyncIterable<Block>): Promise<boolean> {
  const pieces: Buffer[] = [];
  for await (const block of blocks) pieces.push(...block.content);
  return Buffer.concat(pieces).equals(content);
}

async function stored(): Promise<{ readonly disk: SimulatedDisk; readonly store: ChunkStore }> {
  const disk = new SimulatedDisk();
  const store = await open(disk);
  await store.write(chunk, blocksOf(chunk));
  return { disk, store };
}

test('a chunk survives a power failure as soon as its write has resolved (S26)', async () => {
  const after = await open((await stored()).disk.afterCrash(new SeededRandom(1), 'lose-all'));
  expect(await hasContent(after.read(chunk, allBlocks(chunk)))).toBe(true);
});

test('an interrupted write keeps the existing file and leaves nothing behind', async () => {
  const { disk, store } = await stored();
  const before = disk.listing();
  const truncated = (await joinBlocks(blocksOf(chunk))).subarray(0, -1);
  await expect(store.write(chunk, splitBlocks(chunk, truncated))).rejects.toMatchObject({ code: 'incomplete' });
  expect([await store.damageOf(chunk), disk.listing()]).toEqual([null, before]);
});

test.each<[string, (disk: SimulatedDisk, store: ChunkStore) => unknown]>([
  ['a flipped bit', (disk) => disk.flipBit(PATH, BLOCK_BYTES + 50, 3)],
  ['a short file', (disk) => disk.shorten(PATH, BLOCK_BYTES + 4)],
  ['a lost file', (disk) => disk.remove(PATH)],
  [
    'the file of another chunk',
    async (disk, store) => {
      await store.write({ ...chunk, index: 1 }, blocksOf({ ...chunk, index: 1 }));
      await disk.rename(PATH.replace(/0$/, '1'), PATH);
    },
  ],
])('%s is detected as damage', async (_, damage) => {
  const { disk, store } = await stored();
  await damage(disk, store);
  await expect(hasContent(store.read(chunk, allBlocks(chunk)))).rejects.toMatchObject({ code: 'damaged' });
  expect(await store.adopt(chunk)).toBe(false);
});

test('concurrent writes never use the reserve of the log (S17)', async () => {
  const [capacityBytes, reserveBytes] = [10 * BLOCK_BYTES, 6 * BLOCK_BYTES];
  const disk = new SimulatedDisk({ capacityBytes });
  const store = await open(disk, ID, reserveBytes);
  const write = (index: number) => store.write({ ...chunk, index }, blocksOf({ ...chunk, index }));
  await write(0);
  const results = await Promise.allSettled([1, 2, 3, 4, 5, 6].map(write));
  expect(results).toContainEqual({ status: 'rejected', reason: expect.objectContaining({ code: 'disk-full' }) });
  expect(disk.usedBytes).toBeLessThanOrEqual(capacityBytes - reserveBytes);
});

test('a damaged chunk is repaired even if only the reserve is free', async () => {
  const { disk } = await stored();
  const store = await open(disk, ID, Number.MAX_SAFE_INTEGER);
  disk.flipBit(PATH, 50, 3);
  await store.write(chunk, blocksOf(chunk));
  expect(await store.damageOf(chunk)).toBeNull();
});

test.each(['ENOSPC', 'EDQUOT'])('S17: with %s for new folders, chunks are read, and later written again', async (code) => {
  let isFull = true;
  const disk = (await stored()).disk.fork({ fault: ({ kind }) => (isFull && kind === 'makeFolder' ? code : null) });
  const store = await open(disk);
  expect(await hasContent(store.read(chunk, allBlocks(chunk)))).toBe(true);
  const next = { ...chunk, index: 1 };
  await expect(store.write(next, blocksOf(next))).rejects.toMatchObject({ code: 'disk-full' });
  isFull = false;
  await store.write(next, blocksOf(next));
  expect(await store.damageOf(next)).toBeNull();
});

test('a lost subfolder is created again', async () => {
  const { disk, store } = await stored();
  await disk.remove(`chunks/cluster/${ID}/12`);
  await store.write(chunk, blocksOf(chunk)).catch(() => store.write(chunk, blocksOf(chunk)));
  expect(await store.damageOf(chunk)).toBeNull();
});

test('a member with a new ID keeps the chunks that it adopts, and drops the others', async () => {
  const { disk, store: former } = await stored();
  await former.write({ ...chunk, index: 1 }, blocksOf({ ...chunk, index: 1 }));
  const store = await open(disk, NEXT_ID);
  expect(await store.adopt(chunk)).toBe(true);
  await store.dropInherited();
  expect(await disk.list('chunks/cluster')).toEqual([NEXT_ID]);
  const after = await open(disk.afterCrash(new SeededRandom(1), 'lose-all'), NEXT_ID);
  expect(await after.damageOf(chunk)).toBeNull();
});

describe('between members', () => {
  async function twoMembers(secret: string, handler: Partial<ShardHandler> = {}) {
    const { store } = await stored();
    const parts = {
      replays: new ReplayGuard(systemClock),
      content: { shard: 0, answer: () => Promise.resolve({}), receive: () => Promise.resolve({}), ...handler },
      secret: () => 'secret',
      store: () => Promise.resolve(store),
      onDamage: () => undefined,
    };
    const [errors, requests]: [unknown[], IncomingMessage[]] = [[], []];
    const server = new StreamingServer(
      (request, response) => {
        requests.push(request);
        return answerChunkCall(parts, request, response);
      },
      (error) => errors.push(error),
      undefined,
    );
    const [port = 0] = await freePorts(1);
    await server.listen({ host: '127.0.0.1', port }, (error) => errors.push(error));
    const dial = () => connect(port, '127.0.0.1');
    const client = new ChunkClient({ clock: systemClock, random: new SeededRandom(1), secret: () => secret, dial });
    const close = async (): Promise<void> => {
      client.close();
      await server.close(0);
      expect(errors).toEqual([]);
    };
    return { store, client, port, requests, close };
  }

  test.each([
    ['succeed with the right secret and ID', 'secret', ID, true],
    ['fail with a wrong secret (S19)', 'guess', ID, false],
    ['fail with the ID of another member', 'secret', NEXT_ID, false],
  ])('transfers %s', async (_, secret, id, succeeds) => {
    const { store, client, close } = await twoMembers(secret);
    const peer = { id, name: 'member' };
    const second = { ...chunk, index: 1 };
    const sent = await client.send(peer, second, blocksOf(second), new AbortController().signal).then(
      () => true,
      () => false,
    );
    const read = await hasContent(client.read(peer, chunk, allBlocks(chunk))).catch(() => false);
    await close();
    expect([sent, read, (await store.damageOf(second)) === null]).toEqual([succeeds, succeeds, succeeds]);
  });

  test('a recorded request cannot be replayed (S19)', async () => {
    const { client, port, requests, close } = await twoMembers('secret');
    const read = await hasContent(client.read({ id: ID, name: 'member' }, chunk, allBlocks(chunk)));
    const { url, headers } = requests[0]!;
    const recorded = Object.entries(headers).filter(([name]) => name.startsWith('quorate-')) as [string, string][];
    const { status } = await fetch(`http://127.0.0.1:${port}${url}`, { headers: recorded });
    await close();
    expect([read, recorded.length, status]).toEqual([true, 2, 403]);
  });

  test.each([
    ['is answered by its shard', 1, 1, true],
    ['is rejected by another shard', 2, 1, false],
    ['is rejected by shard 0, whose blobs belong to objects', 0, 0, false],
  ])('a drop %s (S26)', async (_, shard, addressed, succeeds) => {
    const { client, close } = await twoMembers('secret', { shard });
    const reply = await client
      .ask({ id: ID, name: 'member' }, addressed, { type: 'drop', blobs: [chunk.blob] }, 5000)
      .catch(() => null);
    await close();
    expect(reply).toEqual(succeeds ? {} : null);
  });

  test('an upload whose body fails never looks complete to the other shard (S26)', async () => {
    let onReceive: (outcome: { readonly ended: Promise<Buffer> }) => void = () => undefined;
    const received = new Promise<Parameters<typeof onReceive>[0]>((resolve) => (onReceive = resolve));
    const receive: ShardHandler['receive'] = async (_, body) => {
      const ended = readMessage(body);
      onReceive({ ended });
      await ended;
      return {};
    };
    async function* body(): AsyncGenerator<Buffer, void, undefined> {
      yield Buffer.from('start');
      await received;
      throw new Error('bad digest');
    }
    const { client, close } = await twoMembers('secret', { shard: 1, receive });
    await expect(client.upload({ id: ID, name: 'member' }, 1, chunk.blob, body())).rejects.toThrow('bad digest');
    await expect((await received).ended).rejects.toMatchObject({ code: 'ECONNRESET' });
    await close();
  });

  test('an endless upload stops with the failure that the other shard reports', async () => {
    const failure = { code: 'full', message: 'no room' } as const;
    const { client, close } = await twoMembers('secret', { shard: 1, receive: () => Promise.resolve({ failure }) });
    const endless = new Readable({ read: () => void endless.push(Buffer.alloc(BLOCK_BYTES)) });
    expect(await client.upload({ id: ID, name: 'member' }, 1, chunk.blob, endless)).toEqual({ failure });
    await close();
  });

  test('nonces are accepted once and in any order, and stay rejected after they are forgotten', () => {
    const clock = new VirtualTime();
    const guard = new ReplayGuard(clock);
    const accepts = (number: number, sender = 'a', ageMs = 0) => guard.accepts(`${clock.wallMs() - ageMs}-${sender}-${number}`);
    expect([accepts(2), accepts(1), accepts(2), accepts(2, 'b')]).toEqual([true, true, false, true]);
    expect(Array.from({ length: NONCES_PER_SENDER_MAX }, (_, at) => accepts(3 + at))).not.toContain(false);
    expect([accepts(1), accepts(2), accepts(3, 'b', NONCE_AGE_MS_MAX + 1), accepts(3, 'b')]).toEqual([false, false, false, true]);
  });
});
