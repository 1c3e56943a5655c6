/**
 * A lock that the kernel keeps on a folder. It ends with the process, needs no disk space, and all containers of a machine see it.
 * Node.js has no call for it, so the program `flock` locks our descriptor, which stays locked after that program has ended.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, constants, fstatSync, openSync } from 'node:fs';

const FLOCK_TIMEOUT_MS = 10_000;

export interface KernelLock {
  /** `unsupported` if the system lacks the program, or the file system has no locks. */
  readonly state: 'held' | 'busy' | 'unsupported';
  /** Device and inode. On one machine, processes that get the same text use the same lock. */
  readonly inode: string;
  release(): void;
}

/** @throws if the folder can't be opened */
export function lockInKernel(folder: string): KernelLock {
  const descriptor = openSync(folder, constants.O_RDONLY | constants.O_DIRECTORY);
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  const { status, stderr } = spawnSync('flock', ['-n', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', descriptor],
    timeout: FLOCK_TIMEOUT_MS,
  });
  let isOpen = true;
  return {
    // With BusyBox, errors have this status too, but come with a message.
    state: status === 0 ? 'held' : status === 1 && stderr.length === 0 ? 'busy' : 'unsupported',
    inode: `${dev}:${ino}`,
    release: () => {
      if (isOpen) closeSync(descriptor);
      isOpen = false;
    },
  };
}
