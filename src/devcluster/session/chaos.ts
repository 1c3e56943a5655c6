/** Causes faults at a fixed interval and reports how they affected the writes, for `quorate-dev chaos`. */
import { pause } from '../../base/timing.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { Access } from '../../tools/inspect/access.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { ChangeEvent } from '../live-view/happenings.ts';
import type { WritesView } from '../live-view/scene.ts';
import { counted, countText, shortTime } from '../../tools/inspect/view/time.ts';
import type { ClusterSnapshot } from './look.ts';
import { killPod, setNodePower } from './faults.ts';
import { assertNever } from '../../base/assert.ts';
import type { MemberRow } from '../../tools/inspect/view/members-table.ts';

export interface ChaosOptions {
  readonly intervalMs: number;
  /** Null to run until stopped. */
  readonly durationMs: number | null;
  readonly kinds: readonly FaultKind[];
  /** How long a node stays down. */
  readonly outageMs: number;
  readonly seed: number;
}

export interface ChaosPorts {
  readonly access: Access;
  readonly clock: Clock;
  readonly random: Random;
  readonly last: () => ClusterSnapshot;
  readonly tell: (event: ChangeEvent, text: string) => void;
}

export class Chaos {
  readonly counts = new Map<FaultKind, number>();
  /** Number of faults that were skipped because they would have left no majority. */
  skipped = 0;
  readonly #options: ChaosOptions;
  readonly #ports: ChaosPorts;
  readonly #outages = new Set<Promise<void>>();
  readonly #poweredOff = new Set<string>();

  constructor(options: ChaosOptions, ports: ChaosPorts) {
    this.#options = options;
    this.#ports = ports;
  }

  /** Resolves when the time is up or `signal` is aborted, after all nodes have been switched on again. */
  async run(signal: AbortSignal): Promise<void> {
    const { intervalMs, durationMs } = this.#options;
    const { clock } = this.#ports;
    const endMs = durationMs === null ? Infinity : clock.monotonicMs() + durationMs;
    const outages = new AbortController();
    while (clock.monotonicMs() + intervalMs <= endMs && (await pause(clock, intervalMs, signal))) {
      await this.#injectFault(outages.signal);
    }
    await pause(clock, Math.max(0, Math.min(endMs - clock.monotonicMs(), intervalMs)), signal);
    outages.abort();
    await Promise.all(this.#outages);
  }

  async #injectFault(signal: AbortSignal): Promise<void> {
    const { random, last, tell } = this.#ports;
    const { members, pods } = last();
    const nodeOf = new Map(pods.map(({ metadata, spec }) => [metadata.name, spec?.nodeName ?? '']));
    const fault = nextFault(random, this.#options.kinds, { members, nodeOf });
    if (fault === null) {
      this.skipped += 1;
      return;
    }
    try {
      if (await this.#inject(fault, signal)) this.counts.set(fault.kind, (this.counts.get(fault.kind) ?? 0) + 1);
    } catch (error) {
      tell('fault-failed', `failed to stop ${fault.name}: ${errorMessage(error)}`);
    }
  }

  async #inject({ kind, name }: Fault, signal: AbortSignal): Promise<boolean> {
    const { access, tell } = this.#ports;
    if (kind !== 'node') {
      const isKilled = await killPod(access, name);
      if (isKilled) tell('fault-injected', kind === 'leader' ? `killed the leader ${name}` : `killed ${name}`);
      return isKilled;
    }
    if (this.#poweredOff.has(name) || !(await setNodePower(access, name, 'off'))) return false;
    this.#poweredOff.add(name);
    tell('fault-injected', `powered off ${name} for ${shortTime(this.#options.outageMs)}`);
    const outage = this.#restore(name, signal);
    this.#outages.add(outage);
    return true;
  }

  async #restore(name: string, signal: AbortSignal): Promise<void> {
    const { access, clock, tell } = this.#ports;
    await pause(clock, this.#options.outageMs, signal);
    await setNodePower(access, name, 'on').then(
      () => tell('fault-ended', `powered on ${name} again`),
      (error: unknown) => tell('fault-failed', `failed to power on ${name}: ${errorMessage(error)}`),
    );
    this.#poweredOff.delete(name);
  }
}

export interface ChaosResult {
  readonly seed: number;
  readonly kills: Readonly<Record<FaultKind, number>>;
  readonly skipped: number;
  readonly acknowledged: number;
  readonly unanswered: number;
  readonly lost: number;
  readonly duplicates: number;
  readonly longestGapMs: number;
  /** Whether the counter could be read at the end. If not, the last writes could not be verified. */
  readonly readBack: boolean;
}

export function resultOf({ counts, skipped }: Chaos, seed: number, writes: WritesView, readBack: boolean): ChaosResult {
  const kills = { member: counts.get('member') ?? 0, leader: counts.get('leader') ?? 0, node: counts.get('node') ?? 0 };
  return {
    ...{ seed, kills, skipped, readBack },
    acknowledged: writes.acknowledged,
    unanswered: writes.unknown,
    lost: writes.lost,
    duplicates: writes.duplicates,
    longestGapMs: Math.round(writes.longestGapMs),
  };
}

export function hasPassed({ lost, duplicates, acknowledged, readBack }: ChaosResult): boolean {
  return lost === 0 && duplicates === 0 && acknowledged > 0 && readBack;
}

export function resultText(result: ChaosResult): string {
  const { kills, skipped, acknowledged, unanswered, lost, duplicates, longestGapMs, readBack, seed } = result;
  const rows = [
    ['killed', [counted(kills.member, 'member'), counted(kills.leader, 'leader'), counted(kills.node, 'node')].join(', ')],
    ...(skipped === 0 ? [] : [['skipped', `${counted(skipped, 'kill')} that would have left no majority`]]),
    ['writes', `${countText(acknowledged)} acknowledged, ${countText(unanswered)} unanswered`],
    ['longest gap', shortTime(longestGapMs)],
    ['lost', readBack ? countText(lost) : `${countText(lost)} so far; the counter could not be read back`],
    ...(duplicates === 0 ? [] : [['duplicates', countText(duplicates)]]),
    ['repeat with', `--seed ${seed}`],
  ];
  return rows.map(([name = '', text = '']) => `${name.padEnd(12)} ${text}\n`).join('');
}

export const FAULT_KINDS = ['member', 'leader', 'node'] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/** `name` is the name of a pod or node. */
interface Fault {
  readonly kind: FaultKind;
  readonly name: string;
}

export interface ClusterState {
  readonly members: readonly Pick<MemberRow, 'name' | 'role' | 'ready'>[];
  /** The name of the node that runs each pod, by the name of the pod. */
  readonly nodeOf: ReadonlyMap<string, string>;
}

/**
 * Chooses a type of fault, and then a pod or node for it. Returns null if every possible fault would leave no majority. The
 * same seed and the same cluster state always give the same fault.
 */
export function nextFault(random: Random, kinds: readonly FaultKind[], field: ClusterState): Fault | null {
  const possible = kinds.map((kind) => ({ kind, names: namesOf(kind, field) })).filter(({ names }) => names.length > 0);
  const drawn = possible[random.below(Math.max(1, possible.length))];
  const name = drawn?.names[random.below(drawn.names.length)];
  return drawn === undefined || name === undefined ? null : { kind: drawn.kind, name };
}

function namesOf(kind: FaultKind, { members, nodeOf }: ClusterState): readonly string[] {
  const up = members.filter(({ ready }) => ready === true);
  const spare = up.length - (Math.floor(members.length / 2) + 1);
  if (spare <= 0) return [];
  switch (kind) {
    case 'member':
      return up.filter(({ role }) => role !== 'Leader').map(({ name }) => name);
    case 'leader':
      return up.filter(({ role }) => role === 'Leader').map(({ name }) => name);
    case 'node': {
      const nodes = up.map(({ name }) => nodeOf.get(name)).filter((node) => node !== undefined);
      return [...new Set(nodes)].filter((node) => nodes.filter((other) => other === node).length <= spare).sort();
    }
    default:
      return assertNever(kind);
  }
}
