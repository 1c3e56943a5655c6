import { expect, test } from '@jest/globals';
import { SharedCalls } from '../../../../../src/interfaces/redis/sessions/shared-calls.ts';

test('further callers get another call if one has as many as allowed', () => {
  const calls = new SharedCalls<number>(2);
  const open: ((result: number) => void)[] = [];
  const heard: number[] = [];
  const send = (done: (result: number) => void): void => void open.push(done);
  for (let left = 6; left > 0; left -= 1) calls.call('all', send, (result) => heard.push(result));
  for (const result of [1, 2, 3, 4]) open.pop()?.(result);
  expect(heard).toEqual([1, 2, 2, 3, 3, 4]);
});

test('callers share a call, but never one that started before they asked', () => {
  const calls = new SharedCalls<number>();
  const open: ((result: number) => void)[] = [];
  const heard: string[] = [];
  const ask = (name: string, key: string): void =>
    calls.call(
      key,
      (done) => open.push(done),
      (result) => heard.push(`${name} ${result}`),
    );
  ask('first', 'all');
  ask('second', 'all');
  ask('third', 'subscribers');
  ask('fourth', 'all');
  for (const result of [1, 2, 3]) {
    expect(open).toHaveLength(1);
    open.pop()?.(result);
  }
  expect(heard).toEqual(['first 1', 'second 2', 'fourth 2', 'third 3']);
  expect(open).toEqual([]);
});

test('a call is dropped if all its callers are gone, and any number may be answered at once', () => {
  const calls = new SharedCalls<number>();
  const open: ((result: number) => void)[] = [];
  const heard: number[] = [];
  const hear = (result: number): void => void heard.push(result);
  calls.call('first', (done) => open.push(done), hear);
  for (let at = 1; at <= 40_000; at += 1)
    calls.call(
      String(at),
      (done) => done(at),
      hear,
      () => at % 2 === 1,
    );
  calls.call('1', () => undefined, hear);
  open.pop()?.(0);
  expect(heard.slice(0, 5)).toEqual([0, 1, 1, 2, 4]);
  expect(heard).toHaveLength(20_003);
});
