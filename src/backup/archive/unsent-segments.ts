/** Segments that wait for their upload. During an outage of the storage, the log piles up here, and then on the members' disks. */
import { tmpdir } from 'node:os';
import { DiskError } from '../../replication/log/disk.ts';
import { ScratchFile } from '../../replication/log/scratch-pages.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { Span } from './timeline.ts';

/** Further segments wait in the scratch space. */
const MEMORY_BYTES_MAX = 8 * 1024 * 1024;
const SEGMENT_OVERHEAD_BYTES = 256;
const RUN_PAGES = 32;
const RUN_BYTES = RUN_PAGES * PAGE_BYTES;

export interface Segment {
  readonly folder: string;
  readonly span: Span;
  readonly bytes: Buffer;
}

interface Spilled extends Omit<Segment, 'bytes'> {
  readonly runs: readonly number[];
  readonly length: number;
}

export class UnsentSegments {
  readonly #file = new ScratchFile(tmpdir());
  readonly #fileBytesMax: number;
  readonly #waiting: (Segment | Spilled)[] = [];
  #memoryBytes = 0;
  #runs = 0;
  #freeRuns: number[] = [];

  constructor(fileBytesMax: number) {
    this.#fileBytesMax = fileBytesMax;
  }

  get length(): number {
    return this.#waiting.length;
  }

  /** What the file doesn't take stays in memory. */
  get isFull(): boolean {
    return this.#memoryBytes >= 2 * MEMORY_BYTES_MAX;
  }

  push(segment: Segment): void {
    const spilled = this.#memoryBytes >= MEMORY_BYTES_MAX ? this.#spill(segment) : null;
    if (!spilled) this.#memoryBytes += segment.bytes.length + SEGMENT_OVERHEAD_BYTES;
    this.#waiting.push(spilled ?? segment);
  }

  /** @throws DiskError */
  first(): Segment | undefined {
    const [first] = this.#waiting;
    if (!first || 'bytes' in first) return first;
    const bytes = Buffer.allocUnsafeSlow(first.runs.length * RUN_BYTES);
    for (const [at, run] of first.runs.entries())
      this.#file.read(run * RUN_PAGES, bytes.subarray(at * RUN_BYTES, (at + 1) * RUN_BYTES));
    return { ...first, bytes: bytes.subarray(0, first.length) };
  }

  shift(): void {
    const first = this.#waiting.shift();
    if (first && 'bytes' in first) this.#memoryBytes -= first.bytes.length + SEGMENT_OVERHEAD_BYTES;
    else this.#freeRuns.push(...(first?.runs ?? []));
    if (this.#runs === 0 || this.#freeRuns.length < this.#runs) return;
    [this.#runs, this.#freeRuns] = [0, []];
    // Unlike truncating, this frees the space in the background. The next write creates a new file.
    this.#file.close().catch(() => undefined);
  }

  /** Null if the scratch space has no room. */
  #spill({ bytes, ...segment }: Segment): Spilled | null {
    const count = Math.max(1, Math.ceil(bytes.length / RUN_BYTES));
    if ((this.#runs - this.#freeRuns.length + count) * RUN_BYTES > this.#fileBytesMax) return null;
    const runs = Array.from({ length: count }, () => this.#freeRuns.pop() ?? this.#runs++);
    const buffer = Buffer.alloc(RUN_BYTES);
    const pages = Array.from({ length: RUN_PAGES }, (_, page) => buffer.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES));
    try {
      for (const [at, run] of runs.entries()) {
        bytes.copy(buffer, 0, at * RUN_BYTES);
        this.#file.write(run * RUN_PAGES, pages);
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#freeRuns.push(...runs);
      return null;
    }
    return { ...segment, runs, length: bytes.length };
  }
}
