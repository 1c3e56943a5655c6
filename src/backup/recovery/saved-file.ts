/** Saved snapshot files: verified completely before use, and restored into a new cluster. */
import { StateMachineRestorer } from '../../storage/keyspace/state-machine.ts';
import { objectsWithChunks, removalOperations } from '../offline-spaces.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { present } from '../../base/assert.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import { parseClusterId } from '../../base/ids.ts';
import type { ClusterId, Generation, MemberId } from '../../base/ids.ts';
import type { Random } from '../../base/random.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { generateMemberId, NEXT_FOLDER } from '../../replication/log/data-folder.ts';
import type { Disk, DiskFile } from '../../replication/log/disk.ts';
import { LOCK_FILE } from '../../replication/log/folder-lock.ts';
import { UnknownSnapshotFormatError } from '../../replication/log/snapshot-codec.ts';
import type { SavedOrigin } from '../../replication/log/saved-snapshot.ts';
import { readSavedSnapshot } from '../../replication/log/saved-snapshot.ts';
import type { Identity, SnapshotHeader } from '../../replication/log/types.ts';
import { savedStateOfFormat1 } from '../../old-data/format-1/replay.ts';
import { nextGeneration, soleMemberBase, writeNewMember } from './new-member.ts';
import { CATALOG } from '../../catalog.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';
import { scratchCooler } from '../scratch-cooler.ts';

/** An intact saved snapshot, and its state. */
export interface ReadSnapshot {
  readonly origin: SavedOrigin;
  readonly header: SnapshotHeader;
  readonly fileBytes: number;
  readonly state: StateMachine;
}

/** The reason is a sentence. @throws DiskError */
export async function readSaved(file: DiskFile): Promise<Result<ReadSnapshot, string>> {
  try {
    const { origin, header, fileBytes, isFormat1, chunks } = await readSavedSnapshot(file);
    if (isFormat1) return succeed({ origin, header, fileBytes, state: await savedStateOfFormat1(CATALOG, chunks) });
    const restorer = new StateMachineRestorer(CATALOG, scratchPages());
    const cooler = scratchCooler();
    for await (const chunk of chunks) {
      restorer.push(chunk);
      await cooler.cool(restorer.keyspace);
    }
    return succeed({ origin, header, fileBytes, state: restorer.finish() });
  } catch (error) {
    if (error instanceof MalformedBytesError || error instanceof UnknownSnapshotFormatError) return refuse(error.message);
    throw error;
  }
}

/** Names that an unused volume may contain: a folder of the file system, a lock, and the remains of an interrupted restore. */
const NAMES_OF_AN_EMPTY_FOLDER = ['lost+found', LOCK_FILE, NEXT_FOLDER];

/** Why this folder cannot receive a restore; null if it is empty. @throws DiskError */
export async function checkEmpty(disk: Disk): Promise<string | null> {
  const others = (await disk.list('')).filter((name) => !NAMES_OF_AN_EMPTY_FOLDER.includes(name));
  return others.length === 0 ? null : `it is not empty (${others.slice(0, 3).join(', ')}): a restore needs an empty folder`;
}

export interface RestoreParts {
  /** An empty folder, locked by the caller. */
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly snapshot: ReadSnapshot;
  /** The member's name. */
  readonly name: string;
  /** Null: use a new id, so that this cluster never connects to one that still runs under the old id. */
  readonly clusterId: ClusterId | null;
}

export interface Restored {
  readonly clusterId: ClusterId;
  readonly generation: Generation;
  readonly memberId: MemberId;
}

/**
 * Creates a cluster with one member from the snapshot (rule S5), without the objects whose content is not in it. If this throws, the
 * folder is still empty. @throws DiskError
 */
export async function restoreInto({ disk, clock, random, snapshot, name, clusterId }: RestoreParts): Promise<Restored> {
  const { origin, header, state } = snapshot;
  const memberId = generateMemberId(random);
  const generation = nextGeneration(origin.generation, random);
  const membership = { clusterId: clusterId ?? generateClusterId(random), generation, bootstrap: null };
  const { index, term, configuration } = header.base;
  const dropped = configuration.members.map(({ id }) => id);
  const base = soleMemberBase({ index, term }, term, configuration, { id: memberId, name }, dropped);
  const identity: Identity = { memberId, membership, formerIds: [], fenced: null, lostThroughTerm: null, protocol: null };
  await writeNewMember({ disk, clock, random, identity, base, state, changes: removalOperations(objectsWithChunks(state)) });
  return { clusterId: membership.clusterId, generation, memberId };
}

const CLUSTER_ID_DIGITS = 32;

function generateClusterId(random: Random): ClusterId {
  return present(parseClusterId(random.hex(CLUSTER_ID_DIGITS)), 'hex digits are a cluster id');
}
