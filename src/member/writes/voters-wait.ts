/**
 * A restored or recovered member starts as the only voter. Its leader rejects the writes of clients until enough voters have the data
 * (rule S37). The operator names that number, and a file keeps it across restarts.
 */
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { Configuration } from '../../replication/consensus/core.ts';
import { CURRENT_FOLDER } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { pathIn, readWholeFile, writeDurably } from '../../replication/log/durable-file.ts';

const FILE = 'voters-min';
/** Until the operator has seen the new generation. It adds no voter before it has named the real number. */
const FIRST_VOTERS_MIN = 2;

/** For the folder of a new generation, before it becomes the current one. @throws DiskError */
export function beginVotersWait(disk: Disk, folder: string): Promise<void> {
  return save(disk, folder, FIRST_VOTERS_MIN);
}

function save(disk: Disk, folder: string, votersMin: number): Promise<void> {
  return writeDurably(disk, folder, FILE, Buffer.from(String(votersMin)));
}

export class VotersWait {
  /** 0 if there is nothing to wait for. */
  votersMin = 0;

  /** @throws DiskError */
  async load(disk: Disk): Promise<void> {
    const path = pathIn(CURRENT_FOLDER, FILE);
    this.votersMin = (await disk.exists(path)) ? Number(String(await readWholeFile(disk, path))) || FIRST_VOTERS_MIN : 0;
  }

  /** If a crash brings the file back, the operator repeats the call. @throws DiskError */
  async set(disk: Disk, votersMin: number): Promise<void> {
    await (votersMin === 0 ? disk.remove(pathIn(CURRENT_FOLDER, FILE)) : save(disk, CURRENT_FOLDER, votersMin));
    this.votersMin = votersMin;
  }

  /** The reply to a write, or null if it may run. The wait ends with the commit of a promotion, even if the operator stops then. */
  errorWith({ members }: Configuration): Reply | null {
    if (this.votersMin === 0 || members.filter(({ role }) => role === 'voter').length >= this.votersMin) return null;
    return errorReply(
      'NOREPLICAS after a restore or recovery, writes wait until a majority of the members has the data; nothing was changed',
    );
  }
}
