/** Limits the memory of processes as a container does, including the files that the kernel caches for them. Needs root on Linux. */
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { memoryMibOf } from '../../support/process-usage.ts';
import { UsageError } from '../../support/runner.ts';

const [ROOT, LIMIT, SWAP] = existsSync('/sys/fs/cgroup/cgroup.controllers')
  ? ['/sys/fs/cgroup', 'memory.max', 'memory.swap.max']
  : ['/sys/fs/cgroup/memory', 'memory.limit_in_bytes', 'memory.swappiness'];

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
    // What it already has stays in its old group.
    const ownBytes = (memoryMibOf(processId, 'VmRSS') - memoryMibOf(processId, 'RssFile')) * 1024 * 1024;
    writeFileSync(`${folder}/${LIMIT}`, String(this.#bytes - ownBytes));
    if (existsSync(`${folder}/${SWAP}`)) writeFileSync(`${folder}/${SWAP}`, '0');
    writeFileSync(`${folder}/cgroup.procs`, String(processId));
  }

  /** The processes must have ended. */
  remove(): void {
    for (const folder of this.#folders.splice(0)) rmdirSync(folder);
  }
}
