import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../../src/base/random.ts';
import { BLOCK_BYTES, shelvedBytes } from '../../../src/store/blocks/shelves.ts';
import { LargeValue } from '../../../src/store/value.ts';
import { processMemory } from '../../../src/system/memory-guard.ts';

const OWNER = {};
const LENGTHS = [1025, 3000, BLOCK_BYTES - 1, BLOCK_BYTES, BLOCK_BYTES + 1, 2 * BLOCK_BYTES + 3000, 5 * BLOCK_BYTES];

async function collect(): Promise<void> {
  for (let round = 0; round < 2; round += 1) {
    processMemory().collect('major');
    await sleep(10);
  }
}

test.each([1, 2, 3])('values keep their bytes while others are written, shared, shelved and freed: seed %d', async (seed) => {
  const random = new SeededRandom(seed);
  const bytesOf = (length: number): Buffer => Buffer.alloc(length, random.hex(14));
  const create = () => {
    const bytes = bytesOf(LENGTHS[random.below(LENGTHS.length)]!);
    return { value: LargeValue.of(Buffer.from(bytes), OWNER), bytes };
  };
  const pairs = Array.from({ length: 700 }, create);
  const lent: { readonly view: Buffer; readonly bytes: Buffer }[] = [];
  for (let round = 0; round < 4; round += 1) {
    for (let step = 0; step < 600; step += 1) {
      const at = random.below(pairs.length);
      const { value, bytes } = pairs[at]!;
      const [offset, kind] = [random.below(bytes.length + 3000), random.below(4)];
      if (kind === 0) pairs[at] = create();
      else if (kind === 1) pairs[random.below(pairs.length)] = { value: value.share({}), bytes };
      else if (kind === 2 && offset < bytes.length) lent.push({ view: value.lend(null, offset), bytes: bytes.subarray(offset) });
      else {
        const patch = bytesOf(1 + random.below(random.below(2) === 0 ? 50 : 40_000));
        const changed = Buffer.concat([bytes], Math.max(bytes.length, offset + patch.length));
        patch.copy(changed, offset);
        pairs[at] = { value: value.write(offset, patch, OWNER), bytes: changed };
        pairs[at].value.forgetPatches();
      }
    }
    await collect();
    expect(pairs.findIndex(({ value, bytes }) => !value.equals(bytes) || value.byteAt(bytes.length - 1) !== bytes.at(-1))).toBe(
      -1,
    );
    expect(lent.findIndex(({ view, bytes }) => !view.equals(bytes))).toBe(-1);
  }
  expect(pairs.findIndex(({ value, bytes }) => !Buffer.concat([...value.pieces()]).equals(bytes))).toBe(-1);
});

test('S17: deleted values leave no gaps on their shelf', async () => {
  await collect();
  const before = shelvedBytes();
  let values = Array.from({ length: 2000 }, (_, at) => LargeValue.of(Buffer.alloc(BLOCK_BYTES + 2048, at), OWNER));
  expect(shelvedBytes() - before).toBeGreaterThan(1900 * 2048);
  values = values.filter((_, at) => at % 10 === 0);
  await collect();
  expect(shelvedBytes() - before).toBeLessThan(220 * 2048);
  expect(values.every((value, at) => value.equals(Buffer.alloc(value.length, 10 * at)))).toBe(true);
});
