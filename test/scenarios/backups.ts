/** Tests backups from end to end: archiving across a failover, restores to a time and to a Backup, and failures that status must show. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { passwordHash } from '../../src/api/users/users-file.ts';
import { API_VERSION, conditionOf, LABELS, PORTS } from '../../src/api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../src/api/storage-cluster.ts';
import type { Backup, ScheduledBackup } from '../../src/system/kubernetes/objects.ts';
import { createNamespace, deleteNamespace, waitFor } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { TestCluster } from './test-cluster.ts';
import { S3_KEYS, S3Client } from '../support/s3-client.ts';
import { ARCHIVE_BUCKET } from '../support/buckets/archive-place.ts';
import { BUCKET, S3_ENVIRONMENT, startS3Server } from '../support/s3-server.ts';
import type { S3Server } from '../support/s3-server.ts';
import { VERSION } from '../support/versions.ts';

const namespace = 'e2e-backups';
const PHOTO = 'a photo'.repeat(10_000);
const SMALL = {
  version: VERSION,
  interfaces: { s3: { enabled: true } },
  storage: { size: '1Gi' },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
};

/** Defines the tests. Call this in a test file. @param kind `s3` needs pods that can reach the loopback address of this machine */
export function backups(kubernetes: Kubernetes, kind: 's3' | 'volume'): void {
  const orders = new TestCluster(kubernetes, namespace, 'orders');
  const copy = new TestCluster(kubernetes, namespace, 'copy');
  const apply = (apiVersion: string, kind: string, name: string, rest: object) =>
    kubernetes.apply({ apiVersion, kind, metadata: { name, namespace }, ...rest });
  let time = '';
  let storage = {};
  let server: S3Server | undefined;

  async function createStorage(): Promise<object> {
    if (kind === 'volume') {
      const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
      await apply('v1', 'PersistentVolumeClaim', 'archive', { spec });
      return { volume: { claimName: 'archive' } };
    }
    if (ARCHIVE_BUCKET !== null) {
      await apply('v1', 'Secret', 'bucket', { stringData: ARCHIVE_BUCKET.secret });
      return ARCHIVE_BUCKET.storage;
    }
    server = await startS3Server('rclone');
    await apply('v1', 'Secret', 's3', { stringData: S3_ENVIRONMENT });
    return { s3: { bucket: BUCKET, endpoint: server.endpoint, credentialsSecret: 's3' }, prefix: 'some/folder' };
  }

  describe('a StorageCluster with spec.backup', () => {
    beforeAll(async () => {
      await kubernetes.kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--wait=true');
      await kubernetes.installOperator();
      await createNamespace(kubernetes, namespace);
      await apply('v1', 'Secret', 'archive-key', { data: { key: btoa('a key that has at least 32 characters') } });
      storage = { ...(await createStorage()), encryptionSecret: 'archive-key' };
      await orders.create({ ...SMALL, networkPolicy: { monitoring: [] }, backup: { storage, logIntervalSeconds: 1 } });
    });

    afterAll(() => Promise.all([deleteNamespace(kubernetes, namespace), server?.stop()]));

    test('is ready once it has a verified backup', async () => {
      const { status } = await orders.ready(3);
      expect(status?.backup).toMatchObject({ state: 'Archiving', lastVerifiedTime: expect.any(String) });
    });

    test('completes a Backup, and one that a schedule has created', async () => {
      await call(orders, 'SET', 'first', 'before the backup');
      await apply(API_VERSION, 'Backup', 'manual', { spec: { cluster: 'orders' } });
      await apply(API_VERSION, 'ScheduledBackup', 'yearly', {
        spec: { cluster: 'orders', schedule: '17 3 1 7 *', immediate: true },
      });
      await waitFor(
        'the schedule has succeeded',
        async () => (await orders.object<ScheduledBackup>('qschedule', 'yearly')).status?.lastSuccessfulTime ?? null,
      );
      const completed = { status: { phase: 'Completed', keys: 1 } };
      await waitFor('both are completed', async () =>
        expect(await orders.list<Backup>('qbackup')).toMatchObject([completed, completed]),
      );
    });

    test('archives the log without a gap when the leader is killed', async () => {
      await call(orders, 'SET', 'second', 'after the backup');
      await orders.kubectl('delete', 'pod', await orders.leader(), '--grace-period=0', '--force');
      await call(orders, 'SET', 'third', 'after the failover');
      await askS3(orders, 'PUT', '/files');
      await askS3(orders, 'PUT', '/files/photo', PHOTO);
      time = await archivedByNow(orders);
      await askS3(orders, 'DELETE', '/files/photo');
      await call(orders, 'FLUSHALL');
      await call(orders, 'SET', 'last', 'before the loss');
      await archivedByNow(orders);
      expect((await orders.get()).status?.backup?.gaps).toEqual([]);
    });

    test('a restore to a time outside the archive fails, and creates no cluster', async () => {
      await copy.create({
        ...SMALL,
        backup: { storage },
        restoreFrom: { storage, cluster: 'orders', time: '2020-01-01T00:00:00Z' },
      });
      const status = await statusWhen(copy, 'the restore fails', ({ restore }) => restore?.state === 'Failing');
      expect(conditionOf(status.conditions ?? [], 'Ready')).toMatchObject({ status: 'False', reason: 'RestoreFailed' });
      expect(status.restore?.message).toContain((await orders.get()).status?.backup?.earliestRecoverableTime);
      expect([status.clusterId, status.readyReplicas]).toEqual([undefined, 0]);
      await expect(copy.patch({ restoreFrom: null })).rejects.toThrow('spec.restoreFrom');
    });

    test('after the cluster is deleted, a restore has exactly the writes up to the corrected time', async () => {
      await orders.remove();
      await copy.patch({ restoreFrom: { time } });
      const { status } = await copy.ready(3);
      expect(status).toMatchObject({ restore: { state: 'Completed', time }, backup: { state: 'Archiving' } });
      expect(await call(copy, 'MGET', 'first', 'second', 'third')).toEqual([
        'before the backup',
        'after the backup',
        'after the failover',
      ]);
      expect(await askS3(copy, 'GET', '/files/photo')).toBe(PHOTO);
      await expect(copy.patch({ restoreFrom: { time: null } })).rejects.toThrow('spec.restoreFrom');
    });

    test('after the cluster and its volumes are lost, a manifest with only spec.backup restores the latest data', async () => {
      await orders.kubectl('delete', 'pvc', `--selector=${LABELS.cluster}=orders`, '--wait=false');
      await waitFor('the claims are gone', async () =>
        expect(await orders.kubectl('get', 'pvc', '--output=name')).not.toContain('data-orders'),
      );
      await orders.create({ ...SMALL, replicas: 1, backup: { storage } });
      expect((await orders.ready(1)).status?.restore?.state).toBe('Completed');
      expect(await call(orders, 'GET', 'last')).toBe('before the loss');
      await orders.remove();
    });

    test('is degraded while archiving fails, and ready again without spec.backup', async () => {
      await copy.patch({ backup: { storage: { encryptionSecret: null } } });
      const status = await statusWhen(copy, 'archiving fails', ({ backup }) => backup?.state === 'Failing');
      expect(conditionOf(status.conditions ?? [], 'Degraded')).toMatchObject({ status: 'True', reason: 'ArchivingFailed' });
      expect([status.phase, status.backup?.message]).toEqual(['Degraded', expect.stringContaining('encrypted')]);
      await copy.patch({ backup: null });
      expect((await copy.ready(3)).status?.backup).toBeUndefined();
      await waitFor('the archiver is gone', async () => expect(await copy.list('deployments')).toEqual([]));
    });
  });
}

/** Retries until the command succeeds, so it must be safe to repeat. */
async function call(cluster: TestCluster, command: string, ...words: readonly string[]): Promise<unknown> {
  const [[address], password] = await Promise.all([cluster.expose(), cluster.password()]);
  return waitFor(`${command} succeeds`, async () => {
    const client = new Redis({ ...address, password, retryStrategy: () => null, connectTimeout: 2000 }).on(
      'error',
      () => undefined,
    );
    return client.call(command, ...words).finally(() => client.disconnect());
  });
}

/** Like `call`. Returns the body of the response. */
async function askS3(cluster: TestCluster, method: string, path: string, body: string | null = null): Promise<string> {
  const selector = { [LABELS.cluster]: cluster.name, [LABELS.role]: 'leader' };
  const [address] = await cluster.exposePort(`${cluster.name}-s3`, selector, { name: 's3', port: PORTS.s3 });
  const { signer } = new S3Client({ s3Port: 0 }, { ...S3_KEYS, secretAccessKey: passwordHash(await cluster.password()) });
  return waitFor(`${method} ${path} succeeds`, async () => {
    const url = `http://${address?.host}:${address?.port}${path}`;
    const response = await signer.fetch(url, { method, body, signal: AbortSignal.timeout(10_000) });
    const text = await response.text();
    if (response.status >= 500) throw new Error(text);
    return text;
  });
}

async function statusWhen(
  cluster: TestCluster,
  what: string,
  holds: (status: StorageClusterStatus) => boolean,
): Promise<StorageClusterStatus> {
  return waitFor(what, async () => {
    const { status = {} } = await cluster.get();
    if (!holds(status)) throw new Error(JSON.stringify([status.backup, status.restore]));
    return status;
  });
}

/** Returns a recoverable time after all writes so far. */
async function archivedByNow(cluster: TestCluster): Promise<string> {
  const now = new Date().toISOString();
  const { backup } = await statusWhen(
    cluster,
    `${now} is recoverable`,
    (status) => (status.backup?.latestRecoverableTime ?? '') > now,
  );
  return backup?.latestRecoverableTime ?? '';
}
