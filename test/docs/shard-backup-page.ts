/** Runs the guides for backing up and restoring shards on any kind of cluster, with one member in each shard. */
import { expect } from '@jest/globals';
import { field } from '../support/model-api.ts';
import { eventually } from '../support/system.ts';
import { VERSION } from '../support/versions.ts';
import type { ClusterReader } from './cluster-pages.ts';
import { Reading } from './reading.ts';

const WAIT_MS = 300_000;
const KEYS = 30;
const BACKUP = { logIntervalSeconds: 1, storage: { volume: { claimName: 'archive' } } };

export class ShardBackupPage {
  readonly #reader: ClusterReader;
  readonly #reading = new Reading('a lost shard');

  constructor(reader: ClusterReader) {
    this.#reader = reader;
  }

  async backUp(): Promise<void> {
    await this.#create({ shards: 2 });
    await this.#reader.ready(2);
    await this.#setAll('first');
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '20Gi' } } };
    await this.#apply('PersistentVolumeClaim', 'archive', claim, 'v1');
    await this.#ask(`kubectl patch stc orders --type=merge -p '${JSON.stringify({ spec: { backup: BACKUP } })}'`);
    await this.#apply('Backup', 'before-migration', { cluster: 'orders' });
    await this.#ask('kubectl wait qbackup/before-migration --for=condition=Ready --timeout=5m');
    expect(await this.#ask('kubectl get deployments -l quorate.io/cluster=orders')).toContain('orders-archiver-1');
    expect(await this.#ask(`kubectl get qbackup before-migration -o jsonpath='{.status.keys}'`)).toBe(String(KEYS));
    await this.#setAll('second');
    await this.#archived();
  }

  async restoreIntoMoreShards(): Promise<void> {
    const restoreFrom = { cluster: 'orders', backup: 'before-migration', storage: BACKUP.storage };
    const interfaces = { s3: { enabled: true } };
    await this.#apply('StorageCluster', 'restored', { version: VERSION, replicas: 1, shards: 3, interfaces, restoreFrom });
    await this.#ask('kubectl wait stc/restored --for=condition=Ready --timeout=5m');
    expect(field(await this.#reader.stc('restored'), 'status')).toMatchObject({ restore: { state: 'Completed' }, ready: '3/3' });
    expect(await this.#count('first', 'restored')).toBe(KEYS);
    await this.#ask('kubectl delete stc restored');
  }

  async restoreLostShard(): Promise<void> {
    expect(await this.#lose(1)).toMatch(/lost-shards=\S+\/1=restore/);
    await this.#run('lost-shards');
    expect(this.#reading.unread).toEqual([]);
    await this.#reader.ready(2);
    expect(await this.#count('second')).toBe(KEYS);
  }

  async giveUpFirstShard(): Promise<void> {
    const [command] = /kubectl -n \S+ annotate \S+ stc orders \S+=give-up/.exec(await this.#lose(0)) ?? [];
    await this.#ask(command ?? 'false');
    await this.#reader.ready(2);
    const left = await this.#count('second');
    expect([left > 0, left < KEYS]).toEqual([true, true]);
    await this.#setAll('third');
    expect(await this.#count('third')).toBe(KEYS);
  }

  /** Adding and removing a shard leaves no gap. Then the cluster is lost, and its manifest brings it back. */
  async reshardAndRebuild(): Promise<void> {
    await this.#archived();
    const gaps = field(await this.#reader.stc(), 'status.backup.gaps');
    for (const shards of [3, 2]) {
      await this.#ask(`kubectl patch stc orders --type=merge -p '{"spec":{"shards":${shards}}}'`);
      await this.#reader.ready(shards);
    }
    await this.#archived();
    expect(field(await this.#reader.stc(), 'status.backup.gaps')).toEqual(gaps);
    await eventually('the third archiver is gone', async () => (await this.#reader.count('deployments')) === 2, WAIT_MS);
    await this.#ask('kubectl delete stc orders');
    await this.#reader.without('pods');
    await this.#ask('kubectl delete pvc -l quorate.io/cluster=orders');
    await this.#create({ shards: 2, backup: BACKUP });
    await this.#reader.ready(2);
    expect(await this.#count('third')).toBe(KEYS);
  }

  /** Continues `backUp`. The drill then shows what a rebuild would get. */
  async restoreInPlace(): Promise<void> {
    const confirm = await this.#ask(`kubectl get stc orders -o jsonpath='{.metadata.uid}/{.status.generation.number}'`);
    await this.#setAll('last');
    await this.#ask(`kubectl quorate restore-in-place orders --backup before-migration --confirm ${confirm.trim()}`);
    expect(await this.#count('first')).toBe(KEYS);
    await this.#ask('kubectl quorate connect orders SET one more');
    await this.#archived();
    await this.#ask(`kubectl patch stc orders --type=merge -p '{"spec":{"backup":{"drill":{"schedule":"@yearly"}}}}'`);
    await this.#ask(`kubectl wait stc/orders --for=jsonpath='{.status.restoreDrill.result}' --timeout=5m`);
    expect(field(await this.#reader.stc(), 'status.restoreDrill')).toMatchObject({ result: 'Passed', keys: KEYS + 1 });
  }

  #ask(command: string): Promise<string> {
    return this.#reader.shell.ask(command);
  }

  #run(words: string): Promise<string> {
    return this.#reader.shell.run(this.#reading.next(words));
  }

  async #create(more: object): Promise<void> {
    await this.#apply('StorageCluster', 'orders', { version: VERSION, replicas: 1, storage: { size: '2Gi' }, ...more });
  }

  async #apply(kind: string, name: string, spec: object, apiVersion = 'quorate.io/v1alpha1'): Promise<void> {
    await this.#ask(`echo '${JSON.stringify({ apiVersion, kind, metadata: { name }, spec })}' | kubectl apply -f -`);
  }

  async #setAll(value: string): Promise<void> {
    await this.#ask(`seq -f 'SET key-%g ${value}' ${KEYS} | kubectl quorate connect orders`);
  }

  async #count(value: string, name = 'orders'): Promise<number> {
    return (await this.#ask(`seq -f 'GET key-%g' ${KEYS} | kubectl quorate connect ${name}`)).split(value).length - 1;
  }

  async #archived(): Promise<void> {
    const now = new Date().toISOString();
    const latest = async (): Promise<unknown> => field(await this.#reader.stc(), 'status.backup.latestRecoverableTime');
    await eventually(`${now} is recoverable`, async () => Date.parse(String(await latest())) > Date.parse(now), WAIT_MS);
  }

  /** Destroys the volume of the shard. Returns what `explain` says then. */
  async #lose(shard: number): Promise<string> {
    const member = `orders-shard-${shard}-0`;
    const pause = (paused: boolean) =>
      this.#ask(`kubectl patch stc orders --type=merge -p '${JSON.stringify({ spec: { paused } })}'`);
    // Otherwise the operator brings the volume back.
    await pause(true);
    const volume = await this.#ask(`kubectl get pvc data-${member} -o jsonpath='{.spec.volumeName}'`);
    await this.#ask(
      `kubectl delete pvc data-${member} --wait=false && kubectl delete pod ${member} && kubectl delete pv ${volume.trim()}`,
    );
    await pause(false);
    await eventually('the gate', async () => JSON.stringify(await this.#reader.stc()).includes('lost-shards='), WAIT_MS);
    return (await this.#ask('kubectl quorate explain orders')).replaceAll(/\s+/g, ' ');
  }
}
