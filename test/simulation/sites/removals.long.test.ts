/** A standby shrinks from three members to one while its link brings the content of objects (rule S26). */
import { afterEach, expect, jest, test } from '@jest/globals';
import { CHUNKS_PER_CALL_MAX } from '../../../src/api/site-calls.ts';
import { ContentTransfer } from '../../../src/backup/sites/content-transfer.ts';
import { OwnShard } from '../../../src/backup/sites/own-shard.ts';
import type { Blob } from '../../../src/interfaces/s3/objects/records.ts';
import { BUCKET, change, copiesOf, upload } from './sharded-site.ts';
import { contentOf, TwoSites } from './world.ts';

const blobNumbered = (number: number): Blob => ({ id: number.toString(16).padStart(32, '0'), size: 2000 });
const BLOB = blobNumbered(1);

afterEach(() => void jest.restoreAllMocks());

/** Before `script`, east has a bucket, and the link of west is stopped. After it, west must get the content of `BLOB`. */
function simulate(script: (world: TwoSites) => Promise<void>): Promise<void> {
  const world = new TwoSites('Raft', 1);
  const { east, west } = world;
  return world.run(async () => {
    await Promise.all(world.sites.map((site) => site.create()));
    west.stopLink();
    await world.until('east is the primary', () => east.state?.primarySite?.site === 'east');
    await change(east, 0, { type: 'create-bucket', bucket: BUCKET });
    await script(world);
    await world.until('west has shrunk', () => west.machines.filter(({ node }) => node).length === 1);
    await caughtUp(world);
    expect(await copiesOf(west, 0, BLOB)).toBe(1);
  });
}

function caughtUp(world: TwoSites): Promise<void> {
  return world.until('west has the state of east', () => world.west.state?.stateHash === world.east.state?.stateHash);
}

/** Only the leader remains. @param hasContent if not, it is as if the link had only reached the other two */
async function shrink(world: TwoSites, hasContent = false): Promise<void> {
  const { west } = world;
  const leader = west.leader!;
  if (!hasContent) await west.call(leader, async (_, node) => (await contentOf(node).store()).remove(BLOB));
  for (const machine of west.machines.filter((each) => each !== leader)) {
    const expectedIndex = leader.node!.serving!.replica.status.committedConfiguration.index;
    const request = { change: { type: 'remove', id: machine.memberId! }, expectedIndex } as const;
    const outcome = await west.call(leader, (backend) => backend.changeConfiguration(request));
    expect(outcome).toMatchObject({ ok: true });
    machine.die('killed');
  }
}

/** Runs `act` once, when the link is about to send entries to its leader. */
function beforeEntries(act: (sendFirst: () => Promise<unknown>) => Promise<void>): void {
  const spy = jest.spyOn(OwnShard.prototype, 'follow');
  spy.mockImplementation(async function (this: OwnShard, request, onWritten) {
    spy.mockRestore();
    await act(() => this.follow({ ...request, payloads: request.payloads.slice(0, 1) }));
    return this.follow(request, onWritten);
  });
}

test('S26: the leader rejects entries whose chunks went to earlier voters', () =>
  simulate(async (world) => {
    const { east, west } = world;
    west.restartLink();
    await caughtUp(world);
    west.stopLink();
    await upload(east, 0, 'a', BLOB);
    await world.scheduler.sleep(500);
    beforeEntries(() => shrink(world));
    west.restartLink();
  }));

test('S26: a copy brings its chunks again if the voters change during the download', () =>
  simulate(async (world) => {
    for (const blob of [BLOB, ...Array.from({ length: CHUNKS_PER_CALL_MAX }, (_, at) => blobNumbered(2 + at))])
      await upload(world.east, 0, blob.id, blob);
    const spy = jest.spyOn(ContentTransfer.prototype, 'bring');
    spy.mockImplementation(async function (this: ContentTransfer, ...call) {
      spy.mockRestore();
      const gone = await this.bring(...call);
      await shrink(world);
      return gone;
    });
    world.west.restartLink();
  }));

test.each([
  ['before', false],
  ['after', true],
])('S26: a copy brings its chunks again if the voters change just %s it empties the shard', (_, isEmptied) =>
  simulate(async (world) => {
    await upload(world.east, 0, 'a', BLOB);
    beforeEntries(async (sendFirst) => {
      if (isEmptied) await sendFirst();
      await shrink(world);
    });
    world.west.restartLink();
  }),
);

test('a copy that has emptied the shard completes without the primary if the remaining voters have its chunks', () =>
  simulate(async (world) => {
    await upload(world.east, 0, 'a', BLOB);
    beforeEntries(async (sendFirst) => {
      await sendFirst();
      world.partition(true);
      await shrink(world, true);
    });
    world.west.restartLink();
  }));
