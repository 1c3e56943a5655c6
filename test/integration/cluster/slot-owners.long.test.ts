/** S16, S25: which shard may get slots, with real members of this build and of the releases. */
import { cpSync, rmSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { planShards } from '../../../src/operator/plan/shards/slot-moves.ts';
import { slotOf } from '../../../src/storage/keyspace/keys/key.ts';
import { connectTo, textOf } from '../../releases/contents.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { observeShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const SLOT = slotOf(Buffer.from('key'));
const slots = [{ first: SLOT, last: SLOT }];

let cluster: LocalCluster;
afterEach(() => cluster.stop());

/** Shard 0 has all slots. */
async function start(): Promise<readonly [LocalMember, LocalMember]> {
  cluster = await LocalCluster.prepare({ program, shards: 2, members: 1 });
  await Promise.all(cluster.members.map((member) => cluster.start(member)));
  await cluster.createCluster();
  const leaders = [await cluster.leader(0), await cluster.leader(1)] as const;
  await sendDirectories();
  return leaders;
}

async function sendDirectories(): Promise<void> {
  await eventually('all shards have the directory', async () => {
    const shards = await observeShards(cluster);
    const { calls } = planShards(shards, { shards: 2, movesMax: 0 });
    for (const { shard, request } of calls) await cluster.admin(await cluster.leader(shard), ADMIN_PATHS.directory, request);
    return calls.length === 0 && shards.every(({ report }) => report !== null);
  });
}

async function call(member: LocalMember, ...words: readonly string[]): Promise<string> {
  const client = await connectTo(member);
  const outcome = await client.call(...words).finally(() => client.close());
  return outcome.type === 'replied' ? textOf(outcome.reply) : outcome.type;
}

async function owners(): Promise<readonly number[]> {
  const shards = await observeShards(cluster);
  return shards.flatMap(({ number, report }) =>
    report?.owned.some(({ first, last }) => first <= SLOT && SLOT <= last) ? number : [],
  );
}

async function move(source: LocalMember, target: number): Promise<void> {
  expect((await cluster.admin(source, ADMIN_PATHS.moveSlots, { target, slots })).status).toBe(200);
  await eventually('the move has ended', async () =>
    (await observeShards(cluster)).every(({ report }) => report?.outgoing === null),
  );
}

test('slots whose take-over was lost can be assigned, and a late repetition of that call takes nothing', async () => {
  const [source, target] = await start();
  const restartTarget = async (from: string, to: string): Promise<void> => {
    await cluster.kill(target, 'SIGTERM');
    rmSync(to, { recursive: true, force: true });
    cpSync(from, to, { recursive: true });
    await cluster.start(target);
    await cluster.leader(1);
  };
  await call(source, 'SET', 'key', 'lost');
  await restartTarget(target.folder, `${target.folder}.old`);
  await move(source, 1);
  await restartTarget(`${target.folder}.old`, target.folder);
  await sendDirectories();
  expect([await owners(), (await observeShards(cluster)).map(({ report }) => report?.highestEpoch)]).toEqual([[], [1, 0]]);

  const assign = async (): Promise<number> =>
    (await cluster.admin(source, ADMIN_PATHS.assignSlots, { slots, epoch: 1000 })).status;
  expect([await assign(), await assign(), await owners()]).toEqual([200, 200, [0]]);
  await sendDirectories();
  expect([await call(target, 'APPEND', 'key', 'new'), await call(source, 'GET', 'key')]).toEqual(['3', 'new']);
  await move(source, 1);
  expect([await assign(), await owners(), await call(source, 'GET', 'key')]).toEqual([409, [1], 'new']);
});
