import type { LookupAddress } from 'node:dns';
import { expect, test } from '@jest/globals';
import { HostLookup, SLOW_LOOKUP_MS } from '../../../../src/replication/peers/host-lookup.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const TIMEOUT_MS = 10_000;

/** A resolver for which names in `silent` time out. */
function world() {
  const time = new VirtualTime();
  const state = { silent: ['gone-1', 'gone-2'], running: [] as string[], address: '10.0.0.1' };
  const resolve = async (host: string): Promise<LookupAddress[]> => {
    if (!state.silent.includes(host)) return [{ address: state.address, family: 4 }];
    state.running.push(host);
    await new Promise<void>((done) => time.schedule(TIMEOUT_MS, done));
    state.running.shift();
    throw new Error('EAI_AGAIN');
  };
  const hosts = new HostLookup(resolve, time);
  const addressOf = (host: string): Promise<string | undefined> =>
    hosts.addressesOf(host).then(
      ([first]) => first?.address,
      () => 'failed',
    );
  return { time, state, addressOf };
}

test('names without an answer are looked up once for all attempts, and then take turns', async () => {
  const { time, state, addressOf } = world();
  const attempts = ['gone-1', 'gone-2', 'gone-1', 'gone-1'].map(addressOf);
  expect(state.running).toEqual(['gone-1', 'gone-2']);
  await time.advance(TIMEOUT_MS);
  expect(new Set(await Promise.all(attempts))).toEqual(new Set(['failed']));
  const later = ['gone-1', 'gone-2'].map(addressOf);
  expect(await addressOf('healthy')).toBe('10.0.0.1');
  await time.advance(1);
  expect(state.running).toEqual(['gone-1']);
  state.silent = [];
  await time.advance(TIMEOUT_MS);
  expect(await Promise.all(later)).toEqual(['failed', '10.0.0.1']);
});

test('the last address of a name is used only while DNS is slow', async () => {
  const { time, state, addressOf } = world();
  expect(await addressOf('member')).toBe('10.0.0.1');
  state.address = '10.0.0.2';
  expect(await addressOf('member')).toBe('10.0.0.2');
  state.silent.push('member');
  const address = addressOf('member');
  await time.advance(SLOW_LOOKUP_MS);
  expect(await address).toBe('10.0.0.2');
});
