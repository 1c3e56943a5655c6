/**
 * Everything that a seed decides before its simulation starts: size, duration, and which faults occur how often. Each seed has
 * only some types of faults, so that each type also occurs without the noise of the others (swarm testing). Some settings depend
 * on the seed's position in its block (strata.ts). A plan is plain data, so that it can be reduced step by step (shrink.ts).
 */
import { PROTOCOL_NAMES } from '../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { present } from '../../src/base/assert.ts';
import type { Random } from '../../src/base/random.ts';
import { SeededRandom } from '../../src/base/random.ts';
import type { ClientsOptions } from './clients.ts';
import { FAULT_NAMES, faultClassOf } from './fault-table.ts';
import type { FaultName } from './fault-table.ts';
import type { Hardware } from './machine.ts';
import { shuffled, stratumOf } from './strata.ts';
import type { Stratum } from './strata.ts';

export interface Occurrence {
  readonly number: number;
  readonly atMs: number;
  readonly fault: FaultName;
  /** Each fault has its own random numbers, so that leaving out another one changes nothing here. */
  readonly seed: number;
  /** The fault is forced: it is retried until it is possible. */
  readonly insists: boolean;
}

/** The minimum of client operations in a simulation. A smaller one shows too little. */
export const OPERATIONS_MIN = 500;

export interface ProtocolSwitchTime {
  readonly atMs: number;
  readonly protocol: ProtocolName;
}

export interface Plan {
  readonly seed: number;
  /** Missing in plans that were stored before Multi-Paxos existed; they use Raft. */
  readonly protocol?: ProtocolName;
  /** When the cluster switches to other protocols. Missing in most plans. */
  readonly switches?: readonly ProtocolSwitchTime[];
  /** All machines run the second build, and the cluster is created at its level. */
  readonly isLatest?: boolean;
  /** Longer entries of changes are split into parts. */
  readonly entryBytesMax?: number;
  /** How much log is kept for members that are behind; none by default. At the lowest rate, a snapshot takes seconds. */
  readonly copies?: { readonly keptLogBytesMax: number; readonly snapshotBytesPerSecond: number };
  readonly members: number;
  /** Whether an asynchronous protocol acknowledges only what a majority has. */
  readonly losesNothing?: boolean;
  /** The share of process starts with `reads: Lease`. Below 1, members differ, as in a rolling change. */
  readonly leaseShare?: number;
  /** Breaks the assumption of a lease: the clock of a suspended leader stops. No seed draws this. */
  readonly stopsClocks?: boolean;
  /** A clock that drifts runs exactly as fast or as slow as leases allow. */
  readonly driftsToBound?: boolean;
  readonly clients: ClientsOptions;
  /** Workers also share queues. Missing in plans that were stored before lists existed. */
  readonly hasQueues?: boolean;
  /** Jobs and messages are accounted for one by one. That needs `isLatest`. */
  readonly hasDeliveries?: boolean;
  /** Clients also use the etcd API, unless a protocol of this run is asynchronous. */
  readonly hasEtcd?: boolean;
  /** The members evict keys and run out of memory (cache.ts). */
  readonly isCache?: boolean;
  /** A client keeps more keys than most of these caches hold (cold-keys.ts). */
  readonly cold?: Hardware;
  /** True if faults start only after the cluster was created. Otherwise, they can affect its creation. */
  readonly bootstrapsFirst: boolean;
  readonly faultsMs: number;
  readonly settleMs: number;
  readonly faultlessMs: number;
  readonly wireDelayMs: readonly [number, number];
  readonly slowShare: number;
  readonly slowMs: number;
  readonly lossShare: number;
  readonly duplicateShare: number;
  /** The most that log time may be behind or ahead of the real time. */
  readonly logTimeErrorMs: number;
  readonly logTimeAheadMs: number;
  readonly occurrences: readonly Occurrence[];
}

/** Networks with short, long and very long distances. */
const WIRE_DELAYS_MS = [
  [0.1, 1],
  [0.1, 1],
  [0.5, 20],
  [5, 80],
] as const;

/** With one wrong and one unreachable clock, the earlier one counts, so log time can stand still for this long. */
const WRONG_CLOCK_ERROR_MS = 150_000;

export const PAUSE_MS_MAX = 6000;

/** Faults that must occur start at least this long before the end of all faults. */
const LAST_INSISTING_MS = 30_000;

/** The protocol of each seed, by its remainder. */
const SHARES: readonly ProtocolName[] = [
  'MultiPaxos',
  'ThreePhaseCommit',
  'Raft',
  'PrimaryReplica',
  'Raft',
  'MultiPaxos',
  'Raft',
];

/** By the remainder of the seed. The length shares no factor with the other cycles, so that all combinations occur. */
const LEASE_SHARES: readonly number[] = [0, 1, 0, 0.5, 0, 0, 1, 0, 1, 0, 0.5];

/** The long values of clients have 500 to 3,500 bytes. */
const ENTRY_BYTES: readonly number[] = [4096, 512, 1024];

/** With `make sim PROTOCOL=…`, all seeds use that protocol, or, with `PROTOCOL=Switching`, all switch protocols. */
function protocolOf(seed: number): ProtocolName {
  const { PROTOCOL: asked = '' } = process.env;
  if (asked === '' || asked === 'Switching') return present(SHARES[seed % SHARES.length], 'every seed has a protocol');
  return present(
    PROTOCOL_NAMES.find((name) => name === asked),
    `PROTOCOL is one of ${PROTOCOL_NAMES.join(', ')}`,
  );
}

/** The histories of other protocols are checked less strictly, so only every second seed switches to them. */
const LINEARIZABLE: readonly ProtocolName[] = ['Raft', 'MultiPaxos', 'ThreePhaseCommit'];

/** Every fifth seed switches protocols a few times. */
function drawSwitches(seed: number, faultsMs: number): Pick<Plan, 'switches'> {
  const { PROTOCOL: asked = '' } = process.env;
  if (asked !== 'Switching' && (asked !== '' || seed % 5 !== 4)) return {};
  const protocols = seed % 2 === 0 ? LINEARIZABLE : PROTOCOL_NAMES;
  const random = new SeededRandom(seed ^ 0x5317c4);
  const switches = Array.from({ length: 2 + random.below(3) }, () => ({
    atMs: random.fraction() * faultsMs,
    protocol: pick(random, protocols),
  }));
  return { switches: switches.sort((one, other) => one.atMs - other.atMs) };
}

/** The last size holds all data, so that member may have no layers at all. */
const COLD_CACHE_BYTES = [64, 64, 80, 96, 128, 2048].map((kib) => kib * 1024);

/** Layers need the latest feature level. Three in four of the seeds that start at it have cold keys. */
function coldOf(seed: number): Pick<Plan, 'cold'> {
  if (seed % 2 !== 0 || seed % 8 === 2) return {};
  return { cold: { cacheBytes: COLD_CACHE_BYTES, diskOperationsPerSecond: seed % 8 === 0 ? 500 : 3000 } };
}

export function drawPlan(seed: number): Plan {
  const random = new SeededRandom(seed ^ 0x5eed);
  const stratum = stratumOf(seed);
  const { members } = stratum;
  const faultsMs = 81_000 + random.below(9000);
  const wireDelayMs = pick(random, WIRE_DELAYS_MS);
  const slowShare = random.below(2) === 0 ? 0 : random.fraction() * 0.05;
  const slowMs = 50 + random.below(1000);
  const occurrences = drawOccurrences(random, faultsMs, stratum);
  return {
    seed,
    protocol: protocolOf(seed),
    ...drawSwitches(seed, faultsMs),
    isLatest: seed % 2 === 0,
    ...coldOf(seed),
    copies: { keptLogBytesMax: 16 * 1024 * ((seed % 17) % 3) ** 4, snapshotBytesPerSecond: 1024 * (seed % 19 < 8 ? 4 : 256) },
    entryBytesMax: present(ENTRY_BYTES[(seed % 13) % ENTRY_BYTES.length], 'every seed has a size'),
    members,
    losesNothing: seed % 2 === 0,
    leaseShare: present(LEASE_SHARES[seed % LEASE_SHARES.length], 'every seed has a share'),
    clients: {
      clients: 5 + random.below(3),
      thinkMs: 500 + random.below(400),
      keys: 6 + random.below(6),
      pipelineShare: random.fraction() * 0.3,
      transactionShare: random.fraction() * 0.15,
      deadlineShare: random.below(3) === 0 ? 0 : random.fraction() * 0.3,
      timeoutMs: 2000 + random.below(5000),
    },
    hasQueues: true,
    hasDeliveries: seed % 2 === 0,
    hasEtcd: seed % 3 === 0,
    bootstrapsFirst: stratum.bootstrapsFirst,
    faultsMs,
    settleMs: 8000,
    faultlessMs: 25_000,
    wireDelayMs,
    slowShare,
    slowMs,
    lossShare: stratum.losesFrames ? 0.005 + random.fraction() * 0.15 : 0,
    duplicateShare: stratum.doublesFrames ? 0.005 + random.fraction() * 0.1 : 0,
    ...logTimeOf(occurrences, { wireDelayMs, slowShare, slowMs }),
    occurrences,
  };
}

type Lateness = Pick<Plan, 'wireDelayMs' | 'slowShare' | 'slowMs'>;

/** The largest errors of log time that these faults and delays can cause. */
function logTimeOf(
  occurrences: readonly Pick<Occurrence, 'fault'>[],
  { wireDelayMs, slowShare, slowMs }: Lateness,
): Pick<Plan, 'logTimeErrorMs' | 'logTimeAheadMs'> {
  const pauses = occurrences.some(({ fault }) => fault === 'pause' || fault === 'leader-suspended');
  const wrongClocks = occurrences.some(({ fault }) => fault === 'clock-jump' || fault === 'clock-drift');
  const drifts = occurrences.some(({ fault }) => fault === 'clock-drift');
  return {
    logTimeErrorMs:
      (wrongClocks ? WRONG_CLOCK_ERROR_MS : 300) +
      2 * wireDelayMs[1] +
      (slowShare > 0 ? slowMs : 0) +
      (pauses ? PAUSE_MS_MAX : 0),
    // Between samples, which are at most 10 s old, log time follows the leader's monotonic clock, which may drift.
    logTimeAheadMs: drifts ? 2100 : 100,
  };
}

/**
 * A smaller simulation with only these types of faults, in quick succession. It finds problems between two or three of them much
 * sooner than one with all types. Everything else is as in the seed's normal plan, except for the number of members that these
 * types need, and more time to recover, because processes that ended repeatedly are started late.
 */
export function drawFocusedPlan(seed: number, names: readonly FaultName[]): Plan {
  const plan = drawPlan(seed);
  const random = new SeededRandom(seed ^ 0xf0c5);
  const faultsMs = 15_000 + random.below(30_000);
  const meanMs = 300 + random.below(1700);
  const occurrences: Occurrence[] = [];
  for (let atMs = random.fraction() * 2 * meanMs; atMs < faultsMs; atMs += random.fraction() * 2 * meanMs) {
    const { length: number } = occurrences;
    occurrences.push({ number, atMs, fault: pick(random, names), seed: random.uint32(), insists: false });
  }
  const members = Math.max(plan.members, ...names.map((name) => faultClassOf(name).membersMin));
  const times = { faultsMs, settleMs: 20_000, faultlessMs: 10_000 };
  return { ...plan, members, ...times, ...drawSwitches(seed, faultsMs), ...logTimeOf(occurrences, plan), occurrences };
}

function drawOccurrences(random: Random, faultsMs: number, { members, forced }: Stratum): Occurrence[] {
  const names = FAULT_NAMES.filter((name) => members >= faultClassOf(name).membersMin);
  const chosen = names.filter((name) => forced.includes(name) || random.below(2) === 0);
  const weights = chosen.map((name) => faultClassOf(name).weight * (0.25 + random.fraction()));
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const meanMs = 1000 + random.below(4000);
  const times: number[] = [];
  for (let atMs = random.fraction() * 2 * meanMs; atMs < faultsMs; atMs += random.fraction() * 2 * meanMs) times.push(atMs);
  const insisting = drawInsisting(random, faultsMs, forced);
  const others = shuffled(random, times).slice(insisting.length);
  const occurrences = others.map((atMs) => {
    let at = random.fraction() * total;
    const fault = chosen.find((_, position) => (at -= weights[position]!) < 0) ?? chosen[0]!;
    return { atMs, fault, insists: false };
  });
  return [...insisting, ...occurrences]
    .sort((one, other) => one.atMs - other.atMs)
    .map((occurrence, number) => ({ ...occurrence, number, seed: random.uint32() }));
}

/** Each of these faults is planned twice, early enough to be retried until it is possible. */
function drawInsisting(random: Random, faultsMs: number, forced: readonly FaultName[]): Omit<Occurrence, 'number' | 'seed'>[] {
  return forced.flatMap((fault) => {
    const times = faultClassOf(fault).needsHealthyMembers === true ? 1 : 2;
    return Array.from({ length: times }, () => ({
      atMs: random.fraction() * (faultsMs - LAST_INSISTING_MS),
      fault,
      insists: true,
    }));
  });
}

function pick<Value>(random: Random, values: readonly Value[]): Value {
  return values[random.below(values.length)]!;
}
