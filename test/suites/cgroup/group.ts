/** The member's cgroup in the virtual machine. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { present } from '../../../src/base/assert.ts';

export const MIB = 1024 * 1024;
const FOLDER = '/sys/fs/cgroup/member';

export interface Usage {
  /** What the kernel can't reclaim, including the socket buffers. */
  readonly heldMib: number;
  readonly socketMib: number;
}

function fieldsOf(file: string): (name: string) => number {
  const text = readFileSync(`${FOLDER}/${file}`, 'utf8');
  return (name) => Number(present(new RegExp(`^${name} (\\d+)`, 'm').exec(text), `${file} has ${name}`)[1]);
}

export function setLimitMib(mib: number): void {
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(`${FOLDER}/memory.max`, String(mib * MIB));
}

export function limitMib(): number {
  return Number(readFileSync(`${FOLDER}/memory.max`, 'utf8')) / MIB;
}

export function usage(): Usage {
  const bytes = fieldsOf('memory.stat');
  const heldBytes = bytes('anon') + bytes('sock') + bytes('kernel') - bytes('slab_reclaimable');
  return { heldMib: Math.round(heldBytes / MIB), socketMib: Math.round(bytes('sock') / MIB) };
}

export function oomKills(): number {
  return fieldsOf('memory.events')('oom_kill');
}
