/**
 * Rewrites a data folder of format 1 in format 2. Each member does this alone, without knowing which of its entries are
 * committed. So the member keeps its ID, its vote and the index and term of every entry, and Raft decides as after any restart.
 *
 * Members have their snapshots at different indexes, but must end with equal states. So a migrated state depends only on its keys:
 * `forget-history` resets revisions, tombstones and the state hash, in the snapshot and in every migrated entry.
 */
import { createHash } from 'node:crypto';
import type { Entry, HardState } from '../../replication/consensus/core.ts';
import { encodeBatch } from '../../storage/keyspace/commands/batch-codec.ts';
import { Keyspace } from '../../storage/keyspace/keyspace.ts';
import type { Operation } from '../../storage/keyspace/commands/operation.ts';
import { keyspaceChunks } from '../../storage/keyspace/snapshot/writer.ts';
import { KeyspaceReader } from '../../storage/keyspace/snapshot/reader.ts';
import { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { valueBytes } from '../../storage/keyspace/values/value.ts';
import { ScanBudget } from '../../storage/keyspace/budgets/walk.ts';
import { present } from '../../base/assert.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { refuse } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import {
  CURRENT_FOLDER,
  openDataFolder,
  rewriteFolder,
  SNAPSHOTS_FOLDER,
  WAL_FOLDER,
} from '../../replication/log/data-folder.ts';
import type { DataFolder, MemberFolders } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { recoverLog } from '../../replication/log/recovery.ts';
import { openSnapshotFiles, SnapshotFiles } from '../../replication/log/snapshot-files.ts';
import type { FolderDamage, Identity, PeerRecord } from '../../replication/log/types.ts';
import { initialBase, writeFirstLog } from '../../replication/log/first-log.ts';
import type { Format1Keyspace } from './keyspace.ts';
import { readBatch } from './read.ts';
import { keyspaceBeforeLog } from './replay.ts';
import type { FolderContent } from './replay.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';

/** Format 1 had no other. */
const FEATURE_LEVEL = 1;
const FORGET_HISTORY: Operation = { type: 'forget-history' };

export interface MigrationParts {
  readonly catalog: Catalog;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
}

/** Returns the migrated folder. After a failure or a crash, the locked folder is either unchanged or migrated. @throws DiskError */
export async function migrateFolder(parts: MigrationParts, former: Identity): Promise<Result<DataFolder, FolderDamage>> {
  const { isFormat1: _, ...identity } = former;
  try {
    await rewriteFolder(parts.disk, identity, async (folders) => {
      if (!identity.membership) return;
      const digest = await convert(parts, identity, folders);
      if ((await digestOfFolders(parts, identity, folders)) !== digest)
        throw new MalformedBytesError('the migrated data differs from the original');
    });
  } catch (error) {
    if (!(error instanceof MalformedBytesError)) throw error;
    const message = `failed to migrate the data of release 0.1.0, which is unchanged: ${error.message}; see docs/guides/update.md`;
    return refuse({ type: 'damaged', file: CURRENT_FOLDER, message });
  }
  return openDataFolder(parts.disk, parts.random);
}

/** Returns the digest of the original after its last entry. */
async function convert(parts: MigrationParts, identity: Identity, { wal, snapshots }: MemberFolders): Promise<string> {
  const original = await readFolders(parts.disk, identity, { wal: WAL_FOLDER, snapshots: SNAPSHOTS_FOLDER });
  const { snapshot, entries, hardState, peers } = original;
  const keyspace = await keyspaceBeforeLog(parts.catalog, original);
  if (snapshot) {
    const files = await openSnapshotFiles({ disk: parts.disk, folder: snapshots });
    await files.write(snapshot.header, keyspaceChunks(withoutHistory(keyspace), true));
  }
  await writeFirstLog(
    { ...parts, folder: wal, identity, featureLevel: FEATURE_LEVEL },
    { base: snapshot?.header.base ?? null, hardState, peers, entries: convertLog(keyspace, entries.reverse()) },
  );
  return digestOf(keyspace);
}

interface Content extends FolderContent {
  readonly entries: Entry[];
  readonly hardState: HardState;
  readonly peers: readonly PeerRecord[];
}

/** @throws MalformedBytesError if the log is damaged */
async function readFolders(disk: Disk, identity: Identity, folders: Pick<MemberFolders, 'wal' | 'snapshots'>): Promise<Content> {
  const membership = present(identity.membership, 'only a member has data');
  const files = new SnapshotFiles({ disk, folder: folders.snapshots });
  const snapshot = await files.newest();
  const base = snapshot?.header.base ?? initialBase(membership);
  const levels = { min: FEATURE_LEVEL, max: FEATURE_LEVEL };
  const log = await recoverLog({
    disk,
    folder: folders.wal,
    owner: { ...membership, memberId: identity.memberId },
    base,
    levels,
  });
  if (!log.ok) throw new MalformedBytesError(`${log.reason.file} at byte ${log.reason.offset}: ${log.reason.message}`);
  if (!log.value) return { files, snapshot, entries: [], hardState: { term: base.term, vote: null }, peers: [] };
  const { replay } = log.value;
  const { entries } = present(replay.after(base), 'recovery refuses a log with a gap after its base');
  return { files, snapshot, entries: [...entries], hardState: replay.hardState, peers: [...replay.memory.values()] };
}

/** Empties `entries`, which has the last one first. The log can be as large as the data, so there is no memory for a second copy of it. */
function* convertLog(keyspace: Format1Keyspace, entries: Entry[]): Generator<Entry, void, undefined> {
  for (let entry = entries.pop(); entry; entry = entries.pop())
    yield entry.kind === 'command' ? convertEntry(keyspace, entry) : entry;
}

/** Keys get revision 1, and so does the state, through the tick at the end. */
function convertEntry(keyspace: Format1Keyspace, entry: Entry): Entry {
  const batch = readBatch(entry.payload);
  const operations = [...keyspace.replay(entry.index, batch), { type: 'tick' } as const].flatMap((each) => [
    FORGET_HISTORY,
    each,
  ]);
  return { ...entry, payload: encodeBatch({ timeMs: batch.timeMs, operations }) };
}

/** Returns a copy in the state that the last migrated entry would have left. */
function withoutHistory(keyspace: Format1Keyspace): Keyspace {
  const copy = keyspace.fork();
  if (copy.index === 0) return copy;
  copy.forgetHistory();
  copy.beginOperation();
  return copy;
}

/** Reads the new files and applies all entries, as a member would. */
async function digestOfFolders({ disk, catalog }: MigrationParts, identity: Identity, folders: MemberFolders): Promise<string> {
  const { files, snapshot, entries } = await readFolders(disk, identity, folders);
  const reader = new KeyspaceReader(catalog, scratchPages());
  if (snapshot) for await (const chunk of files.chunks(snapshot)) reader.push(chunk);
  const keyspace = snapshot ? reader.finish() : new Keyspace(catalog, scratchPages());
  const state = new StateMachine(keyspace);
  for (const { index, kind, payload } of entries) if (kind === 'command') state.apply(index, payload);
  return digestOf(keyspace);
}

function digestOf(keyspace: Keyspace): string {
  const digest = createHash('sha256').update(`${keyspace.index} ${keyspace.nowMs}`);
  for (const { key, string, length, deadlineMs } of keyspace.entriesFrom(0, 0, new ScanBudget()))
    digest.update(` ${key.length} ${length} ${deadlineMs} `).update(key).update(valueBytes(string));
  return digest.digest('hex');
}
