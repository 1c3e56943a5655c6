import type { Scenario } from '../scenario.ts';

const MINUTE_MS = 60_000;

export const maintenanceWindow: Scenario = {
  name: 'an update waits for its window',
  about: 'no pod restarts before the window opens, and then all of them do',
  callsMost: 2_000,
  async run(world) {
    await world.bootstrapped();
    const pods = world.podUids();
    const opens = new Date((Math.floor(world.wallMs / MINUTE_MS) + 3) * MINUTE_MS);
    const schedule = `${opens.getUTCMinutes()} ${opens.getUTCHours()} * * *`;
    world.change({ version: '0.1.1', maintenanceWindows: [{ schedule, durationMinutes: 60 }] });
    await world.until('a pod restarts', () => world.newPods(pods) + world.goingPods().length > 0, 10 * MINUTE_MS);
    if (world.wallMs < opens.getTime()) world.failed('a pod restarted before the window');
    await world.untilReady(3);
  },
};
