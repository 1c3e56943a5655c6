/**
 * Tests of pages that need a Kubernetes cluster, for any kind of cluster. Each function runs one session of a page in the reader's shell
 * and checks the result. It uses the shell's current namespace and expects the plugin in the PATH.
 */
import { expect } from '@jest/globals';
import { present } from '../../src/base/assert.ts';
import { field } from '../support/model-api.ts';
import { eventually } from '../support/system.ts';
import { Reading } from './reading.ts';
import type { Shell } from './shell.ts';
import { NEXT_VERSION } from '../support/versions.ts';

const readyWithinMs = 300_000;

export class ClusterReader {
  readonly shell: Shell;

  constructor(shell: Shell) {
    this.shell = shell;
  }

  /** Null if the cluster doesn't exist. */
  async stc(name = 'orders'): Promise<unknown> {
    const text = await this.shell.ask(`kubectl get stc ${name} -o json 2>/dev/null || :`);
    return text === '' ? null : (JSON.parse(text) as unknown);
  }

  /** Waits until the newest generation of the resource is ready with this size and, if given, this version. */
  async ready(replicas: number, version?: string, name = 'orders'): Promise<void> {
    let last: unknown = null;
    const isReady = async (): Promise<boolean> => {
      const stc = await this.stc(name);
      last = field(stc, 'status');
      const wanted = `${replicas}/${replicas}`;
      const hasVersion = version === undefined || field(last, 'version') === version;
      const isSeen = field(last, 'observedGeneration') === field(stc, 'metadata.generation');
      return isSeen && hasVersion && field(last, 'phase') === 'Ready' && field(last, 'ready') === wanted;
    };
    await eventually(`${name} Ready ${replicas}`, isReady, readyWithinMs).catch((error: unknown) => {
      throw new Error(`${String(error)}; ${JSON.stringify(last)}`);
    });
  }

  async count(kind: string, selector = 'quorate.io/cluster=orders'): Promise<number> {
    return Number(await this.shell.ask(`kubectl get ${kind} -l ${selector} -o name 2>/dev/null | wc -l`));
  }

  async without(kind: string): Promise<void> {
    await eventually(`no ${kind}`, async () => (await this.count(kind)) === 0, readyWithinMs);
  }
}

export async function readDemo({ shell }: ClusterReader): Promise<void> {
  const reading = new Reading('the demo');
  // Other tests rebuild `dist` meanwhile.
  shell.call('node dist/quorate.cjs', 'quorate');
  // The README's reader gets the operator from `make run`.
  await shell.run(new Reading('the tour').next('kubectl apply -f examples/orders.yaml'));
  await shell.run(reading.next('connect carts'));
  expect(reading.unread).toEqual([]);
}

export async function readTour(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const reading = new Reading('the tour');
  const run = (words: string): Promise<string> => shell.run(reading.next(words));
  await run('kubectl apply -f examples/orders.yaml');
  expect(await run('make build')).toContain('orders-shard-0-2');

  expect(await run('connect orders SET')).toContain('hello world');
  await shell.ask('kubectl quorate promote orders-shard-0-1');
  await eventually(
    'the member leads',
    async () => field(await reader.stc(), 'status.leader') === 'orders-shard-0-1',
    readyWithinMs,
  );
  expect(await run('quorate.io/role=leader')).toContain('orders-shard-0-2');
  await reader.ready(3);
  expect(await shell.ask('kubectl quorate connect orders GET greeting')).toContain('hello world');
  await run('kubectl delete stc orders');
  expect(reading.unread).toEqual([]);
  await reader.without('pods');
  expect(await reader.count('pvc')).toBe(3);
}

/**
 * The guides for operating a cluster. Requires `orders` to be Ready with three members of this version, on storage that can be expanded.
 */
export async function readOperations(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const run = (reading: Reading, words: string): Promise<string> => shell.run(reading.next(words));
  const scaling = new Reading('scaling');
  const upgrading = new Reading('upgrading');
  const maintenance = new Reading('maintenance');
  const failures = new Reading('failures');
  await run(scaling, '--replicas=5');
  await reader.ready(5);
  await shell.ask(`kubectl patch stc orders --type=merge -p '{"spec":{"version":"${NEXT_VERSION}"}}'`);
  await reader.ready(5, NEXT_VERSION);
  await run(upgrading, 'restart orders');
  await reader.ready(5, NEXT_VERSION);
  await run(maintenance, 'promote orders-shard-0-1');
  await run(scaling, '"size":"20Gi"');
  await eventually(
    'all volumes have grown',
    async () => {
      const sizes = await shell.ask(
        `kubectl get pvc -l quorate.io/cluster=orders -o jsonpath='{.items[*].status.capacity.storage}'`,
      );
      return sizes === Array.from({ length: 5 }, () => '20Gi').join(' ');
    },
    readyWithinMs,
  );
  await reader.ready(5, NEXT_VERSION);
  const idOf = async (): Promise<unknown> => {
    const members = field(await reader.stc(), 'status.configuration.members');
    const all = Array.isArray(members) ? (members as readonly unknown[]) : [];
    return field(
      all.find((member) => field(member, 'name') === 'orders-shard-0-2'),
      'id',
    );
  };
  const replaced = present((await idOf()) as string | undefined, 'the member is one of the configuration');
  await run(failures, 'quorate.io/replace=orders-shard-0-2');
  await eventually(
    'another member in its place',
    async () => {
      const id = await idOf();
      return id !== undefined && id !== replaced;
    },
    readyWithinMs,
  );
  await reader.ready(5, NEXT_VERSION);
  expect(await run(failures, 'kubectl get pods')).toContain('orders-shard-0-4');
  await run(maintenance, '"hibernate":true');
  await reader.without('pods');
  expect(await reader.count('pvc')).toBeGreaterThanOrEqual(5);
  const clusterId = field(await reader.stc(), 'status.clusterId');
  expect(await run(maintenance, 'kubectl delete stc orders')).toContain(String(clusterId));
  await eventually('it is gone', async () => (await reader.stc()) === null, readyWithinMs);
  const volumes = (await shell.ask(`kubectl get pvc -o jsonpath='{.items[*].spec.volumeName}'`)).trim();
  await run(maintenance, 'kubectl delete pvc');
  const left = (): Promise<string> => shell.ask(`kubectl get pv ${volumes} --ignore-not-found -o name`);
  await eventually('the volumes are gone', async () => (await left()) === '', readyWithinMs);
  expect([scaling, upgrading, maintenance, failures].flatMap(({ unread }) => unread)).toEqual([]);
}

/** Requires `orders` to be Ready in the namespace `shop`. */
export async function readDeletedNamespace(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const reading = new Reading('a deleted namespace');
  const clusterId = String(field(await reader.stc(), 'status.clusterId'));
  await shell.ask('kubectl quorate connect orders SET order paid');
  const states = (): Promise<string> => shell.ask(`kubectl get pv -l quorate.io/kept-for=${clusterId} -o jsonpath='{..phase}'`);
  await eventually('the volumes are kept', async () => (await states()) === 'Bound Bound Bound', readyWithinMs);
  await shell.ask('kubectl delete namespace shop');
  await eventually('they are released', async () => (await states()) === 'Released Released Released', readyWithinMs);
  expect(await shell.run(reading.next('kubectl get pv'))).toContain(clusterId);
  shell.call('CLUSTER_ID', clusterId);
  await shell.run(reading.next('kubectl create namespace'));
  await shell.run(reading.next('adoptClusterId'));
  await reader.ready(3);
  expect(await shell.ask('kubectl quorate connect orders GET order')).toContain('paid');
  expect([await states(), reading.unread]).toEqual(['Bound Bound Bound', []]);
}

/** Requires `orders` to be Ready. */
export async function readInspectPage({ shell }: ClusterReader): Promise<void> {
  for (const name of ['monitoring', 'what blocks']) {
    for (const block of new Reading(name).rest()) await shell.run(block);
  }
}

/** Requires `orders` to be Ready. */
export async function readPasswordChange({ shell }: ClusterReader): Promise<void> {
  const reading = new Reading('a new password');
  const opens = async (password: string): Promise<boolean> =>
    (await shell.ask(`kubectl quorate connect -a ${password} orders PING 2>&1 || :`)).includes('PONG');
  const old = (await shell.ask("kubectl get secret orders-client -o jsonpath='{.data.password}' | base64 -d; echo")).trim();
  await shell.run(reading.next('patch secret'));
  const fresh = (await shell.ask('echo $new')).trim();
  expect(fresh).not.toBe(old);
  await eventually('the new password is accepted', () => opens(fresh), readyWithinMs);
  expect(await opens(old)).toBe(true);
  await shell.run(reading.next('previousPasswordSeconds'));
  await eventually('the old one is not', async () => !(await opens(old)), readyWithinMs);
  expect(await opens(fresh)).toBe(true);
  expect(reading.unread).toEqual([]);
}

/** Requires `orders` to be Ready. */
export async function readUsers(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const reading = new Reading('users');
  await shell.run(reading.next('create secret'));
  await reader.ready(3);
  await shell.run(reading.next('--user cart'));
  expect(await shell.ask('kubectl quorate connect --user reports orders GET cart:1')).toContain('apples');
  expect(await shell.ask('kubectl quorate connect --user reports orders DEL cart:1 2>&1 || :')).toContain('NOPERM');
  for (const block of reading.rest()) await shell.run(block);
}

/** Requires `orders` to be Ready, with three members in one shard. */
export async function readShards(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const reading = new Reading('shards');
  await shell.ask('kubectl quorate connect orders MSET apple 1 pear 2');
  await eventually('the warning', async () => field(await reader.stc(), 'status.crossSlotWarning') !== undefined, readyWithinMs);
  expect(await shell.run(reading.next('kubectl quorate shards orders'))).toContain('CROSSSLOT');
  expect(await shell.run(reading.next('"shards":2'))).toMatch(/^1 +orders-shard-1-\d +\d{4} /m);
  await reader.ready(6);
  expect((await shell.ask('kubectl quorate members orders')).match(/ Leader /g)).toHaveLength(2);
  expect(await shell.ask('kubectl quorate status orders')).toContain('2 shards');
  expect(await shell.ask('kubectl quorate explain orders')).toContain('several shards');
  expect(await shell.ask('kubectl quorate promote orders-shard-1-2')).toContain('the leader of shard 1 of orders');
  expect(await shell.ask('kubectl quorate recover orders --shard 1 2>&1 || :')).toContain('shard 1 of orders still has a quorum');
  expect(await shell.ask('kubectl quorate backup orders orders.snapshot 2>&1 || :')).toContain('has several shards');
  await shell.run(reading.next('"shards":1'));
  await reader.ready(3);
  expect(await shell.ask('kubectl quorate connect orders MGET apple pear')).toMatch(/1[^]*2/);
  expect(reading.unread).toEqual([]);
}

/** Requires the operator from the chart, and `orders`. */
export async function readChart(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const reading = new Reading('the chart');
  await shell.run(reading.next('helm upgrade --install'));
  await reader.ready(3);
  await shell.run(new Reading('a new operator').next('helm upgrade'));
  await shell.run(reading.next('kubectl annotate crd'));
  await shell.run(reading.next('deletion-protection=true'));
  expect(reading.unread).toEqual([]);
  expect(await shell.ask('kubectl delete stc orders 2>&1 || :')).toContain('deletion-protection');
  expect(await reader.stc()).not.toBeNull();
  await shell.ask('kubectl annotate stc orders quorate.io/deletion-protection-');
}

/** Requires `orders` to be Ready with three members. Two of its volumes are destroyed. */
export async function readRecovery(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const reading = new Reading('recovery on Kubernetes');
  const run = (words: string): Promise<string> => shell.run(reading.next(words));
  await shell.ask('kubectl quorate connect orders SET kept yes');
  // While the cluster is paused, the operator doesn't bring the members back.
  await shell.ask(`kubectl patch stc orders --type=merge -p '{"spec":{"paused":true}}'`);
  const claims = 'data-orders-shard-0-0 data-orders-shard-0-1';
  const volumes = await shell.ask(`kubectl get pvc ${claims} -o jsonpath='{.items[*].spec.volumeName}'`);
  await shell.ask(`kubectl delete pvc ${claims} --wait=false`);
  await shell.ask('kubectl delete pod orders-shard-0-0 orders-shard-0-1');
  await shell.ask(`kubectl delete pv ${volumes.trim()}`);
  await shell.ask(`kubectl patch stc orders --type=merge -p '{"spec":{"paused":false}}'`);
  await shell.ask('kubectl wait stc orders --for=condition=QuorumAvailable=False --timeout=5m');
  expect(await run('recover orders')).toContain('--confirm');
  await run('--confirm');
  expect(reading.unread).toEqual([]);
  await reader.ready(3);
  expect(field(await reader.stc(), 'status.generation.number')).toBe(2);
  expect(await shell.ask('kubectl quorate connect orders GET kept')).toContain('yes');
}

/** Requires `orders` to be Ready. Its backup is restored into `copies`. */
export async function readCopies(reader: ClusterReader): Promise<void> {
  const { shell } = reader;
  const reading = new Reading('backup on Kubernetes');
  await shell.ask('kubectl quorate connect orders SET copied yes');
  await shell.run(reading.next('kubectl quorate backup'));
  const examples = await shell.ask(`sed 's/name: orders/name: copies/' examples/orders.yaml > $HOME/copies.yaml && echo $HOME`);
  shell.call('examples/orders.yaml', `${examples.trim()}/copies.yaml`);
  shell.call('stc/orders', 'stc/copies');
  shell.call('restore orders', 'restore copies');
  await shell.run(reading.next('kubectl quorate restore'));
  expect(reading.unread).toEqual([]);
  expect(await shell.ask('kubectl quorate connect copies GET copied')).toContain('yes');
}

/** Requires `orders` to be Ready. */
export async function readArchive({ shell }: ClusterReader): Promise<void> {
  await shell.ask('kubectl quorate connect orders SET archived yes');
  for (const block of new Reading('archive', 'a restore to a time').rest()) await shell.run(block);
  expect(await shell.ask('kubectl quorate connect restored GET archived')).toContain('yes');
  expect(await shell.ask('kubectl quorate status orders')).toContain('recoverable');
  await shell.ask('kubectl delete stc restored');
}

/** Continues `readArchive`. */
export async function readRestores({ shell }: ClusterReader): Promise<void> {
  const [inPlace, ...others] = new Reading('restores').rest();
  await shell.ask('kubectl quorate connect orders SET archived too-late');
  await shell.run(inPlace!);
  expect(await shell.ask('kubectl quorate connect orders GET archived')).toContain('yes');
  for (const block of others) await shell.run(block);
  expect(await shell.ask('kubectl quorate status orders')).toMatch(/Restore in place +Completed.*Restore drill +Passed/s);
}
