/** The state of a saved snapshot or a data folder in format 1. */
import { StateMachine } from '../../../store/state-machine.ts';
import type { FolderContent } from '../inspect-folder.ts';
import { Format1Keyspace } from './keyspace.ts';
import { readBatch, readState } from './read.ts';

/** Format 1 had no other. */
export const FEATURE_LEVEL = 1;

/** @throws MalformedBytesError */
export async function savedStateOfFormat1(chunks: AsyncIterator<Buffer>): Promise<StateMachine> {
  return new StateMachine((await readState(chunks)).fork());
}

/** The state after all entries. @throws MalformedBytesError, SnapshotDamagedError */
export async function folderStateOfFormat1(content: FolderContent): Promise<StateMachine> {
  const keyspace = await keyspaceBeforeLog(content);
  for (const { index, kind, payload } of content.entries) if (kind === 'command') keyspace.replay(index, readBatch(payload));
  return new StateMachine(keyspace.fork());
}

/** @throws MalformedBytesError, SnapshotDamagedError */
export async function keyspaceBeforeLog({ files, snapshot, entries }: FolderContent): Promise<Format1Keyspace> {
  const watched = entries.flatMap(({ kind, payload }) =>
    kind === 'command' ? readBatch(payload).steps.flatMap(({ watches }) => watches.map(({ key }) => key)) : [],
  );
  return snapshot ? readState(files.chunks(snapshot), watched) : new Format1Keyspace(watched);
}
