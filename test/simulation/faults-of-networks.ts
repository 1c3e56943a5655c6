/**
 * Directions that are blocked or slow, and broken connections. Lost, duplicated and late frames are settings of the whole plan.
 */
import type { Random } from '../../src/base/random.ts';
import type { Faults, InjectFault } from './faults.ts';
import type { Machine } from './machine.ts';

type Pair = readonly [from: Machine, to: Machine];

/** Most are short, but some last longer than every timeout. */
function durationMs(random: Random): number {
  return 300 + random.fraction() * (random.below(4) === 0 ? 15_000 : 5000);
}

function cut(faults: Faults, pairs: readonly Pair[], forMs: number): boolean {
  const { world } = faults;
  for (const [from, to] of pairs) world.network.cut(from.name, to.name);
  faults.for(forMs, () => {
    for (const [from, to] of pairs) world.network.heal(from.name, to.name);
  });
  return pairs.length > 0;
}

function between(one: readonly Machine[], other: readonly Machine[]): Pair[] {
  return one.flatMap((left) =>
    other.flatMap((right): Pair[] => [
      [left, right],
      [right, left],
    ]),
  );
}

function split(machines: readonly Machine[], random: Random): readonly [Machine[], Machine[]] {
  const one = machines.filter(() => random.below(2) === 0);
  return [one, machines.filter((machine) => !one.includes(machine))];
}

const partition: InjectFault = (faults, random) => {
  const [one, other] = split(faults.world.machines, random);
  return cut(faults, between(one, other), durationMs(random));
};

const partitionOneWay: InjectFault = (faults, random) => {
  const [one, other] = split(faults.world.machines, random);
  const pairs = one.flatMap((from) => other.map((to): Pair => [from, to]));
  return cut(faults, pairs, durationMs(random));
};

/** Some pairs can't communicate although both reach a third member, so the members are not divided into clear groups. */
const partitionPartial: InjectFault = (faults, random) => {
  const { machines } = faults.world;
  const pairs = machines.flatMap((one, at) =>
    machines
      .slice(at + 1)
      .filter(() => random.below(3) === 0)
      .flatMap((other) => between([one], [other])),
  );
  return cut(faults, pairs, durationMs(random));
};

/**
 * Isolates the leader with too few members to commit anything. Its new entries must be dropped, and its reads must not be
 * answered.
 */
const cutLeaderOff: InjectFault = (faults, random) => {
  const leader = faults.leader();
  if (!leader) return false;
  const others = faults.world.machines.filter((machine) => machine !== leader);
  const companion = random.below(3) === 0 && others.length >= 4 ? [others[random.below(others.length)]!] : [];
  const rest = others.filter((machine) => !companion.includes(machine));
  return cut(faults, between([leader, ...companion], rest), 2000 + durationMs(random));
};

/**
 * Isolates each leader with its newest entries, and reconnects it when the next leader is isolated. This creates logs whose last
 * entries are from different terms (Raft paper, figure 8).
 */
const cutLeadersInTurn: InjectFault = (faults, random) => {
  const { scheduler, network, machines } = faults.world;
  let heal: () => void = () => undefined;
  let isOver = false;
  let last: Machine | null = null;
  const next = (): void => {
    if (isOver) return;
    const leader = faults.leader();
    if (leader && leader !== last) {
      last = leader;
      heal();
      const others = machines.filter((machine) => machine !== leader);
      const kept = others.length >= 4 && random.below(2) === 0 ? [others[random.below(others.length)]!] : [];
      const pairs = between(
        [leader, ...kept],
        others.filter((machine) => !kept.includes(machine)),
      );
      for (const [from, to] of pairs) network.cut(from.name, to.name);
      heal = () => {
        for (const [from, to] of pairs) network.heal(from.name, to.name);
        heal = () => undefined;
      };
    }
    scheduler.after(random.fraction() * (random.below(3) === 0 ? 400 : 40), next);
  };
  if (!faults.leader()) return false;
  next();
  faults.for(6000 + random.fraction() * 10_000, () => {
    isOver = true;
    heal();
  });
  return true;
};

/** Long enough that the missing part of the log has been compacted when the member returns. */
const cutLaggardOff: InjectFault = (faults, random) => {
  const leader = faults.leader();
  const followers = faults.world.machines.filter((machine) => machine !== leader);
  const laggard = followers[random.below(Math.max(1, followers.length))];
  if (!laggard) return false;
  const others = faults.world.machines.filter((machine) => machine !== laggard);
  return cut(faults, between([laggard], others), 10_000 + random.fraction() * 15_000);
};

const clog: InjectFault = (faults, random) => {
  const { network, machines, scheduler } = faults.world;
  const untilMs = scheduler.nowMs + 200 + random.fraction() * 5000;
  let clogged = 0;
  for (const from of machines) {
    for (const to of machines) {
      if (from === to || random.below(3) > 0) continue;
      network.clog(from.name, to.name, untilMs);
      clogged += 1;
    }
  }
  return clogged > 0;
};

/** Stops single connections, while others between the same machines continue. */
const stallLinks: InjectFault = (faults, random) => {
  const { network, scheduler } = faults.world;
  const leader = faults.leader();
  if (!leader) return false;
  const untilMs = scheduler.nowMs + 1000 + random.fraction() * (random.below(2) === 0 ? 4000 : 20_000);
  return network.stall(leader.name, untilMs, () => random.below(2) === 0) > 0;
};

const resetLinks: InjectFault = (faults, random) => {
  const { network, machines } = faults.world;
  let broken = 0;
  for (const [at, one] of machines.entries())
    for (const other of machines.slice(at + 1)) if (random.below(2) === 0) broken += network.reset(one.name, other.name);
  return broken > 0;
};

export const networkFaults = {
  partition,
  'partition-one-way': partitionOneWay,
  'partition-partial': partitionPartial,
  'leader-cut-off': cutLeaderOff,
  'leaders-cut-in-turn': cutLeadersInTurn,
  'laggard-cut-off': cutLaggardOff,
  clog,
  'links-stalled': stallLinks,
  'links-reset': resetLinks,
};
