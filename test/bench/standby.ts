/** Measures the lag of a standby that is 50 ms away, and what it costs the primary. */
import { once } from 'node:events';
import { connect as dial, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { PASSWORD } from '../support/local-cluster.ts';
import { LocalSite } from '../support/local-site.ts';
import { cpuMsOf } from '../support/process-usage.ts';
import { table } from '../support/report.ts';
import { countOf, PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

const [ROUND_TRIP_MS, ROUND_MS, TICK_MS] = [50, 5000, 10];
const VALUE = 'v'.repeat(256);

interface Round {
  readonly writeMs: number;
  readonly cpuMs: number;
}

const at = (values: readonly number[], fraction: number): number =>
  values.toSorted((left, right) => left - right)[Math.floor(fraction * (values.length - 1))] ?? Number.NaN;

/** Returns a port that forwards to this one, half a round trip later in each direction. */
async function distant(run: Run, port: number): Promise<number> {
  const delay = (from: Socket, to: Socket): void => {
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), ROUND_TRIP_MS / 2)).on('error', () => undefined);
    from.on('close', () => setTimeout(() => to.destroy(), ROUND_TRIP_MS / 2));
  };
  const server = createServer({ noDelay: true }, (near) => {
    const far = dial({ host: '127.0.0.1', port, noDelay: true });
    delay(near, far);
    delay(far, near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  run.defer(() => void server.close());
  return (server.address() as AddressInfo).port;
}

export async function main(run: Run): Promise<void> {
  const [rounds, rate] = [countOf('ROUNDS', 5), countOf('RATE', 2000)];
  const [east, west] = await Promise.all([
    LocalSite.create('east', { program: PROGRAM }),
    LocalSite.create('west', { program: PROGRAM }),
  ]);
  run.defer(() => Promise.all([east.stop(), west.stop()]));
  const [toEast, toWest] = [await distant(run, east.linkPort), await distant(run, west.linkPort)];
  const connect = async ({ cluster }: LocalSite): Promise<Redis> => {
    const client = new Redis({ host: '127.0.0.1', port: (await cluster.leader()).clientPort, password: PASSWORD });
    run.defer(() => client.disconnect());
    return client;
  };
  const [primary, standby, leader] = [await connect(east), await connect(west), await east.cluster.leader()];
  const lags: number[] = [];

  const measure = async (): Promise<Round> => {
    const [startMs, cpuMs] = [performance.now(), cpuMsOf(east.cluster.processId(leader))];
    const waits: Promise<number>[] = [];
    for (let tick = 0; tick < ROUND_MS / TICK_MS; tick += 1) {
      await sleep(Math.max(0, startMs + tick * TICK_MS - performance.now()));
      const [sentMs, pipeline] = [performance.now(), primary.pipeline()];
      for (let left = (rate * TICK_MS) / 1000; left > 1; left -= 1)
        pipeline.set(`key:${Math.floor(Math.random() * 10_000)}`, VALUE);
      waits.push(
        pipeline
          .set('sent', sentMs)
          .exec()
          .then(() => performance.now() - sentMs),
      );
    }
    return { writeMs: at(await Promise.all(waits), 0.5), cpuMs: cpuMsOf(east.cluster.processId(leader)) - cpuMs };
  };
  const watch = async (): Promise<void> => {
    // The first reads would find the last write of the previous round.
    await sleep(ROUND_MS / 5);
    for (const endMs = performance.now() + ROUND_MS * 0.7; performance.now() < endMs;) {
      const sentMs = Number(await standby.get('sent'));
      lags.push(performance.now() - sentMs);
      await sleep(37);
    }
  };

  await measure();
  const [alone, followed]: [Round[], Round[]] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    await Promise.all([east.kill('link'), west.kill('link')]);
    alone.push(await measure());
    await Promise.all([east.startLink(toWest), west.startLink(toEast)]);
    await Promise.all([east.until('Primary', 'Connected'), west.until('Standby', 'Connected')]);
    followed.push((await Promise.all([measure(), watch()]))[0]);
    console.log(`round ${round + 1} of ${rounds}`);
  }
  const row = (name: string, all: readonly Round[]) => [
    name,
    at(
      all.map(({ writeMs }) => writeMs),
      0.5,
    ).toFixed(1),
    (
      (at(
        all.map(({ cpuMs }) => cpuMs),
        0.5,
      ) *
        1e6) /
      (rate * ROUND_MS)
    ).toFixed(0),
  ];
  run.report(`Two sites of three members, ${ROUND_TRIP_MS} ms apart; ${rate} SETs a second; medians of ${rounds} rounds.`);
  run.report(
    table(
      ['the primary', 'wait of a write, ms', 'CPU time of its leader per write, µs'],
      [row('alone', alone), row('with a standby', followed)],
    ),
  );
  const lag = [0.5, 0.99, 1].map((fraction) => at(lags, fraction).toFixed(0)).join(' / ');
  run.report(`Age of the newest write that the standby returns, ms (p50 / p99 / max of ${lags.length} reads): ${lag}`);
}
