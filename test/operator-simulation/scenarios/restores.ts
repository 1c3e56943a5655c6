import { ClientConnection } from '../../simulation/client-connection.ts';
import { field } from '../../support/model-api.ts';
import { BUCKET } from '../companions/bucket.ts';
import { PATHS } from '../paths.ts';
import type { Scenario } from '../scenario.ts';
import { textOf } from '../scene.ts';
import type { OperatorSimulation } from '../simulation.ts';

export const BACKUP = { storage: BUCKET, logIntervalSeconds: 5 } as const;
export const FILLER_BYTES = 30_000;

const mustOccur = { what: 'an offered time was restored', count: ({ copies }: OperatorSimulation) => copies.archive.count };

/** Returns the latest time of the archive, once that is after the present. */
export async function untilArchived(world: OperatorSimulation): Promise<string> {
  const { wallMs } = world;
  const latest = (): string => textOf(world.status('backup.latestRecoverableTime'));
  await world.until('the archive has all writes until now', () => Date.parse(latest()) > wallMs);
  return latest();
}

/** After 4 values, the members take a snapshot. After 60, they have dropped all earlier entries. */
export async function writeFiller(world: OperatorSimulation, values: number): Promise<void> {
  const connection = new ClientConnection(world.network, world.writer, world.member(world.leaderOrdinal()), 60_000);
  await world.until('the connection is open', () => connection.isOpen);
  for (let count = 0; count < values; count += 1) {
    void connection.send([['SET', 'filler', 'x'.repeat(FILLER_BYTES)]]);
    await world.pass(100);
  }
  connection.close('done');
}

/** Asks again if faults have led to a refusal, as the guide says. */
export async function restoreTo(world: OperatorSimulation, time: string, check?: () => void): Promise<void> {
  const confirm = `${textOf(world.at(PATHS.orders, 'metadata.uid'))}/${String(world.status('generation.number'))}`;
  for (let attempt = 1; world.status('restoreInPlace.state') !== 'Completed'; attempt += 1) {
    if (attempt > 5) throw new Error(`the restore is refused: ${textOf(world.status('restoreInPlace.message'))}`);
    const before = world.status('restoreInPlace.request');
    world.change({ restoreInPlace: { time, confirm, attempt } });
    await world.until('the restore has ended', () => {
      check?.();
      const restore = world.status('restoreInPlace');
      return field(restore, 'request') !== before && ['Completed', 'Refused'].includes(textOf(field(restore, 'state')));
    });
  }
}

export const restoreInPlace: Scenario = {
  name: 'restore in place',
  about: 'refuses a wrong confirmation, and then goes back to an earlier time under load',
  callsMost: 2_500,
  mustOccur,
  async run(world) {
    let time = '';
    await world.bootstrapped({ backup: BACKUP }, 3, async () => {
      time = await untilArchived(world);
    });
    world.change({ restoreInPlace: { time, confirm: `${textOf(world.at(PATHS.orders, 'metadata.uid'))}/7` } });
    await world.until('the request is refused', () => world.status('restoreInPlace.state') === 'Refused');
    // The writes of this time are not archived yet.
    await world.pass(2_500);
    await restoreTo(world, time);
    await world.untilReady(3);
    await untilArchived(world);
  },
};

export const restoreOfShards: Scenario = {
  name: 'restore of two shards in place',
  about: 'goes back to the time of a slot move',
  callsMost: 4_000,
  mustOccur,
  async run(world) {
    let time = '';
    await world.bootstrapped({ backup: BACKUP }, 3, async () => {
      await untilArchived(world);
      world.change({ shards: 2 });
      await world.moment('slots move', () => (world.truth.slots()?.outgoing ?? null) !== null);
      time = new Date(world.wallMs).toISOString();
      await world.untilShards(2);
      await untilArchived(world);
    });
    await restoreTo(world, time);
    await world.untilShards(2);
    await untilArchived(world);
  },
};

export const archiveOutage: Scenario = {
  name: 'archive outage and drill',
  about: 'the archiver restarts while its storage is down, and a drill follows',
  callsMost: 2_000,
  mustOccur: { what: 'the status had a gap', count: (world) => Number(world.status('backup.gaps') !== undefined) },
  async run(world) {
    await world.bootstrapped({ backup: BACKUP }, 3, async () => {
      await untilArchived(world);
    });
    const { companions } = world;
    companions.bucket.isDown = true;
    await world.until('the failure is reported', () => world.status('backup.state') === 'Failing');
    await writeFiller(world, 60);
    for (const pod of companions.pods) companions.kill(pod);
    companions.bucket.isDown = false;
    await untilArchived(world);
    world.change({ backup: { drill: { schedule: '0 4 * * 0' } } });
    await world.until('the drill has passed', () => world.status('restoreDrill.result') === 'Passed');
    await world.untilReady(3);
  },
};
