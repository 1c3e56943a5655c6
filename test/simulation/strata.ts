/**
 * Makes coverage independent of chance. In each block of twenty seeds, every type of fault must occur in some of them, and a
 * fixed share of the clusters has each size, network and kind of start. Which seeds get what is drawn again for each block, so
 * that the types occur in different combinations.
 */
import { present } from '../../src/base/assert.ts';
import type { Random } from '../../src/base/random.ts';
import { SeededRandom } from '../../src/base/random.ts';
import { FAULT_NAMES, faultClassOf } from './fault-table.ts';
import type { FaultName } from './fault-table.ts';

/** Seeds 1 to 20 are a block, 21 to 40 the next one. */
export const BLOCK_SEEDS = 20;
/** In how many seeds of a block a type of fault must occur. It is acceptable if the fault does not occur in a few of them. */
const FORCED_SEEDS = 5;

/** The initial number of members in the seeds of a block. A single member is scaled up later. */
const MEMBERS: readonly number[] = [1, 1, ...fill(12, 3), ...fill(6, 5)];

export interface Stratum {
  readonly members: number;
  readonly forced: readonly FaultName[];
  readonly losesFrames: boolean;
  readonly doublesFrames: boolean;
  /** True if the cluster is created before the first fault; otherwise faults can affect its creation. */
  readonly bootstrapsFirst: boolean;
}

/** The last block, cached because its seeds run one after the other. */
let latest: { readonly block: number; readonly strata: readonly Stratum[] } | null = null;

/** @param seed 1 or more */
export function stratumOf(seed: number): Stratum {
  const block = Math.floor((seed - 1) / BLOCK_SEEDS);
  if (latest?.block !== block) latest = { block, strata: drawBlock(block) };
  return present(latest.strata[(seed - 1) % BLOCK_SEEDS], 'seeds begin with 1');
}

function drawBlock(block: number): readonly Stratum[] {
  const random = new SeededRandom(block ^ 0xb10c);
  const members = shuffled(random, MEMBERS);
  const loses = drawHalf(random);
  const doubles = drawHalf(random);
  const peaceful = drawHalf(random);
  const forced = members.map((): FaultName[] => []);
  const delicate = FAULT_NAMES.filter((name) => faultClassOf(name).needsHealthyMembers === true);
  const others = FAULT_NAMES.filter((name) => !delicate.includes(name));
  for (const name of [...shuffled(random, delicate), ...shuffled(random, others)]) {
    const able = forced.filter((_, at) => members[at]! >= faultClassOf(name).membersMin);
    // Seeds with the fewest faults first, so that faults which need all other members to be well don't get in each other's way.
    const byLoad = shuffled(random, able).sort((one, other) => one.length - other.length);
    for (const faults of byLoad.slice(0, faultClassOf(name).forcedSeeds ?? FORCED_SEEDS)) faults.push(name);
  }
  return members.map((size, at) => ({
    members: size,
    forced: forced[at]!,
    losesFrames: loses[at]!,
    doublesFrames: doubles[at]!,
    bootstrapsFirst: peaceful[at]!,
  }));
}

function drawHalf(random: Random): boolean[] {
  return shuffled(
    random,
    Array.from({ length: BLOCK_SEEDS }, (_, at) => at % 2 === 0),
  );
}

function fill(count: number, value: number): number[] {
  return Array.from({ length: count }, () => value);
}

export function shuffled<Value>(random: Random, values: readonly Value[]): Value[] {
  const result = [...values];
  for (let at = result.length - 1; at > 0; at -= 1) {
    const other = random.below(at + 1);
    [result[at], result[other]] = [result[other]!, result[at]!];
  }
  return result;
}
