/** Limits the memory of processes as a container does, including the files that the kernel caches for them. Needs root on Linux. */
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { UsageError } from '../../support/runner.ts';

const [ROOT, LIMIT] = existsSync('/sys/fs/cgroup/cgroup.controllers')
  ? ['/sys/fs/cgroup', 'memory.max']
  : ['/sys/fs/cgroup/memory', 'memory.limit_in_bytes'];

export class MemoryGroups {
  readonly #bytes: number;
  readonly #folders: string[] = [];

  constructor(bytes: number) {
    if (process.getuid?.() !== 0 || !existsSync(ROOT))
      throw new UsageError('this benchmark needs root on Linux, to limit memory');
    this.#bytes = bytes;
  }

  /** Gives the process a group of its own. */
  adopt(processId: number): void {
    const folder = `${ROOT}/quorate-bench-${processId}`;
    mkdirSync(folder);
    this.#folders.push(folder);
    writeFileSync(`${folder}/${LIMIT}`, String(this.#bytes));
    writeFileSync(`${folder}/cgroup.procs`, String(processId));
  }

  /** The processes must have ended. */
  remove(): void {
    for (const folder of this.#folders.splice(0)) rmdirSync(folder);
  }
}
