/** Saves the state with which a new member starts: as pages with a checkpoint. */
import type { Random } from '../../base/random.ts';
import type { LogBase } from '../../replication/consensus/core.ts';
import type { MemberFolders } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { CHECKPOINT_SUFFIX } from '../../replication/log/saved-states.ts';
import { scratchCacheBytes } from '../../replication/log/scratch-pages.ts';
import { SnapshotFiles } from '../../replication/log/snapshot-files.ts';
import type { SnapshotHeader } from '../../replication/log/types.ts';
import { PageStore } from '../../storage/pages/page-store.ts';
import { Pages } from '../../storage/pages/pages.ts';
import { StateMachineRestorer } from '../../storage/keyspace/state-machine.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Clock } from '../../base/clock.ts';
import { deflateInPool } from '../../replication/log/node-deflate.ts';
import { LoadCooler } from '../../storage/keyspace/keys/load-cooler.ts';

/** In between, the process answers its probes. */
const CHUNKS_PER_TURN = 64;

export interface FirstStateParts {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly random: Random;
  readonly base: LogBase;
  readonly state: StateMachine;
  /** Set if the state's file is on this disk, and can become the one at `path`. Otherwise the data is copied. */
  readonly movePages?: ((path: string) => Promise<void>) | undefined;
}

/** @throws DiskError */
export async function writeFirstState(
  { disk, clock, random, base, state, movePages }: FirstStateParts,
  folders: MemberFolders,
): Promise<void> {
  const header = { base, featureLevel: state.featureLevel };
  const files = new SnapshotFiles({ disk, folder: folders.snapshots, suffix: CHECKPOINT_SUFFIX });
  if (movePages) {
    await writeCheckpoint(files, header, state);
    await movePages(folders.pages);
    return;
  }
  const file = await disk.openPages(folders.pages);
  const store = new PageStore(file, { bytesMax: scratchCacheBytes(), skippedStamps: random.uint32() });
  try {
    const copy = new StateMachineRestorer(state.catalog, new Pages(store));
    const { freeBytes } = await disk.space();
    const pause = (): Promise<void> => new Promise((resolve) => clock.schedule(0, resolve));
    const cooler = new LoadCooler({ deflate: deflateInPool, roomBytes: () => freeBytes - store.usedBytes, pause });
    let chunks = 0;
    for (const chunk of state.chunks({ isReusing: true })) {
      copy.push(chunk);
      await cooler.cool(copy.keyspace);
      if ((chunks += 1) % CHUNKS_PER_TURN === 0) await pause();
    }
    await writeCheckpoint(files, header, copy.finish());
  } finally {
    await store.close();
    await file.close();
  }
}

async function writeCheckpoint(files: SnapshotFiles, header: SnapshotHeader, state: StateMachine): Promise<void> {
  const checkpoint = state.checkpoint();
  try {
    const error = await state.pages.store.background.flush(checkpoint.pin.stamp, (number) => checkpoint.needs(number));
    if (error) throw error;
    await files.writeTwice(header, checkpoint.chunks());
  } finally {
    checkpoint.pin.release();
  }
}
