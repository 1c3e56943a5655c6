import { expect, test } from '@jest/globals';
import {
  distance,
  distanceWithin,
  positionAt,
  rangesAround,
  scoreOf,
} from '../../../../../src/interfaces/redis/commands/geohash.ts';
import { arcsine, cosine, sine } from '../../../../../src/interfaces/redis/commands/trigonometry.ts';

test('sine, cosine and arcsine are exact to the last digits', () => {
  let worst = 0;
  for (let x = -6.28; x < 6.28; x += 0.001)
    worst = Math.max(worst, Math.abs(sine(x) - Math.sin(x)), Math.abs(cosine(x) - Math.cos(x)));
  for (let x = 0; x <= 1; x += 0.0001) worst = Math.max(worst, Math.abs(arcsine(x) - Math.asin(x)));
  expect(worst).toBeLessThan(5e-16);
});

test('a search reads only a small part of the positions, and misses none', () => {
  const positions = Array.from({ length: 5000 }, (_, at) => ({
    longitude: ((at * 137.508) % 360) - 180,
    latitude: ((at * 71.31) % 160) - 80,
  }));
  const scores = positions.map(scoreOf);
  for (const centre of positions.slice(0, 20)) {
    const shape = { centre, radius: 300_000 };
    const ranges = rangesAround(shape);
    const read = new Set(scores.filter((score) => ranges.some(({ start, end }) => score >= start && score < end)));
    const missed = scores.filter((score) => distanceWithin(shape, positionAt(score)) !== null && !read.has(score));
    expect(missed).toEqual([]);
    expect(read.size).toBeLessThan(scores.length / 20);
  }
  expect(distance({ longitude: 0, latitude: 0 }, { longitude: 90, latitude: 0 })).toBeCloseTo((6372797.560856 * Math.PI) / 2, 3);
});
