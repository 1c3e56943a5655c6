/** The state of a saved snapshot or a data folder in format 1. */
import { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Entry } from '../../replication/consensus/core.ts';
import type { SnapshotFiles, StoredSnapshot } from '../../replication/log/snapshot-files.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { Format1Keyspace } from './keyspace.ts';
import { readBatch, readState } from './read.ts';

export interface FolderContent {
  readonly files: SnapshotFiles;
  readonly snapshot: StoredSnapshot | null;
  /** Everything after the snapshot, in order. */
  readonly entries: readonly Entry[];
}

/** @throws MalformedBytesError */
export async function savedStateOfFormat1(catalog: Catalog, chunks: AsyncIterator<Buffer>): Promise<StateMachine> {
  return new StateMachine((await readState(catalog, chunks)).fork());
}

/** The state after all entries. @throws MalformedBytesError, SnapshotDamagedError */
export async function folderStateOfFormat1(catalog: Catalog, content: FolderContent): Promise<StateMachine> {
  const keyspace = await keyspaceBeforeLog(catalog, content);
  for (const { index, kind, payload } of content.entries) if (kind === 'command') keyspace.replay(index, readBatch(payload));
  return new StateMachine(keyspace.fork());
}

/** @throws MalformedBytesError, SnapshotDamagedError */
export async function keyspaceBeforeLog(catalog: Catalog, { files, snapshot, entries }: FolderContent): Promise<Format1Keyspace> {
  const watched = entries.flatMap(({ kind, payload }) =>
    kind === 'command' ? readBatch(payload).steps.flatMap(({ watches }) => watches.map(({ key }) => key)) : [],
  );
  return snapshot ? readState(catalog, files.chunks(snapshot), watched) : new Format1Keyspace(catalog, watched);
}
