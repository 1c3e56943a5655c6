/** Disks that are slow, full or briefly fail; and disks that lose or change data, which only affects a minority at a time. */
import type { InjectFault } from './faults.ts';
import { CAPACITY_BYTES, PACE } from './machine.ts';

const slowDisk: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  if (!machine || machine.pace !== PACE) return false;
  machine.pace = { writeMs: [0.1, 5], syncMs: [5, 20 + random.fraction() * 600] };
  faults.for(1000 + random.fraction() * 8000, () => {
    machine.pace = PACE;
  });
  return true;
};

const failSync: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  const skip = random.below(6);
  let syncs = 0;
  return (
    machine !== null &&
    faults.armDiskFault(machine, ({ kind }) => ((kind === 'datasync' || kind === 'syncFolder') && syncs++ >= skip ? 'EIO' : null))
  );
};

const failWrite: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  const skip = random.below(6);
  let writes = 0;
  return machine !== null && faults.armDiskFault(machine, ({ kind }) => (kind === 'write' && writes++ >= skip ? 'EIO' : null));
};

/** Takes effect at the next start, or when a snapshot is read. */
const failRead: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  if (!machine) return false;
  const restarts = random.below(3) > 0;
  if (restarts && !faults.takeDown(machine, 'killed', 200)) return false;
  const skip = random.below(6);
  let reads = 0;
  return faults.armDiskFault(machine, ({ kind }) => (kind === 'read' && reads++ >= skip ? 'EIO' : null));
};

/** Leaves only the reserve free, or nothing. */
const fillDisk: InjectFault = (faults, random) => {
  const machine = faults.target(random);
  const { disk } = machine ?? { disk: null };
  if (!machine || !disk || machine.capacityBytes !== CAPACITY_BYTES) return false;
  machine.capacityBytes = disk.usedBytes + (random.below(2) === 0 ? 600 * 1024 : random.below(20_000));
  faults.for(2000 + random.fraction() * 6000, () => {
    machine.capacityBytes = CAPACITY_BYTES;
  });
  return true;
};

const flipBit: InjectFault = (faults, random) => {
  const machine = faults.damageable(random);
  const disk = machine?.disk;
  if (!machine || !disk) return false;
  const folders = random.below(3) === 0 ? ['current/snapshots'] : random.below(8) === 0 ? ['current'] : ['current/wal'];
  const files = folders.flatMap((folder) =>
    disk.durableFiles(folder).flatMap(({ name, bytes }) => (name.endsWith('.tmp') ? [] : [{ path: `${folder}/${name}`, bytes }])),
  );
  const file = files[random.below(Math.max(1, files.length))];
  if (!file || !disk.isThere(file.path)) return false;
  let length = file.bytes.length;
  while (length > 0 && file.bytes[length - 1] === 0) length -= 1;
  if (length === 0) return false;
  disk.flipBit(file.path, random.below(length), random.below(8));
  if (file.path.startsWith('current/pages')) faults.withDamagedPages.add(machine.shownId);
  faults.damageThenKill(machine, random);
  return true;
};

/** Counted when it happens: at the next write that can go to a wrong place. */
const misdirectWrite: InjectFault = (faults, random) => {
  const machine = faults.damageable(random);
  if (!machine) return false;
  faults.armMisdirectedWrite(machine, random);
  return true;
};

const misdirectRead: InjectFault = (faults, random) => {
  const machine = faults.damageable(random);
  if (!machine || !faults.takeDown(machine, 'killed', 100)) return false;
  faults.damage(machine);
  faults.armMisdirectedRead(machine, random);
  return true;
};

const loseVolume: InjectFault = (faults, random) => {
  const machine = faults.damageable(random);
  if (!machine) return false;
  faults.damage(machine);
  faults.takeDown(machine, 'power-lost', random.fraction() * 3000);
  machine.loseVolume();
  faults.world.volumeLost(machine);
  return true;
};

export const diskFaults = {
  'slow-disk': slowDisk,
  'failed-sync': failSync,
  'failed-write': failWrite,
  'failed-read': failRead,
  'full-disk': fillDisk,
  'bit-flip': flipBit,
  'misdirected-write': misdirectWrite,
  'misdirected-read': misdirectRead,
  'lost-volume': loseVolume,
};
