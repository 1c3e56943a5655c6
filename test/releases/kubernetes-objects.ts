/** Lets the operator of a release create clusters on a development cluster, and stores all objects with their volumes. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { API_VERSION } from '../../src/api/storage-cluster.ts';
import { assert } from '../../src/base/assert.ts';
import { listAt, stringAt } from '../../src/base/json.ts';
import { operatedDevcluster } from '../support/operated-devcluster.ts';
import type { OperatedDevcluster } from '../support/operated-devcluster.ts';
import { buildProgram, devProgramOf } from '../support/program.ts';
import { runProgram } from '../support/run-program.ts';
import { eventually } from '../support/system.ts';
import { VERSION } from '../support/versions.ts';
import { shortened } from './contents.ts';
import type { Contents } from './contents.ts';
import { buildRelease, withSources } from './releases.ts';
import type { Release } from './releases.ts';
import { pack, pathOf } from './stored.ts';
import type { KubernetesSample, Recorded } from './stored.ts';

const NAMESPACE = 'shop';
const READY_MS = 400_000;
const SMALL = { storage: { size: '1Gi' }, podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } } };

const SPECS = {
  orders: {
    replicas: 3,
    interfaces: { s3: { enabled: true }, etcd: { enabled: true }, sentinel: { enabled: true } },
    users: [{ name: 'cart', rules: '~cart:* +@all' }],
    tls: { clients: 'Require' },
    backup: { storage: { volume: { claimName: 'archive' }, encryptionSecret: 'archive-key' } },
  },
  carts: { replicas: 1, shards: 2, eviction: { policy: 'allkeys-lru', prefixes: ['cache:'] } },
  sleeping: { replicas: 1, limits: { dataBytesMax: '64Mi' } },
} as const;
export const CLUSTERS = Object.keys(SPECS);
/** They belong to different shards. */
const KEYS = ['a', 'b'];

/** What must stay the same when the operator is upgraded, by the kind of object. */
const LASTING_FIELDS: Readonly<Record<string, readonly string[]>> = {
  stc: ['status.clusterId', 'status.generation.id'],
  storageshards: [],
  qbackup: ['status.phase'],
  qschedule: [],
  statefulsets: ['status.updateRevision'],
  services: [],
  networkpolicies: [],
  pvc: ['spec.volumeName'],
  secrets: ['data.password', 'data.token'],
};

/** A development cluster, as its user sees it. */
export class Shop {
  readonly world: OperatedDevcluster;

  private constructor(world: OperatedDevcluster) {
    this.world = world;
  }

  /** @param manifests those of this build by default */
  static async open(dataFolder: string, release: Release, manifests?: readonly object[]): Promise<Shop> {
    const programs = new Map([
      [VERSION, buildProgram()],
      [release, buildRelease(release)],
    ]);
    return new Shop(await operatedDevcluster({ dataFolder, programs, ...(manifests && { manifests }) }));
  }

  async #run(program: string, words: readonly string[], command: readonly string[] = []): Promise<string> {
    const access = ['--kubeconfig', this.world.devcluster.kubeconfigFile, '--namespace', NAMESPACE];
    const { code, out, err } = await runProgram(program, [...words, ...access, ...command], '', { PATH: '' });
    assert(code === 0, `${words.join(' ')}: ${out}${err}`);
    return out;
  }

  async list(kind: string): Promise<readonly unknown[]> {
    const out = await this.#run(devProgramOf(this.world.program), ['kubectl', 'get', kind, '--output=json']);
    return listAt(JSON.parse(out), 'items');
  }

  async patch(cluster: string, spec: object): Promise<void> {
    const words = ['kubectl', 'patch', 'stc', cluster, '--type=merge', '--patch', JSON.stringify({ spec })];
    await this.#run(devProgramOf(this.world.program), words);
  }

  /** Repeats the command until a member answers it. */
  async redis(cluster: string, ...command: readonly string[]): Promise<string> {
    let reply: string | null = null;
    const ask = async (): Promise<boolean> =>
      (reply = await this.#run(this.world.program, ['connect'], [cluster, ...command]).catch(() => null)) !== null;
    await eventually(`${cluster} answers ${command.join(' ')}`, ask, READY_MS);
    return String(reply).trim();
  }

  /** Waits until each object of the kind with one of these names has these values. */
  async until(kind: string, names: readonly string[], wanted: Readonly<Record<string, string>>): Promise<void> {
    let seen: readonly unknown[] = [];
    const holds = (object: unknown): boolean =>
      Object.entries(wanted).every(([path, value]) => stringAt(object, ...path.split('.')) === value);
    const hold = async (): Promise<boolean> => {
      seen = (await this.list(kind)).filter((object) => names.includes(stringAt(object, 'metadata', 'name') ?? ''));
      return seen.length === names.length && seen.every(holds);
    };
    await eventually(`${names.join()} have ${JSON.stringify(wanted)}`, hold, READY_MS).catch((cause: unknown) => {
      throw new Error(`${String(cause)}: ${JSON.stringify(seen)}`);
    });
  }

  async lastingFields(): Promise<Contents> {
    const contents: Contents = {};
    for (const [kind, paths] of Object.entries(LASTING_FIELDS))
      for (const object of await this.list(kind)) {
        const values = ['metadata.uid', ...paths].map((path) => stringAt(object, ...path.split('.')) ?? '-');
        contents[`${kind} ${stringAt(object, 'metadata', 'name')}`] = shortened(values.join(' '));
      }
    return contents;
  }

  /** Each key has the name of its cluster. */
  async values(cluster: string): Promise<readonly string[]> {
    return Promise.all(KEYS.map((key) => this.redis(cluster, 'GET', key)));
  }
}

const PRINT_MANIFESTS = `
import { operatorManifests } from './src/devcluster/session/manifests.ts';
console.log(JSON.stringify(operatorManifests().map(({ object }) => object)));`;

function objectOf(apiVersion: string, kind: string, name: string, rest: object): object {
  return { apiVersion, kind, metadata: { name, namespace: NAMESPACE }, ...rest };
}

async function fill(shop: Shop, version: Release): Promise<void> {
  await shop.world.kubeconfigIn(NAMESPACE);
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await shop.world.applyAll('clusters', [
    objectOf('v1', 'PersistentVolumeClaim', 'archive', { spec: claim }),
    objectOf('v1', 'Secret', 'archive-key', { stringData: { key: 'a key that only encrypts this sample' } }),
    ...Object.entries(SPECS).map(([name, spec]) =>
      objectOf(API_VERSION, 'StorageCluster', name, { spec: { ...SMALL, ...spec, version } }),
    ),
  ]);
  await shop.until('stc', CLUSTERS, { 'status.phase': 'Ready' });
  for (const cluster of CLUSTERS) for (const key of KEYS) await shop.redis(cluster, 'SET', key, cluster);
  await shop.world.applyAll('backups', [
    objectOf(API_VERSION, 'Backup', 'kept', { spec: { cluster: 'orders', keep: true } }),
    objectOf(API_VERSION, 'ScheduledBackup', 'paused', { spec: { cluster: 'orders', schedule: '0 3 * * *', suspend: true } }),
  ]);
  await shop.patch('sleeping', { hibernate: true });
  await shop.until('qbackup', ['kept'], { 'status.phase': 'Completed' });
  await shop.until('stc', ['sleeping'], { 'status.phase': 'Hibernated' });
}

export async function writeKubernetesSample(sample: KubernetesSample): Promise<void> {
  const release = dirname(sample) as Release;
  const printed = withSources(release, (cwd) =>
    execFileSync(process.execPath, ['--input-type=module'], { cwd, input: PRINT_MANIFESTS, maxBuffer: Infinity }),
  );
  const folder = mkdtempSync(join(tmpdir(), 'quorate-'));
  const shop = await Shop.open(folder, release, JSON.parse(printed.toString()) as object[]);
  try {
    await fill(shop, release);
    const recorded: Recorded = { last: await shop.lastingFields() };
    await shop.world.stop();
    pack(sample, folder, ['objects', 'volumes', 'network']);
    writeFileSync(pathOf(sample, 'json'), `${JSON.stringify(recorded, null, 2)}\n`);
  } finally {
    await shop.world.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}
