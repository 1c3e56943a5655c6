/** Reads a data folder without changing, locking or repairing anything. */
import { decodeConfiguration, findMember } from '../../replication/consensus/configuration.ts';
import type { Configuration, Entry, LogBase } from '../../replication/consensus/core.ts';
import { PROTOCOLS } from '../../replication/consensus/protocols.ts';
import { present } from '../../base/assert.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import type { MemberId } from '../../base/ids.ts';
import type { ProtocolName } from '../../base/protocol-name.ts';
import { readIdentity, WAL_FOLDER } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { recoverLog } from '../../replication/log/recovery.ts';
import type { RecoveryParts } from '../../replication/log/recovery.ts';
import { salvageLog } from '../../replication/log/salvage.ts';
import type { SnapshotFiles } from '../../replication/log/snapshot-files.ts';
import type { StoredSnapshot } from '../../replication/log/snapshot-files.ts';
import type { Identity, LogDamage, Membership } from '../../replication/log/types.ts';
import { emptyFolder } from './folder-report.ts';
import type { FolderReport, LogFacts, LogReading } from './folder-report.ts';
import { initialBase } from '../../replication/log/first-log.ts';
import { SavedStates } from '../../replication/log/saved-states.ts';

/** The content of a folder from which a new generation can start. */
export interface FolderContent {
  readonly disk: Disk;
  readonly files: SnapshotFiles;
  readonly snapshot: StoredSnapshot | null;
  /** Whether that is a checkpoint, which needs the folder's pages. */
  readonly isCheckpoint: boolean;
  /** Everything after the snapshot, in order. */
  readonly entries: readonly Entry[];
  /** See `Identity`. */
  readonly isFormat1: boolean;
}

export interface Inspection {
  readonly report: FolderReport;
  /** The intact part of the folder; null if there is none. */
  readonly content: FolderContent | null;
}

/** @throws DiskError if an existing file can't be read */
export async function inspectFolder(disk: Disk, path: string): Promise<Inspection> {
  const unusable = (message: string): Inspection => ({ report: { type: 'unusable', path, message }, content: null });
  const read = await readIdentity(disk);
  if (!read.ok) return unusable(`${read.reason.file}: ${read.reason.message}`);
  const identity = read.value;
  if (identity.membership === null) return { report: emptyFolder(path, identity.memberId), content: null };
  return inspectMember(disk, path, identity, identity.membership);
}

async function inspectMember(disk: Disk, path: string, identity: Identity, membership: Membership): Promise<Inspection> {
  const damagedSnapshots: string[] = [];
  const saved = new SavedStates(disk, (file, message) => damagedSnapshots.push(`${file}: ${message}`));
  const { source: snapshot, isCheckpoint } = await saved.newest();
  const files = isCheckpoint ? saved.checkpoints : saved.snapshots;
  const base = snapshot?.header.base ?? initialBase(membership);
  const { memberId, formerIds, fenced, lostThroughTerm, isFormat1 = false } = identity;
  const { clusterId, generation } = membership;
  const log = await readLog(disk, identity, membership, base);
  const facts = log.content && factsOf(memberId, base, snapshot, log.content);
  const name = findMember(facts?.configuration ?? base.configuration, memberId)?.name ?? null;
  const reading: LogReading =
    log.damage === null && facts
      ? { type: 'whole', facts }
      : { type: 'damaged', message: log.damage ?? 'a configuration in the log cannot be read', salvaged: facts };
  const member = { type: 'member', path, memberId, name, clusterId, generation, protocol: protocolOf(identity) } as const;
  return {
    report: { ...member, formerIds, fenced, lostThroughTerm, log: reading, damagedSnapshots },
    content: log.content && facts ? { disk, files, snapshot, isCheckpoint, entries: log.content.entries, isFormat1 } : null,
  };
}

function protocolOf({ protocol }: Identity): ProtocolName {
  return protocol ?? 'Raft';
}

type LogContent = Pick<LogFacts, 'hardState' | 'syncedIndex' | 'tornBytes' | 'peerMemory'> & {
  readonly entries: readonly Entry[];
};

interface LogReadResult {
  /** Why the log cannot be read to its end; null if it can. */
  readonly damage: string | null;
  readonly content: LogContent | null;
}

async function readLog(disk: Disk, identity: Identity, membership: Membership, base: LogBase): Promise<LogReadResult> {
  const { clusterId, generation } = membership;
  const owner = { clusterId, generation, memberId: identity.memberId };
  const levels = { min: FEATURE_LEVEL_MIN, max: FEATURE_LEVEL_MAX };
  const isGapless = PROTOCOLS[protocolOf(identity)].isGapless;
  const { protocolSince = 0 } = identity;
  const parts = { disk, folder: WAL_FOLDER, owner, base, levels, isGapless, protocolSince };
  const recovery = await recoverLog(parts);
  if (!recovery.ok) return { damage: damageText(recovery.reason), content: await salvage(parts, recovery.reason) };
  if (recovery.value === null) {
    const hardState = { term: base.term, vote: null };
    return { damage: null, content: { hardState, syncedIndex: base.index, tornBytes: 0, peerMemory: [], entries: [] } };
  }
  const { replay, syncedIndex, tornBytes } = recovery.value;
  const after = present(replay.after(base), 'recovery refuses a log with a gap after its base');
  const content: LogContent = {
    hardState: replay.hardState,
    // If the snapshot is newer than the whole log, only the snapshot counts. It was synced before it was renamed to its final
    // name.
    syncedIndex: Math.max(base.index, after.reset && after.entries.length === 0 ? 0 : syncedIndex),
    tornBytes,
    peerMemory: [...replay.memory.values()],
    entries: withoutGaps(after.entries, base, protocolSince),
  };
  return { damage: null, content };
}

/**
 * With protocols that accept entries in any order, the log ends at the first gap. It also ends at an entry that is older than a
 * preceding entry of a later leader: that leader found nothing there that could have been committed. Everything up to
 * `protocolSince` was committed.
 */
function withoutGaps(entries: readonly Entry[], base: LogBase, protocolSince: number): readonly Entry[] {
  let newestTerm = base.term;
  const end = entries.findIndex(({ index, term, ballot }, position) => {
    if (index !== base.index + position + 1 || (index > protocolSince && (ballot ?? term) < newestTerm)) return true;
    newestTerm = Math.max(newestTerm, term);
    return false;
  });
  return end === -1 ? entries : entries.slice(0, end);
}

function damageText({ file, offset, message }: LogDamage): string {
  return `${file} at byte ${offset}: ${message}`;
}

/** Reads the intact part before the first damage. Returns null for a log from a newer build or from another member. */
async function salvage(parts: RecoveryParts, { type }: LogDamage): Promise<LogContent | null> {
  if (type === 'unknown-format' || type === 'foreign') return null;
  const { entries: salvaged, memory, newestTerm } = await salvageLog(parts);
  const entries = withoutGaps(salvaged, parts.base, parts.protocolSince ?? 0);
  if (entries.length === 0 && parts.base.index === 0) return null;
  const last = entries.at(-1) ?? parts.base;
  const hardState = { term: Math.max(newestTerm, last.term), vote: null };
  return { hardState, syncedIndex: last.index, tornBytes: 0, peerMemory: [...memory.values()], entries };
}

function factsOf(memberId: MemberId, base: LogBase, snapshot: StoredSnapshot | null, log: LogContent): LogFacts | null {
  let configurations: readonly Configuration[];
  try {
    const appended = log.entries
      .filter(({ kind }) => kind === 'configuration')
      .map(({ payload }) => decodeConfiguration(payload));
    configurations = [base.configuration, ...appended];
  } catch (error) {
    if (error instanceof MalformedBytesError) return null;
    throw error;
  }
  const lastEntry = log.entries.at(-1);
  const knownIds = new Set([memberId, ...configurations.flatMap(({ members }) => members.map(({ id }) => id))]);
  const { hardState, syncedIndex, tornBytes, peerMemory } = log;
  return {
    hardState,
    last: { index: lastEntry?.index ?? base.index, term: lastEntry?.term ?? base.term },
    syncedIndex,
    snapshotIndex: snapshot ? base.index : null,
    committedAtLeast: Math.max(base.index, configurations.at(-2)?.index ?? 0),
    tornBytes,
    configuration: configurations.at(-1) ?? base.configuration,
    knownIds: [...knownIds],
    peerMemory,
  };
}
