/**
 * A frozen leader rejects all writes of clients, so that the archive has every write before a hibernation or a restore in place
 * (rule S29). A file keeps the member frozen across restarts.
 */
import { errorReply } from '../../base/reply.ts';
import { CURRENT_FOLDER } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { pathIn, writeDurably } from '../../replication/log/durable-file.ts';
import type { OrderedOperation } from './operations.ts';

const FILE = 'frozen';

export const FROZEN = errorReply('READONLY the cluster is about to hibernate, or to be restored in place; nothing was changed');

export class Freeze {
  rejectsWrites = false;
  /** All writes from before the freeze have been committed or undone. */
  isInEffect = false;

  async load(disk: Disk): Promise<void> {
    this.rejectsWrites = this.isInEffect = await disk.exists(pathIn(CURRENT_FOLDER, FILE));
  }

  async begin(disk: Disk): Promise<void> {
    await writeDurably(disk, CURRENT_FOLDER, FILE, Buffer.alloc(0));
    this.rejectsWrites = true;
  }

  /** Call this after `begin`, once no write can bypass the check. */
  settle(leader: { whenCommitted(waiter: () => void): void } | undefined): void {
    const takeEffect = (): void => void (this.isInEffect = this.rejectsWrites);
    if (leader) leader.whenCommitted(takeEffect);
    else takeEffect();
  }

  /** If a crash brings the file back, the operator repeats the call. */
  async end(disk: Disk): Promise<void> {
    await disk.remove(pathIn(CURRENT_FOLDER, FILE));
    this.rejectsWrites = this.isInEffect = false;
  }
}

export function isClientWrite(operation: OrderedOperation): boolean {
  switch (operation.type) {
    case 'command':
      return operation.action.type === 'write';
    case 'transaction':
      return operation.commands.some(isClientWrite);
    case 'blocking':
      return isClientWrite(operation.command);
    default:
      return operation.type === 'space';
  }
}
