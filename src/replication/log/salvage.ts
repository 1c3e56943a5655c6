/**
 * Creates a new log from the intact part of a damaged one (rule S11), if the newest term is known. Entries before the first
 * damage are kept. Later ones are dropped, because entries before them are missing; the leader sends them again. Until then, the
 * damaged files are kept under another name: if a majority of members were damaged at once, an operator might still need them.
 */
import type { Entry } from '../consensus/core.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Disk } from './disk.ts';
import { pathIn } from './durable-file.ts';
import { scanSegments } from './recovery.ts';
import type { RecoveryParts, ScannedSegment } from './recovery.ts';
import { rememberPeers, Replay } from './replay.ts';
import type { LogRules } from './replay.ts';
import { SEGMENT_SUFFIX } from './segment.ts';
import type { PeerRecord } from './types.ts';

/** Suffix of segment files after they were salvaged. */
export const DAMAGED_SUFFIX = `${SEGMENT_SUFFIX}.damaged`;

export interface Salvage {
  /** The entries after the base. */
  readonly entries: readonly Entry[];
  readonly commitIndex: number;
  readonly memory: Map<MemberId, PeerRecord>;
  /** The highest term in any valid batch header. */
  readonly newestTerm: number;
  /** The highest level in any valid segment header; null if there is none. */
  readonly featureLevel: number | null;
  /** The last numbers that are in use, for segments and for batches. */
  readonly lastSegment: number;
  readonly lastBatch: number;
  /** Names of all segments, damaged or not. */
  readonly names: readonly string[];
}

/** @throws DiskError */
export async function salvageLog(parts: RecoveryParts): Promise<Salvage> {
  const segments = await scanSegments(parts);
  const readable = segments.flatMap(({ scan }) => (scan.ok ? [scan.value] : []));
  const memory = new Map<MemberId, PeerRecord>();
  for (const { records } of readable.flatMap(({ batches }) => batches)) {
    for (const record of records) if (record.type === 'memory') rememberPeers(memory, record.peers);
  }
  const lastSegments = segments.map(({ name }) => Number.parseInt(name, 10));
  const prefix = replayPrefix(segments, parts);
  return {
    entries: prefix.after(parts.base)?.entries ?? [],
    commitIndex: prefix.commitIndex,
    memory,
    newestTerm: Math.max(0, ...readable.map(({ newestTerm }) => newestTerm)),
    featureLevel: readable.length > 0 ? Math.max(...readable.map(({ header }) => header.featureLevel)) : null,
    lastSegment: Math.max(0, ...lastSegments.filter(Number.isSafeInteger)),
    lastBatch: Math.max(0, ...readable.map(({ newest, syncedThrough }) => Math.max(newest, syncedThrough))),
    names: segments.map(({ name }) => name),
  };
}

/** Replays everything before the first batch that is damaged or out of sequence. */
function replayPrefix(segments: readonly ScannedSegment[], rules: LogRules): Replay {
  let replay: Replay | null = null;
  let nextBatch: number | null = null;
  for (const { scan } of segments) {
    if (!scan.ok) break;
    const { header, batches } = scan.value;
    replay ??= new Replay(header.originIndex, rules);
    if (replay.lastIndex !== header.originIndex || (nextBatch !== null && header.follows + 1 !== nextBatch)) break;
    for (const record of batches.flatMap(({ records }) => records)) if (replay.apply(record) !== null) return replay;
    nextBatch = header.follows + batches.length + 1;
  }
  // If even the beginning is damaged, no entry is known to follow any base.
  return replay ?? new Replay(Number.MAX_SAFE_INTEGER);
}

/** Call this after the first segment of the new log is durable. @throws DiskError */
export async function setAsideSegments(disk: Disk, folder: string, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await disk.rename(pathIn(folder, name), pathIn(folder, name.slice(0, -SEGMENT_SUFFIX.length) + DAMAGED_SUFFIX));
  }
  await disk.syncFolder(folder);
}

/** @throws DiskError */
export async function removeDamagedSegments(disk: Disk, folder: string): Promise<void> {
  for (const name of await disk.list(folder)) if (name.endsWith(DAMAGED_SUFFIX)) await disk.remove(pathIn(folder, name));
}
