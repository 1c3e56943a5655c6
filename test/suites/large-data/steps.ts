/** Measures the steps of a test: their time, and the memory and CPU time of the processes by their role. */
import { readFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMsOf, memoryMibOf } from '../../support/process-usage.ts';
import { percentile, table } from '../../support/report.ts';
import { MIB } from './data-set.ts';
import type { DataSet } from './data-set.ts';

const SAMPLE_MS = 250;

export interface Usage {
  readonly id: string;
  readonly role: string;
  readonly residentMib: number;
  /** NaN if it is unknown. */
  readonly cpuMs: number;
}

/** The processes of the program that this one has started, directly or not. Linux only. */
export function ownProcesses(parent = process.pid): Usage[] {
  try {
    const children = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').match(/\d+/g) ?? [];
    const command = /quorate[^\0]*\0(node|archive|link|import|export)\0/.exec(
      readFileSync(`/proc/${parent}/cmdline`, 'utf8'),
    )?.[1];
    const usage = { id: String(parent), residentMib: memoryMibOf(parent, 'VmRSS'), cpuMs: cpuMsOf(parent) };
    const own = command ? [{ ...usage, role: command === 'node' ? 'member' : command }] : [];
    return [...own, ...children.flatMap((child) => ownProcesses(Number(child)))];
  } catch {
    // It has just ended.
    return [];
  }
}

export class Steps {
  /** The most resident memory of any process so far. */
  peakMib = 0;
  readonly #rows: (string | number)[][] = [];
  readonly #data: DataSet;
  readonly #sample: () => Promise<readonly Usage[]>;

  constructor(data: DataSet, sample: () => Promise<readonly Usage[]>) {
    this.#data = data;
    this.#sample = sample;
  }

  get report(): string {
    const head = [
      'step',
      'seconds',
      'MiB written meanwhile',
      'writes meanwhile',
      'longest gap in writes, ms',
      'p99 of writes, ms',
      'peak memory, MiB',
      'CPU seconds of the busiest',
    ];
    return `${this.#data.description}, members of 512Mi.\n\n${table(head, this.#rows)}`;
  }

  async measure(name: string, act: () => Promise<void>): Promise<void> {
    const before = new Map((await this.#sample()).map(({ id, cpuMs }) => [id, cpuMs]));
    const [memory, cpu] = [new Map<string, number>(), new Map<string, number>()];
    const [startMs, startBytes, ending] = [performance.now(), this.#data.acknowledgedBytes, new AbortController()];
    this.#data.takeGapMs();
    this.#data.takeWaitsMs();
    const watch = async (): Promise<void> => {
      while (!ending.signal.aborted) {
        await sleep(SAMPLE_MS);
        for (const { id, role, residentMib, cpuMs } of await this.#sample()) {
          memory.set(role, Math.max(memory.get(role) ?? 0, residentMib || 0));
          cpu.set(role, Math.max(cpu.get(role) ?? 0, (cpuMs - (before.get(id) ?? 0)) / 1000 || 0));
        }
      }
    };
    const watching = watch();
    await act().finally(() => ending.abort());
    const seconds = (performance.now() - startMs) / 1000;
    const [waitsMs, gapMs] = [this.#data.takeWaitsMs(), this.#data.takeGapMs()];
    await watching;
    this.peakMib = Math.max(this.peakMib, ...memory.values());
    const text = (figures: Map<string, number>, digits: number): string =>
      [...figures].map(([role, each]) => `${role} ${each.toFixed(digits)}`).join(', ');
    const row = [
      name,
      seconds.toFixed(1),
      Math.round((this.#data.acknowledgedBytes - startBytes) / MIB),
      waitsMs.length,
      ...[gapMs, percentile(waitsMs, 0.99)].map((ms) => (waitsMs.length === 0 ? '' : Math.round(ms))),
      text(memory, 0),
      text(cpu, 1),
    ];
    this.#rows.push(row);
    process.stderr.write(`${row.join(' | ')}\n`);
  }
}
