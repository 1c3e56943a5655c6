import { execFileSync } from 'node:child_process';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';

/** ext4 gets no reserved blocks, as Kubernetes formats it. */
const OPTIONS = { ext4: ['-m0', '-b4096'], xfs: [], btrfs: [] } as const;

export type FileSystem = keyof typeof OPTIONS;

/** Mounts a new file system on a loop device. The result unmounts it. */
export function mountVolume(folder: string, mib: number, system: FileSystem = 'ext4'): () => void {
  const image = `${folder}.img`;
  mkdirSync(folder);
  writeFileSync(image, '');
  truncateSync(image, mib * 1024 * 1024);
  execFileSync(`/sbin/mkfs.${system}`, ['-q', ...OPTIONS[system], image]);
  execFileSync('mount', ['-o', 'loop', image, folder]);
  return () => void execFileSync('umount', ['--lazy', folder]);
}
