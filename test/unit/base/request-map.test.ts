import { expect, test } from '@jest/globals';
import { RequestMap } from '../../../src/base/request-map.ts';

test('keeps its entries and their order while many others come and go', () => {
  const map = new RequestMap<number, string>();
  map.set(-1, 'slow');
  for (let request = 0; request < 1000; request += 1) {
    map.set(request, `request ${request}`);
    if (request >= 2) expect(map.take(request - 2)).toBe(`request ${request - 2}`);
  }
  expect(map.take(0)).toBeUndefined();
  expect(map.size).toBe(3);
  expect(map.values()).toEqual(['slow', 'request 998', 'request 999']);
});

test('all entries can be taken in a loop over them', () => {
  const map = new RequestMap<number, number>();
  for (let request = 0; request < 200; request += 1) map.set(request, request);
  const taken = map.entries().map(([request]) => map.take(request));
  expect(taken).toEqual(Array.from({ length: 200 }, (_, request) => request));
  expect(map.size).toBe(0);
});
