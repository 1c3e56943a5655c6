/** Processes that are killed, lose power, shut down normally, or are paused. */
import type { InjectFault } from './faults.ts';
import type { Machine } from './machine.ts';
import { PAUSE_MS_MAX } from './plan.ts';

const kill: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  return machine !== null && faults.takeDown(machine, 'killed', faults.downMs(random));
};

const losePower: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  return machine !== null && faults.takeDown(machine, 'power-lost', faults.downMs(random));
};

const losePowerAtSync: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  if (!machine) return false;
  faults.armPowerLossAtSync(machine, 1 + random.below(4), random);
  return true;
};

/** Cuts the power while a batch of several sectors is being synced. Only every other sector survives. */
const losePowerTearing: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  return machine !== null && faults.armTear(machine, random);
};

/**
 * Cuts the power of the next member that becomes a candidate, voter or leader, while it writes this to disk. The old leader is
 * stopped to cause an election.
 */
const losePowerAtElection: InjectFault = (faults, random) => {
  for (const machine of faults.world.machines) if (machine.isUp) faults.armPowerLossAtElection(machine, random.split());
  const leader = faults.leader();
  return leader !== null && faults.takeDown(leader, 'power-lost', faults.downMs(random));
};

const losePowerOfAll: InjectFault = (faults, random) => {
  const up = faults.world.machines.filter(({ isUp }) => isUp);
  return up.filter((machine) => faults.takeDown(machine, 'power-lost', faults.downMs(random))).length > 0;
};

const pause: InjectFault = (faults, random) => {
  const process = faults.target(random)?.process;
  if (!process || process.isPaused) return false;
  process.pause();
  faults.for(100 + random.fraction() * random.fraction() * (PAUSE_MS_MAX - 100), () => process.resume());
  return true;
};

/**
 * Like moving a virtual machine: it is paused and receives nothing. When it continues, its clients reach it before its peers do.
 */
const suspendLeader: InjectFault = (faults, random) => {
  const { world } = faults;
  const leader = faults.leader();
  const process = leader?.process;
  if (!leader || !process || process.isPaused) return false;
  const others = world.machines.filter((machine) => machine !== leader).map(({ name }) => name);
  const asleepMs = 1500 + random.fraction() * 2500;
  process.pause();
  for (const other of others) {
    world.network.cut(leader.name, other);
    world.network.cut(other, leader.name);
  }
  const stopsClock = world.plan.stopsClocks === true;
  if (stopsClock) leader.time.drift(0);
  faults.for(asleepMs, () => {
    if (stopsClock) leader.time.correct();
    process.resume();
  });
  faults.for(asleepMs + random.fraction() * 2000, () => {
    for (const other of others) {
      world.network.heal(leader.name, other);
      world.network.heal(other, leader.name);
    }
  });
  return true;
};

/** Like replacing a pod: it transfers leadership, answers what it has accepted, stops, and returns a little later. */
export async function stopInOrder(machine: Machine): Promise<void> {
  const { node, process } = machine;
  if (!node || !process) return;
  await node.prepareStop();
  await node.stop();
  if (machine.process === process) machine.die('killed');
}

const restart: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  const process = machine?.process;
  if (!machine || !process?.node || process.isPaused) return false;
  const { world } = faults;
  process.deliver(() => {
    stopInOrder(machine).then(
      () => world.scheduler.after(random.fraction() * 500, () => world.stopped(machine, 'in order')),
      (error: unknown) => world.failed(machine, error),
    );
  });
  return true;
};

export const processFaults = {
  kill,
  'power-loss': losePower,
  'power-loss-at-sync': losePowerAtSync,
  'power-loss-tearing': losePowerTearing,
  'power-loss-at-election': losePowerAtElection,
  'power-loss-of-all': losePowerOfAll,
  'graceful-restart': restart,
  pause,
  'leader-suspended': suspendLeader,
};
