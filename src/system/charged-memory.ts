/** The memory that the kernel charges to this process and can't reclaim, and its limit (rule S17). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The pages of Node.js that a member uses. The kernel could drop them, but the member would then wait for the disk all the time. */
const PROGRAM_PAGES_BYTES = 48 * 1024 * 1024;
/** The kernel rounds a limit down to its pages. */
const PAGE_BYTES_MAX = 64 * 1024;

export interface Charge {
  readonly limitBytes: number;
  readonly socketBytes: number;
  /** Including the sockets. */
  readonly kernelBytes: number;
}

export class ChargedMemory {
  readonly #root: string;
  /** Only a cgroup with the configured limit is the member's own. Another one is shared, as by the members of `quorate serve`. */
  readonly #limitFile: string | undefined;
  #limitBytes: number;

  constructor(limitBytes: number, root = '/') {
    this.#root = root;
    this.#limitBytes = limitBytes;
    const groups = this.#read('proc/self/cgroup');
    // A container usually sees its own cgroup as the root.
    const filesOf = (line: RegExp, mount: string, name: string): string[] =>
      [line.exec(groups)?.[1] ?? '', ''].map((path) => join('sys/fs/cgroup', mount, path, name));
    const files = [...filesOf(/^0::(.*)/m, '', 'memory.max'), ...filesOf(/:memory:(.*)/, 'memory', 'memory.limit_in_bytes')];
    this.#limitFile = files.find((file) => Math.abs(Number.parseInt(this.#read(file), 10) - limitBytes) < PAGE_BYTES_MAX);
  }

  /** As last read by `cgroup`. */
  get limitBytes(): number {
    return this.#limitBytes;
  }

  processBytes(): number {
    const kib = /^RssAnon:\s+(\d+) kB$/m.exec(this.#read('proc/self/status'))?.[1];
    return kib === undefined ? process.memoryUsage.rss() : Number(kib) * 1024 + PROGRAM_PAGES_BYTES;
  }

  /** Only cgroup v2 has the fields for the kernel's memory, and `kernel` only from Linux 5.18 on. */
  cgroup(): Charge {
    const file = this.#limitFile;
    if (file !== undefined) this.#limitBytes = Number(this.#read(file)) || this.#limitBytes;
    const statistics = file === undefined ? '' : this.#read(join(file, '../memory.stat'));
    const field = (name: string): number => Number(new RegExp(`^${name} (\\d+)`, 'm').exec(statistics)?.[1] ?? 0);
    const kernelBytes =
      (field('kernel') || field('slab') + field('kernel_stack') + field('pagetables')) - field('slab_reclaimable');
    return { limitBytes: this.#limitBytes, socketBytes: field('sock'), kernelBytes: kernelBytes + field('sock') };
  }

  #read(path: string): string {
    return kernelText(join(this.#root, path));
  }
}

/** Empty if this system lacks the file. */
export function kernelText(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}
