/** The real program of the previous release and this build, in one cluster under load. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { connectTo, itemsOf, textOf, UNCERTAIN, writeEverything } from '../../releases/contents.ts';
import type { Contents } from '../../releases/contents.ts';
import { readContents, writeContents } from '../../releases/details.ts';
import { expectEqualStates, raiseFeatureLevel } from '../../releases/equal-states.ts';
import { buildRelease, FEATURE_LEVELS } from '../../releases/releases.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import type { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { VERSION } from '../../support/versions.ts';

const PREVIOUS = '0.6.0';
const LEVEL = FEATURE_LEVELS[PREVIOUS];
const LIST = `${UNCERTAIN}list`;
const PUSH_SCRIPT = "return redis.call('RPUSH', KEYS[1], ARGV[1])";
const WRITE_PAUSE_MS = 10;

let cluster: LocalCluster;
/** Everything that has been written so far, except for the load. */
let known: Contents = {};
let rounds = 0;
let pushes = 0;
const acknowledged: string[] = [];

function programOf(version: string): string {
  return version === VERSION ? buildProgram() : buildRelease(PREVIOUS);
}

async function create(): Promise<void> {
  buildProgram();
  // Snapshots are frequent, so that members also start from those of the other version.
  cluster = await LocalCluster.create({
    program: buildRelease(PREVIOUS),
    interfaces: ['s3', 'etcd'],
    limits: { snapshotLogBytes: 400_000 },
  });
  await writeEverything(await cluster.leader(), 'first', LEVEL);
  known = await readContents(await cluster.leader(), LEVEL);
}

/** Appends to a list through each member, with and without a script, while `change` runs. Then checks every member. */
async function underLoad(version: string, change: () => Promise<void>): Promise<void> {
  let isDone = false;
  const writers = cluster.members.map((member) => push(member, () => isDone));
  try {
    await awaitWrites();
    await change();
    await awaitWrites();
  } finally {
    isDone = true;
    await Promise.all(writers);
  }
  await expectEqualStates(cluster);
  const contents = await readContents(await cluster.leader(), LEVEL);
  // Later rounds add leases.
  const { 'etcd leases': _, ...unchanged } = known;
  expect(contents).toMatchObject(unchanged);
  known = contents;
  for (const member of cluster.members) {
    expect(await cluster.status(member)).toMatchObject({ version });
    expect(await readContents(member, LEVEL)).toEqual(known);
    const client = await connectTo(member);
    const list = itemsOf(await client.ask('LRANGE', LIST, 0, -1)).map(textOf);
    client.close();
    const values = new Set(list);
    expect({ lost: acknowledged.filter((value) => !values.has(value)), repeated: list.length - values.size }).toEqual({
      lost: [],
      repeated: 0,
    });
  }
}

async function push(member: LocalMember, isDone: () => boolean): Promise<void> {
  let client: RespClient | null = null;
  while (!isDone()) {
    if (client?.isOpen !== true) client = await connectTo(member).catch(() => null);
    pushes += 1;
    const value = String(pushes);
    const outcome = await client?.call(...(pushes % 2 === 0 ? ['RPUSH', LIST, value] : ['EVAL', PUSH_SCRIPT, 1, LIST, value]));
    if (outcome?.type === 'replied' && outcome.reply.type === 'integer') acknowledged.push(value);
    await sleep(WRITE_PAUSE_MS);
  }
  client?.close();
}

async function awaitWrites(): Promise<void> {
  const goal = acknowledged.length + 20;
  await eventually('writes are acknowledged', () => acknowledged.length >= goal);
}

async function writeMore(member: LocalMember, write = writeEverything): Promise<void> {
  rounds += 1;
  await write(member, `round-${rounds}`, LEVEL);
}

/** Like the operator, it restarts the leader last. Before that, it writes everything through a follower of the other version. */
async function roll(version: string): Promise<void> {
  // The details are slow, so only a rollback writes them. The stored samples cover the other direction.
  const write = version === VERSION ? writeEverything : writeContents;
  const leader = await cluster.leader();
  for (const member of [...cluster.members.filter((each) => each !== leader), leader]) {
    if (member === leader) await writeMore(cluster.members.find((each) => each !== leader) ?? leader, write);
    await cluster.kill(member, 'SIGTERM');
    await cluster.start(member, programOf(version));
    await eventually(`${member.name} is ready`, async () => (await cluster.status(member))?.ready === true);
    await awaitWrites();
    await expectEqualStates(cluster);
  }
}

describe(`from release ${PREVIOUS}`, () => {
  beforeAll(create);
  afterAll(() => cluster.stop());

  test('a rolling update loses no write, and the members of both versions have the same state', () =>
    underLoad(VERSION, () => roll(VERSION)));

  test('a rollback loses no write, and the members of both versions have the same state', () =>
    underLoad(PREVIOUS, () => roll(PREVIOUS)));

  test('after kill -9 of all members, this build replays the log of the release with the same result', () =>
    underLoad(VERSION, async () => {
      await writeMore(await cluster.leader());
      known = await readContents(await cluster.leader(), LEVEL);
      await Promise.all(cluster.members.map((member) => cluster.kill(member)));
      await Promise.all(cluster.members.map((member) => cluster.start(member, programOf(VERSION))));
    }));

  test('raising the feature level to the highest loses no write, and all members replay the log alike', () =>
    underLoad(VERSION, async () => {
      await raiseFeatureLevel(cluster);
      await writeMore(await cluster.leader());
      await Promise.all(cluster.members.map((member) => cluster.kill(member)));
      await Promise.all(cluster.members.map((member) => cluster.start(member, programOf(VERSION))));
    }));
});
