/**
 * The steps of docs/guides/standby.md on two kind clusters, under load, with shards, S3 objects and backups. Only the promotion may lose
 * writes, and only those after the time in its status.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StorageClusterStatus } from '../../../src/api/storage-cluster.ts';
import { present } from '../../../src/base/assert.ts';
import { SLOTS } from '../../../src/base/slots.ts';
import { waitFor } from '../../scenarios/kubernetes.ts';
import { table } from '../../support/report.ts';
import { RespClient } from '../../support/resp-client.ts';
import type { Run } from '../../support/runner.ts';
import { VERSION } from '../../support/versions.ts';
import { BUCKET, contentOf, Load, missingIn } from './load.ts';
import { Site } from './site.ts';
import type { Endpoints } from './site.ts';

const LINK_NODE_PORT = 30_948;
const STEP_MS_MAX = 600_000;
/** Enough data that a move of slots takes some seconds. */
const BALLAST = { keys: 6000, bytes: 10_000 } as const;
const SETTLE_MS = 5000;

function until(
  { name, orders }: Site,
  what: string,
  holds: (status: StorageClusterStatus) => boolean,
): Promise<StorageClusterStatus> {
  const look = async (): Promise<StorageClusterStatus> => {
    const { metadata, status = {} } = await orders.get();
    if (status.observedGeneration === metadata.generation && holds(status)) return status;
    const { phase, ready, sites, sharding, backup, blockedBy } = status;
    throw new Error(JSON.stringify({ phase, ready, sites, sharding, backup, blockedBy }));
  };
  return waitFor(`${name}: ${what}`, look, STEP_MS_MAX);
}

function untilReady(site: Site, shards: number, role: string): Promise<StorageClusterStatus> {
  return until(site, `${role} with ${shards} shards`, ({ phase, ready, sites, sharding }) => {
    const isBalanced = sharding?.slotsLeft === 0 || (sharding?.slotsMin ?? 0) > (0.8 * SLOTS) / shards;
    return phase === 'Ready' && ready === `${shards}/${shards}` && sites?.role === role && isBalanced && !sharding?.moves?.length;
  });
}

async function untilPaired(primary: Site, standby: Site, shards: number): Promise<void> {
  await untilReady(primary, shards, 'Primary');
  await untilReady(standby, shards, 'Standby');
  for (const site of [primary, standby]) await until(site, 'connected', ({ sites }) => sites?.state === 'Connected');
}

async function create(site: Site, other: Site, key: string): Promise<void> {
  const { orders } = site;
  await site.openRouteTo(other);
  await orders.kubectl('create', 'secret', 'generic', 'site-key', `--from-literal=key=${key}`);
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '5Gi' } } };
  await orders.kubernetes.apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'archive' }, spec: claim });
  await orders.create({
    version: VERSION,
    replicas: 1,
    shards: 2,
    storage: { size: '2Gi' },
    podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
    service: { type: 'NodePort' },
    interfaces: { s3: { enabled: true } },
    backup: { storage: { volume: { claimName: 'archive' } } },
    sites: {
      self: site.name,
      primary: 'east',
      peer: { address: `${other.host}:${LINK_NODE_PORT}` },
      keySecret: 'site-key',
      service: { type: 'NodePort', nodePort: LINK_NODE_PORT },
    },
  });
}

async function fill({ redis, s3 }: Endpoints): Promise<void> {
  await waitFor('the bucket is created', async () => ((await s3.ask(`PUT /${BUCKET}`)).status === 200 ? true : null));
  const client = await RespClient.connect({ ...redis, commandTimeoutMs: 60_000 });
  const value = randomBytes(BALLAST.bytes);
  for (let first = 0; first < BALLAST.keys; first += 50)
    await Promise.all(Array.from({ length: 50 }, (_, at) => client.ask('SET', `ballast-${first + at}`, value)));
  client.close();
}

/** Loses the primary as soon as the standby has received the start of a move. */
async function loseDuringMove(primary: Site, standby: Site): Promise<void> {
  for (const { orders } of [standby, primary]) await orders.patch({ shards: 2 });
  const isMoving = async (): Promise<true | null> =>
    (await standby.orders.nodeStatus('orders-shard-2-0')).shard?.outgoing ? true : null;
  await waitFor('slots move', isMoving, STEP_MS_MAX);
  await primary.lose();
}

/** Returns the time after which writes may be lost. */
async function promote(site: Site): Promise<number> {
  await until(site, 'disconnected', ({ sites }) => sites?.state === 'Disconnected');
  await site.orders.patch({ sites: { primary: site.name } });
  const asked = await until(site, 'it asks for a confirmation', ({ sites }) => sites?.confirmation !== undefined);
  await site.orders.kubectl('annotate', 'stc', 'orders', '--overwrite', `quorate.io/promote-site=${asked.sites?.confirmation}`);
  const { sites } = await until(site, 'promoted', (status) => status.sites?.role === 'Primary');
  return Date.parse(present(sites?.lostAfter, 'the status names the time'));
}

/** Each key is in one shard, and each object has its content, whether it was acknowledged or not. */
async function inconsistenciesIn({ redis, s3 }: Endpoints): Promise<readonly string[]> {
  const client = await RespClient.connect({ ...redis, commandTimeoutMs: 60_000 });
  const [all, size] = [await client.ask('KEYS', '*'), await client.ask('DBSIZE')];
  client.close();
  const keys = all.type === 'array' ? all.items.map((item) => (item.type === 'bulk' ? item.bytes.toString() : '')) : [];
  const problems: string[] = [];
  if (size.type !== 'integer' || new Set(keys).size !== size.value) problems.push('some keys are in two shards');
  if (keys.filter((key) => key.startsWith('ballast-')).length !== BALLAST.keys) problems.push('the first keys are incomplete');
  for (let after = ''; ;) {
    const names = (await s3.ask(`GET /${BUCKET}?list-type=2&start-after=${after}`)).all('Key');
    if (names.length === 0) return problems;
    for (const name of names)
      if (!(await s3.ask(`GET /${BUCKET}/${name}`)).bytes.equals(contentOf(name))) problems.push(`${name} lacks its content`);
    after = names.at(-1) ?? '';
  }
}

export async function main(run: Run): Promise<void> {
  const [east, west] = [new Site('east'), new Site('west')];
  for (const site of [east, west]) await site.start(run);
  const key = randomBytes(32).toString('base64');
  await create(east, west, key);
  await create(west, east, key);
  await untilPaired(east, west, 2);
  const endpoints = { east: await east.endpoints(), west: await west.endpoints() };
  await fill(endpoints.east);
  const load = new Load(Object.values(endpoints));
  run.defer(() => load.stop());

  const rows: (string | number)[][] = [];
  let lostAfterMs = Infinity;
  const step = async (name: string, primary: Endpoints, act: () => Promise<void>): Promise<void> => {
    const [startMs, before] = [Date.now(), load.writes.length];
    await act();
    const [seconds, endMs] = [Math.round((Date.now() - startMs) / 1000), Date.now()];
    await sleep(SETTLE_MS);
    const writes = [...load.writes];
    const lost = await missingIn(primary, writes);
    const wrongly = lost.filter(({ site, acknowledgedAtMs }) => site !== 'east' || acknowledgedAtMs <= lostAfterMs);
    if (wrongly.length > 0) run.fail(`${name}: lost ${JSON.stringify(wrongly.slice(0, 3))}`);
    const writers = new Set(writes.filter(({ acknowledgedAtMs }) => acknowledgedAtMs > endMs).map(({ site }) => site));
    if ([...writers].join() !== primary.site) run.fail(`${name}: writes were acknowledged by [${[...writers].join()}]`);
    const objects = writes.slice(before).filter(({ kind }) => kind === 'object').length;
    rows.push([name, seconds, writes.length - before - objects, objects, lost.length, wrongly.length]);
    console.log(rows.at(-1)?.join(', '));
  };
  const switchOver = async (primary: Site, standby: Site): Promise<void> => {
    for (const { orders } of [east, west]) await orders.patch({ sites: { primary: primary.name } });
    await untilPaired(primary, standby, 3);
  };

  await step('Add a third shard', endpoints.east, async () => {
    for (const { orders } of [west, east]) await orders.patch({ shards: 3 });
    await untilPaired(east, west, 3);
  });
  await step('Switch over', endpoints.west, () => switchOver(west, east));
  await step('Switch back', endpoints.east, () => switchOver(east, west));
  await step('Lose the primary during a slot move, and promote', endpoints.west, async () => {
    await loseDuringMove(east, west);
    lostAfterMs = await promote(west);
    await untilReady(west, 2, 'Primary');
  });
  await load.stop();
  run.report(table(['step', 'seconds', 'keys written', 'objects written', 'lost', 'lost without notice'], rows));

  for (const problem of await inconsistenciesIn(endpoints.west)) run.fail(problem);
  const endMs = Date.now();
  await until(west, 'the archive has all writes', ({ backup }) => Date.parse(backup?.latestRecoverableTime ?? '') > endMs);
  await west.orders.patch({ backup: { drill: { schedule: '0 4 * * 0' } } });
  const { restoreDrill } = await until(west, 'the drill has ended', (status) => status.restoreDrill?.result !== undefined);
  if (restoreDrill?.result !== 'Passed') run.fail(`the drill failed: ${JSON.stringify(restoreDrill)}`);
  run.report(`A restore drill in the promoted site: ${restoreDrill?.result}.`);
}
