/** Upgrades that can't begin with a rolling update (S16): from members older than 0.6.0, and from a low feature level. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../src/api/storage-cluster.ts';
import { GitOpsModel } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';

const MIB = 2 ** 20;
const SETS = '/apis/apps/v1/namespaces/shop/statefulsets';
const canary = { steadySeconds: 1, deadlineSeconds: 30 };

let model: GitOpsModel;
const podUids = () => model.get('/api/v1/namespaces/shop/pods').items.map(({ metadata }) => metadata.uid);
const versions = () => [...new Set([...model.nodes.running.values()].map(({ version }) => version))];
const templateImages = () => model.get(SETS).items.map((set) => String(field(set, 'spec.template.spec.containers.0.image')));
const gateNamed = (name: string) => model.status.blockedBy?.find(({ gate }) => gate === name);
const untilStopped = () => model.until('the pods are gone', () => model.podNames().length === 0);

beforeEach(() => {
  model = new GitOpsModel();
  model.run('operator');
});

afterEach(() => model.stop());

/** Leaves what an earlier operator would have: a healthy cluster at this level. */
async function createAt(level: number, spec: StorageClusterSpecInput): Promise<void> {
  const { builds } = model;
  const supported = builds.get(spec.version ?? '') ?? 0;
  builds.set(spec.version ?? '', 5);
  await model.deploy(spec);
  builds.set(spec.version ?? '', supported);
  for (const group of model.nodes.groups) group.featureLevel = level;
  for (const node of model.nodes.running.values()) Object.assign(node, { featureLevelMax: supported });
  await model.until('the status shows the level', () => model.status.featureLevel === level);
}

describe('members of 0.5.0', () => {
  test('keep running with their image, and start with it again until the spec names another one', async () => {
    await createAt(4, { version: '0.5.0' });
    const pods = podUids();
    model.sync({ version: '0.7.0', replicas: 5 });
    await model.untilReason('Stalled', 'UpgradeRequired');
    await model.clock.advance(20_000);
    expect([podUids(), templateImages()]).toEqual([pods, ['registry.example/quorate:0.5.0']]);
    expect(gateNamed('FullStop')?.unblock).toContain('spec.hibernate');
    expect(model.status.leader).toBeDefined();

    model.sync({ version: '0.5.0', hibernate: true });
    await untilStopped();
    model.sync({ version: '0.5.0' });
    await model.untilReason('Ready', 'AllMembersReady');
    expect([versions(), model.status.featureLevel]).toEqual([['0.5.0'], 4]);
  });

  test.each([1, 3])('keep their two shards and their slots if the spec asks for %i', async (shards) => {
    await createAt(4, { version: '0.5.0', shards: 2 });
    const pods = podUids();
    model.sync({ version: '0.5.0', shards });
    await model.clock.advance(20_000);
    expect([podUids(), model.status.sharding?.moves]).toEqual([pods, undefined]);
    await model.untilReason('Stalled', 'UpgradeRequired');
  });

  test('of all shards stop before any gets the new image, and none returns to the old one', async () => {
    const spec = { shards: 2, update: { canary } };
    await createAt(4, { ...spec, version: '0.5.0' });
    const { clusterId, configuration } = model.status;
    const seen = new Set<string>();
    model.api.store.onChange(() => seen.add(versions().join()));
    model.sync({ ...spec, version: '0.7.0', hibernate: true });
    await untilStopped();
    await model.deploy({ ...spec, version: '0.7.0' });
    expect(model.status).toMatchObject({ phase: 'Ready', version: '0.7.0', featureLevel: 5, clusterId, configuration });
    expect([...seen].filter((each) => each !== '')).toEqual(['0.5.0', '0.7.0']);
  });

  test('are not rolled back if the new image fails, because one of them may have converted its data', async () => {
    await createAt(4, { version: '0.5.0', update: { canary } });
    model.sync({ version: '0.5.0', update: { canary }, hibernate: true });
    await untilStopped();
    model.sync({ version: '9.9.9', update: { canary } });
    await model.clock.advance(90_000);
    expect([versions(), templateImages()]).toEqual([[], ['registry.example/quorate:9.9.9']]);
    await model.deploy({ version: '0.7.0', update: { canary } });
    expect(versions()).toEqual(['0.7.0']);
  });
});

test('members that keep their data in memory are not stopped until all have room for pages', async () => {
  model.builds.set('0.4.0', 3);
  await createAt(3, { version: '0.4.0' });
  model.nodes.usage = { dataBytes: 517 * MIB, diskFreeBytes: 870 * MIB };
  const pods = podUids();
  model.sync({ version: '0.7.0', hibernate: true });
  await model.clock.advance(20_000);
  expect([podUids(), gateNamed('VolumeSize')?.unblock]).toEqual([pods, 'Raise spec.storage.size to 3200Mi, or delete data.']);
  model.nodes.usage = { dataBytes: 517 * MIB, diskFreeBytes: 1700 * MIB };
  await untilStopped();
});

describe('members of 0.6.0 below feature level 5', () => {
  const update = (featureLevel: object) => ({ canary, featureLevel });

  test('keep their pods until the level of every shard is raised, and are then updated one by one', async () => {
    await createAt(3, { version: '0.6.0', shards: 2, update: update({ hold: true }) });
    const pods = podUids();
    model.sync({ version: '0.7.0', shards: 2, update: update({ hold: true }) });
    await model.untilReason('Updated', 'UpdateBlocked');
    await model.clock.advance(20_000);
    expect([podUids(), model.status.featureLevel]).toEqual([pods, 3]);
    expect(gateNamed('FeatureLevelSoak')).toMatchObject({
      message: expect.stringContaining('The update waits'),
      unblock: expect.stringContaining('hold'),
    });

    const levels = new Set<number>();
    model.api.store.onChange(() => {
      if (templateImages().some((image) => image.endsWith(':0.7.0')))
        for (const each of model.nodes.groups) levels.add(each.featureLevel);
    });
    await model.deploy({ version: '0.7.0', shards: 2, update: update({ soakSeconds: 60 }) });
    expect([versions(), [...levels]]).toEqual([['0.7.0'], [5]]);
  });

  test('keep their level while the spec asks for a rollback, which takes the previous operator', async () => {
    await createAt(4, { version: '0.6.0', update: update({ hold: true }) });
    model.sync({ version: '0.5.0', update: update({ soakSeconds: 0 }) });
    await model.clock.advance(20_000);
    expect([versions(), model.status.featureLevel]).toEqual([['0.6.0'], 4]);
    expect(gateNamed('FeatureLevelSoak')?.unblock).toContain('operator of 0.6.0');
  });

  test('are not converted by a hibernation while the level is held', async () => {
    await createAt(4, { version: '0.6.0', update: update({ hold: true }) });
    model.sync({ version: '0.7.0', update: update({ hold: true }), hibernate: true });
    await untilStopped();
    model.sync({ version: '0.7.0', update: update({ hold: true }) });
    await model.until('the members serve', () => model.status.ready === '3/3');
    expect([versions(), model.status.featureLevel]).toEqual([['0.6.0'], 4]);
  });
});
