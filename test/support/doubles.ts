import { SeededRandom } from '../../src/base/random.ts';

/** Finite doubles other than 0: all powers of two and ten with their neighbours, and random ones of each kind that is written differently. */
export function sampleDoubles(rounds: number): readonly number[] {
  const [random, bits] = [new SeededRandom(1), new DataView(new ArrayBuffer(8))];
  const powers = [
    ...Array.from({ length: 2098 }, (_, at) => 2 ** (at - 1074)),
    ...Array.from({ length: 632 }, (_, at) => Number(`1e${at - 323}`)),
  ];
  const values = powers.flatMap((power) => [power, -power, power * (1 + 2 ** -52), power * (1 - 2 ** -53)]);
  for (let round = 0; round < rounds; round += 1) {
    for (const at of [0, 4]) bits.setUint32(at, random.below(2 ** 32));
    const digits = String(bits.getBigUint64(0)).slice(0, 1 + random.below(19));
    values.push(bits.getFloat64(0), Number(digits), Number(`${digits}e${random.below(50) - 30}`));
    values.push(Number(digits) / 2 ** random.below(70), 1_798_600_000 + random.below(2 ** 32) / 1e6);
  }
  return values.filter((value) => Number.isFinite(value) && value !== 0);
}
