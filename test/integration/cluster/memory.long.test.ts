/** Rule S17: whatever clients store, delete and store instead, the resident memory of a member stays below its limit. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { quantityToInteger } from '../../../src/api/quantity.ts';
import { dataBytesMaxOfMemory, MEMORY_LIMIT_ACCEPTED_MIN, MEMORY_LIMIT_MIN } from '../../../src/api/sizing.ts';
import { present } from '../../../src/base/assert.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { describeOutcome, RespClient } from '../../support/resp-client.ts';

const program = buildProgram();
const DATA_BYTES_MAX = dataBytesMaxOfMemory(MEMORY_LIMIT_MIN);
const BATCH_BYTES = 1024 * 1024;
/** MEMORY_SEEDS=5,6,7 tries other shapes. */
const SEEDS = (process.env['MEMORY_SEEDS'] ?? '1').split(',').map(Number);

type Words = readonly (string | Buffer | number)[];

const TYPES = ['string', 'hash', 'set', 'zset', 'list', 'stream'] as const;

interface Shape {
  readonly type: (typeof TYPES)[number];
  readonly elements: number;
  readonly elementBytes: number;
}

/** What follows the key in the command that creates a value of this shape. */
function writeOf({ type, elements, elementBytes }: Shape): readonly [name: string, words: Words] {
  const each = (words: (element: Buffer, number: number) => Words): Words =>
    Array.from({ length: elements }, (_, number) => words(Buffer.alloc(elementBytes, `${number}:`), number)).flat();
  if (type === 'string') return ['SET', [Buffer.alloc(elements * elementBytes, 'x')]];
  if (type === 'hash') return ['HSET', each((element, number) => [number, element])];
  if (type === 'zset') return ['ZADD', each((element, number) => [number % 3, element])];
  if (type === 'stream') return ['XADD', ['*', ...each((element, number) => [number, element])]];
  return [type === 'set' ? 'SADD' : 'RPUSH', each((element) => [element])];
}

/** Sizes are spread evenly over their orders of magnitude. Values of less than 1 KiB, or tiny elements, would only take longer. */
function randomShape(random: SeededRandom): Shape {
  const between = (least: number, most: number): number => Math.round(least * (most / least) ** (random.below(1000) / 1000));
  const type = present(TYPES[random.below(TYPES.length)], 'a type');
  const valueBytes = between(1024, type === 'string' ? 6_000_000 : 200_000);
  const elementBytes = between(200, Math.min(valueBytes, 30_000));
  return { type, elements: Math.ceil(valueBytes / elementBytes), elementBytes };
}

class Filler {
  readonly #client: RespClient;
  #keys: string[] = [];
  #written = 0;

  constructor(client: RespClient) {
    this.#client = client;
  }

  /** Writes until the member replies OOM, or until it has this many more keys. */
  async fill(shape: Shape, keysMax = Infinity): Promise<void> {
    const [name, words] = writeOf(shape);
    const length = Math.ceil(BATCH_BYTES / (shape.elements * (shape.elementBytes + 50)));
    for (let count = 0; count < keysMax; count += length) {
      const keys = Array.from({ length }, () => `key:${(this.#written += 1)}`);
      this.#keys.push(...keys);
      const outcomes = await Promise.all(keys.map((key) => this.#client.call(name, key, ...words)));
      const failed = outcomes.find((outcome) => outcome.type !== 'replied' || outcome.reply.type === 'error');
      if (!failed) continue;
      expect(describeOutcome(failed)).toMatch(/^-OOM/);
      return;
    }
  }

  async delete(isDeleted: (number: number) => boolean): Promise<void> {
    const marks = this.#keys.map((_, number) => isDeleted(number));
    const deleted = this.#keys.filter((_, number) => marks[number]);
    this.#keys = this.#keys.filter((_, number) => !marks[number]);
    for (let at = 0; at < deleted.length; at += 1000) await this.#client.ask('DEL', ...deleted.slice(at, at + 1000));
  }
}

/** Returns the size of the data at the end. */
async function staysWithinLimit(act: (filler: Filler) => Promise<void>, memoryLimit = MEMORY_LIMIT_MIN): Promise<number> {
  const limits = { dataBytesMax: dataBytesMaxOfMemory(memoryLimit), segmentBytes: 16 * 1024 * 1024 };
  const cluster = await LocalCluster.create({ program, members: 1, memoryLimit, limits });
  try {
    const member = await cluster.leader();
    const address = { host: '127.0.0.1', port: member.clientPort };
    const client = await RespClient.connect({ ...address, password: PASSWORD, commandTimeoutMs: 60_000 });
    await act(new Filler(client));
    client.close();
    const status = readFileSync(`/proc/${cluster.processId(member)}/status`, 'utf8');
    expect(1024 * Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1])).toBeLessThan(quantityToInteger(memoryLimit) ?? 0);
    return present(await cluster.status(member), 'the member answers').dataBytes;
  } finally {
    await cluster.stop();
  }
}

test('S17: collections take about the memory that they count for, so a member can be filled with them', async () => {
  const dataBytes = await staysWithinLimit(async (filler) => {
    await filler.fill({ type: 'set', elements: 30, elementBytes: 50 }, 8000);
    await filler.fill({ type: 'hash', elements: 60, elementBytes: 300 }, 2000);
    await filler.fill({ type: 'list', elements: 1, elementBytes: 16_000 });
  });
  expect(dataBytes).toBeGreaterThan(0.98 * DATA_BYTES_MAX);
});

test('S17: if new values never fit into the gaps of deleted ones, writes fail in time, and work again after deletes', async () => {
  const dataBytes = await staysWithinLimit(async (filler) => {
    for (const elementBytes of [10_000, 100_000, 1_000_000, 5_000_000]) {
      await filler.fill({ type: 'string', elements: 1, elementBytes });
      await filler.delete((number) => number % 6 !== 0);
    }
    await filler.delete(() => true);
    await filler.fill({ type: 'string', elements: 1, elementBytes: 10_000 });
  });
  expect(dataBytes).toBeGreaterThan(DATA_BYTES_MAX / 4);
});

test('S17: a member with the lowest accepted limit can be filled, and stays within it', async () => {
  const limit = MEMORY_LIMIT_ACCEPTED_MIN;
  const dataBytes = await staysWithinLimit(async (filler) => {
    for (const elementBytes of [10_000, 1_000_000, 100_000]) {
      await filler.fill({ type: 'string', elements: 1, elementBytes });
      await filler.delete((number) => number % 6 !== 0);
    }
    await filler.delete(() => true);
    await filler.fill({ type: 'string', elements: 1, elementBytes: 10_000 });
  }, limit);
  expect(dataBytes).toBeGreaterThan(dataBytesMaxOfMemory(limit) / 2);
});

test.each(SEEDS)(
  'S17: a member that is filled with random shapes again and again stays within its limit: seed %d',
  async (seed) => {
    const random = new SeededRandom(seed);
    await staysWithinLimit(async (filler) => {
      for (let round = 0; round < 4; round += 1) {
        await filler.fill(randomShape(random));
        const keptPercent = random.below(60);
        await filler.delete(() => random.below(100) >= keptPercent);
      }
    });
  },
);
