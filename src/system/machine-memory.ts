/** How much memory members may plan with if nobody has set a limit. */
import { totalmem } from 'node:os';

/** That of the container, or else half of the machine's. @param ownBytes what else the container needs */
export function machineMemoryBytes(ownBytes = 0): number {
  const containerBytes = process.constrainedMemory();
  return containerBytes > 0 && containerBytes < totalmem() ? containerBytes - ownBytes : totalmem() / 2;
}
