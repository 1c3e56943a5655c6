/** A restore in place on the model of Kubernetes. The archiver is a stand-in that acts on what the operator asks of it. */
import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { EMPTY_ARCHIVE_CODE } from '../../../src/api/archiver-calls.ts';
import type { ArchiverReport, CheckResult } from '../../../src/api/archiver-calls.ts';
import { parseStorageCluster } from '../../../src/api/storage-cluster.ts';
import type { StorageCluster, StorageClusterSpecInput } from '../../../src/api/storage-cluster.ts';
import { succeed } from '../../../src/base/result.ts';
import type { KubernetesRequest, KubernetesTransport } from '../../../src/system/kubernetes/api.ts';
import { standingRequests } from '../../../src/operator/status/restore-drill.ts';
import { GitOpsModel, ORDERS } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';
import type { LinkReport } from '../../../src/api/site-calls.ts';
import { restoredEpochOf } from '../../../src/operator/plan/backups/restore-in-place.ts';

const CORE = '/api/v1/namespaces/shop';
const ARCHIVER = '/apis/apps/v1/namespaces/shop/deployments/orders-archiver';
const TIME = '2026-01-01T00:00:00Z';
const backup = { storage: { s3: { bucket: 'backups', credentialsSecret: 's3' } } };

class Scene extends GitOpsModel {
  check: Partial<CheckResult> = {};
  problem: string | null = null;
  takesBackups = true;
  link: LinkReport = { role: 'Primary', state: 'Connected', epoch: 7, confirmation: 'h-7-0' };
  /** What the link was last told. */
  restoredEpoch: number | undefined;
  /** For each final backup, whether all members were frozen. */
  readonly finalBackups = new Map<string, boolean>();
  /** The arguments of each archiver that has restored. */
  readonly seeds: string[] = [];
  spec: StorageClusterSpecInput = {};

  start(identity: string, wrap?: (transport: KubernetesTransport) => KubernetesTransport) {
    const linkReport = async (cluster: StorageCluster) => {
      this.restoredEpoch = restoredEpochOf(cluster);
      return succeed(this.link);
    };
    return this.run(identity, wrap, {
      archivers: { report: async (cluster) => succeed(this.#report(cluster)) },
      links: { linkReport },
    });
  }

  async create(
    spec: StorageClusterSpecInput = {},
    wrap?: (transport: KubernetesTransport) => KubernetesTransport,
  ): Promise<void> {
    for (const plural of ['backups', 'scheduledbackups'])
      this.call(
        'POST',
        '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
        load(readFileSync(`crds/quorate.io_${plural}.yaml`, 'utf8')),
      );
    this.start('operator', wrap);
    await this.deploy((this.spec = { backup, ...spec }));
  }

  requestRestore(more: object = {}): void {
    const confirm = `${this.get(ORDERS).metadata.uid}/${this.status.generation?.number}`;
    this.sync({ ...this.spec, restoreInPlace: { time: TIME, confirm, ...more } });
  }

  async untilState(state: string | undefined): Promise<void> {
    await this.until(`the state is ${state}`, () => this.status.restoreInPlace?.state === state);
  }

  uids(plural: string): readonly unknown[] {
    return this.get(`${CORE}/${plural}`).items.map((item) => field(item, 'metadata.uid'));
  }

  get frozen(): readonly boolean[] {
    return [...this.nodes.running.values()]
      .filter(({ name }) => name.includes('-shard-'))
      .map(({ disk }) => disk.isFrozen === true);
  }

  #report(cluster: StorageCluster): ArchiverReport {
    if (cluster.status?.clusterId === undefined) return this.#seed();
    const { check, finalBackup } = standingRequests(cluster, this.clock.wallMs());
    if (finalBackup && this.takesBackups && !this.finalBackups.has(finalBackup.uid))
      this.finalBackups.set(finalBackup.uid, this.frozen.every(Boolean));
    const passed = {
      problem: null,
      startedTime: new Date(this.clock.wallMs()).toISOString(),
      durationMs: 1500,
      keys: 7,
      clusterId: cluster.status.clusterId,
    };
    return {
      ...{ task: 'archive', problem: this.problem },
      recoverable: { lastBackupTime: TIME, latestRecoverableTime: cluster.status.hibernation?.frozenTime },
      backups: [...this.finalBackups.keys()].map((uid) => ({ uid })),
      check: check ? { id: check.id, ...passed, ...this.check } : null,
    };
  }

  #seed(): ArchiverReport {
    const words = this.exists(ARCHIVER) ? (field(this.get(ARCHIVER), 'spec.template.spec.containers.0.args') as string[]) : [];
    const flag = (name: string): string => words.find((word) => word.startsWith(`--${name}=`))?.split('=')[1] ?? '';
    if (this.status.restoreInPlace === undefined) return { task: 'restore', problem: 'empty', problemCode: EMPTY_ARCHIVE_CODE };
    if (this.nodes.restore(flag('member-id'), flag('new-cluster-id'), Number(flag('new-generation'))))
      this.seeds.push(words.join(' '));
    return { task: 'restore', problem: null, restoredTime: TIME };
  }
}

let scene: Scene;
afterEach(() => scene.stop());

async function created(...parameters: Parameters<Scene['create']>): Promise<Scene> {
  scene = new Scene();
  await scene.create(...parameters);
  return scene;
}

async function expectRestored(clusterId: string | undefined, claims: readonly unknown[]): Promise<void> {
  await scene.untilState('Completed');
  await scene.untilReason('Reconciling', 'Reconciled');
  expect(scene.status).toMatchObject({ phase: 'Ready', clusterId, generation: { number: 2 }, backup: { state: 'Archiving' } });
  expect(scene.seeds).toEqual([expect.stringContaining(`--cluster-id=${clusterId} --time=${TIME}`)]);
  expect(scene.uids('persistentvolumeclaims').filter((uid) => claims.includes(uid))).toEqual([]);
  expect(scene.frozen).not.toContain(true);
  const released = scene.get('/api/v1/persistentvolumes').items.filter((volume) => field(volume, 'status.phase') === 'Released');
  expect(released).toHaveLength(claims.length);
}

test('the cluster keeps its ID, Services and Secrets, and the same manifest restores only once', async () => {
  await created({ storage: { retention: { whenDeleted: 'Delete' } } });
  const [{ clusterId }, claims, kept] = [
    scene.status,
    scene.uids('persistentvolumeclaims'),
    ['services', 'secrets'].map((kind) => scene.uids(kind)),
  ];
  scene.requestRestore();
  const manifest = field(scene.get(ORDERS), 'spec.restoreInPlace') as object;
  await expectRestored(clusterId, claims);
  expect([...scene.finalBackups.values()]).toEqual([true]);
  expect(['services', 'secrets'].map((kind) => scene.uids(kind))).toEqual(kept);
  const pods = scene.uids('pods');
  await scene.deploy(scene.spec);
  scene.requestRestore({ ...manifest, time: '2026-01-02T00:00:00Z' });
  await scene.clock.advance(30_000);
  expect([scene.status.restoreInPlace?.state, scene.uids('pods')]).toEqual(['Completed', pods]);
});

test('no archiver outlives the old members, because it would report their absence as a failure of the new ones', async () => {
  await created();
  const archivers = (): readonly unknown[] =>
    scene
      .get(`${CORE}/pods`)
      .items.flatMap(({ metadata }) => (metadata.name.includes('-archiver-') && !metadata.deletionTimestamp ? metadata.uid : []));
  await scene.until('an archiver runs', () => archivers().length === 1);
  const seen: (readonly unknown[])[] = [];
  scene.api.store.onChange(({ object }) => {
    if (field(object, 'status.restoreInPlace.state') === 'Restoring') seen.push(archivers());
  });
  scene.requestRestore();
  await scene.untilState('Completed');
  expect(seen[0]).toEqual([]);
});

test('the archiver learns the IDs that restores with shards have replaced, and never the current one', async () => {
  await created({ replicas: 1 });
  scene.check = { hasShards: true };
  const replaced = (): readonly string[] | undefined => {
    const cluster = parseStorageCluster(scene.get(ORDERS));
    return cluster.ok ? standingRequests(cluster.value, 0).replacedClusters : [];
  };
  const ids: unknown[] = [];
  expect(replaced()).toBeUndefined();
  for (const generation of [2, 3]) {
    ids.push(scene.status.clusterId);
    scene.requestRestore();
    await scene.until('the next generation', () => scene.status.generation?.number === generation);
    await scene.untilState('Completed');
    await scene.untilReason('Reconciling', 'Reconciled');
    expect(replaced()).toEqual(ids);
  }
});

describe('the new members are like the old ones', () => {
  const closed = { maintenanceWindows: [{ schedule: '0 0 29 2 *', durationMinutes: 60 }] };
  const images = (): readonly unknown[] => [
    ...new Set(scene.get(`${CORE}/pods`).items.map((pod) => String(field(pod, 'spec.containers.0.image')).split(':').at(-1))),
  ];

  async function withUpdate(spec: StorageClusterSpecInput, reason: string, base: StorageClusterSpecInput = {}): Promise<void> {
    await created(base);
    scene.sync((scene.spec = { ...scene.spec, ...spec }));
    await scene.untilReason('Updated', reason);
  }

  test.each<[string, StorageClusterSpecInput, string]>([
    ['waits for its window', closed, 'AwaitingMaintenanceWindow'],
    ['is paused', { update: { strategy: 'Paused' } }, 'UpdatePaused'],
    ['waits for deletions', { update: { strategy: 'OnDelete' } }, 'AwaitingPodDeletion'],
    ['was rolled back', { update: { canary: { deadlineSeconds: 30 } } }, 'RolledBack'],
  ])('an update that %s reaches none of them', async (_name, spec, reason) => {
    await withUpdate({ ...spec, version: '9.9.9' }, reason);
    scene.requestRestore();
    await scene.untilState('Completed');
    await scene.until('they are healthy', () => scene.status.restoreInPlace?.kept === undefined);
    await scene.clock.advance(10_000);
    await scene.untilReason('Updated', reason);
    expect([images(), scene.status.readyReplicas, scene.status.generation?.number]).toEqual([['0.1.0'], 3, 2]);
  });

  test('an update that comes with the request follows the restore', async () => {
    await created();
    scene.spec = { ...scene.spec, version: '0.1.1' };
    scene.requestRestore();
    await scene.untilState('Completed');
    expect(images()).toEqual(['0.1.0']);
    await scene.untilReason('Updated', 'AllMembersUpdated');
    expect(scene.status.version).toBe('0.1.1');
  });

  test('a limit that is not rolled out makes no room', async () => {
    await withUpdate({ ...closed, limits: { dataBytesMax: '100Mi' } }, 'AwaitingMaintenanceWindow', {
      limits: { dataBytesMax: '1Mi' },
    });
    scene.check = { dataBytes: 2 ** 21 };
    scene.requestRestore();
    await scene.untilState('Refused');
    expect(scene.status.restoreInPlace?.message).toContain(`holds ${2 ** 20}`);
  });

  test('a StorageClass that has made no volume yet refuses the request', async () => {
    const claims = (await created({ replicas: 1 })).uids('persistentvolumeclaims');
    scene.spec = { ...scene.spec, storage: { storageClassName: 'typo' } };
    scene.requestRestore();
    await scene.untilState('Refused');
    expect(scene.uids('persistentvolumeclaims')).toEqual(expect.arrayContaining([...claims]));
  });

  test('a claim that was enlarged keeps its size, but a drill knows that a rebuild would not', async () => {
    await created({ replicas: 1, storage: { size: '1Gi' } });
    const claim = `${CORE}/persistentvolumeclaims/data-orders-shard-0-0`;
    scene.merge(claim, { spec: { resources: { requests: { storage: '3Gi' } } } });
    await scene.until('it has grown', () => field(scene.get(claim), 'status.capacity.storage') === '3Gi');
    scene.check = { dataBytes: 900 * 2 ** 20, storedBytes: 900 * 2 ** 20 };
    scene.spec = { ...scene.spec, backup: { ...backup, drill: { schedule: '@yearly' } } };
    scene.sync(scene.spec);
    await scene.until('the drill has ended', () => scene.status.restoreDrill?.result !== undefined);
    expect(scene.status.restoreDrill).toMatchObject({ result: 'Failed', message: expect.stringContaining('spec.storage.size') });
    scene.requestRestore();
    await scene.untilState('Completed');
    await scene.untilReason('Reconciling', 'Reconciled');
    expect(field(scene.get(claim), 'status.capacity.storage')).toBe('3Gi');
  });
});

describe('nothing is deleted, and writes work again', () => {
  test.each<[string, object, Partial<Pick<Scene, 'check' | 'problem'>>, string]>([
    ['the confirmation is for another cluster', { confirm: 'other/1' }, {}, 'restoreInPlace.confirm'],
    ['the time cannot be restored', {}, { check: { problem: 'time is outside the archive' } }, 'time is outside'],
    ['the data is too large', {}, { check: { dataBytes: 2 ** 40 } }, 'dataBytesMax'],
    [
      'objects and keys together are too large',
      {},
      { check: { contentBytes: 10 * 2 ** 30 - 2 ** 20, dataBytes: 2 ** 27 } },
      'S3 objects',
    ],
    ['the data needs the S3 API', {}, { check: { objects: 1 } }, 'spec.interfaces.s3'],
    ['archiving fails', {}, { problem: 'access denied' }, 'restoreInPlace.finalBackup'],
  ])('if %s, even after the cause has gone', async (_name, request, archiver, message) => {
    const claims = (await created({ replicas: 1 })).uids('persistentvolumeclaims');
    Object.assign(scene, archiver).requestRestore(request);
    await scene.untilState('Refused');
    Object.assign(scene, { check: {}, problem: null });
    await scene.clock.advance(30_000);
    expect(scene.status).toMatchObject({
      phase: 'Ready',
      restoreInPlace: { state: 'Refused', message: expect.stringContaining(message) },
    });
    expect([scene.uids('persistentvolumeclaims'), scene.frozen]).toEqual([claims, [false]]);
  });

  test('if the request is withdrawn during the final backup', async () => {
    const pods = (await created()).uids('pods');
    scene.takesBackups = false;
    scene.requestRestore();
    await scene.until('all members are frozen', () => scene.frozen.every(Boolean));
    await scene.untilReason('Ready', 'Restoring');
    await scene.deploy(scene.spec);
    expect([scene.status.restoreInPlace, scene.frozen, scene.uids('pods')]).toEqual([undefined, [false, false, false], pods]);
  });
});

describe('with two sites', () => {
  const sites = { self: 'east', primary: 'east', peer: { address: 'orders-link.west.svc:7948' }, keySecret: 'site-key' };

  test('the primary is restored, and its link learns the epoch that it had', async () => {
    await created({ replicas: 1, sites });
    const [{ clusterId }, claims] = [scene.status, scene.uids('persistentvolumeclaims')];
    expect(scene.restoredEpoch).toBeUndefined();
    scene.requestRestore();
    await expectRestored(clusterId, claims);
    expect([scene.restoredEpoch, scene.exists(ARCHIVER.replace('archiver', 'link'))]).toEqual([7, true]);
  });

  test.each<[string, string, Partial<LinkReport>, string]>([
    ['the spec names the other site', 'west', {}, 'not the primary'],
    ['this site has not taken over yet', 'east', { role: 'Standby' }, 'not the primary'],
    ['the other site was promoted', 'east', { role: 'Fenced', state: 'Diverged' }, 'not the primary'],
    ['both sites take writes', 'east', { state: 'TwoPrimaries' }, 'both sites'],
  ])('nothing is deleted if %s', async (_name, primary, link, message) => {
    const claims = (await created({ replicas: 1, sites })).uids('persistentvolumeclaims');
    scene.spec = { ...scene.spec, sites: { ...sites, primary } };
    scene.link = { ...scene.link, ...link };
    scene.requestRestore();
    await scene.untilState('Refused');
    expect([scene.status.restoreInPlace?.message, scene.uids('persistentvolumeclaims')]).toEqual([
      expect.stringContaining(message),
      claims,
    ]);
  });
});

test('a backup from before an election does not count as the final one', async () => {
  await created();
  scene.takesBackups = false;
  scene.requestRestore();
  await scene.until('the backup is requested', () => scene.status.restoreInPlace?.finalBackupUid !== undefined);
  scene.finalBackups.set(scene.status.restoreInPlace!.finalBackupUid!, true);
  scene.nodes.groups[0]!.term += 1;
  await scene.clock.advance(20_000);
  expect(scene.status.restoreInPlace?.state).toBe('Frozen');
  scene.takesBackups = true;
  await scene.untilState('Completed');
  expect(scene.finalBackups.size).toBe(2);
});

test('without a quorum, it needs finalBackup: false; without spec.backup, it waits instead of starting empty', async () => {
  await created({}, (transport) => ({
    watch: (request) => transport.watch(request),
    request(request) {
      if (request.verb === 'delete' && request.resource.plural === 'statefulsets') scene.sync({});
      return transport.request(request);
    },
  }));
  const [{ clusterId }, claims] = [scene.status, scene.uids('persistentvolumeclaims')];
  for (const node of scene.nodes.running.values()) node.silent = true;
  scene.problem = 'no leader found';
  scene.requestRestore({ finalBackup: false });
  await scene.untilState('Restoring');
  await scene.clock.advance(60_000);
  expect(scene.status).toMatchObject({ restoreInPlace: { state: 'Restoring', message: expect.stringContaining('spec.backup') } });
  expect([scene.status.clusterId, scene.uids('persistentvolumeclaims')]).toEqual([undefined, []]);
  scene.problem = null;
  scene.sync(scene.spec);
  await expectRestored(clusterId, claims);
});

test('drills follow their schedule, and a failed one is repeated after an hour', async () => {
  await created({ replicas: 1, backup: { ...backup, drill: { schedule: '@yearly' } } });
  await scene.until('the first drill has passed', () => scene.status.restoreDrill?.result === 'Passed');
  expect(scene.status.restoreDrill).toMatchObject({
    durationSeconds: 2,
    keys: 7,
    nextTime: expect.stringMatching(/-01-01T00:00:00Z$/),
  });
  scene.check = { problem: 'a file is damaged' };
  scene.sync({ ...scene.spec, backup: { ...backup, drill: { schedule: '* * * * *' } } });
  await scene.until('a drill has failed', () => scene.status.restoreDrill?.result === 'Failed');
  scene.sync(scene.spec);
  const waitMs = (): number =>
    Date.parse(scene.status.restoreDrill?.nextTime ?? '') - Date.parse(scene.status.restoreDrill?.time ?? '');
  await scene.until('the next is due in an hour', () => waitMs() === 3_602_000);
  scene.sync({ ...scene.spec, backup: { ...backup, drill: { schedule: 'daily' } } });
  await scene.until(
    'the field is named',
    () => scene.status.restoreDrill?.message?.includes('spec.backup.drill.schedule') === true,
  );
});

test('no drill is due while the cluster hibernates', async () => {
  await created({ replicas: 1, backup: { ...backup, drill: { schedule: '@yearly' } } });
  await scene.until('the first drill has passed', () => scene.status.restoreDrill?.result === 'Passed');
  const drill = scene.status.restoreDrill;
  scene.sync({ ...scene.spec, hibernate: true });
  await scene.until('archiving has stopped', () => scene.status.backup?.state === 'Stopped');
  expect(scene.status.restoreDrill).toEqual({ ...drill, nextTime: undefined });
  await scene.deploy(scene.spec);
  expect(scene.status.restoreDrill).toEqual(drill);
});

test.each(['before', 'after'] as const)(
  'if the operator dies %s any of its writes, the next one finishes the restore',
  async (when) => {
    const isCounted = ({ verb, resource, subresource, body }: KubernetesRequest): boolean =>
      verb === 'delete' ||
      (resource.plural === 'persistentvolumes' && verb === 'patch') ||
      (subresource === 'status' && /restoreInPlace|clusterId/.test(JSON.stringify(body)));
    let deaths = 0;
    for (let write = 1; deaths === write - 1; write += 1) {
      let [left, isDead] = [Infinity, false];
      const die = (): never => {
        if (!isDead) [deaths, isDead] = [deaths + 1, Boolean(scene.start('successor'))];
        throw new Error('the operator is dead');
      };
      await created({ replicas: 1 }, (transport) => ({
        watch: (request) => transport.watch(request),
        async request(request) {
          const isFatal = !isDead && isCounted(request) && --left === 0;
          if (isDead || (isFatal && when === 'before')) die();
          return transport.request(request).finally(() => isFatal && die());
        },
      }));
      const [{ clusterId }, claims] = [scene.status, scene.uids('persistentvolumeclaims')];
      left = write;
      scene.requestRestore();
      await expectRestored(clusterId, claims);
      expect([...scene.finalBackups.values()]).toEqual([true]);
      await scene.stop();
    }
    expect(deaths).toBeGreaterThan(8);
  },
);
