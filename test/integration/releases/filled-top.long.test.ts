/** Release 0.6.0 let renewed TTLs bring cold values into the top until the volume had no page left. After that, even deletes failed. */
import { randomBytes } from 'node:crypto';
import { afterAll, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { buildRelease } from '../../releases/releases.ts';
import { groupsOf } from '../../simulation/volumes/writes.ts';
import { buildProgram } from '../../support/program.ts';
import { SmallVolumes } from '../../support/small-volumes.ts';
import { eventually } from '../../support/system.ts';

const MIB = 2 ** 20;
const WAIT_MS = 90_000;

const prepared: SmallVolumes[] = [];
afterAll(() => Promise.all(prepared.map((volumes) => volumes.stop())));

test.each([
  ['compress well', 2500, 148, (key: string) => Buffer.alloc(16_000, key)],
  ['do not compress', 1800, 30, () => randomBytes(16_000)],
])(
  'a volume that 0.6.0 left stuck with values that %s has all its data, and deleting leads out',
  async (_, sessionCount, imageCount, valueOf) => {
    const volumes = await SmallVolumes.prepare(buildRelease('0.6.0'), 1, 64 * MIB);
    prepared.push(volumes);
    const { cluster, values } = volumes;
    const member = present(cluster.members[0], 'of one');
    await cluster.startAll();
    await cluster.createCluster();
    let client = await volumes.connect(member);
    const untilAccepted = (...[name, ...words]: [string, ...(string | Buffer)[]]): Promise<void> =>
      eventually(
        `${name} succeeds`,
        () =>
          client.call(name, ...words).then(
            () => true,
            () => false,
          ),
        WAIT_MS,
      );
    const sessions = Array.from({ length: sessionCount }, (__, at) => `session:${at}`);
    for (const key of sessions) values.set(key, valueOf(key));
    for (let image = 0; image < imageCount; image += 1) values.set(`image:${image}`, randomBytes(MIB / 4));
    for (const group of groupsOf([...values], 10)) await untilAccepted('MSET', ...group.flat());
    let seconds = 90_000;
    const isStuck = async (): Promise<boolean> => {
      await Promise.allSettled(sessions.map((key) => client.expire(key, (seconds += 1))));
      return Boolean((await cluster.status(member))?.writesStopped);
    };
    await eventually('the release is stuck', isStuck, WAIT_MS);
    await cluster.kill(member);

    await cluster.start(member, buildProgram());
    await eventually('it is ready', async () => (await cluster.status(member))?.ready === true, WAIT_MS);
    await volumes.expectAllKeys(member);
    client = await volumes.connect(member);
    const deleted = [...values.keys()].filter((__, at) => at % 2 === 0);
    for (const keys of groupsOf(deleted, 20)) await untilAccepted('DEL', ...keys);
    for (const key of deleted) values.delete(key);
    values.set('later', Buffer.from('1'));
    for (const command of [['SET', 'later', '1'], ['SAVE']] as const) await untilAccepted(command[0], ...command.slice(1));
    await cluster.kill(member);
    await cluster.start(member, buildProgram());
    await volumes.expectAllKeys(member);
  },
  600_000,
);
