import type { StateMachine } from '../../keyspace/state-machine.ts';
import { StateMachineRestorer } from '../../keyspace/restorer.ts';
import type { SnapshotFiles, StoredSnapshot } from '../../wal/snapshot-files.ts';

/** @throws DiskError if the file cannot be read, or MalformedBytesError if its content is invalid */
export async function restoreState(files: SnapshotFiles, snapshot: StoredSnapshot): Promise<StateMachine> {
  const restorer = new StateMachineRestorer();
  for await (const chunk of files.chunks(snapshot)) restorer.push(chunk);
  return restorer.finish();
}
