/** A rollback applies the log again, but not its messages. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import type { Reply } from '../../../../src/base/reply.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('subscribers get each keyspace notification once, although their member rolls back', async () => {
  const group = await NodeGroup.create(3, {}, undefined, 'PrimaryReplica');
  const primary = present(group.leader(), 'a primary');
  const heard: string[] = [];
  const { subscriptions } = group.connect(primary);
  const textOf = (item: Reply): string => (item.type === 'bulk' ? Buffer.from(item.bytes).toString() : item.type);
  subscriptions.add('pattern', Buffer.from('__keyevent*'), {
    push: (items) => heard.push(items.slice(1).map(textOf).join(' ')),
    // It stands for one that subscribes again at once.
    disconnect: () => undefined,
    sinceMs: 0,
  });
  let isSet = false;
  group.connect(primary).write({ type: 'notify-events', flags: 'KEA' }, () => (isSet = true));
  await group.until('notifications are on', () => isSet);
  for (const key of ['a', 'b', 'c']) expect(await group.run(primary, 'SET', key, '1')).toBe('OK');
  await group.time.advance(500);
  const before = [...heard];
  group.isolate(primary);
  expect(await group.run(primary, 'SET', 'lost', '1')).toBe('OK');
  await group.until('another leads', () => ![null, primary].includes(group.leader()));
  group.heal();
  await group.until(
    'it has rolled back',
    () => primary.logged.includes('rolled-back') && !!primary.node?.serving?.replica.status.leader,
  );
  await group.time.advance(1000);
  expect(heard.filter((text) => text.endsWith(' a'))).toHaveLength(before.filter((text) => text.endsWith(' a')).length);
});
