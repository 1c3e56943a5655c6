/** Runs client libraries in all their modes on one cluster, while leadership is transferred and leaders are killed. */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { table } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { countOf, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { ServiceAddress } from '../../support/service-address.ts';
import { killLeader, measure, transfer } from './measure.ts';
import { reportOutcomes, TOTALS, totalsOf } from './outcomes.ts';
import type { Outcome } from './outcomes.ts';
import type { Client } from './programs.ts';

/** How long a client may take to see a new value and to write again. */
const RECOVERY_MS_MAX = 30_000;
const WATCH_MS = 3000;

/** Changes the key that all loops read, and finds the loops that are stuck or keep its old value. */
class Signals {
  /** The prefixes of their keys. */
  readonly missedBy = new Set<string>();
  readonly #client: Redis;
  readonly #names: readonly string[];
  #value = 0;

  constructor(client: Redis, names: readonly string[]) {
    this.#client = client;
    this.#names = names;
  }

  async send(): Promise<void> {
    this.#value += 1;
    const values = Object.fromEntries(this.#names.map((name) => [`${name}:signal`, this.#value]));
    while (!(await this.#client.mset(values).catch(() => null))) await sleep(100);
  }

  async awaitSeen(): Promise<void> {
    let waiting = this.#names.filter((name) => !this.missedBy.has(name));
    const endMs = Date.now() + RECOVERY_MS_MAX;
    while (waiting.length > 0 && Date.now() < endMs) {
      await sleep(200);
      const seen = await this.#client.mget(waiting.map((name) => `${name}:seen`)).catch(() => []);
      waiting = waiting.filter((_, at) => Number(seen[at]) !== this.#value);
    }
    for (const name of waiting) this.missedBy.add(name);
  }
}

/** The loops with a cache that don't use it: most of their reads reach a member. */
async function idleCaches(cluster: LocalCluster, names: readonly string[]): Promise<readonly string[]> {
  // The monitor of ioredis fails if the first command arrives together with the reply to MONITOR.
  let seen = '';
  const monitors = cluster.members.map(({ clientPort }) => connect(clientPort, '127.0.0.1'));
  for (const monitor of monitors)
    monitor.on('data', (lines) => (seen += String(lines))).write(`AUTH "${PASSWORD}"\r\nMONITOR\r\n`);
  await sleep(WATCH_MS);
  for (const monitor of monitors) monitor.destroy();
  const uses = (key: string): number => seen.split(`"${key}"`).length - 1;
  return names.filter((name) => name.endsWith('+cache') && uses(`${name}:signal`) >= uses(`${name}:count`) / 2);
}

export function hasLeaderModes({ modes }: Client): boolean {
  return modes.length > 0;
}

export async function changeLeaders(run: Run, programs: readonly Client[]): Promise<void> {
  const times = countOf('TIMES', 5);
  const cluster = await LocalCluster.create({ program: PROGRAM, sentinelMasterNames: 'mymaster' });
  run.defer(() => cluster.stop());
  const service = await ServiceAddress.open(cluster.members.map(({ clientPort }) => clientPort));
  const client = new Redis({ host: '127.0.0.1', port: service.port, password: PASSWORD }).on('error', () => undefined);
  const events: Record<string, (signals: Signals) => Promise<void>> = {
    [`${times} ${times === 1 ? 'transfer' : 'transfers'} of leadership`]: (signals) =>
      transfer(cluster).then(() => signals.send()),
    // The clients of the killed member get no invalidation for this change.
    [`${times} ${times === 1 ? 'leader' : 'leaders'} killed`]: (signals) =>
      killLeader(cluster, () => Promise.all([signals.send(), sleep(500)])),
  };
  const summary: Row[] = [];
  run.report('## The leader changes');
  for (const [event, disrupt] of Object.entries(events)) {
    let stuck = 0;
    const results = await measure(cluster, programs, async (names) => {
      const signals = new Signals(client, names);
      const send = (): Promise<void> => signals.send();
      // The change after an event shows that the caches are tracked again.
      for (const step of [send, ...Array.from({ length: times }, () => [() => disrupt(signals), send]).flat()])
        await step().then(() => signals.awaitSeen());
      stuck = signals.missedBy.size;
      for (const name of signals.missedBy) run.fail(`${name} is stuck or keeps an old value (${event})`);
      for (const name of await idleCaches(cluster, names)) run.fail(`${name} doesn't use its cache (${event})`);
    });
    const outcomes = results.map((result): Outcome => ({ ...result, event }));
    reportOutcomes(run, `Clients with ${event}`, outcomes);
    summary.push([event, ...totalsOf(outcomes), `${outcomes.length - stuck} of ${outcomes.length}`]);
  }
  client.disconnect();
  service.close();
  await cluster.stop();
  run.report(table(['Event', ...TOTALS, 'Clients and modes that recovered'], summary));
}
