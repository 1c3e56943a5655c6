/** What one client waits for if it sends one command at a time, with a server in each of three simulated zones. */
import { present } from '../../src/base/assert.ts';
import { table } from '../support/report.ts';
import { countOf } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { DISK_TEXT, SlowDisks } from '../support/slow-disk/slow-disks.ts';
import type { SlowVolume } from '../support/slow-disk/slow-disks.ts';
import { describeMachine } from './load/machine.ts';
import { preparePrograms } from './load/programs.ts';
import { digits, percentile } from './load/report.ts';
import type { Measurement } from './load/report.ts';
import { fillSessions, load, turns } from './load/rounds.ts';
import type { Plan } from './load/rounds.ts';
import { Quorate, Valkey } from './load/systems.ts';
import type { Member, Programs } from './load/systems.ts';

const VOLUME_BYTES = 2048 * 1024 * 1024;
const ROUND_TRIP_MS = 1;
/** Between a reply and the client's next command. */
const PAUSE_MS = 1;
const WARM_UP_SECONDS = 0.5;
/** The other clients, which are spread over all zones. */
const OTHERS = { connections: 12, rate: 500 } as const;

interface ZoneCase {
  readonly name: string;
  readonly operation: 'get' | 'set';
  readonly others?: 'get' | 'set';
}

const CASES: readonly ZoneCase[] = [
  { name: 'GET', operation: 'get' },
  { name: 'GET beside SETs', operation: 'get', others: 'set' },
  { name: 'SET', operation: 'set' },
  { name: 'SET beside SETs', operation: 'set', others: 'set' },
  // Followers hold leases only while they have reads, so only this case shows what leases cost a write.
  { name: 'SET beside GETs', operation: 'set', others: 'get' },
];

type Create = (programs: Programs, folders: readonly string[]) => Quorate | Valkey;

const [LEASE, EVERYSEC] = ['Quorate with Lease', 'Valkey, everysec'];
const SYSTEMS: Readonly<Record<string, Create>> = {
  Quorate: (programs, folders) => new Quorate(programs, 'Quorate', { folders }),
  [LEASE]: (programs, folders) => new Quorate(programs, LEASE, { folders, readsUnderLease: true }),
  [EVERYSEC]: (programs, folders) => new Valkey(programs, { folders, appendfsync: 'everysec' }),
  'Valkey, always': (programs, folders) => new Valkey(programs, { folders }),
};

interface Installation {
  readonly name: string;
  readonly system: Quorate | Valkey;
  readonly volumes: readonly SlowVolume[];
}

/** The rounds of a client in the zone of the leader or primary, and of one in another zone. */
interface Waits {
  readonly each: ZoneCase;
  readonly system: string;
  readonly near: Measurement[];
  readonly far: Measurement[];
}

/** What the clients of each zone connect to, starting with the leader's: Quorate's member in that zone, or Valkey's primary. */
async function entrancesOf(system: Quorate | Valkey): Promise<readonly Member[]> {
  const members = await system.members();
  if (system instanceof Quorate) return members;
  return members.map((member, zone) => (zone === 0 ? member : { ...member, address: system.distantPrimary }));
}

async function measure(run: Run, plan: Plan, { name, system }: Installation, waits: Waits, keys: number): Promise<void> {
  const { each, near, far } = waits;
  const zones = await entrancesOf(system);
  const common = { name: each.name, keys, hasSessions: true, warmUpSeconds: WARM_UP_SECONDS };
  const client = { ...common, operation: each.operation, connections: 1, pauseMs: PAUSE_MS };
  const round = near.length;
  for (const [zone, rounds] of [
    [0, near],
    [1 + (round % 2), far],
  ] as const) {
    const seed = 2 * (3 * round + zone);
    const outputs = await Promise.all([
      load(plan, system, { ...client, seed }, zones.slice(zone, zone + 1)),
      ...(each.others ? [load(plan, system, { ...common, ...OTHERS, operation: each.others, seed: seed + 1 }, zones)] : []),
    ]);
    const measurements = outputs.map((output): Measurement => ({
      ...(JSON.parse(output) as Omit<Measurement, 'syncs'>),
      syncs: [],
    }));
    rounds.push(present(measurements[0], 'the client has run'));
    const rejection = measurements.find(({ rejected }) => rejected > 0)?.rejection;
    if (rejection !== undefined) run.fail(`${name} rejected commands in ${each.name}: ${rejection}`);
  }
  if ((await entrancesOf(system))[0]?.address !== zones[0]?.address) run.fail(`${name} got a new leader in ${each.name}`);
}

/** One of three zones has the leader. */
function averageMs({ near, far }: Waits): number {
  return (percentile(near, 0.5) + 2 * percentile(far, 0.5)) / 3;
}

function averageTable(all: readonly Waits[]): string {
  const rows = CASES.map((each) => {
    const msOf = new Map(all.filter((waits) => waits.each === each).map((waits) => [waits.system, averageMs(waits)]));
    return [each.name, ...[...msOf.values(), (msOf.get(LEASE) ?? NaN) / (msOf.get(EVERYSEC) ?? NaN)].map(digits)];
  });
  return table(['Median wait, ms', ...Object.keys(SYSTEMS), 'Ratio of Lease to everysec'], rows);
}

function zoneTable(all: readonly Waits[]): string {
  const cells = (rounds: readonly Measurement[]): string[] => [0.5, 0.99].map((share) => digits(percentile(rounds, share)));
  return table(
    ['Wait by zone, ms', 'Servers', "Leader's zone, p50", "Leader's zone, p99", 'Another zone, p50', 'Another zone, p99'],
    all.map(({ each, system, near, far }) => [each.name, system, ...cells(near), ...cells(far)]),
  );
}

export async function main(run: Run): Promise<void> {
  const [keys, rounds, seconds] = [countOf('KEYS', 100_000), countOf('ROUNDS', 2), countOf('ROUND_SECONDS', 2)];
  const disks = new SlowDisks(run, VOLUME_BYTES);
  const programs = await preparePrograms(run, { needsEtcd: false });
  run.report(describeMachine(programs));
  const plan: Plan = { load: programs.load, systems: [], cases: [], rounds, seconds, signal: run.signal };
  const installations: Installation[] = [];
  for (const [name, create] of Object.entries(SYSTEMS)) {
    const volumes = [await disks.add(), await disks.add(), await disks.add()];
    const system = create(
      programs,
      volumes.map(({ folder }) => folder),
    );
    run.defer(() => system.stop());
    await system.start(ROUND_TRIP_MS);
    // The warm-up takes half of these seconds, and V8 needs a few to compile.
    await fillSessions({ ...plan, seconds: 6 * seconds }, system, keys);
    installations.push({ name, system, volumes });
  }
  const all = CASES.flatMap((each) => installations.map(({ name }): Waits => ({ each, system: name, near: [], far: [] })));
  for (let round = 0; round < rounds; round += 1)
    for (const turn of turns(round, installations.length)) {
      const installation = present(installations[turn], 'in range');
      console.log(`round ${round + 1} of ${rounds}: ${installation.name}`);
      await disks.limited(async () => {
        for (const waits of all.filter(({ system }) => system === installation.name))
          await measure(run, plan, installation, waits, keys);
      }, installation.volumes);
    }
  const facts = {
    'Round trip between zones': `${ROUND_TRIP_MS} ms`,
    'Each disk': DISK_TEXT,
    Keys: keys,
    'Other clients': `${OTHERS.rate} commands a second`,
    Rounds: `${rounds} of ${seconds} s for each zone`,
  };
  run.report(table(['Setup', ''], Object.entries(facts)));
  run.report(averageTable(all));
  run.report(zoneTable(all));
}
