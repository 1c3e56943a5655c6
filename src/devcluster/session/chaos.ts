/** Causes faults at a fixed interval and reports how they affected the writes, for `quorate-dev chaos`. */
import { pause } from '../../base/timing.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { Access } from '../../inspect/access.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { ChangeEvent } from '../live-view/happenings.ts';
import type { WritesView } from '../live-view/scene.ts';
import { counted, countText, shortTime } from '../../inspect/view/time.ts';
import { nextFault } from './chaos-plan.ts';
import type { Fault, FaultKind } from './chaos-plan.ts';
import type { ClusterSnapshot } from './look.ts';
import { killPod, setNodePower } from './mischief.ts';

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
