import { expect, test } from '@jest/globals';
import { fromJson, toJson } from '../../../../../src/interfaces/etcd/messages/json.ts';
import * as api from '../../../../../src/interfaces/etcd/messages/messages.ts';
import { decode, encode } from '../../../../../src/interfaces/etcd/messages/protobuf.ts';
import { MalformedBytesError } from '../../../../../src/base/bytes.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { RandomRequests } from '../../../../support/etcd-requests.ts';

test('requests round-trip through both formats', () => {
  const requests = new RandomRequests(new SeededRandom(1));
  requests.revision = 2 ** 52;
  for (let count = 0; count < 100; count += 1) {
    const txn = requests.txn();
    expect(decode(api.TxnRequest, encode(api.TxnRequest, txn))).toEqual(txn);
    expect(fromJson(api.TxnRequest, JSON.stringify(toJson(api.TxnRequest, txn)))).toEqual(txn);
  }
});

test('numbers are encoded as the Protocol Buffers specification requires', () => {
  expect(encode(api.LeaseGrantRequest, { ttl: 150, id: -2n }).toString('hex')).toBe('08960110feffffffffffffffff01');
});

test('packed lists are read, and unknown fields are skipped', () => {
  const request = decode(api.WatchCreateRequest, Buffer.from('2a020100' + '7801' + '7a0141' + '3001', 'hex'));
  expect(request).toMatchObject({ filters: [1, 0], prevKv: true });
});

test.each(['0a05', '0a', '08', '18ffffffffffffffffffff01', '0801', '7b', '7900'])('the bytes %s are rejected', (hex) => {
  expect(() => decode(api.RangeRequest, Buffer.from(hex, 'hex'))).toThrow(MalformedBytesError);
});

test('messages that are nested too deeply are rejected', () => {
  let txn: api.TxnRequest = api.TxnRequest.empty;
  for (let depth = 0; depth < 100; depth += 1)
    txn = { ...api.TxnRequest.empty, success: [{ ...api.RequestOp.empty, requestTxn: txn }] };
  expect(() => decode(api.TxnRequest, encode(api.TxnRequest, txn))).toThrow(/nested/);
  expect(() => fromJson(api.TxnRequest, JSON.stringify(toJson(api.TxnRequest, txn)))).toThrow(/nested/);
});

test('JSON accepts 64-bit IDs as numbers, and field names in snake case or camel case', () => {
  expect(
    fromJson(api.PutRequest, '{"lease": 9223372036854775807, "prevKv": true, "ignore_value": true, "retry": null}'),
  ).toMatchObject({
    lease: 2n ** 63n - 1n,
    prevKv: true,
    ignoreValue: true,
  });
});

test.each(['[]', '{', '{"key":"!"}', '{"limit":1.5}', '{"limit":"9223372036854775808"}', '{"sort_order":"UP"}'])(
  '%s is rejected',
  (text) => {
    expect(() => fromJson(api.RangeRequest, text)).toThrow(MalformedBytesError);
  },
);
