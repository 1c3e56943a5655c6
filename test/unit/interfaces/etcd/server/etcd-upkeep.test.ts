/** The leader's background work for the etcd API, on virtual time. */
import { expect, test } from '@jest/globals';
import type { Draft } from '../../../../../src/interfaces/etcd/messages/schema.ts';
import type { Operation } from '../../../../../src/interfaces/etcd/store/machine.ts';
import { Backend } from '../../../../../src/interfaces/etcd/server/backend.ts';
import { HISTORY_KEPT_MS } from '../../../../../src/interfaces/etcd/server/limits.ts';
import { Upkeep } from '../../../../../src/interfaces/etcd/server/upkeep.ts';
import { NodeGroup } from '../../../../support/node-group.ts';

const key = Buffer.from('a');
const ignore = (): void => undefined;

async function groupOf(size: number) {
  const group = await NodeGroup.create(size, { dataBytesMax: 100_000 });
  for (const { node } of group.members) new Upkeep(node!, { debug: ignore, info: ignore, warn: ignore, error: ignore }).start();
  const write = async (operation: Draft<Operation>): Promise<void> => {
    let isDone = false;
    void new Backend(group.leader()!.node!).write({ isClosed: false }, operation).then(() => (isDone = true));
    await group.until('the write is acknowledged', () => isDone);
  };
  return { group, write, store: () => new Backend(group.leader()!.node!).store! };
}

test('a lease outlasts an outage that is longer than its TTL, and expires one TTL after it', async () => {
  const { group, write, store } = await groupOf(3);
  await write({ grant: { id: 1n, ttl: 10 } });
  await write({ txn: { success: [{ requestPut: { key, lease: 1n } }] } });
  await group.time.advance(5000);
  for (const member of group.members) group.isolate(member);
  await group.time.advance(20_000);
  group.heal();
  await group.until('there is a leader', () => group.leader() !== null);
  await group.time.advance(9000);
  expect(store().get(key)).not.toBeNull();
  await group.time.advance(2000);
  expect(store().get(key)).toBeNull();
});

test('a lease keeps its TTL if all clocks are set forward', async () => {
  const { group, write, store } = await groupOf(3);
  await write({ grant: { id: 1n, ttl: 10 } });
  await write({ txn: { success: [{ requestPut: { key, lease: 1n } }] } });
  await group.time.advance(1000);
  for (const member of group.members) member.clockErrorMs = 60_000;
  await group.time.advance(8000);
  expect(store().get(key)).not.toBeNull();
  await group.time.advance(3000);
  expect(store().get(key)).toBeNull();
});

test('old history is compacted only when memory is almost full, and recent history stays', async () => {
  const { group, write, store } = await groupOf(1);
  const put = async (): Promise<void> => write({ txn: { success: [{ requestPut: { key, value: Buffer.alloc(20_000) } }] } });
  for (let count = 0; count < 3; count += 1) await put();
  await group.time.advance(2 * HISTORY_KEPT_MS + 1000);
  expect(store().compactRevision).toBe(0);
  await put();
  await group.time.advance(1000);
  expect([store().compactRevision, store().revision]).toEqual([4, 5]);
});
