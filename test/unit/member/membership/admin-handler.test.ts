/** Requests to the leader that are not commands: changes of the configuration, transfers, and confirmations of leadership. */
import { expect, test } from '@jest/globals';
import { ADMIN_REQUESTS_MAX } from '../../../../src/member/membership/admin-handler.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('S19: a flood of status calls is confirmed, and neither a transfer nor a backup is rejected', async () => {
  const group = await NodeGroup.create(3);
  const { admin, saver } = group.servingOf(present(group.leader(), 'a leader'));
  const outcomes: boolean[] = [];
  const flood = (): void => {
    for (let call = 0; call < 2 * ADMIN_REQUESTS_MAX; call += 1)
      void admin.confirmLeadership().then((confirmed) => outcomes.push(confirmed));
  };
  flood();
  let saved: boolean | null = null;
  void saver.save().then(({ ok }) => (saved = ok));
  await group.until('the backup begins', () => saved !== null);
  expect(saved).toBe(true);
  await group.until('the status calls are answered', () => outcomes.length === 2 * ADMIN_REQUESTS_MAX);
  expect(new Set(outcomes)).toEqual(new Set([true]));
  flood();
  let transferred: boolean | null = null;
  void admin.transferLeadership(null).then(({ ok }) => (transferred = ok));
  await group.until('the transfer ends', () => transferred !== null);
  expect(transferred).toBe(true);
});
