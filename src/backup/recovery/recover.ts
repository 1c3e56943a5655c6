/** `quorate recover`: starts a new generation from the best of the inspected folders. */
import type { LogPosition } from '../../replication/consensus/core.ts';
import { StateMachineRestorer, StateMachine } from '../../storage/keyspace/state-machine.ts';
import { errorMessage } from '../../base/error-message.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { Generation, MemberId } from '../../base/ids.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { Random } from '../../base/random.ts';
import { generateMemberId, inheritPages, SNAPSHOTS_FOLDER } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { FORMER_IDS_MAX } from '../../replication/log/identity-file.ts';
import { SnapshotDamagedError } from '../../replication/log/snapshot-files.ts';
import type { Identity } from '../../replication/log/types.ts';
import { folderStateOfFormat1 } from '../../old-data/format-1/replay.ts';
import type { FolderContent } from './inspect-folder.ts';
import type { RecoveryChoice } from './judge.ts';
import { nextGeneration, soleMemberBase, writeNewMember } from './new-member.ts';
import { collectChunks } from './surviving-chunks.ts';
import type { ChunkSource, RecoveredObjects } from './surviving-chunks.ts';
import { CATALOG } from '../../catalog.ts';
import { overlay, scratchCacheBytes } from '../../replication/log/scratch-pages.ts';
import { PAGES_FILE } from '../../replication/log/data-folder.ts';
import { PageStore } from '../../storage/pages/page-store.ts';
import { Pages } from '../../storage/pages/pages.ts';
import { openCheckpoint } from '../../storage/keyspace/checkpoint.ts';
import { present } from '../../base/assert.ts';
import type { NewMemberParts } from './new-member.ts';
import { dataSizeOf } from '../../member/volume/compressed-limit.ts';

/** Additional free space that is required, since the old folder is kept beside the new one. */
const FREE_SPACE_RESERVE_BYTES = 64 * 1024 * 1024;

export interface Recovered {
  readonly memberId: MemberId;
  readonly name: string;
  readonly generation: Generation;
  /** The member starts with everything up to this position. */
  readonly last: LogPosition;
  readonly keys: number;
  /** Absent if the cluster has never had a bucket. */
  readonly s3?: RecoveredObjects | undefined;
  /** Name of the folder beside `current` that keeps the previous content; null if there was no room for it. */
  readonly asideFolder: string | null;
}

export interface RecoverParts extends Pick<NewMemberParts, 'awaitsVoters'> {
  /** Of the best folder, open for writing and locked by the caller. */
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly verdict: RecoveryChoice;
  readonly content: FolderContent;
  /** The other survivors. */
  readonly sources?: readonly ChunkSource[];
  /** See `CollectParts`. */
  readonly verifiesChunks?: boolean;
}

/** If this fails or throws, the member is unchanged, but may have more chunks. @throws DiskError */
export async function recoverFrom(parts: RecoverParts): Promise<Result<Recovered, string>> {
  const { disk, clock, random, verdict, content, sources = [], verifiesChunks } = parts;
  const { folder, facts, self } = verdict.best;
  const state = await replayState(content);
  if (!state.ok) return state;
  const room = await checkFreeSpace(disk, state.value);
  // The intact pages of a damaged folder stay as they are, because a person may need them.
  const inherits = room !== null && content.isCheckpoint && folder.log.type === 'whole';
  if (room !== null && !inherits) return refuse(room);
  const reserveBytes = inherits ? FREE_SPACE_RESERVE_BYTES : neededBytesOf(state.value);
  const s3 = await collectChunks({
    disk,
    clusterId: folder.clusterId,
    memberId: folder.memberId,
    state: state.value,
    sources,
    reserveBytes,
    verifiesChunks,
  });
  if (!s3.ok) return s3;
  const memberId = generateMemberId(random);
  const generation = nextGeneration(folder.generation, random);
  const base = soleMemberBase(
    facts.last,
    facts.hardState.term,
    facts.configuration,
    { id: memberId, name: self.name },
    verdict.dropped,
  );
  const identity: Identity = {
    memberId,
    membership: { clusterId: folder.clusterId, generation, bootstrap: null },
    formerIds: [folder.memberId, ...folder.formerIds].slice(0, FORMER_IDS_MAX),
    fenced: null,
    lostThroughTerm: null,
    // Everything that is kept is in the snapshot, and any protocol can continue from it.
    protocol: null,
  };
  const member = { disk, clock, random, identity, base, keepsRole: true, awaitsVoters: parts.awaitsVoters };
  const asideFolder = await (inherits ? writeWithOldPages(member, content) : writeNewMember({ ...member, state: state.value }));
  return succeed({ memberId, name: self.name, generation, last: facts.last, keys: state.value.keys, s3: s3.value, asideFolder });
}

/** For a volume without room for a copy. Like a start, this only writes free pages, so the old folder is intact until it is replaced. */
async function writeWithOldPages(
  member: Omit<NewMemberParts, 'state'>,
  { files, snapshot, entries }: FolderContent,
): Promise<string | null> {
  const { disk, random } = member;
  const checkpoint = await files.whole(present(snapshot, 'the folder has a checkpoint'));
  // After a killed process, a crash could still bring back an older checkpoint, whose pages are free.
  await disk.syncFolder(SNAPSHOTS_FOLDER);
  const file = await disk.openPages(PAGES_FILE);
  const store = new PageStore(file, { bytesMax: scratchCacheBytes(), fileBytes: file.bytes, skippedStamps: random.uint32() });
  try {
    const state = new StateMachine(openCheckpoint(CATALOG, store, checkpoint).keyspace);
    for (const { index, kind, payload } of entries) if (kind === 'command') state.apply(index, payload);
    return await writeNewMember({ ...member, state, movePages: () => inheritPages(disk) });
  } finally {
    await store.close();
    await file.close();
  }
}

/** The state after applying every entry of the log: in a new configuration with one member, all of them are committed. */
export async function replayState(content: FolderContent): Promise<Result<StateMachine, string>> {
  const { snapshot, entries, isFormat1 } = content;
  let state: StateMachine;
  try {
    if (isFormat1) return succeed(await folderStateOfFormat1(CATALOG, content));
    state = await savedState(content);
  } catch (error) {
    if (!(error instanceof MalformedBytesError || error instanceof SnapshotDamagedError)) throw error;
    return refuse(
      `${isFormat1 ? 'the data of release 0.1.0' : `the snapshot ${snapshot?.file ?? ''}`} cannot be read: ${error.message}`,
    );
  }
  for (const { index, kind, payload } of entries) {
    if (kind !== 'command') continue;
    try {
      state.apply(index, payload);
    } catch (error) {
      return refuse(`entry ${index} cannot be applied by this build (S15): ${errorMessage(error)}`);
    }
  }
  return succeed(state);
}

/** Changes of the state never reach the folder's own files. */
export async function savedState({ disk, files, snapshot, isCheckpoint }: FolderContent): Promise<StateMachine> {
  const cache = { bytesMax: scratchCacheBytes() };
  if (snapshot && isCheckpoint) {
    const store = new PageStore(overlay(await disk.openPages(PAGES_FILE), disk.scratchPages()), cache);
    return new StateMachine(openCheckpoint(CATALOG, store, await files.whole(snapshot)).keyspace);
  }
  const pages = new Pages(new PageStore(disk.scratchPages(), cache));
  if (!snapshot) return StateMachine.empty(CATALOG, pages);
  const restorer = new StateMachineRestorer(CATALOG, pages);
  for await (const chunk of files.chunks(snapshot)) restorer.push(chunk);
  return restorer.finish();
}

/** Pages may grow to twice the data once they change. */
function neededBytesOf(state: StateMachine): number {
  const { dataBytes, storedBytes = dataBytes } = dataSizeOf(state);
  return 2 * Math.min(dataBytes, storedBytes) + FREE_SPACE_RESERVE_BYTES;
}

async function checkFreeSpace(disk: Disk, state: StateMachine): Promise<string | null> {
  const { freeBytes } = await disk.space();
  const neededBytes = neededBytesOf(state);
  if (freeBytes >= neededBytes) return null;
  return `the volume has ${freeBytes} bytes free, but the new folder needs ${neededBytes}: free some space, or copy the folder to a larger volume`;
}
