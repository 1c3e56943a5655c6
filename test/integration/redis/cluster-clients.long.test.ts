/** Popular client libraries against three real processes; one client keeps writing while the leader and the member it uses are lost. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { PythonWriter, pythonWithRedis, verifyWritten } from '../../support/python-redis.ts';
import { CLIENT_SESSIONS } from '../../support/real-clients.ts';
import { eventually } from '../../support/system.ts';

let python: string;
let cluster: LocalCluster;

beforeAll(async () => {
  python = await pythonWithRedis();
  cluster = await LocalCluster.create({ program: buildProgram() });
});
afterAll(() => cluster.stop());

async function follower(): Promise<LocalMember> {
  const leader = await cluster.leader();
  return present(
    cluster.members.find((member) => member !== leader),
    'two of three follow',
  );
}

test.each(CLIENT_SESSIONS)('through a follower: $name', async ({ play }) => {
  await play({ host: '127.0.0.1', port: (await follower()).clientPort, password: PASSWORD });
});

test("with Python's retries, no acknowledged write is lost when the leader or its own member is killed", async () => {
  const used = await follower();
  const writer = new PythonWriter('py:kept', {
    python,
    host: '127.0.0.1',
    port: used.clientPort,
    password: PASSWORD,
    protocol: 3,
  });
  const more = (count: number): Promise<void> => {
    const aim = writer.acknowledged + count;
    return eventually(`${count} more are acknowledged`, () => writer.acknowledged >= aim);
  };
  await more(50);
  const leader = await cluster.leader();
  await cluster.kill(leader);
  await more(50);
  await cluster.start(leader);
  await cluster.kill(used);
  await cluster.start(used);
  await more(50);
  const acknowledged = await writer.stop();
  expect(acknowledged).toBeGreaterThanOrEqual(150);
  // Read from the former leader, which was killed.
  const addresses = [{ host: '127.0.0.1', port: leader.clientPort }];
  await verifyWritten('py:kept', acknowledged, { addresses, password: PASSWORD });
});
