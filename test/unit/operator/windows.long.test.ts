/** `spec.maintenanceWindows` on the model of Kubernetes. */
import { expect, test } from '@jest/globals';
import { OperatorWorld } from '../../support/operator-world.ts';

const HOUR_MS = 3_600_000;

/** Its window opens in two to three hours, for an hour. */
async function clusterWithWindow(): Promise<{ readonly world: OperatorWorld; readonly opensMs: number }> {
  const world = new OperatorWorld();
  const opensMs = (Math.floor(world.nowMs / HOUR_MS) + 3) * HOUR_MS;
  const maintenanceWindows = [{ schedule: `0 ${new Date(opensMs).getUTCHours()} * * *`, durationMinutes: 60 }];
  world.create({ version: '0.1.0', maintenanceWindows });
  await world.untilReady(3);
  world.change({ version: '0.1.1' });
  await world.until('the update waits', () => world.condition('Updated') === 'False AwaitingMaintenanceWindow');
  return { world, opensMs };
}

const evictions = ({ disruptions }: OperatorWorld): number => disruptions.filter((each) => each.startsWith('evict')).length;

test('an update waits for the window, and the status says until when', async () => {
  const { world, opensMs } = await clusterWithWindow();
  await world.writesOf(30);
  expect(world.disruptions).toEqual([]);
  expect(world.condition('Ready')).toBe('True AllMembersReady');
  expect(world.condition('Reconciling')).toBe('False Reconciled');
  const message = expect.stringContaining(new Date(opensMs).toISOString().replace('.000', ''));
  expect(world.status.blockedBy).toMatchObject([{ gate: 'MaintenanceWindow', message }]);
  world.passTime(opensMs - world.nowMs);
  await world.untilReady(3);
  expect(evictions(world)).toBe(3);
});

test('an update that outlasts its window continues in the next one', async () => {
  const { world, opensMs } = await clusterWithWindow();
  world.passTime(opensMs - world.nowMs);
  await world.until('two members have restarted', () => evictions(world) === 2);
  world.passTime(HOUR_MS);
  await world.until('the rest waits', () => world.condition('Updated') === 'False AwaitingMaintenanceWindow');
  await world.writesOf(30);
  expect(evictions(world)).toBe(2);
  world.passTime(23 * HOUR_MS);
  await world.untilReady(3);
  expect(evictions(world)).toBe(3);
});

test('repairs and scaling never wait', async () => {
  const { world } = await clusterWithWindow();
  const { memberId } = world.node(1).disk;
  world.loseVolume(1);
  const isReplaced = (): boolean => world.status.configuration?.members.every(({ id }) => id !== memberId) === true;
  await world.until('the member is replaced', () => isReplaced() && world.status.quorum === '3/3');
  world.change({ replicas: 5 });
  await world.until('two members have joined', () => world.status.ready === '5/5');
  expect(evictions(world)).toBe(0);
});

test('a mistake in a window stalls the update, and names its field', async () => {
  const { world } = await clusterWithWindow();
  world.change({ maintenanceWindows: [{ schedule: '0 2 * * *', timeZone: 'Mars/Olympus', durationMinutes: 60 }] });
  await world.until('it is stalled', () => world.condition('Stalled') === 'True Degraded');
  expect(world.status.blockedBy).toMatchObject([{ gate: 'ValidWindows', message: expect.stringContaining('[0].timeZone') }]);
  world.change({ maintenanceWindows: null });
  await world.untilReady(3);
});

test('a mistake in a window shows before any update waits for it', async () => {
  const world = new OperatorWorld();
  world.create({ version: '0.1.0', replicas: 1 });
  await world.untilReady(1);
  world.change({ maintenanceWindows: [{ schedule: '0 2 * * SAT', timeZone: 'Europe/Berlim', durationMinutes: 60 }] });
  await world.pass();
  expect([world.condition('Degraded'), world.condition('Ready')]).toEqual(['True InvalidWindows', 'True AllMembersReady']);
});
