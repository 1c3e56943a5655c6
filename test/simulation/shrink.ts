/**
 * Reduces a failing plan as long as it fails in the same way. It removes faults, first half of them, then smaller parts (Zeller
 * and Hildebrandt 2002), then clients and their commands, then network delays, and finally shortens the run. The rest is what
 * someone has to analyse.
 */
import { present } from '../../src/base/assert.ts';
import type { ClientsOptions } from './clients.ts';
import type { Plan } from './plan.ts';

export interface TrialResult {
  /** Null if the plan passes. */
  readonly failure: string | null;
  readonly operations: number;
}

export type Trial = (plan: Plan) => Promise<TrialResult>;

export interface ShrinkOptions {
  /** Called before each trial. */
  readonly hasTime: () => boolean;
  /** Called for each smaller plan, with a description. */
  readonly tell: (sentence: string, left: Shrunk) => void | Promise<void>;
}

export interface Shrunk {
  readonly plan: Plan;
  readonly failure: string;
  readonly operations: number;
  readonly trials: number;
}

/**
 * Each smaller plan is tried with this many seeds. Leaving something out changes all random decisions, so the failure may only
 * have moved.
 */
const WORLDS = 3;
const ANOTHER_WORLD = 1_000_003;

/**
 * Failures of the same class probably have the same cause: they violate the same rule, or have the same message except for
 * numbers and names.
 */
export function failureClass(failure: string): string {
  const [line = ''] = failure.split('\n');
  const sentence = line.replace(/^(.* )?at [\d.]+ ms: /, '');
  const rule = /\bS\d+(?=:)/.exec(sentence);
  if (rule) return rule[0];
  const verdict = /the history is [a-z-]+/.exec(sentence);
  if (verdict) return verdict[0];
  return sentence.replace(/\b(m|client)-\d+\b/g, '#').replace(/\b[0-9a-f]{16}\b|\d+(\.\d+)?/g, '#');
}

/** @param seen the original failure */
export async function shrink(plan: Plan, seen: TrialResult, run: Trial, { hasTime, tell }: ShrinkOptions): Promise<Shrunk> {
  const failure = present(seen.failure, 'a plan that fails is made smaller');
  const wanted = failureClass(failure);
  let best: Shrunk = { plan, failure, operations: seen.operations, trials: 0 };
  let trials = 0;

  const takes = async (candidate: Plan, what: string): Promise<boolean> => {
    for (let world = 0; world < WORLDS && hasTime(); world += 1) {
      const tried = { ...candidate, seed: (candidate.seed + world * ANOTHER_WORLD) >>> 0 };
      trials += 1;
      const result = await run(tried);
      if (result.failure === null || failureClass(result.failure) !== wanted) continue;
      best = { plan: tried, failure: result.failure, operations: result.operations, trials };
      await tell(`${what}: ${describeSize(best)}`, best);
      return true;
    }
    return false;
  };

  await withoutFaults(() => best.plan, takes, hasTime);
  for (let isSmaller = true; isSmaller && hasTime();) {
    isSmaller = false;
    for (const [what, smaller] of REDUCTIONS) {
      const candidate = smaller(best.plan);
      if (candidate && (await takes(candidate, what))) isSmaller = true;
    }
  }
  return { ...best, trials };
}

export function describeSize({ plan, operations }: Pick<Shrunk, 'plan' | 'operations'>): string {
  const { occurrences, clients, faultsMs, settleMs, faultlessMs, members } = plan;
  const seconds = ((faultsMs + settleMs + faultlessMs) / 1000).toFixed(1);
  return `${occurrences.length} faults, ${clients.clients} clients, ${operations} operations, ${members} members, ${seconds} s`;
}

type Takes = (candidate: Plan, what: string) => Promise<boolean>;

async function withoutFaults(current: () => Plan, takes: Takes, hasTime: () => boolean): Promise<void> {
  const without = (at: number, part: number): Plan => {
    const { occurrences, ...rest } = current();
    return { ...rest, occurrences: [...occurrences.slice(0, at), ...occurrences.slice(at + part)] };
  };
  if (current().occurrences.length === 0 || (await takes(without(0, current().occurrences.length), 'without any fault'))) return;
  for (let part = Math.ceil(current().occurrences.length / 2); part >= 1; part = part === 1 ? 0 : Math.ceil(part / 2)) {
    for (let at = 0; at < current().occurrences.length && hasTime();) {
      const last = Math.min(at + part, current().occurrences.length);
      if (!(await takes(without(at, part), `without faults ${at + 1} to ${last} of ${current().occurrences.length}`))) at += part;
    }
  }
}

/** Returns null if nothing is left to remove. */
type Reduction = (plan: Plan) => Plan | null;

function ofClients(change: (clients: ClientsOptions) => Partial<ClientsOptions> | null): Reduction {
  return (plan) => {
    const changed = change(plan.clients);
    return changed && { ...plan, clients: { ...plan.clients, ...changed } };
  };
}

const lastFaultMs = ({ occurrences }: Plan): number => Math.max(0, ...occurrences.map(({ atMs }) => atMs));

/** Leaves time for the effects of the last fault. */
const endOfFaultsMs = (plan: Plan): number => Math.ceil(lastFaultMs(plan)) + 5000;

const REDUCTIONS: readonly (readonly [what: string, smaller: Reduction])[] = [
  ['half the clients', ofClients(({ clients }) => (clients > 1 ? { clients: Math.ceil(clients / 2) } : null))],
  ['one client fewer', ofClients(({ clients }) => (clients > 1 ? { clients: clients - 1 } : null))],
  ['no transactions', ofClients(({ transactionShare }) => (transactionShare > 0 ? { transactionShare: 0 } : null))],
  ['no deadlines', ofClients(({ deadlineShare }) => (deadlineShare > 0 ? { deadlineShare: 0 } : null))],
  ['no pipelines', ofClients(({ pipelineShare }) => (pipelineShare > 0 ? { pipelineShare: 0 } : null))],
  ['half the keys', ofClients(({ keys }) => (keys > 1 ? { keys: Math.ceil(keys / 2) } : null))],
  ['half as many operations', ofClients(({ thinkMs }) => (thinkMs < 5000 ? { thinkMs: thinkMs * 2 } : null))],
  ['no frame lost', (plan) => (plan.lossShare > 0 ? { ...plan, lossShare: 0 } : null)],
  ['no duplicated frames', (plan) => (plan.duplicateShare > 0 ? { ...plan, duplicateShare: 0 } : null)],
  ['no delayed frames', (plan) => (plan.slowShare > 0 ? { ...plan, slowShare: 0 } : null)],
  ['short network delays', (plan) => (plan.wireDelayMs[1] > 1 ? { ...plan, wireDelayMs: [0.1, 1] } : null)],
  ['three members', (plan) => (plan.members > 3 ? { ...plan, members: 3 } : null)],
  ['cluster created before the first fault', (plan) => (plan.bootstrapsFirst ? null : { ...plan, bootstrapsFirst: true })],
  [
    'no extra time after the last fault',
    (plan) => (plan.faultsMs > endOfFaultsMs(plan) ? { ...plan, faultsMs: endOfFaultsMs(plan) } : null),
  ],
  [
    'half the time between faults',
    (plan) =>
      lastFaultMs(plan) < 1000
        ? null
        : {
            ...plan,
            faultsMs: plan.faultsMs / 2,
            occurrences: plan.occurrences.map((each) => ({ ...each, atMs: each.atMs / 2 })),
          },
  ],
  [
    'one second without faults at the end',
    (plan) => (plan.faultlessMs > 1000 ? { ...plan, settleMs: 0, faultlessMs: 1000 } : null),
  ],
  [
    'half the time without faults',
    (plan) => (plan.faultlessMs > 1000 ? { ...plan, faultlessMs: Math.ceil(plan.faultlessMs / 2) } : null),
  ],
];
