/** Writes snapshots from a state that was rebuilt from the archive, so that the members only send their log. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { BUILD_VERSION } from '../../base/build.ts';
import { asBuffer } from '../../base/bytes.ts';
import { encodeOrigin } from '../../replication/log/saved-snapshot.ts';
import { encodeSnapshot } from '../../replication/log/snapshot-codec.ts';
import { walkContent } from '../../storage/keyspace/content/walk.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { keyspaceChunks } from '../../storage/keyspace/snapshot/writer.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { CachedWalk } from '../../storage/pages/cached-walk.ts';
import { longScan } from '../../storage/pages/long-scan.ts';
import type { Archive } from './archive.ts';
import type { Snapshot } from './playback.ts';

type Position = Pick<Snapshot, 'clusterId' | 'generation' | 'index' | 'timeMs'>;

export class UnreadableCopyError extends Error {
  override readonly name = 'UnreadableCopyError';

  constructor() {
    super('failed to read the copy of the data from the scratch space');
  }
}

/** The file of `quorate snapshot save`. A piece is only valid until the next one is requested. */
export async function* savedFileOf(keyspace: Keyspace, position: Position): AsyncGenerator<Buffer, void, undefined> {
  const { clusterId, generation, index, timeMs } = position;
  yield encodeOrigin({ clusterId, generation, takenFrom: 'archive', version: BUILD_VERSION, takenAtMs: timeMs });
  const base = { index, term: 1, configuration: { index: 0, members: [], removed: [] } };
  const chunks = longScan(keyspace.pages, keyspaceChunks(keyspace, true));
  for await (const piece of encodeSnapshot({ base, featureLevel: keyspace.featureLevel }, chunks)) {
    yield asBuffer(piece);
    await nextTurn();
  }
}

/** Uploads the state as it is at this call. It may change meanwhile. @throws UnreadableCopyError */
export async function writeOwnSnapshot(
  archive: Archive,
  state: StateMachine,
  position: Position & Pick<Snapshot, 'id'>,
): Promise<Snapshot> {
  const [{ stateHash }, copy] = [state, state.fork()];
  try {
    const digest = await new CachedWalk(copy.pages, walkContent(copy)).finish(() =>
      nextTurn().then(() => archive.work.advance()),
    );
    if (digest === null) throw new UnreadableCopyError();
    return { ...position, stateHash, digest, ...(await archive.writeSnapshot(position, savedFileOf(copy, position))) };
  } finally {
    copy.end();
  }
}
