import { describe, expect, test } from '@jest/globals';
import {
  checkCalls,
  checkLease,
  checkPace,
  checkScaleUp,
  checkRest,
  checkShardRemoval,
  checkVolumeDeletion,
  checkWrites,
  RAISE_MS_MAX,
} from './world-rules.ts';

const look = { type: 'status', fields: ['observedAt'] };
const lease = { type: 'lease', fields: [] };

describe('S20: an idle cluster', () => {
  test('the Lease and, twice in 310 s, observedAt may be written', () => {
    expect(checkRest([lease, lease, look, look], 310_000)).toBeNull();
  });

  test('one comparison of the content may be reported, and excuses no other field', () => {
    const compared = { type: 'status', fields: ['observedAt', 'contentComparedAt'] };
    expect(checkRest([compared], 310_000)).toBeNull();
    expect(checkRest([compared, compared], 310_000)).toMatch(/contentComparedAt is written 2 times/);
    expect(checkRest([{ ...compared, fields: [...compared.fields, 'ready'] }], 310_000)).toMatch(/^S20: while idle/);
  });

  test('a write may be repeated once for the same resourceVersion, because only one is stored', () => {
    const compared = (version: string) => ({ type: 'status', fields: ['contentComparedAt'], version });
    expect(checkRest(['1', '1'].map(compared), 310_000)).toBeNull();
    expect(checkRest(['1', '2'].map(compared), 310_000)).toMatch(/written 2 times/);
    expect(checkRest(['1', '1', '1'].map(compared), 310_000)).toMatch(/written 2 times/);
  });

  test('any other write is a violation', () => {
    expect(checkRest([lease, { type: 'status', fields: ['observedAt', 'ready'] }], 310_000)).toMatch(/^S20: while idle/);
    expect(checkRest([{ type: 'apply-stateful-set', fields: [] }], 10_000)).toMatch(/^S20: while idle/);
  });

  test('writing observedAt in every reconcile is a violation', () => {
    expect(checkRest([look, look], 11_000)).toMatch(/observedAt is written 2 times/);
  });

  test('storage may be written once a minute, and excuses no other field', () => {
    const usage = { type: 'status', fields: ['observedAt', 'storage'] };
    expect(checkRest([usage, usage], 110_000)).toBeNull();
    expect(checkRest([usage, usage, usage], 110_000)).toMatch(/storage is written 3 times/);
    expect(checkRest([{ ...usage, fields: [...usage.fields, 'ready'] }], 110_000)).toMatch(/^S20: while idle/);
  });
});

describe('the lease', () => {
  test('an operator without it must not write', () => {
    expect(checkLease({ writer: 'one', holder: 'two' })).toMatch(/two holds the lease/);
  });

  test('its holder may write', () => {
    expect(checkLease({ writer: 'one', holder: 'one' })).toBeNull();
  });
});

test('S4: the volume of a member must not be deleted; that of a removed member may be', () => {
  expect(checkVolumeDeletion('pv-1', 'id', true)).toMatch(/^S4/);
  expect(checkVolumeDeletion('pv-1', 'id', false)).toBeNull();
  expect(checkVolumeDeletion('pv-1', null, false)).toBeNull();
});

test('a missing acknowledged write is a loss', () => {
  expect(checkWrites(10, 9)).toMatch(/lost/);
  expect(checkWrites(10, 10)).toBeNull();
});

test('too many calls are a hot loop', () => {
  expect(checkCalls(101, 100)).toMatch(/hot loop/);
  expect(checkCalls(100, 100)).toBeNull();
});

test('S7: a member without a pod is a violation unless a reconcile is about to start it', () => {
  expect(checkScaleUp(['orders-shard-0-2'], RAISE_MS_MAX)).toMatch(/^S7: .*orders-shard-0-2/);
  expect(checkScaleUp(['orders-shard-0-2'], RAISE_MS_MAX - 1)).toBeNull();
  expect(checkScaleUp([], RAISE_MS_MAX)).toBeNull();
});

test('an operator that never stops making calls is in a hot loop, whatever faults it had', () => {
  expect(checkPace(10_000)).toMatch(/hot loop/);
  expect(checkPace(400)).toBeNull();
});

test('S25: a shard must not be removed while it owns slots, or while slots move to it', () => {
  const all = { owned: [{ first: 0, last: 16_383, epoch: 2 }], outgoing: null };
  expect(checkShardRemoval(1, [all])).toBeNull();
  expect(checkShardRemoval(1, [{ ...all, owned: [{ first: 1, last: 16_383, epoch: 2 }] }])).toMatch(/^S25: .* slots 0$/);
  expect(checkShardRemoval(1, [{ ...all, outgoing: { target: 1, slots: [], phase: 'copying', problem: null } }])).toMatch(/^S25/);
});
