/** Measures the cases on all systems, which take turns. */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { present } from '../../../src/base/assert.ts';
import { errorMessage } from '../../../src/base/error-message.ts';
import { cpuMsOf } from '../../support/process-usage.ts';
import { eventually } from '../../support/system.ts';
import { READS, VALUE_BYTES, keysOf } from './cases.ts';
import type { Case } from './cases.ts';
import { digits, rate } from './report.ts';
import type { CaseResult, Measurement } from './report.ts';
import type { System } from './systems.ts';

const run = promisify(execFile);
const WARM_UP_SECONDS = 0.5;
const AFTERMATH_MS = 1000;
/** A system is idle if its members together use at most a fifth of a core for this long. */
const IDLE_MS = 200;
const IDLE_CPU_MS_MAX = IDLE_MS / 5;
/** etcd gives up on writes that wait for the disk for more than a few seconds. */
const FILL_BYTES_IN_FLIGHT = 4 * 1024 * 1024;
/** Far more than any measurement takes, so it is only reached if something hangs. Each key adds a millisecond for the fill. */
const TIMEOUT_MS = 120_000;

export interface Plan {
  readonly load: string;
  readonly systems: readonly System[];
  readonly cases: readonly Case[];
  readonly rounds: number;
  readonly seconds: number;
  readonly signal: AbortSignal;
}

/** The order of the systems in a round. It rotates and changes direction, so that none always follows the same one. */
export function turns(round: number, systems: number): readonly number[] {
  const order = Array.from({ length: systems }, (_, turn) => (round + turn) % systems);
  // With two systems, the reversal would undo the rotation.
  return round % 2 === 0 || systems === 2 ? order : order.toReversed();
}

/** Starts the systems once for each kind of link between members, and stops them again. */
export async function measureAll(plan: Plan): Promise<readonly CaseResult[]> {
  const results: CaseResult[] = [];
  for (const linkMs of new Set(plan.cases.map((each) => each.linkMs ?? 0))) {
    const group = { ...plan, cases: plan.cases.filter((each) => (each.linkMs ?? 0) === linkMs) };
    await prepare(group, linkMs);
    results.push(...(await measureStarted(group)));
    await Promise.all(plan.systems.map((system) => system.stop()));
  }
  return plan.cases.flatMap((each) => results.filter((result) => result.case === each));
}

/** The systems must be running, and have the data that the cases read. */
export async function measureStarted(plan: Plan): Promise<readonly CaseResult[]> {
  const results = plan.cases.map((each) => ({
    case: each,
    outcomes: plan.systems.map(({ name, guarantee }) => ({ system: name, guarantee, rounds: new Array<Measurement>() })),
  }));
  const [total, startedMs] = [results.length * plan.rounds, performance.now()];
  let done = 0;
  for (let round = 0; round < plan.rounds; round += 1)
    for (const result of results) {
      for (const index of turns(round, plan.systems.length)) {
        const measurement = await measure(plan, present(plan.systems[index], 'in range'), result.case, done + 1);
        if (measurement) result.outcomes[index]?.rounds.push(measurement);
      }
      done += 1;
      const rates = result.outcomes.map(({ system, rounds }) => `${system} ${digits(rate(rounds.slice(-1)).median)}`);
      const minutesLeft = ((total - done) * (performance.now() - startedMs)) / done / 60_000;
      console.log(
        `${done}/${total}  ${result.case.name}: ${rates.join(', ')} per second; ${minutesLeft.toFixed(1)} minutes left`,
      );
    }
  return results;
}

/**
 * Writes each session once, in a random order of the keys, warms the system up, and waits until it is idle.
 * Returns the bytes of keys and values.
 */
export async function fillSessions(plan: Plan, system: System, keys: number): Promise<number> {
  const [members, startedMs] = [await system.members(), performance.now()];
  const fill = { name: 'fill', operation: 'fill', connections: 16, depth: 128, hasSessions: true, keys };
  const { sessionBytes } = JSON.parse(await load(plan, system, fill, members.slice(0, 1))) as { readonly sessionBytes: number };
  const warmUp = { name: 'warm-up', operation: 'mixed', connections: 50, hasSessions: true, keys };
  await load({ ...plan, seconds: plan.seconds / 2 }, system, warmUp, usualMembers(system, members));
  await caughtUp(system, members);
  await idle(members);
  console.log(`loaded ${system.name} in ${digits((performance.now() - startedMs) / 1000)} s`);
  return sessionBytes;
}

/** Starts and fills the systems, and runs some load on each: a server that runs for months doesn't spend its time on compiling. */
async function prepare(plan: Plan, linkMs: number): Promise<void> {
  console.log(
    `starting ${plan.systems.map(({ name }) => name).join(', ')}${linkMs > 0 ? ` with ${linkMs} ms between members` : ''}`,
  );
  const sizes = new Set([VALUE_BYTES, ...plan.cases.flatMap(({ valueBytes }) => valueBytes ?? [])]);
  for (const system of plan.systems) {
    plan.signal.throwIfAborted();
    await system.start(linkMs);
    for (const valueBytes of sizes) {
      const read = plan.cases.filter((each) => each.valueBytes === valueBytes);
      const keys = Math.max(keysOf(valueBytes), ...read.flatMap((each) => each.keys ?? []));
      const connections = Math.max(1, Math.min(50, Math.floor(FILL_BYTES_IN_FLIGHT / valueBytes)));
      const fill = {
        name: 'fill',
        operation: 'fill',
        connections,
        valueBytes,
        keys,
        depth: keys > keysOf(valueBytes) ? 16 : 1,
      } as const;
      // Just after its start, or on a busy machine, a system can reject writes.
      await eventually(`${system.name} has all keys of ${valueBytes} bytes`, async () =>
        load(plan, system, fill, (await system.members()).slice(0, 1)).then(
          () => true,
          (error: unknown) => {
            console.log(`retrying to fill ${system.name}: ${reasonOf(error)}`);
            return false;
          },
        ),
      );
    }
    for (const { preparation: command, keys } of system.protocol === 'resp' ? plan.cases : []) {
      if (command === undefined) continue;
      await load(
        plan,
        system,
        { name: 'fill', operation: 'fill', connections: 50, command, keys },
        (await system.members()).slice(0, 1),
      );
    }
    const warmUp = { name: 'warm-up', operation: 'mixed', connections: 6 } as const;
    await load({ ...plan, seconds: 3 * plan.seconds }, system, warmUp, usualMembers(system, await system.members()));
  }
}

/** Null if the load failed. The error is printed. @param seed another one for each case and round, or the keys would all be cached */
async function measure(plan: Plan, system: System, each: Case, seed: number): Promise<Measurement | null> {
  if (each.command !== undefined && system.protocol !== 'resp') return null;
  const members = await system.members();
  const stopped = each.event === 'catch-up' ? members.at(-1) : undefined;
  const asked = each.from === 'followers' ? members.slice(1) : usualMembers(system, members).filter((one) => one !== stopped);
  const event = async (): Promise<void> => {
    if (each.event === undefined) return;
    await sleep((WARM_UP_SECONDS + plan.seconds / 2) * 1_000);
    if (stopped) process.kill(stopped.processId, 'SIGCONT');
    else await system.backup();
  };
  try {
    // A stopped member can't answer.
    const syncsBefore = await system.syncs(members);
    const before = await system.allocations?.();
    if (stopped) process.kill(stopped.processId, 'SIGSTOP');
    const [output] = await Promise.all([load(plan, system, { ...each, seed }, asked, members), event()]);
    await caughtUp(system, members);
    const after = await system.allocations?.();
    const allocatedBytes = before && after && (after.heapBytes - before.heapBytes) / (after.commands - before.commands);
    // The rest of a backup or of catching up must not disturb the next system.
    if (each.event) await sleep(AFTERMATH_MS);
    await idle(members);
    const syncs = (await system.syncs(members)).map((count, member) => count - (syncsBefore[member] ?? 0));
    const hasNewLeader = (await system.members())[0]?.address !== members[0]?.address;
    const measurement: Measurement = {
      ...(JSON.parse(output) as Omit<Measurement, 'syncs'>),
      syncs,
      hasNewLeader,
      allocatedBytes,
    };
    if (measurement.rejected > 0)
      console.log(`${system.name} rejected ${measurement.rejected} commands: ${measurement.rejection}`);
    return measurement;
  } catch (error) {
    plan.signal.throwIfAborted();
    console.log(`${each.name} failed with ${system.name}: ${reasonOf(error)}`);
    return null;
  }
}

/** A Service spreads the clients over all members. Those of Valkey need its primary. */
function usualMembers(system: System, members: Members): Members {
  return system.hasPrimary ? members.slice(0, 1) : members;
}

/** Waits until every member has applied what the leader has applied by now. */
async function caughtUp(system: System, members: Members): Promise<void> {
  const [target = NaN] = await system.progress(members);
  await eventually('all members have caught up', async () =>
    (await system.progress(members)).every((applied) => applied >= target),
  );
}

/** Waits for snapshots and rewrites of the log, which would take the cores and the disk from the next system. */
async function idle(members: Members): Promise<void> {
  const cpuMs = (): number => members.reduce((total, { processId }) => total + cpuMsOf(processId), 0);
  await eventually('the members are idle', async () => {
    const beforeMs = cpuMs();
    await sleep(IDLE_MS);
    return cpuMs() - beforeMs <= IDLE_CPU_MS_MAX;
  });
}

/** The last line that a program printed as an error, without its command line. */
function reasonOf(error: unknown): string {
  const { stderr } = error as { readonly stderr?: string };
  return stderr?.trim().split('\n').at(-1) || errorMessage(error);
}

type Members = Awaited<ReturnType<System['members']>>;

/** Runs the load generator, and returns what it prints. */
export async function load(
  plan: Plan,
  system: System,
  each: Omit<Case, 'operation'> & { readonly operation: string; readonly seed?: number },
  asked: Members,
  measured: Members = [],
): Promise<string> {
  const valueBytes = each.valueBytes ?? VALUE_BYTES;
  const flags = {
    protocol: system.protocol,
    password: system.password ?? '',
    addresses: asked.map(({ address }) => address).join(','),
    processes: measured.map(({ processId }) => processId).join(','),
    operation: each.operation,
    command: each.command ?? '',
    'wait-for-replica': system.waitsForReplica === true && !READS.test(each.command ?? ''),
    connections: each.connections,
    depth: each.depth ?? 1,
    'value-bytes': valueBytes,
    sessions: each.hasSessions === true,
    keys: each.keys ?? keysOf(valueBytes),
    seed: each.seed ?? 0,
    rate: each.rate ?? 0,
    pause: `${each.pauseMs ?? 0}ms`,
    'warm-up': `${each.warmUpSeconds ?? WARM_UP_SECONDS}s`,
    duration: `${plan.seconds * (each.stretch ?? 1)}s`,
  };
  const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
  const timeout = TIMEOUT_MS + flags.keys + 2000 * plan.seconds * (each.stretch ?? 1);
  const { stdout } = await run(plan.load, ['run', ...args], { signal: plan.signal, timeout });
  return stdout;
}
