/**
 * Faults that consist of several steps, where each step waits for the previous one. Everything else continues in the meantime.
 */
import type { MemberId } from '../../src/base/ids.ts';
import type { Random } from '../../src/base/random.ts';
import type { Faults, InjectFault } from './faults.ts';
import type { Machine } from './machine.ts';

const POLL_MS = 100;
const STEP_MS_MAX = 25_000;
/** After a member starts with an old copy of its disk, the others have this much time to tell it. */
const FOUND_OUT_MS = 5000;

/** Returns false if the faults end first, or if the condition is not met in time. */
async function until(faults: Faults, holds: () => boolean, forMs = STEP_MS_MAX): Promise<boolean> {
  const { scheduler } = faults.world;
  const endMs = scheduler.nowMs + forMs;
  while (faults.isUnderWay && scheduler.nowMs < endMs) {
    if (holds()) return true;
    await scheduler.sleep(POLL_MS);
  }
  return false;
}

/**
 * A member is removed, but its volume is kept. When the same pod returns with it, the folder of the removed id is set aside (rule
 * S3).
 */
export const scaleInAndBack: InjectFault = (faults) => {
  const { operator, machines } = faults.world;
  if (operator.isScripted || operator.wanted < 3) return false;
  operator.isScripted = true;
  void untilItComesBack(faults)
    .catch((error: unknown) => faults.world.failed(machines[0] ?? null, error))
    .finally(() => {
      operator.isScripted = false;
    });
  return true;
};

/** Other faults can prevent this. If so, it is tried once more. */
async function untilItComesBack(faults: Faults): Promise<void> {
  let isBack = false;
  while (faults.isUnderWay && !isBack) isBack = await scaleThereAndBack(faults);
}

async function scaleThereAndBack(faults: Faults): Promise<boolean> {
  const { world } = faults;
  const { operator, watcher } = world;
  const high = Math.max(4, operator.wanted);
  operator.wanted = high;
  const voterOf = (machine: Machine | undefined): MemberId | null => {
    const members = watcher.committedConfiguration?.members ?? [];
    return members.find(({ name, role }) => role === 'voter' && name === machine?.name)?.id ?? null;
  };
  if (!(await until(faults, () => voterOf(world.machines[high - 1]) !== null))) return false;
  const machine = world.machines[high - 1];
  const removed = voterOf(machine);
  if (!machine || removed === null) return false;
  operator.keepsVolumes = true;
  operator.lingersMs = 0;
  operator.wanted = high - 1;
  if (!(await until(faults, () => watcher.wasRemoved(removed) && !machine.isUp))) return false;
  operator.wanted = high;
  return until(faults, () => machine.shownId !== removed && voterOf(machine) !== null);
}

/**
 * Restores a copy of a volume after a while, when all members that can detect it are
 * running (rule S12).
 */
export const restorePast: InjectFault = (faults, random) => {
  const machine = faults.damageable(random);
  if (!machine) return false;
  // Peers don't know which entries a leader acknowledged to itself. They only remember its term.
  if (machine === faults.leader() && random.below(4) > 0) return false;
  void restore(faults, machine, random).catch((error: unknown) => faults.world.failed(machine, error));
  return true;
};

async function restore(faults: Faults, machine: Machine, random: Random): Promise<void> {
  const { scheduler } = faults.world;
  let copied = copyOf(machine);
  await scheduler.sleep(500 + random.fraction() * 4000);
  while (faults.isUnderWay) {
    // The machine has another member id now, so the copy is no longer an old state of that member.
    if (copied.id !== machine.shownId) copied = copyOf(machine);
    else if (copied.volume && (await restoreWhileStill(faults, machine, copied.volume))) return;
    // Leave time for other faults.
    await scheduler.sleep(1000 + random.fraction() * 4000);
  }
}

function copyOf(machine: Machine): Copy {
  return { id: machine.shownId, volume: machine.copyVolume() };
}

interface Copy {
  readonly id: MemberId | null;
  readonly volume: Machine['disk'];
}

async function restoreWhileStill(faults: Faults, machine: Machine, copy: NonNullable<Machine['disk']>): Promise<boolean> {
  const { world } = faults;
  const id = machine.shownId;
  const release = faults.mayDamage(machine) ? await faults.calm() : null;
  if (!release) return false;
  const leader = faults.leader();
  if (!leader || leader === machine || machine.shownId !== id || !faults.mayDamage(machine)) {
    release();
    return false;
  }
  faults.damage(machine);
  if (id !== null) world.watcher.noteOldCopy(id);
  machine.restoreVolume(copy);
  world.counters.count('old disk copies started');
  machine.start();
  const wasDetected = await untilDetected(faults, machine);
  if (!wasDetected && faults.isUnderWay) world.watcher.checkPast(machine, id);
  release();
  if (wasDetected) world.counters.count('old disk copies detected');
  else faults.undamage(machine);
  return true;
}

/** If the copy is from before the member joined, it serves only after joining again. */
async function untilDetected(faults: Faults, machine: Machine): Promise<boolean> {
  const isFoundOut = (): boolean => (machine.node?.halt ?? null) !== null;
  await until(faults, () => isFoundOut() || (machine.node?.serving ?? null) !== null);
  return until(faults, isFoundOut, FOUND_OUT_MS);
}
