/** How the operator gives users to members and applications. The tests decide when a member loads the file. */
import { beforeEach, expect, test } from '@jest/globals';
import { passwordHash, revisionOf } from '../../../src/api/users/users-file.ts';
import { SECRETS } from '../../../src/system/kubernetes/resources.ts';
import { PASSWORDS_CHECK_INTERVAL_MS } from '../../../src/operator/observe/users.ts';
import { PREVIOUS_PASSWORDS_MAX } from '../../../src/operator/plan/shared/user-facts.ts';
import { OperatorWorld } from '../../support/operator-world.ts';

const cart = { name: 'cart', rules: '~cart:* +@all' };
let world: OperatorWorld;

const valueOf = (name: string, key = 'password'): string =>
  Buffer.from(world.objects.find(SECRETS, name)?.data?.[key] ?? '', 'base64').toString();
const file = (): string => valueOf('orders-acl', 'users.acl');
const statusOf = (user: string) => world.status.users?.find(({ name }) => name === user);
const settle = () => world.writesOf(4);

async function load(...ordinals: number[]): Promise<void> {
  const token = valueOf('orders-admin', 'token');
  const lines = file().trim().split('\n');
  const loaded = lines.map((line) => ({ name: line.split(' ')[1]!, revision: revisionOf(line, token) }));
  for (const ordinal of ordinals) world.node(ordinal).users = { loaded, error: null };
  await settle();
}

beforeEach(async () => {
  world = new OperatorWorld();
  world.create({ version: '0.1.0', users: [cart] });
  await world.until('the members are ready', () => world.status.ready === '3/3');
  await load(0, 1, 2);
  await world.untilReady(3);
});

test.each([
  ['cart', 'orders-password-cart', 'orders-user-cart'],
  ['default', 'orders-client', 'orders-binding'],
])('%s: a new password is published once all members have it, and the old one expires', async (user, source, binding) => {
  const old = valueOf(source);
  world.objects.change(SECRETS, source, { data: { password: btoa('new') } });
  world.passTime(PASSWORDS_CHECK_INTERVAL_MS);
  await settle();
  await load(0, 1);
  expect(statusOf(user)).toMatchObject({ state: 'Pending', message: expect.stringContaining('orders-shard-0-2') });
  expect([valueOf(binding), world.status.phase]).toEqual([old, 'Ready']);
  world.restartOperator();
  world.passTime(7_200_000);
  await settle();
  expect(file()).toContain(passwordHash(valueOf(binding)));
  await load(2);
  expect([valueOf(binding), statusOf(user)?.state]).toEqual(['new', 'Applied']);
  world.passTime(3_500_000);
  await settle();
  expect(file()).toContain(`#${passwordHash('new')} #${passwordHash(old)}`);
  world.passTime(100_000);
  await settle();
  expect(file()).not.toContain(passwordHash(old));
});

test('the password in the binding stays valid however often the source changes, unless it is revoked', async () => {
  const published = passwordHash(valueOf('orders-user-cart'));
  for (let count = 0; count <= PREVIOUS_PASSWORDS_MAX; count += 1) {
    world.objects.change(SECRETS, 'orders-password-cart', { data: { password: btoa(`new ${count}`) } });
    world.passTime(PASSWORDS_CHECK_INTERVAL_MS);
    await settle();
  }
  expect(file()).toContain(published);
  world.change({ auth: { previousPasswordSeconds: 0 } });
  await settle();
  expect(file()).not.toContain(published);
});

test('S20: status names an invalid rule and a missing Secret, and the user stays as it was', async () => {
  const before = file();
  const sly = { name: 'sly', rules: '+get\nuser root on nopass' };
  world.change({ users: [{ name: 'cart', rules: '+gte', passwordSecretRef: { name: 'absent' } }, sly] });
  await settle();
  expect(statusOf('cart')).toMatchObject({ state: 'Failed', message: expect.stringMatching(/absent.*\+gte/) });
  expect(statusOf('sly')).toEqual({ name: 'sly', state: 'Failed', message: expect.any(String) });
  expect(world.condition('Ready')).toContain('InvalidUsers');
  expect(file()).toBe(before);
  expect(await settle()).toEqual([]);
});

test('S20: a removed user is reported until the last member has dropped it', async () => {
  world.change({ users: [] });
  await settle();
  await load(0, 1);
  expect(statusOf('cart')?.state).toBe('Removing');
  expect(world.condition('Ready')).toContain('Updating');
  await load(2);
  expect([statusOf('cart'), world.status.phase, world.disruptions]).toEqual([undefined, 'Ready', []]);
  expect(valueOf('orders-acl', 'records.json')).not.toContain('cart');
});

test('a Secret of another owner is neither overwritten nor deleted', async () => {
  const { namespace } = world.objects.find(SECRETS, 'orders-acl')!.metadata;
  const foreign = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'orders-user-b', namespace },
    data: { password: btoa('theirs') },
  };
  world.objects.put(SECRETS, foreign);
  world.change({ users: [{ ...cart, name: 'b' }] });
  await settle();
  await load(0, 1, 2);
  expect(statusOf('b')?.state).toBe('Failed');
  world.change({ users: [] });
  await settle();
  expect(valueOf('orders-user-b')).toBe('theirs');
});

test('a generated password is kept or deleted together with the volumes', async () => {
  const owners = () => world.objects.find(SECRETS, 'orders-password-cart')?.metadata.ownerReferences ?? [];
  expect(owners()).toEqual([]);
  world.change({ storage: { retention: { whenDeleted: 'Delete' } } });
  await settle();
  expect(owners()).toHaveLength(1);
});
