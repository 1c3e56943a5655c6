import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';

/** Mounts a new ext4 file system on a loop device, without reserved blocks, as Kubernetes formats one. The result unmounts it. */
export function mountVolume(folder: string, mib: number): () => void {
  const image = `${folder}.img`;
  mkdirSync(folder);
  execFileSync('mkfs.ext4', ['-q', '-m0', '-b4096', image, `${mib}M`]);
  execFileSync('mount', ['-o', 'loop', image, folder]);
  return () => void execFileSync('umount', ['--lazy', folder]);
}
