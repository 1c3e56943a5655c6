import { expect, test } from '@jest/globals';
import * as api from '../../src/interfaces/etcd/messages/messages.ts';
import { EtcdChecker } from './etcd-checker.ts';

const kv = (modRevision: number, value = `v${modRevision}`): api.KeyValue => ({
  ...api.KeyValue.empty,
  modRevision,
  value: Buffer.from(value),
});

function response(revision: number, ...revisions: number[]): api.WatchResponse {
  const events = revisions.map((each) => ({ type: 0, kv: kv(each), prevKv: each > 2 ? kv(each - 1) : null }));
  return { ...api.WatchResponse.empty, header: { ...api.Header.empty, revision }, events };
}

test.each<[string, (checker: EtcdChecker) => unknown, RegExp]>([
  ['a gap in a watch', (checker) => checker.watched(2, response(3, 3, 3)), /revision 2, got 3/],
  ['a repeated event', (checker) => checker.watched(3, response(2, 2, 2)), /revision 3, got 2/],
  ['a split revision', (checker) => checker.watched(2, response(2, 2)), /part of a revision/],
  ['progress before an event', (checker) => checker.watched(3, response(3)), /before it got 3/],
  ['a cancellation without a cause', (checker) => checker.watched(2, { ...response(3), canceled: true }), /without a compaction/],
  ['an outdated read', (checker) => checker.read(3, 2, [kv(2), kv(2)]), /after a client had seen 3/],
  ['a lost write', (checker) => checker.written(2, 3, 'other', kv(2)), /has the values/],
  ['a repeated write', (checker) => checker.written(3, 4, 'v3', kv(3)), /revisions 3 and 4/],
  ['a rejected write that took effect', (checker) => checker.rejected('v3'), /took effect/],
])('the checker of the etcd API finds %s', (_title, act, finding) => {
  const checker = new EtcdChecker();
  expect(checker.watched(2, response(3, 2, 2, 3, 3))).toBe(4);
  expect(() => act(checker)).toThrow(finding);
});
